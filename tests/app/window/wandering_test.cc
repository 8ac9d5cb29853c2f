// A monkey test: random clicks, drags, keys and text on the whole window, at sizes from tiny to
// full screen. The program must not crash, and must still be able to open a lab afterwards.
//
//   FAULTLINE_WANDER=20 build/tests/app_test --gtest_filter=Wandering.*        runs 20 wanderers
//   FAULTLINE_WANDER=17..17 ..                                                 runs one of them
//
// A seed fixes the random choices, but what they hit also depends on background threads. To repeat a
// failure, run many wanderers.
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <iostream>

#include "labs/engine/catalog/labs.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/text.h"
#include "tests/app/window/whole.h"

namespace window {
namespace {

constexpr int kInputs = 800;  // Per wanderer.

class Wanderer {
 public:
  Wanderer(Whole& whole, std::uint64_t seed)
      : whole_(whole), rng_(core::derive_seed(seed, "wanderer")) {}

  void step() {
    // Most inputs target a widget.
    const std::uint64_t what = rng_.below(100);
    if (what < 45) click(something());
    else if (what < 55) click(anywhere());
    else if (what < 65) drag();
    else if (what < 75) {
      tester().move(anywhere().x, anywhere().y);
      tester().wheel(0, static_cast<float>(rng_.below(9)) - 4);
    } else if (what < 90) press_key();
    else if (what < 97) type();
    else resize();
    whole_.window().draw_until_stable(static_cast<double>(1 + rng_.below(300)) / 1000);
  }
  // Restores the default window.
  void calm_down() {
    tester().release_all();
    ImGui::GetIO().DisplaySize = {1600, 1000};
    for (int i = 0; i < 5; ++i) whole_.key({kEscape});
  }

 private:
  InputQueue& tester() { return whole_.window().stage().input; }
  ImVec2 anywhere() {
    const ImVec2 size = ImGui::GetIO().DisplaySize;
    const float x = static_cast<float>(rng_.uniform01()) * size.x;
    return {x, static_cast<float>(rng_.uniform01()) * size.y};
  }
  ImVec2 something() {
    const auto& probes = whole_.window().stage().probes();
    if (probes.empty()) return anywhere();
    const TestProbe& test_probe = probes[rng_.below(probes.size())];
    return {(test_probe.least.x + test_probe.greatest.x) / 2,
            (test_probe.least.y + test_probe.greatest.y) / 2};
  }
  void click(ImVec2 at) {
    const int button = rng_.chance(0.85) ? 0 : 1;
    tester().move(at.x, at.y);
    for (int times = rng_.chance(0.1) ? 2 : 1; times > 0; --times) {
      tester().button(button, true);
      tester().button(button, false);
    }
  }
  void drag() {
    const ImVec2 from = rng_.chance(0.7) ? something() : anywhere();
    const ImVec2 to = rng_.chance(0.5) ? something() : anywhere();
    const int button = rng_.chance(0.85) ? 0 : 1;
    tester().move(from.x, from.y);
    tester().button(button, true);
    for (float part = 0.25f; part < 1; part += 0.25f)
      tester().move(from.x + (to.x - from.x) * part, from.y + (to.y - from.y) * part);
    tester().move(to.x, to.y);
    tester().button(button, false);
  }
  void press_key() {
    const int held[] = {kCtrl, kShift, kAlt};
    const int holds = rng_.chance(0.4) ? held[rng_.below(3)] : 0;
    const int key = rng_.chance(0.5) ? static_cast<int>(kSpace + rng_.below(64))
                                     : static_cast<int>(kEscape + rng_.below(46));
    if (holds != 0) tester().key(holds, true);
    tester().key(key, true);
    tester().key(key, false);
    if (holds != 0) tester().key(holds, false);
  }
  void type() {
    for (std::uint64_t left = 1 + rng_.below(20); left > 0; --left)
      tester().push_character(rng_.chance(0.9) ? static_cast<unsigned>(' ' + rng_.below(95))
                                               : static_cast<unsigned>(rng_.below(0x11000)));
  }
  void resize() {
    const float width = static_cast<float>(40 + rng_.below(2500));
    ImGui::GetIO().DisplaySize = {width, static_cast<float>(40 + rng_.below(1500))};
  }

  Whole& whole_;
  core::Rng rng_;
};

struct Range {
  std::uint64_t first = 1, last = 3;
};

Range wanderers() {
  Range range;
  const char* const words = std::getenv("FAULTLINE_WANDER");
  if (words == nullptr) return range;
  const std::string_view text = words;
  const auto dots = text.find("..");
  EXPECT_TRUE(dots == text.npos ? core::parse(text, range.last)
                                : core::parse(text.substr(0, dots), range.first) &&
                                      core::parse(text.substr(dots + 2), range.last));
  return range;
}

// Typed text may be used as a file name.
struct Elsewhere {
  Elsewhere() { std::filesystem::current_path(folder.path()); }
  ~Elsewhere() { std::filesystem::current_path(before); }
  std::filesystem::path before = std::filesystem::current_path();
  record::Folder folder;
};

TEST(Wandering, TheWindowSurvivesRandomInput) {
  const Elsewhere elsewhere;
  const Range range = wanderers();
  for (std::uint64_t seed = range.first; seed <= range.last; ++seed) {
    std::cout << "wanderer " << seed << std::endl;  // Identifies the seed after a crash.
    Whole whole;
    Wanderer wanderer(whole, seed);
    for (int i = 0; i < kInputs; ++i) {
      wanderer.step();
      if (whole.shell().should_quit()) whole.start_again();
    }
    wanderer.calm_down();
    whole.want(GoToPage{Page::labs});
    EXPECT_TRUE(whole.until([&] { return !whole.window().stage().probes().empty(); }));
    whole.want(OpenLab{"raft-elections", {}, false, {}});
    // The wanderer may have hidden the stage or enlarged another panel, and a layout is kept.
    whole.want(ShowPanel{"topology"});
    EXPECT_TRUE(whole.until([&] { return whole.sees("node:S1"); }))
        << "wanderer " << seed << whole.all();
  }
}

double megabytes_taken() {
  std::ifstream in("/proc/self/statm");
  double all = 0, resident = 0;
  in >> all >> resident;
  return resident * static_cast<double>(::sysconf(_SC_PAGESIZE)) / 1e6;
}

TEST(Wandering, ClosedRunsUseNoMemory) {
  Whole whole;
  const auto look_at = [&](int runs) {
    for (int i = 0; i < runs; ++i) {
      whole.want(OpenLab{i % 2 == 0 ? "sync-versus-async" : "replication-lag", {}, false, {}});
      EXPECT_TRUE(whole.until([&] {
        if (whole.shell().player() == nullptr) return false;
        // The world is paused while the lab asks for a prediction.
        if (!whole.view().playing) whole.want(Play{true});
        return whole.view().end > core::kStart + std::chrono::seconds(2 + i % 3);
      }));
    }
    whole.want(GoToPage{Page::labs});
    EXPECT_TRUE(whole.until([&] { return !whole.shell().busy(); }));
    return megabytes_taken();
  };
  const double before = look_at(6);
  const double after = look_at(24);
  EXPECT_LT(after, before + 8);
}

}  // namespace
}  // namespace window
