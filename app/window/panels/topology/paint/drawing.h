// Plain data describing the cluster view in screen pixels. build.h produces it, the painter draws
// it, and input handling hit-tests it.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "app/window/panels/topology/cluster_layout.h"
#include "app/window/widgets/message_style.h"
#include "labs/output/diagram/shapes.h"
#include "mechanisms/core/picture.h"

namespace window {

using outcome::Health;

struct DrawnLink : Route {
  core::NodeId from{}, to{};  // Lower ID first. For collapsed groups: their first nodes.
  bool cut_there = false, cut_back = false;
  bool faulty = false;   // It has a fault other than a cut.
  std::string words{};   // Its faults other than a cut: "delay 20 ms".
  bool is_busy = false;  // In a frame: messages have crossed it lately.
  bool selected = false;
  bool idle = false;  // A client's link to a node it is not currently calling.
};

struct DrawnMessage {
  Point at;
  record::NameId type = 0;
  core::NodeId from{}, to{};
  bool copy = false;    // A duplicate.
  std::size_t row = 0;  // The send event's row.
};

struct DrawnMessageLoss {  // Messages recently lost on one link.
  Point at;
  core::NodeId from{}, to{};
  record::NameId why = 0, type = 0;  // `type`: the last lost message's type.
  std::size_t count = 0, row = 0;    // `row`: the last drop's row.
  float strength = 1;                // Fades.
};

struct DrawnFlow : Route {
  core::NodeId from{}, to{};
  float width = 1;
  record::NameId most = 0;
  double rate = 0, lost = 0;  // Messages per second.
  double again = 0;           // Retries.
  double failed = 0;          // Answers that report a failure.
};

// Of the request that is looked at, where no line between frames stands for it.
struct DrawnRequestHop : Route {
  core::NodeId from{}, to{};
};

struct DrawnPadlock {  // On an encrypted link.
  Point at;
  core::NodeId from{}, to{};
};

struct DrawnTimerRing {
  std::string timer;
  float left = 1;  // Fraction of its time remaining.
  core::Duration remaining{}, whole{};
};

struct DrawnKey {
  enum class State : unsigned char { newest, older, siblings };  // From best to worst.
  std::string name;
  State state{};
  std::size_t values = 0;
};

struct DrawnClockSkew {
  core::Duration off{};    // Offset from true time, which the node cannot see.
  core::Duration error{};  // The node's own error bound.
};

struct DrawnBadge {
  enum class IconKind : unsigned char { ring, results, locks, tree, estimate } figure{};
  std::string words;  // "owns 24 %"
  bool bad = false;
  // The marked parts of a ring or a bar, within 0 to 1.
  std::vector<std::pair<float, float>> spans;
};

enum class LogEntryState : unsigned char { missing, appended, outdated, committed };

struct DrawnNode {
  enum class Appearance : unsigned char { ordinary, lead, stale, busy, down };
  core::NodeId node = core::kNobody;  // kNobody: a collapsed group.
  std::size_t group = 0;
  Point at;
  float radius = 0;
  bool box = false;
  Point half;           // Half the box's size.
  int detail = 2;       // 0: only a dot; 1: its name; 2: everything.
  bool beside = false;  // Where a name that does not fit goes: beside it, or above.
  bool is_crowded = false;
  Appearance look{};
  bool sides = true;  // There is room for labels beside it.
  bool paused = false, selected = false, picked = false;
  bool outer_left = false, low = false;  // Labels go on the side away from the group's center.
  bool top = false;                      // It is the topmost node of a ring.
  std::string name, title, second;       // "S1", "leader", "term 4".
  std::string kin;                       // For a client's box: its group.
  std::vector<std::uint32_t> versions;   // Of the software: its own, or those of a group's nodes.
  bool has_fault = false;                // Of its clock, disk or speed. A chip says which.
  // In a frame.
  SiteShape shape = SiteShape::free;
  Box label_room;
  std::string label;  // "primary", "140 waiting", "34 %"
  Health label_health = Health::normal;
  bool is_label_dull = false;  // A picture of its insides would say more.
  std::optional<float> utilization;
  core::Zone zone{};
  std::vector<DrawnTimerRing> rings;
  std::vector<LogEntryState> squares;
  std::vector<core::BreakerView> switches;  // On its lines.
  std::vector<core::AdmissionLimit> gates;  // On its lines or at its entrance.
  std::vector<DrawnKey> keys;
  std::optional<DrawnClockSkew> clock;
  std::vector<DrawnBadge> badges;
  std::vector<core::LogOverview> strips;
  std::optional<core::TimeWindows> windows;
  std::string trouble;  // "refuses 210/s: queue full"
  bool grave = false;   // It makes requests fail.
  std::string words;    // Shown if there are no squares.
  std::string said;     // Its last log line, refusal, crash or drop reason.
  bool said_bad = false;
  float said_strength = 0;
  std::vector<std::string> tip;
};

struct DrawnShard {
  Box box;
  std::uint64_t id = 0;
  std::string name, rate, state;     // "range 2", "900/s", "140 waiting"
  std::optional<float> utilization;  // Of the node that serves it,
  std::string load;                  // and that in words.
  Health health = Health::normal;
  core::NodeId leader = core::kNobody;
};

struct DrawnFrame : diagram::Frame {
  std::vector<DrawnShard> shards{};
  std::size_t more_shards = 0;  // They have no room.
  Box shards_room{};
  std::optional<core::WorkerStats> workers{};  // Of the only node of a card.
  PlaceFrames places{};                        // For a region: itself, and then its zones.
  std::optional<std::size_t> parent{};
};

// The one line between two frames.
struct DrawnConnection : diagram::Line {
  std::size_t caller = 0, callee = 0;  // Frames.
  double rate = 0, retries = 0;        // Per second.
  double failed_share = 0;
  core::BreakerViewState breaker{};  // The worst of its callers' breakers.
  bool has_link_fault = false;       // Then its callee is not to blame for failures.
  std::string label{};
  // What it carries, with rates: a gateway's routes or, between regions, the connections, the busiest first.
  std::vector<std::pair<std::string, double>> carried{};
  // To the single nodes of the callee, where they differ.
  std::vector<diagram::Line> branches{};
};

struct LegendEntry {
  record::NameId type = 0;
  std::string name;
  bool hidden = false;
};

struct Drawing {
  std::vector<DrawnFrame> frames;            // As in the layout; only a system has them.
  std::vector<DrawnConnection> connections;  // Likewise, by line.
  std::vector<DrawnLink> links;
  std::vector<DrawnFlow> flows;
  std::vector<DrawnRequestHop> way;
  std::vector<DrawnPadlock> padlocks;
  std::vector<Route> coverage;  // From an authority to each group that it covers.
  std::vector<DrawnMessage> dots;
  std::vector<DrawnMessageLoss> crosses;
  std::vector<DrawnNode> nodes;  // By site.
  // From the lens. Lost messages end there, and titles avoid them.
  std::vector<std::vector<Point>> barriers;
  std::vector<LegendEntry> legend;
  std::string title;  // "5 servers (raft)"
  std::size_t in_flight = 0;
};

}  // namespace window
