// Compares ten labs at their key moment, in three sizes, with reviewed pictures in
// tests/app/window/references/. The references are coarse, one pixel per block: different text or
// samples count as noise, but a missing or moved part of the window does not. The lab's text on the
// left is ignored.
//
// After an intended change, `FAULTLINE_DRAW_REFERENCES=1 build/tests/app_window_test
// --gtest_filter='*References*'` regenerates them. Review the pictures in build/pictures/ before
// you commit.
#include <cstdlib>
#include <fstream>

#include "app/window/platform/headless_shell.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/playing.h"
#include "tests/support/paths.h"

namespace window {
namespace {

constexpr int kBlock = 25;        // Pixels, for scale 1.
constexpr int kAlike = 40;        // How much a block may differ in any channel, out of 255.
constexpr double kNoise = 0.015;  // The fraction of blocks that may differ by more.

struct WindowSize {
  const char* name;
  int width, height;
  float scale;
};
constexpr WindowSize kSizes[] = {
    {"1600", 1600, 1000, 1}, {"1280", 1280, 800, 1}, {"200", 1600, 1000, 2}};

struct Moment {
  const char* lab;
  std::vector<std::pair<core::Duration, std::string>> commands;
  core::Duration at;
};
const Moment kMoments[] = {
    {"cascade-and-recovery",
     {{4s, "delay R1 300ms"},
      {8s, "set users.keys.hot=k00"},
      {8s, "set users.rate=300"},
      {12s, "crash C1"}},
     16s},
    {"sloppy-quorum-and-hints", {{3s, "isolate N3"}}, 6s},
    {"sync-versus-async",
     {{2s, "set replica.mode=sync"}, {3s, "delay R3 200ms"}, {6s, "crash R3"}},
     9s},
    {"cache-stampede", {{3s, "set store.time=200ms"}}, 5500ms},
    {"raft-elections", {{2s, "crash leader"}}, 2150ms},
    {"raft-losing-the-leader", {{2s, "isolate leader"}}, 5s},
    {"bulkhead-holds", {{1s, "set app.to.caches.use_bulkhead=on"}, {2s, "set caches.time=2s"}}, 4s},
    {"replication-lag", {{1s, "set R3 replica.apply_cost=100ms"}}, 6s},
    {"clock-skew-and-ntp", {{2s, "skew 2 +180ms"}}, 6s},
    {"hot-shard", {{2s, "set users.keys.hot=k10..k19"}}, 8s}};

// The mean color of each block.
struct Blocks {
  int width = 0, height = 0;
  std::vector<unsigned char> rgb;
};

Blocks blocks_of(const Picture& picture, int size) {
  Blocks blocks{picture.width / size, picture.height / size, {}};
  for (int row = 0; row < blocks.height; ++row)
    for (int column = 0; column < blocks.width; ++column)
      for (int part = 0; part < 3; ++part) {
        long sum = 0;
        for (int y = row * size; y < (row + 1) * size; ++y)
          for (int x = column * size; x < (column + 1) * size; ++x)
            sum +=
                picture
                    .rgba[(static_cast<std::size_t>(y) * static_cast<std::size_t>(picture.width) +
                           x) *
                              4 +
                          part];
        blocks.rgb.push_back(static_cast<unsigned char>(sum / (size * size)));
      }
  return blocks;
}

std::string path_of(const std::string& name) {
  return source_path("tests/app/window/references/") + name + ".ppm";
}

void write_blocks(const Blocks& blocks, const std::string& name) {
  std::ofstream out(path_of(name), std::ios::binary);
  out << "P6\n" << blocks.width << " " << blocks.height << "\n255\n";
  out.write(reinterpret_cast<const char*>(blocks.rgb.data()),
            static_cast<std::streamsize>(blocks.rgb.size()));
}

Blocks read_blocks(const std::string& name) {
  std::ifstream in(path_of(name), std::ios::binary);
  Blocks blocks;
  std::string kind;
  int most = 0;
  if (!(in >> kind >> blocks.width >> blocks.height >> most)) return {};
  in.get();
  blocks.rgb.resize(static_cast<std::size_t>(blocks.width) *
                    static_cast<std::size_t>(blocks.height) * 3);
  in.read(reinterpret_cast<char*>(blocks.rgb.data()),
          static_cast<std::streamsize>(blocks.rgb.size()));
  return blocks;
}

// The fraction of blocks that differ, starting at a column; 1 if the pictures cannot be compared.
double difference(const Blocks& a, const Blocks& b, int from) {
  if (a.width != b.width || a.height != b.height || a.width <= from) return 1;
  int others = 0;
  for (int row = 0; row < a.height; ++row)
    for (int column = from; column < a.width; ++column) {
      const std::size_t at = static_cast<std::size_t>(row * a.width + column) * 3;
      bool alike = true;
      for (std::size_t part = 0; part < 3; ++part)
        alike = alike && std::abs(a.rgb[at + part] - b.rgb[at + part]) <= kAlike;
      others += alike ? 0 : 1;
    }
  return static_cast<double>(others) / ((a.width - from) * a.height);
}

std::unique_ptr<session::Session> played(const Moment& moment) {
  auto session = lab_session(moment.lab);
  session->stop_at_violation(false);
  const auto until = [&](core::Duration at) {
    session->run_until(core::kStart + at);
    while (session->status().working || session->status().now < core::kStart + at)
      std::this_thread::sleep_for(1ms);
  };
  for (const auto& [at, command] : moment.commands) {
    until(at);
    const auto before = session->status().own_commands;
    session->submit(world::parse_command(command));
    while (session->status().own_commands == before) std::this_thread::sleep_for(1ms);
  }
  until(moment.at);
  return session;
}

struct Drawn {
  explicit Drawn(const Moment& moment)
      : screen([] {
          HeadlessShell::Setup setup;
          setup.outside.program = "faultline test";
          return setup;
        }()) {
    screen.shell().preferences.all_panels = true;
    screen.shell().open(played(moment));
  }
  Blocks at(const WindowSize& size) {
    ImGui::GetIO().DisplaySize = {static_cast<float>(size.width), static_cast<float>(size.height)};
    screen.shell().preferences.scale = size.scale;
    screen.draw_until_idle();
    const TestProbe* const legend = screen.stage().find("button:Legend");
    const int block = static_cast<int>(kBlock * size.scale);
    from = legend != nullptr ? static_cast<int>(legend->least.x) / block : 0;
    return blocks_of(screen.stage().picture(), block);
  }
  HeadlessShell screen;
  int from = 0;  // The column where the stage begins.
};

struct References : testing::TestWithParam<std::size_t> {};

TEST_P(References, TheWindowMatchesItsReviewedPicture) {
  const Moment& moment = kMoments[GetParam()];
  Drawn drawn(moment);
  for (const WindowSize& size : kSizes) {
    const std::string name = std::string(moment.lab) + "-" + size.name;
    const Blocks now = drawn.at(size);
    save_picture(drawn.screen.stage(), "reference-" + name);
    if (std::getenv("FAULTLINE_DRAW_REFERENCES") != nullptr) write_blocks(now, name);
    EXPECT_LE(difference(now, read_blocks(name), drawn.from), kNoise)
        << name << " looks different: see build/pictures/reference-" << name << ".png";
  }
}
INSTANTIATE_TEST_SUITE_P(Labs, References, testing::Range(std::size_t{0}, std::size(kMoments)),
                         [](const auto& which) {
                           std::string name = kMoments[which.param].lab;
                           std::erase(name, '-');
                           return name;
                         });

// A little later, only the samples and messages differ. Without the fault, the picture really
// changes.
TEST(ReferencesThemselves, TellAChangeFromNoise) {
  Moment moment = kMoments[5];
  Drawn drawn(moment);
  const Blocks now = drawn.at(kSizes[0]);
  drawn.screen.shell().enqueue(Seek{core::kStart + moment.at - 20ms});
  EXPECT_LE(difference(now, drawn.at(kSizes[0]), drawn.from), kNoise);
  drawn.screen.shell().enqueue(Seek{core::kStart + 1900ms});
  EXPECT_GT(difference(now, drawn.at(kSizes[0]), drawn.from), kNoise);
}

}  // namespace
}  // namespace window
