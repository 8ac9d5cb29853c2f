// `faultline export RUN --format F --out PATH`.
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/output/exports/exports.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace cli {

int export_run(const ExportArguments& a) {
  exports::ExportRequest request;
  request.format = exports::find_format(a.format);
  request.path = a.out;
  request.force = a.force;
  request.metric = a.metric;
  core::Duration from{}, to{};
  if (!a.from.empty() && core::parse(a.from, from)) request.range.from = core::kStart + from;
  if (!a.to.empty() && core::parse(a.to, to)) request.range.to = core::kStart + to;
  request.progress = make_progress_printer();
  return catch_run_file_errors(a.path, [&] {
    try {
      const auto recording = catalog::open_run(a.path);
      if (a.format == kPicture) return export_picture(a, recording);
      const auto written = exports::export_recording(*recording, request);
      std::cout << strings::format_integer(written.events, "event") << " written to "
                << escape_line(a.out) << "\n";
      if (!written.warning.empty()) std::cerr << written.warning << "\n";
      return kValid;
    } catch (const exports::UnsupportedExport& bad) {
      return report_error(kBadData, bad.what());
    }
  });
}

}  // namespace cli
