// The what-if dialog. The user changes a setting or omits, replaces or adds a command. The changed run is computed in the
// background and compared with the original.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/settings/controls.h"
#include "app/window/shell/view.h"

namespace window {

struct WhatIfDialog {
  // Opens for the current run. Throws record::BadRun if its commands cannot be read.
  void open(const View& view);
  void close() { *this = {}; }
  bool is_open() const { return open_; }
  void draw(const View& view, ActionQueue& actions);

 private:
  enum class Way : std::uint8_t { setting, leave_out, replace, add };
  struct Setting {
    std::string name;  // "servers.heartbeat"
    core::SettingInfo info;
    std::string value;  // Its value at the start of the run.
  };
  void draw_settings();
  void draw_setting_rows();
  void draw_given();
  void draw_command(const View& view);
  void choose(std::size_t setting);
  std::string refused(const std::string& value) const;  // Why the value is invalid for the chosen setting.
  // The requested change. Empty if the input is incomplete, or invalid as described by `trouble_`.
  std::optional<compare::WhatIf> asked(const View& view);

  bool open_ = false;
  Way way_ = Way::setting;
  world::System system_;  // The run's system, for validating a changed setting.
  std::vector<Setting> settings_;
  std::vector<session::Given> given_;
  std::string search_, value_, at_, command_, trouble_;
  std::size_t setting_ = 0, which_ = 0;  // The selections, 1-based; 0: none yet.
  Holding holding_;
};

}  // namespace window
