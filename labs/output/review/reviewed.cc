#include "labs/output/review/reviewed.h"

#include <cmath>

#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace reports {

std::optional<double> Reviewed::score() const {
  if (exercise == nullptr || !passes() || !report.cost) return std::nullopt;
  return report.cost->total();
}

Reviewed prepare_review(const review::Design& design) {
  Reviewed reviewed{.design = design, .exercise = advice::exercise_of(design.text)};
  if (reviewed.exercise != nullptr)
    reviewed.broken_rule = advice::broken_rule(*reviewed.exercise, reviewed.design);
  return reviewed;
}

std::string tail_name(const review::Requirements& all) {
  return "p" + strings::format_general(all.latency ? 100 * all.latency->share : 99, 6);
}

std::string headline(const review::Report& report) {
  const std::size_t all = report.verdicts.size();
  if (all == 0) return "Not reviewed yet";
  if (report.passes() && all == 1) return "Meets its requirement";
  if (report.passes() && all == 2) return "Meets both requirements";
  if (report.passes()) return "Meets all " + strings::format_integer(all, "requirement");
  std::string line = "Meets " + std::to_string(report.count(review::Status::met)) + " of " +
                     strings::format_integer(all, "requirement");
  if (report.count(review::Status::pending) > 0) return line + " so far";
  if (const std::size_t unknown = report.count(review::Status::not_measured); unknown > 0)
    line += ", " + std::to_string(unknown) + " not measured";
  return line;
}

std::string fix_label(const review::Fix& fix) {
  std::string label = strings::join(fix.changes, ". ") + ": ";
  if (!fix.effect.empty()) label += mark_estimate(fix.effect, fix.run) + ", ";
  const double change = std::round(std::abs(fix.dollars));
  label += change == 0 ? "same cost" : (fix.dollars < 0 ? "-" : "+") + wording::dollars(change);
  if (fix.latency_ms >= 1 && std::isfinite(fix.latency_ms))
    label += ", +" + wording::milliseconds(fix.latency_ms);
  return fix.is_enough || fix.breaks_another ? label : label + " (not enough)";
}

std::string exercise_result(const Reviewed& reviewed) {
  if (reviewed.exercise == nullptr) return "";
  if (!reviewed.broken_rule.empty()) return "This design does not count. " + reviewed.broken_rule;
  const auto score = reviewed.score();
  if (!score) return "Not passed yet.";
  return "Passed. The score is the cost: " +
         mark_estimate(wording::dollars(*score), reviewed.report.cost->run) + " a month.";
}

std::string mark_estimate(std::string figure, const review::Evidence& run) {
  if (run.is_estimate() && !figure.empty()) figure += '*';
  return figure;
}

std::string scale_note(const review::Evidence& run) {
  if (!run.is_estimate()) return "";
  return "An estimate: this run has 1/" +
         strings::format_general(std::ceil(run.scale * 10) / 10, 9) + " of the required load.";
}

}  // namespace reports
