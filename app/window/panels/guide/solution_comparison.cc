#include "app/window/panels/guide/solution_comparison.h"

#include <algorithm>

#include "app/window/panels/guide/condition_text.h"
#include "app/window/widgets/charts.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/figures.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

const guide::Figure* find_statistic(const std::vector<guide::Figure>& figures,
                                    const std::string& name) {
  const auto it = std::find_if(figures.begin(), figures.end(),
                               [&](const guide::Figure& figure) { return figure.name == name; });
  return it == figures.end() ? nullptr : &*it;
}

std::vector<guide::Figure> all_statistics(const guide::LabState& facts) {
  std::vector<guide::Figure> figures = guide::figures_of(facts);
  const std::vector<guide::Figure> gauges = guide::final_gauge_figures(facts);
  figures.insert(figures.end(), gauges.begin(), gauges.end());
  return figures;
}

std::string statistic_value_text(const guide::Figure& figure) {
  return strings::format_count(figure.value) +
         (figure.unit.empty() || figure.unit[0] == '/' ? "" : " ") + figure.unit;
}

std::string statistic_label(const std::string& name) {
  std::string text = metric_display_name(guide::metric_of(name));
  if (name.ends_with(" p99")) text += ", slowest 1 %";
  if (name.ends_with(" p50")) text += ", median";
  return strings::capitalize(text);
}

}  // namespace

std::vector<ComparedStatistic> compare_with_solution(const guide::Lab& lab, std::uint64_t seed,
                                                     const record::Recording& attempt,
                                                     core::Time done_at, std::size_t commands,
                                                     const library::Task& task) {
  world::SimulatedWorld world(lab.system, seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  guide::RunOptions options;
  options.watch = [&](const guide::LabState&) { return !task.cancelled(); };
  const guide::LabResult result = guide::run_lab(lab, world, facts, options);
  if (!result.passed() || result.steps.empty()) return {};
  std::vector<ComparedStatistic> numbers;
  std::size_t own_commands = 0;
  for (const auto& step : lab.steps) own_commands += step.commands.size();
  numbers.push_back({"Time", strings::format_duration(done_at.time_since_epoch()),
                     strings::format_duration(result.steps.back().ended.time_since_epoch())});
  numbers.push_back({"Commands", std::to_string(commands), std::to_string(own_commands)});
  guide::LabState stats(attempt.header().nodes);
  for (record::NameId id = 1; id < attempt.names(); ++id) stats.on_name(id, attempt.name(id));
  // Anything after the last step, while the user was still reading, is not part of the lab.
  attempt.visit(0, attempt.first_at_or_after(done_at + core::Duration(1)),
                [&](const record::Event& event, core::BytesView body) {
                  task.throw_if_cancelled();
                  stats.on_event(event, body);
                });
  const auto mine = all_statistics(stats), best = all_statistics(facts);
  std::vector<std::string> names = guide::figures_in_conditions(lab);
  names.emplace_back("operations ok a second");
  names.emplace_back("messages sent");
  for (const auto& name : names) {
    const auto* const figure = find_statistic(mine, name);
    const auto* const other = find_statistic(best, name);
    if (figure == nullptr || other == nullptr || (figure->value == 0 && other->value == 0))
      continue;
    numbers.push_back(
        {statistic_label(name), statistic_value_text(*figure), statistic_value_text(*other)});
    break;
  }
  return numbers;
}

}  // namespace window
