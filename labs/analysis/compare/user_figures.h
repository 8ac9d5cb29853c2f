// What users saw in a run, as the few figures by which runs are judged.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/outcome/account.h"

namespace compare {

struct UserFigure {
  std::string name;    // "Checkout: failed"
  std::string unit;    // `percent`, `ms`, `/s`, or empty for a count.
  std::string clause;  // With `@` for its value: "@ of checkout requests failed".
  double value = 0;
  double noise = 0;  // A smaller difference is not worth a word.
  bool is_higher_better = false;
  bool is_detail = false;  // It is about one endpoint or one subscriber.
};

// The gravest first.
std::vector<UserFigure> user_figures(const outcome::Account& account, core::Time from,
                                     core::Time until);

// "7.6 %", "260 ms", "1,204/s", "31 entries".
std::string text_with_unit(double value, std::string_view unit);
bool differ_noticeably(double a, double b, double noise);

}  // namespace compare
