// What a review must say about a design in designs/.
#pragma once
#include "tests/labs/analysis/review/designs.h"

namespace review {

struct KnownDesign {
  std::string file, missed, cause;  // A sound design has no cause.
  friend void PrintTo(const KnownDesign& known, std::ostream* out) {
    *out << strings::replace_all(known.file, "-", "_");
  }
};

inline void expect_known_verdict(const KnownDesign& known) {
  const auto& [file, expected, cause] = known;
  const Report report = quick_review(design_in(file));
  std::vector<std::string> missed;
  for (const Verdict& verdict : report.verdicts)
    if (verdict.status == Status::missed) missed.push_back(core::text(verdict.topic));
  EXPECT_EQ(strings::join(missed, " "), expected) << summary_of(report);
  EXPECT_EQ(report.passes(), cause.empty()) << summary_of(report);
  EXPECT_TRUE(program::has(summary_of(report), cause)) << summary_of(report);
  EXPECT_FALSE(report.verdicts.front().figure == "fails in a long run" &&
               std::ranges::all_of(report.load.curve, &LoadPoint::holds));
}

}  // namespace review
