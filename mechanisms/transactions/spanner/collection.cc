// Garbage collection. A range's leader logs a horizon that trails the present by `retention`, and every copy drops the versions
// that no read from then on can see. Older reads are refused. Gateways report their open reads, which holds the horizon back. A
// report that is lost or late only costs that read its answer.
//
// The same entry drops old decisions. One is needed for as long as a participant is in doubt, so leaders tell each other up to
// which timestamp none is.
#include <algorithm>

#include "mechanisms/transactions/spanner/spanner.h"

namespace spanner {

void Spanner::collect(Step& step) {
  const auto time = now(step);
  if (!time) return;
  report_oldest_read(step, time->latest);
  report_complete(step);
  const auto retention = static_cast<Timestamp>(settings_.retention.count());
  Timestamp horizon = time->earliest - std::min(time->earliest, retention);
  std::erase_if(oldest_reads_,
                [&](const auto& one) { return step.now > one.second.second + settings_.close + settings_.patience; });
  for (const auto& [gateway, read] : oldest_reads_) horizon = std::min(horizon, read.first);
  for (const RangeId range : std::set<RangeId>(ranges().led())) {
    Lead* const led = serving(step, range);
    if (led == nullptr || horizon < led->horizon + retention / 4) continue;  // Each collection takes a log entry.
    const transactions::VersionStore& store = copy(range)->data().versions();
    if (store.versions() == store.keys().size() && !copy(range)->data().has_outcomes()) continue;
    led->horizon = horizon;
    propose(step, range, Collect{horizon, complete_everywhere()});
  }
}

void Spanner::report_complete(Step& step) {
  if (std::chrono::abs(step.now - reported_) < settings_.retention / 2) return;
  reported_ = step.now;
  for (const auto& [range, at] : complete())
    for (const core::NodeId peer : peers_) tell(step, peer, Complete{copy(range)->shape().span, at});
}

void Spanner::take(Step&, core::NodeId, const Complete& m) {
  std::erase_if(complete_,
                [&](const auto& one) { return m.span.from < one.first && (m.span.until.empty() || one.first < m.span.until); });
  complete_[m.span.from] = m;
}

// 0 unless the reports cover all keys.
Timestamp Spanner::complete_everywhere() const {
  Timestamp at = ~Timestamp{0};
  for (auto it = complete_.find(""); it != complete_.end(); it = complete_.find(it->second.span.until)) {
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
    if (peer == id_) take(step, id_, OldestRead{oldest});
    else step.send(peer, OldestRead{oldest});
}

void Spanner::take(Step& step, core::NodeId from, const OldestRead& m) { oldest_reads_[from] = {m.at, step.now}; }

void Spanner::take(Step& step, core::NodeId, const TooOld& m) {
  const auto reading = reading_.extract(m.id);
  if (!reading) return;
  const std::string why = "the snapshot is too old: its versions have been collected";
  const TransactionRequest& asked = reading.mapped().request;
  step.refuse(why);
  step.send(reading.mapped().client, TransactionReply{asked.session, asked.serial, transactions::Ending::aborted, {}, why, 0});
  step.cancel_timer(Alarm::patience, m.id);
}

}  // namespace spanner
