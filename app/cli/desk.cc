// `faultline desk`: transactions step by step, and which anomalies each isolation level permits.
#include <fstream>
#include <iostream>
#include <iterator>

#include "app/cli/cli.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/analysis/check/isolation/isolation.h"
#include "labs/analysis/desk/anomalies.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

using desk::StepResult;

void print_anomaly_table() {
  std::vector<std::vector<std::string>> rows{{"", "anomaly"}};
  for (const desk::IsolationLevel& level : desk::kLevels) rows[0].emplace_back(level.name);
  for (const desk::Anomaly& anomaly : desk::anomalies()) {
    auto& row = rows.emplace_back(
        std::vector<std::string>{std::string(anomaly.name), std::string(anomaly.title)});
    for (const desk::IsolationLevel& level : desk::kLevels) {
      const desk::AnomalyOutcome cell = desk::try_anomaly(anomaly, level);
      row.push_back(cell.happened               ? "HAPPENS"
                    : cell.prevented_by.empty() ? "no"
                                                : "no: " + cell.prevented_by);
    }
  }
  std::cout << format_table(rows);
}

std::string step_text(const desk::Step& step, const StepResult& result) {
  std::string text = step.words;
  if (const std::string found = desk::format_read_values(step, result); !found.empty())
    text += " -> " + found;
  if (!result.waited_for.empty()) {
    text += " (waits for " + result.waited_for;
    if (result.state != StepResult::State::waiting)
      text += " until " + std::to_string(result.ended + 1);
    text += ")";
  }
  if (result.state == StepResult::State::aborted) text += " ABORTED";
  if (result.state == StepResult::State::not_run) text = "(" + text + ")";
  return text;
}

void run_and_print_script(const desk::Script& script, const desk::IsolationLevel& level,
                          const desk::Anomaly* anomaly) {
  const desk::ScriptResult result = desk::run_script(script, level);
  std::vector<std::vector<std::string>> rows{{""}};
  for (std::size_t i = 0; i < script.transaction_count(); ++i)
    rows[0].push_back(desk::transaction_name(i));
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    auto& row = rows.emplace_back(rows[0].size());
    row[0] = std::to_string(i + 1);
    row[script.steps[i].who + 1] = escape_line(step_text(script.steps[i], result.steps[i]));
  }
  std::cout << level.title << "\n" << format_table(rows);
  for (std::size_t i = 0; i < result.transactions.size(); ++i)
    if (const auto& item = result.transactions[i];
        item.state == desk::TransactionResult::State::aborted)
      std::cout << desk::transaction_name(i) << " was aborted: " << item.why << "\n";
  if (anomaly != nullptr)
    std::cout << anomaly->title << " (" << anomaly->name
              << (desk::anomaly_occurred(*anomaly, script, result) ? ") happens.\n"
                                                                   : ") does not happen.\n");
  else
    for (const auto& found : isolation::check_isolation(result.history).anomalies)
      std::cout << "Anomaly: " << core::name_of(found.phenomenon) << "\n";
  std::cout << "\n";
}

}  // namespace

int run_desk(const DeskArguments& a) {
  if (a.what.empty() && a.level.empty()) {
    print_anomaly_table();
    return kValid;
  }
  if (a.what.empty()) return report_error(kUsage, "--level needs an anomaly or a file of steps");
  try {
    const desk::Anomaly* const anomaly = desk::find_anomaly(a.what);
    std::string text;
    if (anomaly != nullptr) {
      text = anomaly->script;
      std::cout << anomaly->help << "\n\n";
    } else {
      std::ifstream in(a.what, std::ios::binary);
      if (!in) {
        std::vector<std::string> valid_names;
        for (const auto& item : desk::anomalies()) valid_names.emplace_back(item.name);
        return report_error(kUsage, "unknown anomaly or file `" + a.what + "`; the anomalies are " +
                                        strings::join_list(valid_names));
      }
      text.assign(std::istreambuf_iterator<char>(in), {});
    }
    const desk::Script script = desk::parse_script(text);
    for (const desk::IsolationLevel& level : desk::kLevels)
      if (a.level.empty() || a.level == level.name) run_and_print_script(script, level, anomaly);
    return kValid;
  } catch (const desk::BadScript& bad) {
    return report_error(kUsage, escape_line(a.what + ": " + bad.what()));
  }
}

}  // namespace cli
