// One run, prepared for comparison: read once from start to end, with its figures and commands.
#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "labs/analysis/compare/figures.h"
#include "labs/engine/timeline/timeline.h"

namespace compare {

struct TimedCommand {
  core::Time at{};
  std::string command;
};

struct Run {
  std::string path, name;
  std::string trouble;  // Why the fields below are unset; empty if they are set.
  std::shared_ptr<const record::Recording> recording;
  std::unique_ptr<timeline::Timeline> line;
  std::vector<Figure> figures;  // For the whole run.
  std::vector<TimedCommand> commands;
};

// File errors are reported in `trouble`. `cancelled`: see record::open_run. `open`: the recording
// if it is already open, or null to read it from the path.
std::shared_ptr<Run> read_run(const std::string& path, const std::string& name,
                              const std::atomic<bool>* cancelled, const Progress& progress,
                              std::shared_ptr<const record::Recording> open = nullptr);
// For a recording that is already open. Throws record::BadRun.
std::shared_ptr<Run> run_from_recording(std::shared_ptr<const record::Recording> recording,
                                        const std::string& name, const Progress& progress);

}  // namespace compare
