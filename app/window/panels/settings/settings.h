// The live controls of what is selected: a group, a connection, or else the whole system. They are
// generated from each kind's declared settings.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/insides/insides_cache.h"
#include "app/window/panels/settings/controls.h"
#include "app/window/panels/settings/setting_list.h"
#include "app/window/panels/settings/values.h"
#include "app/window/shell/view.h"

namespace window {

struct SettingsPanel {
  // Those of the selected node's group or of the selected link's connection, if there are any.
  void draw(const RunView& view, Selection& selection, ActionQueue& actions);
  // The groups, the network, the load and the world.
  void draw_system(const RunView& view, ActionQueue& actions);
  // Only these, under their own labels.
  void draw_controls(const std::vector<guide::Direction::Item>& controls, const RunView& view,
                     ActionQueue& actions);

 private:
  struct Target {  // What a control changes: a group, or one of its nodes.
    std::string name;
    const world::Kind* kind = nullptr;  // Null if it is not known.
    std::vector<core::NodeId> nodes{};
  };
  static Target target_of(const RunView& view, const record::NodeInfo& node, bool whole_group);
  void draw_node_count(const RunView& view, const Target& group, ActionQueue& actions);
  void draw_list(const RunView& view, const record::NodeInfo& node, const SortedSettings& settings,
                 ActionQueue& actions);
  const std::string& lab_value(const Target& target, const core::SettingInfo& info) const;
  void draw_setting(const Target& target, const core::SettingInfo& info, const std::string& key,
                    std::string_view label, const RunView& view, ActionQueue& actions);
  void draw_link_settings(const RunView& view, ActionQueue& actions);
  void draw_world_settings(const RunView& view, ActionQueue& actions);

  SettingsTracker tracker_;
  InsidesCache insides_;
  ActiveEdit holding_;
  SettingList list_;
  std::string listed_;      // The group and the connection that `list_` shows.
  bool only_node_ = false;  // Its controls change the selected node, and not the whole group.
  std::size_t world_ = 0;   // Selected but not started yet.
  bool world_asked_ = false;
};

}  // namespace window
