// Editors in a world: cuts, crashes, callers, and the same keystrokes under each merge rule.
#include "tests/labs/scenarios/scenario.h"

namespace {

// What nobody else has is in brackets.
std::string editor_text(const auto& system, const std::string& node) {
  const core::Picture shown = system.picture(node);
  std::string all;
  for (const core::TextRun& run : shown.document->runs)
    all += run.unshared ? "[" + run.text + "]" : run.text;
  return all;
}

TEST(Editors, MergeTheSameKeystrokesByEachRule) {
  Scenario system({"editors editor 3"});
  system.run(
      "send E1 type milk; wait 1s; isolate E3; send E3 cursor 0; send E3 type \"oat \"; wait 1s; "
      "send E2 type !; wait 1s");
  EXPECT_EQ(editor_text(system, "E3"), "[oat ]milk");
  EXPECT_TRUE(system.shows("editor_unsent_edits of E3 == 1"));
  system.run("crash all; restart all; heal; wait 2s");
  for (const auto& [rule, text] : {std::pair{"last_write_wins", "milk!"},
                                   {"transformation", "oat milk!"},
                                   {"fugue", "oat milk!"}}) {
    system.run(std::string("set editors merge=") + rule);
    for (const char* node : {"E1", "E2", "E3"}) EXPECT_EQ(editor_text(system, node), text) << rule;
  }
}

TEST(Editors, ACaretKeepsItsPlaceAndNeverTearsALetter) {
  Scenario system({"editors editor 2"});
  system.run(
      "send E1 type n\u00e9\u00e9; send E1 cursor left; wait 1s; send E2 cursor 0; send E2 type "
      ">>; wait 1s; send E1 erase 1; send E1 type o; wait 1s");
  EXPECT_EQ(editor_text(system, "E2"), ">>no\u00e9");
}

TEST(Editors, TombstonesStayUntilEverybodyHasSeenTheDeletionByAnyPath) {
  Scenario system({"editors editor 3"});
  system.run("send E1 type abcdef; wait 1s; isolate E3; send E1 erase 5; send E3 type !; wait 3s");
  EXPECT_TRUE(system.shows("editor_tombstones of E2 == 5"));
  system.run("heal; partition E1 | E3; wait 3s");
  EXPECT_EQ(editor_text(system, "E1"), "a!");
  EXPECT_TRUE(system.run("heal; wait 3s").shows("max(editor_tombstones) == 1"));
}

TEST(Editors, AFullTextIsRefusedWithAReason) {
  Scenario system({"editors editor 1 max_length=16"});
  system.run("send E1 type 0123456789");
  EXPECT_THROW(system.world.apply("send E1 type 0123456789"), world::BadCommand);
}

TEST(Editors, ServeAServiceInBothWorlds) {
  const auto check = [](auto&& system) {
    EXPECT_TRUE(system.reaches("ops ok >= 20; min(editor_characters) > 10; no violation"));
  };
  const std::initializer_list<std::string> groups{"users users 1 >api rate=100",
                                                  "api service 1 >editors on.note=editors.edit",
                                                  "editors editor 3"};
  check(Scenario(groups));
  check(LoopbackScenario(groups));
}

}  // namespace
