// Service level objectives, and the rules that alert on them (Beyer and others, The Site Reliability
// Workbook, 2018, chapters 2 and 5). Both are written as lists with commas:
//
//   orders.checkout 99.9%, gateway.browse 99% within 250ms       `*` stands for each endpoint
//   page at 14.4x over 1h and 5m, ticket at 1x over 3d for 10m
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/observability/slo/counters.h"

namespace observability {

struct Objective {
  std::string endpoint{};                 // `GROUP.ENDPOINT`, or `*`.
  std::string target{};                   // The rest of its text.
  double budget = 0;                      // The share of requests that may be bad.
  std::size_t bucket = kUnboundedBucket;  // A good request has succeeded within its bound.

  bool is_wildcard() const { return endpoint == "*"; }
  std::string name() const { return endpoint + " " + target; }
};

enum class Severity : std::uint8_t { none, ticket, page };
constexpr auto names(Severity) { return std::array<std::string_view, 3>{"none", "ticket", "page"}; }

// Fires once the budget has burned faster than `factor` in all of its windows, for `hold`. At a
// rate of 1, the budget lasts exactly for its period.
struct BurnRule {
  std::string text{};
  Severity severity{};
  double factor = 0;
  std::vector<core::Duration> windows{};  // One, or a long and a short one.
  core::Duration hold{};
};

// Table 5-8 of the workbook: 2 %, 5 % and 10 % of the budget of 30 days are gone.
inline constexpr std::string_view kWorkbookRules =
    "page at 14.4x over 1h and 5m, page at 6x over 6h and 30m, ticket at 1x over 3d and 6h";

// Both return what is wrong with the text, if anything.
std::string parse_objectives(std::string_view text, std::vector<Objective>& objectives);
std::string parse_burn_rules(std::string_view text, std::vector<BurnRule>& rules);

// The same alert for Prometheus.
core::AlertingRule alerting_rule(const Objective& objective, const BurnRule& rule);

}  // namespace observability
