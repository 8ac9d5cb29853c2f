// What users saw in a run, as the few figures by which runs are judged.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/outcome/account.h"
#include "labs/engine/record/recording.h"
#include "labs/guide/lab.h"

namespace compare {

// The unit of a promise: 1 if it was kept, and 0 if it was broken.
inline constexpr std::string_view kKept = "kept";

inline constexpr double kAnyCount =
    0.5;  // The noise of a figure in which every single case counts.

struct UserFigure {
  enum class Topic : std::uint8_t { other, failures, unanswered, latency, throughput };

  std::string name;    // "Checkout: failed"
  std::string unit;    // `percent`, `ms`, `/s`, kKept, or empty for a count.
  std::string clause;  // With `@` for its value: "@ of checkout requests failed".
  double value = 0;
  double noise = 0;  // A smaller difference is not worth a word.
  bool is_higher_better = false;
  bool is_detail = false;  // It is about one endpoint or one subscriber.
  Topic topic{};
  std::string why{};  // A promise was broken.
};

// The gravest first.
std::vector<UserFigure> user_figures(const outcome::Account& account, core::Time from,
                                     core::Time until);
// Of the promises that the lab is about. One that cannot be decided within seconds has the value NaN.
std::vector<UserFigure> promise_figures(const record::Recording& run, const guide::Lab& lab,
                                        core::Time until);

// "7.6 %", "260 ms", "1,204/s", "31 entries".
std::string text_with_unit(double value, std::string_view unit);
bool differ_noticeably(double a, double b, double noise);

}  // namespace compare
