// The whole window in-process: keys whose effects go beyond one panel.
#include <gtest/gtest.h>

#include "tests/app/window/playing.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

// A lab that has run for three seconds and is paused.
struct Standing : Whole {
  Standing() {
    shell().open(lab_session("raft-losing-the-leader"));
    key({kSpace});
    EXPECT_TRUE(until([&] { return !view().playing; })) << "the first step is explained";
    key({kSpace});
    EXPECT_TRUE(until([&] { return view().end >= core::kStart + 3s; }));
    key({kSpace});
    EXPECT_TRUE(until([&] { return !view().playing && !view().status.working; }));
  }
};

TEST(Whole, TheUsersCommandsAreCopiedAsAScript) {
  Standing whole;
  whole.key({kCtrl, kShift, kC});
  EXPECT_TRUE(whole.sees("said:You have not given any command in this run yet."));
  whole.shell().enqueue(IssueCommand{"isolate leader"});
  EXPECT_TRUE(whole.until([&] { return whole.view().status.own_commands == 1; }));
  whole.key({kCtrl, kShift, kC});
  const auto script = world::parse_script(whole.window().clipboard_text());
  ASSERT_EQ(script.size(), 1u) << whole.window().clipboard_text();
  EXPECT_EQ(world::command_text(script[0].command), "partition leader | rest");
  EXPECT_EQ(core::kStart + script[0].wait, session::commands_of(whole.view().run).front().at);
}

TEST(Whole, AnEventIsFoundByTheKeyboardAlone) {
  Standing whole;
  whole.key({kCtrl, kF});
  whole.type("kind:note");
  ASSERT_TRUE(whole.until([&] { return whole.shell().selection().filter == "kind:note"; }));
  // In a text field, letters are not shortcuts.
  whole.key({kN});
  EXPECT_EQ(whole.shell().selection().row, timeline::kNone);
  whole.key({kEnter});
  whole.shell().enqueue(Seek{core::kStart});
  whole.window().draw_until_stable();
  std::size_t last = 0;
  for (int i = 0; i < 3; ++i) {
    whole.key({kN});
    const std::size_t row = whole.shell().selection().row;
    ASSERT_NE(row, timeline::kNone);
    EXPECT_EQ(whole.view().run.at(row).event.kind, record::EventKind::note);
    EXPECT_TRUE(i == 0 || row > last);
    last = row;
  }
  const std::size_t before = last;
  whole.key({kShift, kN});
  EXPECT_LT(whole.shell().selection().row, before);
  EXPECT_EQ(whole.view().run.at(whole.shell().selection().row).event.kind, record::EventKind::note);
}

}  // namespace
}  // namespace window
