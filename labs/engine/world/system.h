// What a world is built from: groups of nodes, how they are connected, their links and machines. A lab
// file's `system` block, free play and the tests all make one of these.
#pragma once
#include <array>
#include <string>
#include <vector>

#include "labs/engine/world/any_node.h"
#include "labs/engine/world/effects/rule.h"
#include "labs/engine/world/links.h"
#include "labs/engine/world/machine/machine_spec.h"
#include "mechanisms/core/settings.h"

namespace world {

// Where a world's nodes keep what must survive a crash.
struct DiskConfig {
  bool files = true;  // Loopback only: use real, synced files instead of memory.
};

// Resource limits for real clients at each gateway of a loopback world (labs/gateways). Where Redis
// has an equivalent limit with a default, the default is the same.
struct GatewayLimits {
  std::uint32_t clients = 10'000;
  std::uint64_t request = 8u << 20;
  std::uint32_t pipeline = 1'024;
  std::uint64_t client_memory = 1u << 20;
  std::uint64_t memory = 128u << 20;
  core::Duration stall = std::chrono::seconds(10);
  FIELDS(GatewayLimits, clients, request, pipeline, client_memory, memory, stall)
  static constexpr auto kDeclared = std::array{
      core::Setting{"clients", "1", "100000", "clients",
                    "Maximum number of connected clients (Redis: maxclients)."},
      core::Setting{"request", "1KiB", "64MiB", "bytes",
                    "Maximum request size. A client that exceeds it is disconnected (Redis: "
                    "client-query-buffer-limit)."},
      core::Setting{"pipeline", "1", "100000", "requests",
                    "Maximum outstanding requests per client. At the limit, reading from it pauses "
                    "until one is answered."},
      core::Setting{"client_memory", "4KiB", "1GiB", "bytes",
                    "Maximum memory for a client's outstanding requests and unread replies. Above "
                    "it, reading from the client pauses."},
      core::Setting{"memory", "1MiB", "64GiB", "bytes",
                    "Maximum memory for all clients together. Above half of it, reading from the "
                    "largest clients pauses; above "
                    "all of it, the largest is disconnected (Redis: maxmemory-clients)."},
      core::Setting{"stall", "10ms", "1h", "",
                    "A client that leaves a request incomplete or a reply unread for this long is "
                    "disconnected."}};
};

inline constexpr std::size_t kMaxCells = 64;
inline constexpr std::uint64_t kMaxData = 1'000'000'000'000'000'000;

inline constexpr char kPreloadedValue[] = "preloaded";

struct Group {
  std::string name;  // "servers"
  const Kind* kind = nullptr;
  std::size_t count = 1;
  std::vector<std::string> to;  // The groups that it calls; for a topic, those that subscribe.
  SettingValues settings;  // Overrides of the kind's defaults, and the settings of its connections.
  // Its `count` nodes form this many independent stores of equal size. Callers hash keys over them.
  std::size_t shards = 1;
  std::string owner{};  // For a companion that was added to the system: the group that brought it.
  std::uint64_t preload = 0;                    // For a store: how many keys it has from the start,
  std::string preload_value = kPreloadedValue;  // and the value of each.
  std::vector<core::Location> place{};          // The regions and zones that it is spread over.
  // Its `count` nodes form this many copies, each with all shards. A copy calls only the same cell of other groups.
  std::size_t cells = 1;
  SettingValues machine{};  // How its machines differ from those of the system, the size first.
  std::uint64_t data =
      0;  // For a store: the bytes that it holds from the start, without their copies.

  // Set by connect_groups().
  std::vector<core::Connection> connections{};
  core::Contract contract{};
  SettingValues wide_area_defaults{};  // Those of `settings` that nobody has set.

  // With a valid value. A new size undoes all other changes.
  void change_machine(const std::string& setting, const std::string& value);
  std::size_t data_nodes() const;  // All but those that stand by.
  // On how many nodes of a shard each key is kept.
  double copies() const;
  std::uint64_t data_per_node() const;
  storage::InitialData initial_data(std::optional<std::size_t> shard = {}) const;
  std::size_t cluster_count() const { return cells * shards; }
  std::size_t shard_size() const { return count / cluster_count(); }
};

struct System {
  std::vector<Group> groups{};
  LinkConfig link{};
  MachineSpec machine{};
  DiskConfig disk{};
  GatewayLimits gateway{};
  bool judge = true;  // Check the kinds' invariants and the requests' effects after every step.
  std::vector<Rule> rules{};  // From the `requirements` block of its file.

  // A load generator stands for many machines, so its own is ideal unless its group says otherwise.
  MachineSpec machine_of(const Group& group) const;
  // Null if there is no such group.
  const Group* find(std::string_view name) const;
  // Those that its nodes can report, some more than once.
  std::vector<const core::Metric*> metrics() const;
};

// What is wrong with a system, and where.
struct WiringError {
  std::string message{};  // Empty: nothing is.
  std::string group{};
  // If that is known, one of the group's settings, or a prefix such as `to.db.` for a connection.
  std::string setting{};
};

// Why one group cannot be connected to another, which would not handle its requests, with the kinds
// in `known` that would. Empty if it can.
std::string connection_error(const Group& from, const Group& to,
                             const std::vector<const Kind*>& kinds);
// The same for all groups of a system, after connect_groups(). Also reports a group that would never
// start because no group sends what it awaits, or whose settings and connections do not fit.
WiringError find_wiring_error(const System& system, const std::vector<const Kind*>& kinds);
// One of those: why its initial data cannot be. Empty if it can.
std::string data_error(const System& system, const Group& group);
// Why keys cannot have this value from the start. Empty if they can.
std::string preload_value_error(std::string_view value);
// Another: a handler of this group that calls itself, by however many others.
WiringError find_call_cycle(const System& system, const Group& group);

}  // namespace world
