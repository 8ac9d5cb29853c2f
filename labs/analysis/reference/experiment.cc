#include "labs/analysis/reference/experiment.h"

#include <cmath>
#include <thread>

#include "labs/analysis/compare/parallel_for.h"
#include "labs/analysis/reference/claim.h"
#include "labs/analysis/reference/measurement.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/text/format.h"

namespace reference {
namespace {

constexpr core::Duration kWarmUp = std::chrono::seconds(1);  // For elections and caches.
constexpr std::string_view kWait = "wait ", kMeasure = "measure";

// Its focus is where the measurement begins.
review::Evidence plan_run(const Experiment& experiment, const Variant& variant,
                          std::uint64_t seed) {
  review::Evidence run{.title = experiment.title + " (" + variant.label + ")",
                       .system = std::make_shared<const std::string>(guide::format_system_toml(
                           build_system(variant.system, variant.settings))),
                       .seed = seed};
  core::Time now = core::Time{} + kWarmUp;
  std::optional<core::Time> begin;
  for (const std::string& line : variant.script) {
    core::Duration wait{};
    if (line == kMeasure) begin = now;
    else if (line.starts_with(kWait) && core::parse(line.substr(kWait.size()), wait)) now += wait;
    else run.commands.emplace_back(now, line);
  }
  run.focus = begin.value_or(now);
  run.end = std::max(now, run.focus + experiment.length);
  return run;
}

std::string figure_text(double value, std::string_view unit) {
  if (std::isnan(value)) return "not measured";
  if (value == kNever) return "never, in the whole run";
  if (unit == "percent")
    return strings::format_percent(value / 100, value == 0 || value == 100 ? 0 : 1);
  if (unit == "bytes") return strings::format_bytes(value);
  if (unit == "ms" && value >= 1000) return strings::format_number(value / 1000) + " s";
  if (unit == "ms") return strings::format_fixed(value, value < 100 ? 1 : 0) + " ms";
  if (value >= 0 && value == std::floor(value))
    return strings::format_integer(static_cast<std::uint64_t>(value));
  return strings::format_number(value);
}

// It runs nothing but the evidence, so the run that a person opens is the one that was measured.
Figure measure_run(const review::Evidence& run, const std::string& measure) {
  const world::System system = review::system_of(run);
  world::SimulatedWorld world(system, run.seed);
  Measurement measurement(measure, system, world.nodes());
  world.add_listener(&measurement);
  auto next = run.commands.begin();
  const auto play_until = [&](core::Time end) {
    for (; next != run.commands.end() && next->first < end; ++next) {
      world.run_until(next->first);
      world.apply(next->second);
    }
    world.run_until(end);
  };
  play_until(run.focus);
  measurement.begin(run.focus);
  play_until(run.end);
  const double value = measurement.finish(run.end);
  return {.value = value, .text = figure_text(value, measurement.unit()), .run = run};
}

// The first run is the one without the mechanism.
void append_added_latency(std::vector<Figure>& figures) {
  for (std::size_t i = 1; i < figures.size(); ++i) {
    const double added = std::round(10 * (figures[i].value - figures[0].value)) / 10;
    figures[i].text += (added < 0 ? " (-" : " (+") + figure_text(std::abs(added), "ms") + ")";
  }
}

}  // namespace

Result run_experiment(const Experiment& experiment, std::uint64_t seed) {
  Result result;
  std::vector<double> values;
  for (const Variant& variant : experiment.variants) {
    result.figures.push_back(measure_run(plan_run(experiment, variant, seed), experiment.measure));
    values.push_back(result.figures.back().value);
  }
  if (experiment.section == Section::latency) append_added_latency(result.figures);
  result.confirms_claim = claim_holds(experiment.claim, values);
  return result;
}

std::vector<Result> run_experiments(const Page& page, const std::function<void(double)>& progress) {
  std::vector<Result> results(page.experiments.size());
  compare::parallel_for(
      results.size(), std::max(1u, std::thread::hardware_concurrency()),
      [&](std::size_t i, const auto&) { results[i] = run_experiment(page.experiments[i]); },
      progress);
  return results;
}

}  // namespace reference
