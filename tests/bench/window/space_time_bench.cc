// The space-time diagram with 20,000 visible events: folding them and submitting their shapes to a
// draw list, compared with a bare loop that submits the same shapes. Nothing is rendered.
#include <algorithm>
#include <chrono>

#include "app/window/panels/space_time/paint.h"
#include "app/window/platform/headless_ui.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/ui_context.h"
#include "labs/engine/record/recording.h"
#include "mechanisms/core/rng.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

const int kSpaceTimeRounds = scaled(40);
constexpr std::size_t kEvents = 20'000;
constexpr core::NodeId kNodes = 5;

// Servers that message each other constantly, with a few losses.
void fill(record::Recording& run) {
  const char* const names[] = {"AppendEntries", "AppendReply", "partition"};
  for (record::NameId id = 1; id <= 3; ++id) run.on_name(id, names[id - 1]);
  core::Rng rng(1);
  struct Sent {
    core::NodeId from, to;
    record::NameId type;
    std::uint64_t id;
  };
  std::vector<Sent> under_way;
  std::uint64_t id = 0;
  while (id < kEvents) {
    const core::Time at =
        core::kStart + std::chrono::microseconds(50) * static_cast<std::int64_t>(id);
    if (under_way.size() > 20) {
      const Sent sent = under_way.front();
      under_way.erase(under_way.begin());
      const bool lost = rng.chance(0.05);
      run.on_event({at, ++id, lost ? record::EventKind::drop : record::EventKind::deliver, sent.to,
                    sent.from, lost ? 3u : sent.type, sent.id, 0},
                   {});
      continue;
    }
    Sent sent{static_cast<core::NodeId>(1 + rng.below(kNodes)),
              static_cast<core::NodeId>(1 + rng.below(kNodes)),
              static_cast<record::NameId>(1 + rng.below(2)), 0};
    if (sent.to == sent.from) sent.to = sent.from % kNodes + 1;
    run.on_event({at, ++id, record::EventKind::send, sent.from, sent.to, sent.type, 0, 0}, {});
    sent.id = id;
    under_way.push_back(sent);
  }
}

double best_ms(window::HeadlessUi& stage, const std::function<void(ImDrawList&)>& draw) {
  double best = 1e9;
  for (int round = 0; round < kSpaceTimeRounds; ++round) {
    double took = 0;
    stage.frame([&] {
      ImGui::Begin("bench");
      const window::UiContext loud = window::ui();
      window::UiContext quiet = loud;
      // Only tests need probes, and naming one costs more than drawing its arrow.
      quiet.probes = nullptr;
      window::set_ui_context(quiet);
      const auto began = std::chrono::steady_clock::now();
      draw(*ImGui::GetWindowDrawList());
      took = std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - began)
                 .count();
      window::set_ui_context(loud);
      ImGui::End();
    });
    best = std::min(best, took);
  }
  return best;
}

}  // namespace

void space_time_bench(Report& report) {
  record::RunHeader header;
  for (core::NodeId node = 1; node <= kNodes; ++node)
    header.nodes.push_back({node, "S" + std::to_string(node), "raft", "servers"});
  record::Recording run(header);
  fill(run);
  timeline::Timeline line(run);
  while (!line.catch_up(std::chrono::milliseconds(10))) {}
  const window::Lanes lanes = window::make_lanes(header.nodes, {}, 0, 300, 17, 44);
  window::TimeAxis time;
  time.shown = {core::kStart, line.end() + core::Duration(1)};
  time.left = 0;
  time.right = 1600;
  window::SpaceTimeShapes shapes;
  window::SpaceTimeQuery ask{line, lanes, time, nullptr, nullptr, {}};
  ask.most = kEvents * 10;  // Draw all events at full opacity.
  window::HeadlessUi stage(1600, 400);
  const double whole = best_ms(stage, [&](ImDrawList& list) {
    window::layout_space_time(ask, shapes);
    window::DrawListPainter painter(list);
    charts::paint_shapes(painter, run, shapes);
  });
  const double bare = best_ms(stage, [&](ImDrawList& list) {
    list.Flags |= ImDrawListFlags_AntiAliasedLinesUseTex;  // ImGui's default way to draw lines.
    for (const window::Arrow& a : shapes.arrows)
      list.AddLine({a.x0, a.y0}, {a.x1, a.y1}, 0x80ffffffu);
  });
  report.add({"arrows", static_cast<double>(shapes.arrows.size()), "", ""});
  report.add({"fold and submit", whole, "ms", ""});
  report.add({"bare loop of the same lines", bare, "ms", ""});
  report.add({"fold and submit / bare", whole / bare, "", "<= 2"});
}

}  // namespace bench
