#include "labs/analysis/advice/advice.h"

#include "labs/analysis/advice/conflicts.h"
#include "labs/analysis/advice/selection.h"
#include "labs/analysis/advice/sizing.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/strings.h"

namespace advice {
namespace {

constexpr int kMaxRepairs = 2, kMaxRepairsOfDrawn = 5;
constexpr double kFirstReviews = 0.7;  // Their share of the progress. The rest is for repairs.

// The requirements that are not met, other than the budget.
std::ptrdiff_t count_defects(const review::Report& report) {
  return std::ranges::count_if(report.verdicts, [](const review::Verdict& verdict) {
    return verdict.status != review::Status::met && verdict.topic != review::Topic::budget;
  });
}

// Among equals, the order of the selection stands.
auto rank_of(const Candidate& candidate) {
  const review::Report& report = candidate.report;
  return std::tuple(!candidate.is_drawn, !report.passes(), !report.is_complete,
                    count_defects(report));
}

// Empty unless it has users and something that serves them.
std::optional<world::System> whole_system(const std::string& drawn) try {
  world::System system = guide::parse_system_toml(drawn, catalog::kind_resolver());
  const auto is_served = [](const world::Group& group) {
    return is_users(group) && !group.to.empty();
  };
  return std::ranges::any_of(system.groups, is_served) ? std::optional(std::move(system))
                                                       : std::nullopt;
} catch (const guide::BadLab&) {
  return std::nullopt;
}

// The architectures only get and put, so they are no alternative to a system with endpoints of its own.
std::vector<Candidate> first_drafts(const Needs& needs, const std::string& drawn) {
  const std::optional<world::System> own = whole_system(drawn);
  std::vector<Candidate> drafts;
  const bool has_rules = !needs.requirements.rules.empty();
  if (has_rules && !own)
    throw review::BadRequirement(
        "rules",
        "Business rules: they are about your own handlers and keys. Draw those first, and the "
        "advice starts from your system. Or leave the rules out.");
  if (fits_in_a_system(needs) && !has_rules && !(own && review::has_named_endpoints(*own)))
    drafts = select_candidates(needs);
  if (!own) return drafts;
  drafts.resize(std::min<std::size_t>(drafts.size(), 2));
  drafts.insert(
      drafts.begin(),
      {.title = "Based on your design",
       .text = review::with_block("# Based on your design\n", review::kSystemBlock, drawn),
       .reasons =
           {"It is the system that you have drawn, changed only where a requirement is missed."},
       .is_drawn = true});
  return drafts;
}

review::Report review_text(const std::string& text, const review::Options& options) {
  return review::run_review(review::read_design("design", text), options);
}

// Not if it is over the budget already, and a cheaper one needs no repair.
bool is_worth_repairing(const Candidate& candidate, const std::vector<Candidate>& candidates) {
  const review::Report& report = candidate.report;
  if (candidate.is_drawn) return report.is_complete && !report.passes();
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
    if (!verdict.fix) continue;
    if (!candidate.is_drawn &&
        (verdict.topic == review::Topic::budget || !keeps_kinds(candidate, *verdict.fix)))
      continue;
    std::string text =
        review::with_block(candidate.text, review::kSystemBlock, verdict.fix->system);
    review::Report report = review_text(text, options);
    if (!report.is_complete ||
        (!report.passes() && count_defects(report) >= count_defects(candidate.report)))
      continue;
    candidate.text = std::move(text);
    candidate.report = std::move(report);
    candidate.reasons.push_back("To meet \"" + verdict.title +
                                "\": " + strings::join(verdict.fix->changes, ". ") + ".");
    return true;
  }
  return false;
}

}  // namespace

Advice advise(const review::Entries& requirements, const review::Entries& assumptions,
              const Options& options, const std::string& drawn) {
  const Needs needs(review::parse_requirements(requirements),
                    review::parse_assumptions(assumptions));
  Advice advice{.candidates = first_drafts(needs, drawn), .conflicts = find_conflicts(needs)};
  for (Candidate& candidate : advice.candidates) {
    candidate.text = review::with_entries(candidate.text, review::kRequirementsBlock, requirements);
    candidate.text = review::with_entries(candidate.text, review::kAssumptionsBlock, assumptions);
  }
  options.on_progress(advice);

  const review::Options quiet{.threads = options.threads,
                              .is_thorough = false,
                              .tries_fixes = false,
                              .go_on = options.go_on};
  const double each = 1 / std::max(1.0, static_cast<double>(advice.candidates.size()));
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
    for (int round = 0; round < (candidate.is_drawn ? kMaxRepairsOfDrawn : kMaxRepairs); ++round)
      if (!is_worth_repairing(candidate, advice.candidates) || !repair(candidate, quiet)) break;
    if (candidate.is_drawn && !candidate.report.passes() && options.go_on())
      candidate.reasons.push_back(
          "No fix was found for the requirements that are still not met. A full review shows the "
          "closest that was tried.");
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
