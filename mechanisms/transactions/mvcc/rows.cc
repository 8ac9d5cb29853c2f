#include "mechanisms/transactions/mvcc/rows.h"

namespace transactions {

static storage::Change to_change(const std::string& key, const std::string& row, Timestamp at) {
  storage::Change change{.key = key, .version = {.position = at}};
  if (!row.empty()) change.value = decode_row(row);
  return change;
}

std::string encode_row(const std::string& value) {
  return value.empty() || value.front() == '"' ? '"' + value + '"' : value;
}

std::string decode_row(const std::string& row) {
  return row.size() >= 2 && row.front() == '"' ? row.substr(1, row.size() - 2) : row;
}

void commit_rows(core::Step& step, const std::map<std::string, std::string>& writes, Timestamp at,
                 storage::Outbox outbox) {
  if (!storage::is_in_use(step)) return;
  for (const auto& [key, row] : writes) {
    storage::Change change = to_change(key, row, at);
    change.outbox = std::exchange(outbox, {});
    storage::commit(step, std::move(change));
  }
}

void list_newest_rows(const std::map<std::string, std::vector<Version>>& keys,
                      storage::Listing& rows) {
  for (const auto& [key, versions] : keys) {
    rows.push_back(to_change(key, versions.back().value, versions.back().at));
    rows.back().origin = storage::Origin::copied;
  }
}

}  // namespace transactions
