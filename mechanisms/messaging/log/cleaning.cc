// Maintenance of old segments: retention, compaction, and detecting and repairing disk corruption.
#include <algorithm>
#include <limits>
#include <utility>

#include "mechanisms/messaging/log/replica.h"

namespace messaging {

void Replica::clean_log(Step& step) {
  save_watermark(step);
  if (leads_) enforce_retention(step);
  if (!indexed_) rebuild_producer_state();  // The damaged segment may have expired.
  transactions_.forget_before(log_.start());
  // Every restart makes a new producer. As after its own restart, the broker forgets those whose
  // records have all expired.
  constexpr std::size_t kAlwaysRemembered = 32;
  if (producers_.size() > kAlwaysRemembered)
    std::erase_if(producers_,
                  [&](const auto& entry) { return entry.second.offset < log_.start(); });
  if (settings_.cleanup == CleanupPolicy::compact) compact(step);
  if (damaged_) request_repair(step);
  else scrub_next_segment(step);
  report_metrics(step);
  step.gauge(kBytes, static_cast<double>(log_.bytes()));
  step.gauge(kSegments, static_cast<double>(log_.segments().size()));
}

// Only the leader decides. Followers learn its start offset and do the same.
void Replica::enforce_retention(Step& step) {
  if (settings_.cleanup == CleanupPolicy::compact) return;
  const auto old = [&](const Segment& segment) {
    return settings_.retention_age > core::Duration{} && segment.end() > segment.base() &&
           step.now - segment.newest_timestamp() > settings_.retention_age;
  };
  if (old(log_.segments().back())) save(step, {true, {}, {}});
  std::size_t bytes = log_.bytes(), gone = 0;
  Offset start = log_.start();
  for (const Segment& segment : log_.segments()) {
    const bool too_large = settings_.retention_bytes > 0 && bytes > settings_.retention_bytes;
    if (segment.end() > marks_.watermark || &segment == &log_.segments().back() ||
        !(too_large || old(segment)))
      break;
    bytes -= segment.bytes();
    start = segment.end();
    ++gone;
  }
  if (gone == 0) return;
  log_.drop_before(start);
  step.persist(DeleteLogPrefix{.start = start, .anew = false});
  step.count(kDropped, static_cast<double>(gone));
  ++changes_;
}

// Keep the newest record of each key, and of each producer so that a retry is still recognized.
void Replica::compact(Step& step) {
  const auto closed = [&](const Segment& segment) {
    return &segment != &log_.segments().back() && segment.end() <= last_stable_offset();
  };
  Offset until = 0;
  for (const Segment& segment : log_.segments())
    if (closed(segment)) until = segment.end();
  if (damaged_ || until <= compacted_) return;
  compacted_ = until;
  std::map<std::string, Offset> newest;
  log_.for_each([&](const Record& r) {
    if (r.offset < last_stable_offset() && !transactions_.is_aborted(r)) newest[r.key] = r.offset;
  });
  const auto replaced = [&](const Record& r) {
    const auto producer = producers_.find(r.producer);
    if (r.key.empty() || (producer != producers_.end() && producer->second.offset == r.offset))
      return false;
    const bool deleted = r.value.empty() && settings_.retention_age > core::Duration{} &&
                         step.now - r.at > settings_.retention_age;
    return newest[r.key] != r.offset || deleted;
  };
  std::vector<Segment> shorter;
  std::size_t removed = 0;
  // Empty segments in a row become one, or they would pile up.
  bool follows_empty = false;
  Offset base = 0;
  for (const Segment& segment : log_.segments()) {
    if (!closed(segment)) continue;
    Segment compacted(segment.base());
    const std::size_t before = removed;
    if (!segment.read(segment.base(), [&](const Record& r) {
          replaced(r) ? void(++removed) : compacted.append(r);
          return true;
        }))
      return mark_corrupt(step, segment.base());
    const bool is_empty = compacted.data().empty();
    const bool merges = std::exchange(follows_empty, is_empty) && is_empty;
    if (!merges) base = segment.base();
    if (merges && !shorter.empty() && shorter.back().base() == base) shorter.pop_back();
    if (merges || removed > before) shorter.emplace_back(base, segment.end(), compacted.data());
  }
  for (Segment& segment : shorter) {
    step.persist(SaveSegment{.base = segment.base(), .end = segment.end(), .data = segment.data()});
    log_.put(std::move(segment));
  }
  if (removed > 0) {
    step.count(kCompacted, static_cast<double>(removed));
    ++changes_;
  }
}

// One segment at a time, so that old segments that are never read get checked too.
void Replica::scrub_next_segment(Step& step) {
  const Segment* next = nullptr;
  for (const Segment& segment : log_.segments())
    if (next == nullptr && segment.end() > checked_) next = &segment;
  if (next == nullptr) next = &log_.segments().front();
  const Offset base = next->base();
  checked_ = next->end();
  if (!next->read(base, [](const Record&) { return true; })) mark_corrupt(step, base);
}

std::string Replica::corrupt(Step& step, Offset offset) {
  const Segment* segment = log_.corrupt(offset);
  if (segment == nullptr) return "this copy has no record at offset " + std::to_string(offset);
  step.persist(
      SaveSegment{.base = segment->base(), .end = segment->end(), .data = segment->data()});
  return "";
}

void Replica::mark_corrupt(Step& step, Offset base) {
  if (damaged_) return;
  damaged_ = base;
  step.count(kDamaged);
  step.log("the segment at offset " + std::to_string(base) + " is damaged: a checksum is wrong");
  // Close it to further writes.
  if (log_.segments().back().base() == base) save(step, {true, {}, {}});
  request_repair(step);
}

void Replica::request_repair(Step& step) {
  for (const Segment& segment : log_.segments()) {
    if (segment.base() != *damaged_) continue;
    const RepairSegment ask{
        .base = segment.base(), .end = segment.end(), .epoch = log_.epoch_of(segment.end() - 1)};
    for (const core::NodeId other : state_.replicas)
      if (other != id_ && (leads_ || other == state_.leader)) step.send(other, ask);
    return;
  }
  damaged_.reset();  // It was dropped or truncated.
}

void Replica::on_message(Step& step, core::NodeId from, const RepairSegment& m) {
  // Two logs with a record of the same epoch at the same offset are identical up to it.
  if (m.base < log_.start() || m.end <= m.base || m.end > log_.end() ||
      log_.epoch_of(m.end - 1) != m.epoch)
    return;
  std::optional<Offset> damaged;
  Segment whole(m.base);
  for (const Record& record :
       log_.read(m.base, m.end, std::numeric_limits<std::size_t>::max(), damaged))
    whole.append(record);
  if (damaged) return mark_corrupt(step, *damaged);
  step.send(from, RepairSegmentReply{.base = m.base, .end = m.end, .data = whole.data()});
}

void Replica::on_message(Step& step, core::NodeId from, const RepairSegmentReply& m) {
  if (!damaged_ || *damaged_ != m.base) return;
  const auto same = [&](const Segment& item) {
    return item.base() == m.base && item.end() == m.end;
  };
  if (std::none_of(log_.segments().begin(), log_.segments().end(), same)) return;
  Segment segment(m.base, m.end, m.data);
  Offset next = m.base;
  const bool whole = segment.read(m.base, [&](const Record& r) {
    if (r.offset < next || r.offset >= m.end) {
      next = m.end + 1;
      return false;
    }
    next = r.offset + 1;
    return true;
  });
  if (!whole || next > m.end) return step.refuse("a segment that is also damaged");
  step.persist(SaveSegment{.base = m.base, .end = m.end, .data = m.data});
  log_.put(std::move(segment));
  damaged_.reset();
  rebuild_producer_state();
  ++changes_;
  step.count(kMended);
  step.log("has mended the segment at offset " + std::to_string(m.base) + " with the records of " +
           names_.display_name(from));
  complete_delayed_requests(step);
}

void Replica::rebuild_producer_state() {
  producers_.clear();
  transactions_ = {};
  indexed_ = log_.for_each([&](const Record& r) {
    transactions_.add(r);
    if (r.producer != 0) producers_[r.producer] = {r.sequence, r.offset};
  });
}

}  // namespace messaging
