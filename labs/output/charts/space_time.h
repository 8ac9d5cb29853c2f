// The contents of a space-time diagram as plain shapes: lanes, arrows, crosses, glyphs and
// operation bars, or event density where there are too many events to show. Nothing here draws.
#pragma once
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"

namespace charts {

// One horizontal line, for a node or a collapsed group.
struct Lane {
  std::string name, group;
  std::vector<core::NodeId> nodes;
  float y = 0, height = 0;  // Its center and its height, in pixels.
  bool folded = false;      // It represents a whole group.
  bool thin = false;        // Only its messages and faults are shown.
};
struct Lanes {
  std::vector<Lane> all;
  std::vector<std::uint16_t> of_node;  // By id - 1.
  float spacing = 0, height = 0;       // Between two full-size lanes; the total.
  float y(core::NodeId node) const {
    return node - 1 < of_node.size() ? all[of_node[node - 1]].y : 0;
  }
  bool is_thin(core::NodeId node) const {
    return node - 1 < of_node.size() && all[of_node[node - 1]].thin;
  }
};
// What the user has collapsed.
struct CollapsedLanes {
  std::set<std::string> groups;  // All of their nodes share a lane.
  std::set<core::NodeId> nodes;  // Their lanes are thin.
};
// Lanes share the height, with a spacing between `least` and `most`.
Lanes make_lanes(const std::vector<record::NodeInfo>& nodes, const CollapsedLanes& folded,
                 float top, float height, float least, float most);

inline constexpr std::uint32_t kNoRow = 0xffffffffu;

// Dimmed: unrelated to the selection.
enum class Emphasis : std::uint8_t { dimmed, usual, lit };

struct Arrow {
  float x0 = 0, y0 = 0, x1 = 0, y1 = 0;
  std::uint32_t send = kNoRow, end = kNoRow;
  record::NameId type = 0;
  enum class Delivery : std::uint8_t { arrives, lost, under_way } ends = Delivery::arrives;
  Emphasis light = Emphasis::usual;
};
struct EventMarker {  // A glyph on a lane.
  enum class Kind : std::uint8_t {
    timer,
    persist,
    note,
    refuse,
    crash,
    restart,
    pause,
    resume,
    violation
  } what{};
  float x = 0, y = 0;
  std::uint32_t row = 0;
  Emphasis light = Emphasis::usual;
};
struct OperationBar {           // A client operation, from invoke to complete.
  float x0 = 0, x1 = 0, y = 0;  // Concurrent operations are stacked.
  std::uint32_t invoke = kNoRow, complete = kNoRow;
  bool ok = false;
  Emphasis light = Emphasis::usual;
};

struct SpaceTimeShapes {
  std::vector<Arrow> arrows;
  std::vector<EventMarker> signs;
  std::vector<OperationBar> operations;
  // By lane: 0 to 1 for each piece of `kPiece` pixels; empty: not needed.
  std::vector<std::vector<float>> density;
  std::size_t events = 0;  // In the visible range.
  float detail = 1;        // 0: density only; between 0 and 1: a cross-fade of both.
  static constexpr float kPiece = 3;
};

struct SpaceTimeQuery {
  const timeline::Timeline& line;
  const Lanes& lanes;
  TimeAxis time;
  const timeline::CausalCone* cone = nullptr;        // Null: nothing is selected.
  const std::set<record::NameId>* hidden = nullptr;  // Types of messages that are not shown.
  // Whether to show a row; if empty, all are shown.
  std::function<bool(std::size_t row, const record::Event&, core::BytesView)> shows;
  // With more visible events than this, individual events are not shown.
  std::size_t most = 20'000;
  float scale = 1;  // The window's scale factor.
  // If set, only these rows (in order) are shown.
  const std::vector<std::uint32_t>* only = nullptr;
};

void layout_space_time(const SpaceTimeQuery& ask, SpaceTimeShapes& out);

// The visible outcome of what starts in this row: "arrives after 4.2 ms", "is still in flight".
// Empty if nothing starts there.
std::string outcome_text(const timeline::Timeline& line, const SpaceTimeShapes& shapes,
                         std::uint32_t row);

// How an event relates to the selected one: before, after or concurrent (Lamport 1978). Empty if
// nothing, or this event, is selected.
std::string causal_order_text(const timeline::CausalCone& cone, core::NodeId node, std::size_t row);

// Hit test: the row of the nearest sign, arrow end, arrow or operation within `reach` pixels, or
// kNoRow.
std::uint32_t hit_test(const SpaceTimeShapes& shapes, float x, float y, float reach);

}  // namespace charts
