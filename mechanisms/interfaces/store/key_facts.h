// Reports what a command or a snapshot has done to a store's keys: for the record (core/key_fact.h),
// and to the local store (core/local_store/orders.h).
#pragma once
#include <map>
#include <string>

#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/core/step.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace clients {

using KeyValues = std::map<std::string, std::string>;

inline std::string_view value_of(const KeyValues& data, const std::string& key) {
  const auto it = data.find(key);
  return it == data.end() ? std::string_view() : it->second;
}

// After the command was applied to `data`. `index`: of its log entry, if that was reported as
// proposed.
template <class Command>
void report_applied(core::Step& step, const Command& command, const KeyValues& data,
                    std::uint64_t index = 0) {
  if (command.function == core::Function::get) return;
  if (command.function != core::Function::txn)
    return step.report_stored(command.key, value_of(data, command.key), index);
  for (const Access& access : parse_accesses(command.value))
    if (access.writes) step.report_stored(access.key, value_of(data, access.key), index);
}

// After the command has taken effect on `data`, which a retry or a failed condition has not.
template <class Command>
void commit_applied(core::Step& step, const Command& command, const KeyValues& data,
                    storage::Version version) {
  if (!storage::is_in_use(step) || command.function == core::Function::get) return;
  const std::vector<std::string> keys = command.function == core::Function::txn
                                            ? keys_of(parse_accesses(command.value), true)
                                            : std::vector{command.key};
  for (const std::string& key : keys) {
    storage::Change change{.key = key, .version = version};
    if (const auto row = data.find(key); row != data.end()) change.value = row->second;
    storage::commit(step, std::move(change));
  }
}

inline void list_rows(const KeyValues& data, storage::Version version, storage::Listing& rows) {
  for (const auto& [key, value] : data)
    rows.push_back(
        {.key = key, .value = value, .version = version, .origin = storage::Origin::copied});
}

// The data was replaced as a whole. Of the keys that are gone, those that it `owns` were deleted.
template <class Owns>
void commit_replaced(core::Step& step, const KeyValues& before, const KeyValues& after,
                     storage::Version version, const Owns& owns) {
  if (!storage::is_in_use(step)) return;
  for (const auto& [key, value] : before)
    if (!after.contains(key) && owns(key))
      storage::commit(step, {.key = key, .version = version, .origin = storage::Origin::copied});
  for (const auto& [key, value] : after)
    if (const auto old = before.find(key); old == before.end() || old->second != value)
      storage::commit(
          step,
          {.key = key, .value = value, .version = version, .origin = storage::Origin::copied});
}

// Before it is applied. Only commands whose effect does not depend on a condition name a key.
template <class Command>
void report_proposed(core::Step& step, const Command& command, const KeyValues& data,
                     std::uint64_t index) {
  if (command.function == core::Function::put || command.function == core::Function::del)
    return step.report_proposed(command.key, command.value, index);
  if (command.function != core::Function::append) return step.report_proposed("", "", index);
  step.report_proposed(command.key, std::string(value_of(data, command.key)) + command.value,
                       index);
}

// The data was replaced as a whole. Of a large store, only the first differences are reported.
inline void report_replaced(core::Step& step, const KeyValues& before, const KeyValues& after) {
  constexpr std::size_t kMaxFacts = 1000;
  for (auto it = before.begin(); it != before.end() && step.facts.size() < kMaxFacts; ++it)
    if (!after.contains(it->first)) step.report_stored(it->first, "");
  for (auto it = after.begin(); it != after.end() && step.facts.size() < kMaxFacts; ++it)
    if (value_of(before, it->first) != it->second) step.report_stored(it->first, it->second);
}

}  // namespace clients
