#include "labs/analysis/compare/decided.h"

#include "labs/analysis/compare/many.h"
#include "labs/guide/condition.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace compare {
namespace {

constexpr unsigned kEventsBetweenLooks = 1024;

// A run in progress, and its facts. A value type: a copy has the same history.
struct Course {
  explicit Course(const replay::Recipe& recipe) : making(recipe), facts(making.world().nodes()) {}
  replay::Making making;
  guide::Facts facts;

  // Runs to `end`, calling `enough` periodically.
  template <class Enough>
  void pass(core::Time end, const Enough& enough) {
    making.world().listen(&facts);
    try {
      making.pass(end, enough);
    } catch (const world::BadCommand&) {
      // Simulated time is stuck: the run ends here.
    }
    making.world().stop_listening(&facts);
    facts.at(making.world().now());
  }
};

guide::Condition condition_of(const std::string& text) {
  try {
    guide::Condition condition = guide::read_condition(text, 0);
    if (condition.hold > core::Duration{})
      throw BadQuery("`" + text + "`: the condition is evaluated at the end of the run, so it cannot have a `for` duration");
    return condition;
  } catch (const guide::BadLab& bad) { throw BadQuery(std::string("this is not a valid lab condition: ") + bad.what()); }
}

// A violation is permanent, so there is no need to continue.
bool is_violation(const guide::Condition& condition) {
  return condition.kind == guide::Condition::Kind::violation && !condition.negated;
}

}  // namespace

std::string in_words(const Decided& decided) {
  const std::string share = strings::format_percent(kDecided, 0);
  if (!decided.since) return "Not decided before the end: there is no point after which " + share + " of runs end this way.";
  if (*decided.since == core::kStart) return "Decided from the start: the settings and commands cause it, not chance.";
  return "Decided at " + strings::format_seconds(decided.since->time_since_epoch()) + ": from then on, at least " + share +
         " of runs end this way.";
}

Decided decided(const replay::Recipe& recipe, const DecidedAsk& ask, const Progress& told) {
  const guide::Condition condition = condition_of(ask.condition);
  const bool until_broken = is_violation(condition);
  Decided all{ask.condition, recipe.end, {}, {}};
  Course whole(recipe);
  whole.pass(recipe.end, [&, n = 0u]() mutable {
    if (++n % kEventsBetweenLooks == 0) told(0);
    return until_broken && !whole.facts.violation().empty();
  });
  if (const auto state = guide::evaluate(condition, whole.facts); !state.holds)
    throw BadQuery("the run did not end with `" + ask.condition + "`: at the end it was " + state.now);
  if (until_broken) all.ended = whole.making.world().now();
  std::vector<Course> courses;  // One per point.
  Course course(recipe);
  const std::size_t points = std::max<std::size_t>(1, ask.points);
  for (std::size_t i = 0; i < points; ++i) {
    const core::Time at = core::kStart + (all.ended - core::kStart) * static_cast<core::Duration::rep>(i) /
                                             static_cast<core::Duration::rep>(points);
    // At the very start, not even the nodes have started.
    if (i > 0) course.pass(at, [] { return false; });
    courses.push_back(course);
    all.fates.push_back({at, ask.seeds, 0});
  }
  std::vector<char> bad(points * ask.seeds, 0);
  do_many(
      bad.size(), ask.jobs,
      [&](std::size_t which, const std::function<bool()>& stopped) {
        Course other = courses[which / ask.seeds];
        other.making.world().reseed(core::derive_seed(recipe.header.seed, "decided", which % ask.seeds));
        other.pass(recipe.end, [&, n = 0u]() mutable {
          return (++n % kEventsBetweenLooks == 0 && stopped()) || (until_broken && !other.facts.violation().empty());
        });
        bad[which] = guide::evaluate(condition, other.facts).holds ? 1 : 0;
      },
      told);
  for (std::size_t i = 0; i < bad.size(); ++i) all.fates[i / ask.seeds].bad += bad[i] != 0 ? 1 : 0;
  for (std::size_t i = all.fates.size(); i-- > 0 && all.fates[i].share() >= kDecided;) all.since = all.fates[i].at;
  return all;
}

}  // namespace compare
