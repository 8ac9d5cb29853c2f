// `faultline review` judges a design or compares two, and `faultline advise` proposes some.
#include <filesystem>
#include <iostream>
#include <set>

#include "app/cli/cli.h"
#include "app/cli/design/review_printer.h"
#include "app/cli/interrupt_guard.h"
#include "app/library/atomic_file.h"
#include "app/library/design_text.h"
#include "labs/engine/record/run_file.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/output/review/writers.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using reports::Reviewed;

exports::OutputOptions review_output(const ReviewArguments& a) {
  return {.replace = a.force, .inputs = a.designs};
}

// The number of runs is not known yet, so every name that a run could get counts as an output.
void check_review_outputs(std::vector<std::string> files, const std::string& runs_folder,
                          const exports::OutputOptions& output) {
  if (!runs_folder.empty()) {
    library::make_folder(runs_folder);
    std::set<std::string> names{"run-1.md"};
    for (const std::string& file : files)
      names.insert(std::filesystem::path(file).filename().string());
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(runs_folder, ignored))
      names.insert(entry.path().filename().string());
    for (const std::string& name : names)
      if (exports::name_matches(name, "run-+([0-9]).md")) files.push_back(runs_folder + "/" + name);
  }
  exports::check_outputs(files, output);
}

void write_review_runs(const std::string& folder, const reports::RunIndex& runs,
                       const exports::OutputOptions& output) {
  if (folder.empty()) return;
  for (const reports::RunIndex::Run& run : runs.all())
    exports::write_file(folder + "/" + run.name + ".md", run.lab_file, output);
}

std::string with_overrides(const std::string& text, std::string_view block, review::Entries given) {
  if (given.empty()) return text;
  given.merge(review::read_entries(text, block));
  return review::with_entries(text, block, given);
}

std::string with_design_options(const std::string& text, const DesignArguments& a) {
  review::Entries assumed;
  for (const std::string& assignment : a.assumptions) {
    const std::size_t equals = assignment.find('=');
    if (equals == std::string::npos)
      throw guide::BadLab("--assume takes NAME=VALUE, such as node_price=90");
    assumed[assignment.substr(0, equals)] = assignment.substr(equals + 1);
  }
  review::parse_assumptions(assumed);
  return with_overrides(with_overrides(text, review::kRequirementsBlock, a.requirements),
                        review::kAssumptionsBlock, assumed);
}

// A second design without requirements gets those of the first.
std::vector<Reviewed> read_designs(const ReviewArguments& a) {
  std::vector<Reviewed> designs;
  for (const std::string& name : a.designs) {
    std::string text = library::load_design_text(name);
    if (!designs.empty() && !library::has_requirements(text))
      text = library::with_requirements_of(designs.front().design.text, text);
    if (!library::has_requirements(text) && a.requirements.empty())
      std::cerr << "faultline: it has no `requirements` block, so it only has to hold the load of "
                   "its users\n";
    try {
      text = with_design_options(library::with_default_requirements(text), a);
      review::parse_requirements(review::read_entries(text, review::kRequirementsBlock));
      if (!a.out.empty() && a.fix.empty()) exports::write_file(a.out, text, review_output(a));
      designs.push_back(reports::prepare_review(review::read_design(name, text)));
    } catch (const guide::BadLab& bad) {
      const advice::Exercise* const exercise = advice::exercise_of(text);
      if (exercise == nullptr || exercise->step > 0 ||
          !library::same_system(text, exercise->text) ||
          dynamic_cast<const review::BadRequirement*>(&bad))
        throw guide::BadLab(name + ": " + bad.what());
      throw guide::BadLab("this exercise begins without a system; " +
                          (a.out.empty() ? "`--out FILE` writes a file to add yours to"
                                         : "add yours to " + a.out + ", and review that file"));
    }
  }
  return designs;
}

void print_review(const Reviewed& reviewed, bool with_details, ReviewPrinter& printer) {
  const review::Report& report = reviewed.report;
  if (with_details)
    for (const reports::Table& table : reports::detail_tables(reviewed)) printer.print(table);
  printer.print(reports::verdicts_table(report));
  printer.print(reports::fixes_table(report));
  if (!report.is_thorough) printer.print_line(std::string("\n") + reports::kQuickNote);
  printer.print_line((report.is_complete ? "\nMeasured in " : "\nStopped after ") +
                     strings::format_integer(report.runs, "simulated run") + ".");
  if (reviewed.exercise != nullptr) printer.print_line(reports::exercise_result(reviewed));
}

void write_fixed_design(const Reviewed& reviewed, const ReviewArguments& a) {
  for (const review::Verdict& verdict : reviewed.report.verdicts) {
    if (!verdict.fix || core::text(verdict.topic) != a.fix) continue;
    const std::string fixed = library::with_new_system(reviewed.design.text, verdict.fix->system);
    if (fixed != review::with_block(reviewed.design.text, review::kSystemBlock,
                                    review::block_text(fixed, review::kSystemBlock)))
      std::cerr << "faultline: the lab's steps do not fit the new system, and are left out\n";
    return exports::write_file(a.out, fixed, review_output(a));
  }
  throw guide::BadLab("the review has no fix for `" + a.fix + "`, so " + a.out +
                      " was not written");
}

int review_exit_code(const std::vector<Reviewed>& designs) {
  if (interrupted) return kInterrupted;
  for (const Reviewed& reviewed : designs)
    if (reviewed.report.count(review::Status::missed) > 0 || !reviewed.broken_rule.empty())
      return kInvalid;
  return std::ranges::all_of(designs, &Reviewed::passes) ? kValid : kUnknown;
}

int review_and_report(const ReviewArguments& a) {
  check_review_outputs({a.out, a.html}, a.runs, review_output(a));
  std::vector<Reviewed> designs = read_designs(a);
  reports::RunIndex runs;
  ReviewPrinter printer(a.runs.empty() ? nullptr : &runs, a.json);
  const InterruptGuard guard;
  const auto on_progress = [&](const review::Report& report) {
    printer.print_new_verdicts(report);
    printer.show_progress(report.progress, report.activity);
  };
  std::optional<review::Topic> only_fix;
  if (review::Topic topic{}; a.quick && core::parse(a.fix, topic)) only_fix = topic;
  for (Reviewed& reviewed : designs) {
    printer.begin_design(reviewed.design);
    const bool tries_fixes = !a.fix.empty() || (!a.quick && reviewed.exercise == nullptr);
    reviewed.report = review::run_review(reviewed.design, {.threads = a.jobs,
                                                           .is_thorough = !a.quick,
                                                           .tries_fixes = tries_fixes,
                                                           .only_fix = only_fix,
                                                           .go_on = [] { return !interrupted; },
                                                           .on_progress = on_progress});
    if (reviewed.report.is_complete) printer.print_new_verdicts(reviewed.report);
    print_review(reviewed, designs.size() == 1, printer);
  }
  if (designs.size() == 2)
    for (const auto& table : reports::comparison_tables(designs[0], designs[1]))
      printer.print(table);
  printer.print_estimate_note();
  printer.clear_progress();
  if (a.json) std::cout << reports::review_json(designs, runs);
  if (!a.html.empty())
    exports::write_file(a.html, reports::review_html(designs, runs), review_output(a));
  write_review_runs(a.runs, runs, review_output(a));
  if (!a.fix.empty() && !interrupted) write_fixed_design(designs.front(), a);
  return review_exit_code(designs);
}

// The file may have nothing but requirements.
std::string read_requirements_text(const std::string& name) {
  std::error_code ignored;
  if (name.empty()) return "";
  if (!std::filesystem::is_regular_file(name, ignored)) return library::load_design_text(name);
  try {
    return library::read_file(name, 1u << 20).value_or("");
  } catch (const library::StorageError& error) {
    throw guide::BadLab(error.what());
  }
}

// An earlier suggestion may have been edited since, so a file is replaced only with --force.
void save_advice_file(const std::string& folder, const std::string& name, const std::string& text,
                      exports::OutputOptions& output, ReviewPrinter& printer) {
  if (folder.empty()) return;
  const std::string path = library::save_numbered_lab(folder, name, text, output);
  output.inputs.push_back(path);  // The next suggestion must not replace this one.
  printer.print_line("\n  Saved as " + path);
}

void print_candidate(const advice::Candidate& candidate, ReviewPrinter& printer) {
  reports::Table verdicts = reports::verdicts_table(candidate.report);
  verdicts.title = candidate.title + ". " + verdicts.title;
  printer.print(verdicts);
  reports::Table reasons = reports::reasons_table(candidate);
  if (!candidate.labs.empty())
    reasons.rows.push_back({{"Labs"}, {strings::join(candidate.labs, ", ")}});
  reasons.rows.push_back({{"Cost"}, reports::monthly_cost(candidate.report)});
  printer.print(reasons);
}

int advise_and_report(const AdviseArguments& a) {
  const std::string text = with_design_options(read_requirements_text(a.design), a);
  exports::OutputOptions output{.replace = a.force, .inputs = {a.design}};
  check_review_outputs({}, a.runs, output);
  if (!a.out.empty()) library::make_folder(a.out);
  reports::RunIndex runs;
  ReviewPrinter printer(a.runs.empty() ? nullptr : &runs, a.json);
  const InterruptGuard guard;
  const auto on_progress = [&](const advice::Advice& so_far) {
    printer.show_progress(so_far.progress, "Reviewing candidates");
  };
  const advice::Advice answer = advice::advise(
      review::read_entries(text, review::kRequirementsBlock),
      review::read_entries(text, review::kAssumptionsBlock),
      {.threads = a.jobs, .go_on = [] { return !interrupted; }, .on_progress = on_progress},
      review::block_text(text, review::kSystemBlock));
  printer.print(reports::requirements_table(text));
  printer.print(reports::conflicts_table(answer));
  for (const advice::Conflict& conflict : answer.conflicts)
    if (!conflict.run.empty())
      save_advice_file(a.out, "conflict", review::lab_file_of(conflict.run), output, printer);
  bool passes = false;
  for (const advice::Candidate& candidate : answer.candidates) {
    print_candidate(candidate, printer);
    save_advice_file(a.out, "design", candidate.text, output, printer);
    passes |= candidate.report.passes();
  }
  printer.print_estimate_note();
  if (a.out.empty())
    printer.print_line("\n`--out FOLDER` saves each design, and the run that shows a conflict.");
  printer.clear_progress();
  if (a.json) std::cout << reports::advice_json(answer, runs);
  write_review_runs(a.runs, runs, output);
  if (interrupted) return kInterrupted;
  return passes ? kValid : answer.conflicts.empty() ? kUnknown : kInvalid;
}

int catch_design_errors(const std::function<int()>& work) {
  try {
    return work();
  } catch (const guide::BadLab& bad) {
    return report_error(kUsage, bad.what());
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  }
}

}  // namespace

int review_designs(const ReviewArguments& a) {
  if (a.designs.size() > 2)
    return report_error(kUsage, "review takes one design, or two to compare");
  if (a.designs.size() > 1 && !a.out.empty()) return report_error(kUsage, "--out takes one design");
  return catch_design_errors([&] { return review_and_report(a); });
}

int advise_designs(const AdviseArguments& a) {
  return catch_design_errors([&] { return advise_and_report(a); });
}

}  // namespace cli
