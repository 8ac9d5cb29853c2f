// Shows whether the promises hold: each node kind's invariants, and the guarantees for client
// operations.
#pragma once
#include <bitset>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "app/window/panels/check_job.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/ui_context.h"

namespace window {

// The state of one node kind's invariants, of a business rule or of a hazard, at a given time.
struct InvariantRow {
  // later: breaks after the current time.
  enum class State : std::uint8_t { holds, broken, later, not_judged } state{};
  std::string kind, groups;  // "raft", "servers"
  std::size_t nodes = 0;
  core::Time at{};                    // When it broke.
  std::size_t row = timeline::kNone;  // The event that broke it.
  std::string title, meaning;  // The second is shown while it holds, or why it is not judged.
  bool is_alert = false;       // It broke no guarantee, or not for certain.
  std::string node, reason;    // Where and why.
};
std::vector<InvariantRow> invariant_rows(const RunView& view);  // Rules and hazards first.

struct ChecksPanel {
  void draw(const RunView& view, Selection& selection, ActionQueue& actions);
  // Advances the checks. Call every frame, even while the panel is hidden, because its tab shows
  // the result.
  void poll_checks(const RunView& view);
  // The mark next to the tab's name: a tick if everything was checked and holds, a cross after a
  // violation, otherwise a ring.
  void draw_tab_status_icon(const RunView& view, ImVec2 center) const;
  Color tab_status_color(const RunView& view) const;
  // True while a check is running, so another frame is needed soon.
  bool busy() const { return task_ != nullptr || wanted_; }

 private:
  void begin(const RunView& view);
  void preselect_guarantees(const RunView& view, std::size_t until);
  void draw_invariants(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_invariant_row(const RunView& view, const InvariantRow& promise, Selection& selection,
                          ActionQueue& actions);
  void draw_diagnosis_tools(const RunView& view, ActionQueue& actions);
  void draw_client_guarantees(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_guarantee_choices(const RunView& view);
  void draw_checked_count(const RunView& view) const;
  void draw_check_progress(const RunView& view);
  void draw_result(const RunView& view, const CheckResult& finding, Selection& selection,
                   ActionQueue& actions);
  void draw_operation(const RunView& view, const CheckResult& finding,
                      const CheckResult::Operation& operation, Selection& selection,
                      ActionQueue& actions);
  // Whether it was checked up to the present, or is being kept up to date.
  bool is_result_current(const RunView& view, const CheckResult* finding) const;
  void merge_results(std::vector<CheckResult> findings, core::Time now);
  const CheckResult* result_for(check::Promise promise) const;

  OperationLog log_;
  std::uint64_t line_ = 0;  // The timeline that the log was read from; 0: none.
  std::unique_ptr<CheckTask> task_;
  std::vector<CheckResult> findings_;
  std::bitset<names(check::Promise{}).size()> open_calls_{1};  // Linearizable.
  bool keep_chosen_ = false;                                   // The user has changed `keep_`.
  bool chosen_ = false;       // The user has changed `open_calls_`.
  bool preselected_ = false;  // From this run's first operation.
  bool all_offered_ = false;
  std::size_t window_ = 1;  // Index into kWindows in checks.cc.
  bool wanted_ = false, keep_ = false;
  double judged_at_ = 0;  // UI clock time; limits checks to a few per second.
};

}  // namespace window
