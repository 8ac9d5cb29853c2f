#include "app/window/shell/controllers/toast.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kToastPadding = 14;

float toast_wrap_width(float room) { return std::max(px(100), room - 2 * px(kToastPadding)); }

ImVec2 toast_size(const std::string& text, const ImFont& font, float room) {
  const ImVec2 size = font.CalcTextSizeA(font.FontSize, FLT_MAX, toast_wrap_width(room),
                                         text.data(), text.data() + text.size());
  return {size.x + 2 * px(kToastPadding), size.y};
}

bool toast_fits(const std::string& text, const ImFont& font, const Area& room) {
  return toast_size(text, font, room.right - room.left).y <= room.bottom - room.top;
}

}  // namespace

void Toast::show(std::string text, bool is_error) {
  text_ = std::move(text);
  is_error_ = is_error;
  hide_at_ = ui().clock + (is_error ? 8 : 4);
}

float Toast::bar_height() const {
  if (text_.empty() || toast_fits(text_, *ui().fonts.small, spare_)) return 0;
  return toast_size(text_, *ui().fonts.body, ImGui::GetIO().DisplaySize.x).y + px(20);
}

void Toast::draw(const Area& spare) {
  spare_ = spare;
  if (ui().clock > hide_at_) text_.clear();
  if (text_.empty()) return;
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  const float bar = bar_height();
  const Area room = bar > 0 ? Area{0, screen.y - bar + px(4), screen.x, screen.y - px(4)} : spare;
  ImFont* const font =
      toast_fits(text_, *ui().fonts.body, room) ? ui().fonts.body : ui().fonts.small;
  const float width = room.right - room.left;
  const ImVec2 size = toast_size(text_, *font, width);
  const ImVec2 least{std::floor(room.left + (width - size.x) / 2), room.top};
  const ImVec2 greatest{least.x + size.x, room.bottom};

  ImDrawList& list = *ImGui::GetForegroundDrawList();
  list.AddRectFilled(least, greatest, theme().raised, px(5));
  list.AddRect(least, greatest, is_error_ ? theme().bad : theme().accent, px(5));
  list.AddText(font, font->FontSize,
               {least.x + px(kToastPadding), std::floor((room.top + room.bottom - size.y) / 2)},
               is_error_ ? theme().bad : theme().text, text_.data(), text_.data() + text_.size(),
               toast_wrap_width(width));
  add_test_probe("said:" + text_, least, greatest);
  // The click also reaches what lies beneath.
  if (ImGui::IsMouseClicked(0) && ImGui::IsMouseHoveringRect(least, greatest, false)) text_.clear();
}

}  // namespace window
