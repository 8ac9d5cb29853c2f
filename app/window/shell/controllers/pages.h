// The pages (Labs, Workbench, Design and Runs), the editors and reports that can cover them, and
// navigation between them.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "app/window/pages/canvas/canvas.h"
#include "app/window/pages/compare_page.h"
#include "app/window/pages/gallery/gallery.h"
#include "app/window/pages/runs_page.h"
#include "app/window/pages/sweep_page.h"
#include "app/window/shell/controllers/current_run.h"
#include "app/window/shell/controllers/lab_list.h"
#include "app/window/shell/controllers/progress_tracker.h"
#include "app/window/shell/open_file.h"

namespace window {

class DesignPage;
class TransactionDesk;

class Pages {
 public:
  Pages(const ShellContext& context, CurrentRun& run, LabList& labs,
        const ProgressTracker& progress);
  ~Pages();

  // Finds the drafts and the crash report of earlier sessions. Call once the preferences are
  // loaded.
  void load_saved_state();

  Page current() const { return page_; }
  void poll();
  bool busy() const;
  bool is_reviewing() const;
  bool editor_in_front() const;  // The canvas or the desk covers the workbench.

  void go_to(Page page);
  void show_run();  // Closes the editors and goes to the workbench.
  void show_desk();
  void show_new_system();
  void edit_system();                         // Of the current run.
  void show_design(const std::string& name);  // See OpenDesign.
  // Above the current run: which figure it is behind, and the way back.
  void show_evidence_bar(const review::Evidence& run, Page origin);
  void show_sweep(const SweepFolder& sweep);
  void compare_current_run();
  void toggle_earlier_run(const std::string& path);
  void compare_files(const std::vector<std::string>& paths);
  void show_comparison(std::vector<library::Comparison::RunSource> runs,
                       ComparePage::Align alignment);
  void close_comparison() { compare_.close(); }
  bool comparison_open() const { return compare_.is_open(); }
  // Closes the comparison or sweep that is on screen and returns its name; null if there is none.
  const char* close_comparison_or_sweep();
  void dismiss_crash_report();

  void draw_top_bar();
  void draw_page(bool opening_file, float bottom_margin);
  void draw_workbench();  // Needs an open run.

  Gallery gallery;
  SystemCanvas canvas;
  const std::unique_ptr<DesignPage> design;

 private:
  // The run that a change of the system has replaced, or else the latest other one of the lab.
  std::optional<library::Comparison::RunSource> previous_run() const;
  struct EvidenceBar {
    std::string caption;
    Page origin;
  };

  void edit_design();
  void connect_design_and_canvas();
  void review_draft();
  void take_over_canvas_edits();
  void draw_evidence_bar();
  void draw_canvas();
  StartupNotices startup_notices(bool opening_file) const;

  const ShellContext context_;
  CurrentRun& run_;
  LabList& labs_;
  const ProgressTracker& progress_;
  Page page_ = Page::labs;
  RunsPage runs_page_;
  std::unique_ptr<TransactionDesk> desk_;
  ComparePage compare_;
  SweepPage sweep_page_;
  std::optional<EvidenceBar> evidence_;
  std::string crash_report_;  // Empty if there is none, or if it was dismissed.
};

}  // namespace window
