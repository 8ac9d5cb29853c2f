#include "labs/guide/run_stats.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "labs/engine/catalog/metric_traits.h"
#include "labs/engine/timeline/percentile.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/step.h"

namespace guide {

using record::EventKind;

double RunStats::Series::sum() const {
  double total = restarted;
  for (const auto& [node, value] : last) total += value;
  return total;
}

void RunStats::on_name(record::NameId id, std::string_view name) {
  if (names_.size() <= id) names_.resize(id + 1);
  names_[id] = name;
}

void RunStats::begin_step() {
  step_began_ = now_;
  sent_.clear();
  dropped_.clear();
  notes_.clear();
  last_read_.clear();
  for (auto& count : step_operations_) count = 0;
  for (auto& [metric, series] : metrics_) {
    series.step_samples = series.total_sample_count();
    series.step_sum = series.sum();
  }
}

void RunStats::on_event(const record::Event& e, core::BytesView body) {
  ++events;
  advance_time(e.at);
  switch (e.kind) {
    case EventKind::command:
      ++commands;
      if (check::is_quiet_mark({reinterpret_cast<const char*>(body.data()), body.size()}))
        history_.mark_quiescent();
      break;
    case EventKind::send:
      ++all_sent;
      ++sent_[e.type];
      break;
    case EventKind::deliver:
      ++all_delivered;
      break;
    case EventKind::drop:
      ++all_dropped;
      ++dropped_[e.type];
      break;
    case EventKind::metric:
      on_metric(e);
      break;
    case EventKind::show:
      roles_[e.node - 1] = {true, std::string(name(e.type)), e.value};
      break;
    case EventKind::crash:
      ++crashes;
      roles_[e.node - 1] = {};
      break;
    case EventKind::restart:
      on_restart(e.node);
      break;
    case EventKind::note:
    case EventKind::refuse:
      notes_.emplace_back(body.begin(), body.end());
      break;
    case EventKind::violation:
      if (violation_.empty()) violation_.assign(body.begin(), body.end());
      break;
    case EventKind::invoke:
      if (!keeps_little_) history_.begin(core::decode<core::Invocation>(body));
      break;
    case EventKind::complete: {
      const auto completion = core::decode<core::Completion>(body);
      if (!keeps_little_) history_.end(completion);
      if (completion.value && completion.outcome == core::Outcome::ok)
        last_read_ = *completion.value;
      ++step_operations_[static_cast<std::size_t>(completion.outcome)];
      ++all_operations[static_cast<std::size_t>(completion.outcome)];
      break;
    }
    case EventKind::timer:
    case EventKind::persist:
    case EventKind::fact:
    case EventKind::child:
    case EventKind::arm:
    case EventKind::link:
    case EventKind::environment:
    case EventKind::part:
    case EventKind::setting:
    case EventKind::pause:
    case EventKind::resume:
      break;
  }
}

// A restarted node counts from 0 again. Its earlier count must be set aside now, because the first
// value after the restart may be equal to or higher than the last one before.
void RunStats::on_restart(core::NodeId node) {
  roles_[node - 1].up = true;
  for (auto& [metric, series] : metrics_) {
    if (!series.is_counter) continue;
    if (const auto last = series.last.find(node); last != series.last.end())
      series.restarted += std::exchange(last->second, 0);
  }
}

// A counter that decreases has also been reset.
void RunStats::on_metric(const record::Event& e) {
  const std::string_view metric = name(e.type);
  auto it = metrics_.find(metric);
  if (it == metrics_.end())
    it = metrics_.emplace(metric, Series{catalog::is_counter(metric), catalog::is_timing(metric)})
             .first;
  Series& series = it->second;
  if (series.is_counter) {
    double& last = series.last[e.node];
    if (e.value < last) series.restarted += last;
    last = e.value;
  } else {
    series.last[e.node] = e.value;
  }
  // NaN is unordered, and could make std::nth_element run past the end.
  if (series.is_timing && !std::isnan(e.value)) series.samples.push_back(e.value);
  constexpr std::size_t kLittle = 100'000;
  if (keeps_little_ && series.samples.size() >= 2 * kLittle) {
    series.samples.erase(series.samples.begin(), series.samples.end() - kLittle);
    series.forgotten += kLittle;
  }
}

const record::NodeInfo* RunStats::find(std::string_view word) const {
  const record::NodeInfo* best = nullptr;
  for (const auto& info : nodes_) {
    if (info.name == word || std::to_string(info.id) == word) return &info;
    const NodeRole& node_role = roles_[info.id - 1];
    if (node_role.up && node_role.role == word &&
        (best == nullptr || node_role.epoch > roles_[best->id - 1].epoch))
      best = &info;
  }
  return best;
}

std::size_t RunStats::count_role(std::string_view role) const {
  return static_cast<std::size_t>(
      std::count_if(roles_.begin(), roles_.end(), [&](const NodeRole& node_role) {
        return role == "down" ? !node_role.up : node_role.up && node_role.role == role;
      }));
}

const std::map<core::NodeId, double>* RunStats::latest_values(std::string_view name) const {
  const auto it = metrics_.find(name);
  return it == metrics_.end() ? nullptr : &it->second.last;
}

double RunStats::counter_increase(std::string_view metric) const {
  const auto it = metrics_.find(metric);
  return it == metrics_.end() ? 0 : it->second.sum() - it->second.step_sum;
}

double RunStats::counter_total(std::string_view metric) const {
  const auto it = metrics_.find(metric);
  return it == metrics_.end() ? 0 : it->second.sum();
}

std::vector<std::string> RunStats::metric_names() const {
  std::vector<std::string> names;
  for (const auto& [name, series] : metrics_)
    if (!core::is_part_name(name)) names.push_back(name);
  return names;
}

double RunStats::percentile(std::string_view metric, double part) const {
  const auto it = metrics_.find(metric);
  if (it == metrics_.end()) return 0;
  // Ignore old samples: otherwise a user who reads for a minute before acting would wait another
  // minute to see the effect.
  constexpr std::size_t kRecent = 1000;
  const std::size_t total = it->second.total_sample_count();
  return percentile_skipping_first(
      metric, part, std::max(it->second.step_samples, total - std::min(total, kRecent)));
}

double RunStats::percentile_skipping_first(std::string_view metric, double part,
                                           std::size_t samples) const {
  const auto it = metrics_.find(metric);
  if (it == metrics_.end() || samples >= it->second.total_sample_count()) return 0;
  const Series& series = it->second;
  const std::size_t first = samples - std::min(samples, series.forgotten);
  std::vector<double> counted(series.samples.begin() + static_cast<std::ptrdiff_t>(first),
                              series.samples.end());
  return timeline::percentile(counted, part);
}

std::size_t RunStats::sample_count(std::string_view metric) const {
  const auto it = metrics_.find(metric);
  return it == metrics_.end() ? 0 : it->second.total_sample_count() - it->second.step_samples;
}

std::size_t RunStats::total_sample_count(std::string_view metric) const {
  const auto it = metrics_.find(metric);
  return it == metrics_.end() ? 0 : it->second.total_sample_count();
}

std::uint64_t RunStats::sent_count(std::string_view message) const {
  std::uint64_t total = 0;
  const std::string of_a_part = std::string(core::kInside).append(message);
  for (const auto& [type, count] : sent_)
    if (message == "any" || name(type) == message ||
        std::string_view(name(type)).ends_with(of_a_part))
      total += count;
  return total;
}

std::uint64_t RunStats::dropped_count(std::string_view reason) const {
  std::uint64_t total = 0;
  for (const auto& [type, count] : dropped_)
    if (reason == "any" || name(type) == reason) total += count;
  return total;
}

bool RunStats::log_contains(std::string_view text) const {
  return std::any_of(notes_.begin(), notes_.end(),
                     [&](const auto& note) { return note.find(text) != std::string::npos; });
}

}  // namespace guide
