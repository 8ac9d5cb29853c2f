#include "app/window/pages/canvas/shelf.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "app/window/panels/settings/values.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"

namespace window {
namespace {

void paint_item(ImDrawList& list, ImVec2 at, ImVec2 size, const std::string& title, Colour ground) {
  list.AddRectFilled(at, {at.x + size.x, at.y + size.y}, ground, px(5));
  const float line = look().fonts.body->FontSize;
  draw_text(list, {at.x + px(11), at.y + (size.y - line) / 2 - px(1)}, shortened(title, size.x - px(36)), theme().text);
  for (const float x : {14.0f, 10.0f})  // A drag handle.
    for (const float y : {-4.0f, 0.0f, 4.0f})
      list.AddCircleFilled({at.x + size.x - px(x), at.y + size.y / 2 + px(y)}, px(1), theme().faint);
}

}  // namespace

std::optional<Shelf::Taken> Shelf::item(const std::string& title, std::string_view help, const Taken& what) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size{ImGui::GetContentRegionAvail().x, px(27)};
  const std::string name = what.kind != nullptr
                               ? "part:" + what.kind->name
                               : (what.draft != nullptr ? "draft:" : "template:") + title;  // Titles are not unique.
  ImGui::PushID(name.c_str());
  const bool pressed = hit_area("item", size);
  ImGui::PopID();
  const bool held = ImGui::IsItemActive(), left = ImGui::IsItemDeactivated();
  paint_item(*ImGui::GetWindowDrawList(), at, size, title, held || ImGui::IsItemHovered() ? theme().hovered : theme().raised);
  probe(name, at, {at.x + size.x, at.y + size.y});
  if (!held) tooltip(help);
  ImGui::SetCursorScreenPos({at.x, at.y + size.y + px(3)});
  if (held && ImGui::IsMouseDragging(0, px(4))) dragged_ = true;
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  if (held && dragged_)
    paint_item(*ImGui::GetForegroundDrawList(), {mouse.x - size.x / 2, mouse.y - size.y / 2}, size, title, theme().pressed);
  if (left && std::exchange(dragged_, false)) return Taken{what.kind, what.start, mouse, what.draft};
  return pressed ? std::optional(what) : std::nullopt;
}

std::optional<Shelf::Taken> Shelf::draw(const std::vector<Draft>& drafts, const std::string& open, std::string_view note) {
  std::optional<Taken> taken;
  const auto offer = [&](const std::string& title, std::string_view help, const Taken& what) {
    if (auto one = item(title, help, what)) taken = one;
  };
  field("search mechanisms", search_, "Find a mechanism");
  if (search_.empty()) {
    gap(6), section("Start from");
    for (const auto& one : catalog::templates()) offer(std::string(one.title), one.help, {nullptr, &one});
    offer("Empty", "An empty canvas. Undo restores the current system.", {});
    // One row, always there, so that nothing moves under the mouse when the first draft is kept.
    const auto others = std::ranges::count_if(drafts, [&](const Draft& one) { return one.id != open; });
    gap(4);
    fold("other drafts", drafts_shown_, std::to_string(others));
    for (const Draft& one : drafts) {
      if (!drafts_shown_ || one.id == open) continue;
      std::string groups;
      for (const world::Group& group : one.system.groups) groups += (groups.empty() ? "" : ", ") + group.name;
      ImGui::PushID(one.id.c_str());
      offer(one.title, groups.empty() ? "An empty canvas" : groups, {.draft = &one});
      ImGui::PopID();
    }
  }
  if (!note.empty()) {
    gap(8);
    paragraph(note, theme().warn, look().fonts.small);
  }
  std::optional<core::Purpose> purpose;
  for (const world::Kind* const kind : catalog::kinds()) {
    const core::Descriptor& about = kind->descriptor;
    const auto matches = [&](std::string_view text) { return contains(text, search_); };
    if (std::ranges::none_of(std::array{about.title, about.name, about.summary, about.products}, matches)) continue;
    if (std::exchange(purpose, about.purpose) != about.purpose) {
      gap(8);
      section(core::name_of(about.purpose));
    }
    offer(std::string(about.title), kind->help + (about.products.empty() ? "" : "\nAs in " + std::string(about.products) + "."),
          {kind});
  }
  if (!purpose) muted("No mechanism matches.");
  return taken;
}

}  // namespace window
