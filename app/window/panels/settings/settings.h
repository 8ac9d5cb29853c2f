// Sliders and switches generated from each node kind's declared settings, plus link, load and world settings.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "app/window/panels/settings/controls.h"
#include "app/window/panels/settings/values.h"
#include "app/window/shell/view.h"

namespace window {

struct Settings {
  void draw(const View& view, Selection& selection, ActionQueue& actions);

 private:
  struct Part {  // A group, or its selected node.
    std::string name;
    const world::Kind* kind = nullptr;
    std::vector<core::NodeId> nodes;
    std::string who;        // "S1" to "S5", the names used everywhere else.
    std::size_t count = 0;  // Of the group's nodes; 0: it cannot be changed here.
  };
  std::vector<Part> parts_of(const View& view, const Selection& selection) const;
  void draw_world(const View& view, ActionQueue& actions);
  void draw_scope(const View& view, const Selection& selection);
  void draw_part(const View& view, const Part& part, const std::vector<ValuesOfNode>& values, ActionQueue& actions);
  const std::string& lab_value(const Part& part, const core::SettingInfo& info) const;
  void draw_setting(const Part& part, const core::SettingInfo& info, const std::vector<ValuesOfNode>& values,
                    ActionQueue& actions);
  void draw_links(const View& view, const std::vector<ValuesOfNode>& values, ActionQueue& actions);
  void draw_flaws(const std::vector<Part>& parts, const std::vector<ValuesOfNode>& values, ActionQueue& actions);
  bool wanted(const core::SettingInfo& info) const;  // Whether it matches the search.

  SettingsTracker tracker_;
  Holding holding_;
  std::string search_;
  std::map<std::string, bool> closed_, all_shown_;  // By group.
  bool flaws_open_ = false, only_node_ = false;
  std::size_t world_ = 0;  // Selected but not started yet.
  bool world_asked_ = false;
};

}  // namespace window
