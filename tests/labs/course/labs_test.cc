// Every built-in lab: its own commands solve it with every seed, and doing nothing does not; its
// remedies really help; and its text names only things that exist.
#include "labs/engine/catalog/labs.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <regex>
#include <set>

#include "labs/engine/world/simulated.h"
#include "labs/guide/course.h"
#include "labs/guide/runner.h"
#include "mechanisms/core/text.h"
#include "tests/support/paths.h"
#include "tests/support/trials.h"

namespace {

// The roles that nodes showed.
struct Roles : record::Listener {
  std::map<record::NameId, std::string> names;
  std::set<std::string> seen{"down"};
  void on_name(record::NameId id, std::string_view name) override { names[id] = name; }
  void on_event(const record::Event& e, core::BytesView) override {
    if (e.kind == record::EventKind::show) seen.insert(names[e.type]);
  }
};

struct Outcome {
  guide::LabResult result;
  std::set<std::string> roles;
  std::vector<record::NodeInfo> nodes;
};

Outcome walk(const guide::Lab& lab, std::uint64_t seed, bool do_commands = true,
             core::Duration slice = std::chrono::milliseconds(10)) {
  world::SimulatedWorld world(lab.system, seed);
  guide::LabState facts(world.nodes());
  Roles roles;
  world.add_listener(&facts);
  world.add_listener(&roles);
  guide::RunOptions options;
  options.do_commands = do_commands;
  options.slice = slice;
  options.seed = seed;
  return {guide::run_lab(lab, world, facts, options), roles.seen, world.nodes()};
}

// Where it got stuck, for failure messages.
std::string story(const guide::LabResult& result) {
  std::string all = result.violation;
  for (const auto& step : result.steps) {
    if (step.done) continue;
    all += "\nnot done: " + step.title;
    for (const auto& line : step.lines)
      if (!line.done) all += "\n  " + line.text + " (now " + line.now + ")";
    break;
  }
  for (const auto& refused : result.refused) all += "\nrefused: " + refused;
  return all;
}

class CatalogLab : public testing::TestWithParam<std::string> {
 protected:
  const guide::Lab lab = catalog::load_lab(GetParam());
};

void expect_conditions_name_existing_nodes_and_roles(const guide::Lab& lab,
                                                     const Outcome& outcome) {
  const auto check_node = [&](const std::string& word, const guide::Condition& condition) {
    const bool node = std::any_of(outcome.nodes.begin(), outcome.nodes.end(),
                                  [&](const auto& info) { return info.name == word; });
    EXPECT_TRUE(node || outcome.roles.count(word) != 0)
        << "line " << condition.line << ": nobody is `" << word << "`";
  };
  for (const auto& step : lab.steps)
    for (const auto& condition : step.until) {
      if (condition.kind == guide::Condition::Kind::is_role) {
        check_node(condition.node, condition);
        check_node(condition.what, condition);
      }
      for (const auto* side : {&condition.left, &condition.right}) {
        if (!side->node.empty()) check_node(side->node, condition);
        if (side->term == guide::Condition::Term::count) check_node(side->what, condition);
      }
    }
}

TEST_P(CatalogLab, ItsOwnCommandsSolveItWithAnySeed) {
  std::set<std::uint64_t> seeds{lab.seed};
  for (std::uint64_t seed = 1; seeds.size() < trials(2, 21); ++seed) seeds.insert(seed);
  for (const std::uint64_t seed : seeds) {
    const Outcome outcome = walk(lab, seed);
    ASSERT_TRUE(outcome.result.passed()) << "seed " << seed << ": " << story(outcome.result);
    ASSERT_TRUE(outcome.result.refused.empty()) << "seed " << seed << ": " << story(outcome.result);
    if (seed == lab.seed) expect_conditions_name_existing_nodes_and_roles(lab, outcome);
  }
}

TEST_P(CatalogLab, ItsVerdictDoesNotDependOnThePollingInterval) {
  for (const auto slice :
       {std::chrono::milliseconds(1), std::chrono::milliseconds(17), std::chrono::milliseconds(60)})
    for (std::uint64_t seed = 21; seed <= 20 + trials(1, 3); ++seed) {
      const auto result = walk(lab, seed, true, slice).result;
      EXPECT_TRUE(result.passed()) << "seed " << seed << ", every "
                                   << core::text(core::Duration(slice)) << ": " << story(result);
    }
}

TEST_P(CatalogLab, DoingNothingDoesNotSolveIt) {
  for (std::uint64_t seed = 1; seed <= trials(1, 3); ++seed)
    EXPECT_FALSE(walk(lab, seed, false).result.passed()) << "seed " << seed;
}

TEST_P(CatalogLab, NoStepPassesWithoutItsCommands) {
  for (std::size_t i = 0; i < lab.steps.size(); ++i) {
    if (lab.steps[i].commands.empty()) continue;
    guide::Lab lazy = lab;
    lazy.steps[i].commands.clear();
    lazy.steps.resize(i + 1);
    EXPECT_FALSE(walk(lazy, lab.seed).result.passed()) << lab.steps[i].title;
  }
}

// The lab with its `without` settings from start to end: where its own commands set one of them,
// they set it to that value.
guide::Lab without_help(guide::Lab lab) {
  guide::apply_settings(lab.system, lab.without);
  for (auto& step : lab.steps)
    for (auto& line : step.commands) {
      auto* const set = std::get_if<world::SetCommand>(&line.command);
      for (const std::string& setting : lab.without) {
        const std::string name = setting.substr(0, setting.find('='));
        if (set != nullptr && ("." + name).ends_with("." + set->name))
          set->value = setting.substr(name.size() + 1);
      }
    }
  return lab;
}

const std::set<std::string> kLabsWithNothingToTakeAway{
    // These show a problem or measure something. No step tries a remedy.
    "first-message", "four-fallacies", "four-more-fallacies", "how-long-to-wait",
    "address-that-was-gone", "slow-consumer", "lease-and-slow-clock",
    // The remedy is a command, not a setting: see NoStepPassesWithoutItsCommands.
    "cascade-and-recovery", "hot-shard", "majority-is-gone", "money-between-shards",
    "ring-versus-modulo",
    // The remedy is part of the mechanism, and has no switch.
    "clock-drift", "raft-log-repair", "replica-catches-up"};

TEST_P(CatalogLab, ItFailsWithoutItsRemedy) {
  if (lab.is_incident()) return;  // See incidents_test.cc.
  if (lab.without.empty()) {
    EXPECT_TRUE(kLabsWithNothingToTakeAway.contains(lab.name))
        << "say in `without` which setting takes away what helps";
    return;
  }
  const guide::Lab worse = without_help(lab);
  for (std::uint64_t seed = 1; seed <= trials(1, 3); ++seed)
    EXPECT_FALSE(walk(worse, seed).result.passed()) << "seed " << seed;
}

TEST_P(CatalogLab, ItHasTwoToFiveSteps) {
  EXPECT_GE(lab.is_incident() ? lab.challenges[0].bugs.size() : lab.steps.size(), 2u);
  EXPECT_LE(lab.steps.size(), 5u);
}

// The backups may not disagree if they fetch the liar's first proposal, or replace the liar, before
// it makes a second one. That depends on the moment at which the reader acts.
TEST(Catalog, ALiarSplitsSmallQuorumsWheneverTheReaderActs) {
  std::vector<std::pair<int, int>> pauses_ms{{1504, 4496}, {2188, 3345}, {2140, 1760}};
  for (int i = 0; i < trials<int>(0, 1000); ++i) pauses_ms.emplace_back(i * 37 % 3000, i * 8);
  guide::Lab lab = catalog::load_lab("four-nodes-or-five");
  for (const auto& [first, last] : pauses_ms) {
    lab.steps.front().commands.front().wait = std::chrono::milliseconds(first);
    lab.steps.back().commands.front().wait = std::chrono::milliseconds(last);
    lab.limit = std::chrono::milliseconds(std::max(first, last)) + std::chrono::seconds(4);
    const guide::LabResult result = walk(lab, lab.seed).result;
    EXPECT_TRUE(result.passed()) << "after " << first << " and " << last << " ms" << story(result);
  }
}

// A bug is switched on where it is the lab's point, and it cannot be the point of many.
TEST(Catalog, NoFlawIsAStepOfMoreThanTwoLabs) {
  std::map<std::string, std::set<std::string>> labs_of_flaw;
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    for (const guide::LabStep& step : lab.steps)
      for (const world::ScriptLine& line : step.commands) {
        const auto* set = std::get_if<world::SetCommand>(&line.command);
        const std::size_t at = set == nullptr ? std::string::npos : set->name.find("flaw.");
        if (at != std::string::npos && set->value == "on")
          labs_of_flaw[set->name.substr(at)].emplace(file.name);
      }
  }
  EXPECT_FALSE(labs_of_flaw.empty());
  for (const auto& [flaw, labs] : labs_of_flaw)
    EXPECT_LE(labs.size(), 2u) << flaw << ": " << testing::PrintToString(labs);
}

TEST_P(CatalogLab, EveryAnswerHasItsOwnExplanation) {
  std::set<std::string> explanations;
  for (const auto& step : lab.steps)
    for (const auto& ask : step.asks) {
      EXPECT_TRUE(ask.question.ends_with('?') || ask.question.ends_with('.')) << ask.question;
      std::set<std::string> choices;
      for (const auto& choice : ask.choices) {
        EXPECT_TRUE(choices.insert(choice.text).second) << "twice: " << choice.text;
        EXPECT_TRUE(explanations.insert(choice.explanation).second)
            << "the same words for two answers: " << choice.explanation;
        EXPECT_GT(choice.explanation.size(), 40u) << choice.explanation;
        if (!choice.right) {
          EXPECT_FALSE(choice.explanation.starts_with("Yes")) << choice.explanation;
        }
      }
    }
  EXPECT_EQ(explanations.empty(), lab.is_incident()) << "a lab asks for at least one prediction";
}

// The inline code in a page's prose, such as `crash leader`.
std::vector<std::string> code_in(const std::string& prose) {
  static const std::regex code("`([^`\n]+)`");
  std::vector<std::string> all;
  for (auto it = std::sregex_iterator(prose.begin(), prose.end(), code);
       it != std::sregex_iterator(); ++it)
    all.push_back((*it)[1]);
  return all;
}

// Every name that this lab's kinds declare: metrics, messages, settings.
std::set<std::string> declared_by(const guide::Lab& lab) {
  std::set<std::string> all;
  for (const auto& group : lab.system.groups) {
    for (const auto* metric : group.kind->metrics) all.emplace(metric->name);
    for (const auto& message : group.kind->messages) all.insert(message);
    for (const auto& setting : group.kind->settings) all.insert(setting.name);
    if (const world::Kind* const library = group.kind->library)
      for (const auto& setting : library->settings) all.insert(setting.name);
  }
  return all;
}

void check_code(const guide::Lab& lab, const std::string& code) {
  static const std::regex name(
      "(consensus|client)_[a-z_]+|[A-Z][a-z]+[A-Z][A-Za-z]+|[a-z]+_[a-z_]+");
  if (std::regex_match(code, name)) {
    EXPECT_EQ(declared_by(lab).count(code), 1u) << "no node of this lab has `" << code << "`";
    return;
  }
  const auto words = core::split_words(code);
  const auto& forms = world::command_syntaxes();
  if (words.size() < 2 || std::none_of(forms.begin(), forms.end(),
                                       [&](const auto& form) { return form.verb == words[0]; }))
    return;
  try {
    const auto command = world::parse_command(code);
    world::SimulatedWorld world(lab.system, 1);
    world.run_for(std::chrono::seconds(2));
    // The setting must exist, and take this value.
    if (const auto* set = std::get_if<world::SetCommand>(&command)) world.apply(*set);
    if (const auto* tell = std::get_if<world::NodeCommand>(&command)) {
      const std::string verb = core::split_words(tell->words)[0];
      bool known = false;
      for (const auto& group : lab.system.groups)
        for (const auto& admin_command : group.kind->admin_commands)
          known = known || core::split_words(admin_command.form)[0] == verb;
      EXPECT_TRUE(known) << "no node accepts `" << tell->words << "`";
    }
  } catch (const world::BadCommand& bad) {
    ADD_FAILURE() << "the text shows `" << code << "`: " << bad.what();
  }
}

TEST_P(CatalogLab, ItsTextNamesOnlyExistingCommandsSettingsAndMetrics) {
  std::string all = lab.prose;
  for (const auto& step : lab.steps) {
    all += step.prose + "\n" + step.act + "\n" + step.watch + "\n" + step.explain + "\n" +
           step.hint + "\n";
    for (const auto& ask : step.asks)
      for (const auto& choice : ask.choices) all += choice.text + "\n" + choice.explanation + "\n";
  }
  for (const auto& code : code_in(all)) check_code(lab, code);
}

TEST_P(CatalogLab, ItReadsWellAsAPage) {
  EXPECT_NE(lab.family, "other");
  EXPECT_FALSE(lab.summary.empty());
  EXPECT_LE(lab.summary.size(), 110u);
  EXPECT_GT(lab.prose.size(), 200u) << "say what it is about";
  std::set<std::string> titles;
  for (const auto& step : lab.steps) {
    EXPECT_TRUE(titles.insert(step.title).second) << "two steps are called " << step.title;
    EXPECT_GT(step.prose.size() + step.act.size() + step.watch.size(), 40u)
        << step.title << ": say what to do and what to watch";
    EXPECT_EQ(step.prose.find("```"), std::string::npos) << step.title << ": a block that is none";
    EXPECT_TRUE(!step.until.empty() || !step.asks.empty())
        << step.title << ": nothing to do and nothing to think of";
    EXPECT_TRUE(step.commands.empty() || !step.until.empty())
        << step.title << ": commands whose end nobody waits for";
  }
  EXPECT_EQ(lab.prose.find("```"), std::string::npos) << "a block that is none";
  int number = 0;
  std::string_view rest = lab.text;
  bool explains = false;
  while (!rest.empty()) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    ++number;
    explains = line.starts_with("    ");  // An explanation is one line, however long.
    const bool wide = explains || line.starts_with("[") || line.find("settings = {") != line.npos;
    if (!wide) {
      EXPECT_LE(line.size(), 125u) << "line " << number;
    }
    EXPECT_FALSE(line.ends_with(' ') || line.find('\t') != line.npos) << "line " << number;
  }
}

// "Try the bug" restarts a step with a flaw that its explanation names. No `do` block proves what
// that does.
TEST(Catalog, ABugThatAnExplanationOffersDoesWhatItSays) {
  struct Offer {
    const char* lab;
    std::size_t step;
    // `first`: what the explanation says to do before the step's own commands.
    std::string bug, first;
    bool violates;  // Otherwise the step's goal is out of reach.
  };
  for (const Offer& offer :
       {Offer{"cap-choice", 4, "set dynamo.flaw.count_hint_as_w=on", "", true},
        Offer{"disk-that-lies", 0, "set raft.flaw.forget_log=on", "", true},
        Offer{"raft-losing-the-leader", 3, "set raft.flaw.forget_log=on",
              "crash servers\nrestart servers", true},
        Offer{"swim-suspicion", 2, "set nodes.flaw.no_refutation=on", "", false}}) {
    guide::Lab lab = catalog::load_lab(offer.lab);
    lab.steps.resize(offer.step + 1);
    guide::LabStep& step = lab.steps.back();
    EXPECT_NE(step.explain.find(offer.bug), std::string::npos) << offer.lab;
    const auto before = world::parse_script(offer.bug + "\n" + offer.first);
    step.commands.insert(step.commands.begin(), before.begin(), before.end());
    if (offer.violates) step.until = {guide::parse_condition_line("violation", 1)};
    const auto result = walk(lab, lab.seed).result;
    EXPECT_EQ(result.steps.back().done, offer.violates) << offer.lab << ": " << story(result);
  }
}

TEST(Catalog, TheLabsAreInTeachingOrder) {
  std::vector<guide::Lab> labs;
  for (const auto& file : catalog::lab_files())
    labs.push_back(catalog::load_lab(std::string(file.name)));
  for (std::size_t i = 1; i < labs.size(); ++i)
    EXPECT_GT(labs[i].number, labs[i - 1].number) << labs[i].name;
  for (const auto& mistake : guide::validate_course(labs)) ADD_FAILURE() << mistake;
}

std::vector<std::string> names_of_all() {
  std::vector<std::string> names;
  for (const auto& file : catalog::lab_files()) names.emplace_back(file.name);
  return names;
}

std::string test_name(const testing::TestParamInfo<std::string>& lab) {
  std::string name = lab.param;
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Catalog, CatalogLab, testing::ValuesIn(names_of_all()), test_name);

TEST(Catalog, ALabIsFoundByNameOrPathAndATypoGetsASuggestion) {
  EXPECT_EQ(catalog::load_lab("raft-elections").title, "How a cluster finds a leader");
  EXPECT_EQ(catalog::load_lab(source_path("labs/course/consensus/raft-elections.md")).title,
            "How a cluster finds a leader");
  try {
    catalog::load_lab("raft-election");
    FAIL() << "it was found";
  } catch (const guide::BadLab& bad) {
    EXPECT_STREQ(bad.what(), "there is no lab `raft-election`, did you mean `raft-elections`?");
  }
}

}  // namespace
