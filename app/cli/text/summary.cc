#include "app/cli/text/summary.h"

#include <algorithm>
#include <cmath>

#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/format.h"
#include "labs/text/shell_quote.h"

namespace cli {
namespace {

std::string latency_cell(const outcome::Requests& requests, double share) {
  const std::optional<double> ms = requests.percentile_ms(share);
  return ms ? strings::format_duration(core::Duration(std::llround(*ms * 1e6))) : "-";
}

// The totals say enough about the reads and writes of a store.
std::string format_endpoints(const outcome::Outcome& run) {
  std::vector<std::vector<std::string>> rows{
      {"endpoint", "served", "declined", "failed", "p99", "why"}};
  bool has_calls = false;
  for (const auto& [name, requests] : run.endpoints) {
    has_calls = has_calls || (name != outcome::kReads && name != outcome::kWrites);
    rows.push_back({escape_line(name), strings::format_integer(requests.served),
                    strings::format_integer(requests.declined),
                    strings::format_integer(requests.failed), latency_cell(requests, 0.99),
                    escape_line(requests.reason)});
  }
  return has_calls ? "\n" + format_table(rows) : "";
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

// Empty if users and subscribers were served as they should be.
std::string format_harm(const outcome::Outcome& run, const outcome::Outcome& end,
                        bool is_undisturbed) {
  constexpr std::size_t kMaxIncidents = 6;
  std::string text;
  if (outcome::health_of(run.all.failed_share()) != outcome::Health::normal)
    text += strings::format_integer(run.all.failed) + " of " +
            strings::format_integer(run.all.ended(), "request") + " failed.\n";
  for (std::size_t i = 0; i < std::min(kMaxIncidents, run.incidents.size()); ++i)
    text += escape_line(run.incidents[i].text()) + "\n";
  if (run.incidents.size() > kMaxIncidents)
    text += "And " +
            strings::format_integer(run.incidents.size() - kMaxIncidents, "more incident") + ".\n";
  if (const auto headline = end.headline())
    text += (is_undisturbed ? "At the end, with no fault injected: " : "At the end: ") +
            escape_line(headline->text) + "\n";
  return text.empty() ? "" : "\n" + text;
}

}  // namespace

std::string format_run_header(const record::RunHeader& h) {
  std::string out =
      h.program + "  lab " + h.lab + "  " + h.world + "  seed " + std::to_string(h.seed);
  for (const auto& setting : h.settings) out += "  " + setting;
  return escape_line(out) + "\n";
}

std::string format_summary(const guide::LabState& facts, std::uint64_t events) {
  using strings::format_integer;
  const outcome::Outcome run = facts.account().whole_run();
  const outcome::Requests& all = run.all;
  return format_table(
             {{"time", "events", "messages", "dropped", "crashes", "served", "declined", "failed",
               "p50", "p99"},
              {strings::format_seconds(facts.now().time_since_epoch()), format_integer(events),
               format_integer(facts.all_sent), format_integer(facts.all_dropped),
               format_integer(facts.crashes), format_integer(all.served),
               format_integer(all.declined), format_integer(all.failed), latency_cell(all, 0.5),
               latency_cell(all, 0.99)}}) +
         format_endpoints(run) + format_subscriptions(run) +
         format_harm(run, facts.account().recent(facts.now()), facts.commands == 0);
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
