#include "labs/analysis/review/trials/aftermath.h"

#include <cmath>

#include "labs/analysis/review/incidents/background_work.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/trials/cost.h"

namespace review {
namespace {

using namespace std::chrono_literals;

bool is_worse_than(const LoadResult& steady, const LoadResult& stretch, const Design& design) {
  LongRunHarm harm(design, steady);
  harm.add(stretch, 1);
  harm.add_traffic(stretch, 1);
  return harm.is_too_much() || harm.dollars() > 0;
}

}  // namespace

double allowed_failures(const Requirements& required) {
  return std::min(kMaxFailedShare, 1 - required.availability.value_or(0));
}

LongRunHarm::LongRunHarm(const Design& design, const LoadResult& steady)
    : design_(design),
      steady_(steady),
      failed_{.usual = count_failures(steady.outcome), .least = 10},
      late_{.usual = count_late(steady.system, steady.outcome, design.requirements), .least = 2} {}

void LongRunHarm::add(const LoadResult& stretch, double time_share) {
  failed_.add(count_failures(stretch.outcome), time_share);
  late_.add(count_late(steady_.system, stretch.outcome, design_.requirements), time_share);
}

// The traffic of a short stretch varies by chance, so only a marked rise counts.
void LongRunHarm::add_traffic(const LoadResult& stretch, double time_share) {
  if (!design_.requirements.budget) return;
  const double usual = price_of_traffic(design_.assumptions, steady_.usage),
               now = price_of_traffic(design_.assumptions, stretch.usage);
  if (now > 1.5 * usual + *design_.requirements.budget / 100)
    dollars_ += time_share * (now - usual);
}

bool LongRunHarm::is_too_much() const {
  const Requirements& required = design_.requirements;
  return failed_.exceed(allowed_failures(required)) ||
         (required.latency && late_.exceed(1 - required.latency->share));
}

void LongRunHarm::Shares::add(const HarmCounts& stretch, double time_share) {
  for (const auto& [name, count] : stretch) {
    const double expected = usual[name].share() * count.all;
    if (count.harmed > expected + 4 * std::sqrt(expected) + least)
      added[name] += time_share * (count.share() - usual[name].share());
  }
}

// If the steady state alone nearly exceeds it, that is not the doing of a rare event.
bool LongRunHarm::Shares::exceed(double allowed) const {
  return std::ranges::any_of(added, [&](const auto& entry) {
    return entry.second > std::max(allowed - usual.at(entry.first).share(), allowed / 10);
  });
}

std::optional<Aftermath> follow_aftermath(Experiment& experiment, const Design& design,
                                          const LoadResult& steady) {
  constexpr double kFirstRequests = 200;
  constexpr std::uint64_t kManyFailures = 2000;
  const StretchStart start(experiment);
  const std::uint64_t last_event = experiment.world().event_count() + events_for_messages(design);
  core::Duration window = from_seconds(std::clamp(kFirstRequests / experiment.rate(), 0.25, 60.0));
  LoadResult latest = measure_window(experiment, design, window);
  if (!is_worse_than(steady, latest, design)) return std::nullopt;
  do {
    // Requests that are stuck pile up, which makes each further minute slower to simulate.
    const bool is_stuck = window > 30s && latest.outcome.all.failed > kManyFailures;
    if (is_stuck || experiment.world().event_count() > last_event ||
        experiment.now() > start.at + design.assumptions.longest_run)
      return Aftermath{std::move(latest), kCountless};
    latest = measure_window(experiment, design, window *= 2);
  } while (is_worse_than(steady, latest, design));
  LoadResult whole = measure_since(experiment, design, start);
  whole.point.run = experiment.evidence("What follows a rare event", start.at);
  const double length = seconds(whole.usage.length);
  return Aftermath{std::move(whole), length};
}

}  // namespace review
