// Sliders and switches generated from each node kind's declared settings, plus link, load and world
// settings.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "app/window/panels/settings/controls.h"
#include "app/window/panels/settings/values.h"
#include "app/window/shell/view.h"

namespace window {

struct SettingsPanel {
  void draw(const RunView& view, Selection& selection, ActionQueue& actions);
  // Only these, under their own labels.
  void draw_controls(const std::vector<guide::Direction::Item>& controls, const RunView& view,
                     ActionQueue& actions);

 private:
  struct TargetGroup {  // A group, or its selected node.
    std::string name;
    const world::Kind* kind = nullptr;
    std::vector<core::NodeId> nodes;
    std::string who;        // "S1" to "S5", the names used everywhere else.
    std::size_t count = 0;  // Of the group's nodes; 0: it cannot be changed here.
  };
  std::vector<TargetGroup> target_groups(const RunView& view, const Selection& selection) const;
  void draw_world_settings(const RunView& view, ActionQueue& actions);
  void draw_scope_selector(const RunView& view, const Selection& selection);
  void draw_group_settings(const RunView& view, const TargetGroup& part,
                           const std::vector<NodeSettings>& values, ActionQueue& actions);
  const std::string& lab_value(const TargetGroup& part, const core::SettingInfo& info) const;
  void draw_setting(const TargetGroup& part, const core::SettingInfo& info,
                    const std::vector<NodeSettings>& values, ActionQueue& actions,
                    std::string_view label = {});
  void draw_link_settings(const RunView& view, const std::vector<NodeSettings>& values,
                          ActionQueue& actions);
  void draw_flaw_toggles(const std::vector<TargetGroup>& parts,
                         const std::vector<NodeSettings>& values, ActionQueue& actions);
  bool matches_search(const core::SettingInfo& info) const;  // Whether it matches the search.

  SettingsTracker tracker_;
  ActiveEdit holding_;
  std::string search_;
  std::map<std::string, bool> closed_, all_shown_;  // By group.
  bool flaws_open_ = false, only_node_ = false;
  std::size_t world_ = 0;  // Selected but not started yet.
  bool world_asked_ = false;
};

}  // namespace window
