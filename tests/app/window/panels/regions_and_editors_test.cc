// Three editors in three regions, by mouse and keyboard.
#include "app/window/shell/keys.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

struct ThreeWriters : testing::Test {
  ThreeWriters() {
    whole.want(OpenLab{"one-text-three-writers", {}, false, {}});
    play_until("node:E1");
    whole.click("choice:Editors");
  }
  // The guide may pause the run.
  void play_until(const std::string& probe) {
    EXPECT_TRUE(whole.until([&] {
      whole.shell().enqueue(Play{true});
      return whole.sees(probe);
    })) << probe
        << whole.all();
  }
  void point_at(const std::string& probe) {
    const TestProbe* const at = whole.window().stage().find(probe);
    ASSERT_NE(at, nullptr) << probe;
    whole.window().stage().input.move((at->least.x + at->greatest.x) / 2,
                                      (at->least.y + at->greatest.y) / 2);
    whole.window().draw_until_stable();
  }
  void hold(int button, bool down) {
    whole.window().stage().input.button(button, down);
    whole.window().draw_until_stable();
  }
  void choose(const std::string& frame, const std::string& row) {
    point_at(frame);
    hold(1, true);
    hold(1, false);
    whole.click("menu:" + row);
  }
  Whole whole;
};

TEST_F(ThreeWriters, TypeOnBothSidesOfACutAndMergeByAnotherRule) {
  whole.click("editor:E1:");
  whole.type("\"milk\"?x");
  whole.key({kBackspace});
  whole.key({kP});
  EXPECT_TRUE(whole.shell().preferences.all_panels) << "a letter is no shortcut here";
  play_until("editor:E3:\"milk\"?");
  choose("frame:ap-northeast-1:", "Cut it off");
  play_until("frame:ap-northeast-1:cut off");
  whole.click("editor:E3:\"milk\"?");
  whole.key({kHome});
  whole.type("caf\xe9 ");
  play_until("trouble:E3:edits not sent");
  whole.click("editor:E2:\"milk\"?");
  whole.type("!");
  whole.click("button:Heal and merge");
  play_until("editor:E1:caf\u00e9 \"milk\"?!");
  whole.click("button:Last write wins");
  play_until("editor:E1:\"milk\"?!");
}

TEST_F(ThreeWriters, ANodeIsDraggedIntoAZoneAndGoesDownWithItsRegion) {
  for (const char* trip : {"text:71 ms", "text:204 ms", "text:152 ms"}) play_until(trip);
  point_at("node:E3");
  hold(0, true);
  point_at("frame:eu-west-1c:");
  hold(0, false);
  play_until("text:E3 \u00b7 Ireland");
  choose("frame:eu-west-1:", "Take it down");
  play_until("frame:eu-west-1c:down");
  choose("frame:eu-west-1:down", "Restart");
  EXPECT_TRUE(whole.until([&] { return whole.view().moment.nodes[2].spell.up; }));
}

}  // namespace
}  // namespace window
