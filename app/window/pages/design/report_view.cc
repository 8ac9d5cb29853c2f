#include "app/window/pages/design/report_view.h"

#include <cmath>

#include "app/window/pages/design/figures.h"
#include "app/window/widgets/card.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using review::Status;

constexpr float kVerdictPadding = 12, kVerdictIcon = 42;
constexpr std::array kRunLinks{"Load test", "Peak run",   "Worst fault", "History",
                               "Fault run", "Rule check", "Usual load"};
static_assert(kRunLinks.size() == names(review::Topic{}).size());

std::string verdict_sentence(const review::Verdict& verdict) {
  if (verdict.status == Status::pending) return "Measuring\u2026";
  const std::string sentence = reports::mark_estimate(verdict.sentence, verdict.run);
  return verdict.status == Status::not_measured ? "Not measured. " + sentence : sentence;
}

float fix_width(const review::Fix& fix) {
  return button_width(plain_sentence(reports::fix_label(fix))) + ImGui::GetFrameHeight() + px(4);
}

// A label that is too long for the button stands beside it.
float fix_text_width(float room) { return room - button_width("Apply") - px(48); }

void draw_fix(const review::Verdict& verdict, ImVec2 at, float room, DesignFrame& frame) {
  const review::Fix& fix = *verdict.fix;
  const std::string label = plain_sentence(reports::fix_label(fix));
  const bool fits = fix_width(fix) <= room;
  if (!fits) {
    draw_sentence({at.x, at.y + px(2)}, label, fix_text_width(room), theme().accent);
    at.x += fix_text_width(room) + px(16);
  }
  ImGui::SetCursorScreenPos(at);
  if (button(fits ? label : "Apply", {.primary = fix.is_enough, .selected = true},
             "This fix was run: " + plain_sentence(fix.sentence) + "\nClick to apply it."))
    frame.later([system = fix.system](DesignWork& work) { work.replace_system(system); });
  add_test_probe("fix:" + verdict.title, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  ImGui::SameLine(0, px(4));
  if (icon_button(Icon::play, "Open the run with the fix", {.enabled = !fix.run.empty()}))
    frame.actions.enqueue(OpenEvidence{fix.run});
}

// An icon, the title, the sentence, and at the right a link or the fix. A long fix gets its own line.
void draw_verdict(const review::Verdict& verdict, float title_width, DesignFrame& frame) {
  const Theme& t = theme();
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x, padding = px(kVerdictPadding);
  const float left = at.x + px(kVerdictIcon) + title_width, room = at.x + width - px(8) - left;
  const bool is_fix_beside = verdict.fix && fix_width(*verdict.fix) < room * 0.52f;
  const bool has_link = !is_fix_beside && !verdict.run.empty() && room > px(400);
  const float beside = is_fix_beside ? fix_width(*verdict.fix) : has_link ? px(76) : 0;
  const std::string sentence = verdict_sentence(verdict);
  const float text_width = room - beside - px(12);
  const float text_height = std::ceil(sentence_size(sentence, text_width).y) + 2 * padding;
  ImVec2 end{at.x + width, at.y + text_height};
  if (verdict.fix && !is_fix_beside) {
    const std::string label = plain_sentence(reports::fix_label(*verdict.fix));
    end.y += std::max(px(34), sentence_size(label, fix_text_width(room)).y + px(8));
  }

  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(at, end, faded(t.raised, 0.45f), px(8));
  if (verdict.status == Status::missed) list.AddRect(at, end, t.bad, px(8));
  draw_verdict_icon({at.x + px(22), at.y + px(20)}, verdict.status);
  draw_text(list, {at.x + px(kVerdictIcon), at.y + padding}, verdict.title, t.text,
            ui().fonts.strong);
  draw_sentence({left, at.y + padding}, sentence, text_width,
                verdict.status == Status::pending ? t.muted : t.text);
  ImGui::PushID(verdict.title.c_str());
  if (is_fix_beside)
    draw_fix(verdict, {left + room - beside, at.y + text_height / 2 - px(14)}, beside, frame);
  else if (verdict.fix) draw_fix(verdict, {left, at.y + text_height - px(4)}, room, frame);
  const bool is_hovered = link_to_run(
      verdict.title, {.text = "", .run = verdict.run}, at,
      {width - (is_fix_beside ? beside + px(12) : 0), text_height - px(4)}, frame.actions);
  ImGui::PopID();
  if (is_hovered) list.AddRect(at, end, t.accent, px(8));
  if (has_link)
    draw_text(list, {end.x - px(14), at.y + padding + 1},
              verdict.status == Status::not_measured
                  ? "See why"
                  : kRunLinks[static_cast<std::size_t>(verdict.topic)],
              t.accent, ui().fonts.small, 1);
  add_test_probe("verdict:" + verdict.title + ":" + reports::verdict_row(verdict)[0].text, at, end);
  ImGui::SetCursorScreenPos(at);
  ImGui::Dummy({width, end.y - at.y - px(2)});
}

void draw_verdicts(const review::Report& report, DesignFrame& frame) {
  float title_width = 0;
  for (const review::Verdict& verdict : report.verdicts)
    title_width = std::max(title_width, text_size(verdict.title, ui().fonts.strong).x + px(24));
  for (const review::Verdict& verdict : report.verdicts) draw_verdict(verdict, title_width, frame);
}

void draw_verdict_notes(const reports::Reviewed& reviewed) {
  if (const double overhead = reviewed.design.system.machine.overhead; overhead > 1)
    paragraph("These machines are slow: messages and stores cost " +
                  strings::format_count(overhead) +
                  " times as much CPU as on real ones, which hold far more.",
              theme().muted, ui().fonts.small);
  const auto lacks_fix = [](const review::Verdict& verdict) {
    return verdict.status == Status::missed && !(verdict.fix && verdict.fix->is_enough);
  };
  if (reviewed.exercise == nullptr && reviewed.report.is_complete &&
      std::ranges::any_of(reviewed.report.verdicts, lacks_fix))
    paragraph("Where no fix is enough, Suggest a design tries other architectures.", theme().muted,
              ui().fonts.small);
}

// With the cost at the right, where there is room.
void draw_headline(const review::Report& report, ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const std::string headline = reports::headline(report);
  const reports::Cell cost = reports::monthly_cost(report);
  const ImVec2 size = text_size(cost.text, ui().fonts.title);
  const ImVec2 corner{at.x + ImGui::GetContentRegionAvail().x - size.x, at.y};
  if (report.cost && corner.x > at.x + text_size(headline, ui().fonts.title).x + px(24)) {
    const bool is_hovered = link_to_run("cost", cost, corner, size, actions);
    draw_text(*ImGui::GetWindowDrawList(), corner, cost.text,
              is_hovered ? theme().accent : theme().muted, ui().fonts.title);
  }
  ImGui::SetCursorScreenPos(at);
  paragraph(headline, theme().text, ui().fonts.title);
}

// As high while it runs as afterwards, so that the verdicts stay where they are.
void draw_review_status(ReviewTask& task, bool has_estimates, DesignFrame& frame) {
  const review::Report& report = task.latest()->report;
  const std::string runs = strings::format_integer(report.runs, "simulated run");
  const float bottom = ImGui::GetCursorPosY() + px(30);
  if (task.is_running()) {
    if (draw_review_progress(report.progress, report.activity)) task.cancel();
  } else if (!report.is_complete) {
    text("Cancelled after " + runs + ".", theme().warn);
    ImGui::SameLine();
    if (flat_button("Review again")) frame.later(&DesignWork::restart_tasks);
  } else {
    paragraph("Measured in " + runs + ". Every figure opens the run that shows it." +
              (has_estimates ? " * marks an estimate from a lighter load." : ""));
  }
  ImGui::SetCursorPosY(std::max(bottom, ImGui::GetCursorPosY()));
}

void draw_plot_and_matrices(const reports::Reviewed& reviewed, ActionQueue& actions) {
  if (reviewed.report.load.curve.empty()) return;
  const float width = ImGui::GetContentRegionAvail().x;
  const bool is_wide = width > px(820);
  const float plot_width = is_wide ? std::floor(width * 0.42f) : width;
  ImGui::BeginGroup();
  draw_report_heading(reports::kLoadPlotTitle);
  draw_load_plot(reports::load_plot(reviewed),
                 {plot_width, safe_clamp(plot_width * 0.7f, px(220), px(is_wide ? 340 : 260))},
                 actions);
  ImGui::EndGroup();
  if (reviewed.report.faults.empty()) return;
  if (is_wide) ImGui::SameLine(0, px(24));
  ImGui::BeginGroup();
  draw_report_heading("If this fails, what do users notice?");
  draw_fault_matrices(reports::fault_matrices(reviewed.report), ImGui::GetContentRegionAvail().x,
                      actions);
  ImGui::EndGroup();
}

// If it has nothing to show, this draws why.
bool has_report_to_draw(const ReviewTask& task, const std::string& name, const DesignFrame& frame) {
  if (!task.error().empty() && !frame.waits_for_build)
    draw_review_error(name + " cannot be reviewed", task.error());
  return task.error().empty() && task.latest() != nullptr;
}

}  // namespace

bool draw_review_progress(double part, const std::string& activity) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImGui::SetCursorScreenPos({at.x, at.y + px(7)});
  progress_bar(part, px(160));
  ImGui::SetCursorScreenPos({at.x + px(172), at.y - px(2)});
  const bool is_cancelled = flat_button("Cancel", "Keeps what has been measured");
  ImGui::SetCursorScreenPos({ImGui::GetItemRectMax().x + px(12), at.y});
  fitted_text(plain_sentence(activity), ImGui::GetContentRegionAvail().x, theme().muted);
  return is_cancelled;
}

void draw_review_error(const std::string& title, const std::string& why) {
  const Card card({.edge = theme().bad});
  paragraph(title, theme().bad, ui().fonts.strong);
  paragraph(strings::capitalize(plain_sentence(why)), theme().text);
}

void draw_design_review(DesignFrame& frame) {
  ReviewTask& task = *frame.work.review();
  if (!has_report_to_draw(task, "This design", frame)) return;
  const reports::Reviewed& reviewed = *task.latest();
  const reports::Tables details = reports::detail_tables(reviewed);
  const bool has_estimates = reports::has_estimates(details) ||
                             reports::has_estimates({reports::verdicts_table(reviewed.report)});
  draw_headline(reviewed.report, frame.actions);
  draw_review_status(task, has_estimates, frame);
  draw_verdicts(reviewed.report, frame);
  draw_verdict_notes(reviewed);
  draw_plot_and_matrices(reviewed, frame.actions);
  for (const reports::Table& table : details) draw_report_table(table, frame.actions);
  if (has_estimates) paragraph(reports::kEstimateNote);
}

void draw_design_comparison(DesignFrame& frame) {
  ReviewTask &other = *frame.work.compared(), &own = *frame.work.review();
  if (flat_button("\u2190 Back to the review")) frame.later(&DesignWork::show_review);
  paragraph("Two designs, the same requirements", theme().text, ui().fonts.title);
  if (!has_report_to_draw(other, "The other design", frame) ||
      !has_report_to_draw(own, "This design", frame))
    return;
  const std::vector<reports::Reviewed> both = frame.work.results();
  const reports::Tables tables = reports::comparison_tables(both[0], both[1]);
  draw_review_status(both[0].report.is_complete ? own : other, reports::has_estimates(tables),
                     frame);
  for (const reports::Table& table : tables) draw_report_table(table, frame.actions);
  draw_report_heading(reports::kLoadPlotTitle);
  draw_load_plot(reports::load_plot(both[0], both[1]),
                 {std::min(px(720), ImGui::GetContentRegionAvail().x), px(280)}, frame.actions);
}

}  // namespace window
