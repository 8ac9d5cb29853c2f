#include "labs/analysis/review/runs/stretch.h"

#include <cmath>
#include <numeric>

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using Direction = QueueTrend::Direction;
using outcome::is_store_request;
using Latency = Requirements::Latency;

constexpr int kSections = 10;

// Such as the counter of a rate limit or of page views. To its user, that request is still a read.
bool writes_only_scratch_data(const world::System& system, const std::string& endpoint) {
  const CallGraph graph = trace_calls(system, Traffic::with_timers);
  const DataUses uses = trace_data(system);
  const bool shows_data = std::ranges::any_of(uses, [&](const DataUse& use) {
    return use.timing == DataUse::Timing::awaited && use.reads() && !use.is_in_transaction() &&
           graph.visits[use.request].request == endpoint;
  });
  return std::ranges::none_of(uses, [&](const DataUse& use) {
    // A tally goes up by one, and its request does not look at it.
    const bool is_tally = shows_data && use.function == core::Function::add && use.amount() == 1 &&
                          !use.is_guarded() && std::ranges::none_of(uses, [&](const DataUse& read) {
                            return read.request == use.request && read.reads() && read.meets(use);
                          });
    const bool fills_cache =
        use.is_volatile() &&
        (use.value == "{result}" || std::ranges::any_of(uses, [&](const DataUse& read) {
           return use.function == core::Function::put && use.is_conditional && read.reads() &&
                  read.meets(use) && read.precedes(use);
         }));
    const bool is_scratch = is_tally || use.action.limit || fills_cache;
    return graph.visits[use.request].request == endpoint &&
           (use.writes() || use.function == core::Function::send) && !is_scratch;
  });
}

// Without those that have no requests.
std::vector<outcome::Requests> sections_of(const Experiment& experiment,
                                           const outcome::Outcome& outcome,
                                           const outcome::RequestFilter& filter) {
  const core::Duration step = (outcome.until - outcome.from) / kSections;
  std::vector<outcome::Requests> sections;
  for (int i = 0; i < kSections; ++i) {
    const core::Time from = outcome.from + i * step;
    sections.push_back(experiment.account().requests(from, from + step, filter));
    if (sections.back().ended() == 0) sections.pop_back();
  }
  return sections;
}

template <class Figure>
double standard_error(const outcome::Requests& whole,
                      const std::vector<outcome::Requests>& sections, const Figure& figure) {
  const auto count = static_cast<double>(sections.size());
  const double overall = figure(whole);
  double squares = 0;
  for (const outcome::Requests& section : sections) {
    const double deviation = figure(section) - overall;
    squares += deviation * deviation;
  }
  return count < 2 ? 0 : std::sqrt(squares / (count - 1) / count);
}

double late_among(const outcome::Requests& requests, const Latency& latency) {
  std::uint64_t late = requests.failed;
  for (const auto& [length, count] : requests.latencies)
    if (length > latency.limit) late += count;
  return static_cast<double>(late);
}

// The gets and puts of a store are timed together.
std::string timed_class(const std::string& endpoint, const Latency& latency) {
  return is_store_request(endpoint) && latency.of == Latency::Of::requests ? kAllRequests
                                                                           : class_name(endpoint);
}

// Two services may each have an endpoint of that name. These are the groups of users that have called it,
// if it does not lead all of them to the same handlers.
std::vector<std::string> callers_of_namesakes(const Experiment& experiment,
                                              const outcome::Outcome& outcome,
                                              const std::string& endpoint) {
  std::vector<std::string> callers;
  std::set<HandlerNames> callees;
  if (outcome.user_groups.size() < 2) return callers;
  for (const auto& [users, requests] : outcome.user_groups) {
    const outcome::RequestFilter filter{.group = users, .endpoints = {endpoint}};
    if (experiment.account().requests(outcome.from, outcome.until, filter).ended() == 0) continue;
    callers.push_back(users);
    HandlerNames way = handlers_behind(experiment.system(), requests_to(endpoint, users));
    std::erase_if(way, [&](const auto& handler) { return handler.first == filter.group; });
    callees.insert(way);
  }
  if (callees.size() < 2) callers.clear();
  return callers;
}

// With too few requests to see several beyond the percentile, none of them may be late by mere luck. The
// longest of n draws grows with log n if their tail is exponential, so this is the longest of enough.
double longest_ms_among_enough(const outcome::Requests& requests, double share) {
  const double count = std::max(4.0, static_cast<double>(requests.ended())),
               enough = 5 / (1 - share), median_ms = latency_ms(requests, 0.5);
  if (count >= enough) return 0;
  return median_ms + (requests.percentile_ms(1).value_or(median_ms) - median_ms) *
                         std::log(enough / 2) / std::log(count / 2);
}

Tail tail_of(const outcome::Requests& whole, const std::vector<outcome::Requests>& sections,
             const Latency& latency) {
  const auto percentile = [&](const outcome::Requests& requests) {
    return requests.percentile_ms(latency.share).value_or(0);
  };
  const auto late_share = [&](const outcome::Requests& requests) {
    return late_among(requests, latency) / static_cast<double>(requests.ended());
  };
  const double margin = std::abs(late_share(whole) - (1 - latency.share));
  const bool may_be_luck = late_share(whole) == 0 && longest_ms_among_enough(whole, latency.share) >
                                                         core::to_ms(latency.limit);
  return {
      .median_ms = latency_ms(whole, 0.5),
      .ms = latency_ms(whole, latency.share),
      .samples = whole.ended(),
      .relative_error =
          standard_error(whole, sections, percentile) / std::max(percentile(whole), 1e-3),
      .is_certain = !may_be_luck && margin >= 2.3 * standard_error(whole, sections, late_share)};
}

// At exactly its capacity, a queue is a random walk that moves by about the square root of its
// arrivals. A stable one stays far within that if it is watched long enough, and an overloaded one leaves it.
Direction direction_of(const std::vector<double>& lengths, std::uint64_t arrivals) {
  if (lengths.size() < 2) return Direction::steady;
  const double chance = std::sqrt(static_cast<double>(arrivals));
  const auto [least, most] = std::ranges::minmax(lengths);
  if (most - least <= 1 + 0.4 * chance) return Direction::steady;
  // Over the last third, so that one burst at the end is not taken for growth.
  const auto last_third = lengths.end() - (std::ssize(lengths) + 2) / 3;
  const double rise = *std::min_element(last_third, lengths.end()) - lengths.front();
  if (rise > 3 * chance) return Direction::growing;
  if (rise < -3 * chance) return Direction::shrinking;
  return rise > 0.4 * chance ? Direction::rising : Direction::wandering;
}

// By Little's law, its length is the rate times the mean wait.
Direction endpoint_direction(const Experiment& experiment, const outcome::Outcome& outcome,
                             const outcome::Endpoint& endpoint) {
  const std::uint64_t arrivals = endpoint.requests.ended();
  std::vector<double> lengths;
  for (const outcome::Requests& section :
       sections_of(experiment, outcome, {.endpoints = {endpoint.name}}))
    lengths.push_back(outcome.per_second(arrivals) * section.waited_ms / 1000 /
                      static_cast<double>(section.ended()));
  return direction_of(lengths, arrivals);
}

// A subscriber may work in batches, so each section counts with its lowest backlog. The messages that
// were passed over count too: they may be those of a partition that nobody reads.
Direction subscription_direction(const Experiment& experiment, const outcome::Outcome& outcome,
                                 std::size_t index) {
  constexpr int kLooks = 4;
  const outcome::Subscription& whole = outcome.subscriptions[index];
  if (whole.processed == 0 &&
      whole.oldest_age > 3 * (outcome::kLongWait + longest_work(experiment.system())))
    return Direction::growing;
  const core::Duration step = (outcome.until - outcome.from) / (kSections * kLooks);
  std::vector<double> lengths(kSections, std::numeric_limits<double>::infinity());
  for (int i = 0; i < kSections * kLooks; ++i) {
    const outcome::Subscription then =
        experiment.account().subscriptions(core::kStart, outcome.from + (i + 1) * step)[index];
    lengths[i / kLooks] =
        std::min(lengths[i / kLooks], static_cast<double>(then.waiting + then.lost));
  }
  return direction_of(lengths, whole.published);
}

// By relay: the messages that it holds at the end of each section.
std::map<std::string, std::vector<double>> relay_backlogs(const Experiment& experiment,
                                                          const outcome::Outcome& outcome) {
  std::map<std::string, std::vector<double>> backlogs;
  const core::Duration step = (outcome.until - outcome.from) / kSections;
  for (int i = 0; i < kSections; ++i)
    for (const auto& [node, messages] :
         experiment.unpublished().values_at(outcome.from + (i + 1) * step))
      if (experiment.world().node(node) != nullptr)
        backlogs.try_emplace(group_of(experiment.system(), node).name, kSections)
            .first->second[i] += messages;
  return backlogs;
}

std::uint64_t published_by(const world::Group& relay, const outcome::Outcome& outcome) {
  std::uint64_t messages = 1;
  for (const core::Connection& to : relay.connections)
    if (const outcome::Connection* const line = outcome.find_connection(relay.name, to.group);
        line != nullptr && to.offer.is_topic())
      messages += line->calls;
  return messages;
}

// A relay with too much to publish stops reading its store, and from then on its backlog seems steady.
Direction relay_direction(const std::vector<double>& lengths, std::uint64_t published,
                          const outcome::Outcome& outcome) {
  if (std::ranges::min(lengths) > 100 + 2 * outcome.per_second(published))
    return Direction::growing;
  return direction_of(lengths, published);
}

// For the largest change, from its store to the relay. No gauge sees that. The relay asks again only when
// it has an answer, so a change that has just missed one waits a round trip before it sets out.
double seconds_to_reach(const world::World& world, const world::Group& relay) {
  const world::System& system = world.system();
  const core::Locations locations = locate_nodes(system);
  const DataUses uses = trace_data(system);
  double longest = 0;
  for (const DataUse& write : uses) {
    if (!write.writes() || write.store == nullptr ||
        std::ranges::count(relay.to, write.store->name) == 0)
      continue;
    const Nodes nodes = nodes_of(system, write.store->name), leaders = leaders_among(world, nodes);
    for (const core::NodeId writer : leaders.empty() ? nodes : leaders)
      for (const core::NodeId reader : nodes_of(system, relay.name)) {
        const core::Location from{locations.of(writer).region}, to{locations.of(reader).region};
        std::uint64_t bandwidth = system.link.bandwidth;
        if (from != to && (bandwidth == 0 || bandwidth > system.link.regions.bandwidth))
          bandwidth = system.link.regions.bandwidth;
        const double sending =
            bandwidth > 0 ? value_bytes(uses, write) / static_cast<double>(bandwidth) : 0;
        longest = std::max(
            longest, 3 * seconds(system.link.delay + core::round_trip(from, to) / 2) + sending);
      }
  }
  return longest;
}

std::vector<Failures> failures_by_class(const outcome::Outcome& outcome) {
  std::vector<Failures> classes{{kAllRequests, outcome.all}};
  for (const auto& [endpoint, requests] : outcome.endpoints)
    classes.push_back({class_name(endpoint), requests, endpoint});
  for (const auto& [users, requests] : outcome.user_groups)
    classes.push_back({"requests of " + wording::group(users), requests, "", users});
  for (const auto& [users, endpoint, requests] : outcome.shared_endpoints)
    if (const outcome::Requests* const all = outcome.requests_of(users);
        !is_store_request(endpoint) && (all == nullptr || requests.ended() < all->ended()))
      classes.push_back(
          {class_name(endpoint) + " of " + wording::group(users), requests, endpoint, users});
  std::ranges::sort(classes, {}, &Failures::name);
  return classes;
}

// The number of slots at which Erlang's C formula comes nearest to that share of calls that must wait.
double size_of_pool(double in_flight, double held_share) {
  double blocked = 1, last_share = 1;  // The first is Erlang's B.
  for (double slots = 1;; ++slots) {
    blocked = in_flight * blocked / (slots + in_flight * blocked);
    const double share =
        slots <= in_flight ? 1 : slots * blocked / (slots - in_flight * (1 - blocked));
    if (share < held_share)
      return slots > 1 && last_share - held_share < held_share - share ? slots - 1 : slots;
    last_share = share;
  }
}

}  // namespace

std::string class_name(const std::string& endpoint) {
  return is_store_request(endpoint) ? endpoint : wording::group(endpoint) + " requests";
}

RequestClasses request_classes(const outcome::Outcome& outcome) {
  RequestClasses classes;
  for (const Failures& of_class : failures_by_class(outcome))
    classes[of_class.name] = of_class.requests;
  return classes;
}

std::string Failures::clause() const {
  return wording::percent(requests.failed_share()) + " of the " + name + " fail";
}

Failures worst_failures(const outcome::Outcome& outcome, double burst) {
  const auto is_certain = [&](const outcome::Requests& requests) {
    const auto failed = static_cast<double>(requests.failed);
    const double allowed = kMaxFailedShare * static_cast<double>(requests.ended());
    return std::abs(failed - allowed) >= 2 * std::sqrt(failed * burst);
  };
  Failures worst{.requests = outcome.all};
  // All requests stand for a class that does no worse.
  const double notable = worst.are_too_many() ? 1.5 * outcome.all.failed_share() : 0;
  for (const Failures& of_class : failures_by_class(outcome))
    if (of_class.requests.failed_share() > std::max(notable, worst.requests.failed_share()))
      worst = of_class;
  worst.is_certain = is_certain(worst.requests) || (notable > 0 && is_certain(outcome.all));
  return worst;
}

bool is_timed(const world::System& system, const std::string& endpoint, const Latency& latency) {
  if (!latency.endpoint.empty()) return strings::to_lower(endpoint) == latency.endpoint;
  if (latency.of == Latency::Of::requests) return true;
  const bool writes = endpoint == outcome::kWrites ||
                      std::ranges::any_of(system.groups, [&](const world::Group& group) {
                        return is_users(group) && is_writing_endpoint(group, endpoint);
                      });
  if (latency.of == Latency::Of::writes) return writes;
  return !writes || (!is_store_request(endpoint) && writes_only_scratch_data(system, endpoint));
}

Tail slowest_tail(const Experiment& experiment, const outcome::Outcome& outcome,
                  const Requirements& requirements) {
  const Latency latency = requirements.latency.value_or(Latency{});
  std::map<std::string, outcome::RequestFilter> classes;
  for (const auto& [endpoint, requests] : outcome.endpoints) {
    if (requests.ended() == 0 || !is_timed(experiment.system(), endpoint, latency)) continue;
    const bool is_pooled = !requirements.latency || outcome.endpoints.size() == 1;
    classes[is_pooled ? kAllRequests : timed_class(endpoint, latency)].endpoints.push_back(
        endpoint);
    if (!requirements.latency) continue;
    for (const std::string& users : callers_of_namesakes(experiment, outcome, endpoint)) {
      outcome::RequestFilter& own =
          classes[timed_class(endpoint, latency) + " of " + wording::group(users)];
      own.group = users;
      own.endpoints.push_back(endpoint);
    }
  }
  std::vector<Tail> tails;
  for (const auto& [name, filter] : classes) {
    tails.push_back(tail_of(experiment.account().requests(outcome.from, outcome.until, filter),
                            sections_of(experiment, outcome, filter), latency));
    tails.back().name = name;
    tails.back().users = filter.group;
    if (filter.endpoints.size() == 1) tails.back().endpoint = filter.endpoints[0];
  }
  if (tails.empty()) return {};
  Tail slowest = std::ranges::max(tails, {}, &Tail::ms);
  slowest.samples = std::ranges::min(tails, {}, &Tail::samples).samples;
  if (slowest.ms <= core::to_ms(latency.limit))
    slowest.is_certain = std::ranges::all_of(tails, &Tail::is_certain);
  return slowest;
}

HarmCounts count_failures(const outcome::Outcome& outcome) {
  HarmCounts counts;
  for (const auto& [name, requests] : request_classes(outcome))
    counts[name] = {.all = static_cast<double>(requests.ended()),
                    .harmed = static_cast<double>(requests.failed)};
  return counts;
}

HarmCounts count_late(const world::System& system, const outcome::Outcome& outcome,
                      const Requirements& requirements) {
  HarmCounts counts;
  for (const auto& [endpoint, requests] : outcome.endpoints) {
    if (!requirements.latency || !is_timed(system, endpoint, *requirements.latency)) continue;
    HarmCount& count = counts[timed_class(endpoint, *requirements.latency)];
    count.all += static_cast<double>(requests.ended());
    count.harmed += late_among(requests, *requirements.latency);
  }
  return counts;
}

QueueTrend worst_trend(const Experiment& experiment, const outcome::Outcome& outcome) {
  std::vector<QueueTrend> trends(1);
  for (const outcome::Endpoint& endpoint : outcome.endpoints)
    trends.push_back({endpoint_direction(experiment, outcome, endpoint)});
  for (std::size_t i = 0; i < outcome.subscriptions.size(); ++i)
    trends.push_back({subscription_direction(experiment, outcome, i), outcome.subscriptions[i]});
  for (const auto& [relay, lengths] : relay_backlogs(experiment, outcome))
    trends.push_back(
        {.direction = relay_direction(
             lengths, published_by(*experiment.system().find(relay), outcome), outcome),
         .relay = relay});
  return std::ranges::max(trends, {}, &QueueTrend::direction);
}

core::Duration relay_delay(const Experiment& experiment, const outcome::Outcome& outcome) {
  double longest = 0;
  for (const auto& [relay, lengths] : relay_backlogs(experiment, outcome)) {
    const double rate = outcome.per_second(published_by(*experiment.system().find(relay), outcome));
    longest = std::max(longest, std::reduce(lengths.begin(), lengths.end()) / kSections / rate);
    // The first message of a batch waits twice as long as the mean.
    for (const core::NodeId node : nodes_of(experiment.system(), relay)) {
      const auto most = experiment.unpublished().extremes(node, outcome.from, outcome.until);
      longest = std::max(longest, std::min(most.length / rate, seconds(most.busy)));
    }
  }
  double on_the_way = 0;
  for (const world::Group& group : experiment.system().groups)
    if (group.kind->descriptor.reads_change_feed && !group.kind->descriptor.archives_store)
      on_the_way = std::max(on_the_way, seconds_to_reach(experiment.world(), group));
  return from_seconds(longest + on_the_way);
}

Busiest busiest_in(const outcome::Outcome& outcome, const std::string& group) {
  const auto nodes =
      static_cast<double>(std::ranges::count(outcome.nodes, group, &outcome::NodeLoad::group));
  Busiest busiest{.group = group};
  for (const outcome::NodeLoad& node : outcome.nodes) {
    if (node.group != group) continue;
    const double utilization = node.utilization.value_or(node.fullest_share);
    busiest.group_utilization += utilization / nodes;
    if (utilization < busiest.utilization) continue;
    busiest.utilization = utilization;
    busiest.resource = utilization > 0 ? node.fullest : core::Resource::cpu;
    busiest.link = node.link;
  }
  return busiest;
}

// Little's law gives that length, and the formula of Pollaczek and Khinchine for M/D/1 the utilization.
Busiest busiest_lock(const world::System& system, const outcome::Outcome& outcome) {
  Busiest busiest;
  for (const outcome::Connection& calls : outcome.connections) {
    const auto is_shared = [&](const DataUse& lock) {
      return lock.store->name == calls.callee && lock.service->name == calls.caller &&
             lock.timing != DataUse::Timing::timer && !mentions(lock.key, "{");
    };
    if (!system.find(calls.callee)->contract.offer.is_lock() ||
        std::ranges::none_of(trace_locks(system), is_shared))
      continue;
    const double waiting = calls.waited_ms() / core::to_ms(outcome.until - outcome.from);
    double utilization = std::sqrt(waiting * waiting + 2 * waiting) - waiting;
    // Under a light load, most of that wait is a round trip and no queue. But a lock is in use only while some
    // request is open, unless a subscriber or a timer takes it.
    const auto is_awaited = [](const DataUse& lock) {
      return lock.timing == DataUse::Timing::awaited;
    };
    if (std::ranges::all_of(trace_locks(system), is_awaited))
      utilization =
          std::min(utilization, outcome.all.waited_ms / core::to_ms(outcome.until - outcome.from));
    if (utilization > busiest.utilization)
      busiest = {.group = calls.callee, .utilization = utilization};
  }
  return busiest;
}

outcome::Contention worst_contention(const outcome::Outcome& outcome) {
  if (outcome.contentions.empty()) return {};
  return std::ranges::max(outcome.contentions, {}, &outcome::Contention::share);
}

FullestPool fullest_pool(const world::System& system, const outcome::Outcome& outcome) {
  FullestPool fullest;
  for (const outcome::Connection& calls : outcome.connections) {
    const double share =
        static_cast<double>(calls.held_back) / static_cast<double>(calls.calls + 1);
    if (share > fullest.held_share && (is_users(*system.find(calls.caller)) ||
                                       groups_that_users_wait_for(system).contains(calls.caller)))
      fullest = {calls, std::min(share, 1.0)};
  }
  std::set<core::NodeId> callers;
  for (const outcome::Leg& leg : fullest.calls.legs) callers.insert(leg.caller);
  // A few that wait do no harm, but a few that are rejected do.
  const bool rejects = 2 * fullest.calls.failed > fullest.calls.held_back;
  if (fullest.held_share < (rejects ? kMaxFailedShare / 2 : 0.1) || callers.empty()) return fullest;
  const double in_flight = std::max(0.0, fullest.calls.waited_ms() - fullest.calls.held_ms) /
                           core::to_ms(outcome.until - outcome.from) /
                           static_cast<double>(callers.size());
  const double stated =
                   number_of(*system.find(fullest.calls.caller),
                             world::connection_prefix(fullest.calls.callee) + "bulkhead.calls"),
               estimated = size_of_pool(in_flight, fullest.held_share);
  // Another limit may be the one that calls wait for, or there may be several compartments.
  const double size =
      stated > 0 && std::abs(stated - estimated) <= 1 + stated / 4 ? stated : estimated;
  fullest.utilization = std::clamp(in_flight / size, fullest.held_share, 1.0);
  return fullest;
}

std::string FullestPool::clause() const {
  return wording::percent(held_share) + " of the calls from " + wording::group(calls.caller) +
         " to " + wording::group(calls.callee) + " wait for " + calls.awaited;
}

Busiest busiest_of(const world::System& system, const outcome::Outcome& outcome) {
  std::vector<Busiest> groups;
  for (const world::Group& group : system.groups)
    if (!is_users(group)) groups.push_back(busiest_in(outcome, group.name));
  // The callers of a saturated group are busy with waiting and retrying, and more of them would not help.
  const auto only_waits = [&](const Busiest& caller) {
    return std::ranges::any_of(groups, [&](const Busiest& callee) {
      const outcome::Connection* const calls = outcome.find_connection(caller.group, callee.group);
      return callee.utilization >= kSaturated && calls != nullptr && calls->calls > 0;
    });
  };
  const auto blame = [&](const Busiest& group) {
    return std::pair(group.utilization >= kSaturated && !only_waits(group), group.utilization);
  };
  return groups.empty() ? Busiest{} : std::ranges::max(groups, {}, blame);
}

Busiest busiest_while_failing(const Experiment& experiment, const outcome::Outcome& outcome) {
  constexpr core::Duration kSecond = std::chrono::seconds(1);
  core::Time worst = outcome.from;
  std::uint64_t most = 0;
  for (core::Time from = outcome.from; from + kSecond <= outcome.until; from += kSecond)
    if (const std::uint64_t failed = experiment.requests(from, from + kSecond).failed;
        failed > most)
      std::tie(worst, most) = std::pair(from, failed);
  return busiest_of(experiment.system(), experiment.account().between(worst, worst + kSecond));
}

}  // namespace review
