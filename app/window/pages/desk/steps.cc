// The sheet of the desk: a column for each transaction, a row for each point in time, a card for
// each step.
#include <algorithm>
#include <cmath>

#include "app/window/pages/desk/desk.h"
#include "app/window/shell/keys.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/focus.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

using StepState = desk::StepResult::State;

Color color_of(std::size_t who) { return theme().series[who]; }

// The text at the right end of a card.
std::string format_outcome(const desk::Step& step, const desk::StepResult& result, bool open) {
  if (result.state == StepState::aborted) return "aborted";
  if (result.state == StepState::not_run) return open ? "queued" : "not run";
  if (result.state == StepState::waiting) return "waits for " + result.waited_for;
  const std::string found = format_read_values(step, result);
  if (found.empty()) return result.waited_for.empty() ? "" : "waited for " + result.waited_for;
  const bool by_other = result.found.size() == 1 && !result.found[0].by.empty() &&
                        result.found[0].by != desk::transaction_name(step.who);
  return found + (by_other ? " by " + result.found[0].by : "");
}

}  // namespace

ImVec2 TransactionDesk::Grid::card_position(std::size_t who, std::size_t step) const {
  return {at.x + gutter + column * static_cast<float>(who), at.y + row * static_cast<float>(step)};
}
ImVec2 TransactionDesk::Grid::card_size() const { return {column - px(10), row - px(7)}; }

void TransactionDesk::draw_transaction_names(const Grid& grid) {
  using State = desk::TransactionResult::State;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  for (std::size_t i = 0; i < columns_; ++i) {
    const ImVec2 at = grid.card_position(i, 0);
    draw_text(list, {at.x + px(4), at.y + px(4)}, desk::transaction_name(i), color_of(i),
              ui().fonts.strong);
    const bool known = i < result_.transactions.size();
    const State state = known ? result_.transactions[i].state : State::open;
    const char* const text = state == State::committed ? "committed"
                             : state == State::aborted ? "aborted"
                                                       : "";
    const Color color = state == State::committed ? theme().good : theme().warn;
    draw_text(list, {at.x + px(34), at.y + px(5)}, text, color, ui().fonts.small);
    add_test_probe(desk::transaction_name(i) + ":" + (*text == 0 ? "open" : text), at,
                   {at.x + px(100), at.y + px(20)});
  }
  if (columns_ == desk::kMaxTransactions) return;
  const ImVec2 last = grid.card_position(columns_ - 1, 0);
  ImGui::SetCursorScreenPos({last.x + grid.card_size().x - ImGui::GetFrameHeight(), last.y});
  if (icon_button(Icon::plus, "Add a transaction", {}, "Add a transaction")) ++columns_;
}

void TransactionDesk::draw_steps(const Grid& grid) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float right = grid.card_position(columns_, 0).x;
  for (std::size_t i = 0; i < script_.steps.size(); ++i) {
    const float y = grid.card_position(0, i).y;
    draw_text(list, {grid.at.x + px(18), y + px(8)}, std::to_string(i + 1),
              i < moment_ ? theme().muted : theme().faint, ui().fonts.small, 1);
    list.AddLine({grid.at.x + grid.gutter, y + grid.row - px(3)}, {right, y + grid.row - px(3)},
                 faded(theme().line, 0.5f));
  }
  for (std::size_t i = 0; i < result_.steps.size(); ++i) draw_lock_wait(grid, i);
  for (std::size_t i = 0; i < script_.steps.size(); ++i) {
    ImGui::PushID(static_cast<int>(i));
    if (edited_ == i) draw_step_editor(grid, i);
    else draw_step(grid, i);
    ImGui::PopID();
    if (i >= script_.steps.size()) break;  // It was removed.
  }
}

// A strip from where a step started waiting to where it resumed.
void TransactionDesk::draw_lock_wait(const Grid& grid, std::size_t i) {
  const desk::StepResult& step = result_.steps[i];
  if (step.waited_for.empty()) return;
  const std::size_t until = step.state == StepState::waiting ? moment_ - 1 : step.ended;
  const std::size_t who = script_.steps[i].who;
  const ImVec2 from = grid.card_position(who, step.began), to = grid.card_position(who, until);
  const float x = from.x + grid.card_size().x / 2, top = from.y + grid.card_size().y;
  if (until <= step.began) return;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  for (float y = top; y < to.y + grid.card_size().y / 2; y += px(8))
    list.AddLine({x, y}, {x, std::min(y + px(5), to.y + grid.card_size().y / 2)}, theme().warn,
                 px(2));
  if (step.state != StepState::waiting)
    list.AddCircleFilled({x, to.y + grid.card_size().y / 2}, px(4), theme().warn);
}

void TransactionDesk::draw_step(const Grid& grid, std::size_t i) {
  const desk::Step step = script_.steps[i];
  ImVec2 at = grid.card_position(step.who, i);
  const ImVec2 size = grid.card_size();
  const float cross = px(22);
  ImGui::SetCursorScreenPos(at);
  const bool pressed = invisible_button("step", {size.x - cross, size.y});
  const bool active = ImGui::IsItemActive(), hovered = ImGui::IsItemHovered();
  add_test_probe("step:" + std::to_string(i + 1), at, {at.x + size.x - cross, at.y + size.y});
  if (active && ImGui::IsMouseDragging(ImGuiMouseButton_Left, px(4))) dragged_ = i;
  if (dragged_ == i) {
    const ImVec2 by = ImGui::GetMouseDragDelta(ImGuiMouseButton_Left, 0);
    if (!active) return move_step(grid, i);
    at = {at.x + by.x, at.y + by.y};
  } else if (pressed) {
    edited_ = i;
    edit_ = step.words;
    edit_begins_ = true;
  }
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 end{at.x + size.x, at.y + size.y};
  // If a step was moved or removed in this frame, the result is older than the script.
  const bool taken = i < result_.steps.size() && step.who < result_.transactions.size();
  const desk::StepResult result = taken ? result_.steps[i] : desk::StepResult{};
  const bool dim = !taken || result.state == StepState::not_run;
  const bool waits = result.state == StepState::waiting;
  list.AddRectFilled(at, end,
                     dim       ? faded(theme().raised, 0.45f)
                     : hovered ? theme().hovered
                               : theme().raised,
                     px(5));
  list.AddRectFilled(at, {at.x + px(3), end.y}, faded(color_of(step.who), dim ? 0.4f : 1), px(2));
  if (result.state == StepState::aborted) list.AddRect(at, end, theme().bad, px(5));
  else if (waits) list.AddRect(at, end, theme().warn, px(5));
  const float y = at.y + (size.y - ui().fonts.mono->FontSize) / 2;
  const bool open =
      taken && result_.transactions[step.who].state == desk::TransactionResult::State::open;
  const std::string outcome = taken ? format_outcome(step, result, open) : "";
  const float text_width = text_size(step.words, ui().fonts.mono).x, room = size.x - px(20) - cross;
  draw_text(list, {at.x + px(12), y}, ellipsize_to_width(step.words, room, ui().fonts.mono),
            dim ? theme().faint : theme().text, ui().fonts.mono);
  const Color ink = result.state == StepState::aborted ? theme().bad
                    : waits                            ? theme().warn
                    : dim                              ? theme().faint
                    : result.found.empty()             ? theme().muted
                                                       : theme().accent;
  if (room - text_width > px(30))
    draw_text(list, {end.x - cross - px(2), y},
              ellipsize_to_width(outcome, room - text_width - px(14), ui().fonts.mono), ink,
              ui().fonts.mono, 1);
  if (!outcome.empty()) add_test_probe("outcome:" + std::to_string(i + 1) + ":" + outcome, at, end);
  ImGui::SetCursorScreenPos({at.x + size.x - cross, at.y});
  if (dragged_ != i && invisible_button("remove", {cross, size.y})) return remove_step(i);
  const bool on_cross = dragged_ != i && ImGui::IsItemHovered();
  if (on_cross) tooltip("Remove this step");
  if (hovered || on_cross)
    draw_icon(list, Icon::close, {end.x - cross / 2, at.y + size.y / 2}, px(11),
              on_cross ? theme().bad : theme().faint);
  add_test_probe("remove:" + std::to_string(i + 1), {end.x - cross, at.y}, end);
  if (hovered && !active)
    tooltip(outcome.empty() ? "Drag to reorder, click to edit" : step.words + ": " + outcome);
}

// Moves the step to where it was dropped, shifting the steps in between by one.
void TransactionDesk::move_step(const Grid& grid, std::size_t i) {
  dragged_.reset();
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  const auto nearest = [](float place, std::size_t count) {
    return static_cast<std::size_t>(
        std::clamp(std::floor(place), 0.0f, static_cast<float>(count - 1)));
  };
  const std::size_t to = nearest((mouse.y - grid.at.y) / grid.row, script_.steps.size());
  desk::Step step = script_.steps[i];
  step.who = nearest((mouse.x - grid.at.x - grid.gutter) / grid.column, columns_);
  if (to == i && step.who == script_.steps[i].who) return;
  script_.steps.erase(script_.steps.begin() + static_cast<std::ptrdiff_t>(i));
  script_.steps.insert(script_.steps.begin() + static_cast<std::ptrdiff_t>(to), step);
  anomaly_.reset();
}

void TransactionDesk::remove_step(std::size_t i) {
  if (i < moment_) --moment_;
  script_.steps.erase(script_.steps.begin() + static_cast<std::ptrdiff_t>(i));
  anomaly_.reset();
  edited_.reset();
}

void TransactionDesk::draw_step_editor(const Grid& grid, std::size_t i) {
  const ImVec2 at = grid.card_position(script_.steps[i].who, i);
  ImGui::SetCursorScreenPos(at);
  if (std::exchange(edit_begins_, false)) focus_next_field();
  const std::string trouble = desk::step_syntax_error(edit_);
  text_field("step " + std::to_string(i + 1), edit_, "get x", grid.card_size().x, !trouble.empty());
  if (!trouble.empty()) tooltip(trouble);
  if (!ImGui::IsItemDeactivated()) return;
  edited_.reset();
  if (key_pressed(kEscape, false) || !trouble.empty() || edit_ == script_.steps[i].words) return;
  script_.steps[i].words = edit_;
  anomaly_.reset();
}

// A field below each column for the transaction's next step.
void TransactionDesk::draw_step_input_fields(const Grid& grid) {
  const float y = ImGui::GetCursorScreenPos().y;
  for (std::size_t i = 0; i < columns_; ++i) {
    ImGui::SetCursorScreenPos({grid.card_position(i, 0).x, y});
    const bool first = script_.steps.empty();
    text_field("add " + desk::transaction_name(i), added_[i],
               first ? "get x, put x 11, commit \u2026" : "add a step \u2026", grid.card_size().x,
               !refused_[i].empty());
    tooltip(refused_[i].empty()
                ? "get K, scan PREFIX, put K V, add K N, change K N, require N, commit or rollback"
                : refused_[i]);
    if (ImGui::IsItemEdited()) refused_[i].clear();
    if (!ImGui::IsItemDeactivated() || !key_pressed(kEnter, false) || added_[i].empty()) continue;
    refused_[i] = desk::step_syntax_error(added_[i]);
    if (script_.steps.size() == desk::kMaxSteps)
      refused_[i] = "A script can have at most " + std::to_string(desk::kMaxSteps) + " steps";
    if (!refused_[i].empty()) continue;
    const bool at_end = moment_ == script_.steps.size();
    script_.steps.push_back({i, std::exchange(added_[i], {})});
    if (at_end) ++moment_;
    anomaly_.reset();
  }
}

}  // namespace window
