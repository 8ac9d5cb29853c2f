#include "app/window/panels/topology/node_health.h"

#include <cmath>

#include "app/window/panels/topology/text/node_label.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/output/charts/key_figure.h"
#include "labs/output/charts/metric_alerts.h"
#include "labs/text/format.h"

namespace window {
namespace {

using core::Duration;

// The most frequent failure: `refuses 210/s: queue full`.
NodeProblem top_failure(const RunView& view, const NameCache& names, core::NodeId node,
                        const world::Kind& kind) {
  double most = 0;
  const core::Metric* worst = nullptr;
  for (const auto* metric : kind.metrics) {
    if (metric->trouble.empty() || metric->kind != core::Metric::Kind::counter) continue;
    if (const double rate = charts::recent_rate(view.line, node, names.find(metric->name), view.at);
        rate > most) {
      most = rate;
      worst = metric;
    }
  }
  if (worst == nullptr) return {};
  return {charts::alert_text(*worst, std::max(1.0, most)), true, false, charts::alert_label(*worst),
          charts::alert_start_time(view.line.find(node, names.find(worst->name))->samples, *worst,
                                   view.at)};
}

// `lags 4.0 s`
NodeProblem exceeded_limit_problem(const RunView& view, const NameCache& names, core::NodeId node,
                                   const world::Kind& kind) {
  for (const auto* metric : kind.metrics) {
    if (metric->trouble.empty() || metric->kind != core::Metric::Kind::gauge) continue;
    const auto* const found = view.line.find(node, names.find(metric->name));
    double value = 0;
    if (found != nullptr && found->samples.value_at(view.at, value) &&
        value >= charts::alert_threshold(*metric))
      return {charts::alert_text(*metric, value), false, false, charts::alert_label(*metric),
              charts::alert_start_time(found->samples, *metric, view.at)};
  }
  return {};
}

std::string key_conflict_text(const core::KeysSummary& keys) {
  std::size_t split = 0;
  const core::KeyState* worst = nullptr;
  for (const auto& item : keys.newest) {
    if (item.values.size() < 2) continue;
    ++split;
    if (worst == nullptr || item.values.size() > worst->values.size()) worst = &item;
  }
  if (split == 0) return "";
  return split == 1 ? worst->key + " has " + std::to_string(worst->values.size()) + " siblings"
                    : std::to_string(split) + " keys have siblings";
}

}  // namespace

const outcome::Requests* own_requests(const RunView& view, const GroupLayout& group) {
  if (!group.clients || group.nodes.size() > 1) return nullptr;
  return view.line.recent_outcome(view.at).requests_of(group.name);
}

std::string success_text(const outcome::Requests& requests) {
  return charts::figure_text(100 * (1 - requests.failed_share()), "percent");
}

NodeProblem failed_requests_problem(const outcome::Requests& requests) {
  const Health health = outcome::health_of(requests.failed_share());
  if (health == Health::normal) return {};
  return {charts::figure_text(100 * requests.failed_share(), "percent") + " fail",
          health == Health::failing};
}

std::string client_summary(const RunView& view, const NameCache& names, const GroupLayout& group,
                           const Ids& nodes, const world::Kind& kind) {
  const outcome::Outcome& recent = view.line.recent_outcome(view.at);
  if (const outcome::Requests* const requests = recent.requests_of(group.name);
      requests != nullptr && nodes == group.nodes) {
    const std::optional<double> median = requests->percentile_ms(0.5);
    return strings::format_count(std::round(recent.per_second(requests->offered()))) + "/s" +
           (median ? " \u00b7 " + charts::figure_text(*median, "ms") : "");
  }
  const core::Metric *count = nullptr, *time = nullptr;
  for (const auto* metric : kind.metrics) {
    if (metric->kind == core::Metric::Kind::counter && metric->unit == "operations" &&
        count == nullptr)
      count = metric;
    if (metric->kind == core::Metric::Kind::timing && time == nullptr) time = metric;
  }
  const auto [from, until] = charts::recent_stretch(view.line, view.at);
  double rate = 0, latency = 0;
  std::size_t timed = 0;
  for (const auto node : nodes) {
    if (count != nullptr)
      rate += charts::recent_rate(view.line, node, names.find(count->name), view.at);
    std::vector<double> half(1);
    if (time == nullptr || names.find(time->name) == 0) continue;
    view.line.percentile(names.find(time->name), node, 0.5, from, until, half);
    if (!std::isnan(half[0])) {
      latency += half[0];
      ++timed;
    }
  }
  std::string text = count != nullptr ? strings::format_count(std::round(rate)) + "/s" : "";
  if (timed > 0 && time->unit == "ms")
    text += (text.empty() ? "" : " \u00b7 ") +
            strings::format_duration(
                Duration(static_cast<std::int64_t>(latency / static_cast<double>(timed) * 1e6)));
  return text;
}

NodeProblem worst_problem(const RunView& view, const NameCache& names, const record::NodeInfo& node,
                          const core::Picture& picture, const Ids& doubted) {
  const auto* const kind = catalog::find_kind(node.kind);
  if (kind == nullptr) return {};
  if (auto fails = top_failure(view, names, node.id, *kind); !fails.words.empty()) return fails;
  if (const auto& loads = view.line.recent_outcome(view.at).nodes;
      node.id <= loads.size() && loads[node.id - 1].is_machine_full()) {
    // "Disk full" would be taken for its space.
    const outcome::NodeLoad& load = loads[node.id - 1];
    const std::string full = std::string(load.fullest_label()) +
                             (load.fullest == core::Resource::disk ? " too busy" : " full");
    return {full, false, false, full};
  }
  if (doubted.size() == 1) return {"suspected by " + node_name(view.run, doubted.front())};
  if (!doubted.empty()) return {"suspected by " + std::to_string(doubted.size()) + " nodes"};
  if (auto beyond = exceeded_limit_problem(view, names, node.id, *kind); !beyond.words.empty())
    return beyond;
  return {picture.keys ? key_conflict_text(*picture.keys) : "", false, true};
}

// A request is open, and answers have stopped for much longer than usual.
NodeProblem unanswered_requests_problem(const RunView& view, const NameCache& names,
                                        const record::NodeInfo& node, std::string_view shown) {
  constexpr Duration kPatience = std::chrono::seconds(1);
  constexpr int kLast = 10, kTimesLonger = 5;
  const auto* const kind = catalog::find_kind(node.kind);
  const auto fields = parse_state_fields(shown);
  const auto open = std::find_if(fields.begin(), fields.end(),
                                 [](const auto& field) { return field.first == "open"; });
  if (kind == nullptr || open == fields.end() || open->second == "0") return {};
  for (const auto* metric : kind->metrics) {
    if (metric->unit != "operations" || metric->better != core::BetterDirection::higher) continue;
    const auto* const counted = view.line.find(node.id, names.find(metric->name));
    const std::size_t answers =
        counted == nullptr ? 0 : counted->samples.first_at_or_after(view.at + Duration(1));
    if (answers <= kLast) return {};
    const core::Time last = counted->samples.time(answers - 1);
    const Duration usual = (last - counted->samples.time(answers - 1 - kLast)) / kLast;
    if (view.at - last < std::max(kPatience, usual * kTimesLonger)) return {};
    return {"no answer", true, false, "no answer", last};
  }
  return {};
}

}  // namespace window
