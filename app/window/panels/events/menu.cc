#include "app/window/panels/events/menu.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "app/window/widgets/decode.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "mechanisms/core/fields.h"

namespace window {

bool menu_item(const std::string& words) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const ImVec2 size{std::max(px(190), text_size(words).x + px(20)), look().fonts.body->FontSize + px(10)};
  const std::string id = "##item" + words;
  const bool pressed = hit_area(id.c_str(), size);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (ImGui::IsItemHovered()) list.AddRectFilled(at, {at.x + size.x, at.y + size.y}, theme().hovered, px(4));
  draw_text(list, {at.x + px(10), at.y + px(5)}, words, theme().text);
  probe("item:" + words, at, {at.x + size.x, at.y + size.y});
  if (pressed) ImGui::CloseCurrentPopup();
  return pressed;
}

void card_tip(const std::string& words) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(11, 8));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(8, 3));
  ImGui::BeginTooltip();
  std::size_t line = 0;
  for (std::size_t from = 0; from <= words.size(); ++line) {
    const std::size_t end = std::min(words.find('\n', from), words.size());
    const std::string_view part = std::string_view(words).substr(from, end - from);
    text(part, line == 0 ? theme().text : theme().muted, line == 0 ? look().fonts.strong : look().fonts.mono);
    from = end + 1;
  }
  probe("tip:" + words.substr(0, words.find('\n')), ImGui::GetWindowPos(), ImGui::GetWindowPos());
  ImGui::EndTooltip();
  ImGui::PopStyleVar(2);
}

void event_tip(const View& view, std::size_t row) { card_tip(event_card(view.line, row)); }

namespace {

// Menu items that restrict the space-time diagram.
void narrow_menu(const View& view, std::size_t row, Selection& selection, ActionQueue& actions) {
  const auto show = [&](std::optional<requests::Subject> subject) {
    if (!subject) return actions.want(Say{"This message's request is not in the recording."});
    selection.only = std::move(subject);
    actions.want(Show{"space-time"});
  };
  const std::string part = requests::part_of(view.line, row);
  if (!part.empty() && menu_item("Show only " + part)) show(requests::Subject{requests::Subject::What::part, part, 0, 0});
  if (!requests::is_of_request(view.line, row)) return;
  if (menu_item("Show only this request")) show(requests::request_of(view.line, row));
  if (!menu_item("Show only this key")) return;
  const auto request = requests::request_of(view.line, row);
  show(request ? requests::key_of(view.line, *request) : std::nullopt);
}

}  // namespace

void event_menu(const View& view, std::size_t row, Selection& selection, ActionQueue& actions) {
  const auto at = view.run.at(row);
  const std::string said = said_text(view.line, at.event, at.body);
  const auto also = [&](const std::string& filter) { selection.filter += (selection.filter.empty() ? "" : " ") + filter; };
  if (menu_item("Copy text"))
    actions.want(CopyText{strings::format_exact_time(at.event.at) + "  " + sentence(view.line, at.event) +
                          (said.empty() ? "" : "  " + said)});
  if (menu_item("Copy as CSV row")) actions.want(CopyText{csv_head() + csv_line(view.line, row)});
  ImGui::Separator();
  const std::string kind(core::name_of(at.event.kind)), type = view.run.name(at.event.type);
  if (menu_item("Only " + kind)) also("kind:" + kind);
  // A name with a space or bracket would not be a single filter term.
  if (!type.empty() && type.find_first_of(" ()\"/,") == std::string::npos && menu_item("Only " + type)) also("type:" + type);
  if (menu_item("No " + kind)) also("-kind:" + kind);
  narrow_menu(view, row, selection, actions);
  ImGui::Separator();
  if (menu_item("Go to this moment")) actions.want(Seek{at.event.at});
  // Loopback runs cannot be repeated.
  if (view.loopback) return;
  if (menu_item("Fork here")) actions.want(Fork{at.event.at});
  if (menu_item("What if here \u2026")) actions.want(Seek{at.event.at}), actions.want(Ask{"what if"});
}

}  // namespace window
