// Runs transactions by hand, side by side. Each row is a point in time, and each card is a step
// that can be dragged to another row. Locks, waits, reads and aborts appear as they happen. The
// left side lists the known anomalies and the isolation levels that allow them. The desk fills the
// workbench while open and needs no run: after each change, a simulated database re-runs the steps
// (labs/analysis/desk).
#pragma once
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "app/window/shell/view.h"
#include "imgui.h"
#include "labs/analysis/check/isolation/anomaly_graph.h"
#include "labs/analysis/desk/anomalies.h"

namespace window {

class TransactionDesk {
 public:
  // Restores the last state; starts with write skew the first time.
  void open();
  void close() { open_ = false; }
  bool is_open() const { return open_; }
  bool busy() const { return open_ && (playing_ || cells_.size() < desk::anomalies().size()); }

  // Draws in the top bar, after the place tabs.
  void draw_header(ActionQueue& actions);
  void draw();

  const desk::Script& script() const { return script_; }
  const desk::ScriptResult& result() const { return result_; }

 private:
  // The cards' positions on the screen.
  struct Grid {
    ImVec2 at;
    float row = 0, column = 0, gutter = 0;
    ImVec2 card_position(std::size_t who, std::size_t step) const;
    ImVec2 card_size() const;
  };

  void load_anomaly(std::size_t anomaly);
  void restore_own_script();
  void rerun_if_changed();
  void find_anomalies();
  void advance_playback();
  void draw_anomaly_table();  // anomalies.cc
  void draw_anomaly_row(std::size_t i, const std::array<float, desk::kLevels.size()>& columns);
  void draw_script();  // desk.cc
  void draw_playback_controls();
  void draw_conclusion();
  void draw_transaction_names(const Grid& grid);  // steps.cc
  void draw_steps(const Grid& grid);
  void draw_step(const Grid& grid, std::size_t i);
  void draw_lock_wait(const Grid& grid, std::size_t i);
  void draw_step_editor(const Grid& grid, std::size_t i);
  void draw_step_input_fields(const Grid& grid);
  void move_step(const Grid& grid, std::size_t i);
  void remove_step(std::size_t i);
  void draw_database();  // database.cc

  bool open_ = false, playing_ = false;
  std::optional<desk::Script> own_script_;  // Set aside while an example is shown.
  desk::Script script_;
  std::size_t columns_ = 2;             // Number of transaction columns.
  std::size_t level_ = 2;               // Of desk::kLevels.
  std::optional<std::size_t> anomaly_;  // Set while the script is this anomaly's, unedited.
  std::size_t moment_ = 0;              // Number of steps executed.
  double next_at_ = 0;                  // UI clock time of the next step while playing.
  // One row per anomaly computed so far; each frame adds one.
  std::vector<std::array<desk::AnomalyOutcome, desk::kLevels.size()>> cells_;

  // Results of the executed steps.
  std::string ran_;  // Cache key: the steps and the level.
  desk::ScriptResult result_;
  std::vector<isolation::AnomalyGraph> found_;  // Anomalies found by the checker.
  std::string error_;                           // Why the steps cannot run.

  std::optional<std::size_t> edited_, dragged_;
  std::string edit_;
  bool edit_begins_ = false;
  // The text being typed for each transaction.
  std::array<std::string, desk::kMaxTransactions> added_;
  std::array<std::string, desk::kMaxTransactions> refused_;
};

}  // namespace window
