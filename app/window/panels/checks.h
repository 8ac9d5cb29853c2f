// Shows whether the promises hold: each node kind's invariants, and the guarantees for client operations.
#pragma once
#include <bitset>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "app/window/panels/check_job.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/look.h"

namespace window {

// The state of one node kind's invariants at a given time.
struct Promise {
  enum class State : std::uint8_t { holds, broken, later, not_judged } state{};  // later: breaks after the current time.
  std::string kind, groups;                                                      // "raft", "servers"
  std::size_t nodes = 0;
  core::Time at{};                    // When it broke.
  std::size_t row = timeline::kNone;  // The event that broke it.
  std::string node, reason;           // Where and why.
};
std::vector<Promise> promise_rows(const View& view);

struct Checks {
  void draw(const View& view, Selection& selection, ActionQueue& actions);
  // Advances the checks. Call every frame, even while the panel is hidden, because its tab shows the result.
  void tend(const View& view);
  // The mark next to the tab's name: a tick if everything was checked and holds, a cross after a violation, otherwise a ring.
  void draw_state(const View& view, ImVec2 centre) const;
  Colour state_colour(const View& view) const;
  // True while a check is running, so another frame is needed soon.
  bool busy() const { return task_ != nullptr || wanted_; }

 private:
  void begin(const View& view);
  void preselect(const View& view, std::size_t until);
  void draw_promises(const View& view, Selection& selection, ActionQueue& actions);
  void draw_promise(const View& view, const Promise& promise, Selection& selection, ActionQueue& actions);
  void draw_asking(const View& view, ActionQueue& actions);
  void draw_reads(const View& view, Selection& selection, ActionQueue& actions);
  void draw_asked(const View& view);
  void draw_judged(const View& view) const;
  void draw_search(const View& view);
  void draw_finding(const View& view, const Finding& finding, Selection& selection, ActionQueue& actions);
  void draw_operation(const View& view, const Finding& finding, const Finding::Operation& operation, Selection& selection,
                      ActionQueue& actions);
  // Whether it was checked up to the present, or is being kept up to date.
  bool is_kept(const View& view, const Finding* finding) const;
  void take(std::vector<Finding> findings, core::Time now);
  const Finding* finding_of(check::Promise promise) const;

  OperationLog log_;
  std::uint64_t line_ = 0;  // The timeline that the log was read from; 0: none.
  std::unique_ptr<CheckTask> task_;
  std::vector<Finding> findings_;
  std::bitset<names(check::Promise{}).size()> asked_{1};  // Linearizable.
  bool keep_chosen_ = false;                              // The user has changed `keep_`.
  bool chosen_ = false;                                   // The user has changed `asked_`.
  bool preselected_ = false;                              // From this run's first operation.
  bool all_offered_ = false;
  std::size_t window_ = 1;  // Index into kWindows in checks.cc.
  bool wanted_ = false, keep_ = false;
  double judged_at_ = 0;  // UI clock time; limits checks to a few per second.
};

}  // namespace window
