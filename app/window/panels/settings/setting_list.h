// The order in which settings are offered, on the stage and on the canvas alike: the main ones
// first, and the others folded away.
#pragma once
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/world/any_node.h"

namespace window {

// The settings of a group, or of one of its connections.
struct SortedSettings {
  std::string prefix;  // Of a connection's settings. Empty for the group's own.
  std::vector<const core::SettingInfo*> main{}, others{}, flaws{};
  std::string_view work_time{};  // The setting that says how long a request takes a worker.

  bool empty() const { return main.empty() && others.empty() && flaws.empty(); }
};
SortedSettings sort_settings(const world::Kind& kind, std::string prefix = "");

class SettingList {
 public:
  // An empty label stands for the last part of the setting's name.
  using DrawSetting = std::function<void(const core::SettingInfo&, std::string_view label)>;

  // Draws the main settings, any others that have been changed, and the heading of the rest.
  // Returns whether the rest is unfolded.
  bool draw_main(const SortedSettings& settings,
                 const std::function<bool(const core::SettingInfo&)>& is_changed,
                 const DrawSetting& draw_setting);
  void draw_rest(const SortedSettings& settings, const DrawSetting& draw_setting);

 private:
  bool is_listed(const core::SettingInfo& info) const;

  // Those that stand with the main ones. No setting moves there while the rest is unfolded, where
  // it would vanish from under the mouse.
  std::set<std::string> changed_;
  std::string search_;
  bool shows_rest_ = false, shows_flaws_ = false;
};

}  // namespace window
