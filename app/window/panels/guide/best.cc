#include "app/window/panels/guide/best.h"

#include <algorithm>

#include "app/window/panels/guide/words.h"
#include "app/window/widgets/charts.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/figures.h"

namespace window {
namespace {

struct Cancelled {};

const guide::Figure* figure_named(const std::vector<guide::Figure>& all, const std::string& name) {
  const auto it = std::find_if(all.begin(), all.end(), [&](const guide::Figure& one) { return one.name == name; });
  return it == all.end() ? nullptr : &*it;
}

std::vector<guide::Figure> all_figures(const guide::Facts& facts) {
  std::vector<guide::Figure> all = guide::figures_of(facts);
  const std::vector<guide::Figure> gauges = guide::gauges_of(facts);
  all.insert(all.end(), gauges.begin(), gauges.end());
  return all;
}

std::string figure_text(const guide::Figure& figure) {
  return count_text(figure.value) + (figure.unit.empty() || figure.unit[0] == '/' ? "" : " ") + figure.unit;
}

std::string figure_words(const std::string& name) {
  std::string words = metric_words(guide::metric_of(name));
  if (name.ends_with(" p99")) words += ", slowest 1 %";
  if (name.ends_with(" p50")) words += ", median";
  return capitalized(words);
}

}  // namespace

BestRun::BestRun(guide::Lab lab, std::uint64_t seed, std::shared_ptr<const record::Recording> own, core::Time done_at,
                 std::size_t commands) {
  thread_ = std::thread([this, lab = std::move(lab), seed, own = std::move(own), done_at, commands] {
    try {
      work(lab, seed, *own, done_at, commands);
    } catch (const Cancelled&) {
    } catch (const std::exception&) { numbers_.clear(); }  // A damaged run or a lab that cannot be run: show no card.
    done_ = true;
  });
}

BestRun::~BestRun() {
  cancelled_ = true;
  thread_.join();
}

const std::vector<RunNumber>& BestRun::numbers() const {
  static const std::vector<RunNumber> none;
  return done_ ? numbers_ : none;
}

void BestRun::work(const guide::Lab& lab, std::uint64_t seed, const record::Recording& own, core::Time done_at,
                   std::size_t commands) {
  world::SimulatedWorld world(lab.system, seed);
  guide::Facts facts(world.nodes());
  world.listen(&facts);
  guide::RunOptions options;
  options.watch = [this](const guide::Facts&) { return !cancelled_; };
  const guide::LabResult result = guide::run_lab(lab, world, facts, options);
  if (!result.passed() || result.steps.empty()) return;
  std::size_t own_commands = 0;
  for (const auto& step : lab.steps) own_commands += step.commands.size();
  numbers_.push_back(
      {"Time", seconds_text(done_at.time_since_epoch()), seconds_text(result.steps.back().ended.time_since_epoch())});
  numbers_.push_back({"Commands", std::to_string(commands), std::to_string(own_commands)});
  guide::Facts told(own.header().nodes);
  for (record::NameId id = 1; id < own.names(); ++id) told.on_name(id, own.name(id));
  // Anything after the last step, while the user was still reading, is not part of the lab.
  own.visit(0, own.first_at_or_after(done_at + core::Duration(1)), [&](const record::Event& event, core::BytesView body) {
    if (cancelled_) throw Cancelled{};
    told.on_event(event, body);
  });
  const auto mine = all_figures(told), best = all_figures(facts);
  std::vector<std::string> names = guide::checked_figures(lab);
  names.emplace_back("operations ok a second"), names.emplace_back("messages sent");
  for (const auto& name : names) {
    const auto* const one = figure_named(mine, name);
    const auto* const other = figure_named(best, name);
    if (one == nullptr || other == nullptr || (one->value == 0 && other->value == 0)) continue;
    return numbers_.push_back({figure_words(name), figure_text(*one), figure_text(*other)});
  }
}

}  // namespace window
