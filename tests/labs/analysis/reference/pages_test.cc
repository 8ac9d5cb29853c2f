// Each reference page is complete, and its experiments bear out what it claims.
#include <gtest/gtest.h>

#include <cmath>

#include "labs/analysis/reference/claim.h"
#include "labs/analysis/reference/experiment.h"
#include "labs/analysis/reference/facts.h"
#include "labs/analysis/reference/measurement.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/replay/recipe.h"
#include "labs/text/strings.h"
#include "tests/support/trials.h"

namespace reference {
namespace {

using namespace std::chrono_literals;

class ReferencePage : public testing::TestWithParam<std::size_t> {
 protected:
  const Page& page = pages().at(GetParam());
};

TEST_P(ReferencePage, HasEverySectionAndItsLinksLeadSomewhere) {
  const std::vector<Fact> facts = declared_facts(page);
  EXPECT_GT(std::ranges::count(facts, Section::provides, &Fact::section), 0);
  for (const SectionInfo& info : kSections) {
    const auto count =
        info.section == Section::needs
            ? std::ranges::count(facts, info.section, &Fact::section)
            : std::ranges::count(page.experiments, info.section, &Experiment::section);
    EXPECT_GT(count, 0) << info.title;
  }
  for (const Experiment& experiment : page.experiments) {
    SCOPED_TRACE(experiment.title);
    const bool is_pair =
        experiment.section == Section::combines || experiment.section == Section::conflicts;
    EXPECT_EQ(find_page(experiment.partner) != nullptr, is_pair);
    EXPECT_NE(experiment.caption, "");
    EXPECT_GE(experiment.variants.size(), experiment.section == Section::latency ? 3u : 2u);
  }
  for (const std::string& lab : page.labs) EXPECT_NE(catalog::lab_title(lab), "") << lab;
}

TEST_P(ReferencePage, ItsRunsConfirmEachClaim) {
  for (const Experiment& experiment : page.experiments) {
    if (experiment.partner > page.name) continue;  // That page runs it.
    for (std::uint64_t seed = 1; seed <= trials(1, 3, 10); ++seed) {
      const Result result = run_experiment(experiment, seed);
      std::string figures;
      for (const Figure& figure : result.figures) {
        EXPECT_FALSE(std::isnan(figure.value)) << experiment.title;
        figures += "\n  " + figure.text;
      }
      EXPECT_TRUE(result.confirms_claim)
          << experiment.title << ", seed " << seed << ": " << experiment.claim << figures;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Catalog, ReferencePage, testing::Range<std::size_t>(0, pages().size()),
                         [](const auto& test) {
                           return strings::replace_all(pages()[test.param].name, "-", "_");
                         });

// One server that takes 10 ms, 1 ms away, and a request every 10 ms.
Result on_one_server(const std::string& measure, const std::vector<std::string>& script = {}) {
  return run_experiment({.title = "One server",
                         .claim = "a < 12",
                         .measure = measure,
                         .caption = "",
                         .length = 3s,
                         .variants = {{.label = "alone",
                                       .system = "server",
                                       .settings = {"users.arrive.process=even"},
                                       .script = script}}});
}

TEST(Reference, ThereAreTwentyPagesFoundByNameOrTitle) {
  EXPECT_EQ(pages().size(), 20u);
  EXPECT_EQ(find_page("Timeout and Retry"), &pages()[7]);
  EXPECT_EQ(find_page("load balancer"), &pages()[11]);
  EXPECT_EQ(find_page("split brain"), nullptr);
}

TEST(Reference, FiguresAgreeWithArithmetic) {
  EXPECT_EQ(on_one_server("median").figures[0].text, "11.0 ms");
  EXPECT_EQ(on_one_server("throughput").figures[0].text, "100");
  EXPECT_EQ(on_one_server("gained(requests_total)").figures[0].text, "300");
  EXPECT_NEAR(on_one_server("until ops ok >= 50").figures[0].value, 500, 10);
  const Result outage =
      on_one_server("recovery", {"measure", "crash servers", "wait 700ms", "restart servers"});
  EXPECT_NEAR(outage.figures[0].value, 715, 10);
  EXPECT_EQ(on_one_server("recovery", {"set servers.errors=0.2"}).figures[0].value, kNever);
}

TEST(Reference, AClaimFailsIfItIsFalseOrWasNotMeasured) {
  EXPECT_TRUE(on_one_server("median").confirms_claim);
  EXPECT_FALSE(on_one_server("median", {"set servers.time=15ms"}).confirms_claim);
  EXPECT_FALSE(on_one_server("median", {"crash servers", "wait 1s"}).confirms_claim);
  EXPECT_THROW(on_one_server("gained(no_such_total)"), guide::BadLab);
  const std::array figures{10.0, 3.0};
  EXPECT_TRUE(claim_holds("a > 3 * b, b = 3", figures));
  EXPECT_FALSE(claim_holds("a > 4 * b, b = 3", figures));
  for (const char* malformed : {"", "a", "a >", "a > c", "a >= b"})
    EXPECT_THROW(claim_holds(malformed, figures), guide::BadLab) << malformed;
}

TEST(Reference, TheRunThatAFigureOpensHasThatFigure) {
  const Figure figure = on_one_server("wait", {"jitter all 5ms", "wait 1s"}).figures[0];
  const replay::Recipe recipe = review::recipe_of(figure.run, "test");
  replay::RecipeRunner runner(recipe);
  Measurement measurement("wait", recipe.lab.system, runner.world().nodes());
  runner.world().add_listener(&measurement);
  runner.advance_to(figure.run.focus, [] { return false; });
  measurement.begin(figure.run.focus);
  runner.advance_to(recipe.end, [] { return false; });
  EXPECT_EQ(measurement.finish(recipe.end), figure.value);
}

}  // namespace
}  // namespace reference
