// The cost of exporting ten million events, compared with writing the same number of bytes; and of
// opening the run file, compared with reading its index.
#include <chrono>
#include <filesystem>

#include "app/window/platform/headless_shell.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/timeline/timeline.h"
#include "labs/engine/world/simulated.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/output/exports/exports.h"
#include "tests/bench/bench.h"
#include "tests/bench/scratch.h"

namespace bench {
namespace {

namespace fs = std::filesystem;

const std::size_t kWritten = scaled(10'000'000);

template <class JobStatus>
double took(const JobStatus& work) {
  const auto began = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
}

std::uintmax_t bytes_of(const std::string& path) {
  std::error_code ignored;
  if (!fs::is_directory(path, ignored)) return fs::file_size(path, ignored);
  std::uintmax_t all = 0;
  for (const auto& entry : fs::directory_iterator(path, ignored)) all += entry.file_size(ignored);
  return all;
}

// Five Raft servers and a client at full load.
std::unique_ptr<record::Recording> long_run(const std::string& file) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("raft"), 5, {}, {}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           1,
                           {"servers"},
                           {{"rate", "0"},
                            {"sessions", "50"},
                            {"keys.count", "10"},
                            {"mix.reads", "0.5"},
                            {"deadline", "5s"}}});
  system.link.delay = std::chrono::milliseconds(1);
  system.judge = false;
  world::SimulatedWorld world(system, 1);
  record::RunHeader header;
  header.program = "faultline bench";
  header.lab = "bench";
  header.world = "simulated";
  header.seed = 1;
  header.nodes = world.nodes();
  auto recording = std::make_unique<record::Recording>(header, std::size_t{8} << 30);
  record::RunStore store(*recording, file);
  world.add_listener(recording.get());
  while (recording->size() < kWritten) world.run_for(std::chrono::milliseconds(100));
  store.finish();
  return recording;
}

void write_as(const record::Recording& run, const char* format, Report& report) {
  const Scratch folder;
  exports::ExportRequest request;
  request.format = exports::find_format(format);
  request.path = folder.path + "/out";
  const double ours = took([&] { exports::export_recording(run, request); });
  const auto bytes = bytes_of(request.path);
  const std::string block(1 << 20, 'x');
  // The same I/O path without any formatting.
  const double bare = took([&] {
    exports::AtomicOutput out(folder.path + "/bare", {});
    for (std::uintmax_t written = 0; written < bytes; written += block.size()) out.write(block);
    out.finish();
  });
  const std::string name = format;
  report.add({name + ", 10 M events", static_cast<double>(bytes) / ours / 1e6, "MB/s", ""});
  report.add(
      {name + ", fwrite of the same size", static_cast<double>(bytes) / bare / 1e6, "MB/s", ""});
  report.add({name + " / fwrite", bare / ours, "", ">= 0.5"});
}

void open_it(const std::string& file, Report& report) {
  std::shared_ptr<const record::Recording> run;
  const double opened = took([&] { run = record::open_run(file); });
  const double index = took([&] {
    timeline::Timeline line(*run);
    while (!line.catch_up(std::chrono::milliseconds(50))) {}
  });
  window::HeadlessShell screen({});
  const double shown = took([&] {
    screen.shell().enqueue(window::OpenRun{file});
    while (screen.shell().player() == nullptr) screen.frame();
    screen.frame();
  });
  const double whole = took([&] {
    while (screen.shell().player()->busy()) screen.frame();
  });
  report.add({"10 M events: checking the file", opened, "s", ""});
  report.add({"reading its index", index, "s", ""});
  report.add({"in the window: until first shown", shown, "s", ""});
  report.add({"in the window: until fully loaded", shown + whole, "s", ""});
  report.add({"in the window / checking and reading the index", (shown + whole) / (opened + index),
              "", "<= 1.2"});
}

}  // namespace

void exports_bench(Report& report) {
  const Scratch folder;
  const std::string file = folder.path + "/long.run";
  {
    const auto run = long_run(file);
    for (const char* format : {"csv", "perfetto"}) write_as(*run, format, report);
  }
  open_it(file, report);
}

}  // namespace bench
