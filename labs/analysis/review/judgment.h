// A verdict, with what a search for a fix needs to know about it.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/examination.h"

namespace review {

struct Judgment {
  Verdict verdict{};
  Causes causes{};
  double shortfall = 0;  // How far it is from being met. Only for comparing two of one topic.
  std::size_t disasters_survived = 0;  // Of those that it must, from the smallest.
  std::optional<LoadPoint> timed{};    // For latency: the run whose figure it quotes.
};

inline constexpr double kFarOff = 1e9;  // The shortfall of a system that fails without any fault.

Verdict verdict_of(Status status, std::string figure, std::string sentence, Evidence run);
// Unless the doubt is empty, the verdict is then "not measured", and shows the run that has raised it.
void add_doubt(Verdict& verdict, const Doubt& doubt);
Judgment missed_for(Causes causes, std::string figure, double shortfall);
Judgment missed_for(const BlindSpot& spot, Weakness::Type type, const Evidence& run);
// No fault is tried, and no remedy: that for the load comes first.
Judgment judge_without_baseline(Examination& examination);

// A saturated node does not show how much more it needs, but the same node under less load does.
Cause overload_at(Examination& examination, const LoadResult& load);

}  // namespace review
