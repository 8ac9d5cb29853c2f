// Builds a control from a setting's declaration: a slider, range slider, switch, choice or text
// field. Running systems and the canvas use the same controls.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "mechanisms/core/settings.h"

namespace window {

// The control being edited. The change is applied on release, so a drag produces one command rather
// than a hundred.
struct ActiveEdit {
  std::string key;      // Which control; empty: none.
  std::string value;    // The pending value.
  bool typing = false;  // Editing in the text field opened by clicking the value.
  bool focus = false;   // The field was just opened.
};

struct ControlOptions {
  std::string_view key;    // Unique within the panel.
  std::string_view value;  // The current value.
  bool mixed = false;      // The nodes differ; the first node's value is shown.
  bool changed = false;    // Differs from its reset value, and is marked.
  // Returns why a typed value is invalid, or an empty string.
  std::string (*refuse)(const void* who, std::string_view setting,
                        std::string_view value) = nullptr;
  const void* who = nullptr;
  std::string_view first{};  // The reset value; empty: the default.
  std::string_view label{};  // Empty: from the setting's name.
  bool zero_is_unlimited = false;
};
// Draws a heading if the setting belongs to a different part than `part`, and updates `part`.
void draw_section_heading_if_new(const core::SettingInfo& info, std::string& part);
// Returns the new value on release.
std::optional<std::string> setting_control(const core::SettingInfo& info, const ControlOptions& how,
                                           ActiveEdit& holding);

// The number of nodes in a group. `note` says what changing it does. Returns the new number on
// release.
std::optional<std::size_t> node_count_control(std::string_view key, std::size_t count,
                                              std::string_view note, ActiveEdit& holding);

// A slider for a plain number, such as a link's delay. `info` describes it like a setting.
std::optional<std::string> amount_control(std::string_view label, const core::SettingInfo& info,
                                          const ControlOptions& how, ActiveEdit& holding,
                                          std::string_view shown, std::string_view tooltip);

}  // namespace window
