// End-to-end tests with a real window, mouse and keyboard. Each test asserts on the recorded run,
// never on pixels.
#include "tests/system/screen/screen.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "labs/engine/catalog/labs.h"
#include "tests/support/paths.h"
#include "tests/system/screen/drop_source.h"

namespace window {
namespace {

struct OnScreen : testing::Test {
  void SetUp() override {
    if (!Screen::available()) GTEST_SKIP() << "no Xvfb or xdotool here";
  }
};

// A lesson pauses by itself once its first step is done, and Space would then resume it. So this
// waits for that pause first. After it, only the keys start and stop the run.
void resume_and_pause_by_key(Screen& screen) {
  ASSERT_TRUE(screen.wait(
      [](const Seen& s) { return s.number("step_done") == 1 && s.number("playing") == 0; }));
  const double paused_at = screen.seen().number("at");
  screen.key("space");
  ASSERT_TRUE(screen.wait(
      [&](const Seen& s) { return s.number("playing") == 1 && s.number("at") > paused_at; }));
  screen.key("space");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("playing") == 0; }));
}

TEST_F(OnScreen, TheWindowOpensOnTheGalleryAndTheKeyboardReachesEverything) {
  Screen screen({});
  EXPECT_EQ(screen.seen().number("place"), 0);
  screen.key("ctrl+k");
  ASSERT_TRUE(screen.wait_for("field:find"));
  screen.type("losing");
  ASSERT_TRUE(screen.wait_for("found:Losing the leader"));
  screen.key("Return");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("place") == 1; }));
  ASSERT_NO_FATAL_FAILURE(resume_and_pause_by_key(screen));
  EXPECT_EQ(screen.seen().facts["lab"], "raft-losing-the-leader");
  EXPECT_TRUE(screen.quit());
}

// The display is 1600x1000 and has no window manager that would shrink it.
TEST_F(OnScreen, AWindowThatWasLargerThanThisScreenFitsOnIt) {
  const program::Folder home;
  std::filesystem::create_directories(home / "config/faultline");
  std::ofstream(home / "config/faultline/preferences.json") << R"({"width": 2560, "height": 900})";
  const Screen screen({}, home.path());
  EXPECT_EQ(screen.seen().number("width"), 1600);
  EXPECT_EQ(screen.seen().number("height"), 900);
}

TEST_F(OnScreen, TheDesktopFindsItsMenuEntryAndItsIcon) {
  const Screen screen({});
  EXPECT_EQ(screen.property("WM_CLASS"), "WM_CLASS(STRING) = \"faultline\", \"faultline\"\n");
  const std::string entry = program::text_of(source_path("assets/desktop/faultline.desktop"));
  EXPECT_TRUE(program::has(entry, "StartupWMClass=faultline\n")) << entry;
  EXPECT_TRUE(program::has(screen.property("_NET_WM_ICON"), "Icon (128 x 128)"));
}

TEST_F(OnScreen, AFileThatIsDroppedOnItOpensOrIsRefusedByName) {
  if (!can_drop_files()) GTEST_SKIP() << "no Xlib here";
  Screen screen({});
  const std::string lab = screen.home() + "/my own lab.md";
  std::ofstream(lab) << catalog::load_lab("raft-elections").text;
  EXPECT_EQ(screen.drop("file://" + screen.home() + "/my%20own%20lab.md"), "finished");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("place") == 1; }));
  EXPECT_EQ(screen.seen().facts["lab"], "my own lab");
  std::ofstream(screen.home() + "/mine.toml") << "base = \"light\"\nground = \"#fdf6e3\"\n";
  EXPECT_EQ(screen.drop("file://" + screen.home() + "/mine.toml"), "finished");
  EXPECT_TRUE(screen.wait(
      [&](const Seen& s) { return s.facts.at("theme") == screen.home() + "/mine.toml"; }));
  EXPECT_EQ(screen.drop("file:///etc/passwd"), "finished");
  EXPECT_TRUE(
      screen.wait_for("said:passwd is not a run (.run), lab (.md), theme (.toml) or sweep."));
}

// On this layout Z and Y are swapped, and the question mark is elsewhere.
TEST_F(OnScreen, KeysFollowTheKeyboardLayout) {
  Screen screen({"open", "raft-losing-the-leader"});
  if (!screen.keyboard("de")) GTEST_SKIP() << "no setxkbmap here";
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("step_done") == 1; }));
  screen.key("ctrl+Right");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("step") == 1; }));
  screen.key("ctrl+Return");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("commands") > 0; }));
  screen.key("ctrl+z");
  ASSERT_TRUE(screen.wait([](const Seen& s) { return s.number("commands") == 0; }));
  screen.key("question");
  EXPECT_TRUE(screen.wait_for("text:Keys and mouse"));
}

TEST_F(OnScreen, APausedWindowGoesToSleep) {
  Screen screen({"open", "raft-losing-the-leader"});
  ASSERT_NO_FATAL_FAILURE(resume_and_pause_by_key(screen));
  ASSERT_GT(screen.context_switches(), 0);
  // After its last frames, nothing wakes the window, and no other thread spins.
  EXPECT_TRUE(screen.wait([&](const Seen&) {
    const long before = screen.context_switches();
    std::this_thread::sleep_for(std::chrono::seconds(2));
    return screen.context_switches() == before && !screen.has_running_thread();
  }));
}

}  // namespace
}  // namespace window
