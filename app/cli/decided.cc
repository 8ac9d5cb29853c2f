// `faultline decided RUN`: finds the point after which a run's failure was inevitable, whatever the seed.
#include "labs/analysis/compare/decided.h"

#include <iostream>
#include <nlohmann/json.hpp>

#include "app/cli/again.h"
#include "app/cli/cli.h"
#include "app/cli/text/plain.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/summary.h"
#include "app/cli/text/table.h"
#include "labs/text/format.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t kBar = 40;  // Characters in a full bar.

void print_fates(const compare::Decided& decided) {
  std::vector<std::vector<std::string>> rows{{"from", "same outcome", "95 % CI", ""}};
  for (const auto& fate : decided.fates) {
    const auto sure = fate.sure();
    const auto filled = static_cast<std::size_t>(fate.share() * static_cast<double>(kBar) + 0.5);
    rows.push_back({strings::format_seconds(fate.at.time_since_epoch()), strings::format_percent(fate.share(), 1),
                    strings::format_percent(sure.low, 1) + " .. " + strings::format_percent(sure.high, 1),
                    "|" + std::string(filled, '#') + std::string(kBar - filled, ' ') + "|"});
  }
  std::cout << table(rows) << "\n" << compare::in_words(decided) << "\n";
}

Json decided_json(const compare::Decided& decided) {
  const auto seconds_of = [](core::Time at) { return std::chrono::duration<double>(at.time_since_epoch()).count(); };
  Json json{{"condition", decided.condition},
            {"ended_s", seconds_of(decided.ended)},
            {"decided_s", decided.since ? Json(seconds_of(*decided.since)) : Json()},
            {"points", Json::array()}};
  for (const auto& fate : decided.fates)
    json["points"].push_back({{"at_s", seconds_of(fate.at)},
                              {"seeds", fate.seeds},
                              {"bad", fate.bad},
                              {"share", fate.share()},
                              {"low", fate.sure().low},
                              {"high", fate.sure().high}});
  return json;
}

}  // namespace

int decided(const DecidedArguments& a) {
  return with_run(a.path, [&] {
    const replay::Recipe recipe = recipe_in(a.path);
    const auto line = interruptible_line();
    const compare::Decided result = compare::decided(recipe, {a.condition, a.points, a.seeds, jobs_of(a.jobs)}, line);
    line(1);
    if (a.json) {
      std::cout << decided_json(result).dump(2) << "\n";
      return kValid;
    }
    std::cout << origin(recipe.header) << "`" << plain_line(result.condition) << "` at "
              << strings::format_seconds(result.ended.time_since_epoch()) << "; each point is continued with "
              << strings::format_integer(a.seeds) << " other seeds\n\n";
    print_fates(result);
    return kValid;
  });
}

}  // namespace cli
