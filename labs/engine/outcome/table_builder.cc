#include "labs/engine/outcome/table_builder.h"

#include <algorithm>
#include <cmath>
#include <unordered_map>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/outcome/totals.h"
#include "labs/engine/timeline/percentile.h"
#include "labs/text/strings.h"
#include "mechanisms/core/effects.h"

namespace outcome {
namespace {

using record::EventKind;
using record::kTableInterval;
using record::PlainTable;
using Cell = record::PlainRow::Cell;
using Rows = std::vector<record::PlainRow>;

Cell seconds_cell(core::Time at) {
  return static_cast<double>(at.time_since_epoch().count()) / 1e9;
}
Cell count_cell(std::uint64_t count) { return static_cast<std::int64_t>(count); }
Cell text_or_null(std::string text) { return text.empty() ? Cell() : Cell(std::move(text)); }
Cell number_or_null(std::optional<double> number) { return number ? Cell(*number) : Cell(); }

Cell node_cell(const record::Recording& run, core::NodeId id) {
  const record::NodeInfo* const node = run.node(id);
  return node == nullptr ? Cell() : Cell(node->name);
}

// `range 7 / leader`. The part is empty if the name has none.
std::pair<std::string, std::string> split_part(const std::string& name) {
  const std::size_t end = name.rfind(core::kInside);
  if (end == name.npos) return {"", name};
  return {name.substr(0, end), name.substr(end + core::kInside.size())};
}

// The table `roles`: a row whenever a node or a part has another role or epoch, starts or stops.
class RoleTable {
 public:
  explicit RoleTable(const record::Recording& run) : run_(run) {}

  void on_state(std::size_t row, const record::Event& event, Rows& rows) {
    const Role role{event.type, event.value};
    const std::size_t part = event.kind == EventKind::part ? part_number(event.type) : 0;
    const auto [last, is_first] = roles_.try_emplace({event.node, part}, role);
    if (!is_first && std::exchange(last->second, role) == role) return;
    auto [part_name, name] = part == 0 ? std::pair(std::string(), run_.name(event.type))
                                       : split_part(run_.name(event.type));
    rows.push_back({PlainTable::roles,
                    {count_cell(row), seconds_cell(event.at), node_cell(run_, event.node),
                     text_or_null(part_name), "role", text_or_null(name), event.value}});
  }

  void on_lifecycle(std::size_t row, const record::Event& event, Rows& rows) {
    if (event.kind == EventKind::crash)
      roles_.erase(roles_.lower_bound({event.node, 0}), roles_.lower_bound({event.node + 1, 0}));
    const std::string change(event.kind == EventKind::restart ? "start"
                                                              : core::name_of(event.kind));
    rows.push_back({PlainTable::roles,
                    {count_cell(row),
                     seconds_cell(event.at),
                     node_cell(run_, event.node),
                     {},
                     change,
                     {},
                     {}}});
  }

 private:
  using Role = std::pair<record::NameId, double>;  // With its epoch.

  // From 1. All roles of a part have the same.
  std::size_t part_number(record::NameId role) {
    std::size_t& number = part_of_role_[role];
    if (number == 0)
      number =
          parts_.try_emplace(split_part(run_.name(role)).first, parts_.size() + 1).first->second;
    return number;
  }

  const record::Recording& run_;
  std::map<std::pair<core::NodeId, std::size_t>, Role> roles_;  // By node and part.
  std::unordered_map<record::NameId, std::size_t> part_of_role_;
  std::map<std::string, std::size_t> parts_;
};

// The tables `measures` and `samples`: a row for each metric of each node in each interval in which it was sampled.
class SampleTable {
 public:
  explicit SampleTable(const record::Recording& run) : run_(run) {}

  void on_sample(const record::Event& event, Rows& rows) {
    if (std::isnan(event.value)) return;
    Measure& measure = measure_of(event, rows);
    if (!measure.states.empty()) return add_state(event, measure, rows);
    if (measure.count++ == 0) sampled_.push_back(&measure);
    measure.is_written = false;
    if (measure.kind == Kind::timing) return measure.timings.push_back(event.value);
    if (measure.kind == Kind::counter)
      measure.increase += event.value - (event.value < measure.last ? 0 : measure.last);
    measure.low = measure.count == 1 ? event.value : std::min(measure.low, event.value);
    measure.high = measure.count == 1 ? event.value : std::max(measure.high, event.value);
    measure.last = event.value;
  }

  void on_crash(core::NodeId node) {
    for (auto& [key, measure] : measures_)
      if (key >> 32 == node && measure.kind == Kind::counter) measure.last = 0;
  }

  void add_interval(core::Time from, Rows& rows) {
    std::ranges::sort(sampled_, {}, &Measure::id);
    for (Measure* const measure : sampled_)
      if (!std::exchange(measure->is_written, true)) rows.push_back(row_of(from, *measure));
  }

  void begin_interval() {
    for (Measure* const measure : sampled_) {
      measure->count = 0;
      measure->increase = 0;
      measure->timings.clear();
    }
    sampled_.clear();
  }

 private:
  using Kind = core::Metric::Kind;
  struct Measure {
    std::size_t id = 0;
    Kind kind = Kind::gauge;
    std::vector<std::string_view> states{};
    double last = 0;
    // Of the current interval.
    std::uint64_t count = 0;
    double increase = 0, low = 0, high = 0;
    std::vector<double> timings{};
    bool is_written = false;
  };

  Measure& measure_of(const record::Event& event, Rows& rows) {
    constexpr std::array kKinds{"counter", "gauge", "timing"};
    const auto [entry, is_new] =
        measures_.try_emplace(std::uint64_t{event.node} << 32 | event.type);
    Measure& measure = entry->second;
    if (!is_new) return measure;
    const auto [part, name] = split_part(run_.name(event.type));
    const core::Metric* const declared = catalog::find_metric(name);
    const core::Metric metric = declared != nullptr ? *declared : core::Metric{};
    measure.id = measures_.size();
    measure.kind = metric.kind;
    if (!metric.states.empty()) measure.states = strings::split(metric.states, '|');
    // The value of a counter's row is its increase in one second.
    const std::string unit = std::string(metric.unit) + (metric.kind == Kind::counter ? "/s" : "");
    rows.push_back(
        {PlainTable::measures,
         {count_cell(measure.id), node_cell(run_, event.node), text_or_null(part),
          node_cell(run_, event.peer), name, kKinds[static_cast<std::size_t>(metric.kind)], unit}});
    return measure;
  }

  // Each change of a state has its own row, with its exact time.
  static void add_state(const record::Event& event, const Measure& measure, Rows& rows) {
    const double state =
        std::clamp(event.value, 0.0, static_cast<double>(measure.states.size() - 1));
    rows.push_back({PlainTable::samples,
                    {seconds_cell(event.at),
                     count_cell(measure.id),
                     event.value,
                     count_cell(1),
                     {},
                     {},
                     {},
                     std::string(measure.states[static_cast<std::size_t>(state)])}});
  }

  // An extreme that equals the value is left out, which keeps the rows short.
  static record::PlainRow row_of(core::Time from, Measure& measure) {
    double value = measure.last, low = measure.low, high = measure.high;
    Cell p99;
    if (measure.kind == Kind::counter) value = low = high = measure.increase;
    if (measure.kind == Kind::timing) {
      const auto extremes = std::ranges::minmax(measure.timings);
      low = extremes.min;
      high = extremes.max;
      value = timeline::percentile(measure.timings, 0.5);
      p99 = timeline::percentile(measure.timings, 0.99);
    }
    return {PlainTable::samples,
            {seconds_cell(from),
             count_cell(measure.id),
             value,
             count_cell(measure.count),
             low == value ? Cell() : low,
             high == value ? Cell() : high,
             p99,
             {}}};
  }

  const record::Recording& run_;
  std::unordered_map<std::uint64_t, Measure> measures_;  // By node and name.
  std::vector<Measure*> sampled_;                        // In the current interval.
};

// The tables `outcomes` and `subscriptions`. A request belongs to the interval in which it was made, so the rows
// of an interval are written again, ever more rarely, until all its requests have ended.
class OutcomeTables {
 public:
  explicit OutcomeTables(const Account& account) : account_(account) {}

  void begin_interval(core::Time from) { unsettled_[from] = from + 2 * kTableInterval; }

  void add_requests(record::TableSource::Extent extent, Rows& rows) {
    using Extent = record::TableSource::Extent;
    constexpr core::Duration kLastIntervals = std::chrono::seconds(10);
    const core::Time now = account_.now();
    for (auto interval = unsettled_.begin(); interval != unsettled_.end();) {
      auto& [from, due] = *interval;
      const bool is_wanted = now >= due || extent == Extent::all ||
                             (extent == Extent::recent && now - from < kLastIntervals);
      if (is_wanted) due = now + (now - from);
      const bool is_settled = is_wanted && !add_cohorts(from, rows) && now >= from + kTableInterval;
      interval = is_settled ? unsettled_.erase(interval) : std::next(interval);
    }
  }

  // A message that counted as lost may still arrive, so that column can be negative.
  void add_subscriptions(core::Time from, Rows& rows) const {
    const std::vector<Subscription> now =
                                        account_.subscriptions(core::kStart, from + kTableInterval),
                                    before = account_.subscriptions(core::kStart, from);
    for (std::size_t i = 0; i < now.size(); ++i) {
      const auto increase = [&](std::uint64_t Subscription::*count) {
        return count_cell(now[i].*count - before[i].*count);
      };
      rows.push_back({PlainTable::subscriptions,
                      {seconds_cell(from), now[i].broker, now[i].topic, now[i].subscriber,
                       increase(&Subscription::published), increase(&Subscription::processed),
                       increase(&Subscription::failed), increase(&Subscription::doubled),
                       increase(&Subscription::lost), count_cell(now[i].waiting),
                       core::to_ms(now[i].oldest_age)}});
    }
  }

 private:
  // Returns whether any request is still open.
  bool add_cohorts(core::Time from, Rows& rows) const {
    bool has_open = false;
    for (const auto& [endpoint, users, region, requests] :
         account_.cohorts(from, from + kTableInterval)) {
      has_open = has_open || requests.open > 0;
      rows.push_back({PlainTable::outcomes,
                      {seconds_cell(from), endpoint, users,
                       std::string(region == core::Region::none ? "" : core::name_of(region)),
                       count_cell(requests.served), count_cell(requests.declined),
                       count_cell(requests.failed), count_cell(requests.unknown),
                       count_cell(requests.open), number_or_null(requests.percentile_ms(0.5)),
                       number_or_null(requests.percentile_ms(0.9)),
                       number_or_null(requests.percentile_ms(0.99)),
                       number_or_null(requests.percentile_ms(1)), text_or_null(requests.reason)}});
    }
    return has_open;
  }

  const Account& account_;
  std::map<core::Time, core::Time> unsettled_;  // By their start: when they are due to be written.
};

bool is_only_traffic(EventKind kind) {
  return kind == EventKind::metric || kind == EventKind::send || kind == EventKind::deliver ||
         kind == EventKind::timer || kind == EventKind::show;
}

class TableBuilder final : public record::TableSource {
 public:
  explicit TableBuilder(const record::Recording& run)
      : run_(run),
        account_(run.header().nodes, {.measures_nodes = false}),
        roles_(run),
        samples_(run),
        outcomes_(account_) {
    outcomes_.begin_interval(interval_);
  }

  void add_rows(std::size_t until, Extent extent, Rows& rows) override {
    for (const std::size_t names = run_.names(); names_ < names; ++names_)
      account_.on_name(names_, run_.name(names_));
    core::Time now = account_.now();
    run_.visit(row_, until, [&](const record::Event& event, core::BytesView body) {
      if (event.at >= interval_ + kTableInterval) close_interval(event.at, rows);
      // The account's tables are about requests and topics, and most events are neither.
      if (!is_only_traffic(event.kind)) account_.on_event(event, body);
      on_event(event, body, rows);
      now = event.at;
      ++row_;
    });
    account_.advance_time(now);
    if (extent == Extent::settled) return;
    samples_.add_interval(interval_, rows);
    outcomes_.add_subscriptions(interval_, rows);
    outcomes_.add_requests(extent, rows);
  }

 private:
  // Intervals without any event have no rows.
  void close_interval(core::Time next_event, Rows& rows) {
    account_.advance_time(next_event);
    samples_.add_interval(interval_, rows);
    samples_.begin_interval();
    outcomes_.add_subscriptions(interval_, rows);
    outcomes_.add_requests(Extent::settled, rows);
    interval_ = floor_to(std::min(next_event, kEndOfTime), kTableInterval);
    outcomes_.begin_interval(interval_);
  }

  void on_event(const record::Event& event, core::BytesView body, Rows& rows) {
    constexpr std::size_t kMaxViolations = 1000;
    switch (event.kind) {
      case EventKind::metric:
        return samples_.on_sample(event, rows);
      case EventKind::show:
      case EventKind::part:
        return roles_.on_state(row_, event, rows);
      case EventKind::crash:
        samples_.on_crash(event.node);
        [[fallthrough]];
      case EventKind::restart:
      case EventKind::pause:
      case EventKind::resume:
        return roles_.on_lifecycle(row_, event, rows);
      case EventKind::command:
        return rows.push_back({PlainTable::commands,
                               {count_cell(row_), std::int64_t{event.at.time_since_epoch().count()},
                                std::string(body.begin(), body.end()),
                                text_or_null(run_.name(event.type)), seconds_cell(event.at)}});
      case EventKind::violation:
        if (++violations_ <= kMaxViolations)
          rows.push_back({PlainTable::violations,
                          {count_cell(row_), seconds_cell(event.at), node_cell(run_, event.node),
                           run_.name(event.type), std::string(body.begin(), body.end())}});
        return;
      default:
        return;
    }
  }

  const record::Recording& run_;
  Account account_;
  RoleTable roles_;
  SampleTable samples_;
  OutcomeTables outcomes_;
  std::size_t row_ = 0, violations_ = 0;
  record::NameId names_ = 1;
  core::Time interval_{};  // The start of the current one.
};

}  // namespace

std::unique_ptr<record::TableSource> make_table_builder(const record::Recording& recording) {
  return std::make_unique<TableBuilder>(recording);
}

}  // namespace outcome
