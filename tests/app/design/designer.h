// A person at the Design page, with a mouse and a data folder.
#pragma once
#include "tests/app/window/whole.h"
#include "tests/support/paths.h"

namespace window {

class Designer : public Whole {
 public:
  // It misses one requirement of three.
  void open_sample() {
    want(OpenDesign{source_path("tests/app/one-service.md")});
    window().draw_until_idle();
  }
  // Waits for the review that it may start.
  void press(const std::string& name) {
    click(name);
    window().draw_until_idle();
  }
  void fill(const std::string& field, const std::string& words) {
    click(field);
    key({kCtrl, kA});
    type(words);
    key({kEnter});
    window().draw_until_idle();
  }
  ImVec2 center(const std::string& name) {
    const TestProbe* const probe = window().stage().find(name);
    EXPECT_NE(probe, nullptr) << name << " is not among:" << all();
    if (probe == nullptr) return {};
    return {(probe->least.x + probe->greatest.x) / 2, (probe->least.y + probe->greatest.y) / 2};
  }
  void drag_down(const std::string& name, float distance) {
    const ImVec2 from = center(name);
    InputQueue& input = window().stage().input;
    input.move(from.x, from.y);
    window().draw_until_stable();
    input.button(0, true);
    for (const float share : {0.0f, 0.25f, 0.5f, 1.0f}) {
      input.move(from.x, from.y + share * distance);
      window().draw_until_stable();
    }
    input.button(0, false);
    window().draw_until_stable();
  }
  testing::AssertionResult shows(const std::string& beginning) {
    if (all().find("\n  " + beginning) != std::string::npos) return testing::AssertionSuccess();
    return testing::AssertionFailure() << beginning << " is not among:" << all();
  }
};

}  // namespace window
