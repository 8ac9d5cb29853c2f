// An exercise's brief, hint, result and solutions: above its review, and beside the canvas.
#pragma once
#include "app/window/pages/design/design_frame.h"
#include "app/window/pages/design/system_sketch.h"

namespace window {

inline constexpr std::string_view kPathTitle = "From one server to a planet";

class ExerciseView {
 public:
  void draw(const advice::Exercise& exercise, DesignFrame& frame);
  void draw_brief(const advice::Exercise& exercise);
  void draw_hint_button(const advice::Exercise& exercise);
  void draw_hint(const advice::Exercise& exercise, ActionQueue& actions) const;

 private:
  void draw_lesson(const advice::Exercise& exercise, const review::Cost& cost);
  void draw_result(const advice::Exercise& exercise, DesignFrame& frame);
  void draw_solutions(const advice::Exercise& exercise, DesignFrame& frame);

  // The exercise whose hint is shown, and the one whose solutions are.
  const advice::Exercise *hinted_ = nullptr, *solved_ = nullptr;
  std::vector<SystemSketch> sketches_;        // By solution.
  std::map<std::string, double> benchmarks_;  // By exercise.
};

// It is an interview question, and nothing has been drawn yet.
bool is_blank_exercise(const DesignWork& work);

}  // namespace window
