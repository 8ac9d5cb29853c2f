#include "mechanisms/caching/paths/write_back.h"

#include <algorithm>
#include <functional>

namespace caching {

bool WriteBack::write(const std::string& key, Value value, core::Time now) {
  const auto found = dirty_.find(key);
  if (found == dirty_.end() && dirty_.size() >= settings_.dirty_limit) {
    ++counts_.refused;
    return false;
  }
  DirtyEntry& dirty = found == dirty_.end() ? dirty_[key] : found->second;
  ++counts_.writes;
  if (dirty.waiting) {
    ++counts_.coalesced;
    dirty.waiting->value = std::move(value);
    ++dirty.waiting->writes;
    if (settings_.flaws.age_from_last_write) {
      dirty.waiting->since = now;
      enqueue(key, *dirty.waiting, ++last_);
    }
    return true;
  }
  dirty.waiting = Write{std::move(value), now, 1};
  enqueue(key, *dirty.waiting, ++last_);
  return true;
}

void WriteBack::enqueue(const std::string& key, Write& write, std::int64_t place) {
  const auto before = queue_.find(write.place);
  if (before != queue_.end() && before->second == key) queue_.erase(before);
  write.place = place;
  queue_[place] = key;
}

const WriteBack::Value* WriteBack::find(const std::string& key) const {
  const auto found = dirty_.find(key);
  if (found == dirty_.end()) return nullptr;
  return &(found->second.waiting ? found->second.waiting : found->second.flying)->value;
}

std::vector<WriteBack::Flush> WriteBack::take_due_flushes(core::Time now, core::Rng& rng) {
  std::vector<Flush> flushes;
  while (!unsure_.empty() && flushes.size() < settings_.batch) {
    const std::string key = unsure_.extract(unsure_.begin()).value();
    const Write& flying = *dirty_.at(key).flying;
    flushes.push_back({key, flying.value, flying.number});
  }
  const bool batch_full = queue_.size() >= settings_.flush_count;
  for (auto next = queue_.begin(); next != queue_.end() && flushes.size() < settings_.batch;) {
    DirtyEntry& dirty = dirty_.at(next->second);
    // Later keys have not waited longer.
    if (!batch_full && !dirty.waiting->hurried &&
        now - dirty.waiting->since < settings_.flush_after)
      break;
    // The newer value must not overtake the one in flight.
    if (dirty.flying) {
      ++next;
      continue;
    }
    ++counts_.begun;
    dirty.waiting->number = rng.next();
    flushes.push_back({next->second, dirty.waiting->value, dirty.waiting->number});
    dirty.flying = std::move(dirty.waiting);
    dirty.waiting.reset();
    next = queue_.erase(next);
  }
  return flushes;
}

std::optional<core::Time> WriteBack::next_due() const {
  if (!unsure_.empty()) return dirty_.at(*unsure_.begin()).flying->since;
  const bool batch_full = queue_.size() >= settings_.flush_count;
  for (const auto& [place, key] : queue_) {
    const DirtyEntry& dirty = dirty_.at(key);
    if (!dirty.flying)
      return dirty.waiting->since +
             (batch_full || dirty.waiting->hurried ? core::Duration{} : settings_.flush_after);
  }
  return std::nullopt;
}

void WriteBack::on_flushed(const std::string& key) {
  const auto found = dirty_.find(key);
  if (found == dirty_.end() || !found->second.flying) return;
  ++counts_.flushed;
  counts_.stored += found->second.flying->writes;
  found->second.flying.reset();
  if (found->second.waiting && !settings_.flaws.forget_rewrite) return;
  if (found->second.waiting) queue_.erase(found->second.waiting->place);
  dirty_.erase(found);
}

void WriteBack::on_flush_failed(const std::string& key) {
  const auto found = dirty_.find(key);
  if (found == dirty_.end() || !found->second.flying) return;
  ++counts_.failed;
  DirtyEntry& dirty = found->second;
  Write back = std::move(*dirty.flying);
  dirty.flying.reset();
  if (dirty.waiting) {
    // It was rewritten meanwhile: keep the newer value with the combined age and count.
    queue_.erase(dirty.waiting->place);
    back.value = std::move(dirty.waiting->value);
    back.writes += dirty.waiting->writes;
  }
  dirty.waiting = std::move(back);
  queue_[dirty.waiting->place] = key;  // It keeps its old position.
}

void WriteBack::on_flush_unknown(const std::string& key) {
  const auto found = dirty_.find(key);
  if (found == dirty_.end() || !found->second.flying) return;
  ++counts_.failed;
  unsure_.insert(key);
}

void WriteBack::on_evicted(const std::string& key) {
  const auto found = dirty_.find(key);
  if (found == dirty_.end() || !found->second.waiting) return;
  found->second.waiting->hurried = true;
  enqueue(key, *found->second.waiting, --first_);
}

WriteBack::UnflushedStats WriteBack::unflushed_stats(core::Time now) const {
  UnflushedStats risk;
  for (const auto& [key, dirty] : dirty_) {
    ++risk.keys;
    for (const auto& write : {std::cref(dirty.waiting), std::cref(dirty.flying)})
      if (write.get()) {
        risk.writes += write.get()->writes;
        risk.oldest = std::max(risk.oldest, now - write.get()->since);
      }
  }
  return risk;
}

}  // namespace caching
