// A small world for any nodes of a request path: users, proxies, services, and a scripted node
// whose responses the test controls.
#pragma once
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "mechanisms/caching/server/cache_server.h"
#include "mechanisms/partitioning/ranges/range_store.h"
#include "mechanisms/partitioning/shards/placement_driver.h"
#include "mechanisms/partitioning/shards/server_invariants.h"
#include "mechanisms/serving/gateway/proxy.h"
#include "mechanisms/serving/service/service.h"
#include "mechanisms/serving/users.h"
#include "tests/mechanisms/any_node.h"
#include "tests/mechanisms/small_world.h"

namespace path_world {

using namespace std::chrono_literals;

// Responds as the test specifies, and records its requests.
struct Scripted {
  using Messages = core::Types<serving::Request, serving::Reply, serving::Probe>;
  using Timers = core::Types<>;
  void on_message(core::Step& step, core::NodeId from, const serving::Request& m) {
    asked.push_back(m);
    if (answer) answer(step, from, m);
  }
  void on_message(core::Step&, core::NodeId, const serving::Reply& m) { heard.push_back(m); }
  void on_message(core::Step& step, core::NodeId from, const serving::Probe& m) {
    if (well) step.send(from, serving::ProbeReply{m.id, true, 0});
  }

  std::function<void(core::Step&, core::NodeId from, const serving::Request&)> answer;
  std::vector<serving::Request> asked;
  std::vector<serving::Reply> heard;
  bool well = true;  // It answers health checks.
};

using Node = small_world::AnyNode<serving::Users, serving::Service, serving::Proxy,
                                  serving::CacheServer, sharding::Server, sharding::PlacementDriver,
                                  serving::RangeStore, Scripted>;

// A group that a node calls. It offers every operation of a store.
struct Upstream {
  Upstream(std::initializer_list<core::NodeId> ids) : nodes(ids) {}

  core::Connection connection(std::string name) const {
    core::Connection result{
        .group = std::move(name),
        .nodes = nodes,
        .offer = {.operations = core::kStoreOperations, .is_side_cache = is_side_cache}};
    for (const core::SettingInfo& info : core::describe_settings<serving::ConnectionSettings>())
      if (const std::string value = core::get_setting(settings, info.name); value != info.initial)
        result.settings.emplace_back(info.name, value);
    return result;
  }

  std::vector<core::NodeId> nodes;
  serving::ConnectionSettings settings;
  bool is_side_cache = false;
};

inline Upstream called_with(Upstream upstream, const serving::ConnectionSettings& settings) {
  upstream.settings = settings;
  return upstream;
}

inline Upstream side_cache(Upstream upstream) {
  upstream.is_side_cache = true;
  return upstream;
}

class World : public small_world::World<Node> {
 public:
  // A node of a mechanism, with the groups that it calls.
  template <class Of>
  void put(core::NodeId id, const typename Of::Settings& settings,
           const std::vector<Upstream>& groups = {}, std::uint64_t seed = 1) {
    core::Roster roster;
    roster.self = id;
    roster.peers = {id};
    for (const Upstream& group : groups)
      roster.upstream.push_back(group.connection("group" + std::to_string(roster.upstream.size())));
    add(
        id, [=](Node::Durable disk) { return Node(Node::made<Of>(roster, settings, disk)); }, seed);
  }
  // Adds a scripted node.
  Scripted& script(core::NodeId id, decltype(Scripted::answer) answer = {}) {
    add(id, [=](Node::Durable) { return Node(Scripted{answer, {}, {}, true}); });
    return scripted(id);
  }
  Scripted& scripted(core::NodeId id) { return node(id).as<Scripted>(); }
  // Sends a request from `from` to `to`.
  void ask(core::NodeId from, core::NodeId to, const serving::Request& request) {
    step(from, [&](auto&, auto& s) { s.send(to, request); });
  }
};

inline serving::Request request(std::uint64_t id, serving::Function function, std::string key,
                                std::string value = "", core::Duration patience = {}) {
  serving::Request r;
  r.id = id;
  r.operation = id;
  r.function = function;
  r.key = std::move(key);
  r.value = std::move(value);
  r.patience = patience;
  return r;
}

inline void reply(core::Step& step, core::NodeId to, const serving::Request& request,
                  serving::Status status, std::string value = "", std::uint64_t version = 0) {
  serving::Reply r;
  r.id = request.id;
  r.status = status;
  r.value = std::move(value);
  r.version = version;
  step.send(to, r);
}

}  // namespace path_world
