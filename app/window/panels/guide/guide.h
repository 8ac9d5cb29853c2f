// The lab panel: scrolling text, with the step's task pinned below it. It shows one of a step's four phases at a time.
#pragma once
#include <functional>
#include <memory>

#include "app/library/library.h"
#include "app/window/panels/guide/best.h"
#include "app/window/panels/guide/page.h"
#include "app/window/shell/view.h"
#include "imgui.h"

namespace window {

struct Guide {
  // Fills the rest of the current region. `below` draws additional scrollable content under the text.
  void draw(const View& view, const library::LabProgress& progress, Selection& selection, ActionQueue& actions,
            const std::function<void()>& below = {});
  Veil veil(const View& view, const library::LabProgress& progress) const;

 private:
  // challenge.cc
  void draw_challenge(const View& view, const library::LabProgress& progress, ActionQueue& actions,
                      const std::function<void()>& below);
  void draw_rules(const View& view, const guide::Challenge& challenge, const library::LabProgress& progress);
  void draw_try(const View& view, const guide::Challenge& challenge, ActionQueue& actions);
  void draw_bugs(const View& view, const guide::Challenge& challenge, ActionQueue& actions);
  void draw_challenges(const View& view, const library::LabProgress& progress, ActionQueue& actions);
  // guide.cc
  // Begins a region with the panel's margins that scrolls when necessary.
  static void begin_part(const char* id, ImVec2 at, ImVec2 size, ImVec2 margin);
  void draw_text(const GuidePage& page, const View& view, const library::LabProgress& progress, Selection& selection,
                 ActionQueue& actions);
  void draw_head(const GuidePage& page, const View& view);
  void draw_steps(const GuidePage& page, const View& view);
  void draw_intro(const View& view);
  void draw_step(const GuidePage& page, const View& view, Selection& selection, ActionQueue& actions);
  void draw_step_moments(const GuidePage& page, const View& view, Selection& selection, ActionQueue& actions);
  void draw_ending(const GuidePage& page, const View& view, const library::LabProgress& progress, ActionQueue& actions);
  // Defined in task.cc
  void draw_task(const GuidePage& page, const View& view, ActionQueue& actions);
  void draw_start(const View& view);
  void draw_next_lab(const View& view, ActionQueue& actions);
  void draw_step_goals(const GuidePage& page);
  void draw_question(const GuidePage& page, const GuidePage::Question& question, const View& view, ActionQueue& actions);
  void draw_goals(const std::vector<GuidePage::Goal>& goals, std::string_view title = "Done when", bool topics_only = false);
  void draw_help(const GuidePage& page, ActionQueue& actions);
  void draw_watching(const GuidePage& page, const View& view, ActionQueue& actions);
  void draw_next(const GuidePage& page, const View& view, ActionQueue& actions);
  void draw_ways_back(const GuidePage& page, const View& view, ActionQueue& actions);
  void draw_other_step(const GuidePage& page, const View& view, ActionQueue& actions);
  void draw_remarks(const GuidePage& page, const View& view);

  GuideMemory memory_in(const View& view) const;
  void hold_time(const GuidePage& page, bool entered, const View& view, const library::LabProgress& progress,
                 ActionQueue& actions);
  void draw_numbers(const View& view);

  GuideMemory memory_;
  std::unique_ptr<library::BackgroundTask<std::vector<RunNumber>>> best_;  // Set once all steps are done.
  std::optional<std::size_t> picked_;                                      // The choice that is not locked in yet.
  std::size_t sure_ = 1;                                                   // The user's confidence in it.
  bool commands_shown_ = false;
  float text_below_ = 0;                  // How far the step's text reached below its room in the previous frame.
  bool read_on_ = false;                  // Scroll towards its end in this frame.
  bool held_ = false;                     // The run was paused for this step's prediction.
  bool task_again_ = false;               // Show the task again during the watch phase.
  std::optional<std::size_t> last_step_;  // The active step in the previous frame.
  std::optional<std::pair<std::size_t, GuideMoment>> shown_;  // Resets scrolling when the phase changes.

  struct Asked {  // The task's state as set by the user's clicks.
    std::size_t step = 0;
    GuideMoment moment{};
    std::size_t question = 0;
    bool hint = false, commands = false, again = false;
    std::size_t attempt = 0;  // For a challenge: the attempt's state.
    bool intro = false, goals_wait = false;
    bool operator==(const Asked&) const = default;
  };
  Asked asked_of(const GuidePage& page) const;
  float room_for_task(const Asked& now, ImVec2 least, ImVec2 greatest);

  static constexpr int kFramesToSettle = 3;  // New content's height is known only after drawing.
  Asked asked_;
  int settling_ = 0;                     // Frames left after a click in which the task may change height.
  float task_room_ = 0, task_tall_ = 0;  // The drawn height and the content height.
};

// True during a challenge whose answer is a setting, so settings must stay hidden.
bool hides_bug(const View& view);

}  // namespace window
