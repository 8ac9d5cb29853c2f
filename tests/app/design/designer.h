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
  testing::AssertionResult shows(const std::string& beginning) {
    if (all().find("\n  " + beginning) != std::string::npos) return testing::AssertionSuccess();
    return testing::AssertionFailure() << beginning << " is not among:" << all();
  }
};

}  // namespace window
