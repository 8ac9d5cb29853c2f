#include "mechanisms/observability/collector/slo_monitor.h"

#include <algorithm>
#include <tuple>

namespace observability {
namespace {

constexpr std::uint64_t kMissesForDown = 3;
constexpr std::size_t kObjectivesShown = 6;

bool covers(const Objective& objective, const std::string& endpoint) {
  return objective.is_wildcard() || objective.endpoint == endpoint;
}

ErrorBudget::Counts increase(const EndpointCounters& before, const EndpointCounters& now,
                             std::size_t bucket) {
  const double requests = static_cast<double>(now.requests) - static_cast<double>(before.requests);
  const double good =
      static_cast<double>(now.succeeded[bucket]) - static_cast<double>(before.succeeded[bucket]);
  return {.requests = requests, .errors = requests - good};
}

}  // namespace

// An objective that stays keeps its history.
void SloMonitor::configure(const Settings& settings) {
  settings_ = settings;
  parse_objectives(settings.objectives, objectives_);
  parse_burn_rules(settings.alerts, rules_);
  std::erase_if(slos_, [&](const auto& entry) {
    const Objective& old = entry.second.budget.objective();
    return std::ranges::none_of(objectives_, [&](const Objective& objective) {
      return covers(objective, old.endpoint) && objective.target == old.target;
    });
  });
  for (const Objective& objective : objectives_)
    if (!objective.is_wildcard()) budget_of(objective, objective.endpoint);
}

ErrorBudget& SloMonitor::budget_of(Objective objective, const std::string& endpoint) {
  objective.endpoint = endpoint;
  return slos_.try_emplace(objective.name(), Slo{.budget = {objective, uptime_}})
      .first->second.budget;
}

// --- Scraping.

void SloMonitor::discover(core::Step& step, core::NodeId node, const std::string& name) {
  if (targets_.try_emplace(node, Target{.name = name}).second) step.send(node, Scrape{});
}

std::vector<core::NodeId> SloMonitor::targets() const {
  std::vector<core::NodeId> nodes;
  for (const auto& [node, target] : targets_) nodes.push_back(node);
  return nodes;
}

void SloMonitor::scrape(core::Step& step) {
  double down = 0;
  for (auto& [node, target] : targets_) {
    if (target.unanswered == kMissesForDown)
      step.alert("ticket: " + target.name + " cannot be scraped");
    down += target.unanswered >= kMissesForDown;
    ++target.unanswered;
    step.send(node, Scrape{});
  }
  step.gauge(metrics::kTargetsDown, down);
}

void SloMonitor::on_reply(core::NodeId from, const ScrapeReply& reply) {
  if (!targets_.contains(from)) return;
  Target& target = targets_.at(from);
  if (target.last && reply.position <= target.last->position) return;
  target.unanswered = 0;
  std::optional<ScrapeReply> before = std::exchange(target.last, reply);
  if (!before) return;  // It is not known when those requests were served.
  if (before->position.boot != reply.position.boot && !settings_.flaws.ignore_counter_resets)
    before->endpoints.clear();
  for (const auto& [endpoint, counters] : reply.endpoints) {
    std::set<std::string> charged;  // A wildcard may repeat an objective.
    for (const Objective& objective : objectives_)
      if (covers(objective, endpoint) && charged.insert(objective.target).second)
        budget_of(objective, endpoint)
            .add(increase(before->endpoints[endpoint], counters, objective.bucket));
  }
}

// --- Alerting.

void SloMonitor::evaluate(core::Step& step) {
  uptime_ += settings_.scrape_every;
  for (auto& [name, slo] : slos_) {
    const ErrorBudget::Counts added = slo.budget.take_sample(uptime_);
    step.as(name, [&] {
      step.count(metrics::kSliRequests, added.requests);
      step.count(metrics::kSliErrors, added.errors);
    });
    update_alert(step, slo);
  }
  report(step);
}

// While a page fires, further rules for the same objective stay quiet.
void SloMonitor::update_alert(core::Step& step, Slo& slo) const {
  const BurnRule* const rule = slo.budget.evaluate(rules_);
  const Severity before =
      std::exchange(slo.firing, rule == nullptr ? Severity::none : rule->severity);
  const std::string& endpoint = slo.budget.objective().endpoint;
  if (slo.firing < before) step.log(core::text(before) + " resolved: " + endpoint);
  if (slo.firing <= before) return;
  step.alert(core::text(slo.firing) + ": " + endpoint + " burns at over " +
             core::text(rule->factor) + "x");
  if (slo.firing == Severity::page) step.count(metrics::kPages);
}

core::ObjectiveView SloMonitor::view_of(const Slo& slo) const {
  const ErrorBudget& budget = slo.budget;
  const core::Duration period = settings_.budget_period;
  core::ObjectiveView view{
      .endpoint = budget.objective().endpoint,
      .target = budget.objective().target,
      .burn_rate = budget.burn_rate(rules_.empty() ? period : rules_[0].windows[0]),
      .budget_left = budget.share_left(period)};
  if (const auto counts = budget.counts_in(period); counts.requests > 0)
    view.good = 1 - counts.errors / counts.requests;
  if (slo.firing != Severity::none) view.alert = core::text(slo.firing);
  return view;
}

void SloMonitor::report(core::Step& step) {
  double burn_rate = 0, left = 1, paging = 0;
  shown_.clear();
  for (const auto& [name, slo] : slos_) {
    const core::ObjectiveView& view = shown_.emplace_back(view_of(slo));
    burn_rate = std::max(burn_rate, view.burn_rate);
    left = std::min(left, view.budget_left);
    paging += slo.firing == Severity::page;
  }
  std::ranges::stable_sort(shown_, {}, [](const core::ObjectiveView& view) {
    return std::tuple(view.alert.empty(), view.budget_left);
  });
  if (shown_.size() > kObjectivesShown) shown_.resize(kObjectivesShown);
  step.gauge(metrics::kBurnRate, burn_rate);
  step.gauge(metrics::kBudgetLeft, 100 * std::max(left, 0.0));
  step.gauge(metrics::kPaging, paging);
}

std::string SloMonitor::violation() const {
  for (const auto& [name, slo] : slos_)
    if (const auto counts = slo.budget.counts_in(settings_.scrape_every);
        counts.errors < 0 || counts.errors > counts.requests)
      return "Counts never fall: `" + name + "` has gained " + core::text(counts.requests) +
             " requests and " + core::text(counts.errors) + " errors";
  return "";
}

}  // namespace observability
