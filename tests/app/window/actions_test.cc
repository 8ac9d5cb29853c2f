// The list of actions: it is complete and consistent, and the keyboard and the palette reach it.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "app/window/panels/command_palette.h"
#include "app/window/platform/input_queue.h"
#include "app/window/shell/action_list.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/labs.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

TEST(Actions, EachHasANameAndALineOfHelp) {
  std::set<std::string> names;
  for (const auto& action : all_actions()) {
    EXPECT_FALSE(action.name.empty());
    EXPECT_TRUE(action.help.ends_with(".")) << action.name << ": " << action.help;
    EXPECT_TRUE(names.insert(action.name).second) << action.name << " is there twice";
  }
  EXPECT_GT(names.size(), 30u);
}

TEST(Actions, NoKeyIsBoundTwice) {
  std::map<std::string, std::string> owners;
  for (const auto& action : all_actions())
    for (const auto& chord : action.keys) {
      const auto [owner, is_new] = owners.emplace(chord_text(chord), action.name);
      EXPECT_TRUE(is_new) << chord_text(chord) << " means " << owner->second << " and "
                          << action.name;
    }
}

std::optional<UiAction> pressed(const std::vector<int>& chord, bool in_a_field = false) {
  HeadlessUi stage(400, 300);
  std::optional<UiAction> seen;
  std::string typed;
  Tester tester(stage, [&] {
    if (in_a_field) {
      ImGui::SetKeyboardFocusHere();
      text_field("words", typed, "");
    }
    if (auto action = pressed_action(nullptr, Page::labs, 1)) seen = std::move(action);
  });
  tester.frame(2);
  tester.key(chord);
  return seen;
}

TEST(Actions, AKeyDoesItsAction) {
  const auto palette = pressed({kCtrl, kK});
  ASSERT_TRUE(palette && std::holds_alternative<OpenDialog>(*palette));
  EXPECT_EQ(std::get<OpenDialog>(*palette).dialog, "palette");
  const auto help = pressed({kShift, kSlash});
  ASSERT_TRUE(help && std::holds_alternative<OpenDialog>(*help));
  EXPECT_EQ(std::get<OpenDialog>(*help).dialog, "help");
}

TEST(Actions, ActionsThatNeedARunAreUnavailableWithoutOne) { EXPECT_FALSE(pressed({kSpace})); }

TEST(Actions, LettersGoToTheFocusedField) {
  EXPECT_TRUE(pressed({kF1}));
  EXPECT_FALSE(pressed({kF1}, true));
  EXPECT_FALSE(pressed({kCtrl, kZ}, true));
  EXPECT_TRUE(pressed({kCtrl, kK}, true));
}

TEST(CommandPalette, MatchesLettersInOrderAndPrefersWordStarts) {
  EXPECT_EQ(fuzzy_match_score("xyz", "fork here"), 0);
  EXPECT_GT(fuzzy_match_score("fh", "fork here"), 0);
  EXPECT_GT(fuzzy_match_score("fork", "fork here"), fuzzy_match_score("fork", "for a kite"));
  EXPECT_GT(fuzzy_match_score("lead", "Losing the leader"),
            fuzzy_match_score("lead", "replay needed"));
}

std::vector<guide::Lab> labs() {
  std::vector<guide::Lab> all;
  for (const auto& file : catalog::lab_files())
    all.push_back(guide::read_lab(std::string(file.name), file.text, catalog::kind_resolver()));
  return all;
}

TEST(CommandPalette, FindsLabsAndActionsWithoutARun) {
  const auto found =
      find("losing", nullptr, labs(), {}, available_actions(nullptr, Page::labs, 1), {});
  ASSERT_FALSE(found.empty());
  EXPECT_EQ(found.front().title, "Losing the leader");
  ASSERT_TRUE(std::holds_alternative<OpenLab>(found.front().action));
  EXPECT_EQ(std::get<OpenLab>(found.front().action).lab, "raft-losing-the-leader");
}

TEST(CommandPalette, EveryAvailableActionCanBeFoundByName) {
  const auto list = available_actions(nullptr, Page::labs, 1);
  for (const auto& action : list) {
    const auto found = find(action.name, nullptr, {}, {}, list, {});
    ASSERT_FALSE(found.empty()) << action.name;
    EXPECT_EQ(found.front().title, action.name);
  }
}

TEST(CommandPalette, GoesToAMomentHoweverItIsWritten) {
  Playing playing;
  const RunView view = playing.view();
  const auto goes_to = [&](const std::string& typed) {
    const auto found = find(typed, &view, {}, {}, {}, {});
    const auto* const seek = found.empty() ? nullptr : std::get_if<Seek>(&found[0].action);
    return seek == nullptr ? -1 : (seek->to - core::kStart) / 1ms;
  };
  EXPECT_EQ(goes_to(":12.4s"), 12'400);
  EXPECT_EQ(goes_to(":12.4"), 12'400) << "seconds, when nothing is said";
  EXPECT_EQ(goes_to(":00:12.480"), 12'480) << "as the window shows it";
  EXPECT_EQ(goes_to(":1:02"), 62'000);
  for (const char* wrong : {":", ":x", ":1:", ":-3", ":1e9", ":99999999999"})
    EXPECT_EQ(goes_to(wrong), -1) << wrong;
}

TEST(CommandPalette, RecentChoicesComeFirst) {
  const auto list = available_actions(nullptr, Page::labs, 1);
  EXPECT_EQ(find("", nullptr, {}, {}, list, {"Quit"}).front().title, "Quit");
}

TEST(CommandPalette, CanBeTypedIntoAndChosenFrom) {
  HeadlessUi stage(1000, 700);
  CommandPalette palette;
  ActionQueue commands;
  const auto all = labs();
  Tester tester(stage, [&] {
    palette.draw(nullptr, all, {}, available_actions(nullptr, Page::labs, 1), commands);
  });
  palette.open();
  tester.frame(2);
  tester.type("losing");
  tester.key({kEnter});
  ASSERT_EQ(commands.all().size(), 1u);
  EXPECT_TRUE(std::holds_alternative<OpenLab>(commands.all().front()));
  EXPECT_FALSE(palette.is_open());
}

TEST(CommandPalette, EscapeClosesItAndNothingHappens) {
  HeadlessUi stage(1000, 700);
  CommandPalette palette;
  ActionQueue commands;
  Tester tester(stage, [&] {
    palette.draw(nullptr, {}, {}, available_actions(nullptr, Page::labs, 1), commands);
  });
  palette.open();
  tester.frame(2);
  tester.key({kEscape});
  EXPECT_FALSE(palette.is_open());
  EXPECT_TRUE(commands.all().empty());
}

TEST(CommandPalette, FindsRunsByNameTagAndNoteAndOpensThem) {
  library::RunEntry run, broken;
  run.path = "/runs/a.run";
  run.name = "Split at night";
  run.tags = {"flaky"};
  run.note = "S3 waits";
  broken.path = "/runs/b.run";
  broken.name = "Split, too";
  broken.trouble = "it is damaged";
  for (const char* typed : {"split night", "flaky", "s3 waits"}) {
    const auto found = find(typed, nullptr, {}, {run, broken}, {}, {});
    ASSERT_EQ(found.size(), 1u) << typed << ": what cannot be opened is not offered";
    EXPECT_EQ(found[0].title, "Split at night");
    EXPECT_EQ(std::get<OpenRun>(found[0].action).path, "/runs/a.run");
  }
}

}  // namespace
}  // namespace window
