#include "labs/analysis/compare/run.h"

#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/engine/session/session.h"

namespace compare {
namespace {

void index_and_summarize(Run& item, const Progress& progress) {
  const record::Recording& run = *item.recording;
  const auto part = [&](std::size_t done) {
    return run.size() == 0 ? 1.0 : static_cast<double>(done) / static_cast<double>(run.size());
  };
  item.line = std::make_unique<timeline::Timeline>(run);
  while (!item.line->catch_up(std::chrono::milliseconds(20))) progress(part(item.line->rows()) / 2);
  item.figures = figures_of(run, [&](double done) { progress((1 + done) / 2); });
  for (const auto& given : session::commands_of(run))
    item.commands.push_back({given.at, world::command_text(given.command)});
}

}  // namespace

std::shared_ptr<Run> read_run(const std::string& path, const std::string& name,
                              const std::atomic<bool>* cancelled, const Progress& progress,
                              std::shared_ptr<const record::Recording> open) {
  auto run = std::make_shared<Run>();
  run->path = path;
  run->name = name;
  struct Ended {  // Thrown by the progress callback; not a file error.
    std::exception_ptr why;
  };
  const auto report_progress = [&](double done) {
    try {
      progress(done);
    } catch (...) {
      throw Ended{std::current_exception()};
    }
  };
  try {
    run->recording = open ? std::move(open) : catalog::open_run(path, cancelled);
    index_and_summarize(*run, report_progress);
  } catch (const Ended& ended) {
    std::rethrow_exception(ended.why);
  } catch (const std::exception& why) {
    run->recording.reset();
    run->line.reset();
    run->figures.clear();
    run->commands.clear();
    run->trouble = why.what();
  }
  return run;
}

std::shared_ptr<Run> run_from_recording(std::shared_ptr<const record::Recording> recording,
                                        const std::string& name, const Progress& progress) {
  auto run = std::make_shared<Run>();
  run->name = name;
  run->recording = std::move(recording);
  index_and_summarize(*run, progress);
  return run;
}

}  // namespace compare
