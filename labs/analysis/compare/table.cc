#include "labs/analysis/compare/table.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstring>
#include <map>
#include <utility>

#include "labs/analysis/compare/better.h"
#include "labs/analysis/compare/origin.h"
#include "labs/engine/catalog/metrics.h"
#include "labs/output/charts/spec.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace compare {

std::string number_text(double value, const std::string& unit) {
  if (unit.empty() && value == std::floor(value) && std::abs(value) < 1e15)
    return (value < 0 ? "-" : "") + strings::format_integer(static_cast<std::uint64_t>(std::abs(value)));
  const std::string exact = strings::format_fixed(value, std::abs(value) >= 100 ? 0 : std::abs(value) >= 10 ? 1 : 2);
  return exact + (unit.empty() ? "" : unit[0] == '/' ? unit : " " + unit);
}

std::string delta_text(double was, double is) {
  const char sign = is > was ? '+' : '-';
  // Small counts are shown as differences, the rest relative to the baseline, unless that is 0.
  const bool small = was == std::floor(was) && is == std::floor(is) && std::abs(was) < 20 && std::abs(is) < 1000;
  if (small || was == 0) return sign + number_text(std::abs(is - was), "");
  const double percent = std::abs(is - was) / std::abs(was) * 100;
  if (percent < 0.05) return "~0 %";  // Negligible: see sense_of().
  if (percent >= 1000) return strings::format_fixed(is / was, 0) + "\u00d7";
  return sign + strings::format_percent(std::abs((is - was) / was), percent >= 10 ? 0 : 1);
}

namespace {

std::string exact_number(double value, const std::string& unit) {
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

// Uses the plot titles: `consensus_commit_latency_ms p99` is "Commit latency, p99", `max(consensus_term)` is "Term, highest".
std::string words_of(const std::string& figure, const std::vector<charts::MetricInfo>& metrics) {
  std::string name = figure.substr(0, figure.find(' ')), which = figure.substr(std::min(figure.size(), name.size() + 1));
  constexpr std::pair<const char*, const char*> kOfAll[] = {{"max(", "highest"}, {"min(", "lowest"}, {"mean(", "mean"}};
  for (const auto& [of_all, word] : kOfAll)
    if (figure.starts_with(of_all) && figure.ends_with(')'))
      name = figure.substr(std::strlen(of_all)), name.pop_back(), which = word;
  charts::PlotSpec spec;
  spec.name = name;
  if (charts::find_metric(metrics, spec.name) == nullptr) return "";
  return charts::title_of(spec, metrics) + (which.empty() ? "" : ", " + which);
}

// Across all runs, since each has only those of its own kinds.
std::vector<charts::MetricInfo> all_metrics(const Compared& compared) {
  std::vector<charts::MetricInfo> all;
  for (const auto& one : compared.runs)
    if (one->line)
      for (charts::MetricInfo& info : charts::metrics_of(*one->line))
        if (charts::find_metric(all, info.name) == nullptr) {
          // A plot shows the unit next to its title, but a table does not, so keep it in the title: elections, not `Leader`.
          if (info.kind == core::Metric::Kind::counter) info.unit.clear();
          all.push_back(std::move(info));
        }
  return all;
}

const std::vector<Figure>& numbers_of(const Compared& compared, std::size_t run, Of of) {
  static const std::vector<Figure> none;
  if (of == Of::whole) return compared.runs[run]->figures;
  if (run >= compared.halves.size() || !compared.halves[run]) return none;
  return of == Of::before ? compared.halves[run]->before : compared.halves[run]->after;
}

// Figures that grow with a run's length. For runs of different lengths, only their rates are comparable.
bool is_total(const std::string& figure) {
  static constexpr std::string_view kTotals[] = {"events",        "messages sent",     "messages delivered", "messages dropped",
                                                 "operations ok", "operations failed", "operations unknown"};
  return catalog::is_counter(figure) || std::find(std::begin(kTotals), std::end(kTotals), figure) != std::end(kTotals);
}
// Likewise, but too few for a rate to be meaningful. Only zero is better than non-zero.
bool is_few(const std::string& figure) { return figure == "crashes"; }
bool is_some(const Figure* figure) { return figure != nullptr && figure->value.value_or(0) > 0; }

double seconds_of(const Compared& compared, std::size_t run, Of of) {
  for (const Figure& figure : numbers_of(compared, run, of))
    if (figure.name == "length") return figure.value.value_or(0);
  return 0;
}

// By run; empty if all are about equally long, so that figures can be compared directly.
std::vector<double> different_lengths(const Compared& compared, Of of) {
  constexpr double kAlike = 1.02;
  std::vector<double> lengths;
  double least = 0, greatest = 0;
  for (std::size_t i = 0; i < compared.runs.size(); ++i) {
    const double seconds = seconds_of(compared, i, of);
    lengths.push_back(seconds);
    if (seconds <= 0) continue;
    least = least > 0 ? std::min(least, seconds) : seconds;
    greatest = std::max(greatest, seconds);
  }
  return greatest > least * kAlike ? lengths : std::vector<double>{};
}

// Compares a total as a rate instead.
void compare_rates(Cell& cell, const Figure& figure, double seconds, const Figure* base, double base_seconds) {
  if (!figure.value || seconds <= 0) return;
  cell.value = *figure.value / seconds;
  cell.text = number_text(*cell.value, "/s");
  cell.exact += "\nThe runs differ in length, so this total is compared per second.";
  cell.delta.clear(), cell.sense = 0;
  if (base == nullptr || !base->value || base_seconds <= 0) return;
  const double was = *base->value / base_seconds;
  if (was == *cell.value) return;
  cell.delta = delta_text(was, *cell.value);
  cell.sense = sense_of(better_of(figure.name), was, *cell.value);
}

Cell figure_cell(const std::string& name, const Figure* figure, const Figure* base) {
  Cell cell;
  const bool has = figure != nullptr && figure->value.has_value(), base_has = base != nullptr && base->value.has_value();
  cell.text = has ? number_text(*figure->value, figure->unit) : "-";
  cell.exact = has ? name + " = " + exact_number(*figure->value, figure->unit) : "This run never measured it.";
  cell.csv = has ? core::text(*figure->value) : "";
  if (has) cell.value = figure->value;
  cell.differs = has != base_has || (has && *figure->value != *base->value);
  if (!has || !base_has || !cell.differs) return cell;
  cell.delta = delta_text(*base->value, *figure->value);
  cell.sense = sense_of(better_of(name), *base->value, *figure->value);
  cell.exact += "\nbaseline = " + exact_number(*base->value, base->unit);
  cell.exact += cell.sense > 0 ? "\nbetter" : cell.sense < 0 ? "\nworse" : "";
  return cell;
}

}  // namespace

std::vector<Row> figure_rows(const Compared& compared, std::size_t baseline, Of of) {
  std::vector<std::string> names;
  std::map<std::string, std::vector<const Figure*>> by_name;
  for (std::size_t i = 0; i < compared.runs.size(); ++i)
    for (const Figure& figure : numbers_of(compared, i, of)) {
      auto& row = by_name[figure.name];
      if (row.empty()) names.push_back(figure.name), row.resize(compared.runs.size());
      row[i] = &figure;
    }
  const std::vector<charts::MetricInfo> metrics = all_metrics(compared);
  const std::vector<double> lengths = different_lengths(compared, of);
  std::vector<Row> rows;
  for (const auto& name : names) {
    const auto& figures = by_name[name];
    const Figure* const base = baseline < figures.size() ? figures[baseline] : nullptr;
    Row row{name, {}, false, words_of(name, metrics)};
    for (std::size_t i = 0; i < figures.size(); ++i) {
      row.cells.push_back(figure_cell(name, figures[i], base));
      if (!lengths.empty() && is_total(name) && figures[i] != nullptr)
        compare_rates(row.cells.back(), *figures[i], lengths[i], base, lengths[baseline]);
      if (!lengths.empty() && is_few(name) && is_some(base) && is_some(figures[i])) row.cells.back().sense = 0;
      row.differs = row.differs || row.cells.back().differs;
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

std::vector<Row> origin_rows(const Compared& compared, std::size_t baseline) {
  std::vector<Row> rows;
  for (const auto& origin : origins_of(compared.runs)) rows.push_back(text_row(origin.name, origin.values, baseline));
  return rows;
}

std::vector<Row> command_rows(const Compared& compared, std::size_t baseline) {
  constexpr std::size_t kMost = 500;
  std::vector<Row> rows;
  for (const auto& given : commands_of(compared.runs)) {
    if (rows.size() == kMost) break;
    std::vector<std::string> texts;
    for (const bool in : given.in) texts.push_back(in ? strings::format_time(given.at) + "  " + given.command : "");
    rows.push_back(text_row(std::to_string(rows.size() + 1), texts, baseline));
  }
  return rows;
}

std::vector<Row> only_different(std::vector<Row> rows) {
  std::erase_if(rows, [](const Row& row) { return !row.differs; });
  return rows;
}

std::string table_csv(const Compared& compared, const std::vector<Row>& rows) {
  // As in exports, text that a spreadsheet would treat as a formula gets a leading apostrophe. Numbers keep their sign.
  const auto cell = [](std::string text) {
    char* end = nullptr;
    std::strtod(text.c_str(), &end);
    const bool number = !text.empty() && *end == '\0';
    if (!number && !text.empty() && std::strchr("=+-@\t\r", text[0]) != nullptr) text.insert(text.begin(), '\'');
    if (text.find_first_of(",\"\n\r") == std::string::npos) return text;
    std::string quoted = "\"";
    for (const char c : text) quoted += c == '"' ? std::string("\"\"") : std::string(1, c);
    return quoted + "\"";
  };
  std::string csv = "name";
  for (const auto& one : compared.runs) csv += "," + cell(one->name);
  csv += "\n";
  for (const auto& row : rows) {
    csv += cell(row.name);
    for (const auto& one : row.cells) csv += "," + cell(one.csv);
    csv += "\n";
  }
  return csv;
}

}  // namespace compare
