// Builds and runs a six-node system with a real mouse on a real window, then returns to the canvas.
// No key is pressed.
#include <gtest/gtest.h>

#include "tests/system/screen/screen.h"

namespace window {
namespace {

TEST(CanvasJourney, ASystemIsBuiltRunAndEditedWithoutTheKeyboard) {
  if (!Screen::available()) GTEST_SKIP() << "no Xvfb or xdotool here";
  Screen screen({});
  screen.click("entry:Draw a system");
  screen.click("template:Empty");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.has("sheet") && !s.has("box:users"); }));
  const auto sheet = screen.seen().boxes.at("sheet");
  const auto put = [&](const std::string& kind, int percent) {
    const auto part = screen.seen().boxes.at("part:" + kind);
    const int x = sheet.left + (sheet.right - sheet.left) * percent / 100,
              y = sheet.top + (sheet.bottom - sheet.top) / 3;
    screen.drag({{part.x(), part.y()}, {x, y}});
    EXPECT_TRUE(screen.wait_for("box:" + kind));
  };
  put("users", 15);
  put("service", 48);
  put("raft", 82);
  const auto pull = [&](const std::string& from, const std::string& to) {
    const Seen seen = screen.seen();
    const auto out = seen.boxes.at("out:" + from), box = seen.boxes.at("box:" + to);
    screen.drag({{out.x(), out.y()}, {box.x(), box.y()}});
    EXPECT_TRUE(screen.wait_for("line:" + from + ">" + to));
  };
  pull("users", "service");
  pull("service", "raft");
  screen.click("button:Run");
  ASSERT_TRUE(
      screen.wait([](const Seen& s) { return s.number("at") > 1e9 && s.has("node:users-1"); }));
  screen.click("button:System");
  screen.click("button:Edit system");
  EXPECT_TRUE(screen.wait_for("line:users>service"));
  screen.click("button:Back to the run");
  EXPECT_TRUE(screen.wait_for("node:users-1"));
}

}  // namespace
}  // namespace window
