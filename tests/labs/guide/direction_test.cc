// A step's `show` block.
#include "labs/guide/direction.h"

#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/outcome/account.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"

namespace guide {
namespace {

Lab lab_that_shows(std::initializer_list<std::string> blocks) {
  std::string text = "# Lab\n\n```system\n[[group]]\nname = \"servers\"\nkind = \"raft\"\n```\n";
  for (const std::string& block : blocks)
    text += "\n## Step\n\n" + (block.empty() ? "" : "```show\n" + block + "\n```\n");
  return read_lab("lab", text, catalog::kind_resolver());
}

TEST(Direction, AStepKeepsWhatItDoesNotReplace) {
  const Lab lab = lab_that_shows(
      {"plot roles servers # Who leads\nplot consensus_term nodes=max # The term\nview events\n"
       "control servers.election_timeout # Timeout\nmessages RequestVote, VoteReply",
       "", "plot consensus_term # Each term\nview none\ncontrol none"});
  const Direction &first = lab.steps[0].show, &last = lab.steps[2].show;
  ASSERT_EQ(first.plots.size(), 2u);
  EXPECT_EQ(first.plots[1].what, "consensus_term nodes=max");
  EXPECT_EQ(first.plots[1].words, "The term");
  EXPECT_EQ(lab.steps[1].show.controls, first.controls);
  EXPECT_EQ(lab.steps[1].show.view, "events");
  EXPECT_EQ(last.plots.size(), 1u);
  EXPECT_EQ(last.view, "");
  EXPECT_TRUE(last.controls.empty());
  EXPECT_EQ(last.messages.size(), 2u);
}

TEST(Direction, AMistakeIsRefusedWithItsLine) {
  const std::string term = "plot consensus_term # Term\n";
  for (const auto& [block, error] : std::vector<std::pair<std::string, std::string>>{
           {"plot consensus_trem # Term", "line 12: there is no metric `consensus_trem`, did you"},
           {"plot consensus_term", "needs its words"},
           {"plot consensus_term nodes=all # Term", "no plot option `nodes=all`"},
           {"plot success total # Success", "no plot option `total`"},
           {"plot success group=nobody # Success", "no group `nobody`"},
           {"plot roles # Roles", "no group"},
           {term + term + term + term + term, "line 16: a step has at most 4 plots"},
           {"plot", "needs an argument"},
           {"plots x", "did you mean `plot`"},
           {"subject log servers # Logs", "did you mean `logs`"},
           {"subject logs # Logs", "needs its nodes"},
           {"subject logs server # Logs", "no group `server`"},
           {"view sky", "no view `sky`"},
           {"control servers.timeout # Timeout", "no setting `servers.timeout`"},
           {"messages RequestVote, Vote", "no message `Vote`"}})
    try {
      lab_that_shows({block});
      ADD_FAILURE() << block;
    } catch (const BadLab& bad) {
      EXPECT_NE(std::string(bad.what()).find(error), std::string::npos) << bad.what();
    }
}

// When each metric had its first sample, at each node and at any.
struct FirstSamples : record::Listener {
  explicit FirstSamples(const world::World& given) : world(given) {}
  void on_name(record::NameId id, std::string_view name) override { names[id] = name; }
  void on_event(const record::Event& event, core::BytesView) override {
    if (event.kind != record::EventKind::metric) return;
    at.try_emplace({names[event.type], ""}, event.at);
    at.try_emplace({names[event.type], world.nodes()[event.node - 1].name}, event.at);
  }
  const world::World& world;
  std::map<record::NameId, std::string> names;
  std::map<std::pair<std::string, std::string>, core::Time> at;
};

TEST(Direction, EveryStepOfTheCourseHasAPlotAndNoneStaysEmpty) {
  for (const auto& file : catalog::lab_files()) {
    const Lab lab = catalog::load_lab(std::string(file.name));
    world::SimulatedWorld world(lab.system, lab.seed);
    LabState stats(world.nodes());
    FirstSamples samples(world);
    world.add_listener(&stats);
    outcome::Account account(world.nodes());
    world.add_listener(&samples);
    world.add_listener(&account);
    const LabResult result = run_lab(lab, world, stats, {});
    for (std::size_t i = 0; i < result.steps.size(); ++i) {
      const Direction& show = lab.is_incident() ? lab.challenges[i].show : lab.steps[i].show;
      EXPECT_FALSE(show.plots.empty()) << lab.name << ", step " << i + 1;
      for (const Direction::Item& plot : show.plots) {
        const std::vector<std::string> words = core::split_words(plot.what);
        if (words[0] == "roles") continue;
        if (is_outcome_plot(words[0])) {
          EXPECT_GT(account.requests(core::kStart, result.steps[i].ended).ended(), 0u)
              << lab.name << ", step " << i + 1 << ": " << plot.what;
          continue;
        }
        std::string node;
        for (const std::string& option : words)
          if (option.starts_with("node=")) node = option.substr(5);
        const auto first = samples.at.find({words[0], node});
        EXPECT_TRUE(first != samples.at.end() && first->second <= result.steps[i].ended)
            << lab.name << ", step " << i + 1 << ": " << plot.what;
      }
    }
  }
}

}  // namespace
}  // namespace guide
