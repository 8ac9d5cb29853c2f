// `promtool test rules` runs the exported rules, and must agree on when they fire.
#include <fstream>

#include "mechanisms/observability/slo/error_budget.h"
#include "tests/labs/output/exports/recorded_system.h"

namespace exports::alerting {
namespace {

using namespace std::chrono_literals;
using systems::group;

std::string watched_service(const std::string& settings) {
  return group("users", "users", 1, "to = ['shop']\nsettings.rate = 97") +
         group("shop", "service", 1, "to = ['watch']\non.buy = ['work 1ms']") +
         group("watch", "collector", 1, "settings = { " + settings + " }");
}

struct Trial {
  std::string rules;
  std::string alerts;                           // A selector of those that count.
  int interval = 1;                             // In seconds.
  std::map<std::string, std::string> series{};  // Their values, one for each interval.
  std::vector<bool> firing{};                   // Likewise, by our own evaluation.
};

testing::AssertionResult promtool_agrees(const Trial& trial) {
  record::Folder folder;
  std::ofstream(folder / "rules.yml") << trial.rules;
  std::ofstream test(folder / "test.yml");
  test << "rule_files: [rules.yml]\nevaluation_interval: " << trial.interval << "s\n"
       << "tests:\n- interval: " << trial.interval << "s\n  input_series:\n";
  for (const auto& [name, values] : trial.series)
    test << "  - {series: '" << name << "', values: '" << values << "'}\n";
  test << "  promql_expr_test:\n";
  for (int i = 0; i < std::ssize(trial.firing); ++i)
    test << "  - {expr: 'max(ALERTS{alertstate=\"firing\"," << trial.alerts
         << "})', eval_time: " << i * trial.interval << "s, exp_samples: ["
         << (trial.firing[i] ? "{labels: '{}', value: 1}" : "") << "]}\n";
  test.close();
  const std::string command =
      "promtool test rules " + (folder / "test.yml") + " >" + (folder / "out") + " 2>&1";
  const bool agrees = std::system(command.c_str()) == 0;
  return testing::AssertionResult(agrees) << content(folder / "out");
}

class AlertingRules : public testing::Test {
  void SetUp() override {
    if (std::system("command -v promtool >/dev/null") != 0)
      GTEST_SKIP() << "prometheus is not installed";
  }
};

TEST_F(AlertingRules, TenMinutesOfErrorsPageFromMinute76To84) {
  RecordedSystem run(watched_service(""));
  run.run_for(1s);
  Trial trial{
      .rules = run.export_as("rules"), .alerts = "alertname=\"ErrorBudgetBurn1h\"", .interval = 60};
  trial.series = {{"sli_requests_total{slo=\"shop.buy 99.9%\"}", "0+100x90"},
                  {"sli_errors_total{slo=\"shop.buy 99.9%\"}", "0+0x70 15+15x9 150+0x9"}};
  std::vector<observability::BurnRule> rules;
  observability::parse_burn_rules(observability::kWorkbookRules, rules);
  observability::ErrorBudget budget({.budget = 0.001}, {});
  trial.firing.push_back(false);
  for (int minute = 1; minute <= 90; ++minute) {
    budget.add({.requests = 100, .errors = minute > 70 && minute <= 80 ? 15.0 : 0.0});
    budget.take_sample(std::chrono::minutes(minute));
    trial.firing.push_back(budget.evaluate(rules) == &rules[0]);
    EXPECT_EQ(trial.firing.back(), minute >= 76 && minute <= 84) << minute;
  }
  EXPECT_TRUE(promtool_agrees(trial));
  trial.firing[75] = true;
  EXPECT_FALSE(promtool_agrees(trial));
}

TEST_F(AlertingRules, OnTheExportedMetricsOfARunTheyFireInTheSameSecondsAsTheCollector) {
  RecordedSystem run(
      watched_service("objectives = 'shop.buy 99%', alerts = 'page at 14.4x over 12s and 2s, page "
                      "at 3.3x over 20s and 5s for 9s'"));
  Trial trial{.rules = "", .alerts = "severity=\"page\",slo!=\"\""};
  run.run_for(100ms);
  for (const std::string errors : {"0", "0.5", "0", "0.08", "0.08", "0"}) {
    run.apply("set shop.errors=" + errors);
    for (int second = 0; second < 21; ++second) {
      run.run_for(1s);
      trial.firing.push_back(run.metric("watch", "slo_paging") > 0);
    }
  }
  EXPECT_EQ(run.metric("watch", "slo_pages_total"), 2);
  trial.rules = run.export_as("rules");
  for (const std::string& line : lines_of(run.export_as("openmetrics"))) {
    const std::size_t value = line.find("} ") + 1;
    if (line.starts_with("sli_"))
      trial.series[line.substr(0, value)] += line.substr(value, line.rfind(' ') - value);
  }
  EXPECT_TRUE(promtool_agrees(trial));
}

}  // namespace
}  // namespace exports::alerting
