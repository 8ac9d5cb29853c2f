// Notices at the top of the gallery: a crash, an interrupted run, a deleted lab.
#include <algorithm>

#include "app/window/pages/gallery/gallery.h"
#include "app/window/widgets/card.h"

namespace window {
namespace {

constexpr double kUndoSeconds = 20;  // For how long the undo of a deletion is offered.

// A framed line with one action button at the right. Returns true when it is pressed.
bool draw_notice(const std::string& text, const std::string& action, const std::string& tip,
                 const CardStyle& how) {
  bool pressed = false;
  {
    const Card card(how);
    const float open = text_size(action).x + ImGui::GetStyle().FramePadding.x * 2 + px(6);
    const ImVec2 at = ImGui::GetCursorScreenPos();
    const float room = ImGui::GetContentRegionAvail().x;
    ImGui::SetCursorScreenPos({at.x + room - open, at.y});
    pressed = button(action, {}, tip);
    const ImVec2 below = ImGui::GetCursorScreenPos();
    ImGui::SetCursorScreenPos({at.x, at.y + ImGui::GetStyle().FramePadding.y});
    fitted_text(text, room - open - px(16), theme().text, ui().fonts.strong);
    ImGui::SetCursorScreenPos({at.x, below.y});
  }
  gap(16);
  return pressed;
}

// The crash notice is just a quiet line, since no recorded data was lost.
void draw_crash_notice(const std::string& report, ActionQueue& actions) {
  const std::string copy = "Copy path", away = "Dismiss";
  const float room =
      ImGui::GetContentRegionAvail().x - text_size(copy + away, ui().fonts.small).x - px(60);
  const ImVec2 at = ImGui::GetCursorPos();
  const std::string text =
      "Faultline crashed last time and saved a report. The recorded run can still be opened.";
  fitted_text(text, room, theme().muted);
  tooltip(report);
  ImGui::SetCursorPos({at.x + std::min(room, text_size(text).x) + px(18), at.y});
  if (flat_button(copy, report)) actions.enqueue(CopyText{report});
  ImGui::SameLine(0, px(14));
  if (flat_button(away, "Hides this message. The report is kept"))
    actions.enqueue(DismissCrashReport{});
  gap(12);
}

}  // namespace

void Gallery::draw_startup_notices(const Frame& frame) {
  if (!frame.offers.report.empty()) draw_crash_notice(frame.offers.report, frame.actions);
  const library::RunEntry* const cut = frame.interrupted;
  if (cut == nullptr) return;
  if (draw_notice(
          "A run was interrupted: " + cut->name, "Open it",
          "Faultline exited before this run was closed. The recorded part can be opened.\n" +
              cut->path,
          {.ground = faded(theme().warn, 0.08f), .edge = faded(theme().warn, 0.6f)}))
    frame.actions.enqueue(frame.last_run_was_interrupted() ? UiAction(ResumeLastRun{})
                                                           : UiAction(OpenRun{cut->path}));
}

void Gallery::delete_lab(const guide::Lab& lab, ActionQueue& actions) {
  deleted_ = DeletedLab{.path = lab.name, .title = lab.title, .at = ui().clock};
  actions.enqueue(DeleteLab{lab.name});
}

void Gallery::draw_undo_delete(ActionQueue& actions) {
  if (!deleted_ || ui().clock >= deleted_->at + kUndoSeconds) return;
  if (!draw_notice("Deleted: " + deleted_->title, "Undo",
                   "Restores the lab. Available for 30 days.", {}))
    return;
  actions.enqueue(RestoreLab{deleted_->path});
  deleted_.reset();
}

}  // namespace window
