// A person with a mouse at the whole window, at 1280x800. A click counts only if it lands on what
// is visible. The run's time passes only when the test lets it, so every walk is repeatable.
#pragma once
#include <gtest/gtest.h>

#include <stdexcept>
#include <thread>

#include "app/window/platform/headless_shell.h"
#include "imgui_internal.h"

namespace window {

class Visitor {
 public:
  explicit Visitor(const std::string& lab, bool loopback = false) {
    shell().preferences.slow_down = false;
    window_.frame();
    want(OpenLab{lab, {}, loopback, {}});
    if (shell().player() == nullptr) fail("cannot open " + lab);
  }

  Shell& shell() { return window_.shell(); }
  RunView view() { return shell().player()->view(); }
  InputQueue& input() { return window_.stage().input; }
  const std::vector<TestProbe>& probes() { return window_.stage().probes(); }
  bool sees(const std::string& name) { return window_.stage().find(name) != nullptr; }
  bool sees_part(const std::string& part) {
    return std::ranges::any_of(
        probes(), [&](const TestProbe& probe) { return probe.name.find(part) != part.npos; });
  }
  // The index of the first probe with this name, from `first` on.
  std::size_t find(const std::string& name, std::size_t first = 0) {
    for (std::size_t i = first; i < probes().size(); ++i)
      if (probes()[i].name == name) return i;
    fail(name + " is not on the screen");
  }
  static ImVec2 center(const TestProbe& probe) {
    return {(probe.least.x + probe.greatest.x) / 2, (probe.least.y + probe.greatest.y) / 2};
  }
  [[noreturn]] void fail(std::string why) {
    for (const TestProbe& probe : probes()) why += " | " + probe.name;
    throw std::runtime_error(why);
  }

  // Draws until the input is used up and the window has caught up with the run.
  void settle() {
    for (int still = 0; still < 7; ++still) {
      frame(0);
      if (input().has_pending() || (shell().player() && view().indexed < 1)) still = 0;
    }
  }
  void want(UiAction action) {
    shell().enqueue(std::move(action));
    settle();
  }
  void click_at(ImVec2 at, int button = 0) {
    input().move(at.x, at.y);
    frame(0, 1);  // Long enough not to make a double-click.
    click_again(button);
  }
  void click_again(int button = 0) {
    input().button(button, true);
    input().button(button, false);
    settle();
  }
  void click(const std::string& name, int button = 0) {
    click_at(center(probes()[find(name)]), button);
  }
  void drag(const std::string& name, ImVec2 to) {
    const ImVec2 from = center(probes()[find(name)]);
    for (const auto& [at, down] : {std::pair{from, true}, {to, false}}) {
      input().move(at.x, at.y);
      settle();
      input().button(0, down);
      settle();
    }
  }
  // Turns the wheel over the lab's text or the details until the probe is in view, and clicks it.
  void scroll_and_click(const std::function<std::size_t()>& locate) {
    const TestProbe* const details = window_.stage().find("region:details");
    const bool is_detail = details != nullptr && center(probes()[locate()]).x > details->least.x;
    input().move(is_detail ? details->least.x + 8 : 8, 120);  // In its margin.
    frame(0);
    for (int turns = 0; turns < 100; ++turns) {
      const ImRect visible = ImGui::GetCurrentContext()->HoveredWindow->Rect();
      const ImVec2 at = center(probes()[locate()]);
      if (at.y > visible.Min.y + 8 && at.y < visible.Max.y - 8) return click_at(at);
      input().wheel(0, at.y < visible.GetCenter().y ? 2 : -2);
      settle();
    }
    fail("cannot scroll to " + probes()[locate()].name);
  }
  void scroll_and_click(const std::string& name) {
    scroll_and_click([&] { return find(name); });
  }
  void press(const std::vector<int>& chord) {
    for (const bool down : {true, false}) {
      for (const int key : chord) input().key(key, down);
      settle();
    }
  }
  void type(const std::string& text) {
    for (const char c : text) input().push_character(static_cast<unsigned char>(c));
    settle();
  }

  // Lets the run play until this is on the screen.
  void watch_for(const std::string& name) {
    for (int frames = 0; !sees(name); ++frames) {
      if (frames == 200) fail(name + " never came");
      if (!view().playing) click("button:Play");
      frame(0.25);
      settle();
    }
  }
  // To the exact time, or to the end of the attempt.
  void run_to(core::Duration time) {
    const_cast<session::Session&>(shell().player()->session()).run_until(core::kStart + time);
    wait_for_world();
    settle();
  }
  void frame(double run_seconds, double seconds = 1.0 / 60) {
    window_.stage().frame([&] { shell().draw(run_seconds); }, seconds);
    wait_for_world();
  }

 private:
  void wait_for_world() {
    while (shell().player() && shell().player()->session().status().working)
      std::this_thread::sleep_for(std::chrono::microseconds(100));
  }

  HeadlessShell window_{{.width = 1280, .height = 800, .outside = {}}};
};

}  // namespace window
