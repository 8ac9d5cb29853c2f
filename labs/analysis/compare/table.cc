#include "labs/analysis/compare/table.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstring>
#include <map>
#include <utility>

#include "labs/analysis/compare/preferred_direction.h"
#include "labs/analysis/compare/run_inputs.h"
#include "labs/engine/catalog/metric_traits.h"
#include "labs/output/charts/plot_spec.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace compare {

std::string number_text(double value, const std::string& unit) {
  if (unit.empty() && value == std::floor(value) && std::abs(value) < 1e15)
    return (value < 0 ? "-" : "") +
           strings::format_integer(static_cast<std::uint64_t>(std::abs(value)));
  const std::string exact = strings::format_fixed(value, std::abs(value) >= 100  ? 0
                                                         : std::abs(value) >= 10 ? 1
                                                                                 : 2);
  return exact + (unit.empty() ? "" : unit[0] == '/' ? unit : " " + unit);
}

std::string delta_text(double was, double is) {
  const char sign = is > was ? '+' : '-';
  // Small counts are shown as differences, the rest relative to the baseline, unless that is 0.
  const bool small =
      was == std::floor(was) && is == std::floor(is) && std::abs(was) < 20 && std::abs(is) < 1000;
  if (small || was == 0) return sign + number_text(std::abs(is - was), "");
  const double percent = std::abs(is - was) / std::abs(was) * 100;
  if (percent < 0.05) return "~0 %";  // Negligible: see improvement_sign().
  if (percent >= 1000) return strings::format_fixed(is / was, 0) + "\u00d7";
  return sign + strings::format_percent(std::abs((is - was) / was), percent >= 10 ? 0 : 1);
}

namespace {

std::string exact_number_text(double value, const std::string& unit) {
  return core::text(value) + (unit.empty() ? std::string() : " " + unit);
}

// A row of texts, each compared with the baseline's.
Row text_row(std::string name, const std::vector<std::string>& texts, std::size_t baseline) {
  Row row{std::move(name), {}, false, ""};
  for (const auto& text : texts) {
    Cell cell;
    cell.text = text.empty() ? "-" : text;
    cell.exact = cell.csv = text;
    cell.differs = baseline < texts.size() && text != texts[baseline];
    row.differs = row.differs || cell.differs;
    row.cells.push_back(std::move(cell));
  }
  return row;
}

// Uses the plot titles: `consensus_commit_latency_ms p99` is "Commit latency, p99",
// `max(consensus_term)` is "Term, highest".
std::string figure_label(const std::string& figure,
                         const std::vector<charts::MetricInfo>& metrics) {
  std::string name = figure.substr(0, figure.find(' ')),
              which = figure.substr(std::min(figure.size(), name.size() + 1));
  constexpr std::pair<const char*, const char*> kOfAll[] = {
      {"max(", "highest"}, {"min(", "lowest"}, {"mean(", "mean"}};
  for (const auto& [of_all, word] : kOfAll)
    if (figure.starts_with(of_all) && figure.ends_with(')')) {
      name = figure.substr(std::strlen(of_all));
      name.pop_back();
      which = word;
    }
  charts::PlotSpec spec;
  spec.name = name;
  if (charts::find_metric(metrics, spec.name) == nullptr) return "";
  return charts::title_of(spec, metrics) + (which.empty() ? "" : ", " + which);
}

// Across all runs, since each has only those of its own kinds.
std::vector<charts::MetricInfo> all_metrics(const RunComparison& compared) {
  std::vector<charts::MetricInfo> metrics;
  for (const auto& run : compared.runs)
    if (run->line)
      for (charts::MetricInfo& info : charts::metrics_of(*run->line))
        if (charts::find_metric(metrics, info.name) == nullptr) {
          // A plot shows the unit next to its title, but a table does not, so keep it in the title:
          // elections, not `Leader`.
          if (info.kind == core::Metric::Kind::counter) info.unit.clear();
          metrics.push_back(std::move(info));
        }
  return metrics;
}

const std::vector<Figure>& run_figures(const RunComparison& compared, std::size_t run,
                                       RunPortion of) {
  static const std::vector<Figure> none;
  if (of == RunPortion::whole) return compared.runs[run]->figures;
  if (run >= compared.halves.size() || !compared.halves[run]) return none;
  return of == RunPortion::before ? compared.halves[run]->before : compared.halves[run]->after;
}

// Figures that grow with a run's length. For runs of different lengths, only their rates are
// comparable.
bool is_cumulative(const std::string& figure) {
  static constexpr std::string_view kTotals[] = {
      "events",        "messages sent",     "messages delivered", "messages dropped",
      "operations ok", "operations failed", "operations unknown"};
  return catalog::is_counter(figure) ||
         std::find(std::begin(kTotals), std::end(kTotals), figure) != std::end(kTotals);
}
// Likewise, but too few for a rate to be meaningful. Only zero is better than non-zero.
bool is_rare_count(const std::string& figure) { return figure == "crashes"; }
bool is_positive(const Figure* figure) {
  return figure != nullptr && figure->value.value_or(0) > 0;
}

double duration_seconds(const RunComparison& compared, std::size_t run, RunPortion of) {
  for (const Figure& figure : run_figures(compared, run, of))
    if (figure.name == "length") return figure.value.value_or(0);
  return 0;
}

// By run; empty if all are about equally long, so that figures can be compared directly.
std::vector<double> durations_if_unequal(const RunComparison& compared, RunPortion of) {
  constexpr double kAlike = 1.02;
  std::vector<double> lengths;
  double least = 0, greatest = 0;
  for (std::size_t i = 0; i < compared.runs.size(); ++i) {
    const double seconds = duration_seconds(compared, i, of);
    lengths.push_back(seconds);
    if (seconds <= 0) continue;
    least = least > 0 ? std::min(least, seconds) : seconds;
    greatest = std::max(greatest, seconds);
  }
  return greatest > least * kAlike ? lengths : std::vector<double>{};
}

// Compares a total as a rate instead.
void compare_rates(Cell& cell, const Figure& figure, double seconds, const Figure* base,
                   double base_seconds) {
  if (!figure.value || seconds <= 0) return;
  cell.value = *figure.value / seconds;
  cell.text = number_text(*cell.value, "/s");
  cell.exact += "\nThe runs differ in length, so this total is compared per second.";
  cell.delta.clear();
  cell.sense = 0;
  if (base == nullptr || !base->value || base_seconds <= 0) return;
  const double was = *base->value / base_seconds;
  if (was == *cell.value) return;
  cell.delta = delta_text(was, *cell.value);
  cell.sense = improvement_sign(preferred_direction(figure.name), was, *cell.value);
}

Cell figure_cell(const std::string& name, const Figure* figure, const Figure* base) {
  Cell cell;
  const bool has = figure != nullptr && figure->value.has_value(),
             base_has = base != nullptr && base->value.has_value();
  cell.text = has ? number_text(*figure->value, figure->unit) : "-";
  cell.exact = has ? name + " = " + exact_number_text(*figure->value, figure->unit)
                   : "This run never measured it.";
  cell.csv = has ? core::text(*figure->value) : "";
  if (has) cell.value = figure->value;
  cell.differs = has != base_has || (has && *figure->value != *base->value);
  if (!has || !base_has || !cell.differs) return cell;
  cell.delta = delta_text(*base->value, *figure->value);
  cell.sense = improvement_sign(preferred_direction(name), *base->value, *figure->value);
  cell.exact += "\nbaseline = " + exact_number_text(*base->value, base->unit);
  cell.exact += cell.sense > 0 ? "\nbetter" : cell.sense < 0 ? "\nworse" : "";
  return cell;
}

}  // namespace

std::vector<Row> figure_rows(const RunComparison& compared, std::size_t baseline, RunPortion of) {
  std::vector<std::string> names;
  std::map<std::string, std::vector<const Figure*>> by_name;
  for (std::size_t i = 0; i < compared.runs.size(); ++i)
    for (const Figure& figure : run_figures(compared, i, of)) {
      auto& row = by_name[figure.name];
      if (row.empty()) {
        names.push_back(figure.name);
        row.resize(compared.runs.size());
      }
      row[i] = &figure;
    }
  const std::vector<charts::MetricInfo> metrics = all_metrics(compared);
  const std::vector<double> lengths = durations_if_unequal(compared, of);
  std::vector<Row> rows;
  for (const auto& name : names) {
    const auto& figures = by_name[name];
    const Figure* const base = baseline < figures.size() ? figures[baseline] : nullptr;
    Row row{name, {}, false, figure_label(name, metrics)};
    for (std::size_t i = 0; i < figures.size(); ++i) {
      row.cells.push_back(figure_cell(name, figures[i], base));
      if (!lengths.empty() && is_cumulative(name) && figures[i] != nullptr)
        compare_rates(row.cells.back(), *figures[i], lengths[i], base, lengths[baseline]);
      if (!lengths.empty() && is_rare_count(name) && is_positive(base) && is_positive(figures[i]))
        row.cells.back().sense = 0;
      row.differs = row.differs || row.cells.back().differs;
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

std::vector<Row> input_rows(const RunComparison& compared, std::size_t baseline) {
  std::vector<Row> rows;
  for (const auto& origin : compare_inputs(compared.runs))
    rows.push_back(text_row(origin.name, origin.values, baseline));
  return rows;
}

std::vector<Row> command_rows(const RunComparison& compared, std::size_t baseline) {
  constexpr std::size_t kMax = 500;
  std::vector<Row> rows;
  for (const auto& given : compare_commands(compared.runs)) {
    if (rows.size() == kMax) break;
    std::vector<std::string> texts;
    for (const bool in : given.in)
      texts.push_back(in ? strings::format_time(given.at) + "  " + given.command : "");
    rows.push_back(text_row(std::to_string(rows.size() + 1), texts, baseline));
  }
  return rows;
}

std::vector<Row> differing_rows(std::vector<Row> rows) {
  std::erase_if(rows, [](const Row& row) { return !row.differs; });
  return rows;
}

// As in exports, text that a spreadsheet would treat as a formula gets a leading apostrophe. Numbers keep their sign.
std::string csv_cell(std::string text) {
  char* end = nullptr;
  std::strtod(text.c_str(), &end);
  const bool number = !text.empty() && *end == '\0';
  if (!number && !text.empty() && std::strchr("=+-@\t\r", text[0]) != nullptr)
    text.insert(text.begin(), '\'');
  if (text.find_first_of(",\"\n\r") == std::string::npos) return text;
  std::string quoted = "\"";
  for (const char c : text) quoted += c == '"' ? std::string("\"\"") : std::string(1, c);
  return quoted + "\"";
}

std::string table_csv(const RunComparison& compared, const std::vector<Row>& rows) {
  std::string csv = "name";
  for (const auto& run : compared.runs) csv += "," + csv_cell(run->name);
  csv += "\n";
  for (const auto& row : rows) {
    csv += csv_cell(row.name);
    for (const auto& item : row.cells) csv += "," + csv_cell(item.csv);
    csv += "\n";
  }
  return csv;
}

}  // namespace compare
