// Burn-rate alerts against the figures of The Site Reliability Workbook, and the collector's parsers.
#include <gtest/gtest.h>

#include "mechanisms/observability/collector/settings.h"
#include "mechanisms/observability/slo/error_budget.h"

namespace observability {
namespace {

using namespace std::chrono_literals;

// With a scrape every second, after seven hours without errors.
double seconds_until_page(double error_share) {
  std::vector<BurnRule> rules;
  parse_burn_rules(kWorkbookRules, rules);
  ErrorBudget budget({.budget = 0.001}, {});
  for (core::Duration now = 1s; now < 20h; now += 1s) {
    budget.add({.requests = 100, .errors = now > 7h ? 100 * error_share : 0});
    budget.take_sample(now);
    const BurnRule* const rule = budget.evaluate(rules);
    if (rule != nullptr && rule->severity == Severity::page) return core::to_ms(now - 7h) / 1000;
  }
  return -1;
}

TEST(BurnRate, DetectionTakesAsLongAsTheWorkbookSays) {
  EXPECT_NEAR(seconds_until_page(1), 51.8, 1);
  EXPECT_NEAR(seconds_until_page(0.15), 5.76 * 60, 2);
  EXPECT_NEAR(seconds_until_page(0.01), 3.6 * 3600, 100);
  EXPECT_EQ(seconds_until_page(0.005), -1);
}

TEST(BurnRate, AMonthOfHistoryStaysSmallAndOldErrorsLeaveTheBudget) {
  ErrorBudget budget({.budget = 0.001}, {});
  for (core::Duration now = 10s; now <= 1100h; now += 10s) {
    budget.add({.requests = 1000, .errors = now <= 360h ? 1.0 : 0.0});
    budget.take_sample(now);
    if (now != 360h && now != 720h) continue;
    EXPECT_NEAR(budget.share_left(720h), 0.5, 0.01);
  }
  EXPECT_EQ(budget.share_left(720h), 1);
  EXPECT_LT(budget.sample_count(), 10'000u);
}

TEST(CollectorSettings, MalformedTextIsRefusedWithItsReason) {
  EXPECT_EQ(Settings().conflict(), "");
  for (const auto& [name, value, reason] : {std::array{"search", "colour=red", "no field `colour`"},
                                            {"search", "latency>fast", "latency>100ms"},
                                            {"search", "by node level=error", "comes last"},
                                            {"objectives", "* 100%", "error budget"},
                                            {"objectives", "checkout 99%", "its group"},
                                            {"objectives", "* 99% within 7ms", "5ms 10ms"},
                                            {"alerts", "call at 2x over 1h", "`ticket`"},
                                            {"alerts", "page at 2 over 1h", "factor"},
                                            {"alerts", "page at 2x for 1h", "such as"},
                                            {"alerts", "page at 2x over 5m and 1h", "long window"},
                                            {"alerts", "page at 2x over 10ms", "never fire"}}) {
    Settings settings;
    core::set_setting(settings, name, value);
    EXPECT_NE(settings.conflict().find(reason), std::string::npos)
        << value << ": " << settings.conflict();
  }
}

TEST(LogQuery, AllTermsMustHold) {
  const std::deque<Record> lines{
      {.node = "A", .span = {.trace = 0xabULL << 56, .latency = 5ms}},
      {.node = "B", .span = {.latency = 50ms, .failed = true, .reason = "disk full"}},
      {.node = "B", .span = {.latency = 1s}}};
  const auto find = [&](const char* text) {
    Query query;
    EXPECT_EQ(parse_query(text, query), "");
    return search(lines, query);
  };
  for (const char* text :
       {"trace=ab", "node!=B", "disk", "node=B level=info", "latency>5ms latency<1s"})
    EXPECT_EQ(find(text).matches, 1u) << text;
  EXPECT_EQ(core::text(find("by node").counts), R"(["B":2 "A":1])");
}

TEST(TraceContext, ReadsTheExampleOfTheStandard) {
  const auto context =
      interfaces::parse_traceparent("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
  EXPECT_EQ(context.value().trace, 0xa3ce929d0e0e4736u);
  EXPECT_EQ(context.value().span, 0x00f067aa0ba902b7u);
  EXPECT_FALSE(interfaces::parse_traceparent(interfaces::format_traceparent({})));
}

}  // namespace
}  // namespace observability
