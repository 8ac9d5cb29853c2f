#include "labs/output/charts/turning_points.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "labs/engine/catalog/kinds.h"
#include "labs/output/charts/metric_alerts.h"
#include "labs/text/format.h"
#include "mechanisms/core/step.h"

namespace charts {
namespace {

using core::Time;

// Recurring trouble counts as one episode unless it pauses for this long.
constexpr core::Duration kQuiet = std::chrono::seconds(2);

// `breaker_state` and `closed|half open|open`: "breaker open".
std::string worst_state_text(const core::Metric& metric) {
  return state_text(metric, static_cast<std::size_t>(
                                std::count(metric.states.begin(), metric.states.end(), '|')));
}

// If such a node leads without an epoch of its own, it leads only some of its parts, and other
// nodes lead the rest.
bool has_parts(const record::NodeInfo& node) {
  const world::Kind* const kind = catalog::find_kind(node.kind);
  return kind != nullptr && kind->has_parts;
}

}  // namespace

void TurningPoints::catch_up(const timeline::Timeline& line) {
  if (line_ != line.unique_id()) {
    *this = {};
    line_ = line.unique_id();
    find_leader_candidates(line.recording());
  }
  const auto previous_size = static_cast<std::ptrdiff_t>(points_.size());
  scan_role_changes(line);
  find_alert_rules(line);
  for (AlertRule& alarm : alarms_) evaluate_alert(alarm);
  scan_marks(line);
  std::stable_sort(points_.begin() + previous_size, points_.end(),
                   [](const auto& a, const auto& b) { return a.at < b.at; });
}

const TurningPoint* TurningPoints::latest_at(Time at) const {
  const auto later =
      std::upper_bound(points_.begin(), points_.end(), at,
                       [](Time t, const TurningPoint& moment) { return t < moment.at; });
  return later == points_.begin() ? nullptr : &*(later - 1);
}

const TurningPoint* TurningPoints::next_between(Time after, Time until) const {
  auto it = std::upper_bound(points_.begin(), points_.end(), after,
                             [](Time t, const TurningPoint& moment) { return t < moment.at; });
  while (it != points_.end() && !it->turned) ++it;
  return it == points_.end() || it->at > until ? nullptr : &*it;
}

// --- Leadership.

void TurningPoints::find_leader_candidates(const record::Recording& run) {
  for (const auto& node : run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind != nullptr && !kind->leading_role.empty())
      members_.push_back({&node, kind->leading_role, kind->epoch_word});
  }
}

void TurningPoints::scan_role_changes(const timeline::Timeline& line) {
  std::vector<std::pair<const timeline::StateInterval*, LeaderCandidate*>> fresh;
  for (LeaderCandidate& member : members_) {
    const auto& spells = line.state_intervals(member.info->id);
    for (; member.read < spells.size(); ++member.read)
      fresh.emplace_back(&spells[member.read], &member);
  }
  std::sort(fresh.begin(), fresh.end(),
            [](const auto& a, const auto& b) { return a.first->row < b.first->row; });
  for (const auto& [spell, member] : fresh) on_role_change(*member, *spell, line);
}

void TurningPoints::on_role_change(LeaderCandidate& member, const timeline::StateInterval& spell,
                                   const timeline::Timeline& line) {
  const bool leads = spell.up && line.recording().name(spell.role) == member.leading_role;
  const bool began = leads && (!member.leads || spell.epoch > member.epoch);
  double greatest = 0;
  std::string other;  // Another node that leads, or believes it does.
  for (const LeaderCandidate& candidate : members_) {
    if (line.first_peer(candidate.info->id) != line.first_peer(member.info->id)) continue;
    greatest = std::max(greatest, candidate.epoch);
    if (candidate.leads && &candidate != &member) other = candidate.info->name;
  }
  const std::string in_epoch = " in " + std::string(member.epoch_word) + " " +
                               strings::format_integer(static_cast<std::uint64_t>(spell.epoch));
  // Routine handovers without an election, as with a lock, are no reason to slow down.
  const bool routine =
      spell.epoch > greatest && !points_.empty() && spell.since - points_.back().at < kQuiet;
  const core::NodeId id = member.info->id;
  if (began && spell.epoch == 0 && has_parts(*member.info))
    points_.push_back({spell.since, member.info->name + " leads a range", false, id});
  else if (began && !other.empty())
    points_.push_back({spell.since, member.info->name + " and " + other + " both lead", true, id});
  else if (began)
    points_.push_back({spell.since, member.info->name + " leads" + in_epoch, !routine, id});
  else if (spell.up && !leads && spell.epoch > greatest)
    points_.push_back({spell.since, "election" + in_epoch, true, id});
  member.leads = leads;
  member.epoch = std::max(member.epoch, spell.epoch);
}

// --- Metrics that indicate trouble.

void TurningPoints::find_alert_rules(const timeline::Timeline& line) {
  const auto& all_series = line.series();
  for (; series_ < all_series.size(); ++series_) {
    const timeline::Series& series = *all_series[series_];
    const auto* const node = line.recording().node(series.node);
    const core::Metric* const metric =
        node == nullptr ? nullptr : catalog::find_metric(line.recording().name(series.name));
    if (metric == nullptr) continue;
    if (!metric->states.empty()) {
      const auto worst = std::count(metric->states.begin(), metric->states.end(), '|');
      alarms_.push_back(
          {&series, node->name + ": " + worst_state_text(*metric), static_cast<double>(worst)});
    } else if (!metric->trouble.empty()) {
      const bool counts = metric->kind == core::Metric::Kind::counter;
      // A long queue is not a turning point; the first rejection is.
      if (!counts && metric->unit == "requests") continue;
      // Without its amount, `5/s fail` lacks a subject.
      const std::string kind = alert_label(*metric);
      alarms_.push_back({&series,
                         node->name + (kind.starts_with("fail") ? "'s requests " : " ") + kind,
                         counts ? 0 : -alert_threshold(*metric)});
    }
  }
}

void TurningPoints::evaluate_alert(AlertRule& alarm) {
  const timeline::MinMaxPyramid& samples = alarm.series->samples;
  for (; alarm.read < samples.size(); ++alarm.read) {
    const double value = samples.value(alarm.read), before = std::exchange(alarm.before, value);
    const double worst = std::abs(alarm.worst);
    if (worst > 0 ? value < worst || before >= worst : value <= before) continue;
    const Time at = samples.time(alarm.read), rose = std::exchange(alarm.rose, at);
    if (rose == Time::min() || at - rose > kQuiet)
      points_.push_back({at, alarm.text, alarm.worst > 0, alarm.series->node});
  }
}

void TurningPoints::scan_marks(const timeline::Timeline& line) {
  for (const auto& marks = line.marks(); marks_ < marks.size(); ++marks_) {
    const timeline::Mark& mark = marks[marks_];
    if (mark.kind == timeline::Mark::Kind::crash)
      if (const auto* const node = line.recording().node(line.recording().at(mark.row).event.node))
        points_.push_back({mark.at, node->name + " crashes", false, node->id});
    if (mark.kind != timeline::Mark::Kind::violation) continue;
    const Time before = std::exchange(violated_, mark.at);
    if (before == Time::min() || mark.at - before > kQuiet)
      points_.push_back(
          {mark.at, "a guarantee is broken", true, line.recording().at(mark.row).event.node});
  }
}

}  // namespace charts
