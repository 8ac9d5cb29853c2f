// The gallery's Start section: ways to begin, paths through the course, and unfinished work.
#include <algorithm>
#include <cmath>

#include "app/window/pages/gallery/entry_picture.h"
#include "app/window/pages/gallery/gallery.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kStartTileWidth = 230;
constexpr std::size_t kMaxContinuedLabs = 3;

// It only looks like one. The whole tile is the button.
void draw_entry_button(const guide::Syllabus::Entry& entry, const Tile& tile, bool primary) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at{tile.at.x + px(18), tile.end.y - px(46)};
  const float width = std::max(px(140), text_size(entry.button, ui().fonts.strong).x + px(24));
  list.AddRectFilled(at, {at.x + width, at.y + px(30)}, primary ? t.accent : t.hovered, px(6));
  draw_text(list, {at.x + width / 2, at.y + px(7)}, entry.button, primary ? t.on_accent : t.text,
            ui().fonts.strong, 0.5f);
}

void draw_entry_card(const guide::Syllabus::Entry& entry, const Tile& tile) {
  ImGui::GetWindowDrawList()->AddRectFilled({tile.at.x + 1, tile.at.y + 1},
                                            {tile.end.x - 1, tile.at.y + px(116)}, theme().sunken,
                                            px(9), ImDrawFlags_RoundCornersTop);
  draw_entry_picture(entry.picture, {std::floor((tile.at.x + tile.end.x) / 2), tile.at.y + px(59)});
  tile.draw_line(128, entry.title, theme().text, ui().fonts.title);
  tile.draw_line(155, entry.summary, theme().muted);
  draw_entry_button(entry, tile, false);
}

// The picture is on the right, if there is room for it.
void draw_entry_banner(const guide::Syllabus::Entry& entry, Tile tile) {
  constexpr float kPictureWidth = 340;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (tile.end.x - tile.at.x >= px(2 * kPictureWidth)) {
    const float left = tile.end.x - px(kPictureWidth);
    list.AddRectFilled({left, tile.at.y + 1}, {tile.end.x - 1, tile.end.y - 1}, theme().sunken,
                       px(9), ImDrawFlags_RoundCornersRight);
    draw_entry_picture(entry.picture, {std::floor((left + tile.end.x) / 2),
                                       std::floor((tile.at.y + tile.end.y) / 2)});
    tile.end.x = left;
  }
  tile.draw_line(16, entry.title, theme().text, ui().fonts.title);
  ImFont* const font = ui().fonts.body;
  const ImVec4 clip{tile.at.x, tile.at.y, tile.end.x, tile.end.y - px(50)};
  list.AddText(font, font->FontSize, {tile.at.x + px(18), tile.at.y + px(44)}, theme().muted,
               entry.summary.c_str(), nullptr, tile.end.x - tile.at.x - px(36), &clip);
  draw_entry_button(entry, tile, true);
}

// `3 of 9 labs · 80 minutes`
std::string path_note(const LabCards& cards) {
  std::size_t minutes = 0;
  for (const LabCard& card : cards) minutes += card.lab->minutes;
  const std::size_t done = count_finished(cards);
  return (done > 0 ? std::to_string(done) + " of " : "") +
         strings::format_count(cards.size(), "lab") + " \u00b7 " +
         (minutes < 105 ? strings::format_count((minutes + 5) / 10 * 10, "minute")
                        : strings::format_count((minutes + 30) / 60, "hour"));
}

LabCards latest_unfinished_cards(LabCards cards) {
  std::erase_if(cards, [](const LabCard& card) { return !card.begun; });
  std::ranges::stable_sort(cards, std::greater(), &LabCard::when);
  cards.resize(std::min(cards.size(), kMaxContinuedLabs));
  return cards;
}

}  // namespace

void Gallery::draw_entries(const Frame& frame) const {
  TileGrid banner(kStartTileWidth, 136, 1), grid(kStartTileWidth, 230);
  for (const guide::Syllabus::Entry& entry : syllabus_.entries) {
    const bool is_first = &entry == &syllabus_.entries.front();
    const Tile tile = (is_first ? banner : grid).add("entry:" + entry.title, is_first);
    if (is_first) draw_entry_banner(entry, tile);
    else draw_entry_card(entry, tile);
    if (!tile.pressed) continue;
    const LabCards cards = entry.family.empty() ? cards_named(frame.cards, {entry.lab})
                                                : cards_of_family(frame.cards, entry.family);
    if (cards.empty()) frame.actions.enqueue(OpenDialog{"new"});
    else if (!entry.free_play) frame.actions.enqueue(open_action(next_card(cards)));
    else
      frame.actions.enqueue(
          OpenLab{.lab = entry.lab, .seed = {}, .settings = {}, .free_play = true});
  }
}

void Gallery::draw_paths(const Frame& frame) {
  draw_gallery_heading("Paths");
  TileGrid grid(kStartTileWidth, 70);
  for (std::size_t i = 0; i < syllabus_.paths.size(); ++i) {
    const guide::Syllabus::Path& path = syllabus_.paths[i];
    const LabCards cards = cards_named(frame.cards, path.labs);
    const Tile tile = grid.add("path:" + path.title);
    tile.draw_label(path.title, path_note(cards));
    tile.draw_progress(count_finished(cards), cards.size());
    if (tile.pressed) go_to({Section::Kind::path, i});
  }
  const Tile tile = grid.add("path:design");
  tile.draw_label("From one server to a planet", "one growing system, on the canvas");
  if (tile.pressed) frame.actions.enqueue(OpenDesign{});
}

void Gallery::draw_continue(const Frame& frame) {
  const LabCards begun = latest_unfinished_cards(frame.cards);
  const std::size_t due = library::reviews_due(frame.labs, frame.progress).size();
  const library::LastView* const last = frame.offers.last;
  const bool is_new = frame.progress.empty() && last == nullptr && frame.offers.draft.empty();
  draw_gallery_heading(is_new ? "New here?" : "Continue");
  TileGrid grid(kStartTileWidth, 64);
  const auto offer = [&](const std::string& id, const std::string& title, const std::string& note) {
    const Tile tile = grid.add("continue:" + id);
    tile.draw_label(title, note);
    return tile.pressed;
  };
  if (last != nullptr && !frame.last_run_was_interrupted() &&
      offer("run", last->title, "your last run, at " + strings::format_time(last->at)))
    frame.actions.enqueue(ResumeLastRun{});
  for (const LabCard& card : begun) {
    const std::string step =
        "step " + std::to_string(card.done + 1) + " of " + std::to_string(card.lab->steps.size());
    if (offer(card.lab->name, card.lab->title, step)) frame.actions.enqueue(open_action(card));
  }
  if (begun.empty() && !frame.cards.empty()) {
    const LabCard card = next_card(frame.cards);
    if (offer(card.lab->name, card.lab->title, card.first ? "the course begins here" : "up next"))
      frame.actions.enqueue(open_action(card));
  }
  if (!frame.offers.draft.empty() && offer("draft", frame.offers.draft, "your latest draft"))
    frame.actions.enqueue(OpenDialog{"new"});
  if (due > 0 &&
      offer("review", "Review mistakes", strings::format_count(due, "question") + " to try again"))
    go_to({Section::Kind::review});
}

}  // namespace window
