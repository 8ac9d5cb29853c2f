#include "app/window/pages/design/design_page.h"

#include <cmath>

#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/pages/design/figures.h"
#include "app/window/pages/design/report_view.h"
#include "app/window/shell/keys.h"
#include "app/window/shell/panel_layout.h"
#include "app/window/shell/top_bar.h"
#include "app/window/widgets/card.h"

namespace window {
namespace {

constexpr float kOneColumnBelow = 860, kMaxReportWidth = 1280;

}  // namespace

void DesignPage::draw_header() {
  if (!work.is_open()) return;
  ImGui::SameLine(0, px(8));
  const float left = ImGui::GetCursorPosX(), width = ImGui::GetWindowWidth();
  float right = width - search_and_buttons_width();
  // From the right. What does not fit is left out.
  const auto bar_button = [&](std::string_view label, const ButtonStyle& how, const char* tip) {
    if (right - button_width(label) - px(6) < left) return false;
    right -= button_width(label) + px(6);
    ImGui::SetCursorPos({right, px(8)});
    return button(label, how, tip);
  };
  if (bar_button("Edit design", {.primary = true}, "Opens it on the canvas")) on_edit();
  if (bar_button("Export", {}, "The design, or its report as HTML or JSON"))
    files_.open(DesignFileDialog::Purpose::save);
  if (bar_button("Compare", {}, "With an earlier version, another design or a file")) {
    alternatives_ = work.alternatives();
    ImGui::OpenPopup("compare designs");
  }
  if (work.can_undo() && bar_button("Undo", {}, "Undo the last change  Ctrl+Z")) work.undo();
  draw_compare_menu();
  if (right - left < px(100)) return;
  const std::string title =
      ellipsize_to_width(work.title(), right - left - px(32), ui().fonts.strong);
  const float half = text_size(title, ui().fonts.strong).x / 2 + px(16);
  draw_text(*ImGui::GetWindowDrawList(), {safe_clamp(width / 2, left + half, right - half), px(14)},
            title, theme().text, ui().fonts.strong, 0.5f);
}

void DesignPage::draw_compare_menu() {
  if (begin_design_menu("compare designs")) {
    for (const DesignWork::Alternative& other : alternatives_) {
      ImGui::PushID(&other);
      if (menu_row(other.name)) work.compare_with(other);
      ImGui::PopID();
    }
    if (menu_row("A file\u2026")) files_.open(DesignFileDialog::Purpose::compare);
    end_design_menu();
  }
}

void DesignPage::draw() {
  DesignFrame frame{.work = work, .actions = actions_, .waits_for_build = !build_note.empty()};
  Region rest{ImGui::GetCursorScreenPos(), ImGui::GetContentRegionAvail()};
  const bool is_narrow = rest.size.x < px(kOneColumnBelow);
  if (!is_narrow) {
    const Region side =
        rest.cut(Edge::left, std::floor(safe_clamp(rest.size.x * 0.24f, px(250), px(340))));
    begin_region("requirements", side.at, side.size, 0, px(22, 18), true);
    draw_form(false, frame);
    ImGui::EndChild();
    ImGui::GetWindowDrawList()->AddLine(rest.at, {rest.at.x, rest.at.y + rest.size.y},
                                        theme().line);
  }
  const float margin = std::max(px(is_narrow ? 14 : 28), (rest.size.x - px(kMaxReportWidth)) / 2);
  begin_region("review", rest.at, rest.size, 0, {std::floor(margin), px(18)}, true);
  reset_on_new_view();
  if (is_narrow && !form_.shows_assumptions) draw_form(true, frame);
  draw_main(frame);
  gap();
  ImGui::EndChild();
  if (frame.wants_file) files_.open(DesignFileDialog::Purpose::open);
  files_.draw(frame);
  const ImGuiIO& io = ImGui::GetIO();
  if (!io.WantTextInput && io.KeyCtrl && !io.KeyShift && key_pressed(kZ, false)) work.undo();
  for (const auto& change : frame.changes) change(work);
  if (frame.wants_canvas) on_edit();
}

void DesignPage::reset_on_new_view() {
  const std::string view = work.id() + (work.advice()     ? " advice"
                                        : work.compared() ? " compared"
                                                          : "");
  if (std::exchange(view_, view) == view) return;
  ImGui::SetScrollY(0);
  unfolds_form_ = view.empty();
  if (!ImGui::IsAnyItemActive()) form_.shows_assumptions = false;
}

void DesignPage::draw_form(bool is_narrow, DesignFrame& frame) {
  if (work.is_open() && flat_button("\u2190 All designs")) frame.later(&DesignWork::close);
  if (!is_narrow) text("What it must do", theme().text, ui().fonts.title);
  else if (!collapsible_header("What it must do", unfolds_form_)) return;
  gap();
  form_.draw(frame);
}

void DesignPage::draw_main(DesignFrame& frame) {
  if (form_.shows_assumptions) return form_.draw_assumptions(frame);
  if (!work.is_open() && !work.advice()) return start_.draw(frame);
  if (frame.waits_for_build) {
    const Card card({.edge = theme().warn});
    paragraph(build_note, theme().text);
  }
  if (work.advice()) return advice_.draw(frame);
  if (work.compared()) return draw_design_comparison(frame);
  if (work.exercise() != nullptr) {
    exercise_.draw(*work.exercise(), frame);
    gap();
  }
  if (!is_blank_exercise(work)) draw_design_review(frame);
}

void DesignPage::draw_brief(const Draft& draft) {
  const review::Entries requirements = entries_or_none(draft.source, review::kRequirementsBlock);
  if (requirements.empty()) return;
  paragraph(describe_bill(draft), theme().text, ui().fonts.small);
  if (collapsible_header("What it must do", unfolds_brief_)) {
    if (const advice::Exercise* const exercise = advice::exercise_of(draft.source)) {
      exercise_.draw_brief(*exercise);
      exercise_.draw_hint_button(*exercise);
      exercise_.draw_hint(*exercise, actions_);
    }
    draw_requirement_list(requirements);
    if (work.is_open() && work.id() == draft.id && work.review()->latest() != nullptr)
      for (const review::Verdict& verdict : work.review()->latest()->report.verdicts) {
        if (verdict.status != review::Status::missed) continue;
        paragraph("Missed in the last review: " + verdict.title, theme().bad, ui().fonts.small);
        paragraph(plain_sentence(reports::mark_estimate(verdict.sentence, verdict.run)));
      }
  }
  divider();
}

}  // namespace window
