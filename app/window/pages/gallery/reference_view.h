// A mechanism's reference page. Its experiments run in the background while it is read.
#pragma once
#include "app/library/background_task.h"
#include "app/window/shell/ui_action.h"
#include "labs/analysis/reference/experiment.h"
#include "labs/analysis/reference/facts.h"

namespace window {

class ReferenceView {
 public:
  // The families that the page needs must be built.
  explicit ReferenceView(const reference::Page& page);

  void draw(ActionQueue& actions);
  bool busy() const { return !shows_results_; }

 private:
  void draw_status() const;
  void draw_section(const reference::SectionInfo& info, ActionQueue& actions);

  const reference::Page& page_;
  const std::vector<reference::Fact> facts_;
  library::BackgroundTask<std::vector<reference::Result>> results_;
  bool shows_results_ = false;
};

// A tile for each page.
void draw_reference_index(ActionQueue& actions);

}  // namespace window
