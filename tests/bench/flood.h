// Measures the cost of drawing 100 nodes with 5,000 messages in flight, against a bare loop that
// adds the same shapes to a draw list. Shared by the benchmark and its regression test.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/shell/player.h"
#include "app/window/widgets/charts.h"
#include "imgui.h"

namespace bench {

// Nodes that keep passing a fixed number of messages around. The run is played for a while, then
// paused.
class Flood {
 public:
  Flood(std::size_t nodes, std::size_t tokens);
  // Runs these commands, plays for `more`, and waits until everything is indexed.
  void play(core::Duration more, const std::vector<std::string>& commands = {});
  window::RunView view() const { return player_.view(); }

 private:
  void frames_until(const std::function<bool()>& done);
  window::BackgroundCloser closer_;
  window::Player player_;
};

// The viewpoint. `flow`: 0 draws single messages, 1 draws flows, as the window would for this many.
struct Sight {
  explicit Sight(const window::RunView& view, float flow = 0);
  window::ClusterLayout places;
  window::NameCache names;
  window::Viewport lens;
};

// Best times over several rounds, interleaved so that machine noise affects both. `also`: extra
// work folded and drawn in each round, and its equivalent in the bare loop.
struct Cost {
  std::size_t messages = 0, lines = 0;
  int whole_vertices = 0, bare_vertices = 0;
  double whole_ms = 1e9, bare_ms = 1e9;
  double times() const { return whole_ms / bare_ms; }
};
struct Also {
  std::function<void(ImDrawList&)> whole = [](ImDrawList&) {}, bare = [](ImDrawList&) {};
};
Cost topology_cost(const window::RunView& view, const Sight& sight, int rounds,
                   const Also& also = {});

// A space-time diagram below the topology, showing the last 20,000 events individually.
class Below {
 public:
  explicit Below(const window::RunView& view);
  Also also();
  std::size_t events() const { return shapes_.events; }

 private:
  const window::RunView& view_;
  window::Lanes lanes_;
  window::SpaceTimeQuery ask_;
  window::SpaceTimeShapes shapes_;
};

}  // namespace bench
