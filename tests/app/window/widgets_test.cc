#include "app/window/widgets/widgets.h"

#include "tests/app/window/tester.h"

namespace window {
namespace {

TEST(Tooltip, HoldsTheBeginningOfATextHoweverLongItIs) {
  HeadlessUi stage(400, 200);
  const std::string whole_log(50'000, 'x');
  Tester tester(stage, [&] {
    button("It");
    tooltip(whole_log);
  });
  tester.frame(2);
  tester.move(tester.center("button:It"));
  tester.frame(3);
  EXPECT_LT(truncate_for_tooltip(whole_log).size(), 3000u);
  EXPECT_EQ(truncate_for_tooltip("short"), "short");
}

// ImGui aborts on a zero-sized button, which a panel in a tiny window could produce.
TEST(HitArea, IsAtLeastAPixel) {
  HeadlessUi stage(400, 200);
  ImVec2 size;
  Tester tester(stage, [&] {
    invisible_button("nothing", {0, 0});
    size = ImGui::GetItemRectSize();
  });
  tester.frame();
  EXPECT_EQ(size.x, 1);
  EXPECT_EQ(size.y, 1);
}

// A slider that keeps the value it is dragged to.
struct Slid {
  Slid() { tester.frame(2); }
  double value = 1;
  int released = 0;
  HeadlessUi stage{400, 200};
  Tester tester{stage, [this] {
                  bool let_go = false;
                  slider("Scale", value, 0.5, 2.5, "", false, let_go);
                  released += let_go;
                }};
};

TEST(Slider, IsGrabbedByItsKnobWithoutAJumpAndReportsTheRelease) {
  Slid s;
  const ImVec2 knob = s.tester.center("slider:Scale");
  s.tester.click(ImVec2(knob.x + 3, knob.y));
  EXPECT_EQ(s.value, 1) << "a click on the knob changes nothing";
  EXPECT_EQ(s.released, 0);
  s.tester.drag({knob, {knob.x + 40, knob.y}});
  s.tester.frame();
  EXPECT_GT(s.value, 1.1);
  EXPECT_EQ(s.released, 1) << "once, however long the way was";
}

TEST(Slider, GoesToWhereItsTrackIsClicked) {
  Slid s;
  s.tester.click("track:Scale");
  s.tester.frame();
  EXPECT_NEAR(s.value, 1.5, 0.01);
  EXPECT_EQ(s.released, 1);
}

TEST(Tooltip, CutsNoLetterInTwo) {
  std::string letters;
  while (letters.size() < 10'000) letters += "\u00e9";
  const std::string cut = truncate_for_tooltip("x" + letters);
  ASSERT_TRUE(cut.ends_with("\u2026"));
  EXPECT_EQ((cut.size() - 4) % 2, 0u);
}

}  // namespace
}  // namespace window
