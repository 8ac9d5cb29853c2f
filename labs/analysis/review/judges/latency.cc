#include "labs/analysis/review/judges/latency.h"

#include <cmath>

#include "labs/analysis/review/causes/bystanders.h"
#include "labs/analysis/review/verdicts.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

// A person may think of a request as a read although it stores something, or as a write although it only calls
// a bank.
std::string scope_of_latency(const LoadResult& load, const Requirements::Latency& required) {
  using Of = Requirements::Latency::Of;
  std::vector<std::string> others;
  for (const auto& [endpoint, requests] : load.outcome.endpoints)
    if (required.of != Of::requests && !outcome::is_store_request(endpoint) &&
        !is_timed(load.system, endpoint, required))
      others.push_back(wording::group(endpoint));
  if (others.empty()) return "";
  return " The " + strings::join_list(others) + " requests count as " +
         (required.of == Of::reads ? "writes." : "reads.");
}

std::string doubt_about_tail(const LoadResult& load, double limit_ms) {
  // Such a run is cut short, which is why its percentile is imprecise.
  if (!load.point.holds)
    return "But that may not last, since it does not hold the load. Fix that first.";
  return std::string(2 * load.tail.ms < limit_ms
                         ? "But the slowest are few or come in bursts, and so a longer run may "
                         : "But that is so near the limit that a longer run may ") +
         (load.tail.ms <= limit_ms ? "miss" : "meet") + " it. Give it more headroom.";
}

Judgment judge_tail(Examination& examination, const LoadResult& load) {
  const Requirements::Latency& required = *examination.design().requirements.latency;
  const double limit_ms = core::to_ms(required.limit);
  const double tail_ms = load.tail.ms;
  if (load.tail.samples == 0)
    return {.verdict =
                verdict_of(Status::not_measured, "",
                           "The users send no such requests. Give them some, or time other ones.",
                           load.point.run),
            .shortfall = kFarOff};
  const std::string figure = wording::milliseconds(tail_ms);
  const std::string sentence =
      load.occasion + ", p" + strings::format_general(100 * required.share, 3) +
      (load.tail.name == kAllRequests ? "" : " of the " + load.tail.name) + " is " +
      (load.point.is_rough && load.point.holds ? "roughly " : "") + figure +
      (load.point.is_over_limit ? ", but that is above a rate limit."
       : load.point.waits_grow  ? " and rising."
                                : ".");
  if (tail_ms <= limit_ms && load.tail.is_certain && !load.point.waits_grow)
    return {.verdict = verdict_of(Status::met, figure, sentence + scope_of_latency(load, required),
                                  load.point.run)};
  const bool may_be_bad_luck = load.point.holds && load.point.is_rough && !load.tail.is_certain &&
                               tail_ms * (1 - 2.3 * load.tail.relative_error) <= limit_ms;
  if ((tail_ms <= limit_ms || may_be_bad_luck) && !load.point.waits_grow)
    return {
        .verdict = verdict_of(Status::not_measured, figure,
                              sentence + " " + doubt_about_tail(load, limit_ms), load.point.run),
        .causes = {diagnose_latency(examination.runner(), examination.design(), load)},
        .shortfall = tail_ms};
  Judgment missed = missed_for(
      {load.point.holds || load.queue.subscription ||
               (!load.failures.are_too_many() &&
                without_bystander(load, load.tail.endpoint, load.tail.users))
           ? diagnose_latency(examination.runner(), examination.design(), load)
           : overload_at(examination, load)},
      std::isinf(tail_ms) ? "requests fail" : figure,
      std::isinf(tail_ms) ? kFarOff * (1 + load.failures.requests.failed_share()) : tail_ms);
  if (std::isinf(tail_ms)) return missed;
  std::string& cause = missed.verdict.sentence;
  if (const std::string opening = load.occasion + ", "; cause.starts_with(opening))
    cause = strings::capitalize(cause.substr(opening.size()));
  cause = sentence + " " + cause;
  return missed;
}

Judgment judge_latency_at(Examination& examination, const LoadResult& load) {
  Judgment judgment = judge_tail(examination, load);
  judgment.timed = load.point;
  return judgment;
}

// A miss counts before a doubt, and of two runs that meet it the slower one.
Judgment judge_latency(Examination& examination) {
  const LoadResult &peak = examination.settled(examination.peak()),
                   &usual = examination.settled(examination.usual());
  const double limit_ms = core::to_ms(examination.design().requirements.latency->limit);
  // The table shows a soak that does not hold in place of the shorter run.
  if (const auto& soaks = examination.known_soaks())
    for (const Soak& soak : *soaks)
      if (!soak.load.point.holds && soak.load.tail.ms > limit_ms)
        return judge_latency_at(examination, soak.load);
  Judgment worst = judge_latency_at(examination, peak);
  if (worst.verdict.status == Status::missed) return worst;
  if (&usual != &peak) {
    Judgment other = judge_latency_at(examination, usual);
    if (other.verdict.status == Status::missed) return other;
    if (worst.verdict.status == Status::met &&
        (other.verdict.status != Status::met || usual.tail.ms > peak.tail.ms))
      worst = std::move(other);
  }
  for (const Soak& soak : examination.soaks()) {
    const Tail& tail = soak.load.tail;
    const bool is_telling = tail.is_certain || !soak.load.point.holds ||
                            tail.samples >= std::max<std::uint64_t>(peak.tail.samples, 1000);
    if (is_telling && tail.ms > limit_ms &&
        (worst.verdict.status == Status::met || !soak.load.point.holds))
      return judge_latency_at(examination, soak.load);
  }
  return worst;
}

}  // namespace

Judgment judge_latencies(Examination& examination) {
  const Judgment first = judge_latency(examination);
  Design rest = examination.written_design();
  std::vector<Requirements::Latency>& further = rest.requirements.further_latencies;
  if (first.verdict.status == Status::missed || further.empty()) return first;
  rest.requirements.latency = further.front();
  further.erase(further.begin());
  Examination others(examination.runner(), rest);
  Judgment next = judge(others, Topic::latency);
  next.timed = first.timed;  // The table has the first percentile.
  if (next.verdict.status == Status::missed) return next;
  const std::string both = first.verdict.sentence + " " + next.verdict.sentence;
  if (next.verdict.status == Status::met) next = first;
  next.verdict.sentence = both;
  return next;
}

}  // namespace review
