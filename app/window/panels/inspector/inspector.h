// Details of the selection: a node's current fields, a link, or an event.
#pragma once
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "app/window/panels/insides/insides_cache.h"
#include "app/window/panels/insides/search_field.h"
#include "app/window/panels/inspector/field_rows.h"
#include "app/window/shell/view.h"

namespace window {

// A node's nearest `show` event before or after a row; kNone if there is none nearby.
std::size_t previous_state_row(const record::Recording& run, core::NodeId node, std::size_t row);
std::size_t next_state_row(const record::Recording& run, core::NodeId node, std::size_t row,
                           std::size_t rows);
// An event's cause, outcome and effects.
struct CausalLinks {
  std::size_t cause = timeline::kNone, counterpart = timeline::kNone;
  std::vector<std::size_t> effects;  // Limited to what fits in the list.
};
CausalLinks find_causal_links(const timeline::Timeline& line, std::size_t row);

struct Inspector {
  // `draw_settings` comes before the details of a node or a link.
  void draw(const RunView& view, Selection& selection, ActionQueue& actions,
            const std::function<void()>& draw_settings = {});

 private:
  void draw_node(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_node_faults(const RunView& view, const timeline::NodeSnapshot& now);
  void draw_node_insides(const RunView& view, const record::NodeInfo& info,
                         const timeline::NodeSnapshot& now);
  void draw_state_fields(const RunView& view, const timeline::NodeSnapshot& now,
                         Selection& selection, ActionQueue& actions);
  void draw_part_fields(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_event(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_link(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_link_direction(const RunView& view, core::NodeId from, core::NodeId to,
                           Selection& selection, ActionQueue& actions);
  void draw_fields(const std::vector<FieldRow>& rows, Selection& selection, ActionQueue& actions);
  void draw_field(const FieldRow& row, float names, Selection& selection, ActionQueue& actions);
  void draw_event_line(const RunView& view, std::string_view label, std::size_t row,
                       Selection& selection, ActionQueue& actions);

  std::set<std::string> unfolded_;  // Paths of expanded fields.
  InsidesCache insides_{true};
  SearchField search_;
  std::string part_;  // The part that is shown large.
  // The selected node's state, looked up once per change.
  std::size_t shown_ = timeline::kNone, before_ = timeline::kNone, after_ = timeline::kNone;
  core::NodeId of_ = core::kNobody;
  std::uint64_t line_ = 0;
  std::size_t rows_ = 0;  // The run's length at that time.
  timeline::TextTree tree_, tree_before_;
  std::vector<std::size_t> parts_;  // The rows that hold its parts' state.
  timeline::TextTree parts_tree_;   // One subtree per part.
  // For the selected event.
  std::size_t event_ = timeline::kNone, event_rows_ = 0;
  CausalLinks causes_;
  timeline::TextTree event_tree_;
  FieldRow menu_field_;
};

}  // namespace window
