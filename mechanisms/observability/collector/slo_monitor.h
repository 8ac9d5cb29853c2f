// Scrapes the nodes' counters, charges them to error budgets, and raises alerts, as Prometheus does.
// Counters only grow, so a lost scrape loses nothing. But a node that is down counts no errors: its
// silence needs an alert of its own.
#pragma once
#include "mechanisms/observability/collector/messages.h"
#include "mechanisms/observability/collector/metrics.h"
#include "mechanisms/observability/collector/settings.h"
#include "mechanisms/observability/slo/error_budget.h"

namespace observability {

class SloMonitor {
 public:
  void configure(const Settings& settings);
  void discover(core::Step& step, core::NodeId node, const std::string& name);
  std::vector<core::NodeId> targets() const;

  // In each round: scrape, take the replies, and evaluate.
  void scrape(core::Step& step);
  void on_reply(core::NodeId from, const ScrapeReply& reply);
  void evaluate(core::Step& step);

  const std::vector<core::ObjectiveView>& worst_objectives() const { return shown_; }
  // Empty unless the last round has counted fewer than no requests.
  std::string violation() const;

 private:
  struct Target {
    std::string name;
    std::optional<ScrapeReply> last{};
    std::uint64_t unanswered = 0;  // Scrapes since then.
  };
  struct Slo {
    ErrorBudget budget;
    Severity firing = Severity::none;
  };
  ErrorBudget& budget_of(Objective objective, const std::string& endpoint);
  void update_alert(core::Step& step, Slo& slo) const;
  core::ObjectiveView view_of(const Slo& slo) const;
  void report(core::Step& step);

  Settings settings_;
  std::vector<Objective> objectives_;
  std::vector<BurnRule> rules_;
  core::Duration uptime_{};  // The sum of the rounds. Unlike the clock, it never jumps.
  std::map<core::NodeId, Target> targets_;
  std::map<std::string, Slo> slos_;  // By name. A wildcard has one for each endpoint.
  std::vector<core::ObjectiveView> shown_;
};

}  // namespace observability
