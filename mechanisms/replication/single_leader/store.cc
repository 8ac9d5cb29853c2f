#include "mechanisms/replication/single_leader/store.h"

#include <algorithm>

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/interfaces/store/perform.h"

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
    const std::string* find(const std::string& key) const {
      const auto it = store.data_.find(key);
      return it == store.data_.end() ? nullptr : &it->second;
    }
    void put(const std::string& key, const std::string& value) { store.put(key, value); }
    void erase(const std::string& key) { store.erase(key); }
  } data{*this};
  return clients::perform<Result>(data, command);
}

Result Store::read(const std::string& key) const {
  const auto it = data_.find(key);
  if (it == data_.end()) return {Status::ok, {}};
  return {Status::ok, it->second};
}

std::uint32_t Store::range_of(const std::string& key) {
  return static_cast<std::uint32_t>(core::fingerprint(0, key) % kRanges);
}

// Sums of fingerprints do not depend on the order of the changes, and cost one addition each.
void Store::put(const std::string& key, const std::string& value) {
  std::uint64_t& sum = sums_[range_of(key)];
  const auto [it, fresh] = data_.try_emplace(key, value);
  if (!fresh) {
    sum -= pair_fingerprint(key, it->second);
    it->second = value;
  }
  sum += pair_fingerprint(key, value);
}

void Store::erase(const std::string& key) {
  const auto it = data_.find(key);
  if (it == data_.end()) return;
  sums_[range_of(key)] -= pair_fingerprint(key, it->second);
  data_.erase(it);
}

std::vector<std::pair<std::string, std::string>> Store::rows_in_range(std::uint32_t range) const {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const auto& [key, value] : data_)
    if (range_of(key) == range) rows.emplace_back(key, value);
  return rows;
}

void Store::replace_range(const RepairEntry& repair) {
  std::erase_if(data_, [&](const auto& item) { return range_of(item.first) == repair.range; });
  sums_[repair.range % kRanges] = 0;
  for (const auto& [key, value] : repair.data) put(key, value);
}

std::uint64_t Store::digest() const {
  std::uint64_t hash = done_;
  for (const auto sum : sums_) hash = core::fingerprint(hash, sum);
  return hash;
}

}  // namespace single_leader
