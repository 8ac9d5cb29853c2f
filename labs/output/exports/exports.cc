#include "labs/output/exports/exports.h"

#include <cmath>

#include "labs/output/exports/writers.h"
#include "labs/text/format.h"

namespace exports {

const std::vector<Format>& formats() {
  static const std::vector<Format> table{
      {"csv", "CSV tables", "",
       "A folder of tables: events, messages, metrics, operations, commands. For spreadsheets, "
       "pandas, R.",
       write_csv, 200},
      {"json", "JSON lines", ".jsonl",
       "One line per event; the first line describes the run. For jq and scripts.", write_json,
       210},
      {"sqlite", "SQLite database", ".sqlite",
       "Everything that `faultline sql` shows, as ordinary tables with indexes. For sqlite3, "
       "Python and DuckDB.",
       write_sqlite, 280},
      {"perfetto", "Perfetto trace", ".perfetto.json",
       "Nodes as tracks, steps as slices, messages as flows, metrics as counters. For "
       "ui.perfetto.dev.",
       write_perfetto, 180},
      {"otlp", "OpenTelemetry traces", ".otlp.json",
       "One trace per client request, showing its path through the nodes. For Jaeger, Tempo and "
       "Grafana.",
       write_otlp},
      {"openmetrics", "OpenMetrics", ".om",
       "Every metric of the run, with timestamps. For `promtool tsdb create-blocks-from "
       "openmetrics`.",
       write_openmetrics},
      {"prometheus", "Prometheus snapshot", ".prom",
       "The final value of every metric. For tools that read Prometheus scrapes.",
       write_prometheus},
      {"rules", "Prometheus alerts", ".rules.yml",
       "The burn-rate alerts of the run, and the thresholds of its playbooks. For Prometheus and "
       "promtool.",
       write_alerting_rules},
      {"shiviz", "ShiViz log", ".log",
       "What happened at each node, with vector clocks. For ShiViz; a few thousand events at most.",
       write_shiviz},
      {"dot", "Graphviz graph", ".dot",
       "Which nodes exchanged messages, how many, and how many were lost. For dot.", write_dot},
      {"mermaid", "Mermaid sequence", ".mmd",
       "A time range as a sequence diagram. For Markdown pages; a few hundred messages at most.",
       write_mermaid},
      {"edn", "Jepsen history", ".edn",
       "Client operations and their results. For Knossos, Elle, porcupine, `faultline check`.",
       write_edn},
      {"pcapng", "Wireshark capture", ".pcapng", "Messages as packets. For Wireshark and tshark.",
       write_pcapng},
      {"svg", "Space-time diagram", ".svg",
       "A picture of the messages between nodes in a time range. For web pages, slides and print.",
       write_svg},
      {"plot", "Plot of metrics", ".svg",
       "A picture of metrics over time. Choose them with --metric; the default is the most "
       "informative ones.",
       write_plot},
      {"html", "Report", ".html",
       "A page that tells who was affected and why, with the diagram at each moment, plots and "
       "checks. Works offline in "
       "any browser.",
       write_html},
  };
  return table;
}

const Format* find_format(std::string_view name) {
  for (const Format& format : formats())
    if (format.name == name) return &format;
  return nullptr;
}

std::string size_notice(const Format& format, std::size_t events) {
  constexpr double kWorthSaying = 200e6;
  const auto bytes = static_cast<double>(events * format.bytes_per_event);
  if (bytes < kWorthSaying) return "";
  return "This export will take about " + strings::format_bytes(std::round(bytes / 1e7) * 1e7) +
         ". A shorter range takes less.";
}

std::size_t count_events(const record::Recording& recording, const Range& range) {
  const std::size_t end = range.to == core::Time::max()
                              ? recording.size()
                              : recording.first_at_or_after(range.to + core::Duration(1));
  return end - std::min(end, recording.first_at_or_after(range.from));
}

ExportResult export_recording(const record::Recording& recording, const ExportRequest& request) {
  AtomicOutput out(request.path, {.replace = request.force,
                                  .inputs = request.inputs,
                                  .is_folder = request.format->ending.empty()});
  ExportContext e(recording, request, out);
  if (recording.is_restored())
    e.warning = std::string("This holds no single events: ") + record::kOnlyTables + ".";
  request.format->write(e);
  out.finish();
  return {e.end - e.begin, std::move(e.warning)};
}

ExportContext::ExportContext(const record::Recording& recording,
                             const ExportRequest& export_request, AtomicOutput& to)
    : run(recording),
      request(export_request),
      out(to),
      begin(run.first_at_or_after(export_request.range.from)),
      end(begin + count_events(run, export_request.range)) {}

void ExportContext::report_progress(std::size_t row) const {
  if (!request.progress) return;
  const double part = static_cast<double>(row - begin) / static_cast<double>(end - begin);
  if (!request.progress((static_cast<double>(pass_) + part) / static_cast<double>(passes_)))
    throw ExportCanceled{};
}

std::unique_ptr<timeline::Timeline> ExportContext::build_timeline() const {
  auto line = std::make_unique<timeline::Timeline>(run);
  while (!line->catch_up(std::chrono::milliseconds(50)))
    if (request.progress && !request.progress(0.9 * static_cast<double>(line->rows()) /
                                              static_cast<double>(run.size())))
      throw ExportCanceled{};
  return line;
}

charts::TimeRange ExportContext::export_time_range() const {
  const core::Time to =
      std::max(std::min(request.range.to, run.end()), request.range.from + core::Duration(1));
  return {request.range.from, to};
}

EscapedNames::EscapedNames(const record::Recording& run, EscapeFunction put) : names_(run.names()) {
  for (const auto& node : run.header().nodes) put(nodes_[node.id], node.name);
  for (std::size_t i = 0; i < names_.size(); ++i)
    put(names_[i], run.name(static_cast<record::NameId>(i)));
  put(nobody_, "");
}

}  // namespace exports
