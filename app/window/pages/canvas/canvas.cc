#include "app/window/pages/canvas/canvas.h"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <random>
#include <utility>

#include "app/window/pages/canvas/facts.h"
#include "app/window/pages/canvas/plate.h"
#include "app/window/pages/canvas/running.h"
#include "app/window/panels/settings/values.h"
#include "app/window/shell/keys.h"
#include "app/window/shell/top_bar.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

// A separate column on one side of the sheet.
void begin_column(const char* id, ImVec2 at, ImVec2 size) {
  ImGui::SetCursorScreenPos(at);
  ImGui::PushStyleColor(ImGuiCol_ChildBg, theme().ground);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(16, 16));
  ImGui::BeginChild(id, {std::max(1.0f, size.x), std::max(1.0f, size.y)}, false, ImGuiWindowFlags_AlwaysUseWindowPadding);
  ImGui::PopStyleVar();
  ImGui::PopStyleColor();
}

// Editing a system that is not the user's own creates a copy.
std::string own_title(const std::string& title) { return title.substr(0, 70) + " (edited)"; }

// Copies settings for the groups that exist in both.
void copy_settings(const world::System& from, world::System& to) {
  for (auto& group : to.groups)
    for (const auto& other : from.groups)
      if (other.name == group.name && other.kind == group.kind) group.settings = other.settings;
}

// The first template, or an empty system while its families are not built.
world::System starter_system() {
  try {
    return catalog::system_of(catalog::templates().front());
  } catch (const guide::BadLab&) { return {}; }
}

}  // namespace

void SystemCanvas::refresh_kinds() {
  if (kept.waiting_count() > 0) kept.read_folder();
  thought_of_ = {};
}

void SystemCanvas::begin(Draft fresh) {
  draft = std::move(fresh);
  if (draft.id.empty()) draft.id = std::to_string(std::random_device()());
  kept_contents_ = contents_of(draft);
  kept_spots_ = draft.spots;
  diagram_.forget(), properties_.forget();
  begun_ = true;
}

void SystemCanvas::open() {
  open_ = true, running_.reset(), thought_of_ = {};
  if (begun_ && !borrowed_) return;
  begin(kept.all().empty() ? draft_of("My system", 1, starter_system()) : kept.all().front());
  edits_ = {};
  borrowed_ = false;
}

void SystemCanvas::edit(const View& run, core::NodeId selected, const std::vector<guide::Lab>& labs) {
  running_ = system_of(run), first_ = initial_system(run);
  open_ = true, restart_ = false, loopback_ = run.loopback, replays_ = !run.loopback && !run.status.attempt;
  std::string origin = run.lab.text;
  for (const auto& setting : run.run.header().settings) origin += "\n" + setting;
  if (std::exchange(lab_of_run_, origin) != origin) {
    const auto own = std::find_if(labs.begin(), labs.end(), [&](const guide::Lab& lab) {
      return lab.text == run.lab.text && lab.name.find('/') != std::string::npos &&
             (lab.steps.empty() || lab.family == kOwnFamily);
    });
    const std::string title = own != labs.end() ? run.lab.title : own_title(run.lab.title);
    begin(draft_of(run.lab, title, run.seed, *running_));
    if (own != labs.end()) draft.saved = {own->name, own->text, title};
    edits_ = {};
    borrowed_ = own == labs.end();
  } else if (!commands_between(draft.system, *running_).empty()) {
    copy_settings(*running_, draft.system);  // They were changed on the workbench.
  }
  thought_of_ = {};  // The derived state also depends on the run.
  const record::NodeInfo* const node = run.run.node(selected);
  for (std::size_t i = 0; node != nullptr && i < draft.system.groups.size(); ++i)
    if (draft.system.groups[i].name == node->group) diagram_.chosen = {i};
}

void SystemCanvas::think() {
  std::string now = contents_of(draft);
  if (now == thought_of_) return;
  thought_of_ = std::move(now);
  troubles_ = troubles_of(draft.system);
  wrong_ = trouble_with(draft), drops_steps_ = drops_steps(draft);
  estimate_ = catalog::estimate_capacity(draft.system);
  restart_ = running_ && needs_restart(*running_, draft.system);
}

// --- The top bar.

void SystemCanvas::draw_head(ActionQueue& actions) {
  think();
  ImGui::SameLine(0, px(18));
  const float width = ImGui::GetWindowWidth(), top = px(8), left = ImGui::GetCursorPosX();
  float right = width - tools_width();
  const auto place = [&](float wide) {
    right -= wide + px(8);
    ImGui::SetCursorPos({right, top});
  };
  const auto place_words = [&](const std::string& words) {
    place(text_size(words).x + ImGui::GetStyle().FramePadding.x * 2 + px(6));
  };
  const float sign = ImGui::GetFrameHeight();
  place(sign);
  if (icon_button(Icon::close, "Close the canvas", {},
                  running_ ? "Back to the run  Esc" : "Back to the labs. Your draft is kept.  Esc"))
    leave(actions);
  const ButtonLook run{.primary = true, .enabled = wrong_.empty() || (running_ && !restart_)};
  const std::string words = !running_ ? "Run" : !restart_ ? "Back to the run" : replays_ ? "Apply" : "Restart";
  place_words(words);
  if (button(words, run,
             !running_   ? "Start it. This saves nothing over your files."
             : !restart_ ? ""
             : replays_  ? "Re-runs the changed system with your commands up to now, and goes on from there. Undo goes back."
                         : "Restarts with the new system. The current run is kept."))
    running_ && !restart_ ? leave(actions) : run_it(actions);
  place_words("Save as lab");
  if (button("Save as lab", {.enabled = wrong_.empty()},
             wrong_.empty() ? "Saves a lab file that you can share"
                            : "Only a system that can run is a lab. Your draft is kept anyway."))
    save_it(actions);
  place(sign);
  if (icon_button(Icon::redo, "Redo", {.enabled = edits_.can_redo()}, "Redo the last undone change  Ctrl+Shift+Z")) go(false);
  place(sign);
  if (icon_button(Icon::undo, "Undo", {.enabled = edits_.can_undo()}, "Undo the last change  Ctrl+Z")) go(true);
  if (const float room = right - left - px(10); room > px(90)) {
    ImGui::SetCursorPos({left, top});
    field("title", draft.title, "Title", std::min(room, px(280)), draft.title.empty());
  }
}

// A draft is kept from its first change on, between gestures.
void SystemCanvas::keep(ActionQueue& actions) {
  think();
  if ((thought_of_ == kept_contents_ && draft.spots == kept_spots_) || ImGui::IsMouseDown(0)) return;
  kept_contents_ = thought_of_;
  kept_spots_ = draft.spots;
  try {
    kept.keep(draft);
  } catch (const std::exception& why) { actions.want(Say{std::string("The draft could not be kept: ") + why.what(), true}); }
}

void SystemCanvas::save_it(ActionQueue& actions) {
  try {
    if (!save) throw std::runtime_error("no folder is available to save it in");
    // A new title means a new lab, and a file with steps is never replaced by one without them.
    const bool loses_steps = drops_steps(draft) && draft.saved.text.find("\n## ") != std::string::npos;
    const std::string text = lab_text(draft);
    const std::string path = save(text, draft.saved.title != draft.title || loses_steps ? Saved{} : draft.saved);
    draft.saved = {path, text, draft.title};
    borrowed_ = false;
    kept_contents_.clear();
    actions.want(Say{"Saved as " + path});
  } catch (const std::exception& why) {
    actions.want(Say{std::string("The lab file could not be written: ") + why.what(), true});
  }
}

void SystemCanvas::run_it(ActionQueue& actions) {
  std::string path;
  try {
    kept.keep(draft);
    path = kept.file_to_run(draft);
  } catch (const std::exception& why) {
    return actions.want(Say{std::string("The system could not be started: ") + why.what(), true});
  }
  borrowed_ = false;
  if (running_ && replays_) {
    Draft replayed = draft;
    replayed.system = before_commands(draft.system, first_, *running_);
    lab_of_run_ = lab_text(replayed);
    actions.want(ReplaceSystem{std::filesystem::path(path).stem().string(), lab_of_run_});
  } else {
    lab_of_run_ = lab_text(draft);
    actions.want(OpenLab{path, {}, running_ && loopback_, {}});
  }
  close();
}

void SystemCanvas::leave(ActionQueue& actions) {
  actions.want(GoTo{running_ ? Place::workbench : Place::labs});
  open_ = false;
}

// --- The main area.

void SystemCanvas::draw(const std::vector<guide::Lab>& labs, const View* run, ActionQueue& actions) {
  if (run == nullptr) running_.reset();
  think();
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  // Without room for three columns, the selection's properties replace the list.
  const bool narrow = size.x < px(720), chosen = diagram_.chosen.box != kNoGroup;
  const float left = std::floor(std::min(px(size.x < px(1100) ? 184 : 222), size.x * 0.45f));
  const float right = narrow ? 0 : std::floor(px(size.x < px(1100) ? 232 : 292));
  if (!narrow || !chosen) {
    begin_column("mechanisms", at, {left, size.y});
    std::string note = missing_kinds_note;
    if (kept.waiting_count() > 0)
      note += " They are needed to open " + strings::format_count(kept.waiting_count(), "more draft") + ".";
    const auto taken = shelf_.draw(kept.all(), draft.id, note);
    ImGui::EndChild();
    if (taken) {
      take(*taken, actions);
      think();
    }
  }
  ImGui::SetCursorScreenPos({at.x + left, at.y});
  ImGui::PushStyleColor(ImGuiCol_ChildBg, theme().sunken);
  ImGui::BeginChild("canvas", {std::max(1.0f, size.x - left - right), std::max(1.0f, size.y)}, false,
                    ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse);
  ImGui::PopStyleColor();
  draw_sheet(run);
  ImGui::EndChild();
  if (!narrow || chosen) {
    begin_column("properties", {narrow ? at.x : at.x + size.x - right, at.y}, {narrow ? left : right, size.y});
    properties_.draw(draft, diagram_, labs, actions);
    ImGui::EndChild();
  }
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddLine({at.x + left, at.y}, {at.x + left, at.y + size.y}, theme().line);
  if (!narrow) list.AddLine({at.x + size.x - right, at.y}, {at.x + size.x - right, at.y + size.y}, theme().line);
  take_keys(actions);
  keep(actions);
  if (running_ && run != nullptr && !ImGui::IsAnyItemActive()) tell(*run, actions);
}

void SystemCanvas::draw_sheet(const View* run) {
  diagram_.draw(draft, troubles_, facts_of(draft.system, estimate_), capacity_.height(draft.system));
  think();  // Input may have changed the draft.
  if (draft.system.groups.empty()) return window::empty(wrong_);
  draw_state();
  const bool ran = run != nullptr && (running_ || run->lab.text == lab_of_run_);
  capacity_.draw(draft.system, estimate_, ran ? measure_capacity(*run, draft.system) : catalog::Capacity{});
  if (!troubles_.empty()) draw_trouble();
}

// The status line at the top: the effect of a change, or a problem that no box can show.
void SystemCanvas::draw_state() const {
  const ImVec2 least = region_least(), greatest = region_greatest();
  const float room = greatest.x - least.x - px(36);
  std::string words = "drag from a box's right edge to the box it should call \u00b7 scroll to zoom";
  Colour ink = theme().faint;
  if (running_) words = "Running. Setting changes apply immediately.", ink = theme().muted;
  if (restart_) words = "Boxes, lines or links have changed. Restart to apply them.", ink = theme().warn;
  if (restart_ && replays_) words = "Boxes, lines or links have changed. Apply re-runs the system up to now.";
  if (drops_steps_) words = "The lab's steps no longer fit this system. They will be left out of the copy.", ink = theme().warn;
  if (!wrong_.empty() && troubles_.empty()) words = wrong_, ink = theme().bad;
  draw_text(*ImGui::GetWindowDrawList(), {least.x + px(18), least.y + px(10)}, shortened(words, room, look().fonts.small), ink,
            look().fonts.small);
}

void SystemCanvas::draw_trouble() {
  const auto chosen = std::find_if(troubles_.begin(), troubles_.end(), [&](const Trouble& one) {
    return diagram_.chosen == Diagram::Chosen{one.from, one.to} || diagram_.chosen == Diagram::Chosen{one.to};
  });
  const Trouble trouble = chosen != troubles_.end() ? *chosen : troubles_.front();
  if (trouble.to >= draft.spots.size()) return;
  const ImVec2 least = region_least(), greatest = region_greatest();
  const Spot box = draft.spots[trouble.to];
  const ImVec2 below = diagram_.place_of({box.x, box.y + kBoxSize.y + 12});
  const float width = std::min(px(360), greatest.x - least.x - px(24));
  const ImVec2 at{between(below.x, least.x + px(12), greatest.x - width - px(12)),
                  between(below.y, least.y + px(12), greatest.y - trouble_tall_ - px(12))};
  const Plate plate("trouble", at, {width, std::max(px(60), trouble_tall_)}, theme().bad);
  text(shortened(trouble.title, ImGui::GetContentRegionAvail().x, look().fonts.strong), theme().bad, look().fonts.strong);
  paragraph(trouble.words, theme().text);
  gap(4);
  bool first = true;
  for (const auto& help : trouble.helps) {
    if (button(help.words, {.primary = std::exchange(first, false)}, help.kind->help))
      diagram_.chosen = {give_help(draft, trouble, help)};
    ImGui::SameLine(0, px(8));
    if (ImGui::GetContentRegionAvail().x < px(130)) ImGui::NewLine();
  }
  if (trouble.from != kNoGroup && quiet_button("Remove the line")) disconnect(draft, trouble.from, trouble.to);
  else if (trouble.from == kNoGroup) ImGui::NewLine();
  trouble_tall_ = plate.wanted();
}

void SystemCanvas::take(const Shelf::Taken& taken, ActionQueue& actions) {
  if (taken.at && !diagram_.holds(*taken.at)) return;
  if (taken.draft != nullptr) {
    borrowed_ = false;
    return begin(*taken.draft);
  }
  if (taken.kind == nullptr) {
    const bool blank = taken.start == nullptr;
    try {
      begin(draft_of(blank ? "My system" : std::string(taken.start->title), 1,
                     blank ? world::System{} : catalog::system_of(*taken.start)));
    } catch (const guide::BadLab& error) { actions.want(Say{std::string("This template is not ready: ") + error.what() + "."}); }
    return;
  }
  Spot spot = taken.at ? diagram_.spot_at(*taken.at) : diagram_.middle();
  spot = {std::round(spot.x - kBoxSize.x / 2), std::round(spot.y - kBoxSize.y / 2)};
  diagram_.chosen = {add_group(draft, *taken.kind, spot)};
}

// Applies the changes that can be made while the run continues.
void SystemCanvas::tell(const View& run, ActionQueue& actions) {
  const auto changes = commands_between(*running_, draft.system);
  if (changes.empty()) return;
  if (!run.status.live) return void(restart_ = true);
  actions.give(changes);
  copy_settings(draft.system, *running_);
}

void SystemCanvas::take_keys(ActionQueue& actions) {
  const ImGuiIO& io = ImGui::GetIO();
  if (io.WantTextInput) return;  // A text field handles its own undo and the first Escape.
  if (!ImGui::IsAnyItemActive()) edits_.rest(draft);
  if (ImGui::IsPopupOpen("", ImGuiPopupFlags_AnyPopupId | ImGuiPopupFlags_AnyPopupLevel)) return;
  if (key_pressed(kEscape, false)) {
    if (diagram_.chosen.box != kNoGroup) diagram_.chosen = {};
    else leave(actions);
  }
  if (key_pressed(kDelete, false) || key_pressed(kBackspace, false)) diagram_.remove_chosen(draft);
  if (io.KeyCtrl && key_pressed(kZ, false)) go(!io.KeyShift);
  if (io.KeyCtrl && key_pressed(kY, false)) go(false);
}

void SystemCanvas::go(bool back) {
  if (back ? edits_.undo(draft) : edits_.redo(draft)) properties_.forget();
}

}  // namespace window
