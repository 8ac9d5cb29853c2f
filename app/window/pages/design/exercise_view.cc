#include "app/window/pages/design/exercise_view.h"

#include "app/window/pages/design/advice_view.h"
#include "app/window/pages/design/figures.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"

namespace window {
namespace {

std::size_t path_length() {
  return std::ranges::max_element(advice::exercises(), {}, &advice::Exercise::step)->step;
}

// The price of the nodes in the cheapest solution, or 0 while their families are not built.
double benchmark_of(const advice::Exercise& exercise) {
  std::vector<double> prices;
  try {
    for (const advice::Exercise::Solution& solution : exercise.solutions)
      prices.push_back(price_of_draft(draft_of_design(
          "", review::with_block(exercise.text, review::kSystemBlock, solution.system))));
  } catch (const guide::BadLab&) {
    return 0;
  }
  return std::ranges::min(prices);
}

}  // namespace

// For a design that has passed.
void ExerciseView::draw_lesson(const advice::Exercise& exercise, const review::Cost& cost) {
  double& benchmark = benchmarks_[exercise.name];
  if (benchmark == 0) benchmark = benchmark_of(exercise);
  if (benchmark > 0)
    paragraph("Your nodes cost " + review::wording::dollars(cost.nodes) +
              " a month, and those of our cheapest solution " +
              review::wording::dollars(benchmark) + ".");
  if (exercise.step == 0) return;
  paragraph("Our solution: " + exercise.solutions.front().title, theme().text, ui().fonts.strong);
  draw_markdown(exercise.solutions.front().explanation);
}

// With the button for what to do next.
void ExerciseView::draw_result(const advice::Exercise& exercise, DesignFrame& frame) {
  const reports::Reviewed* const reviewed = frame.work.review()->latest();
  const bool is_blank = is_blank_exercise(frame.work);
  const bool passes = reviewed != nullptr && reviewed->score();
  if (passes || (reviewed != nullptr && !is_blank && !reviewed->broken_rule.empty()))
    paragraph(plain_sentence(reports::exercise_result(*reviewed)),
              passes ? theme().good : theme().bad, ui().fonts.strong);
  if (const auto best = frame.work.store().best_score(exercise.name))
    muted_text("Your best: " + review::wording::dollars(*best) + " a month.");
  if (passes) draw_lesson(exercise, *reviewed->report.cost);
  if (!passes) {
    frame.wants_canvas |=
        button(is_blank ? "Draw your design" : "Change it on the canvas", {.primary = true});
  } else if (exercise.step > 0 && exercise.step < path_length()) {
    if (button("Next step", {.primary = true}))
      frame.actions.enqueue(OpenDesign{advice::exercises()[exercise.step].name});
  } else if (button("More exercises", {.primary = true})) {
    frame.actions.enqueue(OpenDesign{});
  }
}

bool is_blank_exercise(const DesignWork& work) {
  const advice::Exercise* const exercise = work.exercise();
  return exercise != nullptr && exercise->step == 0 && work.text() == exercise->text;
}

void ExerciseView::draw_brief(const advice::Exercise& exercise) {
  const std::string step =
      "step " + std::to_string(exercise.step) + " of " + std::to_string(path_length());
  paragraph(exercise.step == 0 ? "Design exercise" : std::string(kPathTitle) + ", " + step,
            theme().muted, ui().fonts.small);
  draw_markdown(exercise.brief, theme().text);
}

void ExerciseView::draw_hint_button(const advice::Exercise& exercise) {
  if (button("Hint", {.selected = hinted_ == &exercise}))
    hinted_ = hinted_ == &exercise ? nullptr : &exercise;
}

void ExerciseView::draw_hint(const advice::Exercise& exercise, ActionQueue& actions) const {
  if (hinted_ != &exercise) return;
  draw_markdown(exercise.hint);
  draw_lab_links(exercise.labs, actions);
}

void ExerciseView::draw(const advice::Exercise& exercise, DesignFrame& frame) {
  const Card card({.padding = 18});
  draw_brief(exercise);
  if (exercise.step > 1 && frame.work.text() == exercise.text)
    paragraph(
        "This step begins with our design, which may differ from yours. Yours is kept in step " +
        std::to_string(exercise.step - 1) + ".");
  draw_result(exercise, frame);
  same_line_if_room(button_width("Hint"));
  draw_hint_button(exercise);
  same_line_if_room(button_width("Show solutions"));
  if (button("Show solutions", {.selected = solved_ == &exercise}))
    solved_ = solved_ == &exercise ? nullptr : &exercise;
  if (frame.work.text() != exercise.text) {
    same_line_if_room(button_width("Start over"));
    if (button("Start over", {}, "Undo brings your design back"))
      frame.later([text = exercise.text](DesignWork& work) { work.change(text); });
  }
  draw_hint(exercise, frame.actions);
  if (solved_ == &exercise) draw_solutions(exercise, frame);
}

void ExerciseView::draw_solutions(const advice::Exercise& exercise, DesignFrame& frame) {
  sketches_.resize(exercise.solutions.size());
  for (std::size_t i = 0; i < sketches_.size(); ++i) {
    const advice::Exercise::Solution& solution = exercise.solutions[i];
    const DesignWork::Alternative design{
        solution.title, review::with_block(exercise.text, review::kSystemBlock, solution.system)};
    ImGui::PushID(static_cast<int>(i));
    draw_report_heading(solution.title);
    draw_markdown(solution.explanation);
    sketches_[i].draw(design.text);
    if (button("Review this solution", {},
               "As a copy. It earns no score, and your design is kept.")) {
      frame.later([design](DesignWork& work) { work.open_copy(design.text); });
      solved_ = nullptr;
    }
    same_line_if_room(button_width("Compare with mine"));
    if (button("Compare with mine", {.enabled = !is_blank_exercise(frame.work)}))
      frame.later([design](DesignWork& work) { work.compare_with(design); });
    ImGui::PopID();
  }
}

}  // namespace window
