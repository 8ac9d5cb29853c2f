// One key's history as lanes over time: each replica's values, and client reads and writes.
#pragma once
#include <map>
#include <optional>
#include <span>
#include <string>

#include "app/window/shell/view.h"
#include "app/window/widgets/ui_context.h"
#include "labs/analysis/requests/key_history.h"
#include "labs/output/charts/axis.h"

namespace window {

class KeyHistoryView {
 public:
  // Fills the rest of the current region with the last ten seconds before the current time.
  void draw(const RunView& view, const std::string& key, Selection& selection);

 private:
  std::span<const requests::KeyAccess> visible_accesses() const;  // Within the visible range.
  void draw_replica_lane(const RunView& view, core::NodeId node,
                         const std::vector<requests::ReplicaValue>& values, Selection& selection);
  void draw_value(const RunView& view, const std::string& node,
                  const requests::ReplicaValue& replica_value, const charts::TimeRange& interval,
                  core::Time clear, float y, Selection& selection);
  void draw_proposal(const RunView& view, const std::string& node,
                     const requests::ReplicaValue& replica_value, core::Time end, float y,
                     Selection& selection);
  void draw_client_lane(const RunView& view, core::NodeId client, Selection& selection);
  void draw_faults(const RunView& view, float top, float bottom) const;
  void draw_write_to_replica_lines() const;
  std::string label_of(const RunView& view, const requests::ReplicaValue& replica_value) const;
  float x_of(core::Time at) const;

  std::optional<requests::KeyHistory> history_;
  std::uint64_t line_ = 0;
  core::Time from_{}, to_{};
  // In this frame: where copies and client writes were drawn, by index into the uses, and the write
  // under the mouse.
  std::multimap<std::size_t, ImVec2> copies_at_;
  std::map<std::size_t, ImVec2> writes_at_;
  std::size_t hovered_ = timeline::kNone;
  std::string tip_;            // For the bar under the mouse.
  float left_ = 0, wide_ = 0;  // The lanes' screen position and width.
};

}  // namespace window
