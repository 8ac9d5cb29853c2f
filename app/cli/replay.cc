// `faultline replay RUN`: re-runs a recorded run from its file and reports whether every event is
// identical.
#include "labs/engine/replay/replay.h"

#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "app/version.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/engine/replay/record_recipe.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/text/format.h"

namespace cli {
namespace {

void print_divergence(const record::RunHeader& header, const replay::Result& result) {
  const auto& parting = *result.parting;
  std::cout << "the runs diverge at row " << parting.row << ", after "
            << strings::format_integer(result.same, "event") << " that matched"
            << (parting.differs.empty() ? "" : "; what differs: " + parting.differs) << "\n"
            << "  recorded  " << escape_line(parting.recorded) << "\n"
            << "  replayed  " << escape_line(parting.again) << "\n";
  if (header.program != app::program_version())
    std::cout << "it was recorded by " << escape_line(header.program) << ", and this is "
              << app::program_version()
              << ": different versions may produce different runs from the same commands\n";
}

int record_again(const ReplayArguments& a) {
  exports::check_outputs(record::run_file_paths(a.record),
                         {.replace = a.force, .inputs = {a.path}});
  const replay::Recipe recipe = load_recipe(a.path);
  if (a.force) record::remove_run_file(a.record);
  const auto report_progress = make_interruptible_progress_printer();
  const replay::RecordedRun made = replay::record_recipe(recipe, a.record, report_progress);
  report_progress(1);
  std::cout << format_run_header(recipe.header);
  for (const std::string& refused : made.refused) std::cout << escape_line(refused) << "\n";
  std::cout << "recorded in " << escape_line(a.record) << "\n";
  return kValid;
}

}  // namespace

int replay_run(const ReplayArguments& a) {
  if (!a.record.empty()) return catch_rerun_errors(a.path, [&] { return record_again(a); });
  try {
    const auto recording = catalog::open_run(a.path);
    const auto& header = recording->header();
    std::cout << format_run_header(header) << std::flush;
    const replay::Result result = replay::replay(*recording, make_progress_printer());
    if (result.parting) print_divergence(header, result);
    else std::cout << strings::format_integer(result.same, "event") << ", identical\n";
    if (const std::string missing = replay::describe_unrecorded(header); !missing.empty())
      std::cout << "not compared: " << missing << "\n";
    return result.parting ? kInvalid : kValid;
  } catch (const replay::NotReproducible& why) {
    return report_error(kUnknown, a.path + " cannot be replayed: " + why.what());
  } catch (const record::BadRun& bad) {
    return report_error(kBadData, bad.what());
  }
}

}  // namespace cli
