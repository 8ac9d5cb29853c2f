#include "labs/analysis/compare/bisect.h"

#include "labs/analysis/compare/parallel_for.h"
#include "labs/guide/condition.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace compare {
namespace {

constexpr unsigned kEventsBetweenLooks = 1024;

// A run in progress, and its facts. A value type: a copy has the same history.
struct RunBranch {
  explicit RunBranch(const replay::Recipe& recipe)
      : making(recipe), facts(making.world().nodes()) {}
  replay::RecipeRunner making;
  guide::LabState facts;

  // Runs to `end`, calling `enough` periodically.
  template <class Enough>
  void advance_to(core::Time end, const Enough& enough) {
    making.world().add_listener(&facts);
    try {
      making.advance_to(end, enough);
    } catch (const world::BadCommand&) {
      // Simulated time is stuck: the run ends here.
    }
    making.world().remove_listener(&facts);
    facts.advance_time(making.world().now());
  }
};

guide::Condition parse_condition(const std::string& text) {
  try {
    guide::Condition condition = guide::parse_condition_line(text, 0);
    if (condition.hold > core::Duration{})
      throw BadBisectQuery("`" + text +
                           "`: the condition is evaluated at the end of the run, so it cannot have "
                           "a `for` duration");
    return condition;
  } catch (const guide::BadLab& bad) {
    throw BadBisectQuery(std::string("this is not a valid lab condition: ") + bad.what());
  }
}

// A violation is permanent, so there is no need to continue.
bool is_violation(const guide::Condition& condition) {
  return condition.kind == guide::Condition::Kind::violation && !condition.negated;
}

}  // namespace

std::string format_bisect_result(const BisectResult& decided) {
  const std::string share = strings::format_percent(kDecided, 0);
  if (!decided.since)
    return "Not decided before the end: there is no point after which " + share +
           " of runs end this way.";
  if (*decided.since == core::kStart)
    return "Decided from the start: the settings and commands cause it, not chance.";
  return "Decided at " + strings::format_seconds(decided.since->time_since_epoch()) +
         ": from then on, at least " + share + " of runs end this way.";
}

BisectResult bisect_run(const replay::Recipe& recipe, const BisectOptions& ask,
                        const Progress& progress) {
  const guide::Condition condition = parse_condition(ask.condition);
  const bool until_broken = is_violation(condition);
  BisectResult result{ask.condition, recipe.end, {}, {}};
  RunBranch whole(recipe);
  whole.advance_to(recipe.end, [&, n = 0u]() mutable {
    if (++n % kEventsBetweenLooks == 0) progress(0);
    return until_broken && !whole.facts.violation().empty();
  });
  if (const auto state = guide::evaluate(condition, whole.facts); !state.holds)
    throw BadBisectQuery("the run did not end with `" + ask.condition + "`: at the end it was " +
                         state.now);
  if (until_broken) result.ended = whole.making.world().now();
  std::vector<RunBranch> courses;  // One per point.
  RunBranch course(recipe);
  const std::size_t points = std::max<std::size_t>(1, ask.points);
  for (std::size_t i = 0; i < points; ++i) {
    const core::Time at = core::kStart + (result.ended - core::kStart) *
                                             static_cast<core::Duration::rep>(i) /
                                             static_cast<core::Duration::rep>(points);
    // At the very start, not even the nodes have started.
    if (i > 0) course.advance_to(at, [] { return false; });
    courses.push_back(course);
    result.fates.push_back({at, ask.seeds, 0});
  }
  std::vector<char> bad(points * ask.seeds, 0);
  parallel_for(
      bad.size(), ask.jobs,
      [&](std::size_t which, const std::function<bool()>& stopped) {
        RunBranch other = courses[which / ask.seeds];
        other.making.world().reseed(
            core::derive_seed(recipe.header.seed, "decided", which % ask.seeds));
        other.advance_to(recipe.end, [&, n = 0u]() mutable {
          return (++n % kEventsBetweenLooks == 0 && stopped()) ||
                 (until_broken && !other.facts.violation().empty());
        });
        bad[which] = guide::evaluate(condition, other.facts).holds ? 1 : 0;
      },
      progress);
  for (std::size_t i = 0; i < bad.size(); ++i)
    result.fates[i / ask.seeds].bad += bad[i] != 0 ? 1 : 0;
  for (std::size_t i = result.fates.size(); i-- > 0 && result.fates[i].failure_rate() >= kDecided;)
    result.since = result.fates[i].at;
  return result;
}

}  // namespace compare
