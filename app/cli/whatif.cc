// `faultline whatif RUN`: repeats a run with one command added or removed, or one setting changed,
// and compares it with the original.
#include <iostream>
#include <nlohmann/json.hpp>

#include "app/cli/cli.h"
#include "app/cli/rerun_helpers.h"
#include "app/cli/text/comparison_text.h"
#include "app/cli/text/progress.h"
#include "app/cli/text/terminal_escape.h"
#include "labs/analysis/compare/what_if.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/replay/record_recipe.h"
#include "labs/output/exports/atomic_output.h"
#include "mechanisms/core/text.h"

namespace cli {
namespace {

compare::WhatIf parse_what_if(const WhatIfArguments& a) {
  const bool command = !a.command.empty(), without = a.without > 0;
  if (a.setting.empty() != (command || without))
    throw compare::BadChange(
        "whatif changes one thing: --at TIME --do COMMAND, --without N, --without N --do COMMAND, "
        "or --set KIND.SETTING=VALUE");
  if (command && !without && a.at.empty())
    throw compare::BadChange(
        "--do needs --at (when to run the command) or --without (which command to replace)");
  if (!a.at.empty() && (!command || without))
    throw compare::BadChange(
        without
            ? "a replacement command runs at the time of the original: omit --at"
            : "--at requires --do; to change a setting mid-run, use --do 'set NODES NAME=VALUE'");
  compare::WhatIf what_if{a.setting, a.without, a.command, {}};
  core::Duration at{};
  if (!a.at.empty() && core::parse(a.at, at)) what_if.at = core::kStart + at;
  return what_if;
}

int execute_what_if(const WhatIfArguments& a) {
  exports::check_outputs(record::run_file_paths(a.record),
                         {.replace = a.force, .inputs = {a.path}});
  const auto recorded = catalog::open_run(a.path);
  const compare::ChangedRecipe change =
      compare::apply_what_if(load_recipe(a.path), parse_what_if(a));
  const auto line = make_interruptible_progress_printer();
  const auto part_of = [&](double from, double share) {
    return [&line, from, share](double part) { line(from + share * part); };
  };
  if (a.force) record::remove_run_file(a.record);
  const replay::RecordedRun made = replay::record_recipe(change.recipe, a.record, part_of(0, 0.4));
  std::vector<std::shared_ptr<const compare::Run>> runs;
  auto base = compare::run_from_recording(recorded, a.path, part_of(0.4, 0.2));
  base->path = a.path;
  runs.push_back(std::move(base));
  auto other = compare::run_from_recording(made.recording, change.words, part_of(0.6, 0.2));
  other->path = a.record;
  runs.push_back(std::move(other));
  const compare::RunComparison compared = compare::compare_runs(
      std::move(runs), 0, std::string(compare::kAtParting), part_of(0.8, 0.19));
  line(1);
  compare::require_same_prefix(compared.parting[1], change, recorded->header().program);
  if (a.json) {
    auto json = comparison_json(compared);
    json["change"] = change.words;
    json["refused"] = made.refused;
    std::cout << json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) << "\n";
    return kValid;
  }
  std::cout << comparison_text(compared, overview::make_overview(compared.runs), a.all);
  for (const auto& refused : made.refused) std::cout << "\nin B " << escape_line(refused) << "\n";
  if (!a.record.empty()) std::cout << "\nrecorded in " << escape_line(a.record) << "\n";
  return kValid;
}

}  // namespace

int run_what_if(const WhatIfArguments& a) {
  return catch_rerun_errors(a.path, [&] { return execute_what_if(a); });
}

}  // namespace cli
