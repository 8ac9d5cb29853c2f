#include "app/window/pages/design/advice_view.h"

#include "app/window/pages/design/figures.h"
#include "app/window/pages/design/report_view.h"
#include "app/window/pages/gallery/tiles.h"
#include "app/window/widgets/card.h"
#include "labs/engine/catalog/labs.h"

namespace window {
namespace {

// A candidate is named after its mechanism, which a fix or an edit may replace.
std::string with_neutral_title(const std::string& text) {
  const double load =
      review::parse_requirements(entries_or_none(text, review::kRequirementsBlock)).load;
  return "# Design for " + review::wording::rate(load) + text.substr(text.find('\n'));
}

const char* advice_headline(const advice::Advice& answer, bool is_running) {
  if (is_running) return "Trying designs";
  if (!answer.is_complete) return "The search was cancelled";
  const bool passes =
      std::ranges::any_of(answer.candidates, &review::Report::passes, &advice::Candidate::report);
  return passes ? "Designs for these requirements" : "No design meets all of this";
}

}  // namespace

void draw_lab_links(const std::vector<std::string>& labs, ActionQueue& actions) {
  for (const std::string& lab : labs) {
    const std::string title = "Lab: " + catalog::lab_title(lab);
    if (&lab != &labs.front()) same_line_if_room(text_size(title).x);
    if (flat_button(title)) actions.enqueue(OpenLab{lab, {}, false, {}});
  }
}

void AdviceView::draw(DesignFrame& frame) {
  AdviceTask& task = *frame.work.advice();
  if (flat_button(frame.work.is_open() ? "\u2190 Back to the review" : "\u2190 Back"))
    frame.later(&DesignWork::show_review);
  if (frame.waits_for_build) return;
  if (!task.error().empty()) return draw_review_error("No design can be suggested", task.error());
  const advice::Advice nothing;
  const advice::Advice& answer = task.latest() != nullptr ? *task.latest() : nothing;
  paragraph(advice_headline(answer, task.is_running()), theme().text, ui().fonts.title);
  if (!task.is_running())
    paragraph("Every figure opens the run that shows it. * marks an estimate from a lighter load.");
  else if (draw_review_progress(answer.progress, "Sizing and reviewing each candidate"))
    task.cancel();
  gap();
  for (const reports::Row& conflict : reports::conflicts_table(answer).rows) {
    ImGui::PushID(conflict[1].text.c_str());
    const Card card({.edge = theme().bad});
    paragraph(conflict[0].text, theme().bad, ui().fonts.strong);
    paragraph(plain_sentence(conflict[1].text), theme().text);
    if (!conflict[1].run.empty() && button("Open the run that shows it"))
      frame.actions.enqueue(OpenEvidence{conflict[1].run});
    ImGui::PopID();
  }
  if (answer.candidates.empty()) return;
  draw_tiles(answer);
  draw_candidate(chosen_candidate(answer), frame);
}

// Until they are ranked, the best is the first that has missed nothing.
const advice::Candidate& AdviceView::chosen_candidate(const advice::Advice& answer) {
  const auto found = std::ranges::find(answer.candidates, chosen_, &advice::Candidate::title);
  if (found != answer.candidates.end()) return *found;
  if (answer.is_complete) return answer.candidates.front();
  return *std::ranges::min_element(answer.candidates, {}, [](const advice::Candidate& one) {
    return one.report.count(review::Status::missed);
  });
}

void AdviceView::draw_tiles(const advice::Advice& answer) {
  TileGrid grid(220, 88);
  for (const advice::Candidate& candidate : answer.candidates) {
    const review::Report& report = candidate.report;
    const Tile tile =
        grid.add("candidate:" + candidate.title, &candidate == &chosen_candidate(answer));
    tile.draw_line(14, candidate.title, theme().text, ui().fonts.strong);
    if (report.cost) tile.draw_line(36, reports::monthly_cost(report).text, theme().text);
    const Color ink = report.passes()                            ? theme().good
                      : report.count(review::Status::missed) > 0 ? theme().bad
                                                                 : theme().muted;
    tile.draw_line(58, reports::headline(report), ink, ui().fonts.small);
    if (tile.pressed) chosen_ = candidate.title;
  }
}

void AdviceView::draw_candidate(const advice::Candidate& candidate, DesignFrame& frame) {
  {
    const Card card;
    paragraph(candidate.title, theme().text, ui().fonts.strong);
    sketch_.draw(candidate.text);
    if (button("Use this design", {.primary = true}, "Opens it with its full review"))
      frame.later([text = with_neutral_title(candidate.text)](DesignWork& work) {
        if (work.is_open()) work.keep();
        work.open_copy(text);
        work.keep();
      });
  }
  reports::Table verdicts = reports::verdicts_table(candidate.report);
  if (std::ranges::count(candidate.report.verdicts, review::Topic::budget,
                         &review::Verdict::topic) == 0)
    verdicts.rows.push_back({{}, {"Cost"}, reports::monthly_cost(candidate.report)});
  draw_report_table(verdicts, frame.actions);
  draw_report_heading("What to know about it");
  draw_report_table(reports::reasons_table(candidate), frame.actions);
  draw_lab_links(candidate.labs, frame.actions);
}

}  // namespace window
