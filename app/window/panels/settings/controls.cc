#include "app/window/panels/settings/controls.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/settings/values.h"
#include "app/window/shell/keys.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/focus.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

using core::SettingInfo;
using Type = core::SettingInfo::Type;

constexpr const char* kEqualFactors = "\nThe scale is logarithmic.";

struct ControlRow {
  std::string label, shown, tip;
  bool changed = false, mixed = false;
  std::string first{};  // The reset value, formatted for display.
};

// The value that a reset restores.
std::string value_after_reset(const SettingInfo& info, const ControlOptions& how) {
  return how.first.empty() ? info.initial : std::string(how.first);
}

std::string shown_value(const SettingInfo& info, const ControlOptions& how,
                        std::string_view value) {
  return how.zero_is_unlimited && setting_to_number(info, value) == 0 ? "no limit"
                                                                      : display_value(info, value);
}

// The line above a track: the label on the left, marked if changed, and the value on the right,
// which opens a text field.
struct ControlHeader {
  bool open_field = false, reset = false;
};
ControlHeader draw_control_header(const ControlRow& row, bool editable) {
  ControlHeader head;
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x, line = ui().fonts.body->FontSize;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Theme& t = theme();
  // A delay distribution may be wider than the panel, so the label's tooltip shows it too.
  const std::string shown =
      row.mixed ? "differs" : ellipsize_to_width(row.shown, width - px(60), ui().fonts.mono);
  const float value_width = text_size(shown, ui().fonts.mono).x;
  float label_width = width - value_width - px(10);
  if (row.changed) label_width -= px(22);
  const float label_end = std::min(label_width, text_size(row.label, ui().fonts.body).x);
  ImGui::PushClipRect({at.x - px(12), at.y - px(2)},
                      {at.x + std::max(px(20), label_width), at.y + line + px(4)}, true);
  draw_text(list, at, ellipsize_to_width(row.label, std::max(px(20), label_width)), t.text);
  ImGui::PopClipRect();
  if (row.changed) {
    // A dot in the margin marks the change; the button next to the label resets it.
    list.AddCircleFilled({at.x - px(7), at.y + line / 2 + px(1)}, px(2.5f), t.accent);
    ImGui::SetCursorScreenPos({at.x + label_end + px(4), at.y - px(1)});
    head.reset = invisible_button("reset", {line + px(4), line + px(4)});
    draw_icon(list, Icon::undo,
              {at.x + label_end + px(4) + line / 2 + px(2), at.y + line / 2 + px(1)}, line * 0.8f,
              ImGui::IsItemHovered() ? t.text : t.faint);
    add_test_probe("reset:" + row.label, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
    tooltip("Reset to " + row.first);
  }
  ImGui::SetCursorScreenPos({at.x + width - value_width - px(6), at.y - px(2)});
  if (editable) head.open_field = invisible_button("value", {value_width + px(6), line + px(6)});
  else ImGui::Dummy({value_width + px(6), line + px(6)});
  if (editable && ImGui::IsItemHovered()) {
    ImGui::SetMouseCursor(ImGuiMouseCursor_TextInput);
    list.AddRectFilled({at.x + width - value_width - px(4), at.y - px(2)},
                       {at.x + width + px(4), at.y + line + px(4)}, t.hovered, px(4));
  }
  add_test_probe("value:" + row.label, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  draw_text(list, {at.x + width, at.y}, shown, row.mixed ? t.muted : t.text, ui().fonts.mono, 1);
  tooltip(row.tip);
  ImGui::SetCursorScreenPos({at.x, at.y + line + px(4)});
  return head;
}

// The field opened by clicking the value. Returns the new text when it is left with a valid change.
std::optional<std::string> edit_value_inline(const ControlRow& row, const SettingInfo& info,
                                             const ControlOptions& how, ActiveEdit& holding) {
  const auto typed = [&] { return value_from_typed(info, holding.value); };
  const std::string why = how.refuse != nullptr ? how.refuse(how.who, info.name, typed()) : "";
  if (holding.focus) {
    // Dear ImGui selects the text only if it does not remember a cursor in this field.
    GImGui->InputTextState.ID = 0;
    focus_next_field();
  }
  text(row.label);
  text_field("type " + row.label, holding.value, row.shown, 0, !why.empty());
  const bool left = ImGui::IsItemDeactivated();
  holding.focus = false;
  if (!why.empty()) paragraph(why, theme().bad);
  if (!left) return std::nullopt;
  const std::string value = typed();
  const bool wanted = why.empty() && value != how.value && !key_pressed(kEscape);
  holding = {};
  return wanted ? std::optional(value) : std::nullopt;
}

std::string setting_tooltip(const SettingInfo& info, const ControlOptions& how) {
  std::string tip = info.help;
  tip += "\n\n" + info.name + " = " + std::string(how.value) + (how.mixed ? " (nodes differ)" : "");
  if (!info.low.empty() || !info.high.empty())
    tip += "\nfrom " + info.low + " to " + info.high + (info.unit.empty() ? "" : " " + info.unit);
  if (info.type != Type::text || !info.initial.empty()) tip += "\ndefault: " + info.initial;
  if (info.type == Type::distribution)
    tip +=
        "\n\nClick the value to type a time, or a distribution such as exponential(5ms) or "
        "quantiles(50%:2ms,99%:40ms).";
  return tip;
}

std::optional<std::string> slider_control(const ControlRow& row, const SettingInfo& info,
                                          const ControlOptions& how, ActiveEdit& holding) {
  if (holding.key == how.key && holding.typing) return edit_value_inline(row, info, how, holding);
  const bool mine = holding.key == how.key;
  const std::string value(mine ? holding.value : how.value);
  ControlRow shown = row;
  if (mine) {
    shown.shown = shown_value(info, how, value);
    shown.mixed = false;
  }
  const ControlHeader head = draw_control_header(shown, true);
  if (head.reset) return value_after_reset(info, how);
  if (head.open_field) {
    holding = {std::string(how.key), std::string(how.value), true, true};
    return std::nullopt;
  }
  const SliderScale a = slider_scale(info);
  const int knobs = info.type == Type::span ? 2 : 1;
  const auto [low, high] = parse_duration_range(value);
  float parts[2] = {
      static_cast<float>(a.fraction_of(knobs == 2 ? low : setting_to_number(info, value))),
      static_cast<float>(a.fraction_of(high))};
  const float before[2] = {parts[0], parts[1]};
  const bool active =
      slider_track(row.label, parts, knobs, row.tip + (a.logarithmic ? kEqualFactors : ""));
  const bool moved = parts[0] != before[0] || (knobs == 2 && parts[1] != before[1]);
  if (active && moved) {
    holding.key = how.key;
    holding.typing = false;
    // The other end keeps its exact value.
    holding.value = knobs == 1
                        ? slide_setting(info, how.value, a.value_at(static_cast<double>(parts[0])))
                    : parts[0] != before[0]
                        ? format_setting_range(
                              info, std::min(a.value_at(static_cast<double>(parts[0])), high), high)
                        : format_setting_range(
                              info, low, std::max(low, a.value_at(static_cast<double>(parts[1]))));
  }
  if (active || !mine) return std::nullopt;
  const std::string chosen = holding.value;
  holding = {};
  return chosen != how.value ? std::optional(chosen) : std::nullopt;
}

std::optional<std::string> choice_control(const ControlRow& row, const SettingInfo& info,
                                          const ControlOptions& how) {
  ControlRow plain = row;
  plain.shown = "";
  const ControlHeader head = draw_control_header(plain, false);
  if (head.reset) return value_after_reset(info, how);
  // As many choices on a line as fit.
  std::optional<std::string> picked;
  for (const std::string& choice : info.choices) {
    if (&choice != &info.choices.front()) {
      ImGui::SameLine(0, px(4));
      const float width = text_size(choice).x + ImGui::GetStyle().FramePadding.x * 2;
      if (ImGui::GetContentRegionAvail().x < width) ImGui::NewLine();
    }
    std::size_t chosen = choice == how.value && !how.mixed ? 0 : 1;
    if (segmented_control(row.label, {choice}, chosen)) picked = choice;
  }
  return picked;
}

// Non-numeric values get a permanent text field.
std::optional<std::string> text_control(const ControlRow& row, const SettingInfo& info,
                                        const ControlOptions& how, ActiveEdit& holding) {
  text(row.label);
  const bool mine = holding.key == how.key;
  std::string value(mine ? holding.value : how.value);
  const std::string why = how.refuse != nullptr ? how.refuse(how.who, info.name, value) : "";
  if (text_field(row.label, value, info.initial, 0, !why.empty()))
    holding = {std::string(how.key), value, true, false};
  const bool is_done = ImGui::IsItemDeactivatedAfterEdit(), is_typing = ImGui::IsItemActive();
  tooltip(info.help);
  if (!why.empty()) paragraph(why, theme().bad);
  else if (is_typing) paragraph(info.help, theme().muted, ui().fonts.small);
  if (!is_done || !mine || !why.empty()) return std::nullopt;
  holding = {};
  return value != how.value ? std::optional(value) : std::nullopt;
}

std::string validate_node_count(const void*, std::string_view, std::string_view value) {
  std::uint64_t count = 0;
  return core::parse(value, count) && count >= 1 && count <= 1000
             ? ""
             : "expected a number from 1 to 1000";
}

}  // namespace

void draw_section_heading_if_new(const SettingInfo& info, std::string& part) {
  const std::string text = setting_section_label(info.name);
  if (text == part) return;
  part = text;
  if (text.empty()) return;
  gap(6);
  muted_text(text);
}

std::optional<std::string> setting_control(const SettingInfo& info, const ControlOptions& how,
                                           ActiveEdit& holding) {
  ControlRow row{how.label.empty() ? setting_label(info.name) : std::string(how.label),
                 shown_value(info, how, how.value),
                 setting_tooltip(info, how),
                 how.changed,
                 how.mixed,
                 (how.first.empty() ? "default: " : "lab default: ") +
                     shown_value(info, how, value_after_reset(info, how))};
  std::optional<std::string> result;
  ImGui::PushID(how.key.data(), how.key.data() + how.key.size());
  switch (info.type) {
    case Type::toggle: {
      bool on = how.value == "true" || how.value == "on";
      if (how.changed && !how.mixed) {
        const ImVec2 at = ImGui::GetCursorScreenPos();
        const float line = ui().fonts.body->FontSize;
        ImGui::GetWindowDrawList()->AddCircleFilled({at.x - px(7), at.y + line / 2 + px(5)},
                                                    px(2.5f),
                                                    info.flaw ? theme().warn : theme().accent);
      }
      if (toggle(row.label, on, row.tip, how.mixed)) result = on ? "on" : "off";
      break;
    }
    case Type::choice:
      result = choice_control(row, info, how);
      break;
    case Type::text:
      result = text_control(row, info, how, holding);
      break;
    case Type::count:
    case Type::real:
    case Type::duration:
    case Type::distribution:
    case Type::span:
      result = slider_control(row, info, how, holding);
      break;
  }
  ImGui::PopID();
  return result;
}

std::optional<std::size_t> node_count_control(std::string_view key, std::size_t count,
                                              std::string_view note, ActiveEdit& holding) {
  SettingInfo info;
  info.name = "count";
  info.type = Type::count;
  info.low = "1";
  info.initial = "1";
  info.high = std::to_string(std::max<std::size_t>(25, count));  // Larger numbers can be typed.
  const std::string value = std::to_string(count);
  const auto chosen = amount_control(
      "nodes", info, {key, value, false, false, validate_node_count, nullptr}, holding, value,
      "Number of nodes in the group. Click it to type a larger one.");
  if (holding.key == key && !note.empty()) paragraph(note, theme().warn);
  std::uint64_t wanted = 0;
  if (!chosen || !core::parse(*chosen, wanted) || wanted == count) return std::nullopt;
  return static_cast<std::size_t>(wanted);
}

std::optional<std::string> amount_control(std::string_view label, const SettingInfo& info,
                                          const ControlOptions& how, ActiveEdit& holding,
                                          std::string_view shown, std::string_view tip) {
  ImGui::PushID(how.key.data(), how.key.data() + how.key.size());
  const auto result = slider_control(
      {std::string(label), std::string(shown), std::string(tip), how.changed, how.mixed}, info, how,
      holding);
  ImGui::PopID();
  return result;
}

}  // namespace window
