// What a kind of node is, as its author declares it. Tools read this, and never guess it from a
// name. Each mechanism has the descriptors of its kinds in a descriptors.h beside its code.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "mechanisms/core/design/remedy.h"
#include "mechanisms/core/offer.h"
#include "mechanisms/core/timing/costs.h"

namespace core {

// The part of a system that a kind belongs to.
enum class NodeCategory : std::uint8_t {
  traffic,
  compute,
  data,
  messaging,
  streams,
  coordination,
  time,
  security,
  observability
};
constexpr auto names(NodeCategory) {
  return std::array<std::string_view, 9>{"traffic",   "compute",  "data",
                                         "messaging", "streams",  "coordination",
                                         "time",      "security", "observability"};
}

// The names of the settings through which the `load` command controls a client.
struct LoadSettings {
  std::string_view active{};    // Whether it issues operations on its own.
  std::string_view rate{};      // How many per second; 0: at its own pace.
  std::string_view deadline{};  // How long it waits for an answer, if it ever gives up.
};

// How a trial makes a load generator send what it needs. What a kind cannot do stays empty.
struct WorkloadControls {
  std::string_view read_share{}, key_count{}, user_count{}, value_size{};  // Names of settings.
  std::string_view value_count{};  // How many different values its puts have; 0: each has its own.
  // The higher these are, the more it favors some keys.
  std::array<std::string_view, 2> key_skew{};
  std::array<std::string_view, 2>
      named_keys{};                  // Each lists keys, which may be beyond `key_count`.
  std::string_view regional_keys{};  // A switch: each region has keys of its own.
  std::string_view weights{};        // The prefix of those that give each endpoint its share.
  std::string_view more_writes{}, no_more_writes{};  // Admin commands.
  // The rest are settings with their values: `think=10ms keys.count=2`.
  std::string_view steady{};       // No bursts and no ramps.
  std::string_view own_mix{};      // `read_share` counts, and no preset.
  std::string_view connections{};  // For its connections: no user waits for another.
  std::string_view traceable{};    // A read tells which write it has seen.
  std::string_view uncached{};
  std::array<std::string_view, 3> contention{};  // Ways for a few users to meet on a few keys.
  std::string_view no_contention{};
  std::string_view hot_key{};  // Half of the requests are for the key that is appended to this.
  std::string_view statements{}, transactions{};  // For a database, and for any other store.
};

// The names of the settings that, beside its machine, limit how many requests a node can serve.
struct WorkerSettings {
  std::string_view count{};       // How many requests it works on at once.
  std::string_view time{};        // The CPU time of one.
  std::string_view autoscaled{};  // A setting and the value that turns its autoscaler on.
  std::string_view cooldown{};    // How long an autoscaler keeps the nodes that it no longer needs.
  // Of each connection to a broker: how many messages a subscribing node takes at once.
  std::string_view concurrency{};
  // Of a broker's companion: at most this many nodes of each subscriber get messages.
  std::string_view partitions{};
};

// The names of the settings that say what a kind holds at first, and for how long it keeps data.
struct DataSettings {
  std::string_view accounts{}, balance{};  // It opens the accounts a1, a2, .. by itself.
  std::string_view max_age{};              // Of the messages in a log; 0: it keeps them forever.
  std::string_view
      ignores_age{};  // A setting and the value that turns `max_age` off: `cleanup=compact`.
  // Settings with their values, of which any one makes a broker drop messages when it is full.
  std::string_view drops_when_full{};
  std::string_view history{};       // For how long it keeps the values that were overwritten.
  std::string_view changes{};       // Or how many of them; 0: all.
  std::string_view tombstones{};    // For how long it remembers the keys that were deleted.
  std::string_view write_ids{};     // After so many writes to a key, a retry counts again.
  std::string_view write_quorum{};  // How many copies confirm a write. A connection may set it too.
  std::string_view read_quorum{};   // Likewise, how many answer a read.
  // A setting and the value with which a majority of the copies in the nearest region confirms a
  // write, whatever `write_quorum` is.
  std::string_view local_quorum{};
  // One of these must be above zero, or a copy that has missed a write may never get it. The first
  // repairs only the copies that a read asks.
  std::string_view read_repair{}, background_repair{};
  std::string_view without_index{};  // A setting and the value with which a find reads every row.
  std::string_view snapshots{};      // How many full copies of its store an archive keeps.
  std::string_view chain_length{};   // Each of those begins a chain of this many snapshots.
  std::string_view
      max_bytes{};  // Of the rows that are written to one node, however large its disk.
  std::string_view
      replicas{};  // How many more copies a driver makes of the store that it is connected to.
  std::string_view members{};  // How many of its nodes hold data, while the rest stand by; 0: all.
  // A shard of its store is split above this size, and no transaction spans two shards; 0: never.
  std::string_view split_size{};
  std::string_view cache_bytes{}, cache_entries{};  // The limits of each node's cache; 0: none.
  // How long others wait for the caller that fetches a missing key, and the setting and value that
  // turn this off.
  std::string_view fill_lease{}, no_fill_lease{};
};

// Where a store's protocol promises less or more than usual. Each is a list of settings with their
// values, of which any one is enough: `isolation=read-committed isolation=read-uncommitted`.
struct ConsistencyModes {
  std::string_view without_snapshots{};  // What a transaction has read may change meanwhile.
  std::string_view write_skew{};         // What it reads and does not write may change.
  std::string_view split_commits{};      // Its nodes may decide one transaction differently.
  std::string_view stand_ins{};          // Other nodes than its replicas may confirm a write.
  std::string_view without_causes{};     // It may show a write before one that has led to it.
  std::string_view without_counters{};   // Of two concurrent adds, only one may count.
  std::string_view without_sets{};       // Of two concurrent inserts, only one may stay.
  std::string_view siblings{};           // A put after a get replaces only what that get has seen.
  // These are settings of a connection to it.
  std::string_view own_writes{};       // A user never sees less than they have written,
  std::string_view monotonic_reads{};  // or than they have seen before.
  std::string_view causal{};           // Nor less than what has led to that.
  std::string_view blind_writes{};  // A put replaces only what its user has last seen of that key.
  std::string_view leader_reads{};  // Only a node that takes itself for the leader answers a read.
};

// A kind's part in a store whose shards are assigned to nodes by a central driver.
struct ShardingRole {
  bool holds_shards = false;
  std::string_view order_setting{};  // Of the driver: the one that says how keys are ordered.
};

// A group of another kind that comes with this one, unless the system already has it.
struct Companion {
  std::string_view kind{};
  bool is_called = false;  // Otherwise the companion calls the group.
  // The group works without it, so it comes only when the group is used through an interface.
  bool optional = false;
};

// A gauge that tells how a group of this kind is doing. It is plotted by default, and shown in the
// group's frame.
struct KeyMetric {
  enum class Aggregation : std::uint8_t { highest, lowest, sum, mean };

  std::string_view name{};
  std::string_view title{};    // Of its plot: `Cache hit rate`.
  std::string_view caption{};  // Below its value: `hits`.
  // The group is doing badly from this value up, or below it if higher is better. 0: never.
  double limit = 0;
  Aggregation aggregation = Aggregation::highest;  // Of the values of its nodes.
};

struct Descriptor {
  std::string_view name;        // In lab files and commands: `raft`.
  std::string_view title{};     // `Raft cluster`
  std::string_view summary{};   // One sentence.
  std::string_view products{};  // Some that work this way, so that a search for them finds it.
  std::string_view
      variant_of{};  // A kind that does the same job, and stands for both on the canvas.
  NodeCategory purpose{};
  bool common = false;    // Most systems have one, so it is offered first.
  std::size_t nodes = 1;  // The usual size of a group.
  // Unused ones are empty. `{all}` and `{majority}` stand for that many nodes of the group.
  std::array<std::string_view, 3> guarantees{};
  std::string_view usual_role{};  // A node in this role is doing nothing worth pointing out.
  // The most important first. Unused ones are empty.
  std::array<std::string_view, 6> main_settings{};
  std::array<KeyMetric, 2> key_metrics{};
  // These stay empty if they do not apply.
  LoadSettings load{};
  WorkloadControls workload{};
  WorkerSettings workers{};
  DataSettings data{};
  ConsistencyModes consistency{};
  ShardingRole sharding{};

  Interfaces provides{};
  Interfaces uses{};  // What it can be connected to.
  Operations operations{};
  // For a store whose protocol rules them out: why. Each is a clause, with `it` for the store.
  std::string_view why_no_scans{}, why_no_outbox{};
  Properties properties{};  // With default settings, in a group of the usual size.
  // Settings of the connections to it, unless they say otherwise: `route=table retry.attempts=5`.
  std::string_view connection_defaults{};
  bool has_routing_table = false;   // As in core::Offer.
  bool recognizes_retries = false;  // It applies a write once, however often its caller tries.
  bool takes_shards = false;  // Callers can hash keys over shards of it, though it is no store.
  // Settings of its own connections to stores that have a client library.
  std::string_view library_defaults{};
  std::string_view direct_defaults{};  // And for its other connections.
  Companion companion{};
  bool stands_alone = false;  // A protocol that is studied by itself, and joins no other kind.
  std::string_view copies_setting{};     // The one that says how many zones hold each key.
  std::string_view search_setting{};     // The query whose results it shows.
  std::string_view transport_setting{};  // While it is `off`, its transport encrypts nothing.
  bool routes_to_cells = false;
  // Each node stands beside one of the group that its line leads to, and handles that node's calls.
  bool is_sidecar = false;
  bool keeps_master_keys = false;  // For the encrypted groups whose lines lead to it.
  bool archives_store =
      false;                 // Its disk has a store's data, so it can be encrypted as a store's is.
  bool keeps_order = false;  // A broker hands out no message of a key before the last is done.
  bool reads_change_feed = false;  // Of the store that its line leads to.
  Costs costs{};
  std::span<const Remedy> remedies{};

  // A line to it carries none of the caller's requests.
  constexpr bool is_auxiliary() const {
    return provides.contains(Interface::telemetry) || provides.contains(Interface::identity);
  }
  constexpr bool generates_load() const { return !load.rate.empty(); }
};

inline constexpr std::string_view kNeedsMajority =
    "Works while {majority} of {all} nodes can talk to each other";

}  // namespace core
