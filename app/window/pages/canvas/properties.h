// The canvas's right panel: the settings of the selected group, line or system.
#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "app/window/pages/canvas/diagram.h"
#include "app/window/panels/settings/controls.h"
#include "app/window/shell/view.h"

namespace window {

class Properties {
 public:
  // Draws in the current region. `labs`: candidates to link to for a mechanism.
  void draw(Draft& draft, Diagram& diagram, const std::vector<guide::Lab>& labs, ActionQueue& actions);
  void forget() { holding_ = {}; }

 private:
  void draw_group(Draft& draft, Diagram& diagram, const std::vector<guide::Lab>& labs, ActionQueue& actions);
  void draw_name(Draft& draft, std::size_t which);
  void draw_settings(world::Group& group);
  void draw_setting(world::Group& group, const core::SettingInfo& info);
  void draw_partners(Draft& draft, Diagram& diagram);
  void draw_line(Draft& draft, Diagram& diagram);
  void draw_system(Draft& draft);
  void draw_links(world::System& system);
  void draw_gateways(world::GatewayLimits& limits);

  Holding holding_;
  std::size_t of_ = kNoGroup;  // The group being shown.
  std::string name_;           // As typed; may not be a valid name yet.
  bool all_ = false, flaws_ = false, gateways_ = false;
};

}  // namespace window
