// The whole window in-process, with a library in a temporary folder, driven by mouse and keys.
#pragma once
#include <gtest/gtest.h>

#include <chrono>
#include <cmath>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "app/window/platform/headless_shell.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/support/wait.h"

namespace window {

class Whole {
 public:
  // With all panels, whichever of them a lab's step names.
  Whole() {
    shell().preferences.all_panels = true;
    window().draw_until_stable();
  }

  // Draws frames until the condition holds, giving other threads time to run.
  bool until(const std::function<bool()>& is_so) {
    return eventually(is_so, [&] {
      window().frame(0.05);
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    });
  }
  void want(UiAction action) {
    shell().enqueue(std::move(action));
    window().draw_until_stable();
  }
  // Modifiers first: key({kCtrl, kK}).
  void key(const std::vector<int>& chord) {
    for (const int k : chord) window().stage().input.key(k, true);
    window().draw_until_stable();
    for (auto k = chord.rbegin(); k != chord.rend(); ++k) window().stage().input.key(*k, false);
    window().draw_until_stable();
  }
  void type(const std::string& words) {
    for (const char c : words) window().stage().input.push_character(static_cast<unsigned char>(c));
    window().draw_until_stable();
  }
  void click(const std::string& name) {
    ASSERT_TRUE(until([&] { return rests(name); })) << name << " is not on the screen:" << all();
    const TestProbe at = *window().stage().find(name);
    InputQueue& input = window().stage().input;
    input.move((at.least.x + at.greatest.x) / 2, (at.least.y + at.greatest.y) / 2);
    input.button(0, true);
    input.button(0, false);
    window().draw_until_stable();
  }
  bool sees(const std::string& name) { return window().stage().find(name) != nullptr; }
  std::string all() {
    std::string names;
    for (const auto& probe : window().stage().probes()) names += "\n  " + probe.name;
    return names;
  }
  RunView view() { return shell().player()->view(); }
  Shell& shell() { return window().shell(); }
  HeadlessShell& window() { return *window_; }
  // Closed, and opened again with the same folders.
  void start_again() {
    window_.reset();
    window_ = std::make_unique<HeadlessShell>(setup(folder_.path()));
    window().draw_until_stable();
  }
  std::string data(const std::string& below) const { return folder_ / ("data/" + below); }

 private:
  // What has just appeared may still move, because a panel learns its height by drawing. The frame
  // that shows this is so short that the run hardly moves on.
  bool rests(const std::string& name) {
    if (!sees(name)) return false;
    const ImVec2 before = window().stage().find(name)->least;
    window().frame(0.001);
    const TestProbe* const now = window().stage().find(name);
    return now != nullptr && std::hypot(now->least.x - before.x, now->least.y - before.y) < 1;
  }

  static HeadlessShell::Setup setup(const std::string& home) {
    HeadlessShell::Setup setup;
    setup.outside.program = "faultline test";
    setup.outside.folders = {home + "/data", home + "/config"};
    return setup;
  }
  record::Folder folder_;
  std::unique_ptr<HeadlessShell> window_ = std::make_unique<HeadlessShell>(setup(folder_.path()));
};

}  // namespace window
