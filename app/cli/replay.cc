// `faultline replay RUN`: re-runs a recorded run from its file and reports whether every event is identical.
#include "labs/engine/replay/replay.h"

#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/text/plain.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/version.h"
#include "labs/engine/catalog/runs.h"
#include "labs/text/format.h"

namespace cli {
namespace {

void print_parting(const record::RunHeader& header, const replay::Result& result) {
  const auto& parting = *result.parting;
  std::cout << "the runs diverge at row " << parting.row << ", after " << strings::format_integer(result.same, "event")
            << " that matched" << (parting.differs.empty() ? "" : "; what differs: " + parting.differs) << "\n"
            << "  recorded  " << plain_line(parting.recorded) << "\n"
            << "  replayed  " << plain_line(parting.again) << "\n";
  if (header.program != app::program_version())
    std::cout << "it was recorded by " << plain_line(header.program) << ", and this is " << app::program_version()
              << ": different versions may produce different runs from the same commands\n";
}

}  // namespace

int replay_run(const ReplayArguments& a) {
  try {
    const auto recording = catalog::open_run(a.path);
    const auto& header = recording->header();
    std::cout << origin(header) << std::flush;
    const replay::Result result = replay::replay(*recording, progress_line());
    if (result.parting) print_parting(header, result);
    else std::cout << strings::format_integer(result.same, "event") << ", identical\n";
    if (const std::string missing = replay::not_compared(header); !missing.empty())
      std::cout << "not compared: " << missing << "\n";
    return result.parting ? kInvalid : kValid;
  } catch (const replay::NotAgain& why) {
    return fail(kUnknown, a.path + " cannot be replayed: " + why.what());
  } catch (const record::BadRun& bad) { return fail(kBadData, bad.what()); }
}

}  // namespace cli
