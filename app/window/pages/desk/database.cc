// The database's state after the last executed step.
#include "app/window/pages/desk/desk.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/strings.h"

namespace window {
namespace {

// A name on the left and its value on the right.
void draw_lock_row(const std::string& name, const std::string& text, Color color) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x, left = px(84);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  draw_text(list, at, ellipsize_to_width(name, left - px(6), ui().fonts.mono), theme().muted,
            ui().fonts.mono);
  draw_text(list, {at.x + left, at.y}, ellipsize_to_width(text, width - left, ui().fonts.mono),
            color, ui().fonts.mono);
  ImGui::Dummy({width, px(22)});
  tooltip(name + ": " + text);
}

}  // namespace

void TransactionDesk::draw_database() {
  text("The database", theme().text, ui().fonts.title);
  muted_text(moment_ == 0 ? "before the first step" : "after step " + std::to_string(moment_));
  gap(12);
  section_heading("Committed data");
  gap(4);
  if (result_.moments.empty()) {
    for (const auto& [key, value] : script_.given) draw_lock_row(key, value, theme().text);
    return;
  }
  const desk::DatabaseSnapshot& now = result_.moments.back();
  for (const auto& key : now.keys)
    draw_lock_row(
        key.key,
        key.value + (key.versions > 1 ? "  (" + std::to_string(key.versions) + " versions)" : ""),
        theme().text);
  gap(14);
  section_heading("Locks");
  gap(4);
  if (now.locks.empty()) muted_text("none");
  for (const auto& lock : now.locks) {
    draw_lock_row(lock.key.empty() ? "all keys" : lock.key, strings::join(lock.held, ", "),
                  theme().text);
    if (!lock.waiting.empty())
      draw_lock_row("", "waiting: " + strings::join(lock.waiting, ", "), theme().warn);
  }
  gap(10);
  if (!now.locks.empty()) {
    ImGui::PushFont(ui().fonts.small);
    paragraph("S: shared, X: exclusive, IS and IX: intention locks.", theme().faint);
    ImGui::PopFont();
  }
}

}  // namespace window
