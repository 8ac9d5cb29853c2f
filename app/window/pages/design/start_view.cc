#include "app/window/pages/design/start_view.h"

#include "app/library/design_text.h"
#include "app/window/pages/design/exercise_view.h"
#include "app/window/pages/design/figures.h"
#include "app/window/pages/gallery/tiles.h"
#include "app/window/widgets/card.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"

namespace window {
namespace {

void draw_exercise_tiles(bool of_path, DesignFrame& frame) {
  TileGrid grid(200, 82, of_path ? 4 : 3);
  bool is_next = of_path;  // The first step that has not been passed.
  for (const advice::Exercise& exercise : advice::exercises()) {
    if ((exercise.step > 0) != of_path) continue;
    const auto best = frame.work.store().best_score(exercise.name);
    const Tile tile = grid.add("exercise:" + exercise.name, !best && std::exchange(is_next, false));
    tile.draw_line(14, (of_path ? std::to_string(exercise.step) + ". " : "") + exercise.title,
                   theme().text, ui().fonts.strong);
    const float width = tile.end.x - tile.at.x - px(32);
    const std::string note =
        best ? "Passed for " + review::wording::dollars(*best) + " a month" : exercise.summary;
    if (sentence_size(note, width, ui().fonts.small).y > px(40))
      tile.draw_line(36, note, theme().muted, ui().fonts.small);
    else
      draw_sentence({tile.at.x + px(18), tile.at.y + px(36)}, note, width,
                    best ? theme().good : theme().muted, ui().fonts.small);
    if (tile.pressed) frame.actions.enqueue(OpenDesign{exercise.name});
  }
}

void draw_template_buttons(DesignFrame& frame) {
  for (const catalog::Template& item : catalog::templates()) {
    if (&item != &catalog::templates().front()) same_line_if_room(button_width(item.title));
    if (button(item.title, {}, item.help))
      frame.later([&item](DesignWork& work) {
        work.open_copy(catalog::free_play_text(item.title, item.help, item.system));
      });
  }
  same_line_if_room(button_width("Open a file\u2026"));
  frame.wants_file |= button("Open a file\u2026");
}

// The labs that come with requirements.
void draw_preset_buttons(ActionQueue& actions) {
  static const std::vector<catalog::LabFile> presets = [] {
    std::vector<catalog::LabFile> labs = catalog::lab_files();
    std::erase_if(labs,
                  [](const catalog::LabFile& lab) { return !library::has_requirements(lab.text); });
    return labs;
  }();
  for (const catalog::LabFile& preset : presets) {
    const std::string title = catalog::lab_title(preset.name);
    if (&preset != &presets.front()) same_line_if_room(button_width(title));
    if (button(title)) actions.enqueue(OpenDesign{std::string(preset.name)});
  }
}

}  // namespace

void StartView::draw(DesignFrame& frame) {
  paragraph("From requirements to a design that was tested", theme().text, ui().fonts.title);
  paragraph(
      "Say what it must do, and press Suggest a design. Or choose a system to review: Faultline "
      "loads it, breaks it and prices it.");
  draw_saved_designs(frame);
  draw_report_heading("Review a system");
  draw_template_buttons(frame);
  draw_report_heading(kPathTitle);
  draw_exercise_tiles(true, frame);
  draw_report_heading("Design exercises, as in an interview");
  draw_exercise_tiles(false, frame);
  draw_report_heading("Review a model of a real system");
  draw_preset_buttons(frame.actions);
}

// An exercise is continued from its own tile.
void StartView::draw_saved_designs(DesignFrame& frame) {
  std::vector<std::reference_wrapper<const library::DesignStore::Entry>> all;
  for (const library::DesignStore::Entry& saved : frame.work.store().all())
    if (advice::find_exercise(saved.id) == nullptr) all.emplace_back(saved);
  if (all.empty()) return;
  draw_report_heading("Your designs");
  TileGrid grid(200, 64, 4);
  const std::size_t count = shows_all_ ? all.size() : std::min(all.size(), grid.columns());
  for (const library::DesignStore::Entry& saved : std::span(all).first(count)) {
    ImGui::PushID(saved.id.c_str());
    const Tile tile = grid.add("design:" + saved.title);
    ImGui::PopID();
    if (ImGui::IsItemVisible())
      tile.draw_label(saved.title, entries_or_none(saved.text, review::kRequirementsBlock)["load"]);
    if (tile.pressed) frame.later([saved](DesignWork& work) { work.open(saved.id, saved.text); });
  }
  if (count < all.size()) shows_all_ = flat_button("Show all " + std::to_string(all.size()));
}

}  // namespace window
