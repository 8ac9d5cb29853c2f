#include "mechanisms/replication/single_leader/store.h"

#include <algorithm>

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/interfaces/store/perform.h"
#include "mechanisms/interfaces/store/scan.h"

namespace single_leader {
namespace {

std::uint64_t pair_fingerprint(const std::string& key, const std::string& value) {
  return core::fingerprint(core::fingerprint(1, key), value);
}

}  // namespace

std::uint64_t size_of(const Entry& entry) {
  std::uint64_t bytes = 16;
  if (const auto* command = std::get_if<Command>(&entry.payload)) {
    bytes += command->key.size() + core::full_size(command->value) + command->expected.size();
  } else if (const auto* repair = std::get_if<RepairEntry>(&entry.payload)) {
    for (const auto& [key, value] : repair->data) bytes += key.size() + core::full_size(value);
  }
  return bytes;
}

std::uint64_t changed_key_count(const Entry& entry) {
  if (const auto* command = std::get_if<Command>(&entry.payload))
    return command->function == Function::txn
               ? clients::keys_of(clients::parse_accesses(command->value), true).size()
               : 1;
  if (const auto* repair = std::get_if<RepairEntry>(&entry.payload)) return repair->data.size();
  return 0;
}

std::string format_entry(const Entry& entry) {
  const auto* const command = std::get_if<Command>(&entry.payload);
  return command != nullptr ? clients::format_write(command->function, command->key, command->value)
                            : "";
}

CachedReply Store::apply(Index index, const Entry& entry) {
  if (const auto* command = std::get_if<Command>(&entry.payload))
    return apply_once(index, *command);
  if (const auto* repair = std::get_if<RepairEntry>(&entry.payload)) replace_range(*repair);
  return {};
}

CachedReply Store::apply_once(Index index, const Command& command) {
  const auto* const session = sessions_.find(command.session);
  // An unknown session was either evicted, or lost its first writes in a failover. This write may
  // have been applied before, so it must not be applied now.
  if (session == nullptr && (command.write != 1 || sessions_.may_be_evicted(command.session)))
    return {{Status::expired, {}}, index};
  if (session != nullptr && command.write < session->serial) return {{Status::expired, {}}, index};
  if (session != nullptr && command.write == session->serial) return session->reply;
  done_ = core::fingerprint(core::fingerprint(done_, command.session), command.write);
  const CachedReply answer{execute(command), index};
  sessions_.record_reply(command.session, command.write, answer);
  return answer;
}

Result Store::execute(const Command& command) {
  struct Data {
    Store& store;
    const std::string* find(const std::string& key) const { return store.data_.find(key); }
    void put(const std::string& key, const std::string& value) { store.put(key, value); }
    void erase(const std::string& key) { store.erase(key); }
  } data{*this};
  return clients::perform<Result>(data, command);
}

Result Store::read(const std::string& key) const {
  const std::string* const value = data_.find(key);
  if (value == nullptr) return {Status::ok, {}};
  return {Status::ok, *value};
}

Result Store::query(const Command& command) const {
  if (command.function != Function::scan) return read(command.key);
  const auto any = [](const std::string&) { return true; };
  return {Status::ok, clients::format_rows(clients::scan(data_, command.key, command.value, any))};
}

std::uint32_t Store::range_of(const std::string& key) {
  return static_cast<std::uint32_t>(core::fingerprint(0, key) % kRanges);
}

// 0 for a key to which nothing has happened.
std::uint64_t Store::checksum_of(const std::string& key) const {
  if (const auto row = data().find(key); row != data().end())
    return pair_fingerprint(key, row->second);
  return data_.deleted().contains(key) ? core::fingerprint(2, key) : 0;
}

// Sums of fingerprints do not depend on the order of the changes, and cost one addition each.
void Store::put(const std::string& key, const std::string& value) {
  sums_[range_of(key)] += pair_fingerprint(key, value) - checksum_of(key);
  data_.put(key, value);
}

void Store::erase(const std::string& key) {
  const std::uint64_t before = checksum_of(key);
  data_.erase(key);
  sums_[range_of(key)] += checksum_of(key) - before;
}

RepairEntry Store::contents_of_range(std::uint32_t range) const {
  RepairEntry contents{.range = range, .data = {}};
  for (const auto& [key, value] : data())
    if (range_of(key) == range) contents.data.emplace_back(key, value);
  for (const std::string& key : data_.deleted())
    if (range_of(key) == range) contents.deleted.push_back(key);
  return contents;
}

void Store::replace_range(const RepairEntry& repair) {
  data_.extract([&](const std::string& key) { return range_of(key) == repair.range; });
  sums_[repair.range % kRanges] = 0;
  for (const auto& [key, value] : repair.data) put(key, value);
  for (const std::string& key : repair.deleted) erase(key);
}

std::uint64_t Store::digest() const {
  std::uint64_t hash = done_;
  for (const auto sum : sums_) hash = core::fingerprint(hash, sum);
  return hash;
}

}  // namespace single_leader
