// The what-if dialog. The user changes a setting or omits, replaces or adds a command. The changed
// run is computed in the background and compared with the original.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/settings/controls.h"
#include "app/window/shell/view.h"

namespace window {

struct WhatIfDialog {
  // Opens for the current run. Throws record::BadRun if its commands cannot be read.
  void open(const RunView& view);
  void close() { *this = {}; }
  bool is_open() const { return open_; }
  void draw(const RunView& view, ActionQueue& actions);

 private:
  enum class ChangeKind : std::uint8_t { setting, leave_out, replace, add };
  struct Setting {
    std::string name;  // "servers.heartbeat"
    core::SettingInfo info;
    std::string value;  // Its value at the start of the run.
  };
  void draw_settings();
  void draw_setting_rows();
  void draw_command_list();
  void draw_command_editor(const RunView& view);
  void select_setting(std::size_t setting);
  // Why the value is invalid for the chosen setting.
  std::string validation_error(const std::string& value) const;
  // The requested change. Empty if the input is incomplete, or invalid as described by `error_`.
  std::optional<compare::WhatIf> build_request(const RunView& view);

  bool open_ = false;
  ChangeKind change_kind_ = ChangeKind::setting;
  world::System system_;  // The run's system, for validating a changed setting.
  std::vector<Setting> settings_;
  std::vector<session::TimedCommand> given_;
  std::string search_, value_, at_, command_, error_;
  std::size_t setting_ = 0, which_ = 0;  // The selections, 1-based; 0: none yet.
  ActiveEdit holding_;
};

}  // namespace window
