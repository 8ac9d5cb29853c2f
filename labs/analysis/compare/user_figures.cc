#include "labs/analysis/compare/user_figures.h"

#include <algorithm>
#include <cmath>

#include "labs/analysis/check/messages/messages.h"
#include "labs/analysis/check/read_history.h"
#include "labs/engine/outcome/summary.h"
#include "labs/guide/promises.h"
#include "labs/text/format.h"
#include "labs/text/singular.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"

namespace compare {
namespace {

constexpr double kNoiseMs = 1, kNoiseOfOutageMs = 250;

// `endpoint` is empty for all requests.
UserFigure failed_share(const std::string& endpoint, const outcome::Requests& requests) {
  constexpr double kFewFailures = 3;
  return {.name = endpoint.empty() ? "Requests that failed"
                                   : strings::capitalize(endpoint) + ": failed",
          .unit = "percent",
          .clause = "@ of " + outcome::requests_noun(endpoint) + " failed",
          .value = 100 * requests.failed_share(),
          .noise = 100 * kFewFailures / std::max(100.0, static_cast<double>(requests.ended())),
          .is_detail = !endpoint.empty(),
          .topic = UserFigure::Topic::failures};
}

// To be refused at once is better than to wait in vain, and not to know what has happened.
UserFigure unanswered_share(const outcome::Requests& requests) {
  const double ended = std::max(1.0, static_cast<double>(requests.ended()));
  return {.name = "Failed without any answer",
          .unit = "percent",
          .clause = "@ of requests waited in vain for an answer",
          .value = 100 * static_cast<double>(requests.unknown) / ended,
          .noise = failed_share("", requests).noise,
          .is_detail = true,
          .topic = UserFigure::Topic::unanswered};
}

void add_latency(const std::string& endpoint, const outcome::Requests& requests, double share,
                 std::vector<UserFigure>& figures) {
  const std::string which = share == 0.5 ? "median" : "p99";
  if (const std::optional<double> ms = requests.percentile_ms(share))
    figures.push_back(
        {endpoint.empty() ? "Latency of answers, " + which
                          : strings::capitalize(endpoint) + ": " + which + " latency",
         "ms", "the " + which + " latency of " + outcome::requests_noun(endpoint) + " was @", *ms,
         kNoiseMs, false, !endpoint.empty(), UserFigure::Topic::latency});
}

// A short spike is lost in the figures of a long run. One second is largely chance, so only twice the value counts.
void add_slowest_second(const outcome::Account& account, core::Time from, core::Time end,
                        const outcome::Requests& all, std::vector<UserFigure>& figures) {
  constexpr std::uint64_t kEnoughAnswers = 10;
  constexpr std::int64_t kMostSeconds = 10'000;  // A longer run is looked at in longer steps.
  constexpr core::Duration kSecond = std::chrono::seconds(1);
  from = std::min(end,
                  std::max(from, core::kStart + 2 * kSecond));  // The first elections are no spike.
  std::optional<double> slowest = all.percentile_ms(0.99);  // Also where seconds have few answers.
  const core::Duration step = kSecond * (1 + (end - from) / kSecond / kMostSeconds);
  for (const outcome::Requests& second :
       account.series("", from, step, static_cast<std::size_t>((end - from) / step)))
    if (second.answered() >= kEnoughAnswers)
      slowest = std::max(slowest, second.percentile_ms(0.99));
  if (slowest)
    figures.push_back({"Slowest second after start-up, p99", "ms",
                       "the p99 latency in the slowest second was @", *slowest,
                       std::max(kNoiseMs, *slowest), false, true, UserFigure::Topic::latency});
}

void add_subscription(const outcome::Account& account, const outcome::Outcome& all,
                      const outcome::Subscription& subscription, std::vector<UserFigure>& figures) {
  constexpr std::int64_t kMostLooks = 600;
  const core::Duration length = std::min(all.until, account.now()) - all.from,
                       step = outcome::kTick * (1 + length / outcome::kTick / kMostLooks);
  core::Duration oldest{};
  for (const outcome::Backlog& backlog :
       account.backlog_series(subscription, all.from, step,
                              static_cast<std::size_t>(std::max<std::int64_t>(0, length / step))))
    oldest = std::max(oldest, backlog.oldest_age);
  std::string who = subscription.subscriber;
  if (std::ranges::count(all.subscriptions, who, &outcome::Subscription::subscriber) > 1)
    who += " (" + subscription.topic + ")";
  figures.push_back({"Longest wait of a message for " + who, "ms",
                     "messages for " + who + " waited up to @", core::to_ms(oldest),
                     kNoiseOfOutageMs, false, true});
}

// Sets the value of each figure whose promise can be decided.
void check_promises(const record::Recording& run, core::Time until,
                    const std::vector<check::Promise>& promises,
                    std::vector<UserFigure>& figures) try {
  const check::History history = check::recorded_history(run, until);
  const auto model = check::has_messages(history) ? check::Model::kv : check::find_model(history);
  if (!model || history.operations().empty()) return;
  for (std::size_t i = 0; i < promises.size(); ++i) {
    const check::Verdict verdict = check::check_promise(
        history, promises[i], *model,
        {.time = std::chrono::seconds(2), .bytes = 256 << 20, .smallest = false});
    if (verdict.answer == check::Verdict::Answer::unknown) continue;
    figures[i].value = verdict.answer == check::Verdict::Answer::kept ? 1 : 0;
    figures[i].why = verdict.reason;
  }
} catch (const check::BadHistory&) {
  // Parts of the run are missing, so the remaining promises stay undecided.
} catch (const core::Malformed&) {
  // Likewise if it is damaged.
}

}  // namespace

std::vector<UserFigure> user_figures(const outcome::Account& account, core::Time from,
                                     core::Time until) {
  const outcome::Outcome all = account.between(from, until);
  const core::Time end = std::max(from, std::min(until, account.now()));
  double lost = 0, doubled = 0, outage_ms = 0;
  for (const outcome::Subscription& subscription : all.subscriptions) {
    lost += static_cast<double>(subscription.lost);
    doubled += static_cast<double>(subscription.doubled);
  }
  for (const outcome::Outage& outage : outcome::outages_of(all, end))
    if (!outage.is_backlog) outage_ms += core::to_ms(outage.until - outage.from);
  std::vector<UserFigure> figures{
      {"Guarantees broken", "", "guarantees were broken @ times",
       static_cast<double>(all.violations.size()), kAnyCount},
      {"Acknowledged writes lost", "", "@ acknowledged writes were lost",
       static_cast<double>(all.lost_writes), kAnyCount},
      {"Messages lost", "", "@ messages were lost", lost, kAnyCount}};
  const bool has_several = all.endpoints.size() > 1;
  if (all.all.offered() > 0) {
    figures.push_back(failed_share("", all.all));
    for (const outcome::Endpoint& endpoint : all.endpoints)
      if (has_several) figures.push_back(failed_share(endpoint.name, endpoint.requests));
    figures.push_back({"Time with repeated failures", "ms", "failures went on for @", outage_ms,
                       kNoiseOfOutageMs});
    figures.push_back(unanswered_share(all.all));
  }
  for (const outcome::Subscription& subscription : all.subscriptions)
    add_subscription(account, all, subscription, figures);
  figures.push_back(
      {"Messages processed twice", "", "@ messages were processed twice", doubled, kAnyCount});
  if (all.all.offered() == 0) return figures;
  const double seconds = std::max(0.001, core::to_ms(end - from) / 1000);
  figures.push_back({"Requests answered", "/s", "requests were answered at @",
                     static_cast<double>(all.all.answered()) / seconds, 3 / seconds, true, false,
                     UserFigure::Topic::throughput});
  add_latency("", all.all, 0.99, figures);
  for (const outcome::Endpoint& endpoint : all.endpoints)
    if (has_several) add_latency(endpoint.name, endpoint.requests, 0.99, figures);
  add_latency("", all.all, 0.5, figures);
  add_slowest_second(account, from, end, all.all, figures);
  return figures;
}

std::vector<UserFigure> promise_figures(const record::Recording& run, const guide::Lab& lab,
                                        core::Time until) {
  std::vector<UserFigure> figures;
  const std::vector<check::Promise> promises = guide::mentioned_promises(lab);
  for (const check::Promise promise : promises) {
    const std::string name = "\u201c" + core::text(promise) + "\u201d";
    figures.push_back({.name = "The guarantee " + name,
                       .unit = std::string(kKept),
                       .clause = "the guarantee " + name + " was @",
                       .value = std::nan(""),
                       .noise = kAnyCount,
                       .is_higher_better = true});
  }
  if (!promises.empty()) check_promises(run, until, promises, figures);
  return figures;
}

std::string text_with_unit(double value, std::string_view unit) {
  const auto number = [](double x) {
    if (std::abs(x) >= 1e15) return strings::format_general(x, 3);
    if (std::abs(x) >= 10 || x == std::floor(x))
      return (x < 0 ? "-" : "") +
             strings::format_integer(static_cast<std::uint64_t>(std::round(std::abs(x))));
    return strings::format_general(x, 2);
  };
  if (std::isnan(value)) return "\u2013";
  if (unit == kKept)
    return value == 1 ? "kept" : value == 0 ? "broken" : "kept in " + number(100 * value) + " %";
  if (unit == "percent")
    return (value > 99 && value < 100 ? strings::format_fixed(std::min(value, 99.9), 1)
                                      : number(value)) +
           " %";
  if (unit == "ms")
    return std::abs(value) >= 999.5 ? number(value / 1000) + " s" : number(value) + " ms";
  if (unit == "bytes") return strings::format_bytes(value);
  if (number(value) == "1" && !unit.empty() && !unit.ends_with("/s"))
    return "1 " + strings::singular(std::string(unit));
  return number(value) + (unit.empty() || unit.starts_with('/') ? "" : " ") + std::string(unit);
}

bool differ_noticeably(double a, double b, double noise) {
  constexpr double kShare = 0.1;
  return std::abs(a - b) > std::max(noise, kShare * std::max(std::abs(a), std::abs(b)));
}

}  // namespace compare
