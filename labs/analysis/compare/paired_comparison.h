// Compares two settings of a lab, each run with many seeds by `faultline sweep`, to find
// differences beyond seed-to-seed noise. Runs are paired by seed (same randomness, different
// setting), so that the variation between seeds cancels out.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labs/analysis/compare/student_t.h"
#include "labs/analysis/sweep/results_folder.h"

namespace compare {

// One cell of a sweep: its settings, and each seed's figures.
struct SweepPoint {
  std::string name;  // "/tmp/s#2"
  std::string program, lab;
  std::vector<std::string> settings;
  // By seed, then by the figure's name.
  std::map<std::uint64_t, std::map<std::string, double>> seeds;
};
// The cells at a path: all cells of a sweep's folder or result file, or a single one as `FOLDER#2`.
// Throws sweep::BadSweep.
std::vector<SweepPoint> load_sweep_points(const std::string& path);

enum class Verdict : std::uint8_t { none, better, worse, higher, lower };
constexpr auto names(Verdict) {
  return std::array<std::string_view, 5>{"no significant difference with these seeds", "better",
                                         "worse", "higher", "lower"};
}

// How one figure differs between the second point and the first.
struct FigureEffect {
  std::string name;
  std::size_t pairs = 0;       // Seeds that have it in both.
  double mean = 0, other = 0;  // Each point's mean over those seeds.
  MeanInterval difference;     // Other minus baseline, pair by pair: the paired t interval.
  Verdict verdict{};
};
struct PairedEffects {
  std::size_t seeds = 0;          // Seeds that both have.
  std::vector<FigureEffect> all;  // For every figure with at least two pairs, sorted by name.
};
// Throws sweep::BadSweep if they are from different labs, or have fewer than two seeds in common.
PairedEffects compare_paired(const SweepPoint& baseline, const SweepPoint& other);

}  // namespace compare
