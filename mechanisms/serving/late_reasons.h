// A callee that waits in vain for another can say so only after its caller's own timeout. Its last such reply
// explains the next timeouts of the same endpoint.
#pragma once
#include <cstdint>
#include <map>
#include <string>

#include "mechanisms/core/time.h"

namespace serving {

class LateReasons {
 public:
  // Returns the reason for that timeout, unless the last one is older than `max_age`.
  std::string on_timeout(std::uint64_t attempt, const std::string& endpoint, core::Time now,
                         core::Duration max_age) {
    if (unanswered_.size() == kRemembered) unanswered_.erase(unanswered_.begin());
    unanswered_[attempt] = endpoint;
    const auto last = reasons_.find(endpoint);
    return last != reasons_.end() && now - last->second.at < max_age ? last->second.text : "";
  }

  void on_late_failure(std::uint64_t attempt, std::string reason, core::Time now) {
    const auto endpoint = unanswered_.extract(attempt);
    if (endpoint.empty()) return;
    if (reasons_.size() == kRemembered) reasons_.clear();
    reasons_[endpoint.mapped()] = {std::move(reason), now};
  }

  friend bool operator==(const LateReasons&, const LateReasons&) = default;

 private:
  static constexpr std::size_t kRemembered = 256;

  struct Reason {
    std::string text;
    core::Time at{};
    friend bool operator==(const Reason&, const Reason&) = default;
  };

  std::map<std::uint64_t, std::string> unanswered_;  // The endpoint of each attempt.
  std::map<std::string, Reason> reasons_;            // By endpoint.
};

}  // namespace serving
