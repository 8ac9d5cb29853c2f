// The guide's content as plain data, folded from the lab, the session's progress and the user's
// answers. No drawing here.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "app/library/library.h"
#include "labs/engine/session/session.h"

namespace window {

// What the user has done in the guide during this session.
struct GuideAnswers {
  static constexpr std::size_t kSkipped = static_cast<std::size_t>(-1);
  // (step, question) -> ..
  using PerQuestion = std::map<std::pair<std::size_t, std::size_t>, std::size_t>;
  PerQuestion answers;                 // The choice that was locked in, or kSkipped.
  PerQuestion sure;                    // The user's confidence in it.
  std::set<std::size_t> hints;         // Steps whose hint was opened.
  std::optional<std::size_t> reading;  // A step being re-read; empty: the current one.
  std::uint64_t seed = 0;              // The run's seed, used to shuffle the choices.
  bool started = false;  // The run has left its start, where it waits for the first prediction.
  bool intro_read = false;
};

// A step's phases, shown one at a time.
enum class GuidePhase : std::uint8_t { predict, act, watch, explain };
constexpr std::array<std::string_view, 4> names(GuidePhase) {
  return {"Predict", "Act", "Watch", "Explain"};
}
constexpr std::array<std::string_view, 3> kSureWords{"a guess", "fairly", "certain"};

struct GuidePage {
  enum class StepDotState : std::uint8_t { done, present, rest };
  struct Question {
    std::size_t index = 0;
    const guide::Question* ask = nullptr;
    std::vector<std::size_t> order;  // Display order of the choices.
    bool answered = false, skipped = false;
    std::size_t choice = 0, sure = 0;  // When answered.
    bool right = false;
  };
  struct Goal {
    enum class State : std::uint8_t { waits, holding, done } state{};
    std::string words;
    std::vector<std::string> conditions;  // As written in the lab file.
    std::string progress;                 // `10 of 12`, `holding for 1.8 s of 3 s`; may be empty.
    std::optional<double> part;           // Of the way, or of the time for which it must hold.
  };
  struct LabSummary {  // All steps are done.
    std::size_t steps = 0, hints = 0, right = 0, asked = 0;
    struct QuestionRecap {  // A question of the lab, and how it turned out.
      std::size_t step = 0;
      std::string question, happens;
      std::string expected;  // Empty: there was no prediction.
      bool right = false, certain = false;
    };
    std::vector<QuestionRecap> lessons;
  };

  std::string family, title;
  std::size_t number = 0;  // The lab's position in the course; 0: none.
  std::vector<StepDotState> pips;
  std::size_t step = 0;    // The step shown; steps.size(): the end, or a lab without steps.
  bool under_way = false;  // This is the step the session is checking.
  bool past = false;       // A completed step that is being re-read.
  std::string heading;     // The step's title.
  std::string prose;       // The situation; for a lab without steps, its introduction.
  std::string act, watch, explain;
  std::string detour;  // A command that the step under way did not ask for.
  GuidePhase moment{};
  std::array<bool, 4> has{};  // Which phases this step has.
  std::vector<Question> questions;
  bool veiled = false;  // The rest is hidden until a question is answered or skipped.
  bool intro = false;   // The lab's introduction is shown first, on a page of its own.
  // The user went on without predicting, and may have seen the answer: the question counts as
  // skipped.
  bool passed_over = false;
  // A step that is read before it is done. It has a question, so only its situation is shown.
  bool unopened = false;
  // Until the act, since they would tell how the prediction turns out.
  bool goals_wait = false;
  std::vector<Goal> goals;
  bool done = false;  // All goals are met.
  bool over = false, doing = false;
  std::vector<std::string> commands;  // The commands that `Do it for me` runs.
  std::vector<std::string> given;     // Those that were run in this step.
  std::string hint;                   // Empty if there is none or it was not requested.
  bool can_hint = false;
  std::string bug;   // A command from the explanation that enables a known bug, if any.
  std::string next;  // The next step's title; empty at the end.
  std::optional<LabSummary> ending;
  std::string history;  // `3 steps done · 1 hint used · prediction score 2 of 3`
};

GuidePage build_guide_page(const guide::Lab& lab, const session::GuideStatus& status, bool live,
                           const library::LabProgress& progress, const GuideAnswers& memory);

// The order in which to show choices. Deterministic per seed, so that two people doing a lab
// together see the same order.
std::vector<std::size_t> shuffled_indices(std::size_t count, std::uint64_t seed);

// What other panels hide until the prediction of the current step is made.
struct SpoilerMask {
  bool on = false;
  // Those that the step waits for or says to watch, unless its question needs them.
  std::set<std::string> metrics;
};
SpoilerMask make_spoiler_mask(const guide::Lab& lab, const session::GuideStatus& status,
                              const library::LabProgress& progress, const GuideAnswers& memory);

// The goals and their status, as the panel lists them. `lines` is shorter if they have not
// been evaluated yet.
std::vector<GuidePage::Goal> goal_rows(const guide::Lab& lab,
                                       const std::vector<guide::Condition>& conditions,
                                       const std::vector<guide::StepProgress::GoalStatus>& lines);

// The next lab in the same family, or else the next lab overall; empty after the last.
struct NextLab {
  std::string name, title;
};
std::optional<NextLab> next_lab(const std::string& name);

}  // namespace window
