// Garbage collection. A range's leader logs a horizon that trails the present by `retention`, and
// every copy drops the versions that no read from then on can see. Older reads are refused.
// Gateways report their open reads, which holds the horizon back. A report that is lost or late
// only costs that read its answer.
//
// The same entry drops old decisions. One is needed for as long as a participant is in doubt, so
// leaders tell each other up to which timestamp none is.
#include <algorithm>

#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {

void Spanner::collect_garbage(Step& step) {
  const auto time = true_time_now(step);
  if (!time) return;
  report_oldest_read(step, time->latest);
  broadcast_resolved(step);
  const auto retention = static_cast<Timestamp>(settings_.retention.count());
  Timestamp horizon = time->earliest - std::min(time->earliest, retention);
  std::erase_if(oldest_reads_, [&](const auto& entry) {
    return step.now > entry.second.second + settings_.close_interval + settings_.attempt_timeout;
  });
  for (const auto& [gateway, read] : oldest_reads_) horizon = std::min(horizon, read.first);
  for (const RangeId range : std::set<RangeId>(ranges().led_ranges())) {
    LeaderState* const led = leader_state(step, range);
    // Each collection takes a log entry.
    if (led == nullptr || horizon < led->horizon + retention / 4) continue;
    const transactions::VersionStore& store = find_tablet(range)->data().version_store();
    if (store.version_count() == store.keys().size() && !find_tablet(range)->data().has_outcomes())
      continue;
    led->horizon = horizon;
    propose(step, range, CollectGarbage{.horizon = horizon, .complete = min_resolved_timestamp()});
  }
}

void Spanner::broadcast_resolved(Step& step) {
  if (std::chrono::abs(step.now - reported_) < settings_.retention / 2) return;
  reported_ = step.now;
  for (const auto& [range, at] : resolved_timestamps())
    for (const core::NodeId peer : peers_)
      send_to(step, peer, ResolvedTimestamp{.span = find_tablet(range)->shape().span, .at = at});
}

void Spanner::handle(Step&, core::NodeId, const ResolvedTimestamp& m) {
  auto inside = complete_.upper_bound(m.span.from);
  while (inside != complete_.end() && m.span.contains(inside->first))
    inside = complete_.erase(inside);
  complete_[m.span.from] = m;
}

// 0 unless the reports cover all keys.
Timestamp Spanner::min_resolved_timestamp() const {
  Timestamp at = ~Timestamp{0};
  for (auto it = complete_.find(""); it != complete_.end();
       it = complete_.find(it->second.span.until)) {
    at = std::min(at, it->second.at);
    if (it->second.span.until.empty()) return at;
    if (it->second.span.until <= it->first) break;
  }
  return 0;
}

// Most reads end long before they are at risk, and need no message.
void Spanner::report_oldest_read(Step& step, Timestamp now) {
  Timestamp oldest = now;
  for (const auto& [id, reading] : reading_)
    if (reading.at != 0) oldest = std::min(oldest, reading.at);
  if (now - oldest < static_cast<Timestamp>(settings_.retention.count()) / 2) return;
  for (const core::NodeId peer : peers_)
    if (peer == id_) handle(step, id_, OldestRead{oldest});
    else step.send(peer, OldestRead{oldest});
}

void Spanner::handle(Step& step, core::NodeId from, const OldestRead& m) {
  oldest_reads_[from] = {m.at, step.now};
}

void Spanner::handle(Step& step, core::NodeId, const TooOld& m) {
  const auto reading = reading_.extract(m.id);
  if (!reading) return;
  const std::string why = "the snapshot is too old: its versions have been collected";
  const TransactionRequest& asked = reading.mapped().request;
  step.refuse(why);
  step.send(reading.mapped().client,
            TransactionReply{.session = asked.session,
                             .serial = asked.serial,
                             .ending = transactions::TransactionStatus::aborted,
                             .seen = {},
                             .why = why,
                             .life = 0});
  step.cancel_timer(TimerKind::patience, m.id);
}

}  // namespace spanner
