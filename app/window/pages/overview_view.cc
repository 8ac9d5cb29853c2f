#include "app/window/pages/overview_view.h"

#include <algorithm>
#include <cmath>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/focus.h"
#include "app/window/widgets/painter.h"
#include "app/window/widgets/widgets.h"
#include "labs/output/overview/paint.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr float kFigureRow = 28, kValueWidth = 96, kLuckWidth = 150, kCardPadding = 16,
                kCardHeader = 66;

std::string with_quotes(const std::string& text) {
  std::string quoted;
  bool opens = true;
  for (const char c : text)
    quoted += c != '`' ? std::string(1, c) : std::exchange(opens, !opens) ? "\u201c" : "\u201d";
  return quoted;
}

std::string seconds_text(core::Time at) { return strings::format_seconds(at - core::kStart, 1); }

// Reserves a row with a line above it, and returns where its text begins.
ImVec2 begin_table_row(float width) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImGui::GetWindowDrawList()->AddLine(at, {at.x + width, at.y}, theme().line);
  ImGui::Dummy({width, px(kFigureRow) - ImGui::GetStyle().ItemSpacing.y});
  return {at.x, at.y + px(6)};
}

}  // namespace

void OverviewView::draw() {
  constexpr float kNarrowestForColumns = 900, kBetweenColumns = 56;
  draw_headline();
  draw_cards();
  const float width = ImGui::GetContentRegionAvail().x;
  const bool has_columns = width >= px(kNarrowestForColumns) && !overview.plots.empty();
  if (has_columns) {
    ImGui::Columns(2, "overview", false);
    ImGui::SetColumnWidth(
        0, std::max(0.44f * width,
                    std::min(0.6f * width,
                             px(300 + kValueWidth * static_cast<float>(overview.runs.size())))));
  }
  draw_differences();
  draw_figures("What users saw", overview.user_figures);
  draw_figures("Inside the system", overview.inner_figures);
  draw_moments();
  if (has_columns) {
    ImGui::NextColumn();
    ImGui::Indent(px(kBetweenColumns));
  }
  draw_plots();
  if (!has_columns) return;
  ImGui::Unindent(px(kBetweenColumns));
  ImGui::Columns(1);
}

void OverviewView::draw_luck_button() {
  poll_luck();
  if (luck_) {
    if (button("Stop trying seeds: " + std::to_string(std::lround(100 * luck_->progress())) + " %"))
      luck_->cancel();
    return;
  }
  if (!button("Is it luck?", {.enabled = !has_luck_}, "Repeats each run with ten other seeds"))
    return;
  luck_ = std::make_unique<library::BackgroundTask<compare::Luck>>(
      [runs = runs_, shown = overview](library::Task& task) {
        return overview::try_other_seeds(runs, shown,
                                         std::max(1u, std::thread::hardware_concurrency()),
                                         task.progress_callback());
      },
      wake_);
}

void OverviewView::poll_luck() {
  if (!luck_ || !luck_->done()) return;
  has_luck_ = luck_->result() != nullptr;
  if (has_luck_) overview::add_luck(overview, *luck_->result());
  luck_error_ = luck_->error();
  luck_.reset();
}

void OverviewView::draw_headline() {
  if (draft_) {
    if (std::exchange(needs_focus_, false)) focus_next_field();
    text_field("headline", *draft_, "Leave it empty for the generated headline");
    if (ImGui::IsItemDeactivated()) {
      if (!key_pressed(kEscape, false))
        overview.headline = strings::trim(*draft_).empty() ? generated_headline_ : *draft_;
      draft_.reset();
    }
  } else {
    paragraph(with_quotes(overview.headline), theme().text, ui().fonts.title);
    add_test_probe("headline:" + overview.headline, ImGui::GetItemRectMin(),
                   ImGui::GetItemRectMax());
    if (overview.runs.size() > 1) tooltip("Click to rewrite it.");
    needs_focus_ = overview.runs.size() > 1 && ImGui::IsItemHovered() && ImGui::IsMouseReleased(0);
    if (needs_focus_) draft_ = overview.headline;
  }
  if (!overview.lead.empty())
    paragraph(with_quotes(strings::join(overview.lead, " ")), theme().muted);
  if (!overview.caveats.empty()) paragraph(strings::join(overview.caveats, " "), theme().warn);
  if (!luck_error_.empty()) paragraph("Other seeds cannot be tried: " + luck_error_, theme().warn);
  gap(8);
}

// With a height of 0, it only measures. Returns the height that it needs.
float OverviewView::draw_card(std::size_t run, diagram::Point corner, float width,
                              float height) const {
  const overview::RunCard& card = overview.runs[run];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  DrawListPainter painter(list);
  const bool is_comparison = overview.runs.size() > 1;
  const float room = width - px(2 * kCardPadding), header = px(is_comparison ? kCardHeader : 38);
  const diagram::Layout layout =
      card.sketches.empty()
          ? diagram::Layout{}
          : overview::lay_out_sketch(painter, card.sketches[moment_], room / ui().scale);
  const float zoom = std::min(ui().scale, room / std::max(1.0f, layout.bounds().width()));
  if (height == 0) return header + layout.bounds().height() * zoom + px(kCardPadding);

  list.AddRectFilled({corner.x, corner.y}, {corner.x + width, corner.y + height}, theme().sunken,
                     px(10));
  list.AddRect({corner.x, corner.y}, {corner.x + width, corner.y + height}, theme().line, px(10));
  const overview::Moment& moment = overview.moments[moment_];
  std::string when =
      (moment_ == overview.worst_moment ? strings::to_lower(moment.text) + ", " : "at ") +
      seconds_text(moment.pictured);
  if (overview.groups_left_out > 0)
    when += " \u00b7 " + std::to_string(overview.groups_left_out) + " healthy left out";
  const float left = corner.x + px(kCardPadding), top = corner.y + px(14);
  draw_text(list, {left + room, top + px(1)}, when, theme().muted, ui().fonts.small, 1);
  if (is_comparison) {
    list.AddCircleFilled({left + px(10), top + px(9)}, px(11), overview::run_color(theme(), run));
    draw_text(list, {left + px(10), top}, overview::run_letter(run), theme().ground,
              ui().fonts.strong, 0.5f);
    ImGui::SetCursorScreenPos({left + px(30), top});
    fitted_text(with_quotes(card.label == card.name ? card.name : card.condition),
                room - px(44) - text_size(when, ui().fonts.small).x, theme().text,
                ui().fonts.strong);
    ImGui::SetCursorScreenPos({left + px(30), top + px(22)});
    fitted_text(with_quotes(card.summary.verdict), room - px(30), theme().muted, ui().fonts.small);
  }
  if (!card.sketches.empty())
    diagram::paint_sketch(
        painter, card.sketches[moment_], layout,
        {std::round(left + (room - layout.bounds().width() * zoom) / 2), corner.y + header}, zoom);
  return height;
}

void OverviewView::draw_cards() {
  constexpr float kNarrowestCard = 440, kBetweenCards = 20;
  const float whole = ImGui::GetContentRegionAvail().x;
  const std::size_t runs = overview.runs.size();
  const std::size_t columns =
      std::clamp<std::size_t>(static_cast<std::size_t>(whole / px(kNarrowestCard)), 1, runs);
  const float width =
      std::floor((whole + px(kBetweenCards)) / static_cast<float>(columns) - px(kBetweenCards));
  for (std::size_t first = 0; first < runs; first += columns) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    float height = 0;
    for (std::size_t run = first; run < std::min(runs, first + columns); ++run)
      height = std::max(height, draw_card(run, {}, width, 0));
    for (std::size_t run = first; run < std::min(runs, first + columns); ++run)
      draw_card(run, {at.x + static_cast<float>(run - first) * (width + px(kBetweenCards)), at.y},
                width, height);
    ImGui::SetCursorScreenPos(at);
    ImGui::Dummy({whole, height + px(12)});
  }
}

void OverviewView::draw_differences() const {
  if (overview.differences.empty()) return;
  section_heading("What differs");
  for (const overview::Difference& difference : overview.differences) {
    std::vector<std::string> values;
    for (std::size_t run = 0; run < difference.values.size(); ++run)
      values.push_back(overview::run_letter(run) + ": " + difference.values[run]);
    paragraph(with_quotes(difference.name + "     " + strings::join(values, "   ")), theme().text);
    if (!difference.help.empty()) tooltip(difference.help);
  }
  gap(14);
}

void OverviewView::draw_figures(const char* title,
                                const std::vector<overview::FigureRow>& rows) const {
  if (rows.empty()) return;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const std::size_t runs = overview.runs.size();
  const bool has_luck =
      std::ranges::any_of(rows, [](const overview::FigureRow& row) { return !row.luck.empty(); });
  const ImVec2 head = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x,
              values_end = head.x + width - px(has_luck ? kLuckWidth : 0);
  const float each =
      std::min(px(kValueWidth), 0.6f * (values_end - head.x) / static_cast<float>(runs));
  const auto right_of = [&](std::size_t run) {
    return values_end - each * static_cast<float>(runs - 1 - run);
  };
  section_heading(title);
  for (std::size_t run = 0; runs > 1 && run < runs; ++run)
    draw_text(list, {right_of(run), head.y}, overview::run_letter(run),
              overview::run_color(theme(), run), ui().fonts.strong, 1);
  if (has_luck)
    draw_text(list, {head.x + width, head.y}, "Other seeds", theme().muted, ui().fonts.small, 1);
  for (const overview::FigureRow& row : rows) {
    const ImVec2 at = begin_table_row(width);
    add_test_probe("figure:" + row.figure.name + ":" + row.luck, ImGui::GetItemRectMin(),
                   ImGui::GetItemRectMax());
    const std::string name =
        ellipsize_to_width(row.figure.name, right_of(0) - text_size(row.text(0)).x - at.x - px(8));
    if (name != row.figure.name) tooltip(row.figure.name);
    draw_text(list, at, name, theme().text);
    for (std::size_t run = 0; run < runs; ++run)
      draw_text(list, {right_of(run), at.y},
                run == 0 ? row.text(run) : ellipsize_to_width(row.text(run), each - px(4)),
                row.best == run ? theme().good : theme().text,
                row.best == run ? ui().fonts.strong : nullptr, 1);
    if (!row.luck.empty())
      draw_text(list, {at.x + width, at.y + px(1)}, row.luck, theme().muted, ui().fonts.small, 1);
  }
  gap(14);
}

void OverviewView::draw_moments() {
  if (overview.moments.size() == 1) return;
  section_heading("What happened");
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float width = ImGui::GetContentRegionAvail().x,
              text_left = px(overview.runs.size() > 1 ? 116 : 66);
  for (std::size_t i = 0; i < overview.moments.size(); ++i) {
    const overview::Moment& moment = overview.moments[i];
    const ImVec2 at = ImGui::GetCursorScreenPos(), end{at.x + width, at.y + px(22)};
    ImGui::PushID(static_cast<int>(i));
    if (invisible_button("moment", {width, px(22)})) moment_ = i;
    ImGui::PopID();
    if (i == moment_ || ImGui::IsItemHovered())
      list.AddRectFilled(at, end, faded(theme().raised, i == moment_ ? 1 : 0.5f), px(5));
    tooltip(moment.text + "\nClick to see the system just after this.");
    add_test_probe("happened:" + moment.text, at, end);
    const float y = at.y + px(3);
    draw_text(list, {at.x + px(52), y + px(1)}, seconds_text(moment.at), theme().muted,
              ui().fonts.small, 1);
    const auto only =
        static_cast<std::size_t>(std::ranges::find(moment.in, true) - moment.in.begin());
    if (overview.runs.size() > 1)
      draw_text(list, {at.x + px(66), y + px(1)},
                ellipsize_to_width(moment.runs_text(), px(48), ui().fonts.small),
                std::ranges::count(moment.in, true) == 1 ? overview::run_color(theme(), only)
                                                         : theme().muted,
                ui().fonts.small);
    draw_text(list, {at.x + text_left, y}, ellipsize_to_width(moment.text, width - text_left),
              theme().text);
  }
  gap(14);
}

void OverviewView::draw_plots() const {
  DrawListPainter painter(*ImGui::GetWindowDrawList());
  const ImVec2 size{ImGui::GetContentRegionAvail().x, px(overview::plot_height(overview))};
  for (const overview::Plot& plot : overview.plots) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    ImGui::Dummy({size.x, size.y + px(6)});
    if (ImGui::IsItemVisible())
      overview::paint_plot(painter, overview, plot, {at.x, at.y, at.x + size.x, at.y + size.y},
                           overview.moments[moment_].pictured);
    add_test_probe("curves:" + plot.title, at, {at.x + size.x, at.y + size.y});
  }
}

}  // namespace window
