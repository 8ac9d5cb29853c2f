#include "app/cli/text/summary.h"

#include <algorithm>

#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/format.h"
#include "labs/text/shell_quote.h"

namespace cli {

std::string format_run_header(const record::RunHeader& h) {
  std::string out =
      h.program + "  lab " + h.lab + "  " + h.world + "  seed " + std::to_string(h.seed);
  for (const auto& setting : h.settings) out += "  " + setting;
  return escape_line(out) + "\n";
}

std::string format_summary(const guide::RunStats& facts, std::uint64_t events) {
  // Where there are users, the latencies of client libraries are only a part of theirs.
  const char* const latency =
      facts.total_sample_count("user_latency_ms") > 0 ? "user_latency_ms" : "client_latency_ms";
  const auto part = [&](double p) {
    const double ms = facts.percentile_skipping_first(latency, p, 0);
    return ms > 0 ? strings::format_duration(core::Duration(static_cast<std::int64_t>(ms * 1e6)))
                  : std::string("-");
  };
  return format_table(
      {{"time", "events", "messages", "dropped", "crashes", "ops ok", "failed", "unknown", "p50",
        "p99"},
       {strings::format_seconds(facts.now().time_since_epoch()), strings::format_integer(events),
        strings::format_integer(facts.all_sent), strings::format_integer(facts.all_dropped),
        strings::format_integer(facts.crashes), strings::format_integer(facts.all_operations[0]),
        strings::format_integer(facts.all_operations[1]),
        strings::format_integer(facts.all_operations[2]), part(0.5), part(0.99)}});
}

std::string rerun_command(const std::string& lab, const record::RunHeader& h) {
  std::string line =
      "again: faultline run " + strings::shell_quote(lab) + " --seed " + std::to_string(h.seed);
  if (h.world != "simulated") line += " --world " + strings::shell_quote(h.world);
  for (const auto& setting : h.settings) line += " --set " + strings::shell_quote(setting);
  return line;
}

bool is_catalog_lab(const record::RunHeader& h) {
  const auto& files = catalog::lab_files();
  return std::any_of(files.begin(), files.end(), [&](const auto& file) {
    return file.name == h.lab && file.text == h.lab_text;
  });
}

}  // namespace cli
