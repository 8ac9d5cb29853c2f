// `faultline compare A B ..`: compares run files, or sweep cells seed by seed with confidence
// intervals.
#include <filesystem>
#include <iostream>
#include <nlohmann/json.hpp>

#include "app/cli/cli.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/comparison_text.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/analysis/compare/paired_comparison.h"
#include "labs/engine/record/open_run.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/output/exports/overview_html.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t kMaxCompared = 26;  // Each run is labeled with a letter.

int compare_runs(const CompareArguments& a) {
  const exports::OutputOptions output{.replace = a.force, .inputs = a.paths};
  exports::check_outputs({a.out}, output);
  const std::string ending = std::filesystem::path(a.out).extension();
  if (!ending.empty() && ending != ".html" && ending != ".csv")
    return report_error(kUsage, "--out takes a file whose name ends in .html or .csv");
  const auto line = make_progress_printer();
  const double share = 0.8 / static_cast<double>(a.paths.size());
  const auto tell = [&](double part) {
    if (line) line(part);
  };
  std::vector<std::shared_ptr<const compare::Run>> runs;
  for (const auto& path : a.paths) {
    const double from = share * static_cast<double>(runs.size());
    runs.push_back(
        compare::read_run(path, path, nullptr, [&](double part) { tell(from + share * part); }));
    if (!runs.back()->trouble.empty()) return report_error(kBadData, runs.back()->trouble);
  }
  const compare::RunComparison compared = compare::compare_runs(
      std::move(runs), 0, a.align, [&](double part) { tell(0.8 + 0.2 * part); });
  tell(1);
  if (!compared.trouble.empty()) {
    std::vector<std::string> valid_names;
    for (const auto alignment_name : compare::alignment_names())
      valid_names.emplace_back("`" + std::string(alignment_name) + "`");
    return report_error(kUsage, "--align takes " + strings::join_list(valid_names) +
                                    ", or an event filter. " + compared.trouble);
  }
  overview::Overview overview = overview::make_overview(compared.runs);
  if (a.luck)
    overview::add_luck(overview,
                       overview::try_other_seeds(compared.runs, overview, thread_count(0), tell));
  if (!a.headline.empty()) overview.headline = a.headline;
  if (!a.out.empty())
    exports::write_file(
        a.out,
        ending == ".csv" ? overview::overview_csv(overview) : exports::comparison_html(overview),
        output);
  if (a.json)
    std::cout << comparison_json(compared).dump(2, ' ', false, Json::error_handler_t::replace)
              << "\n";
  else std::cout << comparison_text(compared, overview, a.all);
  return kValid;
}

std::string signed_text(double value) {
  return (value > 0 ? "+" : "") + strings::format_number(value);
}

std::string sweep_point_text(const compare::SweepPoint& point) {
  std::string out = escape_line(point.name + "  lab " + point.lab);
  for (const auto& setting : point.settings) out += "  " + escape_line(setting);
  return out + "  " + strings::format_integer(point.seeds.size()) + " runs\n";
}

void print_metric_differences(const compare::PairedEffects& effects, bool show_all) {
  std::vector<std::vector<std::string>> rows{
      {"metric", "mean A", "mean B", "difference", "95 % CI", "percent", "verdict"}};
  std::size_t silent = 0;
  for (const auto& effect : effects.all) {
    const bool shown = effect.verdict != compare::Verdict::none;
    if (!shown) ++silent;
    if (!shown && !show_all) continue;
    const std::string percent =
        effect.mean == 0
            ? "-"
            : strings::format_percent_change(effect.difference.mean / std::abs(effect.mean));
    rows.push_back(
        {escape_line(effect.name), strings::format_number(effect.mean),
         strings::format_number(effect.other), signed_text(effect.difference.mean),
         signed_text(effect.difference.low) + " .. " + signed_text(effect.difference.high), percent,
         std::string(core::name_of(effect.verdict))});
  }
  if (rows.size() > 1) std::cout << format_table(rows);
  if (silent > 0 && !show_all)
    std::cout << (rows.size() > 1 ? "\n" : "") << "no significant difference in "
              << strings::format_integer(silent) << " other metrics (--all lists them)\n";
  std::cout << "\nPaired t intervals over " << strings::format_integer(effects.seeds)
            << " seeds. Of " << strings::format_integer(effects.all.size()) << " metrics about "
            << strings::format_number(static_cast<double>(effects.all.size()) / 20)
            << " would look different by chance alone.\n";
}

Json metric_differences_json(const compare::SweepPoint& baseline, const compare::SweepPoint& other,
                             const compare::PairedEffects& effects) {
  Json json{{"baseline", baseline.name}, {"baseline_settings", baseline.settings},
            {"other", other.name},       {"other_settings", other.settings},
            {"seeds", effects.seeds},    {"metrics", Json::object()}};
  for (const auto& effect : effects.all)
    json["metrics"][effect.name] = {{"pairs", effect.pairs},
                                    {"mean_baseline", effect.mean},
                                    {"mean_other", effect.other},
                                    {"difference", effect.difference.mean},
                                    {"low", effect.difference.low},
                                    {"high", effect.difference.high},
                                    {"verdict", core::name_of(effect.verdict)}};
  return json;
}

int compare_sweep_cells(const CompareArguments& a) {
  if (a.align != compare::kAtStart)
    return report_error(kUsage,
                        "--align applies only to run files: a sweep stores totals for whole runs");
  if (a.luck || !a.out.empty())
    return report_error(kUsage, "--luck and --out apply only to run files");
  std::vector<compare::SweepPoint> points;
  for (const auto& path : a.paths)
    for (auto& point : compare::load_sweep_points(path)) points.push_back(std::move(point));
  if (points.size() < 2)
    return report_error(
        kUsage, points.front().name + " is a single cell: name another one to compare it with");
  Json json = Json::array();
  for (std::size_t i = 1; i < points.size(); ++i) {
    const compare::PairedEffects effects = compare::compare_paired(points.front(), points[i]);
    if (a.json) {
      json.push_back(metric_differences_json(points.front(), points[i], effects));
      continue;
    }
    std::cout << (i > 1 ? "\n" : "") << "A  " << sweep_point_text(points.front()) << "B  "
              << sweep_point_text(points[i]) << "\n";
    print_metric_differences(effects, a.all);
  }
  if (a.json) std::cout << json.dump(2) << "\n";
  return kValid;
}

}  // namespace

int compare_paths(const CompareArguments& a) {
  std::size_t runs = 0;
  for (const auto& path : a.paths) runs += record::is_run_file(path) ? 1 : 0;
  if (a.paths.size() > kMaxCompared)
    return report_error(kUsage, "compare takes at most " + std::to_string(kMaxCompared) + " runs");
  if (runs > 0 && runs < a.paths.size())
    return report_error(kUsage, "cannot compare run files with sweeps");
  try {
    if (runs == 0) return compare_sweep_cells(a);
    if (runs == 1 && !a.luck)
      return report_error(kUsage, "compare takes at least two runs, or one with --luck");
    return compare_runs(a);
  } catch (const sweep::BadSweep& bad) {
    return report_error(kUsage,
                        std::string(bad.what()) +
                            " (compare takes run files, or folders of `faultline sweep --record`)");
  } catch (const core::Malformed& bad) {
    return report_error(kBadData, std::string("a run is damaged: ") + bad.what());
  } catch (const replay::NotReproducible& why) {
    return report_error(kUnknown,
                        std::string("a run cannot be repeated with other seeds: ") + why.what());
  } catch (const record::StoreError& error) {
    return report_error(kCannotWrite, error.what());
  } catch (const record::BadRun& bad) {
    return report_error(kBadData, bad.what());
  }
}

}  // namespace cli
