#include "app/window/panels/guide/live_example.h"

#include <algorithm>
#include <utility>

#include "app/window/widgets/card.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr std::size_t kMaxExampleNodes = 14;
// Seconds before the step's commands, and after it is done.
constexpr double kLookFirst = 1, kLookAfter = 2;

}  // namespace

std::size_t best_step_for_term(const guide::Lab& lab, const guide::Term& term) {
  const std::vector<guide::Term> only{term};
  const guide::TermFinder finder(only);
  std::size_t best = 0, most = 0;
  for (std::size_t i = 0; i < lab.steps.size(); ++i) {
    const guide::LabStep& step = lab.steps[i];
    const std::size_t mentions =
        5 * finder.find(step.title).size() +
        finder.find(step.prose + "\n" + step.act + "\n" + step.watch + "\n" + step.explain).size();
    const std::size_t score = 2 * mentions + (step.commands.empty() ? 0 : 1);
    if (score > most) {
      best = i;
      most = score;
    }
  }
  return best;
}

bool usable_as_example(const guide::Lab& lab) {
  std::size_t nodes = 0;
  for (const auto& group : lab.system.groups) nodes += group.count;
  return !lab.steps.empty() && nodes <= kMaxExampleNodes;
}

LiveExample::LiveExample(guide::Lab lab, std::size_t step, BackgroundCloser& closer)
    : lab_(std::move(lab)), step_(step), closer_(closer) {
  start();
}

void LiveExample::start() {
  session::SessionConfig origin;
  origin.lab = lab_;
  origin.seed = lab_.seed;
  origin.first_step = step_;
  player_ = std::make_unique<Player>(std::make_unique<session::Session>(std::move(origin)), closer_,
                                     nullptr, [] {});
  topology_ = {};
  phase_ = Phase::before;
  shown_ = 0;
  apply_run_action(SetSlowMotion{true});
  apply_run_action(StopAtViolation{false});
}

void LiveExample::apply_run_action(const RunAction& action) {
  ActionQueue unheard;
  player_->handle_action(action, selection_, unheard);
}

void LiveExample::advance(double seconds) {
  player_->tick(seconds);
  player_->take_notices();
  const RunView view = player_->view();
  if (view.status.rebuilding < 1) return;
  shown_ += seconds;
  const bool ended =
      view.status.guide.step_done || view.status.guide.over || !view.status.trouble.empty();
  if (phase_ == Phase::before && shown_ >= kLookFirst) {
    phase_ = Phase::running;
    apply_run_action(GuideSolveStep{});
    apply_run_action(Play{true});
  } else if (phase_ == Phase::running && ended && view.slowed.empty()) {
    phase_ = Phase::after;
    shown_ = 0;
  } else if (phase_ == Phase::after && shown_ >= kLookAfter) {
    phase_ = Phase::over;
    apply_run_action(Play{false});
  }
}

void LiveExample::draw(double seconds) {
  advance(seconds);
  const RunView view = player_->view();
  const float width = ImGui::GetContentRegionAvail().x;
  fitted_text("Example: " + lab_.steps[step_].title, width, theme().muted);
  ImGui::PushStyleColor(ImGuiCol_ChildBg, theme().sunken);
  ImGui::PushStyleVar(ImGuiStyleVar_ChildRounding, px(7));
  ImGui::BeginChild("example", {width, std::min(px(330), ImGui::GetIO().DisplaySize.y * 0.42f)},
                    false, ImGuiWindowFlags_NoInputs | ImGuiWindowFlags_NoScrollbar);
  ImGui::PopStyleVar();
  ImGui::PopStyleColor();
  ActionQueue unheard;
  if (view.status.rebuilding < 1) empty("Setting up the example\u2026");
  else topology_.draw(view, selection_, unheard);
  ImGui::EndChild();
  add_test_probe("example:" + lab_.name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  draw_caption(view);
}

// The latest command, and the time or a way to see it again.
void LiveExample::draw_caption(const RunView& view) {
  std::string latest = " ";
  for (const session::StepMilestone& moment : view.status.guide.moments)
    if (moment.step == step_ && moment.at <= view.at && !moment.command.empty())
      latest = moment.command;
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float right = at.x + ImGui::GetContentRegionAvail().x;
  fitted_text(latest, right - at.x - px(170), theme().text, ui().fonts.mono);
  const ImVec2 below{at.x, at.y + ImGui::GetTextLineHeightWithSpacing()};
  if (busy()) {
    draw_text(*ImGui::GetWindowDrawList(), {right, at.y},
              (view.slowed.empty() ? "" : "slowed \u00b7 ") + strings::format_time(view.at),
              theme().muted, ui().fonts.small_mono, 1);
  } else {
    ImGui::SetCursorScreenPos(
        {right - text_size("Play again", ui().fonts.small).x - px(2), at.y - px(2)});
    if (flat_button("Play again")) start();
  }
  ImGui::SetCursorScreenPos(below);
}

}  // namespace window
