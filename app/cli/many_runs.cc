#include "app/cli/many_runs.h"

#include <unistd.h>

#include <cstdio>
#include <iostream>

#include "app/cli/interrupt_guard.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/engine/record/run_file.h"
#include "labs/text/format.h"

namespace cli {

void ProgressLine::clear() {
  if (::isatty(STDERR_FILENO) != 0) std::fprintf(stderr, "\r%70s\r", "");
}

void ProgressLine::print(const sweep::Progress& progress) {
  if (Clock::now() - last_printed_ < std::chrono::milliseconds(100) || ::isatty(STDERR_FILENO) == 0)
    return;
  last_printed_ = Clock::now();
  if (began_ == Clock::time_point{}) {
    began_ = last_printed_;
    first_ = progress.done;
  }
  const double passed = std::chrono::duration<double>(last_printed_ - began_).count();
  const double each =
      progress.done > first_ ? passed / static_cast<double>(progress.done - first_) : 0;
  std::fprintf(stderr, "\r%s of %s runs, %s failed, %.0f s left    ",
               strings::format_integer(progress.done).c_str(),
               strings::format_integer(progress.wanted).c_str(),
               strings::format_integer(progress.failed).c_str(),
               each * static_cast<double>(progress.wanted - progress.done));
}

int with_machines(const MachineArguments& arguments,
                  const std::function<int(const cluster::Options&)>& command) {
  cluster::Options options;
  try {
    options.machines = cluster::parse_machines(arguments.on);
  } catch (const cluster::ClusterError& error) {
    return report_error(kUsage, error.what());
  }
  options.jobs = arguments.jobs;
  options.go_on = [] { return !interrupted; };
  options.on_notice = [](const std::string& notice) {
    ProgressLine::clear();
    std::cerr << escape_line(notice) << "\n";
  };
  try {
    return command(options);
  } catch (const guide::BadLab& bad) {
    return report_error(kUsage, bad.what());
  } catch (const sweep::BadSweep& bad) {
    return report_error(kUsage, bad.what());
  } catch (const check::BadSearch& bad) {
    return report_error(kUsage, bad.what());
  } catch (const cluster::ClusterError& error) {
    return report_error(kUnavailable, error.what());
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  }
}

int run_cluster_job(const std::string& job) {
  try {
    cluster::run_job(job, cluster::prepare_runner, std::cout);
    return kValid;
  } catch (const std::exception& error) {
    return report_error(kBadData, error.what());
  }
}

}  // namespace cli
