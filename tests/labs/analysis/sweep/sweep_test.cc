// A grid of settings times seeds: what is run, what ends up in the folder, and that the result does
// not depend on the number of threads, on interruptions, or on sharding.
#include "labs/analysis/sweep/sweep.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

#include "labs/analysis/sweep/summary.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"

namespace sweep {
namespace {

namespace fs = std::filesystem;

// Passes if the first election produces a leader. That holds for some seeds, and for more when the
// timeouts are far apart.
constexpr const char* kOneElection = R"(# One election

```lab
limit = "1s"
```

```system
[link]
delay = "5ms"
[[group]]
name = "servers"
kind = "raft"
count = 5
```

## The first candidate wins

```until
count(leader) == 1
gained(consensus_elections_started_total) <= 1
```
)";

PreparedSweep one_election(std::uint64_t seeds = 12) {
  Grid grid;
  grid.program = "faultline of a test";
  grid.lab = "one-election";
  grid.lab_text = kOneElection;
  grid.first_seed = 3;
  grid.last_seed = 2 + seeds;
  grid.axes = {parse_axis("raft.election_timeout=150ms..155ms,150ms..300ms"),
               parse_axis("raft.pre_vote=on,off")};
  return {grid, guide::read_lab(grid.lab, grid.lab_text, catalog::kind_resolver())};
}

class SweepFolder : public ::testing::Test {
 protected:
  SweepFolder() : root_(record::make_scratch_folder()) {}
  ~SweepFolder() override { fs::remove_all(root_); }
  std::string operator/(const std::string& name) const { return root_ + "/" + name; }

  std::string content(const std::string& name) const {
    std::ifstream in(root_ + "/" + name, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  void write(const std::string& name, const std::string& text) const {
    std::ofstream(root_ + "/" + name, std::ios::binary) << text;
  }
  // Runs the whole sweep, or one shard, into a folder. Returns true if it finished.
  bool sweep_into(const std::string& name, const PreparedSweep& sweep, Options options = {},
                  Shard shard = {}) const {
    ResultsFolder folder(root_ + "/" + name, sweep.grid, shard);
    return run_sweep(sweep, folder, options);
  }
  static Options with(unsigned jobs, KeepPolicy keep) {
    Options options;
    options.jobs = jobs;
    options.keep = keep;
    return options;
  }

  std::string root_;
};

// The message of the exception that it throws.
template <class Error = BadSweep, class Does>
std::string why(const Does& does) {
  try {
    does();
  } catch (const Error& error) {
    return error.what();
  }
  return "nothing was thrown";
}

bool holds(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

TEST(SweepGrid, ValuesHaveCommasBetweenThemAndDotsWithinThem) {
  EXPECT_EQ(parse_axis("raft.election_timeout=150ms..155ms,150ms..300ms"),
            (Axis{"raft.election_timeout", {"150ms..155ms", "150ms..300ms"}}));
  EXPECT_EQ(parse_axis("x.list=a\\,b,c"), (Axis{"x.list", {"a,b", "c"}}));
  EXPECT_EQ(parse_axis("link.delay=5ms,pareto(1ms,2.5)"),
            (Axis{"link.delay", {"5ms", "pareto(1ms,2.5)"}}));
  EXPECT_EQ(parse_axis("x.list=a\\b,"), (Axis{"x.list", {"a\\b", ""}}));
  EXPECT_TRUE(holds(why([] { parse_axis("raft.pre_vote"); }), "KIND.SETTING=VALUE,VALUE"));
}

TEST(SweepGrid, EveryCombinationOfValuesRunsWithEverySeed) {
  Grid grid;
  grid.first_seed = 5;
  grid.last_seed = 7;
  grid.axes = {{"a.b", {"1", "2"}}, {"c.d", {"x", "y", "z"}}};
  EXPECT_EQ(grid.run_count(), 18u);
  EXPECT_EQ(grid.settings_of(0), (std::vector<std::string>{"a.b=1", "c.d=x"}));
  EXPECT_EQ(grid.settings_of(1), (std::vector<std::string>{"a.b=1", "c.d=y"}));
  EXPECT_EQ(grid.settings_of(5), (std::vector<std::string>{"a.b=2", "c.d=z"}));
  EXPECT_EQ(grid.cell_of(17), 5u);
  EXPECT_EQ(grid.seed_of(17), 7u);
  EXPECT_EQ(grid.seed_of(3), 5u);
}

TEST(SweepGrid, ItsTextRoundTrips) {
  const Grid grid = one_election().grid;
  Grid back;
  Shard shard;
  parse_grid_json(grid_json(grid, {2, 5}), back, shard);
  EXPECT_EQ(back, grid);
  EXPECT_EQ(shard, (Shard{2, 5}));
  for (const char* bad : {"", "[]", "{\"faultline_sweep\":1}", "{\"faultline_sweep\":9}"})
    EXPECT_THROW(parse_grid_json(bad, back, shard), BadSweep) << bad;
}

TEST(SweepGrid, AnInvalidSweepIsRejectedWithAReason) {
  const auto refused = [](const std::vector<std::string>& settings, std::uint64_t last_seed = 3) {
    Grid grid;
    grid.last_seed = last_seed;
    for (const auto& setting : settings) grid.axes.push_back(parse_axis(setting));
    return why([&] { PreparedSweep(grid, one_election().lab); });
  };
  EXPECT_TRUE(holds(refused({"raft.hartbeat=9ms"}), "did you mean `heartbeat`?"));
  EXPECT_TRUE(holds(refused({"raft.heartbeat=20ms,99h"}), "raft.heartbeat=99h: heartbeat takes"));
  EXPECT_TRUE(holds(refused({"raft.heartbeat=20ms", "raft.heartbeat=30ms"}), "given twice"));
  EXPECT_TRUE(holds(refused({"raft.heartbeat=20ms,20ms"}), "`20ms` twice"));
  EXPECT_TRUE(holds(refused({}, 2'000'000), "at most 1000000 runs"));
  EXPECT_TRUE(holds(refused({}, ~std::uint64_t{0}), "at most 1000000 runs"));
  for (const char* shard : {"0/4", "5/4", "4", "a/b", "/"})
    EXPECT_TRUE(holds(why([&] { parse_shard(shard); }), "such as 2/4")) << shard;
}

TEST(SweepSummary, WilsonsIntervalMatchesPublishedValues) {
  // Newcombe (1998), table I: 81 of 263, 15 of 148, 0 of 20, 1 of 29.
  const auto expect = [](std::uint64_t hits, std::uint64_t all, double low, double high) {
    const ConfidenceInterval interval = wilson_interval(hits, all);
    EXPECT_NEAR(interval.low, low, 0.00005) << hits << " of " << all;
    EXPECT_NEAR(interval.high, high, 0.00005) << hits << " of " << all;
  };
  expect(81, 263, 0.2553, 0.3662);
  expect(15, 148, 0.0624, 0.1605);
  expect(0, 20, 0, 0.1611);
  expect(1, 29, 0.0061, 0.1718);
  expect(20, 20, 1 - 0.1611, 1);
}

TEST(SweepSummary, TheFiguresComeFromTheConditionsOrAreNamed) {
  const guide::Lab lab = one_election().lab;
  EXPECT_EQ(select_figures("", lab),
            (std::vector<std::string>{"consensus_elections_started_total"}));
  EXPECT_EQ(select_figures("operations ok,length", lab),
            (std::vector<std::string>{"operations ok", "length"}));
  EXPECT_TRUE(holds(why([&] { select_figures("lenght", lab); }), "did you mean `length`?"));
  EXPECT_TRUE(holds(why([&] {
                      select_figures("", one_election().lab);
                      select_figures(",", lab);
                    }),
                    "has a metric ``"));
}

TEST_F(SweepFolder, EachLineMatchesASingleRun) {
  const PreparedSweep sweep = one_election();
  ASSERT_TRUE(sweep_into("a", sweep, with(2, KeepPolicy::none)));
  const SweepResults stored = read_sweep_results(*this / "a");
  ASSERT_EQ(stored.lines.size(), 48u);
  std::size_t passed = 0;
  for (const auto& [run, line] : stored.lines) {
    const RunOutcome outcome = parse_result_line(stored.grid, line);
    guide::Lab lab = sweep.lab;
    guide::apply_settings(lab.system, sweep.grid.settings_of(sweep.grid.cell_of(run)));
    world::SimulatedWorld world(lab.system, sweep.grid.seed_of(run));
    guide::LabState facts(world.nodes());
    world.add_listener(&facts);
    const guide::LabResult result = guide::run_lab(lab, world, facts, {});
    EXPECT_EQ(outcome.passed(), result.passed()) << line;
    EXPECT_EQ(outcome.length, world.now() - core::kStart) << line;
    std::map<std::string, double> figures;
    for (const auto& figure : outcome.figures) figures[figure.name] = figure.value;
    EXPECT_EQ(figures["events"], static_cast<double>(world.event_count()));
    EXPECT_EQ(figures["consensus_elections_started_total"],
              facts.counter_increase("consensus_elections_started_total"))
        << line;
    passed += result.passed() ? 1 : 0;
  }
  EXPECT_GT(passed, 0u);
  EXPECT_LT(passed, 48u);
}

TEST_F(SweepFolder, TheNumberOfNodesIsAnAxisLikeAnyOther) {
  PreparedSweep base = one_election(1);
  base.grid.axes = {parse_axis("servers.count=1,3,7")};
  ASSERT_TRUE(sweep_into("a", PreparedSweep(base.grid, base.lab), with(1, KeepPolicy::all)));
  std::multiset<std::size_t> nodes;
  for (const auto& entry : fs::recursive_directory_iterator(*this / "a"))
    if (entry.path().extension() == ".run")
      nodes.insert(record::open_run(entry.path())->header().nodes.size());
  EXPECT_EQ(nodes, (std::multiset<std::size_t>{1, 3, 7}));
}

TEST_F(SweepFolder, OneThreadAndThreeLeaveTheSameBytes) {
  const PreparedSweep sweep = one_election();
  ASSERT_TRUE(sweep_into("one", sweep, with(1, KeepPolicy::none)));
  ASSERT_TRUE(sweep_into("three", sweep, with(3, KeepPolicy::none)));
  EXPECT_EQ(content("one/results.jsonl"), content("three/results.jsonl"));
  EXPECT_EQ(content("one/sweep.json"), content("three/sweep.json"));
  EXPECT_FALSE(content("one/results.jsonl").empty());
}

TEST_F(SweepFolder, AStoppedSweepResumesAndDropsATornLine) {
  const PreparedSweep sweep = one_election();
  ASSERT_TRUE(sweep_into("whole", sweep, with(1, KeepPolicy::none)));
  Options stops = with(2, KeepPolicy::none);
  std::atomic<bool> enough{false};
  stops.go_on = [&] { return !enough; };
  stops.told = [&](const Progress& progress) { enough = progress.done >= 7; };
  EXPECT_FALSE(sweep_into("parts", sweep, stops));
  const std::string half = content("parts/results.jsonl");
  const auto done = static_cast<std::size_t>(std::count(half.begin(), half.end(), '\n'));
  EXPECT_GE(done, 7u);
  EXPECT_LT(done, 48u);
  write("parts/results.jsonl", half + R"({"cell":4,"seed":14,"set)");
  std::size_t now = 0;
  Options goes_on = with(2, KeepPolicy::none);
  goes_on.told = [&](const Progress&) { ++now; };
  EXPECT_TRUE(sweep_into("parts", sweep, goes_on));
  EXPECT_EQ(now, 48u - done);
  EXPECT_EQ(content("parts/results.jsonl"), content("whole/results.jsonl"));
}

TEST_F(SweepFolder, ResumingDeletesOnlyItsOwnUnfinishedRuns) {
  const PreparedSweep sweep = one_election(1);
  ASSERT_TRUE(sweep_into("a", sweep, with(1, KeepPolicy::none)));
  fs::create_directory(*this / "a/runs");
  const std::vector<std::string> unfinished{"a/runs/1-3.run.part", "a/runs/4-3.run.part-wal"};
  const std::vector<std::string> foreign{"a/latency.partition.csv", "a/results.jsonl.part",
                                         "a/runs/notes.part",       "a/runs/1-3.run.part2",
                                         "a/runs/1-4.run.part",     "a/runs/5-3.run.part",
                                         "a/runs/01-3.run.part"};
  for (const auto& name : unfinished) write(name, "torn");
  for (const auto& name : foreign) write(name, "mine");
  EXPECT_THROW(sweep_into("a", one_election(2)), BadSweep);
  for (const auto& name : unfinished) EXPECT_EQ(content(name), "torn") << name;
  ASSERT_TRUE(sweep_into("a", sweep, with(1, KeepPolicy::none)));
  for (const auto& name : unfinished) EXPECT_FALSE(fs::exists(*this / name)) << name;
  for (const auto& name : foreign) EXPECT_EQ(content(name), "mine") << name;
}

TEST_F(SweepFolder, ResumingFollowsNoLink) {
  const PreparedSweep sweep = one_election(1);
  ASSERT_TRUE(sweep_into("a", sweep, with(1, KeepPolicy::none)));
  fs::create_directory(*this / "mine");
  write("mine/1-3.run.part", "mine");
  fs::create_symlink(*this / "mine", *this / "a/runs");
  EXPECT_THROW(sweep_into("a", sweep), record::StoreError);
  fs::remove(*this / "a/runs");
  fs::remove(*this / "a/results.jsonl");
  fs::create_symlink(*this / "mine/1-3.run.part", *this / "a/results.jsonl");
  EXPECT_THROW(sweep_into("a", sweep), record::StoreError);
  EXPECT_EQ(content("mine/1-3.run.part"), "mine");
}

TEST_F(SweepFolder, ResumingAcceptsItsOwnRunFileAndKeepsAForeignOne) {
  const PreparedSweep sweep = one_election(1);
  ASSERT_TRUE(sweep_into("a", sweep, with(1, KeepPolicy::all)));
  write("a/results.jsonl", "");
  EXPECT_TRUE(sweep_into("a", sweep, with(1, KeepPolicy::all)));
  write("a/results.jsonl", "");
  write("a/runs/1-3.run", "mine");
  EXPECT_THROW(sweep_into("a", sweep, with(1, KeepPolicy::all)), record::StoreError);
  EXPECT_EQ(content("a/runs/1-3.run"), "mine");
}

TEST_F(SweepFolder, ReplacingASweepKeepsOtherFiles) {
  ASSERT_TRUE(sweep_into("a", one_election(1), with(1, KeepPolicy::all)));
  write("a/runs/best.run", "mine");
  write("a/runs/2-3.run", "mine too");
  const ResultsFolder replaced(*this / "a", one_election(2).grid, {}, /*replace=*/true);
  EXPECT_EQ(replaced.finished_run_count(), 0u);
  EXPECT_FALSE(fs::exists(*this / "a/runs/1-3.run"));
  EXPECT_EQ(content("a/runs/best.run"), "mine");
  EXPECT_EQ(content("a/runs/2-3.run"), "mine too");
}

TEST_F(SweepFolder, AForeignLineIsReported) {
  const PreparedSweep sweep = one_election(1);
  ASSERT_TRUE(sweep_into("a", sweep, with(1, KeepPolicy::none)));
  const std::string good = content("a/results.jsonl");
  const auto refused = [&](const std::string& text) {
    write("a/results.jsonl", text);
    return why([&] { ResultsFolder(*this / "a", sweep.grid, {}); });
  };
  EXPECT_TRUE(
      holds(refused(good + "nonsense\n"), "results.jsonl, line 5: it is not a valid run result"));
  EXPECT_TRUE(
      holds(refused(good + R"({"cell":5,"seed":3})" + "\n"), "it has no cell 5 with seed 3"));
  std::string other = good.substr(0, good.find('\n') + 1);
  other.replace(other.find("\"digest\":\"") + 10, 4, "zzzz");
  EXPECT_TRUE(holds(refused(other), "its digest is not a number"));
}

TEST_F(SweepFolder, ShardsTogetherAreTheWhole) {
  const PreparedSweep sweep = one_election();
  ASSERT_TRUE(sweep_into("whole", sweep, with(1, KeepPolicy::none)));
  for (std::uint64_t part = 1; part <= 5; ++part)
    ASSERT_TRUE(
        sweep_into("part" + std::to_string(part), sweep, with(1, KeepPolicy::none), {part, 5}));
  const std::vector<std::string> some{*this / "part4", *this / "part1", *this / "part5",
                                      *this / "part1", *this / "part2"};
  const SweepResults lacking = merge_folders(some);
  const auto missed = find_missing_runs(lacking);
  ASSERT_EQ(missed.size(), 4u);
  std::uint64_t runs = 0;
  for (const auto& [cell, lacks] : missed) runs += lacks;
  EXPECT_EQ(runs, 10u);  // Every fifth of 48, starting with the third.
  auto all = some;
  all.push_back(*this / "part3");
  const SweepResults stored = merge_folders(all);
  EXPECT_TRUE(find_missing_runs(stored).empty());
  ResultsFolder(*this / "merged", stored.grid, {}).finish(stored.lines);
  EXPECT_EQ(content("merged/results.jsonl"), content("whole/results.jsonl"));
  EXPECT_EQ(content("merged/sweep.json"), content("whole/sweep.json"));
}

TEST_F(SweepFolder, ShardsOfDifferentSweepsAreNotMerged) {
  const PreparedSweep prepared_sweep = one_election(2), other = one_election(3);
  ASSERT_TRUE(sweep_into("one", prepared_sweep, with(1, KeepPolicy::none)));
  ASSERT_TRUE(sweep_into("other", other, with(1, KeepPolicy::none)));
  EXPECT_TRUE(holds(why([&] {
                      merge_folders({*this / "one", *this / "other"});
                    }),
                    "its seeds are `3..5`, not `3..4`"));
  EXPECT_TRUE(holds(why([&] { ResultsFolder(*this / "one", other.grid, {}); }),
                    "holds another sweep: its seeds are `3..4`, not `3..5`"));
  EXPECT_TRUE(holds(why([&] {
                      ResultsFolder(*this / "one", prepared_sweep.grid, {1, 2});
                    }),
                    "holds part 1 of 1"));
  // The same run of the same sweep, but with a different result.
  fs::copy(*this / "one", *this / "lies", fs::copy_options::recursive);
  std::string text = content("lies/results.jsonl");
  const auto digest = text.find("\"digest\":\"") + 10;
  text[digest] = text[digest] == '0' ? '1' : '0';
  write("lies/results.jsonl", text);
  EXPECT_TRUE(holds(why([&] {
                      merge_folders({*this / "one", *this / "lies"});
                    }),
                    "cell 1, seed 3 has two different results"));
  EXPECT_TRUE(holds(why([&] { merge_folders({root_}); }), "cannot read"));
}

TEST_F(SweepFolder, OnlyASweepFolderIsWrittenToAndByOneWriterAtATime) {
  const PreparedSweep sweep = one_election(1);
  fs::create_directory(*this / "mine");
  write("mine/letters.txt", "dear");
  EXPECT_TRUE(
      holds(why([&] { ResultsFolder(*this / "mine", sweep.grid, {}); }), "not a sweep folder"));
  const ResultsFolder first(*this / "a", sweep.grid, {});
  EXPECT_TRUE(holds(why([&] { ResultsFolder(*this / "a", sweep.grid, {}); }),
                    "another process is writing"));
  write("file", "");
  EXPECT_TRUE(holds(why<record::StoreError>([&] { ResultsFolder(*this / "file", sweep.grid, {}); }),
                    "cannot write"));
}

TEST_F(SweepFolder, RunFilesAreKeptForFailedRunsAllRunsOrNone) {
  const PreparedSweep sweep = one_election(4);
  ASSERT_TRUE(sweep_into("failed", sweep, with(2, KeepPolicy::failed)));
  ASSERT_TRUE(sweep_into("all", sweep, with(2, KeepPolicy::all)));
  ASSERT_TRUE(sweep_into("none", sweep, with(2, KeepPolicy::none)));
  EXPECT_FALSE(fs::exists(*this / "none/runs"));
  EXPECT_EQ(content("failed/results.jsonl"), content("all/results.jsonl"));
  const SweepResults stored = read_sweep_results(*this / "failed");
  std::size_t failed = 0;
  for (const auto& [run, line] : stored.lines) {
    const RunOutcome outcome = parse_result_line(stored.grid, line);
    const std::string name = "/runs/" + std::to_string(sweep.grid.cell_of(run) + 1) + "-" +
                             std::to_string(sweep.grid.seed_of(run)) + ".run";
    EXPECT_EQ(fs::exists(*this / ("failed" + name)), !outcome.passed()) << name;
    const auto kept = record::open_run(*this / ("all" + name));
    EXPECT_EQ(kept->header().seed, sweep.grid.seed_of(run));
    EXPECT_EQ(kept->header().settings, sweep.grid.settings_of(sweep.grid.cell_of(run)));
    guide::LabState facts(kept->header().nodes);
    kept->replay_to(facts);
    EXPECT_EQ(static_cast<double>(facts.events), outcome.figures[1].value)
        << outcome.figures[1].name;
    failed += outcome.passed() ? 0 : 1;
  }
  EXPECT_GT(failed, 0u);
  // There are no other files.
  const auto files = [&](const char* folder) {
    return std::distance(fs::directory_iterator(*this / folder), {});
  };
  EXPECT_EQ(files("failed/runs"), static_cast<std::ptrdiff_t>(failed));
  EXPECT_EQ(files("all/runs"), 16);
}

}  // namespace
}  // namespace sweep
