// A whole run, or a long stretch of it, in a few sentences: who was affected, for how long, after what, and whether
// anything was lost. `run`, `show`, the Runs page, comparisons and reports all open with it.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "labs/engine/outcome/account.h"

namespace outcome {

// Incidents that overlap in time, told as one.
struct Outage {
  std::vector<std::string> affected;  // Endpoints or, for a backlog, subscribers.
  bool is_backlog = false;
  core::Time from{}, until{};
  bool is_over = false;
  std::string command{};  // The last one before it began.
};
// In order of time.
std::vector<Outage> outages_of(const Outcome& stretch, core::Time now);

struct Summary {
  // "100 % of checkout requests failed for 12 s, from 8.0 s to 20.0 s, after `delay payment 400ms`."
  std::string verdict;
  std::vector<std::string> details{};  // Whole sentences.
  // The detail which says that no node has noticed a loss. A check of what clients saw may know better.
  std::optional<std::size_t> all_clear{};
  Health health{};
  core::Time worst{};  // When Account::recent() looks worst; the end, if nothing went wrong.
};
Summary summarize(const Account& account, core::Time from = {},
                  core::Time until = core::Time::max());

// `reads`, `checkout requests`
std::string requests_noun(const std::string& endpoint);
// Never rounded to 0 or 100 unless it is exactly that.
std::string whole_percent(double share);

}  // namespace outcome
