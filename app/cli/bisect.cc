// `faultline bisect RUN`: finds the point after which a run's failure was inevitable, whatever the
// seed.
#include "labs/analysis/compare/bisect.h"

#include <iostream>
#include <nlohmann/json.hpp>

#include "app/cli/cli.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/text/format.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t kBar = 40;  // Characters in a full bar.

void print_bisect_points(const compare::BisectResult& decided) {
  std::vector<std::vector<std::string>> rows{{"from", "same outcome", "95 % CI", ""}};
  for (const auto& fate : decided.fates) {
    const auto sure = fate.confidence_interval();
    const auto filled =
        static_cast<std::size_t>(fate.failure_rate() * static_cast<double>(kBar) + 0.5);
    rows.push_back(
        {strings::format_seconds(fate.at.time_since_epoch()),
         strings::format_percent(fate.failure_rate(), 1),
         strings::format_percent(sure.low, 1) + " .. " + strings::format_percent(sure.high, 1),
         "|" + std::string(filled, '#') + std::string(kBar - filled, ' ') + "|"});
  }
  std::cout << format_table(rows) << "\n" << compare::format_bisect_result(decided) << "\n";
}

Json bisect_json(const compare::BisectResult& decided) {
  const auto seconds_of = [](core::Time at) {
    return std::chrono::duration<double>(at.time_since_epoch()).count();
  };
  Json json{{"condition", decided.condition},
            {"ended_s", seconds_of(decided.ended)},
            {"decided_s", decided.since ? Json(seconds_of(*decided.since)) : Json()},
            {"points", Json::array()}};
  for (const auto& fate : decided.fates)
    json["points"].push_back({{"at_s", seconds_of(fate.at)},
                              {"seeds", fate.seeds},
                              {"bad", fate.bad},
                              {"share", fate.failure_rate()},
                              {"low", fate.confidence_interval().low},
                              {"high", fate.confidence_interval().high}});
  return json;
}

}  // namespace

int bisect_run(const BisectArguments& a) {
  return catch_rerun_errors(a.path, [&] {
    const replay::Recipe recipe = load_recipe(a.path);
    const auto line = make_interruptible_progress_printer();
    const compare::BisectResult result =
        compare::bisect_run(recipe, {a.condition, a.points, a.seeds, thread_count(a.jobs)}, line);
    line(1);
    if (a.json) {
      std::cout << bisect_json(result).dump(2) << "\n";
      return kValid;
    }
    std::cout << format_run_header(recipe.header) << "`" << escape_line(result.condition) << "` at "
              << strings::format_seconds(result.ended.time_since_epoch())
              << "; each point is continued with " << strings::format_integer(a.seeds)
              << " other seeds\n\n";
    print_bisect_points(result);
    return kValid;
  });
}

}  // namespace cli
