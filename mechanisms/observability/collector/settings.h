// The settings of a collector.
#pragma once
#include "mechanisms/observability/logs/query.h"
#include "mechanisms/observability/slo/rules.h"
#include "mechanisms/observability/tracing/sampler.h"

namespace observability {

struct Flaws {
  bool store_resent_lines = false, ignore_counter_resets = false;
  FIELDS(Flaws, store_resent_lines, ignore_counter_resets)
  static constexpr std::array kDeclared{
      core::Setting{"store_resent_lines", "", "", "",
                    "Log lines that are sent again are stored again."},
      core::Setting{"ignore_counter_resets", "", "", "",
                    "It subtracts the last scrape from this one, even if the node has restarted."}};
};

struct Settings {
  std::string search;
  std::string objectives = "* 99.9%";
  std::string alerts{kWorkbookRules};
  core::Duration budget_period = std::chrono::days(30);
  core::Duration scrape_every = std::chrono::seconds(1);
  double log_share = 0.1;
  Policy policy;
  bool weighted = true;
  Retention retention;
  Flaws flaws;
  FIELDS(Settings, search, objectives, alerts, budget_period, scrape_every, log_share, policy,
         weighted, retention, flaws)
  static constexpr std::array kDeclared{
      core::Setting{
          "search", "", "", "",
          "What to find in logs and traces, such as `level=error latency>100ms by node`."},
      core::Setting{"objectives", "", "", "",
                    "SLOs with commas between them, such as `orders.checkout 99% within 250ms`."},
      core::Setting{"alerts", "", "", "",
                    "Rules with commas between them, such as `page at 14.4x over 1h and 5m`."},
      core::Setting{"budget_period", "10s", "2160h", "", "How long an error budget has to last."},
      core::Setting{"scrape_every", "100ms", "5m", "",
                    "How often it fetches the counters and evaluates the rules."},
      core::Setting{"log_share", "0", "1", "",
                    "The share of successful requests that are logged. Errors always are."},
      core::Setting{"weighted", "", "", "",
                    "Weight each trace by the number of requests that it represents."}};

  std::string conflict() const {
    Query query;
    std::vector<Objective> slos;
    std::vector<BurnRule> rules;
    for (const std::string& error : {parse_query(search, query), parse_objectives(objectives, slos),
                                     parse_burn_rules(alerts, rules)})
      if (!error.empty()) return error;
    for (const BurnRule& rule : rules)
      if (rule.windows.back() < scrape_every)
        return "the rule `" + rule.text +
               "` could never fire: no window may be shorter than scrape_every";
    return "";
  }
};

}  // namespace observability
