// The keys and values of a state machine: those that it began with, and all that has happened since.
#pragma once
#include <map>
#include <set>

#include "mechanisms/core/local_store/initial_data.h"

namespace clients {

using KeyValues = std::map<std::string, std::string>;

class Rows {
 public:
  Rows() = default;
  explicit Rows(storage::InitialData initial) : initial_(std::move(initial)) {}

  // These three are for perform().
  const std::string* find(const std::string& key) const;
  void put(const std::string& key, const std::string& value);
  void erase(const std::string& key);

  const KeyValues& written() const { return written_; }
  const std::set<std::string>& deleted() const { return deleted_; }
  const storage::InitialData& initial() const { return initial_; }
  // The keys that either has written or deleted, and whose values differ.
  std::vector<std::string> differences(const Rows& other) const;

  // Moves out all that has happened to these keys.
  Rows extract(const storage::InitialData::Filter& wanted);
  // Takes over another's, for keys to which nothing has happened here.
  void merge(Rows other);

  FIELDS(Rows, initial_, written_, deleted_)

 private:
  storage::InitialData initial_;
  KeyValues written_;
  std::set<std::string> deleted_;  // Only initial keys, and none that is in `written_`.
};

}  // namespace clients
