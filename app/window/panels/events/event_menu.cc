#include "app/window/panels/events/event_menu.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "mechanisms/core/fields.h"

namespace window {

bool menu_item(const std::string& label) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const ImVec2 size{std::max(px(190), text_size(label).x + px(20)),
                    ui().fonts.body->FontSize + px(10)};
  const std::string id = "##item" + label;
  const bool pressed = invisible_button(id.c_str(), size);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (ImGui::IsItemHovered())
    list.AddRectFilled(at, {at.x + size.x, at.y + size.y}, theme().hovered, px(4));
  draw_text(list, {at.x + px(10), at.y + px(5)}, label, theme().text);
  add_test_probe("item:" + label, at, {at.x + size.x, at.y + size.y});
  if (pressed) ImGui::CloseCurrentPopup();
  return pressed;
}

void draw_tooltip_with_heading(const std::string& label) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(11, 8));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(8, 3));
  ImGui::BeginTooltip();
  std::size_t line = 0;
  for (std::size_t from = 0; from <= label.size(); ++line) {
    const std::size_t end = std::min(label.find('\n', from), label.size());
    const std::string_view part = std::string_view(label).substr(from, end - from);
    text(part, line == 0 ? theme().text : theme().muted,
         line == 0 ? ui().fonts.strong : ui().fonts.body);
    from = end + 1;
  }
  add_test_probe("tip:" + label.substr(0, label.find('\n')), ImGui::GetWindowPos(),
                 ImGui::GetWindowPos());
  ImGui::EndTooltip();
  ImGui::PopStyleVar(2);
}

void draw_event_tooltip(const RunView& view, std::size_t row) {
  draw_tooltip_with_heading(event_details(view.line, row));
}

namespace {

// Menu items that restrict the space-time diagram.
void draw_focus_items(const RunView& view, std::size_t row, Selection& selection,
                      ActionQueue& actions) {
  const auto show = [&](std::optional<requests::Focus> subject) {
    if (!subject)
      return actions.enqueue(ShowToast{"This message's request is not in the recording."});
    selection.only = std::move(subject);
    actions.enqueue(ShowPanel{"space-time"});
  };
  const std::string part = requests::node_part_at(view.line, row);
  if (!part.empty() && menu_item("Show only " + part))
    show(requests::Focus{requests::Focus::Kind::part, part, 0, 0});
  if (!requests::belongs_to_request(view.line, row)) return;
  if (menu_item("Show only this request")) show(requests::request_focus_at(view.line, row));
  if (!menu_item("Show only this key")) return;
  const auto request = requests::request_focus_at(view.line, row);
  show(request ? requests::key_focus(view.line, *request) : std::nullopt);
}

}  // namespace

void draw_event_menu(const RunView& view, std::size_t row, Selection& selection,
                     ActionQueue& actions) {
  const auto at = view.run.at(row);
  const std::string message_text = sent_message_text(view.line, at.event, at.body);
  const auto also = [&](const std::string& filter) {
    selection.filter += (selection.filter.empty() ? "" : " ") + filter;
  };
  if (menu_item("Copy text"))
    actions.enqueue(CopyText{strings::format_exact_time(at.event.at) + "  " +
                             describe_event(view.line, at.event) +
                             (message_text.empty() ? "" : "  " + message_text)});
  if (menu_item("Copy as CSV row"))
    actions.enqueue(CopyText{csv_header() + csv_line(view.line, row)});
  ImGui::Separator();
  const std::string kind(core::name_of(at.event.kind)), type = view.run.name(at.event.type);
  if (menu_item("Only " + kind)) also("kind:" + kind);
  // A name with a space or bracket would not be a single filter term.
  if (!type.empty() && type.find_first_of(" ()\"/,") == std::string::npos &&
      menu_item("Only " + type))
    also("type:" + type);
  if (menu_item("No " + kind)) also("-kind:" + kind);
  draw_focus_items(view, row, selection, actions);
  ImGui::Separator();
  if (menu_item("Go to this moment")) actions.enqueue(Seek{at.event.at});
  // Loopback runs cannot be repeated.
  if (view.loopback) return;
  if (menu_item("Fork here")) actions.enqueue(Fork{at.event.at});
  if (menu_item("What if here \u2026")) {
    actions.enqueue(Seek{at.event.at});
    actions.enqueue(OpenDialog{"what if"});
  }
}

}  // namespace window
