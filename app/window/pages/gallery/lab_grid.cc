// A grid of lab cards, for a subject, a path or the results of a search.
#include <algorithm>
#include <cmath>
#include <utility>

#include "app/window/pages/emblem.h"
#include "app/window/pages/gallery/gallery.h"
#include "app/window/shell/keys.h"
#include "app/window/widgets/card.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

// Wraps text into the given number of lines, ending with an ellipsis if necessary. Returns true if
// it was truncated.
bool draw_wrapped_text(ImDrawList& list, ImVec2 at, float width, std::size_t lines,
                       std::string_view text, Color color, ImFont* font = ui().fonts.body) {
  for (std::size_t line = 0; line < lines && !text.empty(); ++line) {
    std::size_t fits = 0;
    while (fits < text.size()) {
      const std::size_t next = std::min(text.find(' ', fits + 1), text.size());
      if (fits > 0 && text_size(text.substr(0, next), font).x > width) break;
      fits = next;
    }
    std::string piece(text.substr(0, fits));
    text.remove_prefix(std::min(text.size(), fits + 1));
    const bool cut = line + 1 == lines && (!text.empty() || text_size(piece, font).x > width);
    if (cut) {
      while (!piece.empty() && text_size(piece + "\u2026", font).x > width) piece.pop_back();
      piece += "\u2026";
    }
    draw_text(list, at, piece, color, font);
    at.y += std::floor(font->FontSize * 1.35f);
    if (cut) return true;
  }
  return false;
}

// `4 steps · 9 min · beginner`, or `2 of 4 steps · 1 hint`.
std::string card_note(const LabCard& card) {
  const guide::Lab& lab = *card.lab;
  std::vector<std::string> parts;
  if (!lab.steps.empty())
    parts.push_back((card.begun ? std::to_string(card.done) + " of " : "") +
                    strings::format_count(lab.steps.size(), "step"));
  if (card.done == 0 && lab.minutes > 0) parts.push_back(std::to_string(lab.minutes) + " min");
  if (card.done == 0 && !card.own)
    parts.emplace_back(names(lab.level)[static_cast<std::size_t>(lab.level)]);
  if (card.hints > 0) parts.push_back(strings::format_count(card.hints, "hint"));
  return strings::join(parts, " \u00b7 ");
}

// Draws what a click does, to the left of `corner`, and moves `corner` past it. Returns true if the
// mouse is on `Start again`.
bool draw_card_actions(const LabCard& card, const Tile& tile, ImVec2& corner) {
  const std::string action = card.finished ? "Done"
                             : card.begun  ? "Continue"
                             : card.first  ? "Start here"
                                           : "";
  if (action.empty()) return false;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  draw_text(list, corner, action, card.finished ? theme().good : theme().accent, ui().fonts.strong,
            1);
  corner.x -= text_size(action, ui().fonts.strong).x + px(16);
  add_test_probe("action:" + action + ":" + card.lab->name, corner, tile.end);
  if (open_action(card).step == 0) return false;
  const ImVec2 end{corner.x + px(6), corner.y + px(20)};
  corner.x -= text_size("Start again").x;
  const bool hovered = tile.hovered && ImGui::IsMouseHoveringRect(corner, end);
  draw_text(list, corner, "Start again", hovered ? theme().text : theme().muted);
  add_test_probe("again:" + card.lab->name, corner, end);
  return hovered;
}

// Returns true if the mouse is on it.
bool draw_delete_cross(const guide::Lab& lab, const Tile& tile) {
  const ImVec2 at{tile.end.x - px(30), tile.at.y + px(9)}, end{at.x + px(22), at.y + px(22)};
  const bool hovered = tile.hovered && ImGui::IsMouseHoveringRect(at, end);
  draw_icon(*ImGui::GetWindowDrawList(), Icon::close, {at.x + px(11), at.y + px(11)}, px(12),
            hovered ? theme().bad : theme().faint);
  add_test_probe("delete:" + lab.name, at, end);
  if (hovered) tooltip("Delete this lab. You can restore it for 30 days.");
  return hovered;
}

}  // namespace

void Gallery::draw_labs(const LabCards& cards, ActionQueue& actions) {
  if (cards.empty()) return;
  TileGrid grid(380, 124);
  handle_arrow_keys(cards, grid.columns(), actions);
  for (std::size_t i = 0; i < cards.size(); ++i) {
    const std::string& name = cards[i].lab->name;
    const bool focused = keys_used_ && i == focused_;
    const Tile tile = grid.add("lab:" + name, keys_used_ ? focused : cards[i].first);
    if (focused) add_test_probe("focused:" + name, tile.at, tile.end);
    if (focused && std::exchange(scroll_to_focus_, false)) ImGui::SetScrollHereY(0.5f);
    if (ImGui::IsItemVisible()) draw_card(cards[i], tile, actions);
  }
}

void Gallery::handle_arrow_keys(const LabCards& cards, std::size_t columns, ActionQueue& actions) {
  const auto move_to = [&](std::size_t index) {
    if (keys_used_) focused_ = index;  // The first key press only reveals the focus.
    keys_used_ = scroll_to_focus_ = true;
  };
  // In the search field, left and right move the text cursor.
  const bool typing = ImGui::GetIO().WantTextInput;
  if (!typing && key_pressed(kRight)) move_to(focused_ + 1);
  if (!typing && key_pressed(kLeft)) move_to(focused_ > 0 ? focused_ - 1 : 0);
  if (key_pressed(kDown)) move_to(focused_ + columns);
  if (key_pressed(kUp)) move_to(focused_ >= columns ? focused_ - columns : focused_);
  focused_ = std::min(focused_, cards.size() - 1);
  if (key_pressed(kDelete) && !typing && keys_used_ && cards[focused_].own)
    delete_lab(*cards[focused_].lab, actions);
  if (key_pressed(kEnter) && (keys_used_ || (typing && !search_.empty())))
    actions.enqueue(open_action(cards[focused_]));
}

void Gallery::draw_card(const LabCard& card, const Tile& tile, ActionQueue& actions) {
  const Theme& t = theme();
  const guide::Lab& lab = *card.lab;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float left = tile.at.x + px(114), wide = tile.end.x - left - px(card.own ? 34 : 16);
  const bool title_cut = draw_wrapped_text(list, {left, tile.at.y + px(13)}, wide, 1, lab.title,
                                           t.text, ui().fonts.strong);
  if (draw_wrapped_text(list, {left, tile.at.y + px(34)}, wide, 3, lab.summary, t.muted) ||
      title_cut)
    tooltip(lab.title + "\n" + lab.summary);

  const ImVec2 emblem{tile.at.x + px(56), (tile.at.y + tile.end.y) / 2};
  std::string note = card_note(card);
  Color ink = t.muted;
  if (const auto build = builds.find(lab.name); build != builds.end()) {
    const LabBuildStatus& status = build->second;
    note = status.text;
    ink = status.failed ? t.bad : t.warn;
    draw_status_icon(list, emblem, status.failed ? StatusIcon::cross : StatusIcon::filling,
                     status.part);
    add_test_probe("not ready:" + lab.name, tile.at, tile.end);
  } else {
    draw_emblem(list, emblem, px(76), make_emblem(lab.system, faults_in_lab(lab)));
  }
  ImVec2 corner{tile.end.x - px(16), tile.end.y - px(26)};
  const bool on_restart = draw_card_actions(card, tile, corner);
  draw_text(list, {left, corner.y + px(1)},
            ellipsize_to_width(note, corner.x - left - px(6), ui().fonts.small), ink,
            ui().fonts.small);
  const bool on_cross = card.own && draw_delete_cross(lab, tile);
  if (!tile.pressed) return;
  if (on_cross) delete_lab(lab, actions);
  else actions.enqueue(on_restart ? OpenLab{lab.name, {}, false, {}} : open_action(card));
}

}  // namespace window
