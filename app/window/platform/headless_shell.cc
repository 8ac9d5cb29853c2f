#include "app/window/platform/headless_shell.h"

#include <chrono>
#include <thread>
#include <utility>

namespace window {

HeadlessShell::HeadlessShell(Setup setup)
    : stage_(setup.width, setup.height), shell_([&] {
        if (!setup.outside.copy)
          setup.outside.copy = [this](const std::string& text) { copied_ = text; };
        return std::move(setup.outside);
      }()) {
  shell_.preferences.theme = setup.theme;
  shell_.preferences.scale = setup.scale;
}

void HeadlessShell::apply_preferences() {
  stage_.scale = shell_.preferences.scale;
  stage_.colors = &shell_.current_theme();
}

void HeadlessShell::frame(double seconds) {
  apply_preferences();
  stage_.frame([&] { shell_.draw(seconds); }, seconds);
  shell_.after_render();
}

void HeadlessShell::draw_until_stable(double seconds) {
  apply_preferences();
  stage_.draw_until_stable([&] { shell_.draw(seconds); }, seconds);
  shell_.after_render();
}

void HeadlessShell::draw_until_idle() {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::minutes kPatience{2};
  Clock::time_point since = Clock::now();
  for (int still = 0; still < 6 && Clock::now() - since < kPatience; ++still) {
    draw_until_stable();
    if (shell_.is_reviewing()) since = Clock::now();
    if (!shell_.busy() && !shell_.is_reviewing()) continue;
    std::this_thread::sleep_for(std::chrono::milliseconds(shell_.busy() ? 2 : 20));
    still = 0;
  }
}

}  // namespace window
