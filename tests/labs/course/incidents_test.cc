// Every cause of every incident pages the user, has evidence of its own, and ends only with its own
// remedy.
#include <gtest/gtest.h>

#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/libraries.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/challenge_attempt.h"
#include "labs/guide/playbook.h"
#include "labs/text/strings.h"
#include "tests/support/trials.h"

namespace {

class CatalogIncident : public testing::TestWithParam<std::string> {
 protected:
  guide::AttemptResult play(std::uint64_t seed, const std::string& script,
                            guide::RunOptions options = {}) const {
    world::SimulatedWorld world(lab.system, seed);
    guide::LabState facts(world.nodes());
    world.add_listener(&facts);
    options.script = world::parse_script(script);
    options.do_commands = false;
    return guide::run_challenge(incident, seed, world, facts, options);
  }
  // Those of the first tries.
  std::vector<std::uint64_t> seeds() const {
    std::vector<std::uint64_t> all{lab.seed};
    while (all.size() < incident.bugs.size() * trials(1, 4))
      all.push_back(guide::next_seed(incident, all.back()));
    return all;
  }
  const guide::Bug& cause(std::uint64_t seed) const {
    return incident.bugs[guide::bug_for_seed(incident, seed)];
  }

  const guide::Lab lab = catalog::load_lab(GetParam());
  const guide::Challenge& incident = lab.challenges.at(0);
};

TEST_P(CatalogIncident, TheFirstTriesNeedThreeDifferentRemedies) {
  std::set<std::string> remedies;
  for (const std::uint64_t seed : seeds()) remedies.insert(cause(seed).remedy);
  EXPECT_GE(remedies.size(), 3u);
  EXPECT_LT(incident.commands, remedies.size()) << "trying them all must not work";
}

TEST_P(CatalogIncident, ItsAlertsAreThoseOfThePlaybooks) {
  for (const guide::Condition& alert : incident.alerts)
    EXPECT_NE(lab.text.find("\nuse \"" + alert.goal + "\""), lab.text.npos)
        << alert.text << ": move it to labs/course/playbooks.toml";
}

TEST(Playbooks, AnIncidentMaySetItsOwnThreshold) {
  EXPECT_EQ(guide::parse_alert_line("use \"The hit rate is low\" of C1 when < 80 for 3s", 1).text,
            "cache_hit_rate_percent of C1 < 80 for 3s");
  EXPECT_THROW(guide::parse_alert_line("use \"The hit rate is low\" when", 1), guide::BadLab);
}

TEST(Playbooks, EveryFamilyHasAlertsOnMetricsThatExist) {
  for (const guide::PlaybookEntry& entry : guide::playbooks()) {
    SCOPED_TRACE(entry.alert.goal);
    EXPECT_EQ(guide::find_playbook_entry(entry.alert.goal), &entry);
    EXPECT_TRUE(catalog::find_metric(entry.alert.left.what) != nullptr ||
                entry.alert.left.what == guide::kSuccess);
    EXPECT_EQ(entry.alert.right.term, guide::Condition::Term::number);
    EXPECT_FALSE(entry.steps.empty());
  }
  for (const catalog::Library& family : catalog::libraries())
    EXPECT_TRUE(family.kinds.empty() || std::ranges::count(guide::playbooks(), family.name,
                                                           &guide::PlaybookEntry::family) > 0)
        << family.name;
}

TEST_P(CatalogIncident, LeftAloneACauseShowsItsOwnEvidenceAndNeverEnds) {
  for (const std::uint64_t seed : seeds()) {
    std::string evident;  // The first cause whose sign is there.
    guide::RunOptions options;
    options.watch = [&](const guide::LabState& facts) {
      if (facts.now() != core::kStart + std::chrono::seconds(20)) return true;
      for (const guide::Bug& bug : incident.bugs)
        if (evident.empty() && guide::evaluate(bug.seen.value(), facts).holds) evident = bug.text;
      return true;
    };
    const guide::AttemptStatus status = play(seed, "", options).status;
    EXPECT_EQ(status.why, "Time is up.") << cause(seed).text;
    EXPECT_TRUE(status.incident->paged) << cause(seed).text;
    EXPECT_EQ(evident, cause(seed).text) << "seed " << seed;
  }
}

TEST_P(CatalogIncident, ItsRemedyRecoversAndSoonerIsBetter) {
  for (const std::uint64_t seed : seeds()) {
    const auto soon = play(seed, "at 16s mark " + cause(seed).remedy);
    const auto late = play(seed, "at 45s mark " + cause(seed).remedy);
    ASSERT_TRUE(soon.won() && late.won()) << "seed " << seed << ": " << cause(seed).text;
    EXPECT_LT(soon.status.score, late.status.score) << cause(seed).text;
    EXPECT_LT(soon.status.incident->harm, late.status.incident->harm) << cause(seed).text;
  }
}

TEST_P(CatalogIncident, NoOtherActionRecoversButOneMistakeCanBeMadeUpFor) {
  for (const std::uint64_t seed : seeds())
    for (const guide::IncidentAction& action : incident.actions) {
      if (action.label == cause(seed).remedy) continue;
      SCOPED_TRACE(cause(seed).text + ": " + action.label + ", seed " + std::to_string(seed));
      const std::string mistake = "at 16s mark " + action.label;
      const auto result = play(seed, mistake);
      EXPECT_EQ(result.status.why, "Time is up.");
      EXPECT_EQ(result.refused, std::vector<std::string>{});
      EXPECT_TRUE(play(seed, mistake + "\nat 32s mark " + cause(seed).remedy).won());
    }
}

TEST_P(CatalogIncident, OnlyItsActionsAreAllowedOneAtATimeAfterThePage) {
  const auto wrong = std::ranges::find_if(
      incident.actions, [&](const auto& action) { return action.label != cause(lab.seed).remedy; });
  std::string script = "heal\n";
  for (const std::string time : {"1s", "16s", "17s", "32s", "48s"})
    script += "at " + time + " mark " + wrong->label + "\n";
  const auto result = play(lab.seed, script);
  EXPECT_EQ(result.status.commands, 2u);
  for (const std::string why :
       {"only the listed actions are possible during an incident", "no alert has fired yet",
        "an action is in progress", "you have no actions left"})
    EXPECT_EQ(std::ranges::count(result.refused, why), 1) << why;
}

TEST_P(CatalogIncident, AMistakeInItsFileIsRefused) {
  for (const auto& [right, wrong] : {std::pair{"    fix ", "    fix Never "},
                                     {"[at ", "[at noon "},
                                     {"```alerts", "```never"},
                                     {"\nuse \"", "\nuse \"No "},
                                     {"```actions", "```hint"},
                                     {"\nplot ", "\nplot no_"}}) {
    const std::string text = strings::replace_all(lab.text, right, wrong);
    EXPECT_THROW(guide::read_lab("x", text, catalog::kind_resolver()), guide::BadLab) << wrong;
  }
}

std::vector<std::string> incident_names() {
  std::vector<std::string> names;
  for (const auto& file : catalog::lab_files())
    if (file.text.find("\n```actions") != file.text.npos) names.emplace_back(file.name);
  return names;
}

INSTANTIATE_TEST_SUITE_P(, CatalogIncident, testing::ValuesIn(incident_names()),
                         [](const auto& lab) { return strings::replace_all(lab.param, "-", "_"); });

}  // namespace
