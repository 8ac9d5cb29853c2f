#include "app/window/pages/runs.h"

#include <algorithm>
#include <cmath>

#include "app/window/platform/input.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/focus.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kRunRow = 36, kCheck = 30, kRunHead = 30, kFoot = 44;
constexpr double kOffered = 20;  // Seconds for which `Undo` is shown.

bool edited_in_place(RunColumn column) {
  return column == RunColumn::name || column == RunColumn::tags || column == RunColumn::note;
}

// The status label next to a run's name.
struct Badge {
  std::string words, why;
  Colour colour = 0;
};
Badge badge_of(const library::RunEntry& run) {
  if (!run.trouble.empty()) return {"damaged", "It cannot be opened: " + run.trouble, theme().bad};
  if (run.recording) return {"recording", "A window is recording it now.", theme().accent};
  if (run.cut_off)
    return {"cut off", "The window recording it exited without closing it. All but the last moment was saved and can be opened.",
            theme().warn};
  return {};
}

}  // namespace

void Runs::draw(const std::vector<library::RunEntry>& runs, const State& state, ActionQueue& actions) {
  rows_ = listed_runs(runs, search_, sort_, descending_);
  draw_head(runs, actions);
  const float width = ImGui::GetContentRegionAvail().x;
  auto columns = placed_columns(width / look().scale - kCheck - 10);
  for (auto& column : columns) column.x = px(column.x + kCheck), column.width = px(column.width);
  const float height = ImGui::GetContentRegionAvail().y - px(kFoot);
  if (runs.empty() || rows_.empty()) {
    const std::string nothing = "No run has \u201c" + search_ + "\u201d in its name, lab, tags, note or numbers.";
    ImGui::BeginChild("no runs", {0, height});
    if (!runs.empty()) window::empty(std::string_view(nothing));
    else if (state.work) empty("Reading the runs \u2026");
    else
      empty(
          "Recorded runs appear here, ready to reopen, name, export and compare. Open a lab to record one, or drop a run file "
          "onto the window.");
    ImGui::EndChild();
  } else {
    draw_titles(columns);
    ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(0, 0));
    ImGui::BeginChild("run rows", {0, height - px(kRunHead)});
    ImGui::PopStyleVar();
    draw_rows(runs, columns, actions);
    ImGui::EndChild();
  }
  draw_foot(runs, state, actions);
  take_keys(runs, actions);
}

std::vector<std::string> Runs::checked_paths(const std::vector<library::RunEntry>& runs) const {
  std::vector<std::string> paths;
  for (const auto& run : runs)
    if (checked_.count(run.path) > 0 && run.trouble.empty()) paths.push_back(run.path);
  return paths;
}

void Runs::draw_head(const std::vector<library::RunEntry>& runs, ActionQueue& actions) {
  text("Runs", theme().text, look().fonts.title);
  const std::vector<std::string> chosen = checked_paths(runs);
  const float width = ImGui::GetContentRegionAvail().x;
  gap(12);
  field("search runs", search_, "Search names, labs, tags, notes \u2026", std::min(px(320), width * 0.42f));
  if (runs.empty()) return gap(10);
  ImGui::SameLine(0, px(16));
  ButtonLook compare;
  compare.enabled = chosen.size() >= 2 && chosen.size() <= 6, compare.primary = compare.enabled;
  const std::string words = chosen.size() >= 2 ? "Compare " + std::to_string(chosen.size()) : "Compare";
  if (button(words, compare,
             chosen.size() > 6 ? "At most six runs can be compared."
             : compare.enabled ? "Compare metrics and plots, and see where the runs diverge."
                               : "Select two to six runs."))
    actions.want(CompareRuns{chosen});
  ImGui::SameLine(0, px(8));
  const bool some = !chosen.empty() || !current_.empty();
  ButtonLook plain;
  plain.enabled = chosen.size() == 1 || (chosen.empty() && some);
  if (button("Export", plain, "Export the ticked or highlighted run as CSV or JSON lines."))
    actions.want(ExportRun{chosen.empty() ? current_ : chosen[0]});
  ImGui::SameLine(0, px(8));
  std::vector<std::string> doomed(checked_.begin(), checked_.end());
  if (doomed.empty() && !current_.empty()) doomed = {current_};
  ButtonLook bin;
  bin.enabled = !doomed.empty();
  if (button("Delete", bin, "Move to the trash, kept for 30 days.  Delete")) remove(doomed, actions);
  gap(10);
}

void Runs::draw_titles(const std::vector<PlacedColumn>& columns) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float width = ImGui::GetContentRegionAvail().x;
  for (const PlacedColumn& column : columns) {
    const std::string name(names(RunColumn{})[static_cast<std::size_t>(column.column)]);
    const bool by_this = column.column == sort_;
    ImGui::SetCursorScreenPos({at.x + column.x, at.y});
    ImGui::PushID(name.c_str());
    const bool pressed = hit_area("title", {column.width, px(kRunHead)});
    const bool hovered = ImGui::IsItemHovered();
    tooltip(by_this ? "Click to reverse the order." : "Sort by this column.");
    ImGui::PopID();
    const Colour colour = by_this || hovered ? theme().text : theme().faint;
    ImFont* const font = look().fonts.small;
    const float wide = text_size(name, font).x, x = at.x + column.x + (column.right ? column.width : 0);
    draw_text(list, {x, at.y + px(7)}, name, colour, font, column.right ? 1 : 0);
    if (by_this) {
      const float h = px(3.5f) * (descending_ ? 1.0f : -1.0f);
      const ImVec2 c{column.right ? x - wide - px(9) : x + wide + px(9), at.y + px(15)};
      list.AddTriangleFilled({c.x - px(4), c.y - h / 2}, {c.x + px(4), c.y - h / 2}, {c.x, c.y + h}, theme().muted);
    }
    probe("title:" + name, {at.x + column.x, at.y}, {at.x + column.x + column.width, at.y + px(kRunHead)});
    if (!pressed) continue;
    // Numbers and times sort descending first, text ascending.
    descending_ = by_this ? !descending_ : column.right || column.column == RunColumn::when;
    sort_ = column.column;
  }
  list.AddLine({at.x, at.y + px(kRunHead) - 1}, {at.x + width, at.y + px(kRunHead) - 1}, theme().line);
  ImGui::SetCursorScreenPos({at.x, at.y + px(kRunHead)});
}

void Runs::draw_rows(const std::vector<library::RunEntry>& runs, const std::vector<PlacedColumn>& columns, ActionQueue& actions) {
  const float width = ImGui::GetContentRegionAvail().x - px(8);
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  if (scroll_) {
    const auto row = std::find_if(rows_.begin(), rows_.end(), [&](std::size_t i) { return runs[i].path == current_; });
    const float y = static_cast<float>(row - rows_.begin()) * px(kRunRow);
    const float top = ImGui::GetScrollY(), tall = ImGui::GetWindowHeight();
    if (y < top) ImGui::SetScrollY(y);
    if (y + px(kRunRow) > top + tall) ImGui::SetScrollY(y + px(kRunRow) - tall);
    scroll_ = false;
  }
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(rows_.size()), px(kRunRow));
  while (clipper.Step())
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const auto& run = runs[rows_[static_cast<std::size_t>(i)]];
      ImGui::PushID(run.path.c_str());
      const ImVec2 at = ImGui::GetCursorScreenPos();
      draw_row(run, columns, at, width, actions);
      ImGui::SetCursorScreenPos({at.x, at.y + px(kRunRow)});
      ImGui::PopID();
    }
  ImGui::PopStyleVar();
}

void Runs::draw_row(const library::RunEntry& run, const std::vector<PlacedColumn>& columns, ImVec2 at, float width,
                    ActionQueue& actions) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 end{at.x + width, at.y + px(kRunRow)};
  // The checkbox comes first: since Dear ImGui 1.89, the first of two overlapping buttons keeps the click.
  const ImVec2 check_at{at.x + px(15), at.y + px(kRunRow) / 2};
  const bool check_hovered = handle_check(run, check_at);
  ImGui::SetCursorScreenPos(at);
  const bool pressed = hit_area("row", {width, px(kRunRow)});
  ImGui::SetItemAllowOverlap();
  const bool hovered =
      ImGui::IsItemHovered(ImGuiHoveredFlags_AllowWhenBlockedByActiveItem | ImGuiHoveredFlags_AllowWhenBlockedByPopup) &&
      ImGui::IsMouseHoveringRect(at, end);
  const bool twice = hovered && ImGui::IsMouseDoubleClicked(0);
  if (pressed) current_ = run.path;
  if (ImGui::IsItemClicked(1)) current_ = run.path, ImGui::OpenPopup("run menu");
  probe("run:" + run.name, at, end);
  if (run.path == current_) list.AddRectFilled(at, end, theme().raised, px(6));
  else if (hovered) list.AddRectFilled(at, end, faded(theme().raised, 0.5f), px(6));
  bool on_field = ImGui::GetMousePos().x < at.x + px(kCheck);
  draw_check(run, check_at, check_hovered);
  for (const PlacedColumn& column : columns) {
    const float x = at.x + column.x;
    if (draw_editor(run, column, {x, at.y}, actions)) {
      on_field = true;
      continue;
    }
    draw_cell(run, column, {x, at.y}, hovered);
    if (edited_in_place(column.column) && column.column != RunColumn::name && ImGui::GetMousePos().x >= x &&
        ImGui::GetMousePos().x < x + column.width) {
      on_field = true;
      if (pressed) edit(run, column.column);
    }
  }
  if (twice && !on_field && run.trouble.empty()) actions.want(OpenRun{run.path});
  draw_menu(run, actions);
}

// Returns true if the mouse is over the checkbox.
bool Runs::handle_check(const library::RunEntry& run, ImVec2 at) {
  ImGui::SetCursorScreenPos({at.x - px(13), at.y - px(13)});
  const bool on = checked_.count(run.path) > 0;
  if (hit_area("check", px(26, 26)) && run.trouble.empty()) {
    if (on) checked_.erase(run.path);
    else checked_.insert(run.path);
  }
  const bool hovered = ImGui::IsItemHovered();
  tooltip(run.trouble.empty() ? "Select to compare, export or delete." : "A damaged run cannot be compared.");
  return hovered;
}

void Runs::draw_check(const library::RunEntry& run, ImVec2 at, bool hovered) {
  const float h = px(7.5f);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 least{at.x - h, at.y - h}, greatest{at.x + h, at.y + h};
  if (checked_.count(run.path) > 0)
    list.AddRectFilled(least, greatest, theme().accent, px(4)), draw_icon(list, Icon::check, at, px(12), theme().on_accent);
  else list.AddRect(least, greatest, hovered ? theme().text : run.trouble.empty() ? theme().strong_line : theme().line, px(4));
  probe("check:" + run.name, least, greatest);
}

void Runs::draw_cell(const library::RunEntry& run, const PlacedColumn& column, ImVec2 at, bool hovered) {
  const std::string words = cell_text(run, column.column);
  const bool is_name = column.column == RunColumn::name;
  const bool number = column.right || column.column == RunColumn::when;
  ImFont* const font = number ? look().fonts.mono : look().fonts.body;
  const float y = at.y + std::floor((px(kRunRow) - font->FontSize) / 2);
  const Badge badge = is_name ? badge_of(run) : Badge{};
  const float badge_width = badge.words.empty() ? 0 : text_size(badge.words, look().fonts.small).x + px(24);
  const float width = column.width - badge_width;
  const float wide = std::min(width, text_size(words, font).x);
  const bool offered = hovered && words.empty() && (column.column == RunColumn::tags || column.column == RunColumn::note);
  ImGui::SetCursorScreenPos({at.x + (column.right ? column.width - wide : 0), y});
  if (column.column == RunColumn::note && words.empty() && !run.trouble.empty()) fitted(run.trouble, column.width, theme().bad);
  else if (offered) text(column.column == RunColumn::tags ? "add tags" : "add a note", theme().faint);
  else fitted(words.substr(0, words.find('\n')), width, is_name ? theme().text : theme().muted, font);
  const ImVec2 low{at.x, at.y}, high{at.x + column.width, at.y + px(kRunRow)};
  probe("cell:" + std::string(names(RunColumn{})[static_cast<std::size_t>(column.column)]) + " of " + run.name, low, high);
  if (badge.words.empty()) {
    if (!words.empty() && ImGui::IsMouseHoveringRect(low, {at.x + wide, high.y}) && ImGui::IsWindowHovered())
      ImGui::SetTooltip("%s", exact_text(run, column.column).c_str());
    return;
  }
  ImGui::SetCursorScreenPos({at.x + wide + px(8), at.y + std::floor((px(kRunRow) - look().fonts.small->FontSize) / 2) - px(3)});
  chip(badge.words, badge.colour);
  tooltip(badge.why);
}

// Returns true if this cell is being edited.
bool Runs::draw_editor(const library::RunEntry& run, const PlacedColumn& column, ImVec2 at, ActionQueue& actions) {
  if (!editing_ || editing_->path != run.path || editing_->column != column.column) return false;
  const std::string id = "edit " + std::string(names(RunColumn{})[static_cast<std::size_t>(column.column)]);
  ImGui::SetCursorScreenPos({at.x - px(6), at.y + std::floor((px(kRunRow) - ImGui::GetFrameHeight()) / 2)});
  if (editing_->fresh) focus_next_field();
  ImGui::PushStyleColor(ImGuiCol_Border, theme().accent);
  ImGui::PushStyleVar(ImGuiStyleVar_FrameBorderSize, px(1.5f));
  field(id, editing_->text, column.column == RunColumn::tags ? "first, second" : "", column.width + px(6));
  ImGui::PopStyleVar();
  ImGui::PopStyleColor();
  const bool was_fresh = std::exchange(editing_->fresh, false);
  if (ImGui::IsItemActive() && key_pressed(kEscape, false)) {
    editing_.reset();
    return true;
  }
  if (was_fresh || !ImGui::IsItemDeactivated()) return true;
  const Editing done = *editing_;
  editing_.reset();
  if (done.text == cell_text(run, column.column)) return true;
  switch (column.column) {
    case RunColumn::name:
      actions.want(RenameRun{run.path, done.text});
      break;
    case RunColumn::tags:
      actions.want(TagRun{run.path, tags_of(done.text)});
      break;
    default:
      actions.want(NoteRun{run.path, done.text});
      break;
  }
  return true;
}

void Runs::draw_menu(const library::RunEntry& run, ActionQueue& actions) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(8, 8));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(8, 6));
  if (ImGui::BeginPopup("run menu")) {
    const auto item = [&](const char* words, const char* keys, bool enabled = true) {
      const bool chosen = ImGui::MenuItem(words, keys, false, enabled);
      probe("menu:" + std::string(words), ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
      return chosen;
    };
    const bool whole = run.trouble.empty();
    if (item("Open", "Enter", whole)) actions.want(OpenRun{run.path});
    ImGui::Separator();
    if (item("Rename", "F2")) edit(run, RunColumn::name);
    if (item("Edit tags", "")) edit(run, RunColumn::tags);
    if (item("Edit note", "")) edit(run, RunColumn::note);
    ImGui::Separator();
    if (item("Export", "", whole)) actions.want(ExportRun{run.path});
    if (item("Copy path", "")) actions.want(CopyText{run.path});
    if (item("Delete", "Delete", !run.recording)) remove({run.path}, actions);
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar(2);
}

void Runs::edit(const library::RunEntry& run, RunColumn column) {
  current_ = run.path;
  editing_ = Editing{run.path, column, cell_text(run, column), true};
}

void Runs::remove(std::vector<std::string> paths, ActionQueue& actions) {
  for (const auto& path : paths) checked_.erase(path);
  // Move the highlight to a neighbour, so that Delete can be pressed again.
  if (std::find(paths.begin(), paths.end(), current_) != paths.end()) current_.clear();
  deleted_ = paths, deleted_at_ = look().clock;
  actions.want(DeleteRuns{std::move(paths)});
}

// The last deleted runs, while undo is offered. Runs that were not deleted, or were restored, are in the list instead.
std::vector<std::string> Runs::gone(const std::vector<library::RunEntry>& runs) const {
  if (look().clock >= deleted_at_ + kOffered) return {};
  std::vector<std::string> paths = deleted_;
  std::erase_if(paths, [&](const auto& path) {
    return std::any_of(runs.begin(), runs.end(), [&](const auto& run) { return run.path == path; });
  });
  return paths;
}

void Runs::restore(std::vector<std::string> paths, ActionQueue& actions) {
  deleted_.clear();
  if (!paths.empty()) actions.want(RestoreRuns{std::move(paths)});
}

void Runs::draw_foot(const std::vector<library::RunEntry>& runs, const State& state, ActionQueue& actions) {
  gap(12);
  if (auto paths = gone(runs); !paths.empty()) {
    text(strings::format_count(paths.size(), "run") + " deleted.", theme().text);
    ImGui::SameLine(0, px(12));
    ImGui::SetCursorPosY(ImGui::GetCursorPosY() - ImGui::GetStyle().FramePadding.y);
    if (button("Undo", {}, "Restores them with their names, notes and tags. Available for 30 days.  Ctrl+Z"))
      restore(std::move(paths), actions);
    return;
  }
  if (state.work) {
    const float top = ImGui::GetCursorPosY();
    ImGui::SetCursorPosY(top + px(8));
    progress(state.work->part, px(160));
    ImGui::SameLine(0, px(12));
    ImGui::SetCursorPosY(top);
    return fitted(state.work->words, ImGui::GetContentRegionAvail().x, theme().muted);
  }
  double bytes = 0;
  for (const std::size_t row : rows_) bytes += static_cast<double>(runs[row].bytes);
  std::string words = rows_.size() == runs.size()
                          ? strings::format_count(runs.size(), "run")
                          : std::to_string(rows_.size()) + " of " + strings::format_count(runs.size(), "run");
  if (!checked_.empty()) words += " \u00b7 " + std::to_string(checked_paths(runs).size()) + " ticked";
  if (!runs.empty()) muted(words + " \u00b7 " + strings::format_bytes(bytes));
  if (!runs.empty() && state.unnamed_limit > 0) draw_unnamed(runs, state.unnamed_limit, actions);
  if (state.trouble.empty()) return;
  ImGui::SameLine(0, px(16));
  fitted(state.trouble, ImGui::GetContentRegionAvail().x, theme().warn);
}

// Shows how much of their budget the unnamed runs use.
void Runs::draw_unnamed(const std::vector<library::RunEntry>& runs, std::uint64_t limit, ActionQueue& actions) {
  const auto bytes = static_cast<double>(library::bytes_of_unnamed(runs)), all = static_cast<double>(limit);
  ImGui::SameLine(0, px(16));
  if (quiet_button("Unnamed: " + strings::format_bytes(bytes) + " of " + strings::format_bytes(all),
                   "Above this limit, the oldest runs without a name, note, tag or bookmark are deleted. Click to change it."))
    actions.want(Ask{"preferences"});
}

void Runs::take_keys(const std::vector<library::RunEntry>& runs, ActionQueue& actions) {
  if (editing_ || ImGui::GetIO().WantTextInput || ImGui::IsPopupOpen("", ImGuiPopupFlags_AnyPopup)) return;
  if (ImGui::GetIO().KeyCtrl && key_pressed(kZ, false)) return restore(gone(runs), actions);
  if (rows_.empty()) return;
  const auto here = std::find_if(rows_.begin(), rows_.end(), [&](std::size_t i) { return runs[i].path == current_; });
  const int now = here == rows_.end() ? -1 : static_cast<int>(here - rows_.begin());
  const int last = static_cast<int>(rows_.size()) - 1;
  int to = now;
  if (key_pressed(kDown)) to = std::min(now + 1, last);
  if (key_pressed(kUp)) to = std::max(now - 1, 0);
  if (key_pressed(kPageDown)) to = std::min(now + 10, last);
  if (key_pressed(kPageUp)) to = std::max(now - 10, 0);
  if (key_pressed(kHome, false)) to = 0;
  if (key_pressed(kEnd, false)) to = last;
  if (to != now) current_ = runs[rows_[static_cast<std::size_t>(to)]].path, scroll_ = true;
  if (now < 0) return;
  const auto& run = runs[rows_[static_cast<std::size_t>(now)]];
  if ((key_pressed(kEnter, false) || key_pressed(kKeypadEnter, false)) && run.trouble.empty()) actions.want(OpenRun{run.path});
  if (key_pressed(kF2, false)) edit(run, RunColumn::name);
  if (!key_pressed(kDelete, false)) return;
  const auto next = now < last ? now + 1 : now - 1;
  const std::string neighbour = next < 0 ? "" : runs[rows_[static_cast<std::size_t>(next)]].path;
  remove({run.path}, actions);
  current_ = neighbour;
}

}  // namespace window
