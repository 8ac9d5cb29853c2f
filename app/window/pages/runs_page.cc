#include "app/window/pages/runs_page.h"

#include <algorithm>
#include <cmath>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/focus.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kRunRow = 36, kCheck = 30, kRunHead = 30, kFoot = 44, kLowestWithOverview = 480;
constexpr double kOffered = 20;  // Seconds for which `Undo` is shown.

bool is_editable_column(RunColumn column) {
  return column == RunColumn::name || column == RunColumn::tags || column == RunColumn::note;
}

// The status label next to a run's name.
struct Badge {
  std::string words, why;
  Color color = 0;
};
Badge status_badge(const library::RunEntry& run) {
  if (!run.trouble.empty()) return {"damaged", "It cannot be opened: " + run.trouble, theme().bad};
  if (run.recording) return {"recording", "A window is recording it now.", theme().accent};
  if (run.cut_off)
    return {"cut off",
            "The window recording it exited without closing it. All but the last moment was saved "
            "and can be opened.",
            theme().warn};
  return {};
}

}  // namespace

void RunsPage::draw(const std::vector<library::RunEntry>& runs, const LibraryStatus& state,
                    ActionQueue& actions) {
  rows_ = filter_and_sort_runs(runs, search_, sort_, descending_);
  draw_header(runs, actions);
  const float width = ImGui::GetContentRegionAvail().x;
  auto columns = lay_out_columns(width / ui().scale - kCheck - 10);
  for (auto& column : columns) {
    column.x = px(column.x + kCheck);
    column.width = px(column.width);
  }
  // The list keeps its height whichever run is highlighted, so that no row moves between two clicks.
  const float room = ImGui::GetContentRegionAvail().y - px(kFoot);
  const bool has_overview = !rows_.empty() && room >= px(kLowestWithOverview);
  const float height = has_overview
                           ? std::min(std::floor(room / 2),
                                      px(kRunHead + 12 + kRunRow * static_cast<float>(runs.size())))
                           : room;
  if (runs.empty() || rows_.empty()) {
    const std::string nothing =
        "No run has \u201c" + search_ + "\u201d in its name, lab, tags, note or numbers.";
    ImGui::BeginChild("no runs", {0, height});
    if (!runs.empty()) window::empty(std::string_view(nothing));
    else if (state.work) empty("Reading the runs \u2026");
    else
      empty(
          "Recorded runs appear here, ready to reopen, name, export and compare. Open a lab to "
          "record one, or drop a run file "
          "onto the window.");
    ImGui::EndChild();
  } else {
    draw_column_titles(columns);
    ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(0, 0));
    ImGui::BeginChild("run rows", {0, height - px(kRunHead)});
    ImGui::PopStyleVar();
    draw_rows(runs, columns, actions);
    ImGui::EndChild();
  }
  if (has_overview)
    draw_overview(runs, state, room - height - ImGui::GetStyle().ItemSpacing.y, actions);
  draw_footer(runs, state, actions);
  handle_keys(runs, actions);
}

// Of the highlighted run, or else of the first. A large one is read only on request.
void RunsPage::draw_overview(const std::vector<library::RunEntry>& runs, const LibraryStatus& state,
                             float height, ActionQueue& actions) {
  constexpr std::uint64_t kReadAtOnce = 20'000'000;
  const auto highlighted = std::ranges::find(runs, current_, &library::RunEntry::path);
  const library::RunEntry& run = highlighted != runs.end() ? *highlighted : runs[rows_.front()];
  const std::pair<std::string, std::uint64_t> file(run.path, run.bytes);
  const auto read = [&] {
    reading_ = std::make_unique<library::Comparison>(
        std::vector<library::Comparison::RunSource>{{run.path, run.name}}, state.wake);
  };
  if (std::exchange(summarized_, file) != file) {
    overview_.reset();
    reading_.reset();
    if (run.trouble.empty() && run.bytes <= kReadAtOnce) read();
  }
  if (reading_ && !reading_->job_status() && reading_->overview())
    overview_.emplace(*std::exchange(reading_, nullptr), state.wake);

  ImGui::BeginChild("overview of run", {0, height});
  divider();
  gap(8);
  ImGui::AlignTextToFramePadding();
  muted_text(run.name);
  if (overview_) {
    ImGui::SameLine(0, px(16));
    overview_->draw_luck_button();
    ImGui::SameLine(0, px(8));
    if (button("Show in the live plots", {}, "As faint curves under those of the open run"))
      actions.enqueue(ToggleEarlierRun{run.path});
    overview_->draw();
  } else if (!run.trouble.empty())
    paragraph("It cannot be opened: " + run.trouble + ".", theme().warn);
  else if (const auto work = reading_ ? reading_->job_status() : std::nullopt)
    progress_bar(work->part, px(160));
  else if (reading_)
    paragraph(reading_->latest_result()->runs.empty()
                  ? "It cannot be read."
                  : reading_->latest_result()->runs.front()->trouble,
              theme().warn);
  else if (button("Summarize it", {}, "Reads the whole run")) read();
  ImGui::EndChild();
}

std::vector<std::string> RunsPage::checked_paths(const std::vector<library::RunEntry>& runs) const {
  std::vector<std::string> paths;
  for (const auto& run : runs)
    if (checked_.count(run.path) > 0 && run.trouble.empty()) paths.push_back(run.path);
  return paths;
}

void RunsPage::draw_header(const std::vector<library::RunEntry>& runs, ActionQueue& actions) {
  text("Runs", theme().text, ui().fonts.title);
  const std::vector<std::string> chosen = checked_paths(runs);
  const float width = ImGui::GetContentRegionAvail().x;
  gap(12);
  text_field("search runs", search_, "Search names, labs, tags, notes \u2026",
             std::min(px(320), width * 0.42f));
  if (runs.empty()) return gap(10);
  ImGui::SameLine(0, px(16));
  ButtonStyle compare;
  compare.enabled = chosen.size() >= 2 && chosen.size() <= 6;
  compare.primary = compare.enabled;
  const std::string label =
      chosen.size() >= 2 ? "Compare " + std::to_string(chosen.size()) : "Compare";
  if (button(label, compare,
             chosen.size() > 6 ? "At most six runs can be compared."
             : compare.enabled ? "Compare metrics and plots, and see where the runs diverge."
                               : "Select two to six runs."))
    actions.enqueue(CompareRuns{chosen});
  ImGui::SameLine(0, px(8));
  const bool some = !chosen.empty() || !current_.empty();
  ButtonStyle plain;
  plain.enabled = chosen.size() == 1 || (chosen.empty() && some);
  if (button("Export", plain, "Export the ticked or highlighted run as CSV or JSON lines."))
    actions.enqueue(ExportRun{chosen.empty() ? current_ : chosen[0]});
  ImGui::SameLine(0, px(8));
  std::vector<std::string> doomed(checked_.begin(), checked_.end());
  if (doomed.empty() && !current_.empty()) doomed = {current_};
  ButtonStyle bin;
  bin.enabled = !doomed.empty();
  if (button("Delete", bin, "Move to the trash, kept for 30 days.  Delete"))
    delete_runs(doomed, actions);
  ImGui::SameLine(0, px(8));
  if (button("Many runs \u2026", {}, "Sweep the open lab's settings, or search it for bugs."))
    actions.enqueue(OpenDialog{"sweep"});
  gap(10);
}

void RunsPage::draw_column_titles(const std::vector<PlacedColumn>& columns) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float width = ImGui::GetContentRegionAvail().x;
  for (const PlacedColumn& column : columns) {
    const std::string name(names(RunColumn{})[static_cast<std::size_t>(column.column)]);
    const bool by_this = column.column == sort_;
    ImGui::SetCursorScreenPos({at.x + column.x, at.y});
    ImGui::PushID(name.c_str());
    const bool pressed = invisible_button("title", {column.width, px(kRunHead)});
    const bool hovered = ImGui::IsItemHovered();
    tooltip(by_this ? "Click to reverse the order." : "Sort by this column.");
    ImGui::PopID();
    const Color color = by_this || hovered ? theme().text : theme().faint;
    ImFont* const font = ui().fonts.small;
    const float wide = text_size(name, font).x,
                x = at.x + column.x + (column.right ? column.width : 0);
    draw_text(list, {x, at.y + px(7)}, name, color, font, column.right ? 1 : 0);
    if (by_this) {
      const float h = px(3.5f) * (descending_ ? 1.0f : -1.0f);
      const ImVec2 c{column.right ? x - wide - px(9) : x + wide + px(9), at.y + px(15)};
      list.AddTriangleFilled({c.x - px(4), c.y - h / 2}, {c.x + px(4), c.y - h / 2}, {c.x, c.y + h},
                             theme().muted);
    }
    add_test_probe("title:" + name, {at.x + column.x, at.y},
                   {at.x + column.x + column.width, at.y + px(kRunHead)});
    if (!pressed) continue;
    // Numbers and times sort descending first, text ascending.
    descending_ = by_this ? !descending_ : column.right || column.column == RunColumn::when;
    sort_ = column.column;
  }
  list.AddLine({at.x, at.y + px(kRunHead) - 1}, {at.x + width, at.y + px(kRunHead) - 1},
               theme().line);
  ImGui::SetCursorScreenPos({at.x, at.y + px(kRunHead)});
}

void RunsPage::draw_rows(const std::vector<library::RunEntry>& runs,
                         const std::vector<PlacedColumn>& columns, ActionQueue& actions) {
  const float width = ImGui::GetContentRegionAvail().x - px(8);
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  if (scroll_) {
    const auto row = std::find_if(rows_.begin(), rows_.end(),
                                  [&](std::size_t i) { return runs[i].path == current_; });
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

void RunsPage::draw_row(const library::RunEntry& run, const std::vector<PlacedColumn>& columns,
                        ImVec2 at, float width, ActionQueue& actions) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 end{at.x + width, at.y + px(kRunRow)};
  // The checkbox comes first: since Dear ImGui 1.89, the first of two overlapping buttons keeps the
  // click.
  const ImVec2 check_at{at.x + px(15), at.y + px(kRunRow) / 2};
  const bool check_hovered = handle_checkbox(run, check_at);
  ImGui::SetCursorScreenPos(at);
  const bool pressed = invisible_button("row", {width, px(kRunRow)});
  ImGui::SetItemAllowOverlap();
  const bool hovered = ImGui::IsItemHovered(ImGuiHoveredFlags_AllowWhenBlockedByActiveItem |
                                            ImGuiHoveredFlags_AllowWhenBlockedByPopup) &&
                       ImGui::IsMouseHoveringRect(at, end);
  const bool twice = hovered && ImGui::IsMouseDoubleClicked(0);
  if (pressed) current_ = run.path;
  if (ImGui::IsItemClicked(1)) {
    current_ = run.path;
    ImGui::OpenPopup("run menu");
  }
  add_test_probe("run:" + run.name, at, end);
  if (run.path == current_) list.AddRectFilled(at, end, theme().raised, px(6));
  else if (hovered) list.AddRectFilled(at, end, faded(theme().raised, 0.5f), px(6));
  bool on_field = ImGui::GetMousePos().x < at.x + px(kCheck);
  draw_checkbox(run, check_at, check_hovered);
  for (const PlacedColumn& column : columns) {
    const float x = at.x + column.x;
    if (draw_cell_editor(run, column, {x, at.y}, actions)) {
      on_field = true;
      continue;
    }
    draw_cell(run, column, {x, at.y}, hovered);
    if (is_editable_column(column.column) && column.column != RunColumn::name &&
        ImGui::GetMousePos().x >= x && ImGui::GetMousePos().x < x + column.width) {
      on_field = true;
      if (pressed) begin_edit(run, column.column);
    }
  }
  if (twice && !on_field && run.trouble.empty()) actions.enqueue(OpenRun{run.path});
  draw_menu(run, actions);
}

// Returns true if the mouse is over the checkbox.
bool RunsPage::handle_checkbox(const library::RunEntry& run, ImVec2 at) {
  ImGui::SetCursorScreenPos({at.x - px(13), at.y - px(13)});
  const bool on = checked_.count(run.path) > 0;
  if (invisible_button("check", px(26, 26)) && run.trouble.empty()) {
    if (on) checked_.erase(run.path);
    else checked_.insert(run.path);
  }
  const bool hovered = ImGui::IsItemHovered();
  tooltip(run.trouble.empty() ? "Select to compare, export or delete."
                              : "A damaged run cannot be compared.");
  return hovered;
}

void RunsPage::draw_checkbox(const library::RunEntry& run, ImVec2 at, bool hovered) {
  const float h = px(7.5f);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 least{at.x - h, at.y - h}, greatest{at.x + h, at.y + h};
  if (checked_.count(run.path) > 0) {
    list.AddRectFilled(least, greatest, theme().accent, px(4));
    draw_icon(list, Icon::check, at, px(12), theme().on_accent);
  } else
    list.AddRect(least, greatest,
                 hovered               ? theme().text
                 : run.trouble.empty() ? theme().strong_line
                                       : theme().line,
                 px(4));
  add_test_probe("check:" + run.name, least, greatest);
}

void RunsPage::draw_cell(const library::RunEntry& run, const PlacedColumn& column, ImVec2 at,
                         bool hovered) {
  const std::string label = cell_text(run, column.column);
  const bool is_name = column.column == RunColumn::name;
  const bool number = column.right || column.column == RunColumn::when;
  ImFont* const font = number ? ui().fonts.mono : ui().fonts.body;
  const float y = at.y + std::floor((px(kRunRow) - font->FontSize) / 2);
  const Badge badge = is_name ? status_badge(run) : Badge{};
  const float badge_width =
      badge.words.empty() ? 0 : text_size(badge.words, ui().fonts.small).x + px(24);
  const float width = column.width - badge_width;
  const float wide = std::min(width, text_size(label, font).x);
  const bool offered = hovered && label.empty() &&
                       (column.column == RunColumn::tags || column.column == RunColumn::note);
  ImGui::SetCursorScreenPos({at.x + (column.right ? column.width - wide : 0), y});
  if (column.column == RunColumn::note && label.empty() && !run.trouble.empty())
    fitted_text(run.trouble, column.width, theme().bad);
  else if (offered)
    text(column.column == RunColumn::tags ? "add tags" : "add a note", theme().faint);
  else
    fitted_text(label.substr(0, label.find('\n')), width, is_name ? theme().text : theme().muted,
                font);
  const ImVec2 low{at.x, at.y}, high{at.x + column.width, at.y + px(kRunRow)};
  add_test_probe(
      "cell:" + std::string(names(RunColumn{})[static_cast<std::size_t>(column.column)]) + " of " +
          run.name,
      low, high);
  if (badge.words.empty()) {
    if (!label.empty() && ImGui::IsMouseHoveringRect(low, {at.x + wide, high.y}) &&
        ImGui::IsWindowHovered())
      ImGui::SetTooltip("%s", cell_tooltip_text(run, column.column).c_str());
    return;
  }
  ImGui::SetCursorScreenPos(
      {at.x + wide + px(8),
       at.y + std::floor((px(kRunRow) - ui().fonts.small->FontSize) / 2) - px(3)});
  chip(badge.words, badge.color);
  tooltip(badge.why);
}

// Returns true if this cell is being edited.
bool RunsPage::draw_cell_editor(const library::RunEntry& run, const PlacedColumn& column, ImVec2 at,
                                ActionQueue& actions) {
  if (!editing_ || editing_->path != run.path || editing_->column != column.column) return false;
  const std::string id =
      "edit " + std::string(names(RunColumn{})[static_cast<std::size_t>(column.column)]);
  ImGui::SetCursorScreenPos(
      {at.x - px(6), at.y + std::floor((px(kRunRow) - ImGui::GetFrameHeight()) / 2)});
  if (editing_->fresh) focus_next_field();
  ImGui::PushStyleColor(ImGuiCol_Border, theme().accent);
  ImGui::PushStyleVar(ImGuiStyleVar_FrameBorderSize, px(1.5f));
  text_field(id, editing_->text, column.column == RunColumn::tags ? "first, second" : "",
             column.width + px(6));
  ImGui::PopStyleVar();
  ImGui::PopStyleColor();
  const bool was_fresh = std::exchange(editing_->fresh, false);
  if (ImGui::IsItemActive() && key_pressed(kEscape, false)) {
    editing_.reset();
    return true;
  }
  if (was_fresh || !ImGui::IsItemDeactivated()) return true;
  const CellEdit done = *editing_;
  editing_.reset();
  if (done.text == cell_text(run, column.column)) return true;
  switch (column.column) {
    case RunColumn::name:
      actions.enqueue(RenameRun{run.path, done.text});
      break;
    case RunColumn::tags:
      actions.enqueue(TagRun{run.path, parse_tags(done.text)});
      break;
    default:
      actions.enqueue(SetRunNote{run.path, done.text});
      break;
  }
  return true;
}

void RunsPage::draw_menu(const library::RunEntry& run, ActionQueue& actions) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(8, 8));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(8, 6));
  if (ImGui::BeginPopup("run menu")) {
    const auto item = [&](const char* text, const char* keys, bool enabled = true) {
      const bool chosen = ImGui::MenuItem(text, keys, false, enabled);
      add_test_probe("menu:" + std::string(text), ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
      return chosen;
    };
    const bool whole = run.trouble.empty();
    if (item("Open", "Enter", whole)) actions.enqueue(OpenRun{run.path});
    ImGui::Separator();
    if (item("Rename", "F2")) begin_edit(run, RunColumn::name);
    if (item("Edit tags", "")) begin_edit(run, RunColumn::tags);
    if (item("Edit note", "")) begin_edit(run, RunColumn::note);
    ImGui::Separator();
    if (item("Export", "", whole)) actions.enqueue(ExportRun{run.path});
    if (item("Copy path", "")) actions.enqueue(CopyText{run.path});
    if (item("Delete", "Delete", !run.recording)) delete_runs({run.path}, actions);
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar(2);
}

void RunsPage::begin_edit(const library::RunEntry& run, RunColumn column) {
  current_ = run.path;
  editing_ = CellEdit{run.path, column, cell_text(run, column), true};
}

void RunsPage::delete_runs(std::vector<std::string> paths, ActionQueue& actions) {
  for (const auto& path : paths) checked_.erase(path);
  // Move the highlight to a neighbor, so that Delete can be pressed again.
  if (std::ranges::contains(paths, current_)) current_.clear();
  deleted_ = paths;
  deleted_at_ = ui().clock;
  actions.enqueue(DeleteRuns{std::move(paths)});
}

// The last deleted runs, while undo is offered. Runs that were not deleted, or were restored, are
// in the list instead.
std::vector<std::string> RunsPage::restorable_paths(
    const std::vector<library::RunEntry>& runs) const {
  if (ui().clock >= deleted_at_ + kOffered) return {};
  std::vector<std::string> paths = deleted_;
  std::erase_if(paths, [&](const auto& path) {
    return std::any_of(runs.begin(), runs.end(), [&](const auto& run) { return run.path == path; });
  });
  return paths;
}

void RunsPage::restore_runs(std::vector<std::string> paths, ActionQueue& actions) {
  deleted_.clear();
  if (!paths.empty()) actions.enqueue(RestoreRuns{std::move(paths)});
}

void RunsPage::draw_footer(const std::vector<library::RunEntry>& runs, const LibraryStatus& state,
                           ActionQueue& actions) {
  gap(12);
  if (auto paths = restorable_paths(runs); !paths.empty()) {
    text(strings::format_count(paths.size(), "run") + " deleted.", theme().text);
    ImGui::SameLine(0, px(12));
    ImGui::SetCursorPosY(ImGui::GetCursorPosY() - ImGui::GetStyle().FramePadding.y);
    if (button("Undo", {},
               "Restores them with their names, notes and tags. Available for 30 days.  Ctrl+Z"))
      restore_runs(std::move(paths), actions);
    return;
  }
  if (state.work) {
    const float top = ImGui::GetCursorPosY();
    ImGui::SetCursorPosY(top + px(8));
    progress_bar(state.work->part, px(160));
    ImGui::SameLine(0, px(12));
    ImGui::SetCursorPosY(top);
    return fitted_text(state.work->words, ImGui::GetContentRegionAvail().x, theme().muted);
  }
  double bytes = 0;
  for (const std::size_t row : rows_) bytes += static_cast<double>(runs[row].bytes);
  std::string text = rows_.size() == runs.size() ? strings::format_count(runs.size(), "run")
                                                 : std::to_string(rows_.size()) + " of " +
                                                       strings::format_count(runs.size(), "run");
  if (!checked_.empty())
    text += " \u00b7 " + std::to_string(checked_paths(runs).size()) + " ticked";
  if (!runs.empty()) muted_text(text + " \u00b7 " + strings::format_bytes(bytes));
  if (!runs.empty() && state.unnamed_limit > 0)
    draw_unnamed_runs_disk_usage(runs, state.unnamed_limit, actions);
  if (state.trouble.empty()) return;
  ImGui::SameLine(0, px(16));
  fitted_text(state.trouble, ImGui::GetContentRegionAvail().x, theme().warn);
}

// Shows how much of their budget the unnamed runs use.
void RunsPage::draw_unnamed_runs_disk_usage(const std::vector<library::RunEntry>& runs,
                                            std::uint64_t limit, ActionQueue& actions) {
  const auto bytes = static_cast<double>(library::bytes_of_unnamed(runs)),
             capacity = static_cast<double>(limit);
  ImGui::SameLine(0, px(16));
  if (flat_button(
          "Unnamed: " + strings::format_bytes(bytes) + " of " + strings::format_bytes(capacity),
          "Above this limit, the oldest runs without a name, note, tag or bookmark are "
          "deleted. Click to change it."))
    actions.enqueue(OpenDialog{"preferences"});
}

void RunsPage::handle_keys(const std::vector<library::RunEntry>& runs, ActionQueue& actions) {
  if (editing_ || ImGui::GetIO().WantTextInput || ImGui::IsPopupOpen("", ImGuiPopupFlags_AnyPopup))
    return;
  if (ImGui::GetIO().KeyCtrl && key_pressed(kZ, false))
    return restore_runs(restorable_paths(runs), actions);
  if (rows_.empty()) return;
  const auto here = std::find_if(rows_.begin(), rows_.end(),
                                 [&](std::size_t i) { return runs[i].path == current_; });
  const int now = here == rows_.end() ? -1 : static_cast<int>(here - rows_.begin());
  const int last = static_cast<int>(rows_.size()) - 1;
  int to = now;
  if (key_pressed(kDown)) to = std::min(now + 1, last);
  if (key_pressed(kUp)) to = std::max(now - 1, 0);
  if (key_pressed(kPageDown)) to = std::min(now + 10, last);
  if (key_pressed(kPageUp)) to = std::max(now - 10, 0);
  if (key_pressed(kHome, false)) to = 0;
  if (key_pressed(kEnd, false)) to = last;
  if (to != now) {
    current_ = runs[rows_[static_cast<std::size_t>(to)]].path;
    scroll_ = true;
  }
  if (now < 0) return;
  const auto& run = runs[rows_[static_cast<std::size_t>(now)]];
  if ((key_pressed(kEnter, false) || key_pressed(kKeypadEnter, false)) && run.trouble.empty())
    actions.enqueue(OpenRun{run.path});
  if (key_pressed(kF2, false)) begin_edit(run, RunColumn::name);
  if (!key_pressed(kDelete, false)) return;
  const auto next = now < last ? now + 1 : now - 1;
  const std::string neighbor = next < 0 ? "" : runs[rows_[static_cast<std::size_t>(next)]].path;
  delete_runs({run.path}, actions);
  current_ = neighbor;
}

}  // namespace window
