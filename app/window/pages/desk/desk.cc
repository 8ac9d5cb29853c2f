#include "app/window/pages/desk/desk.h"

#include <algorithm>
#include <cmath>

#include "app/window/shell/keys.h"
#include "app/window/shell/top_bar.h"
#include "app/window/widgets/anomaly_drawing.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr double kPace = 0.9;  // Seconds between steps while playing.

}  // namespace

void TransactionDesk::open() {
  open_ = true;
  if (script_.steps.empty()) load_anomaly(8);
}

void TransactionDesk::load_anomaly(std::size_t anomaly) {
  if (!anomaly_ && !script_.steps.empty()) own_script_ = script_;
  script_ = desk::parse_script(desk::anomalies()[anomaly].script);
  anomaly_ = anomaly;
  moment_ = script_.steps.size();
  columns_ = std::max<std::size_t>(2, script_.transaction_count());
  playing_ = false;
  edited_.reset();
  refused_ = {};
}

void TransactionDesk::restore_own_script() {
  script_ = *std::exchange(own_script_, {});
  anomaly_.reset();
  edited_.reset();
  moment_ = script_.steps.size();
  columns_ = std::max<std::size_t>(2, script_.transaction_count());
}

// Runs the steps again when they or the level have changed.
void TransactionDesk::rerun_if_changed() {
  desk::Script taken = script_;
  moment_ = std::min(moment_, taken.steps.size());
  taken.steps.resize(moment_);
  std::string now = std::string(desk::kLevels[level_].name) + "\n" + format_script(taken);
  if (now == ran_) return;
  ran_ = std::move(now);
  result_ = {};
  found_.clear();
  error_.clear();
  if (taken.steps.empty()) return;
  try {
    result_ = run_script(taken, desk::kLevels[level_]);
    find_anomalies();
  } catch (const std::exception& why) {
    error_ = why.what();
  }
}

// Uses the desk's transaction names and the steps as typed.
void TransactionDesk::find_anomalies() {
  const auto report = isolation::check_isolation(result_.history);
  for (const auto& anomaly : report.anomalies) {
    auto graph = isolation::build_anomaly_graph(result_.history, report, anomaly);
    for (auto& node : graph.nodes) {
      const std::size_t who = result_.history.operations()[node.operation].process - 1;
      node.name = desk::transaction_name(who);
      node.steps.clear();
      for (std::size_t i = 0; i < result_.steps.size(); ++i) {
        const desk::Step& step = script_.steps[i];
        if (step.who != who || step.words == "commit" ||
            result_.steps[i].state != desk::StepResult::State::done)
          continue;
        const std::string found = desk::format_read_values(step, result_.steps[i]);
        node.steps.push_back(step.words + (found.empty() ? "" : ": " + found));
      }
    }
    found_.push_back(std::move(graph));
  }
}

void TransactionDesk::advance_playback() {
  if (!playing_ || ui().clock < next_at_) return;
  next_at_ = ui().clock + kPace;
  if (moment_ < script_.steps.size()) ++moment_;
  playing_ = moment_ < script_.steps.size();
}

void TransactionDesk::draw_header(ActionQueue& actions) {
  ImGui::SameLine(0, px(18));
  ImGui::SetCursorPosY(px(8) + ImGui::GetStyle().FramePadding.y);
  text("Transaction desk", theme().muted);
  const float side = ImGui::GetFrameHeight();
  ImGui::SetCursorPos({ImGui::GetWindowWidth() - search_and_buttons_width() - side - px(8), px(8)});
  const bool escape = key_pressed(kEscape, false) && !edited_ && !ImGui::IsAnyItemActive();
  if (icon_button(Icon::close, "Close the desk", {},
                  "Back to the labs. Your steps stay here.  Esc") ||
      escape) {
    close();
    actions.enqueue(GoToPage{Page::labs});
  }
}

void TransactionDesk::draw() {
  advance_playback();
  rerun_if_changed();
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  const bool narrow = size.x < px(1000);
  const float left = std::floor(std::min(px(390), size.x * 0.4f)), right = narrow ? 0 : px(280);
  const auto region = [&](const char* id, float x, float width, Color ground,
                          void (TransactionDesk::*draw_it)()) {
    ImGui::SetCursorScreenPos({x, at.y});
    ImGui::PushStyleColor(ImGuiCol_ChildBg, ground);
    ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(20, 18));
    ImGui::BeginChild(id, {std::max(1.0f, width), std::max(1.0f, size.y)}, false,
                      ImGuiWindowFlags_AlwaysUseWindowPadding);
    ImGui::PopStyleVar();
    ImGui::PopStyleColor();
    (this->*draw_it)();
    ImGui::EndChild();
  };
  region("anomalies", at.x, left, theme().ground, &TransactionDesk::draw_anomaly_table);
  region("script", at.x + left, size.x - left - right, theme().sunken,
         &TransactionDesk::draw_script);
  if (!narrow)
    region("database", at.x + size.x - right, right, theme().ground,
           &TransactionDesk::draw_database);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddLine({at.x + left, at.y}, {at.x + left, at.y + size.y}, theme().line);
  if (!narrow)
    list.AddLine({at.x + size.x - right, at.y}, {at.x + size.x - right, at.y + size.y},
                 theme().line);
}

void TransactionDesk::draw_script() {
  if (anomaly_) {
    const desk::Anomaly& anomaly = desk::anomalies()[*anomaly_];
    text(std::string(anomaly.title) + " (" + std::string(anomaly.name) + ")", theme().text,
         ui().fonts.title);
    paragraph(anomaly.help);
    if (own_script_ && button("Back to your own steps")) restore_own_script();
  } else {
    text("Your own steps", theme().text, ui().fonts.title);
    paragraph("Drag a step to reorder it, click to edit it, or add one below.");
  }
  gap(10);
  std::vector<std::string> levels;
  for (const desk::IsolationLevel& level : desk::kLevels) levels.emplace_back(level.title);
  segmented_control("level", levels, level_);
  gap(10);
  draw_playback_controls();
  gap(8);
  rerun_if_changed();
  Grid grid;
  grid.gutter = px(30);
  grid.row = px(40);
  grid.at = ImGui::GetCursorScreenPos();
  const float shown = static_cast<float>(columns_);
  grid.column =
      std::floor(std::min(px(330), (ImGui::GetContentRegionAvail().x - grid.gutter) / shown));
  draw_transaction_names(grid);
  grid.at.y += px(34);
  draw_steps(grid);
  ImGui::SetCursorScreenPos(
      {grid.at.x, grid.at.y + grid.row * static_cast<float>(script_.steps.size()) + px(4)});
  draw_step_input_fields(grid);
  gap(14);
  rerun_if_changed();
  draw_conclusion();
}

// The playback controls for stepping through the script.
void TransactionDesk::draw_playback_controls() {
  const std::size_t steps = script_.steps.size();
  const auto go_to = [&](std::size_t moment) {
    moment_ = moment;
    playing_ = false;
  };
  if (icon_button(Icon::step_back, "Step back", {.enabled = moment_ > 0}, "Undo the last step"))
    go_to(moment_ - 1);
  ImGui::SameLine(0, px(4));
  if (icon_button(playing_ ? Icon::pause : Icon::play, playing_ ? "Pause" : "Play",
                  {.primary = true, .width = px(38)},
                  playing_ ? "Pause" : "Run the steps one by one")) {
    if (!playing_ && moment_ == steps) moment_ = 0;
    playing_ = !playing_;
    next_at_ = ui().clock;
  }
  ImGui::SameLine(0, px(4));
  if (icon_button(Icon::step_forward, "Step", {.enabled = moment_ < steps}, "Run the next step"))
    go_to(moment_ + 1);
  ImGui::SameLine(0, px(4));
  if (icon_button(Icon::live, "All steps", {.enabled = moment_ < steps}, "Run all steps"))
    go_to(steps);
  ImGui::SameLine(0, px(14));
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() + ImGui::GetStyle().FramePadding.y);
  muted_text(std::to_string(moment_) + " of " + std::to_string(steps) + " steps");
}

// The outcome, in words.
void TransactionDesk::draw_conclusion() {
  if (!error_.empty()) return paragraph(error_, theme().bad);
  using State = desk::TransactionResult::State;
  for (std::size_t i = 0; i < result_.transactions.size(); ++i)
    if (result_.transactions[i].state == State::aborted)
      paragraph(desk::transaction_name(i) + " was aborted: " + result_.transactions[i].why + ".",
                theme().warn);
  const bool at_end = moment_ == script_.steps.size();
  for (const auto& graph : found_) {
    paragraph("Anomaly: " + graph.title, theme().bad, ui().fonts.strong);
    gap(6);
    draw_anomaly(graph);
    gap(10);
  }
  if (!found_.empty()) return;
  if (at_end && anomaly_ &&
      desk::anomaly_occurred(desk::anomalies()[*anomaly_], script_, result_)) {
    paragraph("Anomaly: " + std::string(desk::anomalies()[*anomaly_].title), theme().bad,
              ui().fonts.strong);
  } else if (at_end && moment_ > 0) {
    paragraph("No anomaly: a serial order of the committed transactions explains all their reads.",
              theme().good);
  }
}

}  // namespace window
