// A player for tests: it runs without a window, on simulated frames, and waits for the world's
// thread when needed.
#pragma once
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <thread>

#include "app/window/shell/player.h"
#include "labs/engine/catalog/labs.h"
#include "tests/support/wait.h"

namespace window {

using namespace std::chrono_literals;

inline std::unique_ptr<session::Session> lab_session(
    const std::string& lab, const std::vector<std::string>& settings = {}) {
  session::SessionConfig origin;
  origin.lab = catalog::load_lab(lab);
  guide::apply_settings(origin.lab.system, settings);
  origin.seed = origin.lab.seed;
  origin.settings = settings;
  origin.program = "faultline test";
  return std::make_unique<session::Session>(std::move(origin));
}

class Playing {
 public:
  explicit Playing(const std::string& lab = "raft-elections") : Playing(lab_session(lab)) {}
  explicit Playing(std::unique_ptr<session::Session> session)
      : player(std::move(session), leaving, {}, [] {}) {}

  // Runs frames of this duration until `done`.
  bool until(const std::function<bool()>& done, double seconds = 0.05) {
    return eventually(done, [&] {
      frame(seconds);
      std::this_thread::sleep_for(1ms);
    });
  }
  void frame(double seconds = 0.05) {
    player.tick(seconds);
    for (auto& action : player.take_notices()) take(action);
  }
  // Waits until the world's thread has reached its limit and the window has noticed.
  void rest() {
    ASSERT_TRUE(until(
        [&] {
          const auto status = player.session().status();
          return !status.working && status.rebuilding >= 1 &&
                 player.view().status.version == status.version && player.view().indexed >= 1;
        },
        0));
    frame(0);
  }
  void want(const RunAction& action) {
    ActionQueue answers;
    player.handle_action(action, selection, answers);
    for (auto& answer : answers.take()) take(answer);
  }
  // Runs to exactly this moment, however busy the machine is.
  void run_to(core::Duration end) {
    // No button does this.
    const_cast<session::Session&>(player.session()).run_until(core::kStart + end);
    EXPECT_TRUE(until([&] { return player.view().at >= core::kStart + end; }));
    rest();
  }
  // Plays as a user would, so it may stop up to a second late.
  void play_to(core::Duration end) {
    want(SetSpeed{8});  // At 10 or more, it would pause after each finished step.
    want(Play{true});
    EXPECT_TRUE(until([&] { return player.view().at >= core::kStart + end; }));
    want(Play{false});
    rest();
  }
  RunView view() const { return player.view(); }

  BackgroundCloser leaving;
  Player player;
  Selection selection;
  std::vector<std::string> said;

 private:
  void take(const UiAction& action) {
    if (const auto* say = std::get_if<ShowToast>(&action)) said.push_back(say->text);
    if (const auto* play = std::get_if<Play>(&action)) want(*play);
  }
};

}  // namespace window
