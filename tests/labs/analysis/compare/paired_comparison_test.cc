// Points of sweeps compared seed by seed.
#include "labs/analysis/compare/paired_comparison.h"

#include "labs/analysis/sweep/sweep.h"
#include "tests/labs/analysis/compare/recipes.h"
#include "tests/labs/engine/record/made_run.h"

namespace compare {
namespace {

void swept(const std::string& folder, std::uint64_t first, std::uint64_t last,
           const std::string& values) {
  const guide::Lab lab = catalog::load_lab("raft-elections");
  sweep::Grid grid;
  grid.program = "faultline test";
  grid.lab = lab.name;
  grid.lab_text = lab.text;
  grid.first_seed = first;
  grid.last_seed = last;
  grid.axes.push_back(sweep::parse_axis("raft.election_timeout=" + values));
  const sweep::PreparedSweep prepared(grid, lab);
  sweep::ResultsFolder where(folder, grid, {});
  sweep::Options options;
  options.keep = sweep::KeepPolicy::none;
  ASSERT_TRUE(sweep::run_sweep(prepared, where, options));
}

const FigureEffect& effect(const PairedEffects& effects, const std::string& name) {
  for (const auto& item : effects.all)
    if (item.name == name) return item;
  static const FigureEffect none;
  ADD_FAILURE() << "there is no " << name;
  return none;
}

std::string why_no(const std::function<void()>& ask) {
  try {
    ask();
  } catch (const sweep::BadSweep& bad) {
    return bad.what();
  }
  return "it was answered";
}

TEST(Seeds, AWorseSettingIsFoundWorseAndAnEqualOneEqual) {
  const record::Folder folder;
  swept(folder / "s", 1, 12, "150ms..300ms,150ms..152ms");
  const auto points = load_sweep_points(folder / "s");
  ASSERT_EQ(points.size(), 2u);
  EXPECT_EQ(points[1].settings, std::vector<std::string>{"raft.election_timeout=150ms..152ms"});
  const PairedEffects effects = compare_paired(points[0], points[1]);
  EXPECT_EQ(effects.seeds, 12u);
  const FigureEffect& elections = effect(effects, "consensus_elections_started_total");
  EXPECT_EQ(elections.verdict, Verdict::worse);
  EXPECT_EQ(elections.pairs, 12u);
  // By hand, from the result file's own numbers.
  double mean = 0;
  for (const auto& [seed, figures] : points[0].seeds)
    mean += (points[1].seeds.at(seed).at(elections.name) - figures.at(elections.name)) / 12;
  EXPECT_NEAR(elections.difference.mean, mean, 1e-9);
  EXPECT_GT(elections.difference.low, 0);
  EXPECT_EQ(effect(compare_paired(points[1], points[0]), elections.name).verdict, Verdict::better);
  for (const auto& same : compare_paired(points[0], points[0]).all)
    EXPECT_EQ(same.verdict, Verdict::none) << same.name;
}

TEST(Seeds, AFolderItsResultFileAndOneOfItsCellsAreNamedByTheirPaths) {
  const record::Folder folder;
  swept(folder / "s", 1, 2, "150ms..300ms,150ms..200ms");
  EXPECT_EQ(load_sweep_points(folder / "s/results.jsonl").size(), 2u);
  const auto second = load_sweep_points(folder / "s#2");
  ASSERT_EQ(second.size(), 1u);
  EXPECT_EQ(second[0].settings, std::vector<std::string>{"raft.election_timeout=150ms..200ms"});
  EXPECT_NE(why_no([&] { load_sweep_points(folder / "s#3"); }).find("has 2 cells"),
            std::string::npos);
  EXPECT_NE(why_no([&] { load_sweep_points(folder / "s#0"); }).find("has 2 cells"),
            std::string::npos);
  EXPECT_NE(why_no([&] { load_sweep_points(folder / "none"); }), "it was answered");
}

TEST(Seeds, WithoutCommonSeedsThereIsNoVerdict) {
  const record::Folder folder;
  swept(folder / "a", 1, 3, "150ms..300ms");
  swept(folder / "b", 3, 5, "150ms..300ms");
  const std::string why = why_no([&] {
    compare_paired(load_sweep_points(folder / "a")[0], load_sweep_points(folder / "b")[0]);
  });
  EXPECT_NE(why.find("1 seeds in common"), std::string::npos) << why;
  EXPECT_NE(why.find("seeds 3..5"), std::string::npos) << why;
}

// Two points whose per-seed values differ by a random draw, with no effect or a known one.
PairedEffects made_up(std::uint64_t trial, std::size_t seeds, double effect_size) {
  SweepPoint a, b;
  a.name = "a";
  b.name = "b";
  a.lab = b.lab = "lab";
  core::Rng rng(core::derive_seed(trial, "made up"));
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const double of_seed = 100 * rng.uniform01();
    const double noise_a = rng.uniform01();
    const double noise_b = rng.uniform01();
    a.seeds[seed]["client_latency_ms p99"] = of_seed + noise_a;
    b.seeds[seed]["client_latency_ms p99"] = of_seed + noise_b + effect_size;
  }
  return compare_paired(a, b);
}

TEST(Seeds, WhereThereIsNoEffectOneVerdictInTwentyIsWrong) {
  int wrong = 0;
  for (std::uint64_t trial = 0; trial < 1000; ++trial)
    wrong += made_up(trial, 12, 0).all[0].verdict != Verdict::none ? 1 : 0;
  EXPECT_NEAR(wrong, 50, 21) << "three standard deviations of 1,000 draws at 5 %";
}

TEST(Seeds, PairsFindWhatTheSpreadOfSeedsWouldHide) {
  // The seeds spread over 100 ms and the effect is 1 ms. Unpaired, twelve seeds could never show
  // it.
  int found = 0;
  for (std::uint64_t trial = 0; trial < 100; ++trial)
    found += made_up(trial, 12, 1).all[0].verdict == Verdict::worse ? 1 : 0;
  EXPECT_GE(found, 99);
}

TEST(Seeds, AFewEqualDifferencesShowNothing) {
  SweepPoint a, b;
  a.lab = b.lab = "lab";
  const auto verdict = [&](std::uint64_t seeds) {
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      a.seeds[seed]["crashes"] = 1;
      b.seeds[seed]["crashes"] = 0;
    }
    return compare_paired(a, b).all[0].verdict;
  };
  EXPECT_EQ(verdict(5), Verdict::none);
  EXPECT_EQ(verdict(6), Verdict::better);
}

}  // namespace
}  // namespace compare
