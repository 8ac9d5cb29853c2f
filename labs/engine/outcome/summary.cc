#include "labs/engine/outcome/summary.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/outcome/totals.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace outcome {
namespace {

using namespace std::chrono_literals;

std::string seconds_text(core::Duration length) {
  return strings::format_seconds(length, length < 9950ms ? 1 : 0);
}
std::string time_text(core::Time at) { return strings::format_seconds(at - core::kStart, 1); }

// `checkout and edit requests`, `reads and writes`, `requests to 7 endpoints`
std::string requests_to(const std::vector<std::string>& endpoints) {
  constexpr std::size_t kMostNamed = 3;
  if (endpoints.size() > kMostNamed)
    return "requests to " + std::to_string(endpoints.size()) + " endpoints";
  const bool are_of_store = std::ranges::all_of(
      endpoints, [](const std::string& name) { return requests_noun(name) == name; });
  return are_of_store ? strings::join_list(endpoints)
                      : requests_noun(strings::join_list(endpoints));
}

// Its broker may have dropped some of them. That shows only once the subscriber has caught up.
bool is_late(const Subscription& messages) { return messages.oldest_age > kLongWait; }

double worst_share_in(const Outcome& stretch) {
  double worst = 0;
  for (const Endpoint& endpoint : stretch.endpoints)
    worst = std::max(worst, endpoint.requests.failed_share());
  return worst;
}

class Narrator {
 public:
  Narrator(const Account& account, core::Time from, core::Time until)
      : account_(account),
        all_(account.between(from, until)),
        end_(std::max(from, std::min(until, account.now()))),
        outages_(outages_of(all_, end_)) {
    for (Outage& outage : outages_) end_with_last_request(outage);
  }

  Summary tell() {
    constexpr std::size_t kMostOutages = 4, kFewOverdue = 10;
    std::vector<Outage> told = outages_;
    std::ranges::stable_sort(told, std::greater{},
                             [&](const Outage& outage) { return requests_in(outage).failed; });
    told.resize(std::min(told.size(), kMostOutages));
    if (!told.empty()) summary_.worst = worst_moment_of(told.front());
    else summary_.worst = all_.violations.empty() ? end_ : all_.violations.front().at;
    if (!all_.violations.empty()) tell_violations();
    for (const Outage& outage : told) {
      say(outage_sentence(outage), health_in(outage));
      if (&outage == &told.front()) tell_cause(outage);
    }
    if (outages_.size() > told.size())
      say("The run also had " +
          strings::format_integer(outages_.size() - told.size(), "smaller outage") + ".");
    tell_totals();
    if (const std::uint64_t overdue = account_.recent(end_).all.overdue; overdue >= kFewOverdue)
      say("At the end, " + strings::format_integer(overdue, "request") +
          " had waited unusually long for an answer.");
    tell_losses();
    return summary_;
  }

 private:
  // The first sentence is the verdict.
  void say(std::string sentence, Health health = Health::normal) {
    summary_.health = std::max(summary_.health, health);
    if (summary_.verdict.empty()) summary_.verdict = std::move(sentence);
    else summary_.details.push_back(std::move(sentence));
  }

  Requests requests_in(const Outage& outage) const {
    if (outage.is_backlog) return {};
    return account_.requests(outage.from, outage.until + core::Duration(1),
                             {.endpoints = outage.affected});
  }
  Health health_in(const Outage& outage) const {
    return std::max(Health::degraded, health_of(requests_in(outage).failed_share()));
  }

  // Once the users have stopped, nothing shows whether it goes on.
  void end_with_last_request(Outage& outage) const {
    const std::optional<core::Time> last = requests_in(outage).last_failure;
    if (!outage.is_over && last && end_ - *last > 2s &&
        account_.requests(*last + core::Duration(1), end_).offered() == 0)
      outage.until = *last;
  }

  std::string end_of(const Outage& outage) const {
    if (outage.is_over) return time_text(outage.until);
    return outage.until < end_ ? "the last request at " + time_text(outage.until) : "the end";
  }

  std::string outage_sentence(const Outage& outage) const {
    std::string sentence;
    bool is_handful = false;
    if (outage.is_backlog) {
      sentence = "Messages for " + strings::join_list(outage.affected) + " were late";
    } else {
      const Requests requests = requests_in(outage);
      const bool is_everything =
          outage.affected.size() > 1 && outage.affected.size() == all_.endpoints.size();
      const std::string subject = is_everything ? "the requests" : requests_to(outage.affected);
      is_handful = requests.failed < 10;
      if (is_handful)
        sentence = strings::format_integer(requests.failed) + " of " +
                   (is_everything ? "the requests" : "the " + subject) + " failed";
      else sentence = whole_percent(requests.failed_share()) + " of " + subject + " failed";
    }
    if (time_text(outage.from) == time_text(outage.until))
      sentence += " at " + time_text(outage.from);
    else
      sentence += (is_handful ? "" : " for " + seconds_text(outage.until - outage.from) + ",") +
                  " from " + time_text(outage.from) + " to " + end_of(outage);
    return sentence + (outage.command.empty() ? ", with no fault injected."
                                              : ", after `" + outage.command + "`.");
  }

  void tell_violations() {
    const Violation& first = all_.violations.front();
    say("A guarantee was broken at " + time_text(first.at) + ": " + first.reason +
            (first.reason.ends_with('.') ? "" : "."),
        Health::failing);
  }

  void tell_cause(const Outage& outage) {
    const Outcome stretch = account_.recent(summary_.worst);
    const auto headline = stretch.headline();
    if (!headline) return;
    // That stretch may be longer than the outage, or reach beyond it. Then fewer of its requests fail.
    const bool is_diluted = stretch.all.failed > 0 &&
                            worst_share_in(stretch) + 0.005 < requests_in(outage).failed_share();
    say((is_diluted ? "In the " + seconds_text(stretch.until - stretch.from) + " up to "
                    : "At its worst, at ") +
        time_text(summary_.worst) + ": " + headline->text);
  }

  void tell_totals() {
    const Requests& all = all_.all;
    if (all.offered() == 0) return say("No user made a request.");
    if (all.ended() == 0) return say("No request was answered before the end.", Health::degraded);
    const std::string latency =
        all.answered() == 0 ? ""
                            : "99 % of the answers took at most " +
                                  strings::format_duration(
                                      core::Duration(std::llround(*all.percentile_ms(0.99) * 1e6)));
    if (all.failed == 0)
      return say("None of the " + strings::format_integer(all.ended(), "request") +
                 " failed, and " + latency + ".");
    say((outages_.empty() ? "" : "In all, ") + strings::format_integer(all.failed) + " of " +
            strings::format_integer(all.ended(), "request") + " failed" +
            (latency.empty() ? "." : ", and " + latency + "."),
        health_of(all.failed_share()));
  }

  // At the rate at which messages have been published, those that it holds would take long.
  bool is_outbox_behind() const {
    double rate = 1;
    for (const Subscription& each : all_.subscriptions)
      rate = std::max(rate, all_.per_second(each.published));
    return end_ == account_.now() &&
           static_cast<double>(account_.unpublished_count()) > rate * core::to_ms(kLongWait) / 1000;
  }

  void tell_losses() {
    const std::size_t before = summary_.details.size();
    if (all_.lost_writes > 0)
      say("Nodes discarded " + strings::format_integer(all_.lost_writes, "acknowledged write") +
              ".",
          Health::failing);
    for (const Subscription& each : all_.subscriptions) {
      if (each.lost > 0)
        say(strings::format_integer(each.lost, "message") + " never reached " + each.subscriber +
                ".",
            Health::failing);
      if (each.doubled > 0)
        say(strings::format_integer(each.doubled, "message") + " reached " + each.subscriber +
            " more than once.");
    }
    if (summary_.details.size() == before && all_.violations.empty() && all_.all.offered() > 0) {
      summary_.all_clear = before;
      const bool have_all_arrived = !all_.subscriptions.empty() &&
                                    std::ranges::none_of(all_.subscriptions, is_late) &&
                                    !is_outbox_behind();
      say("No node noticed a lost write or a broken invariant" +
          std::string(have_all_arrived ? ", and no message was lost." : "."));
    }
    for (const Subscription& each : all_.subscriptions)
      if (is_late(each))
        say("At the end, " + strings::format_integer(each.waiting, "message") +
            " had not reached " + each.subscriber + ".");
    if (is_outbox_behind())
      say("At the end, at least " +
          strings::format_integer(account_.unpublished_count(), "message") +
          " had not left an outbox.");
    if (all_.all.unknown > 0)
      say(strings::format_integer(all_.all.unknown) +
          " of the failed requests got no answer, and may have taken effect.");
  }

  // The end of the two seconds with the most failures or, without any, the moment with the oldest backlog.
  core::Time worst_moment_of(const Outage& outage) const {
    constexpr std::int64_t kMostLooks = 600;
    const core::Time from = floor_to(outage.from, kTick),
                     until = std::min(end_, outage.until + kTick);
    const core::Duration step = kTick * (1 + (until - from) / kTick / kMostLooks);
    const auto count = static_cast<std::size_t>((until - from) / step),
               width = static_cast<std::size_t>(std::max<std::int64_t>(1, 2s / step));
    if (count == 0) return until;
    std::vector<std::pair<std::uint64_t, core::Duration>> harm(count);
    const std::vector<Requests> requests = account_.series("", from, step, count);
    for (std::size_t i = 0; i < count; ++i)
      for (std::size_t later = i; later < std::min(count, i + width); ++later)
        harm[later].first += requests[i].failed + requests[i].overdue;
    for (const Subscription& subscription : all_.subscriptions) {
      const std::vector<Backlog> backlog = account_.backlog_series(subscription, from, step, count);
      for (std::size_t i = 0; i < count; ++i)
        harm[i].second = std::max(harm[i].second, backlog[i].oldest_age);
    }
    if (outage.is_backlog)
      for (auto& [failed, age] : harm) failed = 0;
    return from + step * (std::ranges::max_element(harm) - harm.begin() + 1);
  }

  const Account& account_;
  const Outcome all_;
  const core::Time end_;
  std::vector<Outage> outages_;
  Summary summary_;
};

}  // namespace

std::string requests_noun(const std::string& endpoint) {
  if (is_store_request(endpoint)) return endpoint;
  return endpoint.empty() ? "requests" : endpoint + " requests";
}

std::string whole_percent(double share) {
  const long rounded = std::lround(100 * share);
  return std::to_string(share > 0 && share < 1 ? std::clamp(rounded, 1L, 99L) : rounded) + " %";
}

std::vector<Outage> outages_of(const Outcome& stretch, core::Time now) {
  std::vector<Outage> outages;
  for (const Incident& incident : stretch.incidents) {
    const core::Time until = std::max(incident.from, incident.until.value_or(now));
    auto same = std::ranges::find_if(outages, [&](const Outage& outage) {
      return outage.is_backlog == incident.is_backlog && incident.from <= outage.until;
    });
    if (same == outages.end())
      same = outages.insert(
          same, {{}, incident.is_backlog, incident.from, until, true, incident.command});
    if (std::ranges::count(same->affected, incident.affected) == 0)
      same->affected.push_back(incident.affected);
    same->until = std::max(same->until, until);
    same->is_over = same->is_over && incident.until;
  }
  for (Outage& outage : outages) std::ranges::sort(outage.affected);
  return outages;
}

Summary summarize(const Account& account, core::Time from, core::Time until) {
  return Narrator(account, from, until).tell();
}

}  // namespace outcome
