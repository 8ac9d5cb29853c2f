#include "labs/guide/lab_state.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "labs/engine/catalog/metric_traits.h"
#include "labs/engine/timeline/percentile.h"
#include "labs/engine/timeline/quantile_index.h"
#include "labs/engine/world/node_selection.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/step.h"

namespace guide {

using record::EventKind;

constexpr std::size_t kRecentSamples = 1000, kExactSamples = 10'000;

LabState::Integral LabState::Integral::extended_to(core::Time now) const {
  const double passed = std::chrono::duration<double>(now - until).count();
  return {.value = value, .area = area + value * passed, .seconds = seconds + passed, .until = now};
}

double LabState::Series::sum() const {
  double total = restarted;
  for (const auto& [node, value] : last) total += value;
  return total;
}

void LabState::Series::forget_samples(std::size_t count) {
  for (std::size_t i = 0; i < count; ++i) ++histogram[timeline::QuantileIndex::key_of(samples[i])];
  samples.erase(samples.begin(), samples.begin() + static_cast<std::ptrdiff_t>(count));
  forgotten += count;
}

double LabState::Series::rounded_percentile(double part) const {
  Series all = *this;
  all.forget_samples(samples.size());
  std::size_t rank = timeline::percentile_index(part, all.forgotten);
  auto bucket = all.histogram.begin();
  for (; rank >= bucket->second; ++bucket) rank -= bucket->second;
  return timeline::QuantileIndex::value_of(bucket->first);
}

void LabState::on_name(record::NameId id, std::string_view name) {
  if (names_.size() <= id) names_.resize(id + 1);
  names_[id] = name;
  account_.on_name(id, name);
}

void LabState::advance_time(core::Time now) {
  now_ = std::max(now_, now);
  account_.advance_time(now);
}

void LabState::begin_step() {
  step_began_ = now_;
  sent_.clear();
  dropped_.clear();
  notes_.clear();
  last_read_.clear();
  for (const auto outcome : {core::Outcome::ok, core::Outcome::failed, core::Outcome::unknown})
    operations_before_step_[static_cast<std::size_t>(outcome)] = account_.operation_count(outcome);
  for (Series& series : series_) {
    series.step_samples = series.total_sample_count();
    series.step_sum = series.sum();
  }
  failures_.step_sum = failures_.sum();
}

void LabState::on_event(const record::Event& e, core::BytesView body) {
  ++events;
  now_ = std::max(now_, e.at);
  account_.on_event(e, body);
  if (e.kind == EventKind::complete || e.kind == EventKind::crash) update_failures(e.node);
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
      on_note({reinterpret_cast<const char*>(body.data()), body.size()});
      break;
    case EventKind::violation:
      if (violation_.empty()) violation_.assign(body.begin(), body.end());
      break;
    case EventKind::invoke:
      if (keeps_history()) history_.begin(core::decode<core::Invocation>(body));
      break;
    case EventKind::complete: {
      const auto completion = core::decode<core::Completion>(body);
      if (keeps_history()) history_.end(completion);
      if (completion.value && completion.outcome == core::Outcome::ok)
        last_read_ = *completion.value;
      break;
    }
    case EventKind::timer:
    case EventKind::persist:
    case EventKind::fact:
    case EventKind::child:
    case EventKind::capture:
    case EventKind::topic:
    case EventKind::tally:
    case EventKind::busy:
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

void LabState::on_note(std::string_view text) {
  if (!retention_) {
    notes_.emplace(text);
    return;
  }
  for (const std::string& phrase : retention_->phrases)
    if (text.find(phrase) != text.npos) notes_.insert(phrase);
}

// A restarted node counts from 0 again. Its earlier count must be set aside now, because the first
// value after the restart may be equal to or higher than the last one before.
void LabState::on_restart(core::NodeId node) {
  roles_[node - 1].up = true;
  for (Series& series : series_) {
    if (!series.is_counter) continue;
    if (const auto last = series.last.find(node); last != series.last.end())
      series.restarted += std::exchange(last->second, 0);
  }
}

// A counter that decreases has also been reset.
void LabState::on_metric(const record::Event& e) {
  if (series_.size() <= e.type) series_.resize(e.type + 1);
  Series& series = series_[e.type];
  if (series.last.empty()) {
    const std::string_view metric = name(e.type);
    metrics_.emplace(metric, e.type);
    series.is_counter = catalog::is_counter(metric);
    series.is_timing = catalog::is_timing(metric);
  }
  if (series.is_counter) {
    double& last = series.last[e.node];
    if (e.value < last) series.restarted += last;
    last = e.value;
  } else {
    series.last[e.node] = e.value;
  }
  // NaN is unordered, and could make std::nth_element run past the end.
  if (std::isnan(e.value) || series.is_counter) return;
  if (!series.is_timing) {
    Integral& integral =
        series.integrals.try_emplace(e.node, Integral{.until = now_}).first->second;
    integral = integral.extended_to(now_);
    integral.value = e.value;
    return;
  }
  series.samples.push_back(e.value);
  series.sample_sum += e.value;
  if (retention_ && series.samples.size() > kExactSamples)
    series.forget_samples(series.samples.size() - kRecentSamples);
}

void LabState::update_failures(core::NodeId user) {
  failures_.last[user] = static_cast<double>(account_.failure_count(user));
}

const LabState::Series* LabState::find_series(std::string_view metric) const {
  if (metric == kFailures) return &failures_;
  const auto it = metrics_.find(metric);
  return it == metrics_.end() ? nullptr : &series_[it->second];
}

const record::NodeInfo* LabState::find(std::string_view word) const {
  const record::NodeInfo* best = nullptr;
  for (const auto& info : nodes_) {
    if (info.name == word || std::to_string(info.id) == word) return &info;
    const NodeRole& node_role = roles_[info.id - 1];
    if (node_role.up && node_role.role == word &&
        (best == nullptr || node_role.epoch > roles_[best->id - 1].epoch))
      best = &info;
  }
  return best != nullptr ? best : world::find_named_node(nodes_, word);
}

const std::map<core::NodeId, double>& LabState::recent_success() const {
  const outcome::Account::RecentVersion version = account_.recent_version(now_);
  if (std::exchange(success_version_, version) == version) return success_;
  const outcome::Outcome recent = account_.recent(now_);
  success_.clear();
  for (const record::NodeInfo& node : nodes_)
    if (const outcome::Requests* const requests =
            recent.requests_of(node.group, node.location.region);
        requests != nullptr && requests->ended() + requests->overdue > 0)
      success_[node.id] = 100 * (1 - requests->failed_share());
  return success_;
}

std::size_t LabState::count_role(std::string_view role) const {
  return static_cast<std::size_t>(
      std::count_if(roles_.begin(), roles_.end(), [&](const NodeRole& node_role) {
        return role == "down" ? !node_role.up : node_role.up && node_role.role == role;
      }));
}

const std::map<core::NodeId, double>* LabState::latest_values(std::string_view name) const {
  if (name == kSuccess) return &recent_success();
  const Series* const found = find_series(name);
  return found == nullptr ? nullptr : &found->last;
}

double LabState::counter_increase(std::string_view metric) const {
  const Series* const found = find_series(metric);
  return found == nullptr ? 0 : found->sum() - found->step_sum;
}

double LabState::counter_total(std::string_view metric) const {
  const Series* const found = find_series(metric);
  return found == nullptr ? 0 : found->sum();
}

std::vector<std::string> LabState::metric_names() const {
  std::vector<std::string> names;
  for (const auto& [name, id] : metrics_)
    if (!core::is_part_name(name)) names.push_back(name);
  return names;
}

double LabState::percentile(std::string_view metric, double part) const {
  const Series* const found = find_series(metric);
  if (found == nullptr) return 0;
  // Ignore old samples: otherwise a user who reads for a minute before acting would wait another
  // minute to see the effect.
  const std::size_t total = found->total_sample_count();
  return percentile_skipping_first(
      metric, part, std::max(found->step_samples, total - std::min(total, kRecentSamples)));
}

double LabState::percentile_skipping_first(std::string_view metric, double part,
                                           std::size_t samples) const {
  const Series* const found = find_series(metric);
  if (found == nullptr || samples >= found->total_sample_count()) return 0;
  const Series& series = *found;
  if (samples == 0 && series.forgotten > 0) return series.rounded_percentile(part);
  const std::size_t first = samples - std::min(samples, series.forgotten);
  std::vector<double> counted(series.samples.begin() + static_cast<std::ptrdiff_t>(first),
                              series.samples.end());
  return timeline::percentile(counted, part);
}

std::size_t LabState::sample_count(std::string_view metric) const {
  const Series* const found = find_series(metric);
  return found == nullptr ? 0 : found->total_sample_count() - found->step_samples;
}

std::size_t LabState::total_sample_count(std::string_view metric) const {
  const Series* const found = find_series(metric);
  return found == nullptr ? 0 : found->total_sample_count();
}

std::optional<double> LabState::mean_since(std::string_view metric, const LabState& earlier) const {
  const Series none;
  const Series* const series = find_series(metric);
  if (series == nullptr) return std::nullopt;
  const Series* before = earlier.find_series(metric);
  if (before == nullptr) before = &none;
  double sum = series->sample_sum - before->sample_sum;
  std::size_t count = series->total_sample_count() - before->total_sample_count();
  for (const auto& [node, integral] : series->integrals) {
    const auto old = before->integrals.find(node);
    const Integral last = integral.extended_to(now_);
    const Integral first =
        old == before->integrals.end() ? Integral{} : old->second.extended_to(earlier.now_);
    if (last.seconds <= first.seconds) continue;
    sum += (last.area - first.area) / (last.seconds - first.seconds);
    ++count;
  }
  if (count == 0) return std::nullopt;
  return sum / static_cast<double>(count);
}

std::uint64_t LabState::sent_count(std::string_view message) const {
  std::uint64_t total = 0;
  const std::string of_a_part = std::string(core::kInside).append(message);
  for (const auto& [type, count] : sent_)
    if (message == "any" || name(type) == message ||
        std::string_view(name(type)).ends_with(of_a_part))
      total += count;
  return total;
}

std::uint64_t LabState::dropped_count(std::string_view reason) const {
  std::uint64_t total = 0;
  for (const auto& [type, count] : dropped_)
    if (reason == "any" || name(type) == reason) total += count;
  return total;
}

bool LabState::log_contains(std::string_view text) const {
  return std::any_of(notes_.begin(), notes_.end(),
                     [&](const auto& note) { return note.contains(text); });
}

}  // namespace guide
