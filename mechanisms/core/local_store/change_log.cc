#include "mechanisms/core/local_store/change_log.h"

#include <algorithm>

#include "mechanisms/core/containers/sized_value.h"

namespace storage {
namespace {

// Changes collect for this long, so that many share one message and one sync.
constexpr core::Duration kLinger = std::chrono::milliseconds(20);
constexpr core::Duration kMaxClockError = std::chrono::days(3650);
constexpr std::size_t kMaxBatchEntries = 4096, kMaxBatchBytes = 1 << 20;

}  // namespace

void SavedChangeLog::append(const FeedEntry& entry) {
  last = entry.number;
  entries.emplace_hint(entries.end(), entry.number, entry);
  FeedEntry& of_key = latest[entry.change.key];
  deleted_keys.erase(of_key.number);
  of_key = entry;
  if (!entry.change.value) deleted_keys[entry.number] = entry.change.key;
  if (deleted_keys.size() > kMaxDeletedKeys)
    latest.erase(deleted_keys.extract(deleted_keys.begin()).mapped());
  if (entries.size() <= compact_above) return;
  std::erase_if(entries, [this](const auto& numbered) {
    const auto newest = latest.find(numbered.second.change.key);
    return newest != latest.end() && newest->second.number != numbered.first &&
           numbered.second.change.outbox.empty();
  });
  compact_above = std::max<std::uint64_t>(kMaxEntries, 2 * entries.size());
}

void SavedChangeLog::trim(std::uint64_t number) {
  trimmed = std::clamp(number, trimmed, std::max(trimmed, last));
  entries.erase(entries.begin(), entries.upper_bound(trimmed));
}

void SavedChangeLog::apply(const AppendChanges& write) {
  for (const FeedEntry& entry : write.entries) append(entry);
  trim(write.trimmed);
}

void ChangeLog::start(core::Step& step) {
  if (!has_readers() || state_.log != 0) return;
  state_.log = step.numbers->take();
  step.persist(state_);
}

void ChangeLog::add(core::Step& step, Change change) {
  if (has_readers() && is_news(change)) append(step, std::move(change));
}

bool ChangeLog::is_news(const Change& change) const {
  if (change.origin == Origin::dropped) return false;
  const auto known = state_.latest.find(change.key);
  if (known == state_.latest.end()) return true;
  const bool is_newer = change.version > known->second.change.version;
  const bool differs = change.value != known->second.change.value;
  if (change.origin == Origin::merged) return is_newer || differs || !change.outbox.empty();
  return is_newer && (differs || change.origin == Origin::ordered);
}

void ChangeLog::append(core::Step& step, Change change) {
  change.record.clear();
  unsaved_.push_back({.number = state_.last + 1, .at = step.now, .change = std::move(change)});
  state_.append(unsaved_.back());
  schedule_answers(step);
}

void ChangeLog::save(core::Step& step) {
  if (unsaved_.empty()) return;
  step.persist(AppendChanges{.entries = std::exchange(unsaved_, {}), .trimmed = state_.trimmed});
}

bool ChangeLog::is_in_log(const FeedCursor& cursor) const {
  return cursor.log == state_.log && cursor.number >= state_.trimmed &&
         cursor.number <= state_.last;
}

void ChangeLog::on_read(core::Step& step, core::NodeId from, const ReadChanges& m) {
  if (!readers_.contains(from) && readers_.size() >= reader_count_) return;
  Reader& reader = readers_[from];
  reader.request = m;
  reader.ahead = std::clamp(m.sent_at, step.now, step.now + kMaxClockError) - step.now;
  reader.saved = m.saved.log == state_.log ? m.saved.number : 0;
  const bool has_missed_entries = !is_in_log(m.after) && state_.trimmed > 0;
  if (!std::exchange(reader.has_copy, has_missed_entries) && has_missed_entries)
    for (auto [key, copy] : std::map(state_.latest)) {
      copy.number = state_.last + 1;  // It keeps its time, which a backup needs.
      copy.change.origin = Origin::copied;
      copy.change.outbox.clear();
      state_.append(unsaved_.emplace_back(std::move(copy)));
    }
  if (readers_.size() == reader_count_) {
    std::uint64_t saved_by_all = state_.last;
    for (const auto& [node, other] : readers_) saved_by_all = std::min(saved_by_all, other.saved);
    state_.trim(saved_by_all);
  }
  step.gauge(kFeedBacklog, static_cast<double>(state_.entries.size()));
  if (m.after != FeedCursor{.log = state_.log, .number = state_.last}) schedule_answers(step);
}

void ChangeLog::schedule_answers(core::Step& step) {
  if (!std::exchange(is_timer_set_, true)) step.set_timer(FeedTimer::answer_readers, kLinger);
}

// Saved first, or a crash could give the same number to another entry.
void ChangeLog::answer_readers(core::Step& step) {
  is_timer_set_ = false;
  save(step);
  step.gauge(kFeedBacklog, static_cast<double>(state_.entries.size()));
  for (auto& [node, reader] : readers_) {
    if (!reader.request) continue;
    ChangeBatch batch = next_batch(*reader.request);
    if (batch.end == batch.after) continue;
    for (FeedEntry& entry : batch.entries) entry.at += reader.ahead;
    step.send(node, batch);
    reader.request.reset();
  }
}

ChangeBatch ChangeLog::next_batch(const ReadChanges& request) const {
  const std::uint64_t start = is_in_log(request.after) ? request.after.number : state_.trimmed;
  std::uint64_t until = state_.last;
  if (request.until)
    until = request.until->log == state_.log ? std::min(until, request.until->number) : 0;
  ChangeBatch batch{.after = request.after,
                    .end = {.log = state_.log, .number = std::max(start, until)}};
  std::uint64_t bytes = 0;
  for (auto it = state_.entries.upper_bound(start);
       it != state_.entries.end() && it->first <= until; ++it) {
    if (batch.entries.size() == kMaxBatchEntries || bytes >= kMaxBatchBytes) {
      batch.end.number = batch.entries.back().number;
      break;
    }
    batch.entries.push_back(it->second);
    if (const auto& value = it->second.change.value) bytes += core::full_size(*value);
  }
  return batch;
}

}  // namespace storage
