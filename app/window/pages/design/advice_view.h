// The answer to "Suggest a design": candidates to choose from, or the requirements that conflict.
#pragma once
#include "app/window/pages/design/design_frame.h"
#include "app/window/pages/design/system_sketch.h"

namespace window {

class AdviceView {
 public:
  void draw(DesignFrame& frame);

 private:
  const advice::Candidate& chosen_candidate(const advice::Advice& answer);
  void draw_tiles(const advice::Advice& answer);
  void draw_candidate(const advice::Candidate& candidate, DesignFrame& frame);

  std::string chosen_;  // A title, since the order changes. Otherwise the best is shown.
  SystemSketch sketch_;
};

void draw_lab_links(const std::vector<std::string>& labs, ActionQueue& actions);

}  // namespace window
