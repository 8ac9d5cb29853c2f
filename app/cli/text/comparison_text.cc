#include "app/cli/text/comparison_text.h"

#include <nlohmann/json.hpp>

#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/analysis/compare/run_inputs.h"
#include "labs/analysis/compare/table.h"
#include "labs/text/format.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;

using compare::RunComparison;
using overview::run_letter;
using Table = std::vector<std::vector<std::string>>;

// Increment when a field is removed or changes meaning. Adding fields is always allowed.
constexpr int kComparisonFormat = 1;

bool all_equal(const std::vector<std::string>& values) {
  return std::all_of(values.begin(), values.end(),
                     [&](const auto& value) { return value == values.front(); });
}

Table figures_table(const std::string& title, const std::vector<overview::FigureRow>& figures,
                    std::size_t runs) {
  Table rows{{title}};
  for (std::size_t i = 0; i < runs; ++i) rows[0].push_back(run_letter(i));
  const bool has_luck =
      std::ranges::any_of(figures, [](const auto& row) { return !row.luck.empty(); });
  rows[0].insert(rows[0].end(), {runs > 1 ? "better" : "", has_luck ? "other seeds" : ""});
  for (const overview::FigureRow& figure : figures) {
    auto& row = rows.emplace_back(std::vector<std::string>{escape_line(figure.figure.name)});
    for (std::size_t i = 0; i < runs; ++i) row.push_back(escape_line(figure.text(i)));
    row.insert(row.end(), {figure.best ? run_letter(*figure.best) : "", figure.luck});
  }
  return rows;
}

std::string overview_text(const overview::Overview& overview) {
  std::string out = escape_line(overview.headline) + ".\n";
  for (const auto* sentences : {&overview.lead, &overview.caveats})
    for (const std::string& sentence : *sentences) out += escape_line(sentence) + "\n";
  for (const auto& [title, rows] : {std::pair{"what users saw", &overview.user_figures},
                                    {"inside the system", &overview.inner_figures}})
    if (!rows->empty())
      out += "\n" + format_table(figures_table(title, *rows, overview.runs.size()));
  return out + "\n";
}

std::string runs_text(const RunComparison& compared) {
  std::string out;
  for (std::size_t i = 0; i < compared.runs.size(); ++i) {
    const compare::Run& run = *compared.runs[i];
    out += run_letter(i) + "  " + escape_line(run.name) +
           (i == compared.baseline ? ", the baseline" : "") + "\n";
    out += "   " + (run.recording ? format_run_header(run.recording->header())
                                  : escape_line(run.trouble) + "\n");
  }
  return out;
}

std::string inputs_table_text(const RunComparison& compared, bool show_all) {
  Table rows{{"inputs"}};
  for (std::size_t i = 0; i < compared.runs.size(); ++i) rows[0].push_back(run_letter(i));
  rows[0].emplace_back("");
  for (const auto& origin : compare::compare_inputs(compared.runs)) {
    if (!show_all && all_equal(origin.values)) continue;
    auto& row = rows.emplace_back(std::vector<std::string>{escape_line(origin.name)});
    for (const auto& value : origin.values) row.push_back(value.empty() ? "-" : escape_line(value));
    row.push_back(escape_line(origin.help));
  }
  return rows.size() == 1 ? "same lab, seed and settings\n" : format_table(rows);
}

std::string commands_table_text(const RunComparison& compared, bool show_all) {
  Table rows{{"time"}};
  for (std::size_t i = 0; i < compared.runs.size(); ++i) rows[0].push_back(run_letter(i));
  rows[0].emplace_back("command");
  std::size_t same = 0;
  for (const auto& given : compare::compare_commands(compared.runs)) {
    const bool everywhere =
        std::all_of(given.in.begin(), given.in.end(), [](bool in) { return in; });
    if (everywhere) ++same;
    if (everywhere && !show_all) continue;
    auto& row = rows.emplace_back(
        std::vector<std::string>{strings::format_seconds(given.at.time_since_epoch())});
    for (const bool in : given.in) row.emplace_back(in ? "x" : "");
    row.push_back(escape_line(given.command));
  }
  if (rows.size() == 1)
    return same == 0 ? "no commands were given\n"
           : same == 1
               ? "the same command at the same time\n"
               : "the same " + strings::format_integer(same) + " commands at the same times\n";
  return format_table(rows);
}

std::string divergences_text(const RunComparison& compared) {
  std::string out;
  for (std::size_t i = 0; i < compared.parting.size(); ++i) {
    if (i == compared.baseline) continue;
    const compare::Divergence& parting = compared.parting[i];
    const std::string both = run_letter(compared.baseline) + " and " + run_letter(i);
    if (!parting.why_not.empty()) {
      out += both + " cannot be compared event by event: " + parting.why_not + "\n";
    } else if (parting.row == timeline::kNone) {
      out += both + " never diverge: all events are identical\n";
    } else {
      out += both + " diverge at " + strings::format_seconds(parting.at.time_since_epoch()) +
             ", after " + strings::format_integer(parting.row) + " identical events\n";
      out += "  " + run_letter(compared.baseline) + "  " + escape_line(parting.baseline) + "\n  " +
             run_letter(i) + "  " + escape_line(parting.other) + "\n";
    }
  }
  return out;
}

const char* better_or_worse(const compare::Cell& cell) {
  return cell.sense > 0 ? "better" : cell.sense < 0 ? "worse" : "";
}

std::string metrics_table_text(const RunComparison& compared, compare::RunPortion of,
                               bool show_all) {
  auto figures = compare::figure_rows(compared, compared.baseline, of);
  const std::size_t count = figures.size();
  if (!show_all) figures = compare::differing_rows(std::move(figures));
  Table rows{{"metric", run_letter(compared.baseline)}};
  for (std::size_t i = 0; i < compared.runs.size(); ++i)
    if (i != compared.baseline)
      for (const std::string& heading :
           {run_letter(i), std::string("difference"), std::string("percent"), std::string()})
        rows[0].push_back(heading);
  for (const auto& figure : figures) {
    auto& row = rows.emplace_back(std::vector<std::string>{escape_line(figure.name)});
    const compare::Cell& base = figure.cells[compared.baseline];
    row.push_back(base.text);
    for (std::size_t i = 0; i < figure.cells.size(); ++i) {
      if (i == compared.baseline) continue;
      const compare::Cell& cell = figure.cells[i];
      row.push_back(cell.text);
      const bool both = base.value && cell.value && cell.differs;
      const double difference = both ? *cell.value - *base.value : 0;
      row.push_back(both ? (difference > 0 ? "+" : "") + compare::number_text(difference, "") : "");
      if (!both) row.emplace_back();
      else if (*base.value == 0) row.push_back("-");
      else
        row.push_back(
            strings::format_percent_change((*cell.value - *base.value) / std::abs(*base.value)));
      row.emplace_back(better_or_worse(cell));
    }
  }
  if (figures.empty())
    return count == 0 ? "no metrics\n"
                      : "all " + strings::format_integer(count) + " metrics are the same\n";
  return format_table(rows);
}

std::string alignment_text(const RunComparison& compared) {
  std::string out = "aligned by `" + escape_line(compared.alignment) + "`:";
  for (std::size_t i = 0; i < compared.aligned.size(); ++i)
    out += (i > 0 ? ", " : " ") + run_letter(i) +
           (compared.aligned[i]
                ? " at " + strings::format_seconds(compared.aligned[i]->time_since_epoch())
                : " never");
  return out + "\n";
}

Json metrics_json(const RunComparison& compared, compare::RunPortion of) {
  Json metrics = Json::object();
  for (const auto& figure : compare::figure_rows(compared, compared.baseline, of)) {
    Json json{
        {"values", Json::array()}, {"differences", Json::array()}, {"verdicts", Json::array()}};
    const auto& base = figure.cells[compared.baseline].value;
    for (const auto& cell : figure.cells) {
      json["values"].push_back(cell.value ? Json(*cell.value) : Json());
      json["differences"].push_back(cell.value && base ? Json(*cell.value - *base) : Json());
      json["verdicts"].push_back(!cell.value || !base ? "unknown"
                                 : !cell.differs      ? "same"
                                 : cell.sense == 0    ? "different"
                                                      : better_or_worse(cell));
    }
    metrics[figure.name] = std::move(json);
  }
  return metrics;
}

}  // namespace

std::string comparison_text(const RunComparison& compared, const overview::Overview& overview,
                            bool show_all) {
  if (compared.runs.size() == 1) return overview_text(overview) + runs_text(compared);
  std::string out =
      overview_text(overview) + runs_text(compared) + "\n" + inputs_table_text(compared, show_all) +
      "\n" + commands_table_text(compared, show_all) + "\n" + divergences_text(compared) + "\n";
  // Runs that never diverge have no such point.
  const bool halved = compared.alignment != compare::kAtStart &&
                      std::any_of(compared.aligned.begin(), compared.aligned.end(),
                                  [](const auto& at) { return at.has_value(); });
  if (compared.alignment != compare::kAtStart) out += alignment_text(compared) + "\n";
  if (!halved) return out + metrics_table_text(compared, compare::RunPortion::whole, show_all);
  return out + "after that point\n" +
         metrics_table_text(compared, compare::RunPortion::after, show_all) +
         "\nbefore that point\n" +
         metrics_table_text(compared, compare::RunPortion::before, show_all);
}

Json comparison_json(const RunComparison& compared) {
  const auto seconds_of = [](core::Time at) {
    return std::chrono::duration<double>(at.time_since_epoch()).count();
  };
  Json json{{"format", kComparisonFormat}, {"baseline", compared.baseline},
            {"runs", Json::array()},       {"made_from", Json::object()},
            {"commands", Json::array()},   {"partings", Json::array()}};
  for (const auto& run : compared.runs) {
    json["runs"].push_back({{"name", run->name}, {"path", run->path}});
    if (!run->trouble.empty()) json["runs"].back()["trouble"] = run->trouble;
  }
  for (const auto& origin : compare::compare_inputs(compared.runs))
    json["made_from"][origin.name] = origin.values;
  for (const auto& given : compare::compare_commands(compared.runs))
    json["commands"].push_back(
        {{"at_s", seconds_of(given.at)}, {"command", given.command}, {"in", given.in}});
  for (const auto& parting : compared.parting) {
    Json entry{{"part", parting.row != timeline::kNone}};
    if (!parting.why_not.empty()) entry = {{"why_not", parting.why_not}};
    else if (parting.row != timeline::kNone)
      entry.update({{"row", parting.row},
                    {"at_s", seconds_of(parting.at)},
                    {"baseline", parting.baseline},
                    {"other", parting.other}});
    json["partings"].push_back(std::move(entry));
  }
  json["aligned_by"] = compared.alignment;
  json["aligned_at_s"] = Json::array();
  for (const auto& at : compared.aligned)
    json["aligned_at_s"].push_back(at ? Json(seconds_of(*at)) : Json());
  json["metrics"] = metrics_json(compared, compare::RunPortion::whole);
  if (compared.alignment != compare::kAtStart) {
    json["metrics_before"] = metrics_json(compared, compare::RunPortion::before);
    json["metrics_after"] = metrics_json(compared, compare::RunPortion::after);
  }
  return json;
}

}  // namespace cli
