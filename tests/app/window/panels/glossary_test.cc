// A term of the glossary, one click from a lab's text, with a small cluster that shows it.
#include "app/window/panels/guide/live_example.h"
#include "labs/engine/catalog/labs.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

// Its text mentions a term whose example comes from another lab.
std::unique_ptr<session::Session> lab_that_mentions(const std::string& term,
                                                    const std::string& name = "mine") {
  session::SessionConfig origin;
  origin.lab = guide::read_lab(
      name,
      "# Mine\n\n```system\n[[group]]\nname = \"mine\"\nkind = \"raft\"\ncount = 1\n```\n\n## "
      "One\n\nA " +
          term +
          " it is.\n\n### Predict\n\n```ask\nWhy?\n[x] Yes\n    So.\n[ ] No\n    Not so.\n```\n",
      catalog::kind_resolver());
  return std::make_unique<session::Session>(std::move(origin));
}

TEST(GlossaryExample, PlaysInsideTheEntryAndLeavesOnesOwnLabAlone) {
  Whole whole;
  whole.shell().open(lab_that_mentions("leader"));
  whole.click("term:Leader");
  EXPECT_TRUE(whole.sees("example:raft-elections")) << whole.all();
  EXPECT_TRUE(whole.shell().busy()) << "it needs frames";
  ASSERT_TRUE(whole.until([&] { return whole.all().find("moment at S") != std::string::npos; }))
      << whole.all();
  save_picture(whole.window().stage(), "glossary-example");
  const TestProbe stage = *whole.window().stage().find("example:raft-elections");
  const TestProbe* const node = whole.window().stage().find("node:S5");
  ASSERT_NE(node, nullptr) << whole.all();
  EXPECT_TRUE(
      (Box{to_point(stage.least), to_point(stage.greatest)}.contains(to_point(node->least))));
  whole.click("button:Close");
  EXPECT_FALSE(whole.sees("node:S5"));
  EXPECT_EQ(whole.view().lab.name, "mine");
  EXPECT_EQ(whole.view().end, core::kStart);
}

TEST(GlossaryExample, WaitsIfItWouldAnswerAnOpenQuestion) {
  Whole whole;
  whole.shell().open(lab_that_mentions("leader", "raft-elections"));
  whole.click("term:Leader");
  EXPECT_TRUE(whole.sees("button:All terms"));
  EXPECT_FALSE(whole.sees("example:raft-elections"));
}

TEST(GlossaryExample, IsTheStepThatIsMostAboutTheTerm) {
  guide::Lab lab;
  lab.steps.resize(3);
  lab.steps[0].prose = "A quorum.";
  lab.steps[1].explain = "Two quorums overlap, and a quorum decides.";
  lab.steps[2].commands = world::parse_script("heal");
  EXPECT_EQ(best_step_for_term(lab, *guide::find_term(catalog::glossary(), "quorum")), 1u);
  EXPECT_EQ(best_step_for_term(lab, *guide::find_term(catalog::glossary(), "saga")), 2u);
}

TEST(GlossaryExample, MostTermsHaveOne) {
  std::size_t with = 0;
  for (const auto& term : catalog::glossary())
    with += !term.lab.empty() && usable_as_example(catalog::load_lab(term.lab)) ? 1 : 0;
  EXPECT_GT(with * 4, catalog::glossary().size() * 3) << with;
}

}  // namespace
}  // namespace window
