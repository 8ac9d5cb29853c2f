// `faultline review` and `faultline advise`, as used from a terminal or in CI.
#include <gtest/gtest.h>

#include <csignal>
#include <nlohmann/json.hpp>

#include "labs/analysis/advice/exercise.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace {

using program::faultline;
using program::has;
using program::Ran;

class ReviewCommand : public testing::Test {
 protected:
  Ran review_with(program::Words words) const {
    words.insert(words.begin(), {"review", design_});
    return faultline(words);
  }

  const std::string design_ = source_path("tests/app/one-service.md");
  program::Folder folder_;
};

TEST_F(ReviewCommand, TheExitCodeTellsMetFromMissedFromNotMeasured) {
  EXPECT_EQ(review_with({"--quick"}).code, 1);
  EXPECT_EQ(review_with({"--quick", "--survive", ""}).code, 0);
  std::string stateless = program::text_of(design_);
  stateless.insert(stateless.find("settings ="),
                   "on.ping = [\"work 1ms\"]\non.every-1h = [\"work 1ms\"]\n");
  const Ran unknown =
      faultline({"review", folder_.file("stateless.md", stateless), "--quick", "--survive", "",
                 "--consistency", "causal", "--assume", "longest_run=10m"});
  EXPECT_EQ(unknown.code, 2) << unknown.out;
  EXPECT_TRUE(has(unknown.out, "3 not measured")) << unknown.out;
}

TEST_F(ReviewCommand, APlainRunPrintsTheAlertOfARule) {
  const std::string design = folder_.file("leak.md", R"(# A leak
```requirements
load = "20/s"
rules = "the sum of balance:* is constant"
```
```system
group = [
  { kind = "users", to = ["api"], settings.rate = 20 },
  { name = "api", kind = "service", on.pay = "db.add balance:{key} -1" },
  { name = "db", kind = "database", count = 1 },
]
```
)");
  const Ran ran = faultline({"run", design, "--for", "20s"});
  EXPECT_TRUE(has(ran.out, "The sum of `balance:*` has changed")) << ran.out << ran.err;
}

TEST_F(ReviewCommand, BadInputGetsOneSentence) {
  const std::vector<program::Words> mistakes{
      {"--latency", "250 MB"}, {"--load", ""},    {"--assume", "node_prize=1"},
      {"--assume", "x"},       {"--fix", "load"}, {"no-such-design"}};
  for (const program::Words& words : mistakes) {
    const Ran ran = review_with(words);
    EXPECT_EQ(ran.code, 64) << words[0];
    EXPECT_EQ(program::lines_of(ran.err).size(), 1u) << ran.err;
  }
}

TEST_F(ReviewCommand, TheDesignWithItsFixPassesAndCanBeCompared) {
  const std::string fixed = folder_ / "fixed.md";
  ASSERT_EQ(review_with({"--quick", "--fix", "survive", "--out", fixed}).code, 1);
  EXPECT_TRUE(program::has(review_with({"--out", fixed}).err, "exists"));
  EXPECT_EQ(faultline({"review", fixed, "--quick"}).code, 0);
  EXPECT_TRUE(
      has(review_with({fixed, "--quick", "--html", folder_ / "a.html"}).out, "How they differ"));
  EXPECT_TRUE(has(program::text_of(folder_ / "a.html"), "How they differ"));
  auto both = nlohmann::json::parse(review_with({fixed, "--quick", "--json"}).out);
  EXPECT_EQ(both["designs"][0]["passes"], false);
  EXPECT_EQ(both["designs"][1]["passes"], true);
  EXPECT_FALSE(both["comparison"].empty());
}

TEST_F(ReviewCommand, EveryFigureHasARunThatPlays) {
  const Ran ran = review_with({"--json", "--runs", folder_ / "runs", "--html", folder_ / "a.html",
                               "--assume", "node_price=7"});
  auto report = nlohmann::json::parse(ran.out);
  EXPECT_EQ(report["cost"]["nodes"], 7.0);
  const std::string html = program::text_of(folder_ / "a.html");
  for (const auto& figures : {report["verdicts"], report["faults"], report["load"]["curve"]}) {
    ASSERT_FALSE(figures.empty());
    for (const auto& figure : figures) {
      const std::string name = figure.at("run").at("name");
      EXPECT_TRUE(has(html, "href=\"#" + name + "\"") && has(html, "id=\"" + name + "\"")) << name;
      EXPECT_EQ(report["runs"][name]["lab"], program::text_of(folder_ / ("runs/" + name + ".md")));
    }
    const std::string last = figures.back().at("run").at("name");
    EXPECT_EQ(faultline({"run", folder_ / ("runs/" + last + ".md")}).code, 0) << last;
  }
}

TEST_F(ReviewCommand, EstimatesAreMarkedInEveryForm) {
  EXPECT_FALSE(has(review_with({"--quick"}).out, "*"));
  program::Words scaled{"--quick", "--load",          "400/s", "--assume", "simulated_rate=100",
                        "--html",  folder_ / "a.html"};
  EXPECT_TRUE(has(review_with(scaled).out, "* An estimate"));
  EXPECT_TRUE(has(program::text_of(folder_ / "a.html"), "*</a>"));
  scaled.insert(scaled.end(), {"--json", "--force"});
  EXPECT_EQ(nlohmann::json::parse(review_with(scaled).out)["verdicts"][0]["run"]["is_estimate"],
            true);
}

TEST_F(ReviewCommand, ADesignCannotInjectMarkupOrEscapes) {
  const std::string evil =
      folder_.file("evil.md", "# a<script>\x1b[2J" + program::text_of(design_).substr(1));
  const Ran ran = faultline({"review", evil, "--quick", "--html", folder_ / "a.html"});
  ASSERT_EQ(ran.code, 1) << ran.err;
  EXPECT_FALSE(has(ran.out, "\x1b"));
  EXPECT_FALSE(has(program::text_of(folder_ / "a.html"), "a<script"));
}

TEST_F(ReviewCommand, CtrlCPrintsWhatIsKnown) {
  program::How how;
  how.output_file = folder_.file("out", "");
  how.signal = SIGINT;
  how.when = [&] { return has(program::text_of(folder_ / "out"), "Load: met"); };
  const Ran ran =
      faultline({"review", "raft-cluster", "--load", "50/s", "--consistency", "linearizable",
                 "--assume", "search_runs=5000", "--quick", "--jobs", "1"},
                how);
  EXPECT_EQ(ran.code, 130);
  const std::string out = program::text_of(how.output_file);
  EXPECT_TRUE(has(out, "Meets 1 of 2 requirements, 1 not measured")) << out;
}

TEST_F(ReviewCommand, AnExerciseIsScoredOnlyByItsOwnRequirements) {
  const advice::Exercise& exercise = advice::exercises().front();
  const Ran eased = faultline({"review", exercise.name, "--quick", "--survive", ""});
  EXPECT_EQ(eased.code, 1);
  EXPECT_TRUE(has(eased.out, "does not count")) << eased.out;
  const std::string answer =
      review::with_block(exercise.text, review::kSystemBlock, exercise.solutions[0].system);
  const Ran solved = faultline({"review", folder_.file("answer.md", answer), "--quick"});
  EXPECT_EQ(solved.code, 0);
  EXPECT_TRUE(has(solved.out, "The score is")) << solved.out;
}

TEST_F(ReviewCommand, AdviceIsSavedAsDesignsOrAsTheRunOfAConflict) {
  const std::string needs = folder_.file("needs.md",
                                         "```requirements\nload = \"20/s\"\n```\n"
                                         "```assumptions\nsoak_events = \"0.1\"\n```\n");
  ASSERT_EQ(faultline({"advise", needs, "--out", folder_.path()}).code, 0);
  EXPECT_EQ(faultline({"review", folder_ / "design.md", folder_ / "design-2.md", "--quick"}).code,
            0);
  const Ran ran = faultline({"advise", needs, "--consistency", "linearizable", "--survive",
                             "any partition", "--out", folder_.path(), "--json"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_FALSE(nlohmann::json::parse(ran.out)["conflicts"].empty());
  EXPECT_EQ(faultline({"run", folder_ / "conflict.md"}).code, 0);
}

}  // namespace
