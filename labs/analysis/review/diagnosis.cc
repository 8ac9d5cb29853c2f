#include "labs/analysis/review/diagnosis.h"

#include <cmath>
#include <utility>

#include "labs/analysis/review/causes/bystanders.h"
#include "labs/analysis/review/causes/waits.h"
#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/incidents/storms.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/trials/hot_keys.h"
#include "labs/analysis/review/trials/slow_request.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/serving/upstream_metrics.h"

namespace review {
namespace {

using Type = Weakness::Type;

constexpr double kFullDisk = 0.995;

// Of the users who send that class of requests, those who fail most often, or else the slowest.
const world::Group& users_of(const LoadResult& load, const std::string& endpoint,
                             const std::string& name) {
  const auto harm = [&](const world::Group& users) {
    const outcome::Requests* const sent = load.outcome.requests_of(users.name);
    const bool calls_it = !handlers_behind(load.system, requests_to(endpoint, users.name)).empty();
    return std::tuple(users.name == name, is_users(users), calls_it,
                      sent != nullptr ? sent->failed_share() : 0,
                      sent != nullptr ? latency_ms(*sent, 0.99) : 0);
  };
  return *std::ranges::max_element(load.system.groups, {}, harm);
}
const world::Group& failing_users(const LoadResult& load) {
  return users_of(load, load.failures.endpoint, load.failures.users);
}
const world::Group& slow_users(const LoadResult& load) {
  return users_of(load, load.tail.endpoint, load.tail.users);
}

std::string awaited(const world::Group& group) {
  return (group.contract.offer.is_lock() ? "a lock at " : "") + wording::group(group.name);
}

// A request waits in a queue for the work of a timer, and more time is no cure for that.
core::Duration longest_work_of_requests(world::System system) {
  const auto is_sent = [](const world::Group&, const CallGraph::Visit& visit) {
    return visit.is_from_users && visit.offered_rate > 0;
  };
  const HandlerNames of_jobs = handlers_behind(system, all_jobs()),
                     of_users = handlers_behind(system, is_sent);
  for (world::Group& group : system.groups)
    for (const auto& handler : of_jobs)
      if (handler.first == group.name && !of_users.contains(handler))
        std::erase_if(group.settings, [&](const auto& setting) {
          return setting.first == std::string(handlers::kSettingPrefix) + handler.second;
        });
  return longest_work(system);
}

// Empty unless requests time out that would only have taken a little longer.
std::string describe_short_timeout(const LoadResult& load) {
  const outcome::Requests& worst = load.failures.requests;
  if (worst.failed == 0) return "";
  const world::Group& users = failing_users(load);
  const core::Duration work = longest_work_of_requests(load.system),
                       deadline = longest_deadline(load.system);
  const std::string_view setting = users.kind->descriptor.load.deadline;
  const bool is_deadline_near = !setting.empty() && 5 * work > deadline;
  std::string advice = ", so each connection on the way to it needs a longer `timeout`.";
  if (is_deadline_near)
    advice += " The users give up after " + wording::time(deadline) +
              " in any case, unless you raise " +
              wording::group(users.name + "." + std::string(setting)) + ".";
  if (2 * worst.unknown > worst.ended() &&
      worst.waited_ms < core::to_ms(work) * static_cast<double>(worst.ended()))
    return " One step takes " + wording::time(work) + advice;
  if (2 * worst.unknown <= worst.failed) return "";
  double waited_ms = worst.waited_ms;
  for (const auto& [length, count] : worst.latencies)
    waited_ms -= core::to_ms(length) * static_cast<double>(count);
  waited_ms /= static_cast<double>(worst.failed);
  // A request that is usually far faster has waited in a queue, and more time is no cure for that.
  if (waited_ms > 6 * std::max(core::to_ms(work), worst.percentile_ms(0.5).value_or(0))) return "";
  const double slow_ms = worst.percentile_ms(0.99).value_or(0);
  if ((waited_ms > 0.8 * core::to_ms(deadline) && !is_deadline_near) || waited_ms < 0.9 * slow_ms ||
      waited_ms > 2 * slow_ms)
    return "";
  return " They time out after " + wording::milliseconds(waited_ms) + ". Most of that goes to " +
         awaited(slowest_hop(load, users, /*counts_failures=*/false)) + advice;
}

std::string full_resource(const Busiest& busiest, const std::string& where) {
  if (busiest.resource == core::Resource::workers) return "all workers of " + where + " are busy";
  if (busiest.resource == core::Resource::inbox)
    return where + " handles as many messages at a time as its `concurrency` allows";
  return outcome::name_resource(busiest.resource, busiest.link, where) + " is saturated";
}

// Why a callee can be slow although it is not busy: it is a lock, or it is in another region.
std::string describe_wait(const LoadResult& load, const world::Group& caller,
                          const world::Group& callee) {
  if (callee.contract.offer.is_lock()) return describe_hot_lock(load, callee);
  const std::vector<core::Location> from = places_of(load.system, caller),
                                    to = places_of(load.system, callee);
  if (from.empty() || to.empty() ||
      std::ranges::find_first_of(from, to, {}, &core::Location::region, &core::Location::region) !=
          from.end())
    return "";
  return " Each call to it is a round trip from " +
         std::string(core::title_of(from.front().region)) + " to " +
         std::string(core::title_of(to.front().region)) + ".";
}

// By Little's law, its own work explains only so many busy workers. The others are held during a call.
// Returns the group that they wait for, or null if most are not held.
const world::Group* holder_of_workers(const LoadResult& load) {
  world::Group group = *load.system.find(load.busiest.group);
  std::map<std::string, core::Duration> handlers;
  core::Duration longest{};
  change_actions(group, [&](const handlers::Action& action, const std::string& name, std::size_t) {
    if (action.is_work()) longest = std::max(longest, handlers[name] += action.work_time().mean());
  });
  double rate = 0;
  for (const outcome::Connection& calls : load.outcome.connections)
    if (calls.callee == group.name) rate += load.outcome.per_second(calls.calls + calls.retries);
  const double working = rate * seconds(longest + service_time(group));
  const double workers =
      static_cast<double>(group.count) * number_of(group, group.kind->descriptor.workers.count);
  if (load.busiest.resource != core::Resource::workers || rate == 0 || 2 * working >= workers)
    return nullptr;
  return most_awaited_by(load, group.name);
}

// More workers only wait with the others if what they wait for is busy itself.
Cause with_held_workers(Cause cause, const LoadResult& load) {
  const world::Group* const hop = holder_of_workers(load);
  if (hop == nullptr) return cause;
  const Busiest callee = busiest_in(load.outcome, hop->name);
  const bool is_busy = callee.utilization > kQueuesUp;
  cause.weakness.sentence += " Most of those workers wait for " + awaited(*hop) +
                             (is_busy ? ", which keeps its " + core::text(callee.resource) + " " +
                                            wording::percent(callee.utilization) + " busy."
                                      : ".") +
                             describe_wait(load, *load.system.find(load.busiest.group), *hop);
  const bool contends = is_contended(load, *hop);
  if (contends) cause.weakness.sentence += describe_contention(load, *hop);
  if (is_busy) cause.suspects.push_back(hop->name);
  else cause.needs_workers = cause.has_enough_cores = !hop->contract.offer.is_lock() && !contends;
  return cause;
}

// Those that do not wait for any other group, so that they need more room whatever else is done.
std::vector<std::string> other_saturated_groups(const LoadResult& load) {
  std::vector<std::string> names;
  for (const world::Group& group : load.system.groups)
    if (group.name != load.busiest.group && group.to.empty() &&
        busiest_in(load.outcome, group.name).utilization >= kSaturated)
      names.push_back(group.name);
  return names;
}

// For a request that has spent most of its time in the network.
std::string describe_distance(const SlowRequests& slow, const LoadResult& load) {
  if (!load.busiest.link.empty() && load.busiest.utilization > 0.5)
    return "The slowest requests wait for their bytes to pass the " + load.busiest.link +
           ", which is " + wording::percent(load.busiest.utilization) + " busy.";
  if (const std::string part = slow_card_or_link(load, {slow.caller.group, slow.callee.group});
      !part.empty())
    return "The slowest requests wait for their bytes to pass " + part + ".";
  const auto end = [&](const record::NodeInfo& node) {
    const std::string name = wording::group(node.group);
    if (slow.caller.location.region == slow.callee.location.region) return name;
    return name + " in " + std::string(core::title_of(node.location.region));
  };
  const std::string from = end(slow.caller), to = end(slow.callee);
  return "The slowest requests spend their time in the network, between " +
         (from == to ? "the nodes of " : from + " and ") + to + ".";
}

// Requests spend most of their time in a queue, although the node has room on average.
Cause diagnose_brief_queues(const LoadResult& load, const SlowRequests& slow) {
  const std::string group = slow.slowest_group();
  if (is_near_its_queueing_limit(load, *load.system.find(group)))
    return {.weakness = {Type::errors, group,
                         "The slowest requests wait for the rate limit of " +
                             wording::group(group) + ". " + slow.breakdown() + " Raise " +
                             wording::group(group + ".limit.limit") + ".",
                         load.point.run}};
  if (slow.share_of(requests::Cause::disk) > 0.1 && holds_data(*load.system.find(group)))
    return {.weakness = {Type::bottleneck, group,
                         "The slowest requests queue for the disk of " + wording::group(group) +
                             ". " + slow.breakdown() +
                             describe_contention(load, *load.system.find(group)),
                         load.point.run}};
  return {
      .weakness = {Type::bottleneck, group,
                   "Requests queue at " + wording::group(group) +
                       " whenever slow requests, a timer or a burst take all workers of a node. " +
                       slow.breakdown() + describe_long_handler(load, *load.system.find(group)),
                   load.point.run},
      .needs_workers = true};
}

Cause diagnose_busy_group(const LoadResult& load, const std::string& breakdown) {
  const Busiest& busiest = load.busiest;
  const bool is_hot = busiest.link.empty() && is_hot_spot(load);
  const std::string owner = (is_hot ? "one node of " : "") + wording::group(busiest.group);
  const std::string long_handler =
      busiest.resource == core::Resource::workers
          ? describe_long_handler(load, *load.system.find(busiest.group))
          : "";
  const Cause cause{
      .weakness = {is_hot ? Type::hot_spot : Type::bottleneck, busiest.group,
                   "The slowest requests queue for " +
                       outcome::name_resource(busiest.resource, busiest.link, owner) +
                       ", which is " + wording::percent(busiest.utilization) + " busy" +
                       (is_hot ? ", while the group is " +
                                     wording::percent(busiest.group_utilization) + " busy."
                               : ".") +
                       (is_hot ? describe_hot_key(load) : "") + breakdown + long_handler,
                   load.point.run},
      .growth = busiest.utilization / 0.45};
  return with_held_workers(cause, load);
}

// Its callee has room, or that would be the cause.
Cause diagnose_full_pool(const std::string& callee, const std::string& sentence,
                         const Evidence& run) {
  return {.weakness = {Type::full_pool, callee,
                       sentence + " Let that connection have more calls in flight.", run}};
}

bool is_met_without(double share, const SlowRequests& slow, const Design& design) {
  return slow.mean_ms * (1 - share) <=
         core::to_ms(design.requirements.latency.value_or(Requirements::Latency{}).limit);
}

// Whether requests queue at the busiest group, and that takes most of their time or decides the verdict.
bool is_queue_decisive(const SlowRequests& slow, const LoadResult& load, const Design& design) {
  // A trace does not tell the wait for a network card from the way itself.
  if (load.busiest.resource == core::Resource::network && slow.share_of("") > 0.5) return true;
  double queued = 0;
  for (const SlowRequests::Part& part : slow.parts)
    if (part.group == load.busiest.group && part.activity.cause != requests::Cause::lock &&
        (part.activity.is_contended || part.activity.cause == requests::Cause::disk))
      queued += part.share;
  return (queued > 0.3 && slow.slowest_group() == load.busiest.group) ||
         (queued > 0.1 && is_met_without(queued, slow, design));
}

// Null unless calls wait for their turn for so long that the tail would be short enough without any queue.
const SlowRequests::Part* decisive_pool(const SlowRequests& slow, const LoadResult& load,
                                        const Design& design) {
  const SlowRequests::Part* const wait = slow.longest_contention();
  return wait != nullptr && !wait->callee.empty() &&
                 busiest_in(load.outcome, wait->callee).utilization < kNearlyFull &&
                 (wait->share > 0.5 ||
                  (wait->share > 0.05 && is_met_without(slow.contended_share(), slow, design)))
             ? wait
             : nullptr;
}

Cause diagnose_backlog(const LoadResult& load) {
  const outcome::Subscription& behind = *load.queue.subscription;
  const world::Group& subscriber = *load.system.find(behind.subscriber);
  const double published = load.outcome.per_second(behind.published);
  const double processed = load.outcome.per_second(behind.processed);
  std::string sentence = load.occasion + ", the backlog of " + wording::group(subscriber.name) +
                         " grows. " + "Messages arrive at " + wording::rate(published) +
                         ", and are processed " +
                         (wording::rate(processed) == wording::rate(published)
                              ? "a little more slowly."
                              : "at " + wording::rate(processed) + ".");
  const world::Group& hop = slowest_hop(load, subscriber);
  std::string group = subscriber.name;
  const Busiest own = busiest_in(load.outcome, group), callee = busiest_in(load.outcome, hop.name);
  // An inbox is also full of messages that fail, or that queue for a lock.
  const bool is_held_up = own.resource == core::Resource::inbox &&
                          (behind.always_fails() || hop.contract.offer.is_lock());
  const Busiest& full = callee.utilization >= kNearlyFull ? callee : own;
  if (full.utilization >= kNearlyFull && !(is_held_up && full.group == own.group)) {
    group = full.group;
    if (group == subscriber.name && own.group_utilization < kComfortable)
      sentence += " Only some nodes of " + wording::group(group) +
                  " get messages, so more nodes alone will not help. Look for too few partitions, "
                  "or a hot key.";
    else sentence += " " + strings::capitalize(full_resource(full, wording::group(group))) + ".";
    if (full.resource == core::Resource::inbox && &hop != &subscriber)
      sentence += " Each waits for " + awaited(hop) + ".";
  } else if (behind.always_fails()) {
    sentence += " Every attempt fails.";
  } else if (&hop != &subscriber && (own.utilization < 0.05 || is_held_up)) {
    sentence += " Each waits for " + awaited(hop) + ".";
  } else {
    sentence += " Its nodes have room, so look for a hot key or too few partitions.";
  }
  if (is_contended(load, hop)) sentence += describe_contention(load, hop);
  if (const Busiest& other = load.busiest; other.utilization >= kSaturated && other.group != group)
    sentence += " Also, " + full_resource(other, wording::group(other.group)) + ".";
  return {.weakness = {Type::backlog, group, sentence, load.point.load_run},
          .growth = std::clamp(published / std::max(processed, 1e-3) / 0.7, 1.3, 16.0)};
}

// A pool is also full if its callee is stuck, or waits for something else.
bool is_held_back_by_pool(const LoadResult& load) {
  const outcome::Connection& calls = load.pool.calls;
  if (load.pool.held_share < 0.5 || !load.pool.has_been_answered ||
      calls.held_ms < calls.answer_ms / 2)
    return false;
  const world::Group& callee = *load.system.find(calls.callee);
  return load.lock.utilization < kNearlyFull && !callee.contract.offer.is_lock() &&
         !is_contended(load, callee) &&
         &slowest_hop(load, callee, /*counts_failures=*/false) == &callee;
}

// A busy caller does not fill its own bulkhead.
bool is_rejected_before(const LoadResult& load, const std::string& busy) {
  return load.failures.requests.reason.ends_with(serving::kBulkheadIsFull) &&
         load.pool.calls.caller == busy;
}

// No node is saturated on average.
Cause diagnose_errors(const LoadResult& load) {
  const bool fails = load.failures.requests.failed > 0;
  if (is_held_back_by_pool(load))
    return diagnose_full_pool(
        load.pool.calls.callee,
        load.occasion + ", " + load.pool.clause() +
            (fails ? ", and " + load.failures.clause() + "." : ", and those waits keep growing."),
        load.point.load_run);
  const world::Group& hop = load.lock.utilization >= kNearlyFull
                                ? *load.system.find(load.lock.group)
                                : slowest_hop(load, failing_users(load));
  const bool queues = has_long_queues(load, hop);
  const bool contends = is_contended(load, hop);
  const std::string timeout = queues || contends ? "" : describe_short_timeout(load);
  const bool is_explained = hop.contract.offer.is_lock() || contends || !timeout.empty();
  Cause cause{.weakness = {Type::errors, "", load.occasion + ", ", load.point.load_run},
              .suspects = all_groups(load.system)};
  std::string& sentence = cause.weakness.sentence;
  sentence += fails ? load.failures.clause() +
                          wording::because(is_explained ? "" : load.failures.requests.reason) +
                          timeout
                    : "requests pile up, although no node is saturated.";
  if (contends) {
    sentence += describe_contention(load, hop);
  } else if (!fails || hop.contract.offer.is_lock()) {
    sentence += " They wait for " + awaited(hop) + "." +
                (hop.contract.offer.is_lock() ? describe_wait(load, hop, hop) : "");
  } else if (const Busiest& full = queues ? load.busiest : load.busiest_in_outage;
             (queues || (timeout.empty() && full.utilization >= kNearlyFull)) &&
             !is_rejected_before(load, full.group)) {
    sentence += " At those times, " + full_resource(full, wording::group(full.group)) + ".";
    cause.weakness.type = Type::bottleneck;
    cause.weakness.group = full.group;
  }
  return cause;
}

}  // namespace

std::vector<std::string> all_groups(const world::System& system) {
  std::vector<std::string> names;
  for (const world::Group& group : system.groups) names.insert(names.begin(), group.name);
  return names;
}

Causes diagnose_data(const Design& design) {
  const world::System system = system_with_data(design);
  Causes causes;
  for (const world::Group& group : system.groups) {
    const double held = initial_bytes(system, group);
    const auto disk = static_cast<double>(system.machine_of(group).disk);
    if (disk == 0 || held < disk) continue;
    causes.push_back(
        {.weakness = {Type::too_much_data, group.name,
                      "The data does not fit. Each node of " + wording::group(group.name) +
                          " would hold " + strings::format_bytes(held) + " on a disk of " +
                          strings::format_bytes(disk) + "."},
         .growth = held / disk / 0.8});
  }
  if (design.requirements.data_bytes > 0 &&
      std::ranges::max(system.groups, {}, &world::Group::data).data == 0)
    causes.push_back(
        {.weakness = {Type::too_much_data, "", "The system has no store for its data."}});
  return causes;
}

Causes diagnose_dual_writes(const world::System& system) {
  Causes causes;
  for (const world::Group& group : system.groups) {
    const bool publishes = std::ranges::any_of(group.connections, [](const core::Connection& to) {
      return to.calls && to.offer.is_topic();
    });
    for (const core::Guarantee& guarantee : group.contract.offer.guarantees)
      if (publishes && !is_users(group) && guarantee.property == core::Property::published &&
          !guarantee.holds)
        causes.push_back(
            {.weakness = {Type::dual_write, group.name,
                          "A row may never get its message, unless that goes `via outbox`" +
                              wording::because(guarantee.reason)}});
  }
  return causes;
}

Causes diagnose_duplicates(const LoadResult& load) {
  Causes causes;
  for (const outcome::Subscription& messages : load.outcome.subscriptions)
    if (load.point.holds && messages.doubled > 2 && messages.published > 0)
      causes.push_back(
          {.weakness = {Type::doubled_effect, messages.subscriber,
                        "Even without a fault, " + wording::group(messages.subscriber) +
                            " processes " +
                            wording::percent(static_cast<double>(messages.doubled) /
                                             static_cast<double>(messages.published)) +
                            " of its messages again. Check how long " +
                            wording::group(messages.broker) + " waits before it sends one again.",
                        load.point.load_run}});
  return causes;
}

Cause diagnose_overload(const LoadResult& load) {
  const Busiest& busiest = load.busiest;
  const std::string at = load.occasion + ", ", name = wording::group(busiest.group);
  const Evidence& run = load.point.load_run;
  const bool fails = load.failures.requests.failed > 0;
  if (load.rising)
    return {.weakness = {Type::bottleneck, load.rising->group,
                         at + wording::group(load.rising->group) +
                             " falls ever further behind: see its plot \"" + load.rising->name +
                             "\".",
                         run}};
  if (!load.refusing_broker.empty())
    return {.weakness = {
                Type::errors, load.refusing_broker,
                at + wording::group(load.refusing_broker) +
                    " refuses messages, and their relay drops them. Check its limit on their size.",
                run}};
  for (const auto& [node, share] : load.disks)
    if (const std::string& group = group_of(load.system, node).name; fails && share > kFullDisk)
      return {.weakness = {Type::too_much_data, group,
                           at + "a disk of " + wording::group(group) + " is full, and " +
                               load.failures.clause() + ".",
                           run},
              .growth = 4};
  if (!load.over_limit.empty())
    return {.weakness = {Type::errors, load.over_limit,
                         at + wording::group(load.over_limit) + " is over its rate limit.", run}};
  if (load.queue.subscription && load.queue.rises() && !load.failures.are_too_many())
    return diagnose_backlog(load);
  if (!load.queue.relay.empty() && load.queue.rises() && !load.failures.are_too_many())
    return {.weakness = {Type::backlog, load.queue.relay,
                         at + wording::group(load.queue.relay) +
                             " publishes messages more slowly than they are committed. Look for a "
                             "slow or distant broker.",
                         run}};
  if (busiest.utilization < kNearlyFull) return diagnose_errors(load);
  if (const auto own = without_bystander(load, load.failures.endpoint, load.failures.users);
      own && load.failures.are_too_many()) {
    Cause cause = diagnose_errors(*own);
    if (busiest.utilization >= kSaturated)
      cause.weakness.sentence += " Apart from that, " + full_resource(busiest, name) + ".";
    return cause;
  }
  if (is_hot_spot(load))
    return {.weakness = {Type::hot_spot, busiest.group,
                         at + full_resource(busiest, "one node of " + name) +
                             ", while the group is " + wording::percent(busiest.group_utilization) +
                             " busy." + describe_hot_key(load),
                         run}};
  // It takes a reason why users fail who do not wait for that group, such as a queue that is full.
  const bool is_awaited = groups_that_users_wait_for(load.system).contains(busiest.group);
  Cause cause{
      .weakness = {Type::bottleneck, busiest.group,
                   at + full_resource(busiest, name) +
                       (fails ? ", and " + load.failures.clause() : "") +
                       wording::because(fails && !is_awaited ? load.failures.requests.reason : ""),
                   run}};
  cause = with_held_workers(cause, load);
  if (fails && load.point.waits_grow && load.failures.requests.failed_share() < kSaturated)
    cause.weakness.sentence += " Its queue is still growing, so that share may rise.";
  for (const std::string& other : other_saturated_groups(load)) {
    cause.weakness.sentence += " " + wording::group(other) + " is saturated too.";
    cause.suspects.push_back(other);
  }
  cause.may_be_storm = amplification(load) >= 1.5;
  if (cause.may_be_storm)
    cause.weakness.sentence += " Retries make its load " +
                               strings::format_fixed(amplification(load), 1) + " times as high." +
                               advice_for_storm(load);
  return cause;
}

Cause diagnose_latency(Runner& runner, const Design& design, const LoadResult& load) {
  if (auto own = without_bystander(load, load.tail.endpoint, load.tail.users);
      own && !load.failures.are_too_many() && !load.point.waits_grow &&
      std::isfinite(load.point.tail_ms)) {
    own->point.holds = true;
    return diagnose_latency(runner, design, *own);
  }
  // No user waits for a subscriber.
  const bool is_overloaded =
      !load.point.holds && (!load.queue.subscription || load.failures.are_too_many());
  if (is_overloaded || std::isinf(load.point.tail_ms)) return diagnose_overload(load);
  const LoadPoint& point = load.point;
  const std::optional<SlowRequests> slow = trace_slow_requests(runner, design, load);
  const std::string example = slow ? " " + slow->breakdown() : "";
  if (const SlowRequests::Part* const pool = slow ? decisive_pool(*slow, load, design) : nullptr)
    return diagnose_full_pool(pool->callee,
                              "The slowest requests wait for their turn to call " +
                                  wording::group(pool->callee) + "." + example,
                              point.run);
  // The busiest group may hold nobody up. Between regions, a queue must be long to matter.
  if (load.busiest.resource != core::Resource::inbox &&
      point.utilization > (spans_regions(load.system) ? kNearlyFull : kComfortable) &&
      (!slow || is_queue_decisive(*slow, load, design)))
    return diagnose_busy_group(load, example);
  if (const world::Group* const store = slow ? load.system.find(slow->slowest_group()) : nullptr;
      store != nullptr && slow->share_of(requests::Cause::lock) > 0.5)
    if (const std::string rows = describe_contention(load, *store); !rows.empty())
      return {.weakness = {Type::hot_spot, store->name,
                           "The slowest requests wait for each other." + example + rows,
                           point.run}};
  if (slow && slow->share_of(requests::Cause::queue) > 0.5 && !slow->slowest_group().empty())
    return diagnose_brief_queues(load, *slow);
  // The means of the connections say little about a rare request, so a trace comes first, and
  // then its own steps.
  const world::Group* const traced = load.system.find(
      slow ? slow->slowest_group()
           : group_with_longest_step(load.system, requests_to(load.tail.endpoint, load.tail.users),
                                     from_seconds(load.tail.ms / 1000 / 3)));
  const world::Group& hop = traced != nullptr ? *traced : slowest_hop(load, slow_users(load));
  std::set<std::string> stores = stores_behind(load.system, hop);
  for (const world::Group& group : load.system.groups)
    if (is_cache(group)) stores.insert(group.name);
  std::string where = "The slowest requests wait for " + awaited(hop) + ".", reason;
  if (slow && traced == nullptr && !slow->callee.group.empty()) {
    where = describe_distance(*slow, load);
  } else if (const world::Group* const lock = slowest_lock(load, hop);
             lock != nullptr && slow && slow->share_of(requests::Cause::lock) > 0.5) {
    where = "The slowest requests wait for " + awaited(*lock) + ".";
    reason = describe_hot_lock(load, *lock);
  } else if (const std::string rows = describe_contention(load, hop); !rows.empty()) {
    reason = rows;
  } else if (is_users(hop)) {
    where = "The slowest requests spend their time between the users and the servers.";
  } else if (const world::Group& users = slow_users(load);
             std::ranges::count(users.to, hop.name) > 0) {
    reason = describe_wait(load, users, hop);
  }
  return {.weakness = {Type::slow_path, hop.name, where + example + reason, point.run},
          .suspects = {stores.begin(), stores.end()}};
}

Cause diagnose_staleness(const world::System& system, const Finding& search) {
  Cause cause{.weakness = {Type::stale_reads, search.cache.empty() ? search.store : search.cache,
                           search.sentence, search.run}};
  for (const world::Group& group : system.groups)
    if (is_cache(group) || is_users(group) || !group.owner.empty() || group.name == search.store ||
        (search.store.empty() && holds_data(group)))
      cause.suspects.push_back(group.name);
  return cause;
}

}  // namespace review
