// The what-if dialog. The user changes a setting or omits, replaces or adds a command. The changed
// run is computed in the background and compared with the original.
#pragma once
#include <string>
#include <vector>

#include "app/window/pages/setting_picker.h"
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
  void draw_settings();
  void draw_command_list();
  void draw_command_editor(const RunView& view);
  // Why the value is invalid for the chosen setting.
  std::string validation_error(const std::string& value) const;
  // The requested change. Empty if the input is incomplete, or invalid as described by `error_`.
  std::optional<compare::WhatIf> build_request(const RunView& view);

  bool open_ = false;
  ChangeKind change_kind_ = ChangeKind::setting;
  SettingPicker picker_;
  std::vector<session::TimedCommand> given_;
  std::string value_, at_, command_, error_;
  std::size_t which_ = 0;  // The selected command, 1-based; 0: none yet.
  ActiveEdit holding_;
};

}  // namespace window
