// The Runs page: search, name, annotate, tag, delete, open, export and compare recorded runs.
#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/library/comparison.h"
#include "app/library/library.h"
#include "app/window/pages/overview_view.h"
#include "app/window/pages/runs_table_model.h"
#include "app/window/shell/view.h"
#include "imgui.h"

namespace window {

struct RunsPage {
  // The library's status.
  struct LibraryStatus {
    std::string trouble;  // Why nothing is saved.
    std::optional<library::Library::JobStatus> work;
    std::uint64_t unnamed_limit = 0;  // Maximum bytes for unnamed runs; 0: no limit.
    std::function<void()> wake{};     // Requests a frame.
  };
  bool busy() const { return reading_ && reading_->job_status(); }
  void draw(const std::vector<library::RunEntry>& runs, ActionQueue& actions) {
    draw(runs, LibraryStatus{}, actions);
  }
  void draw(const std::vector<library::RunEntry>& runs, const LibraryStatus& state,
            ActionQueue& actions);

 private:
  struct CellEdit {  // A cell being edited.
    std::string path;
    RunColumn column{};
    std::string text;
    bool fresh = true;  // It gets keyboard focus in the next frame.
  };
  void draw_header(const std::vector<library::RunEntry>& runs, ActionQueue& actions);
  void draw_overview(const std::vector<library::RunEntry>& runs, const LibraryStatus& state,
                     float height, ActionQueue& actions);
  void draw_column_titles(const std::vector<PlacedColumn>& columns);
  void draw_rows(const std::vector<library::RunEntry>& runs,
                 const std::vector<PlacedColumn>& columns, ActionQueue& actions);
  void draw_row(const library::RunEntry& run, const std::vector<PlacedColumn>& columns, ImVec2 at,
                float width, ActionQueue& actions);
  bool handle_checkbox(const library::RunEntry& run, ImVec2 at);
  void draw_checkbox(const library::RunEntry& run, ImVec2 at, bool hovered);
  void draw_cell(const library::RunEntry& run, const PlacedColumn& column, ImVec2 at, bool hovered);
  bool draw_cell_editor(const library::RunEntry& run, const PlacedColumn& column, ImVec2 at,
                        ActionQueue& actions);
  void draw_menu(const library::RunEntry& run, ActionQueue& actions);
  void draw_footer(const std::vector<library::RunEntry>& runs, const LibraryStatus& state,
                   ActionQueue& actions);
  static void draw_unnamed_runs_disk_usage(const std::vector<library::RunEntry>& runs,
                                           std::uint64_t limit, ActionQueue& actions);
  void handle_keys(const std::vector<library::RunEntry>& runs, ActionQueue& actions);
  void begin_edit(const library::RunEntry& run, RunColumn column);
  void delete_runs(std::vector<std::string> paths, ActionQueue& actions);
  std::vector<std::string> restorable_paths(const std::vector<library::RunEntry>& runs) const;
  void restore_runs(std::vector<std::string> paths, ActionQueue& actions);
  std::vector<std::string> checked_paths(const std::vector<library::RunEntry>& runs) const;

  std::string search_;
  RunColumn sort_ = RunColumn::when;
  bool descending_ = true, scroll_ = false;
  std::string current_;  // The path of the row that keyboard shortcuts apply to.
  std::set<std::string> checked_;
  std::optional<CellEdit> editing_;
  std::vector<std::string> deleted_;  // The runs that `Undo` restores.
  double deleted_at_ = 0;             // When they were deleted.
  std::vector<std::size_t> rows_;     // This frame's rows, in display order.
  // The overview of the highlighted run, its file with the size that it had, and what reads it.
  std::optional<OverviewView> overview_;
  std::pair<std::string, std::uint64_t> summarized_;
  std::unique_ptr<library::Comparison> reading_;
};

}  // namespace window
