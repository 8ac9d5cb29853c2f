// The retry budget: limits how many retries a client adds to its normal requests. Occasional
// retries are harmless, but when a service is down, retrying every call multiplies its load at the
// worst time and keeps it down.
// `share` is Finagle's RetryBudget (Twitter, Finagle user's guide, "Retries"), which Envoy's
// retry_budget follows: a share of recent requests, plus a floor for low-traffic clients.
// `tokens` is gRPC's retry throttling (gRFC A6, "Throttling Retry Attempts and Hedged RPCs").
//
// Guarantees
//   1. share: over a window, retries <= share * requests + floor * seconds.
//   2. tokens: no retry while at most half of the tokens are left. A failure takes one, a success
//      gives back token_ratio.
#pragma once
#include <array>
#include <cstdint>

#include "mechanisms/core/settings.h"
#include "mechanisms/resilience/sliding_sum.h"

namespace resilience {

enum class BudgetType : std::uint8_t { none, share, tokens };
constexpr auto names(BudgetType) {
  return std::array<std::string_view, 3>{"none", "share", "tokens"};
}

class RetryBudget {
 public:
  struct Settings {
    BudgetType budget = BudgetType::share;
    double share = 20;
    double min_retries = 10;
    core::Duration window = std::chrono::seconds(10);
    double tokens = 10;
    double token_ratio = 0.1;
    FIELDS(Settings, budget, share, min_retries, window, tokens, token_ratio)
    static constexpr auto kDeclared = std::array{
        core::Setting{
            "budget", "", "", "",
            "What limits retries: nothing, a share of requests, or tokens consumed by failures."},
        core::Setting{"share", "0", "1000", "percent", "Retries allowed per 100 requests."},
        core::Setting{"min_retries", "0", "1000000", "/s",
                      "Extra retries allowed per second, for low-traffic callers."},
        // The extra retries of a whole window are there from the start.
        core::as_reserve(core::Setting{"window", "10ms", "1h", "",
                                       "Time window for counting requests and retries."}),
        core::as_reserve(
            core::Setting{"tokens", "1", "1000", "tokens",
                          "Maximum tokens; a retry requires half of them to be left."}),
        core::Setting{"token_ratio", "0", "1000", "tokens",
                      "Tokens refunded per success; each failure costs one."}};
  };

  explicit RetryBudget(const Settings&);

  void on_request(core::Time now);  // A call's first attempt.
  void on_success();
  void on_failure();               // For any attempt.
  bool try_retry(core::Time now);  // Returns true, and counts the retry, if it is allowed.
  // How many more retries are allowed now; a billion if there is no budget.
  double available_retries(core::Time now);
  std::uint64_t retries_granted() const { return given_; }  // Retries, ever.

  friend bool operator==(const RetryBudget&, const RetryBudget&) = default;

 private:
  struct RequestCounts {
    std::int64_t requests = 0, retries = 0;
    RequestCounts& operator+=(const RequestCounts& more) {
      requests += more.requests;
      retries += more.retries;
      return *this;
    }
    RequestCounts& operator-=(const RequestCounts& less) {
      requests -= less.requests;
      retries -= less.retries;
      return *this;
    }
    friend bool operator==(const RequestCounts&, const RequestCounts&) = default;
  };

  Settings settings_;
  SlidingSum<RequestCounts> recent_;
  double tokens_;
  std::uint64_t given_ = 0;
};

}  // namespace resilience
