// Exports a recording for other programs: tables, traces, logs, diagrams, a web page. Output is
// streamed, so that runs of any length work, and is written next to the target and then renamed, so
// that a partial file is never visible.
#pragma once
#include <exception>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/catalog/body_text.h"
#include "labs/engine/record/recording.h"

namespace exports {

struct ExportContext;

struct Format {
  std::string_view name;    // For the command line.
  std::string_view title;   // For people.
  std::string_view ending;  // The file extension; empty: the output is a folder.
  std::string_view help;    // Who reads it.
  void (*write)(ExportContext&);
  std::size_t bytes_per_event = 0;  // Roughly, if its size grows with the events.
};
// In the order in which they are offered.
const std::vector<Format>& formats();
const Format* find_format(std::string_view name);

// Inclusive at both ends.
struct Range {
  core::Time from{};
  core::Time to = core::Time::max();
};

// "This export will take about 640 MB." Empty unless it takes hundreds of megabytes.
std::string size_notice(const Format& format, std::size_t events);
std::size_t count_events(const record::Recording& recording, const Range& range);

// Human-readable text for an event's body.
using BodyFormatter =
    std::function<std::string(const record::Recording&, const record::Event&, core::BytesView)>;
// Called periodically with the fraction written; returns false to cancel.
using Progress = std::function<bool(double part)>;

struct ExportRequest {
  const Format* format = nullptr;
  std::string path;
  bool force = false;  // Overwrite an existing target.
  Range range{};
  std::string metric{};  // For a plot: the metric to show.
  BodyFormatter body_text = catalog::body_text;
  Progress progress{};
  std::vector<std::string> inputs{};  // These files are never replaced.
};

// The export was cancelled, and nothing was written.
struct ExportCanceled : std::exception {
  const char* what() const noexcept override { return "the export was cancelled"; }
};
// The run does not suit the format: it has no operations, or is too large for the reading program.
struct UnsupportedExport : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct ExportResult {
  std::size_t events = 0;  // The number in the range.
  std::string warning{};   // Why the reading program may have trouble with it, if any.
};
// Throws record::StoreError if the target exists and `force` is not set, or if writing fails. May
// also throw UnsupportedExport.
ExportResult export_recording(const record::Recording& recording, const ExportRequest& request);

}  // namespace exports
