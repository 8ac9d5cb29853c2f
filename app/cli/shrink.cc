// `faultline shrink RUN`: reduces a run's commands to a short script that reproduces its violation.
// Exit 0: found; 2: there was no violation, or it does not reproduce.
#include "labs/analysis/compare/shrink.h"

#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/replay/record_recipe.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/text/format.h"
#include "labs/text/shell_quote.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

// The command that reproduces the violation from the lab alone.
std::string rerun_command_line(const ShrinkArguments& a, const replay::Recipe& recipe,
                               const std::string& script) {
  const bool in_catalog = is_catalog_lab(recipe.header);
  const std::string line = rerun_command(in_catalog ? recipe.header.lab : "lab.md", recipe.header) +
                           " --script " + strings::shell_quote(script) + " --for " +
                           core::text(recipe.end - core::kStart);
  return (in_catalog
              ? ""
              : "the lab: faultline show " + strings::shell_quote(a.path) + " --lab > lab.md\n") +
         line;
}

int run_shrink(const ShrinkArguments& a) {
  const exports::OutputOptions output{.replace = a.force, .inputs = {a.path}};
  std::vector<std::string> targets = record::run_file_paths(a.record);
  targets.push_back(a.out);
  exports::check_outputs(targets, output);
  const replay::Recipe recipe = load_recipe(a.path);
  const auto promises =
      a.promises.empty() ? std::vector<check::Promise>{} : check::promises_kept_by(a.promises);
  const auto line = make_interruptible_progress_printer();
  const auto broken = compare::find_violation(recipe, promises, line);
  if (!broken)
    return report_error(
        kUnknown, a.path + ": the replay violates no guarantee; use --guarantee to check others");
  const compare::ShrinkResult shrunk = compare::shrink(recipe, *broken, line);
  line(1);
  const std::string script = session::to_script(shrunk.recipe.commands);
  std::cout << format_run_header(recipe.header)
            << "violated: " << escape_line(compare::name_of(shrunk.broken)) << "\n"
            << strings::format_integer(shrunk.given, "command") << ", of which "
            << shrunk.recipe.commands.size()
            << (shrunk.recipe.commands.size() == 1 ? " is" : " are") << " needed; replayed "
            << strings::format_integer(shrunk.reruns) << " times\n\n"
            << escape_text(script) << "\n"
            << escape_text(shrunk.broken.reason) << "\n";
  if (!a.out.empty()) {
    exports::write_file(a.out,
                        "# Violates " + escape_line(compare::name_of(shrunk.broken)) + ": " +
                            escape_line(shrunk.broken.reason) + "\n" + script,
                        output);
    std::cout << "\nwritten to " << escape_line(a.out) << "\n";
  }
  std::cout << (a.out.empty() ? "\n" : "")
            << escape_text(
                   rerun_command_line(a, shrunk.recipe, a.out.empty() ? "script.txt" : a.out))
            << "\n";
  if (!a.record.empty()) {
    if (a.force) record::remove_run_file(a.record);
    replay::record_recipe(shrunk.recipe, a.record, line);
    line(1);
    std::cout << "recorded in " << escape_line(a.record) << "\n";
  }
  return kValid;
}

}  // namespace

int shrink_run(const ShrinkArguments& a) {
  return catch_rerun_errors(a.path, [&] { return run_shrink(a); });
}

}  // namespace cli
