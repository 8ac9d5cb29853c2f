// The Design page: requirements on the left, and on the right the review of the open design, a
// comparison, suggested designs, or ways to begin.
#pragma once
#include "app/window/pages/design/advice_view.h"
#include "app/window/pages/design/exercise_view.h"
#include "app/window/pages/design/file_dialog.h"
#include "app/window/pages/design/requirements_form.h"
#include "app/window/pages/design/start_view.h"

namespace window {

class DesignPage {
 public:
  DesignPage(const std::string& folder, std::function<void()> wake, ActionQueue& actions)
      : work(folder, wake, actions), actions_(actions), files_(std::move(wake)) {}

  void draw_header();  // In the top bar, after the place tabs.
  void draw();
  // Beside the canvas: what the draft must do, and what its last review has missed.
  void draw_brief(const Draft& draft);

  DesignWork work;
  std::function<void()> on_edit;  // The open design is wanted on the canvas.
  std::string build_note;         // Set while a task waits for mechanisms to be built.

 private:
  void draw_compare_menu();
  void draw_form(bool is_narrow, DesignFrame& frame);
  void draw_main(DesignFrame& frame);
  void reset_on_new_view();

  ActionQueue& actions_;
  RequirementsForm form_;
  StartView start_;
  AdviceView advice_;
  ExerciseView exercise_;
  DesignFileDialog files_;
  std::vector<DesignWork::Alternative> alternatives_;  // While their menu is open.
  std::string view_;                                   // What was shown in the previous frame.
  bool unfolds_form_ = true;                           // In a narrow window.
  bool unfolds_brief_ = true;
};

}  // namespace window
