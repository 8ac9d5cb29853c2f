// Compares two settings of a lab, each run with many seeds by `faultline sweep`, to find differences beyond seed-to-seed noise.
// Runs are paired by seed (same randomness, different setting), so that the variation between seeds cancels out.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labs/analysis/compare/student.h"
#include "labs/analysis/sweep/folder.h"

namespace compare {

// One cell of a sweep: its settings, and each seed's figures.
struct Point {
  std::string name;  // "/tmp/s#2"
  std::string program, lab;
  std::vector<std::string> settings;
  std::map<std::uint64_t, std::map<std::string, double>> seeds;  // By seed, then by the figure's name.
};
// The cells at a path: all cells of a sweep's folder or result file, or a single one as `FOLDER#2`. Throws sweep::BadSweep.
std::vector<Point> points_of(const std::string& path);

enum class Verdict : std::uint8_t { none, better, worse, higher, lower };
constexpr auto names(Verdict) {
  return std::array<std::string_view, 5>{"no significant difference with these seeds", "better", "worse", "higher", "lower"};
}

// How one figure differs between the second point and the first.
struct Effect {
  std::string name;
  std::size_t pairs = 0;       // Seeds that have it in both.
  double mean = 0, other = 0;  // Each point's mean over those seeds.
  MeanInterval difference;     // Other minus baseline, pair by pair: the paired t interval.
  Verdict verdict{};
};
struct Effects {
  std::size_t seeds = 0;    // Seeds that both have.
  std::vector<Effect> all;  // For every figure with at least two pairs, sorted by name.
};
// Throws sweep::BadSweep if they are from different labs, or have fewer than two seeds in common.
Effects effects_of(const Point& baseline, const Point& other);

}  // namespace compare
