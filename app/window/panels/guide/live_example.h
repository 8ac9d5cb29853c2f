// A term's live example: the step of its lab that is most about it, played once on a small stage.
// It is a run of its own, in memory, so the user's lab stays as it is.
#pragma once
#include <memory>

#include "app/window/panels/topology/topology.h"
#include "app/window/shell/player.h"
#include "labs/guide/glossary.h"

namespace window {

// The step whose title and text mention the term most; without any mention, the first with
// something to do.
std::size_t best_step_for_term(const guide::Lab& lab, const guide::Term& term);
// False if it has too many nodes for a small stage.
bool usable_as_example(const guide::Lab& lab);

class LiveExample {
 public:
  // `closer` must outlive the example.
  LiveExample(guide::Lab lab, std::size_t step, BackgroundCloser& closer);
  // Advances by `seconds` of real time, and draws at the full width of the current region.
  void draw(double seconds);
  bool busy() const { return phase_ != Phase::over; }

 private:
  enum class Phase : std::uint8_t { before, running, after, over };
  void start();
  void advance(double seconds);
  void apply_run_action(const RunAction& action);
  void draw_caption(const RunView& view);

  guide::Lab lab_;
  std::size_t step_;
  BackgroundCloser& closer_;
  std::unique_ptr<Player> player_;
  Topology topology_;
  Selection selection_;
  Phase phase_{};
  double shown_ = 0;  // Seconds of real time in this phase.
};

}  // namespace window
