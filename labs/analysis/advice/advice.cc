#include "labs/analysis/advice/advice.h"

#include "labs/analysis/advice/conflicts.h"
#include "labs/analysis/advice/selection.h"
#include "labs/text/strings.h"

namespace advice {
namespace {

constexpr int kMaxRepairs = 2;
constexpr double kFirstReviews = 0.7;  // Their share of the progress. The rest is for repairs.

// The requirements that are not met, other than the budget.
std::ptrdiff_t count_defects(const review::Report& report) {
  return std::ranges::count_if(report.verdicts, [](const review::Verdict& verdict) {
    return verdict.status != review::Status::met && verdict.topic != review::Topic::budget;
  });
}

auto rank_of(const Candidate& candidate) {
  const review::Report& report = candidate.report;
  return std::tuple(!report.passes(), !report.is_complete, count_defects(report),
                    report.cost ? report.cost->total() : 0);
}

review::Report review_text(const std::string& text, const review::Options& options) {
  return review::run_review(review::read_design("design", text), options);
}

// Not if it is over the budget already, and a cheaper one needs no repair.
bool is_worth_repairing(const review::Report& report, const std::vector<Candidate>& candidates) {
  if (!report.is_complete || count_defects(report) == 0) return false;
  const review::Verdict& last = report.verdicts.back();
  if (last.topic != review::Topic::budget || last.status == review::Status::met) return true;
  return std::ranges::none_of(candidates, [&](const Candidate& other) {
    return count_defects(other.report) == 0 && other.report.cost->total() <= report.cost->total();
  });
}

// Otherwise the candidate's sentences would describe another system.
bool keeps_kinds(const Candidate& candidate, const review::Fix& fix) {
  const std::vector<std::string> after = guide::read_kind_names(fix.system);
  return std::ranges::all_of(
      guide::read_kind_names(review::block_text(candidate.text, review::kSystemBlock)),
      [&](const std::string& kind) { return std::ranges::count(after, kind) > 0; });
}

// Applies a fix that the review has found. False if there is none that leaves fewer requirements missed.
bool repair(Candidate& candidate, const review::Options& options) {
  review::Options with_fixes = options;
  with_fixes.tries_fixes = true;
  const review::Report examined = review_text(candidate.text, with_fixes);
  for (const review::Verdict& verdict : examined.verdicts) {
    if (!verdict.fix || !verdict.fix->is_enough || verdict.topic == review::Topic::budget ||
        !keeps_kinds(candidate, *verdict.fix))
      continue;
    std::string text =
        review::with_block(candidate.text, review::kSystemBlock, verdict.fix->system);
    review::Report report = review_text(text, options);
    if (!report.is_complete || count_defects(report) >= count_defects(candidate.report)) continue;
    candidate.text = std::move(text);
    candidate.report = std::move(report);
    candidate.reasons.push_back(
        "That draft missed \"" + verdict.title +
        "\", so the review changed it: " + strings::join(verdict.fix->changes, ". ") + ".");
    return true;
  }
  return false;
}

}  // namespace

Advice advise(const review::Entries& requirements, const review::Entries& assumptions,
              const Options& options) {
  const Needs needs(review::parse_requirements(requirements),
                    review::parse_assumptions(assumptions));
  Advice advice{.candidates = select_candidates(needs), .conflicts = find_conflicts(needs)};
  for (Candidate& candidate : advice.candidates) {
    candidate.text = review::with_entries(candidate.text, review::kRequirementsBlock, requirements);
    candidate.text = review::with_entries(candidate.text, review::kAssumptionsBlock, assumptions);
  }
  options.on_progress(advice);

  const review::Options quiet{.threads = options.threads,
                              .is_thorough = false,
                              .tries_fixes = false,
                              .go_on = options.go_on};
  const double each = 1 / static_cast<double>(advice.candidates.size());
  for (Candidate& candidate : advice.candidates) {
    review::Options watched = quiet;
    watched.on_progress = [&, before = advice.progress](const review::Report& report) {
      candidate.report = report;
      for (Conflict& conflict : advice.conflicts) attach_run(conflict, advice.candidates);
      advice.progress = before + kFirstReviews * each * report.progress;
      options.on_progress(advice);
    };
    if (options.go_on()) watched.on_progress(review_text(candidate.text, watched));
  }
  for (Candidate& candidate : advice.candidates) {
    if (!advice.conflicts.empty() || !options.go_on()) break;
    for (int round = 0; round < kMaxRepairs; ++round)
      if (!is_worth_repairing(candidate.report, advice.candidates) || !repair(candidate, quiet))
        break;
    advice.progress = std::min(1.0, advice.progress + (1 - kFirstReviews) * each);
    options.on_progress(advice);
  }

  std::ranges::stable_sort(advice.candidates, {}, rank_of);
  if (!options.go_on()) return advice;
  if (auto conflict = budget_conflict(advice.candidates))
    advice.conflicts.push_back(*std::move(conflict));
  advice.progress = 1;
  advice.is_complete = true;
  return advice;
}

}  // namespace advice
