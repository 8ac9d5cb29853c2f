#include "app/window/shell/controllers/busy_banner.h"

#include <cmath>
#include <optional>

#include "app/window/shell/top_bar.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {

void BusyBanner::draw(const Player* player) {
  std::string text;
  double part = 0;
  std::optional<UiAction> cancel;
  if (player) {
    const RunView view = player->view();
    if (view.status.rebuilding < 1) {
      text = "Re-running the simulation";
      part = view.status.rebuilding;
      if (view.branches.size() > 1) cancel = CloseBranch{view.branch};
      else if (view.can_redo) cancel = Redo{};
      else cancel = RestartLab{};
    } else if (view.indexed < 0.98 && !view.status.live) {
      text = "Reading the run";
      part = view.indexed;
    }
  }
  if (const auto work = context_.library.job_status(); text.empty() && work) {
    text = work->words;
    part = work->part;
  }
  if (text.empty()) idle_at_ = ui().clock;
  if (text.empty() || ui().clock - idle_at_ < 0.3) return;
  const float width = px(340), height = px(40);
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  ImGui::SetNextWindowPos({std::floor((screen.x - width) / 2), px(kTopBarHeight + 12)});
  ImGui::SetNextWindowSize({width, height});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(14, 6));
  ImGui::PushStyleColor(ImGuiCol_WindowBg, theme().raised);
  ImGui::Begin("work", nullptr,
               ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove |
                   ImGuiWindowFlags_NoSavedSettings | ImGuiWindowFlags_NoNav);
  ImGui::PopStyleColor();
  ImGui::PopStyleVar();
  muted_text(text + "  " + strings::format_percent(part, 0));
  ImGui::SetCursorPos(px(14, 28));
  progress_bar(part, width - px(28 + 44), theme().accent);
  ImGui::SetCursorPos({width - px(44), px(6)});
  if (cancel && icon_button(Icon::close, "Cancel", {}, "Cancel")) context_.actions.enqueue(*cancel);
  else if (!cancel && context_.library.job_status() &&
           icon_button(Icon::close, "Cancel", {}, "Cancel"))
    context_.library.cancel();
  ImGui::End();
}

}  // namespace window
