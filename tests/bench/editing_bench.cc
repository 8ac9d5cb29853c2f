// Real editing sessions in Fugue and in Yjs. It needs the traces (traces.h) and, for the baseline,
// `npm install yjs` in a folder whose node_modules is in NODE_PATH.
#include <chrono>

#include "tests/bench/bench.h"
#include "tests/mechanisms/editing/traces.h"

namespace bench {

void editing_bench(Report& report) {
  for (const std::string name : editing::kTraceNames) {
    const std::optional<editing::Trace> trace = editing::read_trace(name);
    if (!trace) continue;
    std::vector<double> times;
    double bytes = 0;
    for (int round = 0; round < scaled(3); ++round) {
      const auto began = std::chrono::steady_clock::now();
      const editing::Fugue replica = editing::replay(*trace);
      times.push_back(
          std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - began)
              .count());
      bytes = static_cast<double>(replica.save().size());
    }
    report.add({name + ": replay", median(times), "ms", ""});
    report.add({name + ": saved", bytes, "bytes", ""});
    const nlohmann::json yjs =
        editing::json_printed_by("node '" + source_path("tests/bench/yjs_replay.js") + "' '" +
                                 editing::trace_path(name) + "' 2>/dev/null");
    if (!yjs.is_object()) continue;
    report.add({name + ": speed / Yjs", yjs.value("ms", 0.0) / median(times), "", ">= 5"});
    report.add({name + ": size / Yjs", bytes / yjs.value("bytes", 1.0), "", "<= 1"});
  }
}

}  // namespace bench
