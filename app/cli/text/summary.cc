#include "app/cli/text/summary.h"

#include <algorithm>
#include <cmath>

#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/outcome/summary.h"
#include "labs/text/format.h"
#include "labs/text/shell_quote.h"

namespace cli {
namespace {

std::string latency_cell(const outcome::Requests& requests, double share) {
  const std::optional<double> ms = requests.percentile_ms(share);
  return ms ? strings::format_duration(core::Duration(std::llround(*ms * 1e6))) : "-";
}

std::string format_endpoints(const outcome::Outcome& run) {
  std::vector<std::vector<std::string>> rows{
      {"endpoint", "served", "declined", "failed", "p50", "p99", "why"}};
  for (const auto& [name, requests] : run.endpoints)
    rows.push_back({escape_line(name), strings::format_integer(requests.served),
                    strings::format_integer(requests.declined),
                    strings::format_integer(requests.failed), latency_cell(requests, 0.5),
                    latency_cell(requests, 0.99), escape_line(requests.reason)});
  return rows.size() > 1 ? "\n" + format_table(rows) : "";
}

std::string format_subscriptions(const outcome::Outcome& run) {
  std::vector<std::vector<std::string>> rows{
      {"subscriber", "topic", "published", "processed", "waiting", "lost", "doubled"}};
  for (const outcome::Subscription& each : run.subscriptions)
    rows.push_back({escape_line(each.subscriber), escape_line(each.topic),
                    strings::format_integer(each.published),
                    strings::format_integer(each.processed), strings::format_integer(each.waiting),
                    strings::format_integer(each.lost), strings::format_integer(each.doubled)});
  return rows.size() > 1 ? "\n" + format_table(rows) : "";
}

}  // namespace

std::string format_run_header(const record::RunHeader& h) {
  std::string out =
      h.program + "  lab " + h.lab + "  " + h.world + "  seed " + std::to_string(h.seed);
  for (const auto& setting : h.settings) out += "  " + setting;
  return escape_line(out) + "\n";
}

std::string format_summary(const guide::LabState& facts) {
  const outcome::Summary summary = outcome::summarize(facts.account());
  std::string text = escape_line(summary.verdict) + "\n";
  for (const std::string& sentence : summary.details) text += escape_line(sentence) + "\n";
  const outcome::Outcome run = facts.account().whole_run();
  return text + format_endpoints(run) + format_subscriptions(run);
}

std::string format_counts(const guide::LabState& facts, std::uint64_t events) {
  using strings::format_integer;
  return format_table({{"time", "events", "messages", "dropped", "crashes"},
                       {strings::format_seconds(facts.now().time_since_epoch()),
                        format_integer(events), format_integer(facts.all_sent),
                        format_integer(facts.all_dropped), format_integer(facts.crashes)}});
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
