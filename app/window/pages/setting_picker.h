// All settings of the current run, in a list with a search field, for dialogs that vary one.
#pragma once
#include <functional>

#include "app/window/shell/view.h"
#include "imgui.h"

namespace window {

// `draw` fills one row of the given width. Rows count from 1. Returns the pressed row, or 0.
std::size_t single_choice_list(
    const char* id, std::size_t count, std::size_t chosen,
    const std::function<void(std::size_t number, ImVec2 at, float width)>& draw);

class SettingPicker {
 public:
  struct Setting {
    std::string name;  // "servers.heartbeat"
    core::SettingInfo info;
    std::string value;  // Its value at the start of the run.
  };

  SettingPicker() = default;
  explicit SettingPicker(const RunView& view);

  bool draw();  // True if a setting was pressed.
  const Setting* chosen() const { return setting_ == 0 ? nullptr : &settings_[setting_ - 1]; }
  const world::System& system() const { return system_; }  // As the run began.

 private:
  world::System system_;
  std::vector<Setting> settings_;
  std::string search_;
  std::size_t setting_ = 0;  // From 1; 0: none yet.
};

}  // namespace window
