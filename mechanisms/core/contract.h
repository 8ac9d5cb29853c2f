// How a group fits into its system. A kind whose offer depends on its settings or its connections has
//
//   core::Contract Settings::contract(const core::GroupContext&) const;
//
// The engine calls it when a system is built, callees first, and refuses a system with an error.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/design/remedy.h"
#include "mechanisms/core/roster.h"

namespace core {

struct GroupContext {
  std::string name;
  std::size_t nodes = 1;  // In each shard.
  std::span<const Connection> connections{};
  Offer declared{};                               // By the kind's descriptor.
  std::vector<std::string> identity_providers{};  // Their lines are not among `connections`.
};

// Settings of a connection that cannot act there. A system that changes one is refused. The settings
// of a client library list theirs in
//
//   std::vector<core::IgnoredSettings> Settings::ignored_on(const core::Connection&) const;
struct IgnoredSettings {
  std::vector<std::string_view> names;  // `hedge` includes `hedge.on`. None: all of them.
  std::string reason;
  friend bool operator==(const IgnoredSettings&, const IgnoredSettings&) = default;
};

struct Contract {
  // A group that its settings name.
  struct Reference {
    std::string group;
    bool subscribes = false;  // Otherwise it calls the group.
    std::string topic{};      // If it publishes or subscribes.
    // If a handler makes the call: its name, and that of the handler that it starts in the group.
    std::string handler{}, called_handler{};
    std::string outbox_of{};  // If it publishes through the outbox of a store: that store.
    friend bool operator==(const Reference&, const Reference&) = default;
  };

  Offer offer{};
  std::string error{};          // What cannot work, and what would.
  std::string error_setting{};  // The setting to blame, if it is a single one: `on.checkout`.
  std::vector<Reference> references{};
  // The entries of its tables of settings that exist without being set, such as default handlers.
  SettingValues default_entries{};
  // Those of them that a file sets by leaving them out of a table, with the value that this means.
  SettingValues omitted_entries{};
  std::multimap<std::string, IgnoredSettings> ignored_settings{};  // By the group that it calls.
  bool has_cache = false;    // Its nodes answer reads from copies of their own.
  bool writes_back = false;  // It confirms a write before its store has it.
  // Each node admits this many requests a second, once its burst is used up. 0: any number.
  // The engine takes it from `Settings::requests`, for every kind with such a queue.
  double max_rate = 0;
  double read_share = 0;  // For users: of the requests that they send to a store.
  // Of their other requests. Whatever replaces a value counts as a put.
  std::map<Function, double> write_shares{};
  Weaknesses
      hazards{};  // Which of doubled effects, lost updates and dual writes its handlers risk.
  std::uint64_t memory_store_bytes = 0;  // What each node's own `memory` can hold.
  std::uint64_t row_bytes = 0;           // What each row takes of that, beside its key and value.
  std::uint64_t max_built_value = 0;     // In bytes, of a value that a handler puts together.
  friend bool operator==(const Contract&, const Contract&) = default;
};

}  // namespace core
