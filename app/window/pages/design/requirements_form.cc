#include "app/window/pages/design/requirements_form.h"

#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/pages/design/figures.h"
#include "app/window/widgets/card.h"
#include "labs/text/strings.h"

namespace window {
namespace {

void draw_field_label(std::string_view title) {
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(0, 4));
  text(title, theme().muted, ui().fonts.small);
  ImGui::PopStyleVar();
}

// An arrow at the end of the field. Returns true when it has set the value.
bool pick_example(const review::RequirementField& field, std::string& value) {
  const std::string name = "examples:" + std::string(field.key);
  const ImVec2 below{ImGui::GetItemRectMin().x, ImGui::GetItemRectMax().y + px(4)};
  ImGui::SameLine(0, px(2));
  if (invisible_button(name.c_str(), {px(24), ImGui::GetFrameHeight()}))
    ImGui::OpenPopup(name.c_str());
  const ImVec2 at = ImGui::GetItemRectMin(), end = ImGui::GetItemRectMax();
  const ImVec2 c{(at.x + end.x) / 2, (at.y + end.y) / 2};
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(at, end, ImGui::IsItemHovered() ? theme().hovered : theme().raised, px(5));
  list.AddTriangleFilled({c.x - px(4), c.y - px(2)}, {c.x + px(4), c.y - px(2)}, {c.x, c.y + px(3)},
                         theme().muted);
  add_test_probe(name, at, end);
  const std::string before = value;
  const float height = px(26) * static_cast<float>(field.examples.size() + 2);
  ImGui::SetNextWindowPos({below.x, std::min(below.y, ImGui::GetIO().DisplaySize.y - height)});
  if (begin_design_menu(name.c_str())) {
    for (const std::string_view example : field.examples)
      if (menu_row(std::string(example))) value = example;
    if (!before.empty() && menu_row("Clear")) value.clear();
    end_design_menu();
  }
  return value != before;
}

}  // namespace

void draw_requirement_list(const review::Entries& requirements) {
  for (const review::RequirementField& field : review::requirement_fields()) {
    const auto entry = requirements.find(std::string(field.key));
    if (entry == requirements.end() || entry->second.empty()) continue;
    draw_field_label(field.title);
    paragraph(entry->second, theme().text);
  }
}

void RequirementsForm::load(const std::string& text) {
  if (std::exchange(loaded_, text) == text) return;
  requirements_ = entries_or_none(text, review::kRequirementsBlock);
  assumptions_ = entries_or_none(text, review::kAssumptionsBlock);
  validate(is_wrong("load") && !requirements_.empty());
}

// An empty load is no mistake until it is needed.
void RequirementsForm::validate(bool needs_load) {
  review::Entries entries = requirements_;
  if (!needs_load && entries["load"].empty()) entries["load"] = "1/s";
  error_.reset();
  try {
    review::parse_assumptions(assumptions_);
    review::parse_requirements(entries);
  } catch (const review::BadRequirement& bad) {
    error_ = bad;
  }
}

void RequirementsForm::commit(DesignFrame& frame) const {
  std::string text = review::with_entries(loaded_, review::kRequirementsBlock, requirements_);
  text = review::with_entries(text, review::kAssumptionsBlock, assumptions_);
  frame.later([text](DesignWork& work) {
    const bool shows_advice = work.advice() != nullptr;
    work.change(text);
    if (shows_advice) work.suggest();
  });
}

void RequirementsForm::draw(DesignFrame& frame) {
  load(frame.work.text());
  if (frame.work.exercise() != nullptr) {
    draw_requirement_list(requirements_);
    gap(12);
    paragraph("The exercise sets these, and the prices.", theme().muted, ui().fonts.small);
    if (flat_button("Show the prices")) shows_assumptions = true;
    return;
  }
  for (const review::RequirementField& field : review::requirement_fields())
    draw_field(field, frame);
  gap(12);
  if (button("Suggest a design", {.primary = !frame.work.is_open() && !frame.work.advice()})) {
    validate(true);
    shows_assumptions = error_ && assumptions_.contains(error_->key);
    if (!error_) frame.later(&DesignWork::suggest);
  }
  gap(10);
  paragraph("Prices and failure rates are assumptions.", theme().muted, ui().fonts.small);
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() - px(7));
  if (flat_button("Change them")) shows_assumptions = true;
}

void RequirementsForm::draw_field(const review::RequirementField& field, DesignFrame& frame) {
  std::string& value = requirements_[std::string(field.key)];
  const float width = ImGui::GetContentRegionAvail().x - px(26);
  draw_field_label(field.title);
  const bool is_edited =
      text_field(field.key, value, field.key == "load" ? "requests per second" : "optional", width,
                 is_wrong(field.key));
  // If the error went only when the field is left, the form would move under that click.
  if (is_edited && is_wrong(field.key)) validate(false);
  if (ImGui::IsItemDeactivatedAfterEdit()) commit(frame);
  if (!ImGui::IsItemActive() && text_size(value).x > width - px(16)) tooltip(value);
  if (pick_example(field, value)) commit(frame);
  if (is_wrong(field.key)) {
    paragraph(plain_sentence(error_->what()), theme().bad, ui().fonts.small);
    add_test_probe("error:" + error_->key, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  }
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() + px(4));
}

void RequirementsForm::draw_assumptions(DesignFrame& frame) {
  load(frame.work.text());
  paragraph("Assumptions", theme().text, ui().fonts.title);
  paragraph(
      "What a review cannot measure. They are part of the design. An empty field has its default.");
  gap();
  for (const core::SettingInfo& info : core::describe_settings<review::Assumptions>())
    draw_assumption(info, frame);
  gap();
  if (button("Done", {.primary = true})) shows_assumptions = false;
}

void RequirementsForm::draw_assumption(const core::SettingInfo& info, DesignFrame& frame) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float y = at.y + px(6), room = ImGui::GetContentRegionAvail().x;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  draw_text(list, {at.x, y}, strings::capitalize(strings::replace_all(info.name, "_", " ")),
            theme().text);
  draw_text(list, {at.x + px(248), y}, info.unit, theme().muted);
  if (room > px(420))
    draw_text(list, {at.x + px(320), y}, ellipsize_to_width(info.help, room - px(320)),
              theme().muted);
  std::string& value = assumptions_[info.name];
  ImGui::SetCursorScreenPos({at.x + px(150), at.y});
  if (frame.work.exercise() != nullptr) {
    draw_text(list, {at.x + px(160), y}, value.empty() ? info.initial : value, theme().text);
    return ImGui::Dummy(px(90, 24));
  }
  const bool is_edited = text_field(info.name, value, info.initial, px(90), is_wrong(info.name));
  if (is_edited && is_wrong(info.name)) validate(false);
  if (ImGui::IsItemDeactivatedAfterEdit()) commit(frame);
  if (text_size(info.help).x > room - px(320)) tooltip(info.help);
  if (is_wrong(info.name)) paragraph(plain_sentence(error_->what()), theme().bad, ui().fonts.small);
}

}  // namespace window
