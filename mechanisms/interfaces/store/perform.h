// Applies an operation to a store's keys and values. Shared by all replication protocols.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "mechanisms/interfaces/store/kv_operation.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace clients {

// The sum of two counters; nullopt if either is not an integer, or on overflow.
std::optional<std::string> add_counters(std::string_view counter, std::string_view more);
// Adds a word to a set. Words are sorted, so that equal sets are equal strings.
std::string add_to_set(std::string_view set, const std::string& word);

// A write in a form short enough for a log entry in a diagram, such as `k3=7`.
std::string format_write(core::Function function, std::string_view key, std::string_view value);

// Keys and values in a map, for perform().
struct MapData {
  std::map<std::string, std::string>& all;
  const std::string* find(const std::string& key) const {
    const auto it = all.find(key);
    return it == all.end() ? nullptr : &it->second;
  }
  void put(const std::string& key, const std::string& value) { all[key] = value; }
  void erase(const std::string& key) { all.erase(key); }
};

// Applies a command to `data`, which has MapData's interface. A `Result` has a status (ok, absent
// or mismatch here) and a value.
template <class Result, class Data, class Command>
Result perform(Data& data, const Command& command) {
  using Status = decltype(Result::status);
  const std::string* const there =
      command.function == core::Function::put ? nullptr : data.find(command.key);
  switch (command.function) {
    case core::Function::get:
      return {Status::ok, there != nullptr ? std::optional(*there) : std::nullopt};
    case core::Function::put:
      data.put(command.key, command.value);
      return {Status::ok, {}};
    case core::Function::append:
      data.put(command.key, (there != nullptr ? *there : "") + command.value);
      return {Status::ok, {}};
    case core::Function::cas:
      if (there == nullptr) return {Status::absent, {}};
      if (*there != command.expected) return {Status::mismatch, {}};
      data.put(command.key, command.value);
      return {Status::ok, {}};
    case core::Function::del:
      if (there == nullptr) return {Status::absent, {}};
      data.erase(command.key);
      return {Status::ok, {}};
    case core::Function::create:
      if (there != nullptr) return {Status::mismatch, {}};
      data.put(command.key, command.value);
      return {Status::ok, {}};
    case core::Function::add: {
      const auto sum = add_counters(there != nullptr ? *there : "0", command.value);
      if (!sum) return {Status::mismatch, {}};
      data.put(command.key, *sum);
      return {Status::ok, sum};
    }
    case core::Function::insert:
      data.put(command.key, add_to_set(there != nullptr ? *there : "", command.value));
      return {Status::ok, {}};
    case core::Function::txn: {
      auto accesses = parse_accesses(command.value);
      for (const Access& access : accesses) {
        const std::string* const found = data.find(access.key);
        if (access.expected && *access.expected != (found != nullptr ? *found : ""))
          return {Status::mismatch, {}};
      }
      for (Access& access : accesses) {
        if (access.writes) data.put(access.key, *access.value);
        else if (const std::string* found = data.find(access.key)) access.value = *found;
      }
      return {Status::ok, to_edn(accesses)};
    }
    default:  // Not a store's function; only a corrupt or forged message has one.
      return {Status::mismatch, {}};
  }
}

}  // namespace clients
