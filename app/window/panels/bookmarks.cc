#include "app/window/panels/bookmarks.h"

#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "imgui.h"
#include "labs/text/format.h"

namespace window {

std::string bookmark_text(const record::Bookmark& bookmark) {
  return strings::format_time(bookmark.at) + (bookmark.text.empty() ? "" : "  " + bookmark.text) +
         (bookmark.opens ? "\nThe run opens here." : "");
}

void paint_bookmark_flag(ImDrawList& list, ImVec2 at, bool opens) {
  const Color color = theme().series[3];
  const float tall = px(9), wide = px(7);
  list.AddRectFilled(at, {at.x + std::max(1.0f, px(1)), at.y + px(14)}, color);
  // Solid where the run opens and notched otherwise, so that color is not the only cue.
  if (opens) {
    list.AddRectFilled(at, {at.x + wide, at.y + tall}, color);
  } else {
    const ImVec2 shape[] = {at,
                            {at.x + wide, at.y},
                            {at.x + wide * 0.6f, at.y + tall / 2},
                            {at.x + wide, at.y + tall},
                            {at.x, at.y + tall}};
    list.AddTriangleFilled(shape[0], shape[1], shape[2], color);
    list.AddTriangleFilled(shape[0], shape[2], shape[4], color);
    list.AddTriangleFilled(shape[2], shape[3], shape[4], color);
  }
}

// Edits here are not published on each keystroke, so changes from elsewhere are adopted as a whole.
void BookmarksPanel::sync_with_run(const RunView& view) {
  const auto now = view.run.bookmarks();
  if (now == bookmarks_) return;
  bookmarks_ = now;
  notes_.clear();
  for (const auto& item : *bookmarks_) notes_.push_back(item.text);
}

void BookmarksPanel::draw(const RunView& view, ActionQueue& actions) {
  sync_with_run(view);
  const float side = px(20);
  ImGui::SetCursorPos({side, ImGui::GetCursorPosY() + px(4)});
  ImGui::BeginChild("bookmarks", {ImGui::GetContentRegionAvail().x - side, 0});
  if (button("Bookmark this moment", {},
             "B: bookmarks " + strings::format_time(view.at) + " in the run file"))
    actions.enqueue(AddBookmark{});
  if (bookmarks_->empty()) {
    gap(4);
    muted_text(
        "No bookmarks yet. They are saved in the run file with their notes, so that others see "
        "them too.");
  } else {
    gap(6);
  }
  for (std::size_t i = 0; i < bookmarks_->size(); ++i) draw_bookmark(view, i, actions);
  ImGui::EndChild();
}

void BookmarksPanel::draw_bookmark(const RunView& view, std::size_t which, ActionQueue& actions) {
  const record::Bookmark& bookmark = (*bookmarks_)[which];
  ImGui::PushID(static_cast<int>(which));
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float line = ImGui::GetFrameHeight(), opens = px(120), remove = px(30);
  paint_bookmark_flag(*ImGui::GetWindowDrawList(),
                      {at.x + px(2), at.y + std::floor((line - px(14)) / 2)}, bookmark.opens);
  ImGui::SetCursorScreenPos({at.x + px(16), at.y});
  ButtonStyle how;
  how.width = px(110);
  how.selected = bookmark.at == view.at;
  if (button(strings::format_time(bookmark.at), how,
             "Go to this moment" + wall_time_tooltip(view.run, bookmark.at)))
    actions.enqueue(Seek{bookmark.at});
  add_test_probe("bookmark:" + std::to_string(which), ImGui::GetItemRectMin(),
                 ImGui::GetItemRectMax());
  ImGui::SameLine(0, px(8));
  const float room = ImGui::GetContentRegionAvail().x - opens - remove - px(24);
  text_field("note", notes_[which], "A note", std::max(px(80), room));
  add_test_probe("note:" + std::to_string(which), ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  const bool written = ImGui::IsItemDeactivatedAfterEdit();
  ImGui::SameLine(0, px(12));
  record::Bookmarks changed = *bookmarks_;
  bool first = bookmark.opens;
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() +
                       std::floor((line - ImGui::GetTextLineHeight()) / 2 - px(3)));
  const bool chosen = check_box("opens here", first, "The run opens at this moment");
  ImGui::SameLine(0, px(8));
  ImGui::SetCursorScreenPos({ImGui::GetCursorScreenPos().x, at.y});
  const bool removed =
      icon_button(Icon::close, "remove " + std::to_string(which), {}, "Remove this bookmark");
  if (chosen)
    for (auto& other : changed) other.opens = false;
  changed[which].text = notes_[which];
  changed[which].opens = first;
  if (removed) changed.erase(changed.begin() + static_cast<std::ptrdiff_t>(which));
  if (written || chosen || removed) actions.enqueue(SetBookmarks{std::move(changed)});
  ImGui::PopID();
}

}  // namespace window
