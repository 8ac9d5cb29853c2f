// `faultline export RUN --format F --out PATH`.
#include <filesystem>
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/interrupt_guard.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "app/window/platform/animation_export.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/output/exports/exports.h"
#include "labs/output/exports/sqlite_export.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

int export_animation(const ExportArguments& a, std::shared_ptr<const record::Recording> recording,
                     exports::Range range) {
  library::ExportJobSpec job;
  job.run = std::move(recording);
  job.range = range;
  job.from_path = a.path;
  job.to_path = a.out;
  job.force = a.force;
  const InterruptGuard interruptible;
  const auto report_progress = make_progress_printer();
  window::AnimationExport animation(job, charts::dark_theme(), {});
  for (bool more = true; more;) {
    if (interrupted) return report_error(kInterrupted, "stopped");
    more = animation.advance();
    if (report_progress) report_progress(animation.progress());
  }
  std::cout << animation.frames() << " frames written to " << escape_line(a.out) << "\n";
  return kValid;
}

int export_sweep(const ExportArguments& a) try {
  const sweep::SweepResults results = sweep::read_sweep_results(a.path);
  if (a.format != "sqlite")
    return report_error(kUsage, "a sweep can be exported only with --format sqlite");
  exports::AtomicOutput out(
      a.out, {.replace = a.force, .inputs = {a.path + "/sweep.json", a.path + "/results.jsonl"}});
  exports::write_sweep_database(results, out);
  out.finish();
  std::cout << strings::format_integer(results.lines.size(), "run") << " written to "
            << escape_line(a.out) << "\n";
  return kValid;
} catch (const sweep::BadSweep& bad) {
  return report_error(kBadData, bad.what());
}

}  // namespace

int export_run(const ExportArguments& a) {
  if (std::error_code ignored; std::filesystem::exists(a.path + "/sweep.json", ignored))
    return catch_run_file_errors(a.path, [&] { return export_sweep(a); });
  exports::ExportRequest request;
  request.format = exports::find_format(a.format);
  request.path = a.out;
  request.force = a.force;
  request.inputs = {a.path};
  request.metric = a.metric;
  core::Duration from{}, to{};
  if (!a.from.empty() && core::parse(a.from, from)) request.range.from = core::kStart + from;
  if (!a.to.empty() && core::parse(a.to, to)) request.range.to = core::kStart + to;
  request.progress = make_progress_printer();
  return catch_run_file_errors(a.path, [&] {
    try {
      const auto recording = catalog::open_run(a.path);
      if (a.format == kPicture) return export_picture(a, recording);
      if (a.format == window::kAnimationFormat.name)
        return export_animation(a, recording, request.range);
      if (const std::string notice = exports::size_notice(
              *request.format, exports::count_events(*recording, request.range));
          !notice.empty())
        std::cerr << notice << std::endl;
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
