#include "labs/analysis/review/runs/gauges.h"

#include "labs/analysis/review/runs/own_settings.h"
#include "labs/engine/world/groups/groups.h"

namespace review {
namespace {

constexpr std::chrono::milliseconds kSlice(200);

// Such work piles up on purpose, until it is due.
bool defers_work_beyond(const world::Group& group, core::Duration time) {
  const world::System alone{.groups = {group}};
  return std::ranges::any_of(own_settings(alone, core::LateEffect::deferral),
                             [&](const OwnSetting& own) { return own.time() > time; });
}

// By the lowest value in each quarter, so that neither a burst nor a batch counts. It must rise about as
// fast at the end as before.
bool rises_beyond(const std::map<std::int64_t, double>& series, double limit) {
  if (series.size() < 8) return false;
  std::array<double, 4> lows;
  lows.fill(std::numeric_limits<double>::infinity());
  std::size_t index = 0;
  for (const auto& [slice, value] : series) {
    double& low = lows[4 * index++ / series.size()];
    low = std::min(low, value);
  }
  const double step = (lows[3] - lows[0]) / 8;
  return series.rbegin()->second >= std::max(limit, lows[3] + step) &&
         lows[3] > 1.25 * lows[0] + limit / 4 && lows[1] >= lows[0] && lows[2] > lows[1] + step &&
         lows[3] > lows[2] + step;
}

}  // namespace

Gauges::Gauges(const world::System& system) : system_(system) {
  for (const core::Metric* metric : system.metrics())
    if (metric->kind == core::Metric::Kind::gauge && metric->better == core::BetterDirection::lower)
      harmful_.insert(metric->name);
}

void Gauges::on_name(record::NameId id, std::string_view name) {
  if (id >= names_.size()) names_.resize(id + 1);
  if (const std::size_t split = name.rfind(core::kInside); split != name.npos)
    name.remove_prefix(split + core::kInside.size());
  if (const auto known = harmful_.find(name); known != harmful_.end()) names_[id] = *known;
}

void Gauges::on_event(const record::Event& event, core::BytesView) {
  if (event.kind != record::EventKind::metric || names_[event.type].empty()) return;
  Series& series = series_[{event.type, event.node}];
  double& lowest =
      series.try_emplace(series.end(), (event.at - core::kStart) / kSlice, event.value)->second;
  lowest = std::min(lowest, event.value);
}

std::vector<Gauges::Gauge> Gauges::rising() const {
  constexpr double kNoticeable = 25;
  std::vector<Gauge> found;
  for (const auto& [which, series] : series_)
    if (const world::Group& group = group_of(system_, which.second);
        !is_users(group) && rises_beyond(series, kNoticeable))
      found.push_back({group.name, std::string(names_[which.first])});
  return found;
}

std::optional<Gauges::Gauge> Gauges::find_lagging_store() const {
  for (const auto& [which, series] : series_) {
    const world::Group& group = group_of(system_, which.second);
    const auto watched = kSlice * (series.rbegin()->first - series.begin()->first);
    if (defers_work_beyond(group, watched / 4)) continue;
    for (const core::KeyMetric& metric : group.kind->descriptor.key_metrics)
      if (holds_data(group) && metric.name == names_[which.first] && metric.limit > 0 &&
          rises_beyond(series, metric.limit))
        return Gauge{group.name, std::string(metric.title)};
  }
  return std::nullopt;
}

}  // namespace review
