// A panel's interface: the data it draws (View), the selection shared between panels (Selection),
// and a queue for user actions (ActionQueue). Panels change nothing else, so live, rewound, loaded
// and overlaid runs all use the same code.
#pragma once
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "app/window/shell/slow_motion.h"
#include "app/window/shell/ui_action.h"
#include "labs/analysis/requests/focus.h"
#include "labs/engine/session/session.h"
#include "labs/engine/timeline/timeline.h"

namespace window {

// A run overlaid on the current one in the plots.
struct OverlaidRun {
  const timeline::Timeline* line = nullptr;
  std::string name;
  core::Duration shift{};   // Added to its times, when runs are aligned by an event.
  core::Time from{};        // Where it diverges from the current run.
  bool is_earlier = false;  // It is no branch, and only lies under the current run.
};

struct BranchInfo {
  std::string name;
  core::Time forked_at{};
  bool laid_over = false;
  core::Time end{};        // The end of its recording.
  std::size_t parent = 0;  // The branch it forked from; the first run is its own parent.
};

struct RunView {
  const guide::Lab& lab;
  const record::Recording& run;
  const timeline::Timeline& line;
  const session::Status& status;
  const timeline::ClusterSnapshot& moment;  // Of `at`.
  core::Time at{};                          // The current time.
  core::Time end{};                         // The end of the recording.
  bool live = true;                         // The current time follows the end.
  bool playing = false;
  double speed = 1;  // 0: as fast as possible.
  bool loopback = false;
  std::uint64_t seed = 0;
  bool can_undo = false, can_redo = false, stops_at_violation = true;
  const std::vector<BranchInfo>& branches;
  std::size_t branch = 0;  // The current branch.
  const std::vector<OverlaidRun>& overlays;
  double indexed = 1;  // Below 1: a run is still being read.
  // Owns `run`, for readers that outlive the view.
  std::shared_ptr<const record::Recording> shared = nullptr;
  bool slows_down = false;      // Slow motion is enabled for decisive moments.
  std::string slowed = {};      // Set while active: "1/20 speed \u00b7 election in term 5".
  MomentCaption decisive = {};  // Also while paused in the middle of it.

  // The run shows only symptoms, and the user has only the incident's actions.
  bool is_open_incident() const { return status.attempt && status.attempt->is_open_incident(); }
};

// The selection, shared by all panels and kept while a run is open.
struct Selection {
  core::NodeId node = core::kNobody;                                // A node,
  core::NodeId link_from = core::kNobody, link_to = core::kNobody;  // or a link,
  std::size_t row = timeline::kNone;                                // and an event.
  // A request's path, highlighted on the stage.
  std::vector<std::pair<core::NodeId, core::NodeId>> way;
  std::size_t hovered_row = timeline::kNone;  // Hovered in any panel in the previous frame.
  core::NodeId hovered_node = core::kNobody;
  // The time range shown by the plots, the space-time diagram and the scrubber.
  core::Time from{}, to = core::kStart + std::chrono::seconds(10);
  bool follow = true;  // The range follows the current time.
  // Marked with Ctrl-drag, for measuring and exports.
  std::optional<std::pair<core::Time, core::Time>> range;
  std::optional<requests::Focus> only;  // Restricts the space-time diagram to this.
  std::string filter;                   // Shared by the list, diagram and plots: see filter.h.
};

}  // namespace window
