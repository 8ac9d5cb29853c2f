#include "labs/output/charts/dashboard/outcome_plots.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <set>
#include <span>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/outcome/account.h"
#include "labs/output/charts/key_figure.h"

namespace charts {
namespace {

// A share or a percentile of fewer requests would be mostly chance.
constexpr core::Duration kShortestOutcomePiece = std::chrono::milliseconds(200);
// More lines than this cannot be told apart.
constexpr std::size_t kMaxOutcomeLines = 8;
constexpr const char* kAllEndpoints = "all";

// In the order of guide::kOutcomePlots.
enum class Measure : std::uint8_t { success, latency, backlog, backlog_age };
struct MeasureInfo {
  std::string_view title, unit, help;
  double axis_floor;
};
constexpr std::array<MeasureInfo, guide::kOutcomePlots.size()> kMeasures{{
    {"Success rate", "percent", "The share of requests that were answered.", 100},
    {"Latency of answers, p99", "ms", "99 % of the answers took no longer than this.", 50},
    {"Backlog", "messages", "Messages that a subscriber has not processed yet.", 20},
    {"Age of the backlog", "ms", "How long the oldest unprocessed message has waited.", 1000},
}};

Measure measure_of(const PlotSpec& spec) {
  const auto found = std::ranges::find(guide::kOutcomePlots, spec.name);
  if (found == guide::kOutcomePlots.end()) return Measure::success;
  return static_cast<Measure>(found - guide::kOutcomePlots.begin());
}

bool is_about_requests(const PlotSpec& spec) { return measure_of(spec) <= Measure::latency; }

const MeasureInfo& info_of(Measure measure) { return kMeasures[static_cast<std::size_t>(measure)]; }

double measured(Measure measure, const outcome::Requests& requests) {
  if (measure == Measure::latency) return requests.percentile_ms(0.99).value_or(kNoCell.last);
  return requests.ended() + requests.overdue == 0 ? kNoCell.last
                                                  : 100 * (1 - requests.failed_share());
}

// Answers come before timeouts, so the newest requests would look better than they will turn out.
bool is_undecided(const outcome::Requests& requests) {
  return 10 * (requests.open - requests.overdue) > requests.offered();
}

double measured(Measure measure, const outcome::Backlog& backlog) {
  return measure == Measure::backlog ? static_cast<double>(backlog.waiting)
                                     : core::to_ms(backlog.oldest_age);
}

std::vector<std::string> user_groups(const record::Recording& run, const PlotSpec& spec) {
  if (!spec.group.empty()) return {spec.group};
  std::vector<std::string> groups;
  for (const record::NodeInfo& node : run.header().nodes) {
    const world::Kind* const kind = catalog::find_kind(node.kind);
    if (kind != nullptr && kind->descriptor.generates_load() &&
        std::ranges::count(groups, node.group) == 0)
      groups.push_back(node.group);
  }
  return groups;
}

std::vector<outcome::Subscription> plotted_subscriptions(std::vector<outcome::Subscription> all,
                                                         const PlotSpec& spec) {
  std::erase_if(all, [&](const outcome::Subscription& subscription) {
    return !spec.group.empty() && subscription.subscriber != spec.group &&
           subscription.broker != spec.group;
  });
  return all;
}

std::string name_in_region(const std::string& group, core::Region region) {
  return group + " in " + std::string(core::title_of(region));
}

// The topic is named only where it tells two lines apart.
std::string line_name(const outcome::Subscription& subscription,
                      const std::vector<outcome::Subscription>& all) {
  const std::string& name = subscription.subscriber;
  return std::ranges::count(all, name, &outcome::Subscription::subscriber) > 1
             ? name + ", " + subscription.topic
             : name;
}

bool has_line_for_each_group(const PlotSpec& spec) { return spec.by_group || !spec.group.empty(); }

class OutcomeLines {
 public:
  OutcomeLines(PlotData& plot, const PlotSpec& spec, const timeline::Timeline& line,
               const BucketGrid& grid, ColumnCache& columns)
      : plot_(plot), spec_(spec), line_(line), grid_(grid), columns_(columns) {}

  void add_endpoints() {
    std::vector<std::string> names = line_.account().endpoint_names();
    if (names.size() > kMaxOutcomeLines) names = {""};
    for (const std::string& name : names)
      add(name.empty() ? kAllEndpoints : name, "endpoint", [&](core::Time from, std::size_t count) {
        return pieces_of(line_.account().series(name, from, grid_.step, count));
      });
  }

  // A group that spans regions has a line for each.
  void add_user_groups() {
    for (const std::string& group : user_groups(line_.recording(), spec_)) {
      std::set<core::Region> regions;
      for (const record::NodeInfo& node : line_.recording().header().nodes)
        if (node.group == group) regions.insert(node.location.region);
      if (regions.size() < 2) add_users(group, {.group = group});
      else
        for (const core::Region region : regions)
          add_users(name_in_region(group, region), {.group = group, .region = region});
    }
  }

  void add_subscriptions() {
    const auto all = plotted_subscriptions(line_.account().subscriptions(), spec_);
    for (const outcome::Subscription& subscription : all) {
      add(line_name(subscription, all), subscription.broker,
          [&](core::Time from, std::size_t count) {
            std::vector<OutcomePiece> pieces;
            for (const outcome::Backlog& backlog :
                 line_.account().backlog_series(subscription, from, grid_.step, count))
              pieces.push_back({.value = measured(measure_of(spec_), backlog)});
            return pieces;
          });
    }
  }

 private:
  void add_users(const std::string& name, const outcome::RequestFilter& filter) {
    add(name, "group", [&](core::Time from, std::size_t count) {
      std::vector<outcome::Requests> series;
      for (; series.size() < count; from += grid_.step)
        series.push_back(line_.account().requests(from, from + grid_.step, filter));
      return pieces_of(series);
    });
  }

  std::vector<OutcomePiece> pieces_of(const std::vector<outcome::Requests>& series) const {
    std::vector<OutcomePiece> pieces;
    for (const outcome::Requests& requests : series) {
      const double value =
          is_undecided(requests) ? kNoCell.last : measured(measure_of(spec_), requests);
      pieces.push_back({value, requests.open > 0});
    }
    return pieces;
  }

  // `scope` tells lines of the same name apart in the cache.
  void add(const std::string& name, const std::string& scope,
           const ColumnCache::ReadOutcomes& read) {
    const OutcomePiece* const pieces =
        columns_.outcomes(line_, spec_.name + " " + scope + " " + name, grid_, read);
    // An overlaid run may have other endpoints, so a look goes with a name.
    const auto same = std::ranges::find(plot_.lines, name, &PlotLine::name);
    const std::size_t look = same != plot_.lines.end() ? same->look : plot_.looks++;
    PlotLine& added = plot_.lines.emplace_back();
    added.name = name;
    added.look = look;
    added.stepped = false;
    added.grid = grid_;
    for (const OutcomePiece& piece : std::span(pieces, grid_.count()))
      added.cells.push_back({piece.value, piece.value, piece.value});
    // An endpoint that is rarely called still gets a line.
    bridge_gaps(added.cells, 10);
  }

  PlotData& plot_;
  const PlotSpec& spec_;
  const timeline::Timeline& line_;
  const BucketGrid& grid_;
  ColumnCache& columns_;
};

}  // namespace

bool tells_the_same(const timeline::Timeline& line, const PlotSpec& spec,
                    const MetricInfo& metric) {
  const bool is_timing = metric.kind == core::Metric::Kind::timing;
  if (measure_of(spec) != (is_timing ? Measure::latency : Measure::success)) return false;
  const std::vector<std::string> users = user_groups(line.recording(), spec);
  return std::ranges::any_of(metric.nodes, [&](core::NodeId id) {
    const record::NodeInfo* const node = line.recording().node(id);
    return node != nullptr && std::ranges::count(users, node->group) > 0;
  });
}

bool has_outcome(const timeline::Timeline& line, const PlotSpec& spec) {
  if (is_about_requests(spec)) return !line.account().endpoint_names().empty();
  return !plotted_subscriptions(line.account().subscriptions(), spec).empty();
}

std::string outcome_title(const PlotSpec& spec) {
  return std::string(info_of(measure_of(spec)).title);
}

PlotData empty_outcome_plot(const PlotSpec& spec, core::Duration piece) {
  const MeasureInfo& info = info_of(measure_of(spec));
  PlotData plot;
  plot.unit = info.unit;
  plot.help = info.help;
  plot.from_zero = true;
  plot.axis_floor = info.axis_floor;
  plot.piece = std::max(piece, kShortestOutcomePiece);
  return plot;
}

void add_outcome_lines(PlotData& plot, const PlotSpec& spec, const timeline::Timeline& line,
                       const BucketGrid& grid, ColumnCache& columns) {
  OutcomeLines lines(plot, spec, line, grid, columns);
  if (!is_about_requests(spec)) lines.add_subscriptions();
  else if (has_line_for_each_group(spec)) lines.add_user_groups();
  else lines.add_endpoints();
}

double recent_outcome_value(const timeline::Timeline& line, const PlotSpec& spec,
                            const std::string& name, core::Time at) {
  const outcome::Outcome& recent = line.recent_outcome(at);
  const Measure measure = measure_of(spec);
  if (!is_about_requests(spec)) {
    const auto all = plotted_subscriptions(recent.subscriptions, spec);
    for (const outcome::Subscription& each : all)
      if (line_name(each, all) == name)
        return measured(measure, outcome::Backlog{each.waiting, each.oldest_age});
    return kNoCell.last;
  }
  if (!has_line_for_each_group(spec))
    return measured(measure, name == kAllEndpoints ? recent.all : recent.endpoint(name));
  for (const outcome::Locality& locality : recent.localities)
    if (name_in_region(locality.group, locality.region) == name)
      return measured(measure, locality.requests);
  const outcome::Requests* const requests = recent.requests_of(name);
  return requests == nullptr ? kNoCell.last : measured(measure, *requests);
}

std::optional<PlotFigure> outcome_figure(const timeline::Timeline& line, const PlotSpec& spec,
                                         core::Time at) {
  const outcome::Outcome& recent = line.recent_outcome(at);
  const Measure measure = measure_of(spec);
  const std::string_view unit = info_of(measure).unit;
  if (is_about_requests(spec)) {
    const outcome::Requests* const requests =
        spec.group.empty() ? &recent.all : recent.requests_of(spec.group);
    // The latency of the others would look healthy.
    if (measure == Measure::latency && !has_line_for_each_group(spec))
      for (const outcome::Endpoint& endpoint : recent.endpoints)
        if (endpoint.requests.answered() == 0 && endpoint.requests.failed_share() > 0)
          return PlotFigure{recent.all.answered() == 0 ? "none" : endpoint.name + " fails",
                            outcome::Health::failing};
    const double value = requests == nullptr ? kNoCell.last : measured(measure, *requests);
    if (std::isnan(value)) return std::nullopt;
    const double failed = measure == Measure::success ? requests->failed_share() : 0;
    return PlotFigure{figure_text(value, unit), outcome::health_of(failed)};
  }
  const auto subscriptions = plotted_subscriptions(recent.subscriptions, spec);
  if (subscriptions.empty()) return std::nullopt;
  outcome::Backlog all;
  outcome::Health health{};
  for (const outcome::Subscription& subscription : subscriptions) {
    all.waiting += subscription.waiting;
    all.oldest_age = std::max(all.oldest_age, subscription.oldest_age);
    health = std::max(health, subscription.health());
  }
  return PlotFigure{figure_text(measured(measure, all), unit), health};
}

}  // namespace charts
