#include "app/window/shell/controllers/toast.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "app/window/widgets/widgets.h"

namespace window {

void Toast::show(std::string text, bool is_error) {
  text_ = std::move(text);
  is_error_ = is_error;
  hide_at_ = ui().clock + (is_error ? 8 : 4);
}

void Toast::draw() {
  if (text_.empty()) return;
  if (ui().clock > hide_at_) return text_.clear();
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  const float wrap = std::min(px(720), screen.x - px(120));
  const ImFont* const font = ImGui::GetFont();
  const ImVec2 size =
      font->CalcTextSizeA(font->FontSize, FLT_MAX, wrap, text_.data(), text_.data() + text_.size());
  ImGui::SetNextWindowPos(
      {std::floor((screen.x - size.x) / 2 - px(18)), screen.y - px(64) - size.y - px(24)});
  ImGui::SetNextWindowSize({size.x + px(36), size.y + px(24)});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(18, 12));
  ImGui::PushStyleColor(ImGuiCol_WindowBg, theme().raised);
  ImGui::PushStyleColor(ImGuiCol_Border, is_error_ ? theme().bad : theme().line);
  ImGui::Begin("said", nullptr,
               ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove |
                   ImGuiWindowFlags_NoSavedSettings | ImGuiWindowFlags_NoFocusOnAppearing |
                   ImGuiWindowFlags_NoNav);
  ImGui::PopStyleColor(2);
  ImGui::PopStyleVar();
  ImGui::PushTextWrapPos(px(18) + wrap);
  ImGui::PushStyleColor(ImGuiCol_Text, is_error_ ? theme().bad : theme().text);
  ImGui::TextUnformatted(text_.data(), text_.data() + text_.size());
  ImGui::PopStyleColor();
  ImGui::PopTextWrapPos();
  add_test_probe("said:" + text_, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  ImGui::End();
}

}  // namespace window
