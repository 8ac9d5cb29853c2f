#include "app/window/pages/canvas/canvas.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <random>
#include <utility>

#include "app/library/design_text.h"
#include "app/window/pages/canvas/box_summaries.h"
#include "app/window/pages/canvas/live_edit.h"
#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/panels/settings/values.h"
#include "app/window/shell/keys.h"
#include "app/window/shell/panel_layout.h"
#include "app/window/shell/top_bar.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

// Editing a system that is not the user's own creates a copy.
std::string title_for_copy(const std::string& title) { return title.substr(0, 70) + " (edited)"; }

// The first template, or an empty system while its families are not built.
world::System starter_system() {
  try {
    return catalog::system_from_template(catalog::templates().front());
  } catch (const guide::BadLab&) {
    return {};
  }
}

std::optional<review::Requirements> requirements_of(const Draft& draft) {
  try {
    return review::parse_requirements(
        review::read_entries(draft.source, review::kRequirementsBlock));
  } catch (const guide::BadLab&) {
    return std::nullopt;
  }
}

}  // namespace

void SystemCanvas::refresh_node_kinds() {
  if (kept.drafts_awaiting_build() > 0) kept.read_folder();
  thought_of_ = {};
}

void SystemCanvas::begin(Draft fresh) {
  draft = std::move(fresh);
  if (draft.id.empty()) draft.id = std::to_string(std::random_device()());
  saved_contents_ = content_fingerprint(draft);
  saved_positions_ = draft.spots;
  diagram_.clear_state();
  properties_.clear_state();
  begun_ = true;
}

void SystemCanvas::open() {
  open_ = true;
  running_.reset();
  capacity.set_open(true);
  thought_of_ = {};
  if (begun_ && !borrowed_) return;
  begin(kept.all().empty() ? make_draft("My system", 1, starter_system()) : kept.all().front());
  edits_ = {};
  borrowed_ = false;
}

void SystemCanvas::edit_running_system(const RunView& run, core::NodeId selected,
                                       const std::vector<guide::Lab>& labs) {
  // The stage's own tool for adding comes here too, and only asks for the shelf.
  side_tab_ = kShelfTab;
  if (open_ && running_) return;
  stage_ = {};
  stage_selection_ = {};
  capacity.set_open(false);  // The stage has the figures.
  shows_sheet_ = !can_have_frames(run.run.header().nodes, run.lab.system);
  running_ = current_system(run);
  first_ = initial_system(run);
  open_ = true;
  restart_ = false;
  loopback_ = run.loopback;
  replays_ = !run.loopback && !run.status.attempt;
  setting_changes_ = run.line.setting_change_rows().size();
  const std::string origin = origin_of(run);
  if (std::exchange(lab_of_run_, origin) != origin) {
    const auto source_lab = std::find_if(labs.begin(), labs.end(), [&](const guide::Lab& lab) {
      return lab.text == run.lab.text && lab.name.contains('/') &&
             (lab.steps.empty() || lab.family == kOwnFamily);
    });
    const std::string title =
        source_lab != labs.end() ? run.lab.title : title_for_copy(run.lab.title);
    begin(make_draft(run.lab, title, run.seed, *running_));
    if (source_lab != labs.end()) draft.saved = {source_lab->name, source_lab->text, title};
    edits_ = {};
    borrowed_ = source_lab == labs.end();
  } else if (!setting_change_commands(draft.system, *running_).empty()) {
    copy_settings(*running_, draft.system);  // They were changed on the workbench.
  }
  thought_of_ = {};  // The derived state also depends on the run.
  const record::NodeInfo* const node = run.run.node(selected);
  for (std::size_t i = 0; node != nullptr && i < draft.system.groups.size(); ++i)
    if (draft.system.groups[i].name == node->group) diagram_.chosen = {i};
  followed_ = diagram_.chosen;
  arranges_itself_ = draft.spots == auto_layout(draft.system);
}

const Draft* SystemCanvas::find_draft(const std::string& id) const {
  if (draft.id == id) return &draft;
  const auto found = std::ranges::find(kept.all(), id, &Draft::id);
  return found == kept.all().end() ? nullptr : &*found;
}

Draft SystemCanvas::draft_for_design(const std::string& id, const std::string& text) const {
  const Draft* const old = find_draft(id);
  if (old == nullptr) return draft_of_design(id, text);
  const bool is_current =
      library::same_system(old->source, text) || library::same_system(lab_text(*old), text);
  Draft updated = is_current ? *old : draft_of_design(id, text);
  updated.source = text;
  updated.saved = old->saved;
  return updated;
}

// What the Design page has done to the open draft becomes one step of its history.
void SystemCanvas::adopt_design(Draft updated) {
  if (updated.id != draft.id) {
    edits_ = {};
    return begin(std::move(updated));
  }
  edits_.checkpoint(draft);
  edits_.set_source(updated.id, updated.source);
  edits_.checkpoint(updated);
  // The view is fitted again only if a box may now be out of sight.
  if (updated.spots.size() != draft.spots.size()) return begin(std::move(updated));
  draft = std::move(updated);
  diagram_.chosen = {};
  properties_.clear_state();
}

void SystemCanvas::edit_design(const std::string& id, const std::string& text) {
  adopt_design(draft_for_design(id, text));
  shelf_ = {};
  borrowed_ = false;
  lab_of_run_.clear();
  open();
}

void SystemCanvas::follow_design(const std::string& id, const std::string& text,
                                 ActionQueue& actions) {
  if (find_draft(id) == nullptr) return;
  try {
    const Draft updated = draft_for_design(id, text);
    // One that cannot run has never become part of the design.
    if (Draft old = *find_draft(id);
        !library::same_system(old.source, text) && !validation_error(old).empty()) {
      old.id += "-unfinished";
      kept.autosave(old);
      actions.enqueue(ShowToast{"Your unfinished drawing is kept among the canvas's drafts."});
    }
    if (draft.id == id) {
      adopt_design(updated);
      lab_of_run_.clear();
      running_.reset();
    }
    kept.autosave(updated);
  } catch (const std::exception& why) {
    actions.enqueue(ShowToast{std::string("The draft could not be kept: ") + why.what(), true});
  }
}

void SystemCanvas::analyze_draft() {
  if (content_fingerprint(draft) == thought_of_) return;
  update_wiring(draft);
  if (is_on_stage() && arranges_itself_) draft.spots = auto_layout(draft.system);
  thought_of_ = content_fingerprint(draft);
  troubles_ = diagnose_system(draft.system);
  wrong_ = validation_error(draft);
  if (troubles_.empty() && wrong_.empty()) troubles_ = diagnose_unused(draft);
  drops_steps_ = would_drop_lab_steps(draft);
  is_design_ = library::has_requirements(draft.source);
  // A system that is running is tried with its own load, as on its stage.
  const std::string text = wrong_.empty() ? lab_text(draft) : "";
  capacity.try_design(running_ ? review::with_block(text, review::kRequirementsBlock, "") : text);
  restart_ = running_ && needs_restart(*running_, draft.system);
}

// --- The top bar.

void SystemCanvas::draw_header(ActionQueue& actions) {
  analyze_draft();
  ImGui::SameLine(0, px(18));
  const float width = ImGui::GetWindowWidth(), top = px(8), left = ImGui::GetCursorPosX();
  float right = width - search_and_buttons_width();
  const auto place = [&](float wide) {
    right -= wide + px(8);
    ImGui::SetCursorPos({right, top});
  };
  const auto place_words = [&](const std::string& label) {
    place(text_size(label).x + ImGui::GetStyle().FramePadding.x * 2 + px(6));
  };
  const float sign = ImGui::GetFrameHeight();
  place(sign);
  if (icon_button(Icon::close, "Close the canvas", {},
                  running_ ? "Back to the run  Esc" : "Close. Your draft is kept.  Esc"))
    exit_editor(actions);
  const ButtonStyle run{.primary = running_ || !is_design_,
                        .enabled = wrong_.empty() || (running_ && !restart_)};
  const std::string text = !running_   ? "Run"
                           : !restart_ ? "Back to the run"
                           : replays_  ? "Apply"
                                       : "Restart";
  place_words(text);
  if (button(text, run,
             !running_   ? "Starts it on the workbench, where you can watch it and break it"
             : !restart_ ? ""
             : replays_  ? "Re-runs the changed system with your commands up to now, and goes on "
                           "from there. Undo goes back."
                         : "Restarts with the new system. The current run is kept."))
    running_ && !restart_ ? exit_editor(actions) : run_draft(actions);
  if (running_) {
    place(sign);
    if (icon_button(is_playing_ ? Icon::pause : Icon::play, is_playing_ ? "Pause" : "Resume"))
      actions.enqueue(Play{!is_playing_});
  }
  place_words("Review");
  if (button(
          "Review", {.primary = !run.primary, .enabled = wrong_.empty()},
          wrong_.empty() ? "Loads it, breaks it and prices it, against your requirements" : wrong_))
    on_review();
  place_words("Save as lab");
  if (button("Save as lab", {.enabled = wrong_.empty()},
             wrong_.empty() ? "Saves a lab file that you can share"
                            : "Only a system that can run is a lab. Your draft is kept anyway."))
    save_as_lab(actions);
  if (right - 2 * sign < left) return;
  place(sign);
  if (icon_button(Icon::redo, "Redo", {.enabled = edits_.can_redo()},
                  "Redo the last undone change  Ctrl+Shift+Z"))
    undo_or_redo(false);
  place(sign);
  if (icon_button(Icon::undo, "Undo", {.enabled = edits_.can_undo()},
                  "Undo the last change  Ctrl+Z"))
    undo_or_redo(true);
  if (const float room = right - left - px(10); room > px(90)) {
    ImGui::SetCursorPos({left, top});
    text_field("title", draft.title, "Title", std::min(room, px(280)), draft.title.empty());
  }
}

// A draft is kept from its first change on, between gestures.
void SystemCanvas::autosave_draft(ActionQueue& actions) {
  analyze_draft();
  if ((thought_of_ == saved_contents_ && draft.spots == saved_positions_) || ImGui::IsMouseDown(0))
    return;
  saved_contents_ = thought_of_;
  saved_positions_ = draft.spots;
  try {
    kept.autosave(draft);
  } catch (const std::exception& why) {
    actions.enqueue(ShowToast{std::string("The draft could not be kept: ") + why.what(), true});
  }
}

void SystemCanvas::save_as_lab(ActionQueue& actions) {
  try {
    if (!save) throw std::runtime_error("no folder is available to save it in");
    // A new title means a new lab, and a file with steps is never replaced by one without them.
    const bool loses_steps = would_drop_lab_steps(draft) && draft.saved.text.contains("\n## ");
    const std::string text = lab_text(draft);
    const std::string path =
        save(text, draft.saved.title != draft.title || loses_steps ? SavedLab{} : draft.saved);
    draft.saved = {path, text, draft.title};
    borrowed_ = false;
    saved_contents_.clear();
    actions.enqueue(ShowToast{"Saved as " + path});
  } catch (const std::exception& why) {
    actions.enqueue(
        ShowToast{std::string("The lab file could not be written: ") + why.what(), true});
  }
}

void SystemCanvas::run_draft(ActionQueue& actions) {
  std::string path;
  try {
    kept.autosave(draft);
    path = kept.write_runnable_lab(draft);
  } catch (const std::exception& why) {
    return actions.enqueue(
        ShowToast{std::string("The system could not be started: ") + why.what(), true});
  }
  borrowed_ = false;
  if (running_ && replays_) {
    Draft replayed = draft;
    replayed.system = with_initial_settings(draft.system, first_, *running_);
    lab_of_run_ = lab_text(replayed);
    actions.enqueue(ReplaceSystem{std::filesystem::path(path).stem().string(), lab_of_run_});
  } else {
    lab_of_run_ = lab_text(draft);
    actions.enqueue(OpenLab{path, {}, running_ && loopback_, {}});
  }
  close();
}

void SystemCanvas::exit_editor(ActionQueue& actions) {
  actions.enqueue(GoToPage{running_ ? Page::workbench : is_design_ ? Page::design : Page::labs});
  open_ = false;
}

// --- The main area.

void SystemCanvas::draw(const std::vector<guide::Lab>& labs, const RunView* run,
                        ActionQueue& actions) {
  if (run == nullptr) running_.reset();
  is_playing_ = run != nullptr && run->playing;
  if (running_) follow_run(*run, labs);
  analyze_draft();
  const bool has_escape = !is_on_stage() || !stage_.wants_escape();
  if (is_on_stage()) draw_with_stage(labs, *run, actions);
  else draw_with_sheet(labs, run, actions);
  analyze_draft();  // It may place boxes, which belongs to the same step of the history.
  handle_keys(has_escape, actions);
  autosave_draft(actions);
  if (running_ && run != nullptr && !ImGui::IsAnyItemActive()) apply_live_changes(*run, actions);
}

// Undo in the palette may replace the run's system, and a fault tool may change a setting.
void SystemCanvas::follow_run(const RunView& run, const std::vector<guide::Lab>& labs) {
  if (origin_of(run) != lab_of_run_) {
    running_.reset();
    return edit_running_system(run, core::kNobody, labs);
  }
  const std::size_t changes = run.line.setting_change_rows().size();
  if (restart_ || run.status.working || std::exchange(setting_changes_, changes) == changes) return;
  const world::System now = current_system(run);
  if (setting_change_commands(*running_, now).empty()) return;
  copy_settings(now, *running_);
  copy_settings(now, draft.system);
}

void SystemCanvas::draw_shelf(ActionQueue& actions) {
  std::string note = missing_kinds_note;
  if (kept.drafts_awaiting_build() > 0)
    note += " They are needed to open " +
            strings::format_count(kept.drafts_awaiting_build(), "more draft") + ".";
  if (const auto taken = shelf_.draw(kept.all(), draft.id, note)) {
    apply_shelf_choice(*taken, actions);
    analyze_draft();
  }
}

void SystemCanvas::draw_with_sheet(const std::vector<guide::Lab>& labs, const RunView* run,
                                   ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  // Without room for three columns, the selection's properties replace the list.
  const bool narrow = size.x < px(720), chosen = diagram_.chosen.box != kNoGroup;
  const float left = std::floor(std::min(px(size.x < px(1100) ? 184 : 222), size.x * 0.45f));
  const float right = narrow ? 0 : std::floor(px(size.x < px(1100) ? 232 : 292));
  if (!narrow || !chosen) {
    begin_column("mechanisms", at, {left, size.y});
    if (narrow) draw_brief();
    draw_shelf(actions);
    ImGui::EndChild();
  }
  ImGui::SetCursorScreenPos({at.x + left, at.y});
  ImGui::PushStyleColor(ImGuiCol_ChildBg, theme().sunken);
  ImGui::BeginChild("canvas", {std::max(1.0f, size.x - left - right), std::max(1.0f, size.y)},
                    false, ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse);
  ImGui::PopStyleColor();
  draw_diagram(run);
  ImGui::EndChild();
  // The task stays in sight, below the properties of a selection.
  const float brief = is_design_ && !running_ && chosen && !narrow ? std::floor(size.y * 0.32f) : 0;
  if (brief > 0) {
    begin_column("brief", {at.x + size.x - right, at.y + size.y - brief}, {right, brief});
    divider();
    draw_brief();
    ImGui::EndChild();
  }
  if (!narrow || chosen) {
    begin_column("properties", {narrow ? at.x : at.x + size.x - right, at.y},
                 {narrow ? left : right, size.y - brief});
    if (!chosen) draw_brief();
    properties_.draw(draft, diagram_, labs, actions);
    ImGui::EndChild();
  }
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddLine({at.x + left, at.y}, {at.x + left, at.y + size.y}, theme().line);
  if (!narrow)
    list.AddLine({at.x + size.x - right, at.y}, {at.x + size.x - right, at.y + size.y},
                 theme().line);
}

void SystemCanvas::draw_diagram(const RunView* run) {
  const auto required = is_design_ && !running_ ? requirements_of(draft) : std::nullopt;
  diagram_.draw(draft, troubles_, box_summaries(draft.system, capacity.outcome(), required),
                capacity.required_height(draft.system));
  analyze_draft();  // Input may have changed the draft.
  if (draft.system.groups.empty()) return window::empty(wrong_);
  draw_status_line();
  // In a window of its own, because the sheet takes the mouse.
  if (begin_region("regions button", {region_max().x - px(kRegionsButton), region_min().y + px(6)},
                   px(kRegionsButton, running_ ? 60 : 32), 0, {0, 0})) {
    diagram_.draw_regions_menu(draft);
    if (running_ && can_have_frames(run->run.header().nodes, run->lab.system) &&
        flat_button("Show stage", "Go on editing on the running stage"))
      shows_sheet_ = false;
  }
  ImGui::EndChild();
  capacity.draw(draft.system);
  if (!troubles_.empty()) draw_diagnostic();
}

// The status line at the top: the effect of a change, or a problem that no box can show.
void SystemCanvas::draw_status_line() const {
  const ImVec2 least = region_min(), greatest = region_max();
  const float room = greatest.x - least.x - px(24 + kRegionsButton);
  std::string text = "drag from a box's right edge to the box it should call \u00b7 scroll to zoom";
  Color ink = theme().faint;
  if (running_) {
    text = "Settings apply at once. Drag from a box's right edge to the box it should call.";
    ink = theme().muted;
  }
  if (restart_) {
    text = "These changes need a new run. Restart starts it, and keeps this run.";
    ink = theme().warn;
  }
  if (restart_ && replays_)
    text =
        "These changes need a new run. Apply repeats your commands in it, and keeps this run for "
        "Compare.";
  if (drops_steps_) {
    text = "The lab's steps no longer fit this system. They will be left out of the copy.";
    ink = theme().warn;
  }
  if (!wrong_.empty() && troubles_.empty()) {
    text = wrong_;
    ink = theme().bad;
  }
  draw_text(*ImGui::GetWindowDrawList(), {least.x + px(18), least.y + px(10)},
            ellipsize_to_width(text, room, ui().fonts.small), ink, ui().fonts.small);
}

// Beside its box, on the side where it covers the fewest boxes.
ImVec2 SystemCanvas::diagnostic_position(std::size_t which, Point size) const {
  const Box box = diagram_.boxes()[which];
  const float gap = px(12);
  std::array sides{
      Point{box.least.x, box.greatest.y + gap}, Point{box.least.x, box.least.y - gap - size.y},
      Point{box.greatest.x + 3 * gap, box.least.y}, Point{box.least.x - gap - size.x, box.least.y}};
  for (Point& at : sides)
    at = {safe_clamp(at.x, region_min().x + gap, region_max().x - size.x - gap),
          safe_clamp(at.y, region_min().y + gap, region_max().y - size.y - gap)};
  const Point best = std::ranges::min(sides, {}, [&](Point at) {
    return std::ranges::count_if(diagram_.boxes(), [&](const Box& other) {
      return overlap(other, {at, at + size});
    });
  });
  return {best.x, best.y};
}

void SystemCanvas::draw_diagnostic() {
  const auto chosen =
      std::find_if(troubles_.begin(), troubles_.end(), [&](const Diagnostic& diagnostic) {
        return diagram_.chosen == Diagram::SelectedItem{diagnostic.from, diagnostic.to} ||
               diagram_.chosen == Diagram::SelectedItem{diagnostic.to};
      });
  const Diagnostic trouble = chosen != troubles_.end() ? *chosen : troubles_.front();
  if (trouble.to >= diagram_.boxes().size()) return;
  const ImVec2 least = region_min(), greatest = region_max();
  const float width = std::min(px(360), greatest.x - least.x - px(24));
  const ImVec2 at = diagnostic_position(trouble.to, {width, diagnostic_height_});
  const Color ink = trouble.is_warning ? theme().warn : theme().bad;
  const OverlayCard plate("trouble", at, {width, std::max(px(60), diagnostic_height_)}, ink);
  text(ellipsize_to_width(trouble.title, ImGui::GetContentRegionAvail().x, ui().fonts.strong), ink,
       ui().fonts.strong);
  paragraph(trouble.words, theme().text);
  gap(4);
  bool first = true;
  for (const auto& help : trouble.helps) {
    if (button(help.words, {.primary = std::exchange(first, false)},
               help.kind != nullptr ? help.kind->help : help.explanation))
      diagram_.chosen = {apply_fix(draft, trouble, help)};
    ImGui::SameLine(0, px(8));
    if (ImGui::GetContentRegionAvail().x < px(130)) ImGui::NewLine();
  }
  if (trouble.from != kNoGroup && flat_button("Remove the link"))
    disconnect(draft, trouble.from, trouble.to);
  else if (trouble.from == kNoGroup) ImGui::NewLine();
  diagnostic_height_ = plate.content_height();
}

void SystemCanvas::apply_shelf_choice(const MechanismShelf::PickedItem& taken,
                                      ActionQueue& actions) {
  if (taken.at && !diagram_.contains(*taken.at)) return;
  if (taken.kind == nullptr) {  // Another system, which has nothing to do with the run.
    running_.reset();
    lab_of_run_.clear();
    borrowed_ = restart_ = false;
  }
  if (taken.draft != nullptr) return begin(*taken.draft);
  if (taken.kind == nullptr) {
    const bool blank = taken.start == nullptr;
    world::System empty_system;
    empty_system.link.delay = std::chrono::milliseconds(1);
    try {
      begin(make_draft(blank ? "My system" : std::string(taken.start->title), 1,
                       blank ? empty_system : catalog::system_from_template(*taken.start)));
    } catch (const guide::BadLab& error) {
      actions.enqueue(ShowToast{std::string("This template is not ready: ") + error.what() + "."});
    }
    return;
  }
  BoxPosition spot = taken.at ? diagram_.screen_to_diagram(*taken.at) : diagram_.view_center();
  spot = {std::round(spot.x - kBoxSize.x / 2), std::round(spot.y - kBoxSize.y / 2)};
  if (is_on_stage() && !draft.spots.empty()) spot = draft.spots.back();  // The stage places it.
  diagram_.chosen = {add_group(draft, *taken.kind, spot)};
}

// Applies the changes that can be made while the run continues.
void SystemCanvas::apply_live_changes(const RunView& run, ActionQueue& actions) {
  const auto changes = setting_change_commands(*running_, draft.system);
  // The run knows only its own connections and handlers.
  if (changes.empty() || restart_ || !std::ranges::all_of(troubles_, &Diagnostic::is_warning))
    return;
  if (!run.status.live) return void(restart_ = true);
  actions.issue_command(changes);
  copy_settings(draft.system, *running_);
}

void SystemCanvas::handle_keys(bool has_escape, ActionQueue& actions) {
  const ImGuiIO& io = ImGui::GetIO();
  if (io.WantTextInput) return;  // A text field handles its own undo and the first Escape.
  if (!ImGui::IsAnyItemActive()) edits_.checkpoint(draft);
  if (ImGui::IsPopupOpen("", ImGuiPopupFlags_AnyPopupId | ImGuiPopupFlags_AnyPopupLevel)) return;
  if (has_escape && key_pressed(kEscape, false)) {
    if (diagram_.chosen.box != kNoGroup) diagram_.chosen = {};
    else exit_editor(actions);
  }
  if (key_pressed(kDelete, false) || key_pressed(kBackspace, false))
    diagram_.remove_selected(draft);
  if (io.KeyCtrl && key_pressed(kZ, false)) undo_or_redo(!io.KeyShift);
  if (io.KeyCtrl && key_pressed(kY, false)) undo_or_redo(false);
}

void SystemCanvas::undo_or_redo(bool back) {
  if (back ? edits_.undo(draft) : edits_.redo(draft)) properties_.clear_state();
}

}  // namespace window
