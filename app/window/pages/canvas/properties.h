// The canvas's right panel: the settings of the selected group, line or system.
#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "app/window/pages/canvas/diagram.h"
#include "app/window/pages/canvas/handler_editor.h"
#include "app/window/panels/settings/controls.h"
#include "app/window/panels/settings/setting_list.h"
#include "app/window/shell/view.h"

namespace window {

class PropertiesPanel {
 public:
  // Draws in the current region. `labs`: candidates to link to for a mechanism.
  void draw(Draft& draft, Diagram& diagram, const std::vector<guide::Lab>& labs,
            ActionQueue& actions);
  void clear_state() {
    holding_ = {};
    handlers_ = {};
  }

 private:
  void draw_group(Draft& draft, Diagram& diagram, const std::vector<guide::Lab>& labs,
                  ActionQueue& actions);
  void draw_name_field(Draft& draft, std::size_t which);
  void draw_variant_setting(Draft& draft);
  void draw_replicated_setting(Draft& draft);
  void draw_replacement(Draft& draft);
  struct NumberRange {
    std::uint64_t low, high;
    std::string_view unit{};
  };
  std::optional<std::uint64_t> draw_number(const std::string& name, std::uint64_t value,
                                           NumberRange range, const std::string& help);
  void draw_cells(world::System& system);
  void draw_routes(world::Group& group);
  void draw_store_layout(world::Group& group);
  // The group's own, or with a prefix those of one of its connections.
  void draw_settings(world::Group& group, const std::string& prefix = "");
  void draw_setting(world::Group& group, const core::SettingInfo& info,
                    std::string_view label = {});
  void draw_suggested_peers(Draft& draft, Diagram& diagram);
  void draw_connection(Draft& draft, Diagram& diagram);
  void draw_system(Draft& draft);
  // Returns the setting that was changed, and its value.
  std::optional<std::pair<std::string, std::string>> draw_machine(const world::MachineSpec& machine,
                                                                  const world::MachineSpec& usual);
  void draw_link_settings(world::System& system);
  void draw_gateway_limits(world::GatewayLimits& limits);

  ActiveEdit holding_;
  HandlerEditor handlers_;
  SettingList settings_;
  std::size_t of_ = kNoGroup, to_ = kNoGroup;  // The group being shown, or the ends of the line.
  std::string name_;                           // As typed; may not be a valid name yet.
  bool machine_ = false, gateways_ = false;    // Whether these sections are open.
};

}  // namespace window
