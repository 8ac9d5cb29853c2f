// Read-only transactions: lock-free reads at a timestamp (section 4.1.4), on the leader or on a
// copy that is up to date.
#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {

using transactions::Op;

namespace {

// When a transaction reads: with `as-of`, then; otherwise `staleness` ago.
Timestamp read_time(const Access& first, Timestamp latest, core::Duration staleness) {
  core::Duration when = -staleness;
  if (first.does == Op::as_of && core::parse(first.value, when) && when >= core::Duration{})
    return static_cast<Timestamp>(when.count()) + 1;
  const Timestamp ago = Timestamp{0} - static_cast<Timestamp>(when.count());
  return latest > ago ? latest - ago : 1;
}

}  // namespace

void Spanner::begin_read_only(Step& step, TransactionId id) {
  ReadOnlyTransaction& reading = reading_.at(id);
  const TransactionRequest& m = reading.request;
  if (const auto time = true_time_now(step)) {
    const bool hybrid = settings_.clocks == ClockSource::hybrid;
    const Timestamp latest = hybrid ? std::max(time->middle, hybrid_) : time->latest;
    reading.at = read_time(m.accesses.front(), latest, settings_.staleness);
    if (reading.at > latest) {
      step.send(reading.client, TransactionReply{.session = m.session,
                                                 .serial = m.serial,
                                                 .ending = transactions::TransactionStatus::aborted,
                                                 .seen = {},
                                                 .why = "as-of is in the future",
                                                 .life = 0});
      return void(reading_.erase(id));
    }
    reading.limit = reading.at + (hybrid && reading.at == latest
                                      ? static_cast<Timestamp>(settings_.clock_error.count())
                                      : 0);
    step.count(metrics::kSnapshotReads);
  }
  send_reads(step, id);
}

void Spanner::send_reads(Step& step, TransactionId id) {
  ReadOnlyTransaction& reading = reading_.at(id);
  step.set_timer(TimerKind::patience, id, settings_.attempt_timeout);
  if (reading.at == 0 && true_time_now(step)) return begin_read_only(step, id);
  if (reading.at == 0) return;
  const auto& accesses = reading.request.accesses;
  for (std::uint32_t i = 0; i < accesses.size(); ++i)
    if (!accesses[i].is_application_step() && !reading.found.contains(i)) send_read(step, id, i);
}

void Spanner::send_read(Step& step, TransactionId id, std::uint32_t number) {
  ReadOnlyTransaction& reading = reading_.at(id);
  const Access& access = reading.request.accesses[number];
  ReadKey read{
      .id = id, .number = number, .key = access.key, .at = reading.at, .limit = reading.limit};
  if (access.scans()) {
    // With hashed keys, every range has some of them.
    const bool is_ordered = ranges().directory().table().order == partitioning::KeyOrder::key;
    const auto part =
        reading.scans.try_emplace(number, ScannedRows{.next = is_ordered ? access.key : ""}).first;
    read.scan = {.until = access.scan_end(), .point = part->second.next};
  }
  const RangeId range = read.scan ? range_at(read.scan->point) : range_of(read.key);
  const bool here = settings_.read_at == ReadPreference::nearest && find_tablet(range) != nullptr;
  send_to(step, here ? id_ : leader_of(range), read);
}

// Returns whether the scan is complete.
bool Spanner::add_scanned_rows(Step& step, const ReadReply& m) {
  ReadOnlyTransaction& reading = reading_.at(m.id);
  const auto scan = reading.scans.find(m.number);
  const bool is_duplicate = scan == reading.scans.end() || scan->second.next != m.scanned->point ||
                            reading.found.contains(m.number);
  if (is_duplicate) return false;
  std::vector<transactions::Row>& rows = scan->second.rows;
  rows.insert(rows.end(), m.scanned->rows.begin(), m.scanned->rows.end());
  transactions::keep_first_rows(rows);
  scan->second.next = m.scanned->next;
  if (m.scanned->next.empty()) return true;
  send_read(step, m.id, m.number);
  return false;
}

void Spanner::handle(Step& step, core::NodeId, const ReadReply& m) {
  const auto it = reading_.find(m.id);
  if (it == reading_.end() || m.at != it->second.at) return;
  ReadOnlyTransaction& reading = it->second;
  hybrid_ = std::max(hybrid_, m.restart);
  if (m.restart != 0) {
    step.count(metrics::kRestarts);
    reading.at = m.restart;
    reading.found.clear();
    reading.scans.clear();
    return send_reads(step, m.id);
  }
  const auto& accesses = reading.request.accesses;
  if (m.number >= accesses.size() || (m.scanned && !add_scanned_rows(step, m))) return;
  reading.found[m.number] = m.found;
  std::vector<AccessResult> results;
  for (std::uint32_t i = 0; i < accesses.size(); ++i) {
    const auto found = reading.found.find(i);
    if (accesses[i].is_application_step()) results.push_back({accesses[i], false, "", 0});
    else if (found == reading.found.end()) return;
    else
      results.push_back(
          {accesses[i], found->second.there, found->second.value, found->second.writer});
    if (accesses[i].scans()) results.back().rows = reading.scans[i].rows;
  }
  const TransactionRequest& asked = reading.request;
  const bool met =
      std::all_of(results.begin(), results.end(), [&](const AccessResult& access_result) {
        return access_result.access.does == Op::require
                   ? meets_requirement(access_result.access, results)
                   : !access_result.violates_expectation();
      });
  if (met) step.count(metrics::kCommits);
  const auto ending =
      met ? transactions::TransactionStatus::committed : transactions::TransactionStatus::aborted;
  step.send(reading.client, TransactionReply{.session = asked.session,
                                             .serial = asked.serial,
                                             .ending = ending,
                                             .seen = results,
                                             .why = met ? "" : "the application asked for more",
                                             .life = 0});
  step.cancel_timer(TimerKind::patience, m.id);
  reading_.erase(it);
}

void Spanner::handle(Step& step, core::NodeId from, const ReadKey& m) {
  count_load(step, m.key, true);
  const PendingRead pending_read{from, m, step.now};
  if (!try_serve_read(step, pending_read)) reads_.push_back(pending_read);
}

void Spanner::serve_reads(Step& step) {
  for (const PendingRead& pending_read : std::exchange(reads_, {}))
    if (!try_serve_read(step, pending_read) &&
        step.now < pending_read.since + settings_.attempt_timeout)
      reads_.push_back(pending_read);
}

// False if it must wait: an unfinished transaction with an earlier timestamp may have to be
// visible.
bool Spanner::try_serve_read(Step& step, const PendingRead& pending_read) {
  const std::optional<ScanPart>& part = pending_read.read.scan;
  const std::string point = part ? part->point : point_of(pending_read.read.key);
  const RangeId range = range_at(point);
  const Tablet* const tablet = find_tablet(range);
  if (tablet == nullptr || tablet->shape().frozen || !tablet->shape().span.contains(point))
    return false;
  const TabletState& data = tablet->data();
  const Timestamp at = pending_read.read.at;
  if (at < data.gc_horizon()) {
    send_to(step, pending_read.from, TooOld{pending_read.read.id});
    return true;
  }
  if (LeaderState* const led = leader_state(step, range)) {
    const bool open = std::any_of(led->open.begin(), led->open.end(),
                                  [&](const auto& other) { return other.second <= at; });
    // For this key, also wait for writes in the uncertainty interval: their clients may already
    // know that they committed.
    const bool unsure =
        std::any_of(data.prepared().begin(), data.prepared().end(), [&](const auto& other) {
          return other.second.at <= pending_read.read.limit &&
                 (part || other.second.writes.contains(pending_read.read.key));
        });
    if (open || unsure || (at >= data.lease().until && !settings_.flaws.keep_lease)) return false;
    led->last = std::max(led->last, at);
  } else {
    const auto closed = closed_.find(range);
    if (closed == closed_.end() || closed->second.at < pending_read.read.limit ||
        tablet->server().applied() < closed->second.index)
      return false;
    step.count(metrics::kLocalReads);
  }
  storage::look_up(step, pending_read.read.key);
  if (part) {
    send_to(step, pending_read.from, scan(data, pending_read.read));
    return true;
  }
  const Timestamp restart =
      data.first_write_between(pending_read.read.key, at, pending_read.read.limit);
  send_to(step, pending_read.from,
          ReadReply{.id = pending_read.read.id,
                    .number = pending_read.read.number,
                    .at = at,
                    .found = read_key(data, pending_read.read.key, at),
                    .restart = restart});
  return true;
}

ReadReply Spanner::scan(const TabletState& data, const ReadKey& read) const {
  const auto& [until, point] = *read.scan;
  const partitioning::Range points{point, data.shape().span.until};
  const bool is_last = data.shape().order == partitioning::KeyOrder::key && points.until >= until;
  ScannedRows scanned{.point = point, .next = is_last ? "" : points.until};
  Timestamp restart = 0;
  const auto& written = data.version_store().keys();
  std::vector<std::string> keys = initial_data_.keys_between(
      read.key, until, clients::kMaxScanRows, [&](const std::string& key) {
        return points.contains(point_of(key)) && !written.contains(key);
      });
  for (auto it = written.lower_bound(read.key); it != written.end() && it->first < until; ++it)
    if (points.contains(point_of(it->first))) keys.push_back(it->first);
  for (const std::string& key : keys) {
    restart = std::max(restart, data.first_write_between(key, read.at, read.limit));
    if (const ReadResult found = read_key(data, key, read.at); !found.value.empty())
      scanned.rows.push_back({.key = key, .value = found.value, .writer = found.writer});
  }
  transactions::keep_first_rows(scanned.rows);
  return {.id = read.id,
          .number = read.number,
          .at = read.at,
          .found = {},
          .restart = restart,
          .scanned = std::move(scanned)};
}

// Section 4.1.3, t-safe: the timestamp up to which a copy is complete. The leader promises to add
// nothing before it.
void Spanner::close_timestamps(Step& step) {
  const auto time = true_time_now(step);
  if (!time) return;
  step.gauge(metrics::kClockError, static_cast<double>(time->latest - time->middle) / 1e6);
  std::map<core::NodeId, ClosedTimestamps> to;
  for (const RangeId range : ranges().led_ranges()) {
    LeaderState* const led = leader_state(step, range);
    if (led == nullptr) continue;
    Timestamp at = std::min(time->earliest, find_tablet(range)->data().lease().until);
    for (const auto& [id, other] : led->open) at = std::min(at, other - 1);
    led->last = std::max(led->last, at);
    const consensus::AnyServer& server = find_tablet(range)->server();
    for (const core::NodeId node : server.members())
      if (node != id_) to[node].ranges.push_back({range, at, server.applied()});
  }
  for (const auto& [node, closed] : to) step.send(node, closed);
}

std::map<RangeId, Timestamp> Spanner::resolved_timestamps() const {
  std::map<RangeId, Timestamp> timestamps;
  for (const auto& [range, led] : leads_) {
    if (led.resigned || find_tablet(range)->shape().frozen) continue;
    Timestamp at = std::min(led.last, find_tablet(range)->data().lease().until);
    for (const auto& [id, open] : led.open) at = std::min(at, open - 1);
    timestamps[range] = at;
  }
  return timestamps;
}

void Spanner::handle(Step& step, core::NodeId, const ClosedTimestamps& m) {
  for (const ClosedRange& closed_range : m.ranges) {
    const Tablet* const tablet = find_tablet(closed_range.range);
    if (tablet == nullptr) continue;
    ClosedRange& existing = closed_[closed_range.range];
    // Keep the pending timestamp instead of a newer one, or a copy that always lags slightly would
    // never advance.
    if (existing.at < closed_range.at && tablet->server().applied() >= existing.index)
      existing = closed_range;
  }
  serve_reads(step);
}

}  // namespace spanner
