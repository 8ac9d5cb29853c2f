#include "app/window/pages/compare_page.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "app/library/export_job.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/labs.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/output/exports/overview_html.h"
#include "labs/text/format.h"

namespace window {
namespace {

using compare::Row;
using compare::RunComparison;

constexpr float kRow = 26, kWide = 1000, kGap = 24;

using overview::run_letter;

std::string run_label(std::size_t run, const std::string& name) {
  return run_letter(run) + "  " + name;
}

// A run's marker, the same everywhere and in its plot color.
void draw_run_marker(ImDrawList& list, ImVec2 center, std::size_t run) {
  list.AddRectFilled({center.x - px(8), center.y - px(8)}, {center.x + px(8), center.y + px(8)},
                     series_color(run), px(4));
  draw_text(list, {center.x, center.y - ui().fonts.small->FontSize / 2}, run_letter(run),
            theme().ground, ui().fonts.small, 0.5f);
}

// The lab from the file. If this version cannot parse it, only its name is kept.
guide::Lab lab_of(const record::RunHeader& header) {
  try {
    return guide::read_lab(header.lab, header.lab_text, catalog::kind_resolver());
  } catch (const std::exception&) {
    guide::Lab lab;
    lab.name = lab.title = header.lab;
    return lab;
  }
}

}  // namespace

void ComparePage::open(std::vector<library::Comparison::RunSource> runs, std::function<void()> wake,
                       BackgroundCloser* leaving, Align by) {
  close();
  closer_ = leaving;
  how_ = by;
  wake_ = wake;
  comparison_ =
      std::make_unique<library::Comparison>(std::move(runs), std::move(wake), alignment_name());
}

void ComparePage::close() {
  laid_.reset();
  if (comparison_) {
    closer_->close_later(std::make_shared<decltype(result_)>(std::move(result_)));
    closer_->close_later(std::move(comparison_));
  }
  overview_.reset();
  part_ = 0;
  figures_.clear();
  origins_.clear();
  commands_given_.clear();
  baseline_ = 0;
  how_ = Align::start;
}

void ComparePage::draw(ActionQueue& actions) {
  if (!comparison_) return empty("Select two to six runs in the run list and press Compare.");
  poll_comparison();
  draw_header(actions);
  if (!comparison_) return;  // It was closed.
  if (!result_ || result_->runs.empty()) return;
  // Only the details can say why a run is missing.
  const bool has_all = overview_ && overview_->overview.runs.size() == result_->runs.size();
  if (part_ == 1 || (!has_all && !comparison_->job_status())) return draw_details(actions);
  ImGui::BeginChild("overview");
  if (overview_) overview_->draw();
  ImGui::EndChild();
}

void ComparePage::draw_details(ActionQueue& actions) {
  const bool wide = ImGui::GetContentRegionAvail().x >= px(kWide);
  if (!wide) {
    segmented_control("compare", {"Numbers", "Plots"}, tab_);
    gap(10);
  }
  const float left = wide ? std::floor(ImGui::GetContentRegionAvail().x * 0.54f) : 0;
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(0, 0));
  if (wide || tab_ == 0) {
    ImGui::BeginChild("compared numbers", {left, 0});
    draw_tables(actions);
    ImGui::EndChild();
  }
  if (wide) ImGui::SameLine(0, px(kGap));
  if (wide || tab_ == 1) {
    ImGui::BeginChild("compared plots", {0, 0});
    draw_plots(actions);
    ImGui::EndChild();
  }
  ImGui::PopStyleVar();
}

void ComparePage::poll_comparison() {
  if (!overview_ && comparison_->overview()) overview_.emplace(*comparison_, wake_);
  auto latest = comparison_->latest_result();
  if (latest == result_) return;
  result_ = std::move(latest);
  compute_metric_rows();
  origins_ = compare::input_rows(*result_, baseline_);
  commands_given_ = compare::command_rows(*result_, baseline_);
  if (!result_->whole) return;
  build_plot_input();
}

// When aligned at the start, there is no "before".
void ComparePage::compute_metric_rows() {
  const bool halved = result_->whole && result_->alignment != compare::kAtStart;
  figures_ = compare::figure_rows(
      *result_, baseline_,
      halved ? static_cast<compare::RunPortion>(of_) : compare::RunPortion::whole);
}

std::vector<Row> ComparePage::visible_rows(std::vector<Row> rows) const {
  return differences_only_ ? compare::differing_rows(std::move(rows)) : std::move(rows);
}

void ComparePage::draw_header(ActionQueue& actions) {
  const float line = ImGui::GetCursorPosY();
  const bool is_typing = ImGui::GetIO().WantTextInput || (overview_ && overview_->is_editing());
  if (button("Back to all runs", {}, "Esc") || (key_pressed(kEscape, false) && !is_typing))
    return close();
  ImGui::SameLine(0, px(16));
  segmented_control("part", {"Overview", "All metrics"}, part_);
  ImGui::SameLine(0, px(16));
  if (part_ == 0) {
    draw_overview_buttons(actions);
  } else {
    if (button("Copy table", {.enabled = result_ && result_->whole}, "Copies all numbers as CSV"))
      actions.enqueue(CopyText{compare::table_csv(*result_, figures_)});
    ImGui::SameLine(0, px(16));
    ImGui::SetCursorPosY(ImGui::GetCursorPosY() + px(4));
    check_box("Differences only", differences_only_, "Hides rows that are the same in all runs");
  }
  const ImVec2 below = ImGui::GetCursorPos();
  draw_progress(line);
  ImGui::SetCursorPos(below);
  gap(12);
}

void ComparePage::draw_overview_buttons(ActionQueue& actions) {
  const bool is_ready = overview_ && overview_->overview.runs.size() > 1;
  if (button("Export report", {.primary = is_ready, .enabled = is_ready},
             "One HTML file that needs no network, in your documents folder"))
    export_overview(".html", actions);
  ImGui::SameLine(0, px(8));
  if (button("CSV", {.enabled = is_ready},
             "The figures with their units, in your documents folder"))
    export_overview(".csv", actions);
  if (!is_ready) return;
  ImGui::SameLine(0, px(8));
  overview_->draw_luck_button();
}

// Under a name that is still free, so that nothing is replaced.
void ComparePage::export_overview(const std::string& ending, ActionQueue& actions) const {
  const overview::Overview& shown = overview_->overview;
  const std::string stem =
      library::documents_folder() + "/" +
      library::export_file_name(shown.title + " comparison", exports::Format{});
  std::string path = stem + ending;
  std::error_code ignored;
  for (int number = 2; std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
       ++number)
    path = stem + "-" + std::to_string(number) + ending;
  try {
    exports::write_file(
        path, ending == ".csv" ? overview::overview_csv(shown) : exports::comparison_html(shown));
    actions.enqueue(ShowToast{"Written to " + path});
  } catch (const std::runtime_error& error) {
    actions.enqueue(ShowToast{error.what(), true});
  }
}

// Drawn to the side, so that nothing shifts when it appears or disappears.
void ComparePage::draw_progress(float top) {
  const auto work = comparison_->job_status();
  if (!work && (!result_ || result_->whole)) return;
  ImGui::SameLine(0, px(24));
  ImGui::SetCursorPosY(top + (work ? 0 : ImGui::GetStyle().FramePadding.y));
  if (!work)
    return fitted_text("Cancelled. Showing partial results.", ImGui::GetContentRegionAvail().x,
                       theme().warn);
  if (button("Cancel", {}, "Keeps the partial results")) comparison_->cancel();
  ImGui::SameLine(0, px(14));
  ImGui::SetCursorPosY(top + px(11));
  progress_bar(work->part, std::min(px(180), ImGui::GetContentRegionAvail().x));
  ImGui::SameLine(0, px(14));
  ImGui::SetCursorPosY(top + ImGui::GetStyle().FramePadding.y);
  fitted_text(work->words, std::max(px(20), ImGui::GetContentRegionAvail().x), theme().muted);
}

void ComparePage::draw_tables(ActionQueue& actions) {
  const float width = ImGui::GetContentRegionAvail().x - px(10);
  const auto runs = static_cast<float>(result_->runs.size());
  const float name_width = std::clamp(width * 0.28f, px(150), px(280));
  const float cell_width = std::max(px(120), (width - name_width) / runs);
  draw_run_headers(name_width, cell_width);
  section_heading("Where they diverge");
  draw_divergence(actions);
  gap(14);
  section_heading("Lab, seed and settings");
  draw_table("origins", visible_rows(origins_), name_width, cell_width);
  gap(14);
  section_heading("Numbers");
  if (result_->whole && result_->alignment != compare::kAtStart &&
      segmented_control("numbers of", {"whole run", "before the event", "after it"}, of_))
    compute_metric_rows();
  draw_table("numbers", visible_rows(figures_), name_width, cell_width);
  gap(14);
  section_heading("Commands");
  draw_table("commands", visible_rows(commands_given_), name_width, cell_width);
}

// The column headers. Clicking one makes that run the baseline.
void ComparePage::draw_run_headers(float name_width, float cell_width) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  for (std::size_t i = 0; i < result_->runs.size(); ++i) {
    const auto& run = *result_->runs[i];
    const float x = at.x + name_width + cell_width * static_cast<float>(i);
    ImGui::SetCursorScreenPos({x, at.y});
    ImGui::PushID(static_cast<int>(i));
    const bool pressed = invisible_button("run", {cell_width - px(8), px(44)});
    const bool hovered = ImGui::IsItemHovered();
    tooltip(run.path + (run.trouble.empty() ? i == baseline_
                                                  ? "\nThe others are compared with this one."
                                                  : "\nCompare the others with this one."
                                            : "\n" + run.trouble));
    add_test_probe("baseline:" + run.name, {x, at.y}, {x + cell_width - px(8), at.y + px(44)});
    if (hovered || i == baseline_)
      list.AddRectFilled({x, at.y}, {x + cell_width - px(8), at.y + px(44)},
                         i == baseline_ ? theme().raised : faded(theme().raised, 0.5f), px(6));
    draw_run_marker(list, {x + px(16), at.y + px(14)}, i);
    ImGui::SetCursorScreenPos({x + px(30), at.y + px(5)});
    fitted_text(run.name, cell_width - px(44), theme().text, ui().fonts.strong);
    ImGui::SetCursorScreenPos({x + px(30), at.y + px(24)});
    fitted_text(!run.trouble.empty() ? "damaged"
                : i == baseline_     ? "baseline"
                                     : "",
                cell_width - px(44), run.trouble.empty() ? theme().muted : theme().bad,
                ui().fonts.small);
    ImGui::PopID();
    if (pressed && run.trouble.empty() && i != baseline_) {
      baseline_ = i;
      comparison_->set_baseline(i);
      result_.reset();
    }
    if (!result_) return poll_comparison();
  }
  ImGui::SetCursorScreenPos({at.x, at.y + px(58)});
  ImGui::Dummy({0, 0});
}

namespace {

// The display name and, if there is room, the internal name.
void draw_row_name(const Row& row, ImVec2 at, float width) {
  const Color ink = row.differs ? theme().text : theme().muted;
  const std::string& text = row.words.empty() ? row.name : row.words;
  ImGui::SetCursorScreenPos(at);
  fitted_text(text, width, ink);
  if (row.words.empty()) return;
  tooltip(row.words + "\n" + row.name);
  const float left = text_size(text).x + px(10);
  if (width - left > px(40))
    draw_text(*ImGui::GetWindowDrawList(), {at.x + left, at.y + px(2)},
              ellipsize_to_width(row.name, width - left, ui().fonts.small_mono), theme().faint,
              ui().fonts.small_mono);
}

}  // namespace

void ComparePage::draw_table(const std::string& id, std::vector<Row> rows, float name_width,
                             float cell_width) {
  if (rows.empty())
    return muted_text(result_->runs.size() < 2 ? "Still reading\u2026"
                      : differences_only_      ? "All the same."
                                               : "None.");
  ImGui::PushID(id.c_str());
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(rows.size()), px(kRow));
  while (clipper.Step())
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const Row& row = rows[static_cast<std::size_t>(i)];
      const ImVec2 at = ImGui::GetCursorScreenPos();
      ImGui::Dummy({name_width + cell_width * static_cast<float>(row.cells.size()), px(kRow)});
      const ImVec2 after = ImGui::GetCursorScreenPos();
      if (i > 0)
        list.AddLine(at,
                     {at.x + name_width + cell_width * static_cast<float>(row.cells.size()), at.y},
                     theme().line);
      add_test_probe("compared:" + row.name, at, {at.x + name_width, at.y + px(kRow)});
      draw_row_name(row, {at.x, at.y + px(5)}, name_width - px(12));
      for (std::size_t c = 0; c < row.cells.size(); ++c)
        draw_cell(row.cells[c],
                  {at.x + name_width + cell_width * static_cast<float>(c) + px(8), at.y + px(5)},
                  cell_width - px(20));
      ImGui::SetCursorScreenPos(after);
    }
  ImGui::PopStyleVar();
  ImGui::PopID();
}

// The value, and an up or down triangle with the difference from the baseline: green if better, red
// if worse.
void ComparePage::draw_cell(const compare::Cell& cell, ImVec2 at, float width) {
  const float delta = cell.delta.empty() ? 0 : text_size(cell.delta, ui().fonts.small).x + px(20);
  ImGui::SetCursorScreenPos(at);
  fitted_text(cell.text, width - delta, cell.differs ? theme().text : theme().muted,
              ui().fonts.mono);
  const float tall = ui().fonts.body->FontSize;
  if (!cell.delta.empty()) {
    const Color color = cell.sense > 0   ? theme().good
                        : cell.sense < 0 ? theme().bad
                                         : theme().muted;
    ImDrawList& list = *ImGui::GetWindowDrawList();
    const float x = at.x + width - delta + px(8), y = at.y + tall / 2,
                h = px(3.5f) * (cell.delta[0] == '-' ? 1.0f : -1.0f);
    if (cell.delta[0] != '~')
      list.AddTriangleFilled({x - px(4), y - h}, {x + px(4), y - h}, {x, y + h}, color);
    draw_text(list, {x + px(8), at.y + px(1)}, cell.delta, color, ui().fonts.small);
  }
  if (!cell.exact.empty() && ImGui::IsMouseHoveringRect(at, {at.x + width, at.y + tall}) &&
      ImGui::IsWindowHovered())
    ImGui::SetTooltip("%s", cell.exact.c_str());
}

void ComparePage::draw_divergence(ActionQueue& actions) {
  if (!result_->whole) return muted_text("Still reading\u2026");
  for (std::size_t i = 0; i < result_->runs.size(); ++i) {
    if (i == result_->baseline || i >= result_->parting.size()) continue;
    const auto& parting = result_->parting[i];
    const ImVec2 at = ImGui::GetCursorScreenPos();
    draw_run_marker(*ImGui::GetWindowDrawList(), {at.x + px(9), at.y + px(10)}, i);
    ImGui::SetCursorScreenPos({at.x + px(28), at.y + px(2)});
    ImGui::BeginGroup();
    if (!parting.why_not.empty()) {
      paragraph("Cannot be compared event by event: " + parting.why_not + ".");
    } else if (parting.row == timeline::kNone) {
      text("Identical from the first event to the last.", theme().good);
    } else {
      const float width = ImGui::GetContentRegionAvail().x - px(110);
      fitted_text("They diverge at " + strings::format_time(parting.at) + ", event " +
                      std::to_string(parting.row + 1),
                  width);
      fitted_text(run_label(result_->baseline, parting.baseline), width, theme().muted,
                  ui().fonts.small_mono);
      fitted_text(run_label(i, parting.other), width, theme().muted, ui().fonts.small_mono);
      const ImVec2 end = ImGui::GetCursorScreenPos();
      ImGui::SetCursorScreenPos({at.x + px(28) + width + px(12), at.y});
      ImGui::PushID(static_cast<int>(i));
      if (button("Show it", {}, "Opens the other run at this point")) {
        actions.enqueue(OpenRun{result_->runs[i]->path});
        actions.enqueue(Seek{parting.at});
      }
      ImGui::PopID();
      ImGui::SetCursorScreenPos(end);
    }
    ImGui::EndGroup();
    add_test_probe("parting:" + result_->runs[i]->name, at, ImGui::GetItemRectMax());
    gap(6);
  }
}

// The user picks a preset, and may name a role or describe an event with a filter.
std::string ComparePage::alignment_name() const {
  switch (how_) {
    case Align::start:
      return std::string(compare::kAtStart);
    case Align::parting:
      return std::string(compare::kAtParting);
    case Align::command:
      return "first command";
    case Align::partition:
      return "first partition";
    case Align::role:
      return role_.empty() ? "leader elected" : "kind:show type:" + role_;
    case Align::event:
      return text_;
  }
  return "";
}

void ComparePage::draw_alignment_picker() {
  const Align before = how_;
  const float top = ImGui::GetCursorPosY();
  ImGui::SetCursorPosY(top + ImGui::GetStyle().FramePadding.y);
  muted_text("Aligned by");
  ImGui::SameLine(0, px(10));
  ImGui::SetCursorPosY(top);
  auto chosen = static_cast<std::size_t>(how_);
  const bool chose = segmented_control(
      "alignment", {"start", "divergence", "command", "partition", "role", "event"}, chosen);
  how_ = static_cast<Align>(chosen);
  bool written = false;
  if (how_ == Align::role || how_ == Align::event) {
    gap(6);
    const bool role = how_ == Align::role;
    std::string& text = role ? role_ : text_;
    text_field(role ? "aligned role" : "aligned text", text,
               role ? "leader" : "an event filter: type:RequestVote, crash S2 \u2026", px(280));
    written = ImGui::IsItemDeactivatedAfterEdit();
  }
  if ((chose && before != how_) || written) comparison_->set_alignment(alignment_name());
  if (result_->whole && !result_->trouble.empty()) {
    text("Invalid filter: " + result_->trouble, theme().bad, ui().fonts.small);
    return gap(8);
  }
  for (std::size_t i = 0; result_->whole && i < result_->aligned.size(); ++i)
    if (!result_->aligned[i] && result_->runs[i]->recording)
      text(result_->runs[i]->name + " has no such event, so it is aligned by its start.",
           theme().warn, ui().fonts.small);
  gap(8);
}

// The axis is the baseline's time; other runs are shifted so that their events line up with the
// baseline's.
void ComparePage::build_plot_input() {
  const RunComparison& comparison = *result_;
  if (baseline_ >= comparison.runs.size() || comparison.baseline != baseline_ ||
      !comparison.runs[baseline_]->recording)
    return;
  const auto& base = *comparison.runs[baseline_];
  const bool anew = !laid_ || laid_->baseline != baseline_;
  if (anew) laid_ = std::make_unique<PlotInput>();
  laid_->baseline = baseline_;
  laid_->lab = lab_of(base.recording->header());
  laid_->overlays.clear();
  laid_->end = base.line->end();
  const core::Time zero = comparison.aligned[baseline_].value_or(core::kStart);
  laid_->plots.hues = {baseline_};
  for (std::size_t i = 0; i < comparison.runs.size(); ++i) {
    if (i == baseline_ || !comparison.runs[i]->line) continue;
    laid_->overlays.push_back({comparison.runs[i]->line.get(),
                               run_label(i, comparison.runs[i]->name),
                               zero - comparison.aligned[i].value_or(zero),
                               {}});
    laid_->plots.hues.push_back(i);
  }
  laid_->branches = {{run_label(baseline_, base.name), {}, false}};
  laid_->status.now = laid_->end;
  laid_->status.events = base.recording->size();
  laid_->at = zero;
  laid_->moment = base.line->snapshot_at(laid_->at);
  if (!anew) return;  // Keep the user's zoom.
  laid_->selection.follow = false;
  laid_->selection.from = core::kStart;
  laid_->selection.to = std::max(laid_->end, core::kStart + std::chrono::milliseconds(100));
}

void ComparePage::draw_plots(ActionQueue& actions) {
  draw_alignment_picker();
  if (!laid_ || !result_->whole || !result_->runs[baseline_]->recording)
    return empty(result_->whole ? "The baseline cannot be opened. Choose another one."
                                : "The plots appear when all runs have been read.");
  PlotInput& laid = *laid_;
  // Keep the old baseline while the new one is computed.
  const auto& base = *result_->runs[laid.baseline];
  const RunView view{laid.lab,
                     *base.recording,
                     *base.line,
                     laid.status,
                     laid.moment,
                     laid.at,
                     laid.end,
                     false,
                     false,
                     1,
                     base.recording->header().world == "loopback",
                     base.recording->header().seed,
                     false,
                     false,
                     true,
                     laid.branches,
                     0,
                     laid.overlays,
                     1};
  ActionQueue of_plots;
  ImGui::BeginChild("laid over each other");  // Plots fill their whole region.
  laid.plots.draw(view, laid.selection, of_plots);
  ImGui::EndChild();
  // Seeks apply here, not to the run on the workbench.
  for (auto& action : of_plots.take()) {
    if (const auto* seek = std::get_if<Seek>(&action)) {
      laid.at = std::clamp(seek->to, core::kStart, laid.end);
      laid.moment = base.line->snapshot_at(laid.at);
    } else if (std::holds_alternative<FitTime>(action)) {
      laid.selection.from = core::kStart;
      laid.selection.to = laid.end;
    } else if (std::holds_alternative<CopyText>(action) ||
               std::holds_alternative<ShowToast>(action)) {
      actions.enqueue(std::move(action));
    }
  }
}

}  // namespace window
