#include "mechanisms/observability/collector/collector.h"

#include <algorithm>

namespace observability {

void Collector::start(core::Step& step) {
  // Half a period out of step with the agents, so that their reports arrive in between.
  step.set_timer(TimerKind::period, kReportPeriod / 2);
  step.set_timer(TimerKind::scrape, settings_.scrape_every / 2);
  step.count(metrics::kPages, 0);
  on_settings(step, settings_);
}

void Collector::on_settings(core::Step& step, const Settings& settings) {
  if (settings.scrape_every != settings_.scrape_every)
    step.set_timer(TimerKind::scrape, settings.scrape_every / 2);
  const SamplingPolicy before = policy();
  settings_ = settings;
  if (policy() != before)
    for (const core::NodeId agent : monitor_.targets()) step.send(agent, policy());
  monitor_.configure(settings);
  run_search(step);
}

void Collector::on_message(core::Step& step, core::NodeId from, const TraceReport& m) {
  const std::string node = names_.display_name(from);
  if (estimator_.add(m))
    for (const interfaces::Span& span : m.spans)
      traces_.add({.service = m.service, .node = node, .span = span});
  step.send(from, policy());
  monitor_.discover(step, from, node);
}

// An agent that misses a confirmation sends its lines again.
void Collector::on_message(core::Step& step, core::NodeId from, const LogBatch& m) {
  const Position needed = logs_.next.contains(from) ? logs_.next.at(from) : Position{};
  const std::string node = names_.display_name(from);
  AppendLines write;
  Position position = m.first;
  for (const interfaces::Span& line : m.lines) {
    if (position >= needed || settings_.flaws.store_resent_lines)
      write.lines.push_back({.service = m.service, .node = node, .span = line});
    ++position.number;
  }
  write.next[from] = position;
  if (!write.lines.empty()) save(step, write);
  last_batch_ = write.lines.size();
  step.send(from, LogsStored{.next = position});
}

void Collector::on_timer(core::Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::period:
      step.set_timer(TimerKind::period, kReportPeriod);
      return end_period(step);
    case TimerKind::scrape:
      step.set_timer(TimerKind::scrape, settings_.scrape_every);
      step.set_timer(TimerKind::evaluate, settings_.scrape_every / 2);
      return monitor_.scrape(step);
    case TimerKind::evaluate:
      return monitor_.evaluate(step);
  }
}

void Collector::end_period(core::Step& step) {
  estimator_.end_period(step, settings_.weighted);
  expire_lines(step);
  run_search(step);
  traces_.settle(settings_.retention, step.now);
}

void Collector::expire_lines(core::Step& step) {
  if (const std::size_t count = settings_.retention.expired(logs_.lines, step.now))
    save(step, ExpireLines{.count = count});
  last_batch_ = 0;
  const core::Time oldest =
      logs_.lines.empty() ? step.now : std::min(step.now, logs_.lines.front().span.start);
  step.gauge(metrics::kStored, static_cast<double>(logs_.lines.size()));
  step.gauge(metrics::kReach, core::to_ms(step.now - oldest));
}

void Collector::run_search(core::Step& step) {
  Query query;
  parse_query(settings_.search, query);
  found_lines_ = search(logs_.lines, query);
  found_trace_ = traces_.find_trace(query);
  step.gauge(metrics::kMatches, static_cast<double>(found_lines_.matches));
  step.gauge(metrics::kTraceSpans, static_cast<double>(found_trace_.size()));
}

Collector::Insides Collector::insides() const {
  return {.estimate = estimator_.estimate(),
          .search = found_lines_,
          .trace = found_trace_,
          .budgets = monitor_.worst_objectives(),
          .objectives = settings_.objectives,
          .alerts = settings_.alerts};
}

core::Picture picture(const Collector::Insides& shown) {
  core::Picture result{.search = shown.search, .trace = shown.trace, .objectives = shown.budgets};
  if (const auto& estimate = shown.estimate)
    result.estimate = core::ErrorBar{estimate->mean, estimate->margin, estimate->truth, "ms"};
  std::vector<Objective> objectives;
  std::vector<BurnRule> rules;
  parse_objectives(shown.objectives, objectives);
  parse_burn_rules(shown.alerts, rules);
  for (const Objective& objective : objectives)
    for (const BurnRule& rule : rules) result.rules.push_back(alerting_rule(objective, rule));
  return result;
}

// A batch that repeats any lines starts with them.
std::string Collector::Invariants::after(std::span<const Collector* const> nodes,
                                         std::size_t stepped) {
  if (nodes[stepped] == nullptr) return "";
  const Collector& node = *nodes[stepped];
  if (const auto& lines = node.logs_.lines; node.last_batch_ > 0) {
    const Record& first = lines[lines.size() - node.last_batch_];
    if (std::ranges::count(lines, first.span.id, [](const Record& line) { return line.span.id; }) >
        1)
      return "A log line is stored once: one of " + first.node + " is there twice";
  }
  const std::string miscount = node.monitor_.violation();
  return miscount.empty() ? node.estimator_.violation() : miscount;
}

}  // namespace observability
