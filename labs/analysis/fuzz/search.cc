#include "labs/analysis/fuzz/search.h"

#include <algorithm>
#include <mutex>

#include "labs/analysis/compare/parallel_for.h"
#include "labs/analysis/fuzz/system_target.h"
#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"
#include "labs/guide/system_toml.h"
#include "labs/text/strings.h"

namespace check {
namespace {

std::string suggest_name(const std::string& wrong, const std::vector<std::string>& names) {
  const std::string near = core::closest_match(wrong, names);
  return near.empty() ? "; available: " + strings::join_list(names)
                      : ", did you mean `" + near + "`?";
}

FuzzTarget target_of(const SearchDefinition& search) {
  if (search.lab_text.empty()) {
    const FuzzTarget* const target = catalog::find_fuzz_target(search.name);
    if (target == nullptr)
      throw BadSearch("unknown mechanism `" + search.name + "` to fuzz" +
                      suggest_name(search.name, catalog::fuzz_target_names()));
    if (!search.promise.empty())
      throw BadSearch("--guarantee is for a system; `" + search.name +
                      "` has guarantees of its own");
    return *target;
  }
  guide::Lab lab = guide::read_lab(search.name, search.lab_text, catalog::kind_resolver());
  if (!lab.rules_error.empty()) throw BadSearch(lab.rules_error);
  world::System& system = lab.system;
  if (!search.settings.empty()) guide::apply_settings(system, search.settings);
  try {
    return make_system_target(
        search.name, std::move(system),
        search.promise.empty() ? std::vector<Promise>() : promises_kept_by(search.promise));
  } catch (const UnknownPromise& unknown) {
    throw BadSearch(unknown.what());
  }
}

bool reproduces_as_lab(const std::string& text) {
  const guide::Lab lab = guide::read_lab("found", text, catalog::kind_resolver());
  world::SimulatedWorld world(lab.system, lab.seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  return !guide::run_lab(lab, world, facts, {}).passed();
}

}  // namespace

Search::Search(SearchDefinition definition)
    : definition_(std::move(definition)), target_(target_of(definition_)) {
  for (const std::string& flaw : definition_.flaws)
    if (std::ranges::count(target_.flaws, flaw) == 0)
      throw BadSearch(target_.name + " has no flaw `" + flaw + "`" +
                      suggest_name(flaw, target_.flaws));
  if (!core::parse(definition_.lie, lie_))
    throw BadSearch("--lie takes silent, equivocate, forge or replay, not `" + definition_.lie +
                    "`");
}

FuzzResult Search::run_seed(std::uint64_t seed) const {
  const FuzzPlan plan = make_plan(target_, seed, definition_.flaws, lie_);
  return runs_twice(seed) ? check_determinism(plan, run_plan(plan)) : run_plan(plan);
}

void Search::run_seeds(std::uint64_t first, std::uint64_t last, unsigned threads,
                       const std::function<bool()>& go_on,
                       const std::function<void(std::uint64_t, FuzzResult)>& on_result) const {
  struct Cancelled {};
  std::mutex mutex;
  const auto work = [&](std::size_t index, const std::function<bool()>&) {
    if (!go_on()) throw Cancelled{};
    FuzzResult result = run_seed(first + index);
    const std::lock_guard lock(mutex);
    on_result(first + index, std::move(result));
  };
  try {
    // The count of all 2^64 seeds would wrap around.
    compare::parallel_for(std::max(last - first, last - first + 1), threads, work, [](double) {});
  } catch (const Cancelled&) {}
}

Search::Finding Search::investigate(std::uint64_t seed, const FuzzResult& failed,
                                    const std::function<bool()>& go_on) const {
  const FuzzPlan plan = make_plan(target_, seed, definition_.flaws, lie_);
  const FuzzResult run = run_plan(plan);
  if (run.digest != failed.digest || run.failure != failed.failure)
    return {.description = "two runs of the same seed differ"};
  if (run.failure == FuzzResult::Failure::behind)
    return {.description = failure_text(run) + ": " + run.reason};
  const FuzzPlan shortest = shrink(plan, run, go_on);
  const FuzzResult shrunk = run_plan(shortest);
  const std::string text = plan_as_lab_file(shortest, shrunk);
  return {.description = failure_text(shrunk) + ": " + shrunk.reason,
          .lab_text = reproduces_as_lab(text) ? text : ""};
}

}  // namespace check
