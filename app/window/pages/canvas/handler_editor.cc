#include "app/window/pages/canvas/handler_editor.h"

#include <algorithm>

#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/panels/settings/steps.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/focus.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

bool begin_small_popup(const char* id) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  const bool open = ImGui::BeginPopup(id);
  ImGui::PopStyleVar();
  return open;
}

// Takes the action out of its step, which may become empty.
handlers::Action take_action(handlers::Handler& steps, std::size_t step, std::size_t action) {
  handlers::Action taken = std::move(steps[step][action]);
  steps[step].erase(steps[step].begin() + static_cast<std::ptrdiff_t>(action));
  return taken;
}

}  // namespace

void HandlerEditor::draw(world::Group& service) {
  for (NamedHandler& handler : handlers_of(service)) {
    ImGui::PushID(handler.name.c_str());
    gap(12);
    section_heading("On " + handler.name + (handler.is_default ? " (default)" : ""));
    if (draw_steps(service, handler)) set_handler(service, handler.name, handler.steps);
    if (!handler.is_default) {
      ImGui::SameLine(0, px(12));
      if (flat_button("Remove " + ellipsize_to_width(handler.name, px(70), ui().fonts.small),
                      "Remove this handler"))
        remove_handler(service, handler.name);
    }
    ImGui::PopID();
  }
  gap(6);
  draw_new_handler(service);
}

bool HandlerEditor::draw_steps(const world::Group& service, NamedHandler& handler) {
  bool changed = false;
  for (std::size_t step = 0; step < handler.steps.size() && !changed; ++step)
    for (std::size_t action = 0; !changed && action < handler.steps[step].size(); ++action)
      changed =
          draw_action(service, handler, {.handler = handler.name, .step = step, .action = action});
  if (flat_button("Add a step", "To use a box in a step, first draw a line to it"))
    ImGui::OpenPopup("steps");
  add_test_probe("add step:" + handler.name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  if (!begin_small_popup("steps")) return changed;
  for (const handlers::Action& action : suggested_actions(service))
    if (menu_row(describe_action(action))) {
      handler.steps.push_back({action});
      changed = true;
    }
  ImGui::EndPopup();
  return changed;
}

bool HandlerEditor::draw_action(const world::Group& service, NamedHandler& handler,
                                const Place& place) {
  ImGui::PushID(static_cast<int>(place.step * 100 + place.action));
  handlers::Action& action = handler.steps[place.step][place.action];
  const ImVec2 least = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  bool changed = false;
  {
    const Card card({.padding = 8});
    draw_action_text(action, place.step, place.action);
    if (typing_ == place) changed = draw_action_field(action);
  }
  const ImVec2 greatest{least.x + width,
                        ImGui::GetCursorScreenPos().y - ImGui::GetStyle().ItemSpacing.y};
  add_test_probe("step:" + describe_action(action), least, greatest);
  if (typing_ != place && ImGui::IsWindowHovered() && ImGui::IsMouseHoveringRect(least, greatest)) {
    ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
    if (ImGui::IsMouseClicked(0) || ImGui::IsMouseClicked(1)) ImGui::OpenPopup("action");
  }
  if (begin_small_popup("action")) {
    changed = draw_action_menu(service, handler.steps, place) || changed;
    ImGui::EndPopup();
  }
  ImGui::PopID();
  return changed;
}

bool HandlerEditor::draw_action_menu(const world::Group& service, handlers::Handler& steps,
                                     const Place& place) {
  const std::size_t step = place.step;
  handlers::Action& action = steps[step][place.action];
  if (menu_row("Edit as text", "key, value, time")) {
    typing_ = place;
    text_ = handlers::format_action(action);
    focuses_ = true;
  }
  for (ActionVariant& variant : variants_of(service, action))
    if (menu_row(variant.label)) {
      action = std::move(variant.action);
      return true;
    }
  if (place.action == 0 && step > 0 && menu_row("In parallel with the step before")) {
    steps[step - 1].push_back(take_action(steps, step, 0));
  } else if (place.action > 0 && menu_row("In a step of its own")) {
    const handlers::Action taken = take_action(steps, step, place.action);
    steps.insert(steps.begin() + static_cast<std::ptrdiff_t>(step + 1), {taken});
  } else if (step > 0 && menu_row("Move up")) {
    std::swap(steps[step], steps[step - 1]);
  } else if (menu_row("Remove the step")) {
    take_action(steps, step, place.action);
  } else {
    return false;
  }
  typing_.reset();
  return true;
}

bool HandlerEditor::draw_action_field(handlers::Action& action) {
  handlers::Handler typed;
  std::string error = handlers::parse_handler(text_, typed);
  if (error.empty() && (typed.size() != 1 || typed[0].size() != 1))
    error = "Write one action, such as db.put order:{id}";
  if (std::exchange(focuses_, false)) focus_next_field();
  text_field("action", text_, "db.put order:{id}", 0, !error.empty());
  const bool left = ImGui::IsItemDeactivatedAfterEdit();
  if (!error.empty()) paragraph(error, theme().bad, ui().fonts.small);
  const bool done = button("Done", {.enabled = error.empty()}) || (left && error.empty());
  ImGui::SameLine(0, px(8));
  if (button("Cancel") || done) typing_.reset();
  if (done) action = typed[0][0];
  return done;
}

void HandlerEditor::draw_new_handler(world::Group& service) {
  if (!naming_) {
    naming_ = flat_button("Add an endpoint",
                          "Or a handler for a timer, or for the messages of a topic. "
                          "It takes the place of the default handlers.");
    name_.clear();
    focuses_ = naming_;
    return;
  }
  const bool taken = std::ranges::count(handlers_of(service), name_, &NamedHandler::name) > 0;
  const bool valid = handlers::parse_trigger(name_) && !taken;
  if (std::exchange(focuses_, false)) focus_next_field();
  text_field("endpoint name", name_, "checkout", 0, !valid && !name_.empty());
  const bool entered = ImGui::IsItemDeactivatedAfterEdit();
  paragraph("A name such as checkout. For a timer: every-5s. For messages: BOX.TOPIC.",
            theme().muted, ui().fonts.small);
  if (button("Add", {.primary = true, .enabled = valid}) || (entered && valid)) {
    set_handler(service, name_, {});
    naming_ = false;
  }
  ImGui::SameLine(0, px(8));
  if (button("Cancel")) naming_ = false;
}

}  // namespace window
