// Finding and reading a reference page in the window.
#include <gtest/gtest.h>

#include "app/window/shell/keys.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

bool has_measured(Whole& whole, const std::string& label) {
  return whole.until([&] { return whole.sees("figure:" + label); });
}

void scroll_down(Whole& whole) {
  whole.window().stage().input.move(700, 400);
  whole.window().stage().input.wheel(0, -11);
  whole.window().draw_until_stable();
}

TEST(ReferenceInTheWindow, AFigureOpensItsRun) {
  Whole whole;
  whole.click("section:Reference");
  save_picture(whole.window().stage(), "reference-index");
  whole.click("reference:consensus");
  ASSERT_TRUE(has_measured(whole, "2 of 5 are down"));
  save_picture(whole.window().stage(), "reference-page");
  whole.click("figure:2 of 5 are down");
  ASSERT_TRUE(whole.until([&] { return whole.shell().player() != nullptr; }));
  EXPECT_EQ(whole.view().lab.system.find("db")->count, 5u);

  whole.key({kCtrl, kK});
  whole.type("consensus");
  whole.key({kEnter});
  EXPECT_TRUE(has_measured(whole, "2 of 5 are down")) << "the page comes before the run's metrics";
}

TEST(ReferenceInTheWindow, ThePaletteFindsAPageThatLinksToPagesAndLabs) {
  Whole whole;
  whole.key({kCtrl, kK});
  whole.type("reference bulkhead");
  whole.key({kEnter});
  ASSERT_TRUE(has_measured(whole, "Shared workers"));
  scroll_down(whole);
  save_picture(whole.window().stage(), "reference-end");
  whole.click("button:Rate limiting");
  ASSERT_TRUE(has_measured(whole, "100 per second"));
  scroll_down(whole);
  scroll_down(whole);
  whole.click("button:NGINX at Netflix");
  ASSERT_TRUE(whole.until([&] { return whole.shell().player() != nullptr; }));
  EXPECT_EQ(whole.view().lab.name, "nginx-at-netflix");
}

TEST(ReferenceInTheWindow, TheSearchFindsPages) {
  Whole whole;
  whole.click("field:search labs");
  whole.type("breaker");
  save_picture(whole.window().stage(), "reference-search");
  whole.click("reference:circuit-breaker");
  EXPECT_TRUE(has_measured(whole, "No breaker"));
}

TEST(ReferenceInTheWindow, AQuestionFindsThePageThatItNames) {
  Whole whole;
  whole.click("field:search labs");
  whole.type("how much latency does consensus add?");
  EXPECT_TRUE(whole.sees("reference:consensus"));
}

TEST(ReferenceInTheWindow, TheSearchFindsTemplates) {
  Whole whole;
  whole.click("field:search labs");
  whole.type("shop");
  whole.click("template:shop");
  ASSERT_TRUE(whole.until([&] { return whole.shell().player() != nullptr; }));
  EXPECT_EQ(whole.view().lab.name, "shop");
}

}  // namespace
}  // namespace window
