#include "labs/output/review/tables.h"

#include <cmath>

#include "labs/analysis/review/runs/periods.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace reports {
namespace {

using review::FaultResult;
using review::FaultType;
using review::Report;

std::string format_downtime(double seconds) {
  if (seconds <= 0) return "none";
  if (seconds < 120) return strings::format_number(seconds) + " s";
  if (seconds < 7200) return strings::format_number(seconds / 60) + " min";
  return strings::format_number(seconds / 3600) + " h";
}

// A lost zone and a lost region share a column.
FaultType column_of(const FaultResult& fault) {
  return fault.type == FaultType::region_lost ? FaultType::zone_lost : fault.type;
}

Table fault_matrix(const Report& report, std::vector<FaultType> types) {
  std::erase_if(types, [&](FaultType type) {
    return std::ranges::count(report.faults, type, column_of) == 0;
  });
  Table table{"", {""}};
  for (const FaultType type : types) table.columns.push_back(core::text(type));
  for (const FaultResult& fault : report.faults) {
    const auto type = std::ranges::find(types, column_of(fault));
    if (type == types.end()) continue;
    auto row = std::ranges::find(table.rows, fault.target, [](const Row& r) { return r[0].text; });
    if (row == table.rows.end()) row = table.rows.emplace(row, table.columns.size());
    row->front() = {fault.target};
    (*row)[1 + (type - types.begin())] = notice_cell(fault);
  }
  return table;
}

Table weaknesses_table(const Report& report) {
  Table table{"Weaknesses"};
  for (const review::Weakness& weakness : report.weaknesses)
    table.rows.push_back({{strings::capitalize(core::text(weakness.type)), Tone::warn},
                          figure(weakness.sentence, weakness.run)});
  return table;
}

Table tenfold_table(const review::LoadTest& load) {
  Table table{"At ten times the load"};
  if (!load.tenfold.empty()) table.rows.push_back({figure(load.tenfold, load.tenfold_run)});
  return table;
}

Table costs_table(const Report& report) {
  Table table{"Costs in a month"};
  if (!report.cost) return table;
  const review::Cost& cost = *report.cost;
  const auto add = [&](const std::string& title, double dollars, const std::string& note) {
    table.rows.push_back(
        {{title}, figure(wording::dollars(dollars), cost.run), {note, Tone::muted}});
  };
  for (const review::Cost::Item& item : cost.items) add(item.title, item.dollars, item.amount);
  add("Total", cost.total(),
      "nodes " + wording::dollars(cost.nodes) + ", storage " + wording::dollars(cost.storage) +
          ", traffic " + wording::dollars(cost.traffic));
  add("An hour of outage", cost.outage_hour, "if every request fails");
  if (cost.outages) add("Expected outages", *cost.outages, "not part of the total");
  return table;
}

Table availability_table(const Report& report) {
  if (!report.availability || report.availability->causes.empty()) return {};
  const review::Availability& all = *report.availability;
  const std::string low = wording::nines(all.low);
  Table table{
      "Availability: " + mark_estimate(wording::nines(all.estimate), all.causes.front().worst) +
          " of the " + all.requests +
          (low == wording::nines(all.estimate) ? ""
                                               : " (at worst " + low + ", with 95 % confidence)"),
      {"cause", "times a year", "downtime a year", "runs"}};
  for (const review::Availability::Cause& cause : all.causes)
    table.rows.push_back(
        {{cause.title},
         {cause.per_year == 0 ? "always" : strings::format_general(cause.per_year, 4), Tone::muted},
         figure(format_downtime(cause.downtime_seconds), cause.worst),
         {strings::format_integer(cause.runs), Tone::muted}});
  return table;
}

Cell lost_writes_cell(const FaultResult& fault) {
  if (!fault.lost_writes)
    return {fault.endangers_data ? "not measured" : "none at risk", Tone::muted};
  const review::Evidence& run = fault.loss_run.empty() ? fault.run : fault.loss_run;
  if (*fault.lost_writes == 0) return figure("none", run);
  return figure(strings::format_integer(*fault.lost_writes), run, Tone::bad);
}

Table faults_table(const Report& report) {
  Table table{"Detection and recovery",
              {"fault", "users notice", "detection", "recovery", "writes lost"}};
  for (const FaultResult& fault : report.faults) {
    const auto time = [&](const std::optional<core::Duration>& length, const char* if_zero,
                          const char* otherwise) {
      if (!length) return figure(otherwise, fault.run, Tone::muted);
      return figure(length->count() == 0 ? if_zero : wording::time(*length), fault.run);
    };
    table.rows.push_back({{fault_title(fault)},
                          notice_cell(fault),
                          time(fault.detection, "at once", "no reaction"),
                          time(fault.recovery, "no outage", "needs repair"),
                          lost_writes_cell(fault)});
  }
  return table;
}

std::string timed_requests(const review::Requirements& required) {
  using Latency = review::Requirements::Latency;
  const Latency latency = required.latency.value_or(Latency{});
  if (!latency.endpoint.empty()) return wording::group(latency.endpoint);
  if (latency.of == Latency::Of::requests) return "the slowest endpoint";
  return latency.of == Latency::Of::reads ? "the slowest reads" : "the slowest writes";
}

// It is not below the median, and users wait no longer than their deadline.
std::string range_of_tail(const review::LoadPoint& point, const review::Design& design) {
  double most = point.tail_ms * (1 + point.tail_error);
  if (const double deadline = core::to_ms(review::longest_deadline(design.system));
      deadline > point.tail_ms)
    most = std::min(most, deadline);
  return wording::milliseconds(std::max(point.median_ms, point.tail_ms / (1 + point.tail_error))) +
         " to " + wording::milliseconds(most);
}

std::string name_busiest(const review::LoadPoint& point) {
  const auto percent = [](double share) { return strings::format_percent(share, 0); };
  if (const auto& rows = point.contention)
    return "rows in " + wording::group(rows->store) + ", " + percent(rows->share()) +
           (rows->is_queue() ? " wait" : " conflict");
  if (point.queue.empty()) return wording::group(point.busiest) + ", " + percent(point.utilization);
  return point.queue + ", about " + percent(point.queue_utilization) + " in use";
}

Table load_table(const Reviewed& reviewed) {
  Table table{"Load test, with the times of " + timed_requests(reviewed.design.requirements),
              {"load", "served", "median", tail_name(reviewed.design.requirements), "busiest", ""}};
  for (const review::LoadPoint& point : reviewed.report.load.curve) {
    const std::string busiest = name_busiest(point);
    const bool is_unsettled = !point.unsettled().empty();
    std::string problem = is_unsettled ? point.unsettled() : "does not hold";
    if (point.is_fragile) problem = "a burst brings it down";
    const auto latency = [&](double ms) {
      // What users get changes once the broker is full, which only some runs reach.
      if (!point.behind.empty()) return figure("may rise", point.run);
      // A run that fails ends early, before its timers and rare requests.
      std::string bound;
      if (std::isfinite(ms) && !point.holds && !point.is_fragile) bound = "at least ";
      else if (std::isfinite(ms) && point.is_rough) bound = "roughly ";
      return figure(
          is_unsettled && !point.is_over_limit ? "rising" : bound + wording::milliseconds(ms),
          point.run);
    };
    Cell tail = latency(point.tail_ms);
    if (point.holds && point.is_rough && std::isfinite(point.tail_ms) && point.tail_error > 0.15)
      tail.text = range_of_tail(point, reviewed.design);
    // The broker of a subscriber that falls behind may be full in the end, and then refuse messages.
    const std::string served = (point.behind.empty() ? "" : "at most ") +
                               wording::rate(point.behind.empty() ? point.served : point.rate);
    table.rows.push_back(
        {{wording::rate(point.rate)},
         figure(is_unsettled ? "not all" : served, point.load_run),
         latency(point.median_ms),
         tail,
         point.busiest.empty() ? Cell{} : figure(busiest, point.load_run),
         point.holds ? Cell{"holds", Tone::good}
                     : Cell{point.behind.empty() ? problem : "`" + point.behind + "` falls behind",
                            Tone::bad}});
  }
  if (table.columns[3] == "p50") {
    table.columns.erase(table.columns.begin() + 3);
    for (Row& row : table.rows) row.erase(row.begin() + 3);
  }
  return table;
}

}  // namespace

Tone tone_of(review::Status status) {
  constexpr std::array kTones{Tone::muted, Tone::good, Tone::bad, Tone::warn};
  return kTones[static_cast<std::size_t>(status)];
}

Cell figure(std::string text, const review::Evidence& run, Tone tone) {
  return {mark_estimate(std::move(text), run), tone, run};
}

bool has_estimates(const Tables& tables) {
  for (const Table& table : tables)
    for (const Row& row : table.rows)
      if (std::ranges::any_of(row, &review::Evidence::is_estimate, &Cell::run)) return true;
  return false;
}

Table requirements_table(std::string_view design_text) {
  const review::Entries entries = review::read_entries(design_text, review::kRequirementsBlock);
  Table table{"What it must do"};
  for (const review::RequirementField& field : review::requirement_fields())
    if (const auto entry = entries.find(std::string(field.key)); entry != entries.end())
      table.rows.push_back({{std::string(field.title), Tone::muted}, {entry->second}});
  return table;
}

Table assumptions_table(const review::Assumptions& assumptions) {
  Table table{"Assumptions"};
  for (const core::SettingInfo& info : core::describe_settings<review::Assumptions>())
    table.rows.push_back({{"`" + info.name + "`"},
                          {core::get_setting(assumptions, info.name) + " " + info.unit},
                          {info.help, Tone::muted}});
  return table;
}

Row verdict_row(const review::Verdict& verdict) {
  return {{core::text(verdict.status), tone_of(verdict.status)},
          {verdict.title},
          figure(verdict.sentence, verdict.run)};
}

Table verdicts_table(const Report& report) {
  Table table{headline(report)};
  for (const review::Verdict& verdict : report.verdicts) table.rows.push_back(verdict_row(verdict));
  return table;
}

Table fixes_table(const Report& report) {
  Table table{"Fixes that were run"};
  for (const review::Verdict& verdict : report.verdicts) {
    if (!verdict.fix) continue;
    const review::Fix& fix = *verdict.fix;
    table.rows.push_back({{verdict.title}, {fix_label(fix), Tone::plain, fix.run}});
    table.rows.push_back({{}, figure(fix.sentence, fix.run, Tone::muted)});
  }
  return table;
}

Tables fault_matrices(const Report& report) {
  return {fault_matrix(report, {FaultType::node_dies, FaultType::slow, FaultType::cut_off,
                                FaultType::restart, FaultType::two_nodes_die}),
          fault_matrix(report, {FaultType::zone_lost, FaultType::partition})};
}

std::string fault_title(const FaultResult& fault) {
  return fault.target + ": " + core::text(fault.type);
}

Cell notice_cell(const FaultResult& fault) {
  constexpr std::array kTones{Tone::good, Tone::warn, Tone::bad};
  // Errors that last come first in a notice, then lost writes.
  const bool loses_writes = fault.recovery && fault.lost_writes > 0u && !fault.loss_run.empty();
  Cell cell = figure(fault.notice, loses_writes ? fault.loss_run : fault.run,
                     kTones[static_cast<std::size_t>(fault.harm)]);
  cell.detail = fault.detail;
  return cell;
}

Tables detail_tables(const Reviewed& reviewed) {
  const Report& report = reviewed.report;
  return {weaknesses_table(report),   tenfold_table(report.load), costs_table(report),
          availability_table(report), faults_table(report),       load_table(reviewed)};
}

Table conflicts_table(const advice::Advice& advice) {
  Table table{"These requirements cannot be met together"};
  for (const advice::Conflict& conflict : advice.conflicts) {
    std::vector<std::string> topics;
    for (const review::Topic topic : conflict.topics) topics.push_back(core::text(topic));
    table.rows.push_back({{strings::capitalize(strings::join_list(topics)), Tone::bad},
                          figure(conflict.sentence, conflict.run)});
  }
  return table;
}

Table reasons_table(const advice::Candidate& candidate) {
  Table table;
  const auto add = [&](std::string title, const std::vector<std::string>& sentences) {
    for (const std::string& sentence : sentences)
      table.rows.push_back({{std::exchange(title, ""), Tone::muted}, {sentence}});
  };
  add("Why", candidate.reasons);
  add("Gives up", candidate.gives_up);
  add("Avoid", candidate.avoid);
  add("Monitor", candidate.monitor);
  add("Limits", candidate.limits);
  return table;
}

Cell monthly_cost(const Report& report) {
  if (!report.cost) return {"not measured", Tone::muted};
  return figure(wording::dollars(report.cost->total()) + " a month", report.cost->run);
}

}  // namespace reports
