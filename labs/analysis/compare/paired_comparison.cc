#include "labs/analysis/compare/paired_comparison.h"

#include <filesystem>

#include "labs/analysis/compare/preferred_direction.h"
#include "mechanisms/core/text.h"

namespace compare {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kResultFile = "results.jsonl";
// 1 or 0 per run, so the mean is the share.
constexpr const char* kPassed = "runs that passed";

std::string describe_point(const SweepPoint& point) {
  std::string text = point.name;
  for (const auto& setting : point.settings) text += " " + setting;
  return text;
}

std::string seed_range_text(const SweepPoint& point) {
  if (point.seeds.empty()) return point.name + " has no runs";
  return point.name + " has seeds " + std::to_string(point.seeds.begin()->first) + ".." +
         std::to_string(point.seeds.rbegin()->first);
}

// Six coins all landing on the same side is rarer than 1 in 20; fewer equal differences prove
// nothing (the sign test).
constexpr std::size_t kFewestEqual = 6;

Verdict verdict_of(const std::string& figure, const MeanInterval& difference, std::size_t pairs) {
  const bool above = difference.low > 0, below = difference.high < 0;
  if (!above && !below) return Verdict::none;
  if (difference.low == difference.high && pairs < kFewestEqual) return Verdict::none;
  const core::BetterDirection better =
      figure == kPassed ? core::BetterDirection::higher : preferred_direction(figure);
  switch (improvement_sign(better, 0, difference.mean)) {
    case 1:
      return Verdict::better;
    case -1:
      return Verdict::worse;
    default:
      return above ? Verdict::higher : Verdict::lower;
  }
}

}  // namespace

std::vector<SweepPoint> load_sweep_points(const std::string& path) {
  std::string folder = path;
  std::uint64_t only = 0;
  if (const auto mark = path.rfind('#');
      mark != std::string::npos && core::parse(path.substr(mark + 1), only))
    folder.resize(mark);
  if (fs::path(folder).filename() == kResultFile)
    folder = fs::path(folder).parent_path().empty() ? "." : fs::path(folder).parent_path().string();
  while (folder.size() > 1 && folder.ends_with('/')) folder.pop_back();
  const sweep::SweepResults stored = sweep::read_sweep_results(folder);
  if (only > stored.grid.cell_count() ||
      (only == 0 && folder.size() < path.size() && path[folder.size()] == '#'))
    throw sweep::BadSweep(folder + " has " + std::to_string(stored.grid.cell_count()) +
                          " cells, numbered from 1");
  std::vector<SweepPoint> points;
  for (std::uint64_t cell = 0; cell < stored.grid.cell_count(); ++cell) {
    SweepPoint& point = points.emplace_back();
    point.name = folder + (stored.grid.cell_count() > 1 ? "#" + std::to_string(cell + 1) : "");
    point.program = stored.grid.program;
    point.lab = stored.grid.lab;
    point.settings = stored.grid.settings_of(cell);
  }
  for (const auto& [run, line] : stored.lines) {
    const sweep::RunOutcome outcome = sweep::parse_result_line(stored.grid, line);
    auto& figures = points[stored.grid.cell_of(run)].seeds[stored.grid.seed_of(run)];
    figures[kPassed] = outcome.passed() ? 1 : 0;
    for (const auto& figure : outcome.figures) figures[figure.name] = figure.value;
  }
  if (only > 0) return {points[only - 1]};
  return points;
}

PairedEffects compare_paired(const SweepPoint& baseline, const SweepPoint& other) {
  if (baseline.lab != other.lab)
    throw sweep::BadSweep(describe_point(baseline) + " is a sweep of the lab " + baseline.lab +
                          ", " + describe_point(other) + " of " + other.lab);
  std::map<std::string, std::vector<std::pair<double, double>>> pairs;
  PairedEffects effects;
  for (const auto& [seed, figures] : baseline.seeds) {
    const auto same = other.seeds.find(seed);
    if (same == other.seeds.end()) continue;
    ++effects.seeds;
    for (const auto& [name, value] : figures)
      if (const auto its = same->second.find(name); its != same->second.end())
        pairs[name].emplace_back(value, its->second);
  }
  if (effects.seeds < 2)
    throw sweep::BadSweep(
        "they have " + std::to_string(effects.seeds) +
        " seeds in common, but at least two are needed: " + seed_range_text(baseline) + ", " +
        seed_range_text(other) + ". Sweep both with the same seeds");
  for (const auto& [name, both] : pairs) {
    if (both.size() < 2) continue;
    FigureEffect effect{name, both.size(), 0, 0, {}, {}};
    std::vector<double> differences;
    for (const auto& [one, two] : both) {
      effect.mean += one / static_cast<double>(both.size());
      effect.other += two / static_cast<double>(both.size());
      differences.push_back(two - one);
    }
    effect.difference = mean_confidence_interval(differences);
    effect.verdict = verdict_of(name, effect.difference, both.size());
    effects.all.push_back(std::move(effect));
  }
  return effects;
}

}  // namespace compare
