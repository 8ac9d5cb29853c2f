#include "mechanisms/transactions/mvcc/mvcc.h"

#include <algorithm>

#include "mechanisms/core/check.h"
#include "mechanisms/interfaces/store/perform.h"

namespace transactions {

std::optional<std::string> apply_changes(std::optional<std::string> value,
                                         const std::vector<Change>& changes) {
  for (const Change& change : changes) switch (change.does) {
      case Change::Op::put:
        value = change.value;
        break;
      case Change::Op::append:
        value = value && !value->empty() ? *value + " " + change.value : change.value;
        break;
      case Change::Op::add:
        // A deleted row is an empty one.
        value = clients::add_counters(value && !value->empty() ? *value : "0", change.value);
        if (!value) return std::nullopt;
        break;
    }
  return value;
}

void Mvcc::begin(Id id) {
  Transaction& t = active_[id] = {};
  t.snapshot = last_;
  t.began = ++moments_;
}

std::map<Mvcc::Id, Timestamp> Mvcc::snapshots() const {
  std::map<Id, Timestamp> result;
  if (has_snapshots())
    for (const auto& [id, t] : active_) result[id] = t.snapshot;
  return result;
}

// Whether neither could have seen all that the other did.
bool Mvcc::are_concurrent(const Transaction& t, const Transaction& other) const {
  return other.ended == 0 || other.ended > t.began;
}

void Mvcc::add_rw_conflict(Id reader_id, Transaction& reader, Id writer_id, Transaction& writer) {
  reader.missed.insert(writer_id);
  writer.missed_by.insert(reader_id);
  if (writer.ended != 0 && writer.missed_earlier) reader.doomed = true;
}

// Among transactions concurrent with a running one, only the aborted ones have been forgotten.
bool Mvcc::is_pivot(const Transaction& t) const {
  std::uint64_t first = ~std::uint64_t{0};
  for (const Id id : t.missed)
    if (const auto it = finished_.find(id); it != finished_.end())
      first = std::min(first, it->second.ended);
  return std::any_of(t.missed_by.begin(), t.missed_by.end(), [&](Id id) {
    const auto it = finished_.find(id);
    return first != ~std::uint64_t{0} &&
           (it != finished_.end() ? it->second.ended >= first : active_.count(id) > 0);
  });
}

Mvcc::ReadResult Mvcc::peek(Id id, const std::string& key) const {
  const Transaction& t = active_.at(id);
  const Version* const version = store_.read(key, has_snapshots() ? t.snapshot : last_);
  ReadResult found;
  if (version != nullptr) found = {version->value, version->writer};
  if (const auto own_write = t.changes.find(key); own_write != t.changes.end())
    return {apply_changes(found.value, own_write->second), 0, true, 0};
  if (isolation_ != Isolation::read_uncommitted) return found;
  for (const auto& [other_id, other] : active_)
    if (const auto dirty = other.changes.find(key); dirty != other.changes.end())
      return {apply_changes(found.value, dirty->second), 0, false, other_id};
  return found;
}

bool Mvcc::Transaction::has_read(const std::string& key) const {
  return reads.count(key) > 0 || std::any_of(scans.begin(), scans.end(), [&](const auto& range) {
           return range.first <= key && key < range.second;
         });
}

std::vector<std::pair<std::string, Mvcc::ReadResult>> Mvcc::scan(
    Id id, const std::string& from, const std::string& until,
    const std::vector<std::string>& initial_keys) {
  if (until <= from) return {};
  const auto committed = store_.index().keys_in_range(from, until);
  std::set<std::string> keys(committed.begin(), committed.end());
  keys.insert(initial_keys.begin(), initial_keys.end());
  for (const auto& [other_id, other] : active_)
    for (auto it = other.changes.lower_bound(from); it != other.changes.end() && it->first < until;
         ++it)
      keys.insert(it->first);
  std::vector<std::pair<std::string, ReadResult>> rows;
  for (const auto& key : keys)
    if (ReadResult found = read(id, key); found.value) rows.emplace_back(key, std::move(found));
  if (isolation_ == Isolation::serializable) active_.at(id).scans.emplace(from, until);
  return rows;
}

Mvcc::ReadResult Mvcc::read(Id id, const std::string& key) {
  ReadResult found = peek(id, key);
  if (isolation_ != Isolation::serializable || found.own) return found;
  Transaction& t = active_.at(id);
  t.reads.insert(key);
  for (auto* transactions : {&active_, &finished_})
    for (auto& [other_id, other] : *transactions)
      if (other_id != id && other.changes.count(key) > 0 && are_concurrent(t, other))
        add_rw_conflict(id, t, other_id, other);
  return found;
}

void Mvcc::write(Id id, const std::string& key, Change change) {
  Transaction& t = active_.at(id);
  t.changes[key].push_back(std::move(change));
  if (isolation_ != Isolation::serializable) return;
  for (auto* transactions : {&active_, &finished_})
    for (auto& [other_id, other] : *transactions)
      if (other_id != id && other.has_read(key) && are_concurrent(t, other))
        add_rw_conflict(other_id, other, id, t);
}

bool Mvcc::has_write_conflict(Id id, const std::string& key) const {
  const Version* const newest = store_.newest(key);
  return has_snapshots() && !flaws_.last_writer_wins && newest != nullptr &&
         newest->at > active_.at(id).snapshot;
}

std::string Mvcc::conflict(Id id) const {
  const Transaction& t = active_.at(id);
  for (const auto& [key, changes] : t.changes) {
    const Version* const newest = store_.newest(key);
    if (has_write_conflict(id, key))
      return "another transaction has changed " + key + " since this one began";
    if (!apply_changes(newest != nullptr ? std::optional(newest->value) : std::nullopt, changes))
      return key + " is not a number, or is too large";
  }
  if (isolation_ == Isolation::serializable && !flaws_.ignore_pivots && (t.doomed || is_pivot(t)))
    return "it did not see what another transaction wrote, and its own writes were not seen: there "
           "may be no order that explains "
           "both";
  return "";
}

Mvcc::Writes Mvcc::writes(Id id) const {
  Writes result;
  for (const auto& [key, changes] : active_.at(id).changes) {
    const Version* const newest = store_.newest(key);
    // With the flaw, it writes the value computed from its snapshot.
    const Version* const before = flaws_.last_writer_wins && has_snapshots()
                                      ? store_.read(key, active_.at(id).snapshot)
                                      : newest;
    result[key] =
        apply_changes(before != nullptr ? std::optional(before->value) : std::nullopt, changes)
            .value_or("");
  }
  return result;
}

void Mvcc::commit(Id id, std::uint64_t writer) {
  install(writes(id), writer);
  auto done = active_.extract(id);
  CHECK(done);
  Transaction& t = done.mapped();
  t.ended = ++moments_;
  t.missed_earlier = std::any_of(t.missed.begin(), t.missed.end(),
                                 [&](Id other) { return finished_.count(other) > 0; });
  if (isolation_ == Isolation::serializable) finished_.insert(std::move(done));
  prune_finished();
}

void Mvcc::abort(Id id) {
  active_.erase(id);
  prune_finished();
}

void Mvcc::install(const Writes& writes, std::uint64_t writer) {
  if (writes.empty()) return;
  ++last_;
  for (const auto& [key, value] : writes) store_.write(key, {last_, value, writer});
}

void Mvcc::put_version(const std::string& key, Version version) {
  last_ = std::max(last_, version.at);
  store_.write(key, std::move(version));
}

Timestamp Mvcc::oldest_snapshot() const {
  Timestamp oldest = last_;
  for (const auto& [id, t] : active_) oldest = std::min(oldest, t.snapshot);
  return oldest;
}

void Mvcc::prune_finished() {
  std::uint64_t since = moments_;
  for (const auto& [id, t] : active_) since = std::min(since, t.began);
  std::erase_if(finished_,
                [&](const auto& entry) { return active_.empty() || entry.second.ended < since; });
}

void Mvcc::collect_garbage() {
  store_.collect_garbage(flaws_.collect_read_versions ? last_ : oldest_snapshot());
}

}  // namespace transactions
