// What a group of nodes offers to the groups that are connected to it. For most kinds the descriptor
// says it all. What a service, a proxy or a cache offers depends on its settings and on what is
// behind it, so its settings compute it: see contract.h.
#pragma once
#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/enum_set.h"
#include "mechanisms/core/local_store/initial_data.h"
#include "mechanisms/core/operation.h"

namespace core {

// Anything that requires one of these works with anything that provides it.
enum class Interface : std::uint8_t {
  store,
  endpoint,
  topic,
  lock,
  membership,
  clock,
  telemetry,
  identity
};
constexpr auto names(Interface) {
  return std::array<std::string_view, 8>{"store",      "endpoint", "topic",     "lock",
                                         "membership", "clock",    "telemetry", "identity"};
}
using Interfaces = EnumSet<Interface>;

using Operations = EnumSet<Function>;
// Every store has these.
inline constexpr Operations kBasicOperations{Function::get, Function::put, Function::del};
// Those of a store that applies its commands one at a time (interfaces/store/perform.h).
inline constexpr Operations kAtomicOperations =
    kBasicOperations | Operations{Function::append, Function::cas,    Function::create,
                                  Function::add,    Function::insert, Function::txn};
inline constexpr Operations kStoreOperations = kAtomicOperations | Operations{Function::scan};
// These may touch any key, so they pass through no cache and over no shards.
inline constexpr Operations kQueryOperations{Function::statements, Function::find};

enum class Property : std::uint8_t {
  linearizable,  // Each key behaves like one copy, so no read is stale.
  durable,       // An acknowledged write or message survives the crash and restart of any node.
  available,     // It goes on working while any one node is down.
  published,     // A request that has written its row also publishes its message.
};
constexpr auto names(Property) {
  return std::array<std::string_view, 4>{"linearizable", "durable", "available", "published"};
}
using Properties = EnumSet<Property>;

// Stands for the operations of the store interface where endpoints are named.
inline constexpr std::string_view kStoreRequests = "store";

// The topic of a store's changes in its own broker. In any other, the topic has the store's name.
inline constexpr std::string_view kChangesTopic = "changes";

// Whether an endpoint has a property, and the group that decides it.
struct Guarantee {
  std::string endpoint;  // Or kStoreRequests.
  Property property{};
  bool holds = false;
  std::string reason;    // "`sessions` is a cache, which can serve an old value"
  std::string advice{};  // If it does not hold: a sentence that says what would make it hold.
  friend bool operator==(const Guarantee&, const Guarantee&) = default;
};

struct Offer {
  Operations operations{};
  std::vector<std::string> endpoints{};  // With Function::call.
  std::vector<std::string>
      read_only_endpoints{};  // Those that change nothing, so they may be hedged.
  // Those among them whose answer depends only on the request's key, so a cache may keep it.
  std::vector<std::string> cacheable_endpoints{};
  // Of a service: its nodes are this many equal shares, and each serves the keys that hash to it.
  std::size_t shards = 1;
  std::vector<std::string> topics{};  // With Function::send: those that the system uses, sorted.
  bool has_one_topic = false;         // All its messages are in one queue.
  bool is_side_cache = false;         // It holds only what its callers put there.
  bool is_registry = false;           // It only tells its callers which nodes to ask.
  bool has_routing_table = false;     // Its callers can fetch a table of which node has which keys.
  storage::InitialData initial_data{};          // Of the store that serves its gets.
  std::string why_no_scans{}, why_no_outbox{};  // As in its descriptor.
  bool has_local_store = false;  // It is a store itself, and not something in front of one.
  std::vector<std::string> outbox_brokers{};  // For a store: those that a relay publishes to.
  std::string
      feed_of{};  // For the broker that a store has brought for its subscribers: that store.
  // How it is called unless the connection says otherwise: `route=table retry.attempts=5`.
  std::string connection_defaults{};
  std::vector<Guarantee> guarantees{};

  bool is_store() const { return operations.contains(Function::get); }
  // Services with sagas take transactions, and no get or put.
  bool has_keys() const { return is_store() || operations.contains(Function::statements); }
  bool is_topic() const { return operations.contains(Function::send); }
  bool is_lock() const { return operations.contains(Function::acquire); }
  bool has_endpoint(std::string_view name) const { return std::ranges::contains(endpoints, name); }
  bool is_read_only(std::string_view endpoint) const {
    return std::ranges::count(read_only_endpoints, endpoint) > 0;
  }
  bool is_cacheable(std::string_view endpoint) const {
    return std::ranges::count(cacheable_endpoints, endpoint) > 0;
  }
  friend bool operator==(const Offer&, const Offer&) = default;
};

}  // namespace core
