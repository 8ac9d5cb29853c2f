// The CPU cost of a frame of plots: folding the run and submitting it to a draw list, without a
// display or driver. The baseline is twelve plots of a short run, interleaved with the long ones.
#include <algorithm>
#include <chrono>
#include <ctime>
#include <memory>

#include "app/window/panels/plots/plots.h"
#include "app/window/platform/headless_ui.h"
#include "imgui.h"
#include "mechanisms/core/rng.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

constexpr int kPlots = 12;
const int kFrames = 40, kPlotRounds = scaled(7);

// A ten-second run in which each node has a gauge with the given number of samples. The first
// `timed` nodes also have that many latencies.
struct Run {
  Run(core::NodeId count, std::int64_t samples, core::NodeId timed = 1) : nodes(count) {
    record::RunHeader header;
    for (core::NodeId id = 1; id <= nodes; ++id)
      header.nodes.push_back({id, "S" + std::to_string(id), "made up", "servers"});
    recording = std::make_unique<record::Recording>(header, std::size_t{4} << 30);
    recording->on_name(1, "depth");
    recording->on_name(2, "wait_ms");
    core::Rng rng(1);
    line = std::make_unique<timeline::Timeline>(*recording);
    std::uint64_t id = 0;
    double depth = 0;
    for (std::int64_t i = 0; i < samples; ++i) {
      depth += rng.uniform01() - 0.5;
      const core::Time at(core::Duration(10'000'000'000 / samples * i));
      for (core::NodeId node = 1; node <= nodes; ++node)
        recording->on_event({at, ++id, record::EventKind::metric, node, 0, 1, 0, depth + node}, {});
      for (core::NodeId node = 1; node <= timed; ++node)
        recording->on_event({at, ++id, record::EventKind::metric, node, 0, 2, 0,
                             rng.uniform01() * rng.uniform01() * 20},
                            {});
      // Index each chunk while it is still in memory.
      if (i % 4096 == 0) line->catch_up(std::chrono::seconds(1));
    }
    while (!line->catch_up(std::chrono::seconds(1))) {}
  }
  core::NodeId nodes;
  std::unique_ptr<record::Recording> recording;
  std::unique_ptr<timeline::Timeline> line;
};

double processor_seconds() { return static_cast<double>(std::clock()) / CLOCKS_PER_SEC; }

class Window {
 public:
  Window(const Run& run, const std::vector<std::string>& plots) : run_(run) {
    plots_.set_plot_spec_lines(plots);
    selection_.follow = false;
  }
  // What happens during the measured frames: paused, following a playing run, or zooming in and out
  // by 1 % per frame.
  enum class Hand { stands, goes_along, zooms };
  double frames(window::HeadlessUi& stage, Hand hand) {
    const double began = processor_seconds();
    for (int i = 0; i < kFrames; ++i) {
      const auto length = std::chrono::milliseconds(5000);
      if (hand == Hand::goes_along) {
        selection_.from = core::kStart + std::chrono::milliseconds(16 * i);
        selection_.to = selection_.from + length;
      }
      if (hand == Hand::zooms)
        selection_.to =
            selection_.from + length + length / 100 * (i < kFrames / 2 ? i : kFrames - i);
      stage.frame([&] { draw(); });
    }
    return (processor_seconds() - began) / kFrames * 1e6;
  }

 private:
  void draw() {
    window::UiContext quiet = window::ui();
    quiet.probes = nullptr;  // No probes are needed.
    window::set_ui_context(quiet);
    ImGui::SetNextWindowPos({0, 0});
    ImGui::SetNextWindowSize(ImGui::GetIO().DisplaySize);
    ImGui::Begin("bench", nullptr, ImGuiWindowFlags_NoDecoration);
    const window::RunView view{lab_,
                               *run_.recording,
                               *run_.line,
                               status_,
                               moment_,
                               run_.line->end(),
                               run_.line->end(),
                               true,
                               false,
                               1,
                               false,
                               1,
                               false,
                               false,
                               true,
                               branches_,
                               0,
                               overlays_,
                               1};
    window::ActionQueue actions;
    plots_.draw(view, selection_, actions);
    ImGui::End();
  }
  const Run& run_;
  guide::Lab lab_;
  session::Status status_;
  timeline::ClusterSnapshot moment_;
  std::vector<window::BranchInfo> branches_;
  std::vector<window::OverlaidRun> overlays_;
  window::PlotsPanel plots_;
  window::Selection selection_;
};

// Twelve plots, one of them with percentiles.
Window twelve(const Run& run) {
  std::vector<std::string> lines{"metric wait_ms"};
  for (int i = 1; i < kPlots; ++i)
    lines.push_back("metric depth node=S" + std::to_string(1 + i % run.nodes));
  return Window(run, lines);
}

// Percentiles over a hundred nodes, combined and per node, compared with a gauge over all of them.
void percentiles_of_many(window::HeadlessUi& stage, Report& report) {
  const Run run(100, 20'000, 100);
  Window percentiles(run, {"metric wait_ms"}), greatest(run, {"metric depth nodes=max"});
  constexpr std::pair<Window::Hand, const char*> kHands[] = {
      {Window::Hand::stands, "paused"},
      {Window::Hand::goes_along, "following"},
      {Window::Hand::zooms, "zooming"}};
  for (const auto& [hand, words] : kHands) {
    std::vector<double> ours, theirs;
    for (int round = 0; round < kPlotRounds; ++round) {
      ours.push_back(percentiles.frames(stage, hand));
      theirs.push_back(greatest.frames(stage, hand));
    }
    report.add({"percentiles of 100 nodes, " + std::string(words), median(ours), "us/frame", ""});
    report.add({"maximum of 100 nodes, " + std::string(words), median(theirs), "us/frame", ""});
  }
}

}  // namespace

void plots_bench(Report& report) {
  // Tall enough to show all twelve. Twelve series of ten million samples would take gigabytes, so
  // that case and its baseline use two nodes with six plots each.
  window::HeadlessUi stage(800, 1700);
  const Run few(12, 2'000), many(12, scaled(1'000'000)), many_of_two(2, scaled(1'000'000)),
      most_of_two(2, scaled(10'000'000));
  Window windows[] = {twelve(few), twelve(many), twelve(many_of_two), twelve(most_of_two)};
  using Hand = Window::Hand;
  constexpr Hand kHands[] = {Hand::stands, Hand::goes_along, Hand::zooms};
  std::vector<double> took[4][3];
  for (int round = 0; round < kPlotRounds; ++round)
    for (std::size_t i = 0; i < 4; ++i)
      for (std::size_t h = 0; h < 3; ++h) took[i][h].push_back(windows[i].frames(stage, kHands[h]));
  const char* const words[] = {"paused", "following", "zooming"};
  for (std::size_t h = 0; h < 3; ++h) {
    const std::string hand = words[h];
    report.add({"12 plots of 2,000 samples each, " + hand, median(took[0][h]), "us/frame", ""});
    report.add({"1 million each / 2,000 each, " + hand, median(took[1][h]) / median(took[0][h]), "",
                "<= 1.5"});
    report.add({"10 million each / 1 million each, " + hand,
                median(took[3][h]) / median(took[2][h]), "", "<= 1.2"});
  }
  percentiles_of_many(stage, report);
}

}  // namespace bench
