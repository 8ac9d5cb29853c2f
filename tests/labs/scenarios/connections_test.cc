// Every connection that world::misfit accepts works.
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/layers/store_wiring.h"
#include "labs/engine/world/wiring.h"
#include "tests/labs/scenarios/scenario.h"

namespace {

bool can_connect(const world::Kind* from, const world::Kind* to) {
  return world::connection_error({"from", from, 1, {}, {}}, {"to", to, 1, {}, {}}, {}).empty();
}

// The smallest group of this kind that does something.
world::Group group_of(std::string name, const world::Kind* kind) {
  world::Group group{std::move(name),
                     kind,
                     kind->name == "pbft"     ? 4u
                     : kind->name == "dynamo" ? 3u
                                              : 1u,
                     {},
                     {}};
  if (kind->name == "synod") group.settings = {{"decree_every", "100ms"}};
  return group;
}

// The group that is named after this kind, added if necessary.
world::Group& helper_of(world::System& system, const world::Kind* kind) {
  for (world::Group& group : system.groups)
    if (group.name == kind->name) return group;
  return system.groups.emplace_back(group_of(kind->name, kind));
}

template <class Fits>
const world::Kind* first_kind(const Fits& fits) {
  const auto it =
      std::find_if(catalog::kinds_and_forms().begin(), catalog::kinds_and_forms().end(), fits);
  return it == catalog::kinds_and_forms().end() ? nullptr : *it;
}

bool sends(const world::Kind* kind, const world::Kind::Request& what) {
  return std::any_of(kind->requests.begin(), kind->requests.end(),
                     [&](const auto& request) { return request.type == what.type; });
}

// The two groups, with what else they need: a caller, servers, and whoever they wait for.
world::System around_connection(const world::Kind* from, const world::Kind* to) {
  world::System system{{group_of("from", from), group_of("to", to)}, {}, {}, {}};
  system.groups[0].to = {"to"};
  system.link.delay = std::chrono::milliseconds(2);
  const bool stands_beside = from->descriptor.is_sidecar;
  if (const auto caller = first_kind([&](auto kind) {
        return kind->needs_upstream && can_connect(kind, stands_beside ? to : from);
      }))
    helper_of(system, caller).to = {stands_beside ? "to" : "from"};
  for (std::size_t i = 0; i < system.groups.size(); ++i) {
    const world::Group group = system.groups[i];
    // These lines carry none of the requests that a caller of interfaces must pass on.
    const core::Companion& companion = group.kind->descriptor.companion;
    const bool brings_companion =
        group.kind->calls_interfaces() &&
        group.kind->descriptor.provides.contains(core::Interface::store) && companion.is_called;
    const bool has_companion = i == 0 && brings_companion && to->name == companion.kind;
    const bool lacks_server =
        group.to.empty() || has_companion || (i == 0 && to->descriptor.is_auxiliary());
    if (group.kind->needs_upstream && lacks_server) {
      const auto server = first_kind(
          [&](auto kind) { return !kind->needs_upstream && can_connect(group.kind, kind); });
      helper_of(system, server);
      system.groups[i].to.push_back(server->name);
    }
    if (brings_companion && !has_companion) {
      helper_of(system, catalog::find_kind(companion.kind));
      system.groups[i].to.emplace_back(companion.kind);
    }
    for (const auto& awaited : group.kind->awaits) {
      const auto tells = [&](const world::Group& other) {
        return sends(other.kind, awaited) && other.to == std::vector{group.name};
      };
      if (std::none_of(system.groups.begin(), system.groups.end(), tells))
        helper_of(system, first_kind([&](auto kind) { return sends(kind, awaited); }))
            .to.push_back(group.name);
    }
  }
  // Where tokens are checked, the users must sign in.
  for (world::Group& group : std::span(system.groups).subspan(2))
    if (group.kind->takes_operations && to->descriptor.provides.contains(core::Interface::identity))
      group.to.emplace_back("to");
  world::connect_groups(system);
  return system;
}

struct Deliveries : record::Listener {
  std::set<std::pair<core::NodeId, core::NodeId>> links;
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView) override {
    if (event.kind == record::EventKind::deliver) links.emplace(event.peer, event.node);
  }
};

TEST(AcceptedConnections, CarryMessagesThatAreUnderstoodAndServeTheirClients) {
  int tried = 0;
  for (const world::Kind* from : catalog::kinds_and_forms())
    for (const world::Kind* to : catalog::kinds_and_forms()) {
      if (!can_connect(from, to)) continue;
      // A job needs a publisher of its topic as well: tests/labs/systems/stream_jobs_test.cc.
      if (from->name == "stream-job" || to->name == "stream-job") continue;
      // These lines carry no requests: tests/labs/systems/local_store_test.cc.
      if (from->descriptor.reads_change_feed || to->descriptor.keeps_master_keys ||
          world::is_feed_line(group_of("from", from), group_of("to", to)))
        continue;
      // It goes under whole systems: tests/labs/mesh/tls_test.cc.
      if (from->transport != nullptr) continue;
      // Sagas have no get and put, so only users call them by default.
      const core::Operations offered = to->descriptor.operations;
      if (offered == core::Operations{core::Function::statements} && !from->takes_operations)
        continue;
      if (offered == core::Operations{core::Function::call} && from->name == "cache") continue;
      SCOPED_TRACE(from->name + " -> " + to->name);
      const world::System system = around_connection(from, to);
      ASSERT_EQ(world::find_wiring_error(system, catalog::kinds_and_forms()).message, "");
      world::SimulatedWorld world(system, 1);
      guide::LabState facts(world.nodes());
      Deliveries delivered;
      world.add_listener(&facts);
      world.add_listener(&delivered);
      const auto has_clients =
          std::any_of(system.groups.begin(), system.groups.end(),
                      [](const auto& group) { return group.kind->takes_operations; });
      const auto works = [&] {
        return delivered.links.contains({core::NodeId(1), core::NodeId(2)}) &&
               (!has_clients || facts.operation_count(core::Outcome::ok) >= 10);
      };
      world.run_for(std::chrono::seconds(1));
      for (int second = 1; second < 5 && !works(); ++second) world.run_for(std::chrono::seconds(1));
      EXPECT_TRUE(works()) << facts.operation_count(core::Outcome::ok) << " operations";
      EXPECT_EQ(facts.dropped_count("not understood"), 0u);
      EXPECT_EQ(facts.dropped_count("malformed"), 0u);
      EXPECT_EQ(facts.violation(), "");
      ++tried;
    }
  EXPECT_GT(tried, 60);
}

TEST(Kinds, AreFewAndMostOfThemJoinOthers) {
  // A kind beyond the first forty needs a reason why none of them could serve.
  const std::set<std::string> later{
      "multi-leader",  // Every node has every key, and no request waits for another node.
      "editor",        // A person types into it.
      "ca",            // It runs TLS inside the nodes of other kinds.
      "sidecar",       // Unlike a proxy, it has no lines of its own, and serves one node.
      "chord",         // No node knows all the others.
      "auth-server",   // Its client library runs inside users, proxies and services.
      "change-relay",  // Publishing inside a store would need a leader, and could hold up requests.
      "key-service",   // Its disk must not be stolen with the data.
      "backup",        // Its disk must outlive the store.
      "cell-router"};  // Unlike a proxy, it keeps a map on disk, and moves data.
  EXPECT_LE(
      std::ranges::count_if(catalog::kinds(),
                            [&](const world::Kind* kind) { return !later.contains(kind->name); }),
      40);
  int alone = 0;
  for (const world::Kind* kind : catalog::kinds()) {
    const auto joins = [&](const world::Kind* other) {
      if (other->transport != nullptr) return false;  // It runs under any protocol.
      return other != kind && (can_connect(kind, other) || can_connect(other, kind));
    };
    EXPECT_NE(std::ranges::any_of(catalog::kinds(), joins), kind->descriptor.stands_alone)
        << kind->name;
    alone += kind->descriptor.stands_alone;
  }
  EXPECT_LE(alone, 8);
}

}  // namespace
