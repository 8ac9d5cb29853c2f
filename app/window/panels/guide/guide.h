// The lab panel: scrolling text, with the step's task pinned below it. It shows one of a step's
// four phases at a time.
#pragma once
#include <functional>
#include <memory>

#include "app/library/library.h"
#include "app/window/panels/guide/guide_page.h"
#include "app/window/panels/guide/solution_comparison.h"
#include "app/window/shell/view.h"
#include "imgui.h"

namespace window {

struct GuidePanel {
  // Fills the rest of the current region.
  void draw(const RunView& view, const library::LabProgress& progress, Selection& selection,
            ActionQueue& actions);
  SpoilerMask spoiler_mask(const RunView& view, const library::LabProgress& progress) const;

  std::function<void()> draw_controls;  // The step's own, right after its instructions.

 private:
  // challenge.cc
  void draw_challenge(const RunView& view, const library::LabProgress& progress,
                      ActionQueue& actions);
  void draw_rules(const RunView& view, const guide::Challenge& challenge,
                  const library::LabProgress& progress);
  void draw_attempt(const RunView& view, const guide::Challenge& challenge, ActionQueue& actions);
  void draw_bug_choices(const RunView& view, const guide::Challenge& challenge,
                        ActionQueue& actions);
  void draw_challenges(const RunView& view, const library::LabProgress& progress,
                       ActionQueue& actions);
  // incident.cc
  void draw_incident(const RunView& view, const guide::Challenge& challenge,
                     const library::LabProgress& progress, ActionQueue& actions);
  // guide.cc
  // Begins a region with the panel's margins that scrolls when necessary.
  static void begin_section(const char* id, ImVec2 at, ImVec2 size, ImVec2 margin);
  void draw_text(const GuidePage& page, const RunView& view, const library::LabProgress& progress,
                 Selection& selection, ActionQueue& actions);
  void draw_header(const GuidePage& page, const RunView& view);
  void draw_step_dots(const GuidePage& page, const RunView& view);
  void draw_intro(const RunView& view);
  void draw_step(const GuidePage& page, const RunView& view, Selection& selection,
                 ActionQueue& actions);
  void draw_step_milestones(const GuidePage& page, const RunView& view, Selection& selection,
                            ActionQueue& actions);
  void draw_lab_summary(const GuidePage& page, const RunView& view,
                        const library::LabProgress& progress, ActionQueue& actions);
  // Defined in task.cc
  void draw_task(const GuidePage& page, const RunView& view, ActionQueue& actions);
  void draw_start_button(const RunView& view);
  void draw_next_lab(const RunView& view, ActionQueue& actions);
  void draw_question(const GuidePage& page, const GuidePage::Question& question,
                     const RunView& view, ActionQueue& actions);
  void draw_goals(const std::vector<GuidePage::Goal>& goals, std::string_view title = "Watch for");
  void draw_hint_controls(const GuidePage& page, ActionQueue& actions);
  void draw_watch_phase(const GuidePage& page, const RunView& view, ActionQueue& actions);
  void draw_detour(const GuidePage& page, const RunView& view, ActionQueue& actions);
  void draw_next_button(const GuidePage& page, const RunView& view, ActionQueue& actions);
  void draw_back_links(const GuidePage& page, const RunView& view, ActionQueue& actions);
  void draw_browsed_step_controls(const GuidePage& page, const RunView& view, ActionQueue& actions);
  void draw_step_notices(const GuidePage& page, const RunView& view);

  GuideAnswers answers_for_run(const RunView& view) const;
  void pause_for_prediction(const GuidePage& page, bool entered, const RunView& view,
                            const library::LabProgress& progress, ActionQueue& actions);
  void pause_for_explanation(const GuidePage& page, const RunView& view, Selection& selection,
                             ActionQueue& actions);
  void draw_solution_comparison(const RunView& view);

  GuideAnswers memory_;
  // Set once all steps are done.
  std::unique_ptr<library::BackgroundTask<std::vector<ComparedStatistic>>> best_;
  std::optional<std::size_t> picked_;  // The choice that is not locked in yet.
  std::size_t sure_ = 1;               // The user's confidence in it.
  bool commands_shown_ = false;
  float text_below_ = 0;  // How far the step's text reached below its room in the previous frame.
  bool read_on_ = false;  // Scroll towards its end in this frame.
  bool paused_for_prediction_ = false;  // The run was paused for this step's prediction.
  bool task_again_ = false;             // Show the task again during the watch phase.
  bool plays_freely_ = false;           // In this step, after a detour.
  struct Explaining {
    std::size_t commands = 0;  // How many the user had given.
    core::Duration span{};     // What the plots showed before the step was framed.
    bool paused = false;
  };
  std::optional<Explaining> explaining_;  // Set once the step is done and framed.
  std::optional<std::size_t> last_step_;  // The active step in the previous frame.
  // Resets scrolling when the phase changes.
  std::optional<std::pair<std::size_t, GuidePhase>> shown_;

  struct TaskState {  // The task's state as set by the user's clicks.
    std::size_t step = 0;
    GuidePhase moment{};
    std::size_t question = 0;
    bool hint = false, commands = false, again = false;
    std::size_t attempt = 0;  // For a challenge: the attempt's state.
    bool intro = false, goals_wait = false, detour = false;
    bool operator==(const TaskState&) const = default;
  };
  TaskState task_state(const GuidePage& page) const;
  float task_height(const TaskState& now, ImVec2 least, ImVec2 greatest);
  void guard_resting_mouse();

  static constexpr int kFramesToSettle = 3;  // New content's height is known only after drawing.
  TaskState task_state_;
  // Where the mouse was when the task last changed, until it moves, and when that was.
  std::optional<ImVec2> resting_at_;
  double changed_at_ = 0;
  int settling_ = 0;  // Frames left after a click in which the task may change height.
  float task_room_ = 0, task_tall_ = 0;  // The drawn height and the content height.
};

// Null unless the run is an attempt at one.
const guide::Challenge* current_challenge(const RunView& view);
// The user's best score, or the number of attempts if the challenge was never won.
std::string format_best_score(const guide::Challenge& challenge,
                              const library::LabProgress& progress);
// True during a challenge whose answer is a setting, so settings must stay hidden.
bool challenge_hides_settings(const RunView& view);

}  // namespace window
