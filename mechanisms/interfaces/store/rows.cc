#include "mechanisms/interfaces/store/rows.h"

namespace clients {

const std::string* Rows::find(const std::string& key) const {
  if (const auto row = written_.find(key); row != written_.end()) return &row->second;
  return deleted_.contains(key) ? nullptr : initial_.find(key);
}

void Rows::put(const std::string& key, const std::string& value) {
  written_[key] = value;
  deleted_.erase(key);
}

void Rows::erase(const std::string& key) {
  written_.erase(key);
  if (initial_.contains(key)) deleted_.insert(key);
}

std::vector<std::string> Rows::differences(const Rows& other) const {
  std::set<std::string> keys;
  const auto compare = [&](const std::string& key) {
    const std::string *const ours = find(key), *const theirs = other.find(key);
    if (ours == nullptr || theirs == nullptr ? ours != theirs : *ours != *theirs) keys.insert(key);
  };
  for (const Rows* rows : {this, &other}) {
    for (const auto& [key, value] : rows->written_) compare(key);
    for (const std::string& key : rows->deleted_) compare(key);
  }
  return {keys.begin(), keys.end()};
}

Rows Rows::extract(const storage::InitialData::Filter& wanted) {
  Rows taken(initial_);
  for (auto row = written_.begin(); row != written_.end();) {
    if (wanted(row->first)) taken.written_.insert(written_.extract(row++));
    else ++row;
  }
  for (auto key = deleted_.begin(); key != deleted_.end();) {
    if (wanted(*key)) taken.deleted_.insert(deleted_.extract(key++));
    else ++key;
  }
  return taken;
}

void Rows::merge(Rows other) {
  written_.merge(other.written_);
  deleted_.merge(other.deleted_);
}

}  // namespace clients
