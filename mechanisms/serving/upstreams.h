// All the connections of a node that calls through interfaces: an UpstreamClient for each, in the
// order of its roster. It hands each reply and timer to the one that it belongs to.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/serving/upstream_client.h"

namespace serving {

// What such a node handles for them.
using UpstreamMessages =
    core::Types<Reply, interfaces::CallResult, ProbeReply, partitioning::Table, Instances>;
template <class M>
concept UpstreamMessage = UpstreamMessages::find(core::type_id<M>, [](auto) {});
// Those, and the node's own.
template <class... M>
using WithUpstreamMessages = decltype(core::type_union(core::Types<M...>{}, UpstreamMessages{}));

class Upstreams {
 public:
  struct Options {
    bool one_pool = false;           // One client for the nodes of all connections.
    bool has_cache_metrics = false;  // Calls to a side cache are reported as kCacheUpstream.
    ConnectionFlaws flaws{};
  };
  Upstreams(const core::Roster& roster, Options options);

  void start(Step& step);
  void set(Step& step, std::size_t connection, std::string_view setting, std::string_view value);
  void set_flaws(Step& step, const ConnectionFlaws& flaws);

  bool empty() const { return clients_.empty(); }
  UpstreamClient& operator[](std::size_t connection) {
    return clients_[one_pool_ ? 0 : connection];
  }
  auto begin() { return clients_.begin(); }
  auto end() { return clients_.end(); }
  auto begin() const { return clients_.begin(); }
  auto end() const { return clients_.end(); }
  const std::vector<core::Connection>& connections() const { return connections_; }

  void on_message(Step& step, core::NodeId from, const Reply& m);
  void on_message(Step& step, core::NodeId from, const interfaces::CallResult& m);
  void on_message(Step& step, core::NodeId from, const ProbeReply& m);
  void on_message(Step& step, core::NodeId from, const partitioning::Table& m);
  void on_message(Step& step, core::NodeId from, const Instances& m);
  void on_timer(Step& step, UpstreamClient::Timer timer);
  std::string on_admin_command(Step& step, std::string_view line);
  // After each of the methods above, and after each call, until it returns nothing.
  std::optional<UpstreamClient::Result> take_result();

  // Whether a call would reach each of its connections. A side cache does not count.
  bool reachable(core::Time now);
  void add_to_insides(core::Time now, std::vector<core::BreakerView>& breakers,
                      UpstreamInsides& insides);
  friend bool operator==(const Upstreams&, const Upstreams&) = default;

 private:
  UpstreamClient* owner_of(std::uint64_t id);

  core::NodeNames names_;
  bool one_pool_;
  std::vector<core::Connection> connections_;
  std::vector<UpstreamClient> clients_;
};

}  // namespace serving
