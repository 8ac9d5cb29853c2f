// A system under construction: the canvas can express everything a lab file can, every change can
// be undone, and invalid designs get an explanation and a fix.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>

#include "app/window/pages/canvas/diagnostics.h"
#include "app/window/pages/canvas/draft.h"
#include "app/window/pages/canvas/live_edit.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "mechanisms/core/rng.h"

namespace window {
namespace {

using std::chrono::milliseconds;

Draft shop() {
  return make_draft("My shop", 1, catalog::system_from_template(catalog::templates().front()));
}
guide::Lab read(const Draft& draft) {
  return guide::read_lab("mine", lab_text(draft), catalog::kind_resolver());
}
const world::Kind& kind(const char* name) { return *catalog::find_kind(name); }

TEST(CanvasDraft, EveryLabsSystemRoundTrips) {
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    const Draft draft = make_draft(lab.title, lab.seed, lab.system);
    ASSERT_EQ(validation_error(draft), "") << file.name;
    EXPECT_TRUE(diagnose_system(draft.system).empty()) << file.name;
    EXPECT_EQ(guide::format_system_toml(read(draft).system), guide::format_system_toml(lab.system))
        << file.name;
    EXPECT_EQ(read(draft).seed, lab.seed);
  }
}

TEST(CanvasDraft, BoxesAreWhereTheyWereLeftWhenTheFileIsOpenedAgain) {
  Draft draft = shop();
  draft.spots[1] = {-40, 333};
  const guide::Lab saved = read(draft);
  const Draft again = make_draft(saved, saved.title, saved.seed, saved.system);
  EXPECT_EQ(again.spots, draft.spots);
  EXPECT_EQ(lab_text(again), saved.text) << "saving it again changes nothing";
}

TEST(CanvasDraft, EveryLabKeepsItsTextStepsAndChallenges) {
  const auto trimmed = [](const std::string& text) {
    return text.substr(std::min(text.size(), text.find_first_not_of('\n')));
  };
  const auto steps_of = [](const guide::Lab& lab) {
    return lab.text.substr(std::min(lab.text.size(), lab.text.find("\n## ")));
  };
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    Draft draft = make_draft(lab, "Mine", 9, lab.system);
    draft.system.link.delay = milliseconds(17);
    const guide::Lab copy = read(draft);
    EXPECT_EQ(std::tuple(copy.title, copy.seed, copy.family, copy.number),
              std::tuple("Mine", 9u, "my systems", 0u));
    EXPECT_EQ(copy.system.link.delay, milliseconds(17));
    EXPECT_EQ(trimmed(copy.prose), trimmed(lab.prose)) << file.name;
    EXPECT_EQ(steps_of(copy), steps_of(lab)) << file.name;
    EXPECT_EQ(std::tuple(copy.summary, copy.limit), std::tuple(lab.summary, lab.limit))
        << file.name;
  }
}

TEST(CanvasDraft, StepsThatNameARemovedGroupAreLeftOut) {
  const guide::Lab lab = catalog::load_lab("cache-stampede");
  Draft draft = make_draft(lab, "Mine", 1, lab.system);
  EXPECT_FALSE(would_drop_lab_steps(draft));
  remove_group(draft, 1);
  connect(draft, 1, 0);
  EXPECT_TRUE(would_drop_lab_steps(draft));
  EXPECT_EQ(validation_error(draft), "");
  EXPECT_TRUE(read(draft).steps.empty());
  EXPECT_NE(read(draft).prose.find("A cache stands in front of a store"), std::string::npos);
}

TEST(CanvasDraft, EverythingThatCanBeSetIsInTheFile) {
  Draft draft = shop();
  world::System& system = draft.system;
  system.link = {milliseconds(7), milliseconds(2), 4096, {}};
  system.machine.sync = milliseconds(3);
  system.disk.files = false;
  system.gateway.clients = 7;
  system.judge = false;
  for (const auto& info : system.groups[2].kind->settings)
    set_setting_override(system.groups[2].settings, info, info.initial);
  const world::System back = read(draft).system;
  EXPECT_EQ(guide::format_system_toml(back), guide::format_system_toml(system));
  EXPECT_TRUE(back.groups[2].settings.empty()) << "what is as by default is not written down";
  EXPECT_EQ(back.gateway.clients, 7u);
}

TEST(CanvasDraft, BoxesLieApartAndCallersAtTheLeft) {
  for (const auto& file : catalog::lab_files()) {
    const world::System system = catalog::load_lab(std::string(file.name)).system;
    const auto spots = auto_layout(system);
    for (std::size_t i = 0; i < spots.size(); ++i) {
      for (std::size_t j = 0; j < i; ++j)
        EXPECT_TRUE(std::abs(spots[i].x - spots[j].x) > kBoxSize.x ||
                    std::abs(spots[i].y - spots[j].y) > kBoxSize.y)
            << file.name;
      for (const std::size_t to : callees_of(system, i))
        EXPECT_LT(spots[i].x, spots[to].x) << file.name;
    }
  }
}

// A thousand changes of every kind, all undone one by one and then redone.
TEST(CanvasDraft, EveryChangeCanBeUndone) {
  core::Rng rng(5);
  Draft draft = shop();
  UndoHistory edits;
  edits.checkpoint(draft);
  std::vector<Draft> states{draft};
  const auto same = [](const Draft& a, const Draft& b) {
    return lab_text(a) == lab_text(b) && a.spots == b.spots;
  };
  while (states.size() <= 1000) {
    const std::size_t count = draft.spots.size(), which = rng.below(count),
                      other = rng.below(count);
    const std::uint64_t what = rng.below(8);
    if (what == 0) draft.title = "T" + std::to_string(rng.below(100));
    if (what == 1) draft.system.groups[which].count = 1 + rng.below(9);
    if (what == 2) draft.system.link.delay = milliseconds(rng.below(50));
    if (what == 3) rename_group(draft, which, "g" + std::to_string(states.size()));
    if (what == 4 && count < 8)
      add_group(draft, *catalog::kinds()[rng.below(catalog::kinds().size())], {});
    if (what == 5 && count > 1) remove_group(draft, which);
    if (what == 6)
      is_connected(draft.system, which, other) ? disconnect(draft, which, other)
                                               : connect(draft, which, other);
    if (what == 7) draft.spots[which].x += 10;
    edits.checkpoint(draft);
    if (!same(draft, states.back())) states.push_back(draft);
  }
  for (std::size_t i = states.size() - 1; i-- > 0;) {
    ASSERT_TRUE(edits.undo(draft));
    ASSERT_TRUE(same(draft, states[i]));
  }
  EXPECT_FALSE(edits.undo(draft));
  for (std::size_t i = 1; i < states.size(); ++i) {
    ASSERT_TRUE(edits.redo(draft));
    ASSERT_TRUE(same(draft, states[i]));
  }
  EXPECT_FALSE(edits.redo(draft));
}

TEST(CanvasDraft, ExplainsWhatIsWrong) {
  Draft draft = shop();
  draft.title = " ";
  EXPECT_EQ(validation_error(draft), "The system needs a title.");
  draft = shop();
  draft.seed = "many";
  EXPECT_EQ(validation_error(draft), "The seed must be an integer, such as 42.");
  draft = shop();
  draft.system.groups[0].name = "two words";
  EXPECT_NE(validation_error(draft).find("a group's name must be one short word"),
            std::string::npos)
      << validation_error(draft);
  EXPECT_EQ(validation_error(Draft{}),
            "Drag a mechanism onto the canvas, or start from a template.");
  draft = shop();
  draft.title = "A\n```system\n[[group]]\nkind = \"gossip\"\n```";
  EXPECT_EQ(read(draft).system.groups.size(), 5u) << "a title cannot break out of its line";
}

// For every invalid connection, the suggested alternative is valid.
TEST(CanvasDraft, EveryInvalidConnectionHasAWorkingFix) {
  std::size_t refused = 0;
  for (const auto* from : catalog::kinds())
    for (const auto* to : catalog::kinds()) {
      if (from->requests.empty() || can_connect(*from, *to)) continue;
      Draft draft;
      add_group(draft, *from, {});
      add_group(draft, *to, {300, 0});
      connect(draft, 0, 1);
      const auto troubles = diagnose_system(draft.system);
      ASSERT_FALSE(troubles.empty());
      EXPECT_EQ(troubles[0].from, 0u);
      EXPECT_EQ(troubles[0].to, 1u);
      EXPECT_NE(
          troubles[0].words.find(only_attaches(*to)                 ? "Nobody calls"
                                 : to->descriptor.reads_change_feed ? "stands beside its store"

                                 : from->calls_interfaces() ? "none of what it uses"
                                                            : "does not handle"),
          std::string::npos)
          << troubles[0].words;
      ++refused;
      for (const auto& help : troubles[0].helps) {
        Draft helped = draft;
        apply_fix(helped, troubles[0], help);
        for (const auto& left : diagnose_system(helped.system))
          EXPECT_EQ(left.from, kNoGroup) << from->name << " " << to->name;
      }
    }
  EXPECT_GT(refused, 50u);
}

TEST(CanvasDraft, EverySingleKindCanBeCompletedByTheSuggestedFixes) {
  for (const auto* alone : catalog::kinds()) {
    Draft draft;
    add_group(draft, *alone, {});
    EXPECT_EQ(diagnose_system(draft.system).empty(), validation_error(draft).empty())
        << alone->name;
    for (int i = 0; i < 3 && !diagnose_system(draft.system).empty(); ++i) {
      const Diagnostic trouble = diagnose_system(draft.system).front();
      ASSERT_FALSE(trouble.helps.empty()) << alone->name;
      apply_fix(draft, trouble, trouble.helps.front());
    }
    EXPECT_EQ(validation_error(draft), "") << alone->name;
  }
}

TEST(CanvasDraft, ACompanionJoinsTheRunWithoutABox) {
  Draft draft;
  add_group(draft, kind("shard"), {});
  EXPECT_TRUE(diagnose_system(draft.system).empty());
  const guide::Lab lab = read(draft);
  EXPECT_EQ(lab.system.groups.back().kind->name, "placement");
  EXPECT_EQ(make_draft(lab, "Again", 1, lab.system).system.groups.size(), 1u);
}

TEST(CanvasDraft, HandlersAndConnectionsFollowTheBoxesThatTheyName) {
  Draft draft = make_draft("Shop", 1, catalog::load_lab("shop").system);
  const auto index_of = [&](const char* name) {
    return static_cast<std::size_t>(draft.system.find(name) - draft.system.groups.data());
  };
  for (const char* name : {"payment", "events", "cache", "inventory"})
    rename_group(draft, index_of(name), std::string("x-") + name);
  ASSERT_EQ(validation_error(draft), "");
  EXPECT_NE(find_setting_override(draft.system.find("orders")->settings, "to.x-payment.timeout"),
            nullptr);
  change_kind(draft, index_of("stock"), kind("raft"));
  disconnect(draft, index_of("orders"), index_of("x-payment"));
  remove_group(draft, index_of("x-cache"));
  remove_group(draft, index_of("x-events"));
  EXPECT_NE(validation_error(draft).find("`sales`: it has no input"), std::string::npos);
  remove_group(draft, index_of("sales"));
  EXPECT_EQ(validation_error(draft), "");
  EXPECT_FALSE(is_connected(draft.system, index_of("orders"), index_of("x-payment")));
}

TEST(CanvasDraft, RoutesAndVersionsFollowTheBoxesThatTheyName) {
  for (const char* lab : {"api-gateway", "blue-green-and-the-database"}) {
    Draft draft = make_draft("Shop", 1, catalog::load_lab(lab).system);
    for (std::size_t i = 0; i < draft.system.groups.size(); ++i)
      rename_group(draft, i, "x-" + draft.system.groups[i].name);
    EXPECT_EQ(validation_error(draft), "") << lab;
  }
}

TEST(CanvasDraft, SettingChangesAreCommandsAndOtherChangesNeedARestart) {
  const Draft before = shop();
  Draft after = before;
  const auto& infos = after.system.groups[2].kind->settings;
  const auto workers = std::find_if(infos.begin(), infos.end(),
                                    [](const auto& info) { return info.name == "workers"; });
  set_setting_override(after.system.groups[2].settings, *workers, "9");
  set_setting_override(
      after.system.groups[2].settings,
      *std::find_if(infos.begin(), infos.end(), [](const auto& i) { return i.name == "time"; }),
      "7ms");
  EXPECT_EQ(setting_change_commands(before.system, after.system),
            (std::vector<std::string>{"set shop workers=9", "set shop time=7ms"}));
  EXPECT_FALSE(needs_restart(before.system, after.system));
  after.system.groups[2].count = 3;
  EXPECT_TRUE(needs_restart(before.system, after.system));
}

}  // namespace
}  // namespace window
