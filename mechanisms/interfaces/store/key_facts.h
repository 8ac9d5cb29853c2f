// Reports what a command or a snapshot has done to a store's keys: for the record (core/key_fact.h),
// and to the local store (core/local_store/orders.h).
#pragma once
#include <string>

#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/interfaces/store/rows.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace clients {

inline std::string_view value_of(const Rows& data, const std::string& key) {
  const std::string* const value = data.find(key);
  return value == nullptr ? std::string_view() : *value;
}

storage::Change current_row(const Rows& data, const std::string& key, storage::Version version,
                            storage::Origin origin);

// After the command was applied to `data`. `index`: of its log entry, if that was reported as
// proposed.
template <class Command>
void report_applied(core::Step& step, const Command& command, const Rows& data,
                    std::uint64_t index = 0) {
  if (core::is_lookup(command.function)) return;
  if (command.function != core::Function::txn)
    return step.report_stored(command.key, value_of(data, command.key), index);
  for (const Access& access : parse_accesses(command.value))
    if (access.writes) step.report_stored(access.key, value_of(data, access.key), index);
}

// After the command has taken effect on `data`, which a retry or a failed condition has not.
template <class Command>
void commit_applied(core::Step& step, const Command& command, const Rows& data,
                    storage::Version version) {
  if (!storage::is_in_use(step) || core::is_lookup(command.function)) return;
  const std::vector<std::string> keys = command.function == core::Function::txn
                                            ? keys_of(parse_accesses(command.value), true)
                                            : std::vector{command.key};
  storage::Outbox outbox = command.outbox;
  for (const std::string& key : keys) {
    storage::Change change = current_row(data, key, version, storage::Origin::ordered);
    change.outbox = std::exchange(outbox, {});
    storage::commit(step, std::move(change));
  }
}

// Before it is applied. Only commands whose effect does not depend on a condition name a key.
template <class Command>
void report_proposed(core::Step& step, const Command& command, const Rows& data,
                     std::uint64_t index) {
  if (command.function == core::Function::put || command.function == core::Function::del)
    return step.report_proposed(command.key, command.value, index);
  if (command.function != core::Function::append) return step.report_proposed("", "", index);
  step.report_proposed(command.key, std::string(value_of(data, command.key)) + command.value,
                       index);
}

// The data was replaced as a whole. Keys that it no longer `owns` are gone, but not deleted.
void report_replaced(core::Step& step, const Rows& before, const Rows& after,
                     storage::Version version, const storage::InitialData::Filter& owns);
void list_rows(const Rows& data, storage::Version version, storage::Listing& rows);

}  // namespace clients
