#include "labs/engine/outcome/account.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/outcome/connection_totals.h"
#include "labs/engine/outcome/contention_totals.h"
#include "labs/engine/outcome/holdup.h"
#include "labs/engine/outcome/node_usage.h"
#include "labs/engine/outcome/request_query.h"
#include "labs/engine/outcome/subscription_log.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/containers/sized_value.h"

namespace outcome {
namespace {

using record::EventKind;
using Meaning = core::Metric::Meaning;

constexpr std::size_t kMaxNames = 1 << 20, kMaxNameBytes = 200, kMaxCommands = 4096;
constexpr std::size_t kMaxSubscriptions = 256, kMaxWaitingMessages = 1 << 17;
constexpr core::Duration kInstant{1};

// One tick after the end of time is the latest that anything is asked about.
core::Time clamp_time(core::Time at) { return std::clamp(at, core::kStart, kEndOfTime + kTick); }

// The start of element `index` of a series.
core::Time step_start(core::Time from, core::Duration step, std::size_t index) {
  const double nanos = static_cast<double>(from.time_since_epoch().count()) +
                       static_cast<double>(step.count()) * static_cast<double>(index);
  if (nanos > static_cast<double>(kEndOfTime.time_since_epoch().count())) return kEndOfTime;
  return nanos < 0 ? core::kStart : clamp_time(from + step * static_cast<std::int64_t>(index));
}

}  // namespace

struct Account::Impl {
  Impl(const std::vector<record::NodeInfo>& infos, const AccountOptions& options)
      : members(infos),
        max_latency(options.max_latency),
        measures_nodes(options.measures_nodes),
        requests(options.max_rows),
        nodes(members, totals) {}

  void advance_time(core::Time at);
  void save_totals(core::Time tick);
  void on_node_event(const record::Event& event, core::BytesView body);
  void on_command(core::BytesView body);
  void on_violation(core::BytesView body);
  void on_invocation(core::NodeId node, core::BytesView body);
  void on_metric(const record::Event& event, core::BytesView body);
  double increase_of(const record::Event& counter);
  void on_tally(const record::Event& event, core::BytesView body);
  SubscriptionLog* find_subscription(const record::Event& event);
  void on_topic_fact(const record::Event& event, const core::TopicFact& fact);

  RequestQuery query(bool finds_overdue) const {
    return {requests, members, {now + kInstant, now, max_latency, finds_overdue}};
  }
  std::vector<Requests> series(const RequestFilter& filter, core::Time from, core::Duration step,
                               std::size_t count) const;
  Outcome describe(RequestQuery& query, core::Time from, core::Time until) const;
  void add_backlog_incidents(const SubscriptionLog& subscription, Outcome& outcome) const;

  Members members;
  core::Duration max_latency;
  bool measures_nodes;
  core::Time now{};
  core::Time next_tick = core::kStart + kTick;
  std::vector<std::string> names;
  std::vector<const core::Metric*> metrics;  // By name. Null for those that tell it nothing.
  std::optional<record::NameId> disk_name;   // As the resource of a `busy` event.
  std::vector<GivenCommand> commands;
  std::array<std::uint64_t, core::names(core::Outcome{}).size()> operations{};

  RequestLog requests;
  Totals totals;
  NodeUsage nodes;
  ConnectionTotals connections;
  ContentionTotals contention;
  std::vector<Violation> violations;
  std::size_t lost_writes_column = totals.add_columns(1);
  std::map<std::pair<core::NodeId, record::NameId>, double> counters;  // The last total of each.
  std::map<core::NodeId, double> unpublished;
  // By broker, topic and subscriber.
  std::map<std::tuple<GroupId, record::NameId, GroupId>, SubscriptionLog> subscriptions;

  // Decoding into these again and again saves their allocations.
  core::Invocation invocation;
  core::Completion completion;
};

// --- Reading events.

// Time never runs backward here, whatever a file says.
void Account::Impl::advance_time(core::Time at) {
  if (at <= now) return;
  now = std::min(at, kEndOfTime);
  if (now < next_tick) return;
  // Nothing has happened between these two ticks, so those in between are interpolated.
  const core::Time last_tick = floor_to(now, kTick);
  save_totals(next_tick);
  if (last_tick > next_tick) save_totals(last_tick);
  next_tick = last_tick + kTick;
}

void Account::Impl::save_totals(core::Time tick) {
  nodes.on_tick(tick, totals);
  for (auto& [key, subscription] : subscriptions) subscription.on_tick(tick, totals);
  connections.on_tick(tick);
  totals.save(tick);
}

void Account::Impl::on_node_event(const record::Event& event, core::BytesView body) {
  switch (event.kind) {
    case EventKind::send:
      if (measures_nodes && members.has(event.peer))
        nodes.on_send(event, core::full_size(body), members, totals);
      return;
    case EventKind::metric:
      return on_metric(event, body);
    case EventKind::busy:
      if (event.type == disk_name) nodes.on_disk_wait(event.node, event.value, totals);
      return;
    case EventKind::tally:
      return on_tally(event, body);
    case EventKind::crash:
      nodes.on_crash(event.node, now, totals);
      unpublished.erase(event.node);
      counters.erase(counters.lower_bound({event.node, 0}),
                     counters.lower_bound({event.node + 1, 0}));
      connections.on_crash(event.node, now, totals);
      return requests.on_crash(now, event.node);
    case EventKind::invoke:
      return on_invocation(event.node, body);
    case EventKind::complete:
      core::decode_into(completion, body);
      ++operations[static_cast<std::size_t>(completion.outcome)];
      if (members.nodes[event.node].is_user) requests.end(now, event.node, completion);
      return;
    case EventKind::topic:
      if (members.has(event.peer)) on_topic_fact(event, core::decode<core::TopicFact>(body));
      return;
    default:
      return;
  }
}

void Account::Impl::on_command(core::BytesView body) {
  const std::string_view text(reinterpret_cast<const char*>(body.data()), body.size());
  if (text.starts_with("mark ")) return;  // It changes nothing.
  // Of several commands at one instant, any may be the cause.
  if (!commands.empty() && commands.back().at == now) {
    commands.back().text =
        strings::truncate(commands.back().text + "; " + std::string(text), kMaxNameBytes);
    return;
  }
  if (commands.size() == kMaxCommands)
    commands.erase(commands.begin(), commands.begin() + kMaxCommands / 2);
  commands.push_back({.at = now, .text = strings::truncate(text, kMaxNameBytes)});
}

void Account::Impl::on_violation(core::BytesView body) {
  constexpr std::size_t kMaxViolations = 100;
  if (violations.size() < kMaxViolations)
    violations.push_back(
        {now, strings::truncate({reinterpret_cast<const char*>(body.data()), body.size()},
                                kMaxNameBytes)});
}

void Account::Impl::on_invocation(core::NodeId node, core::BytesView body) {
  const Members::Node& member = members.nodes[node];
  if (!member.is_user) return;
  core::decode_into(invocation, body);
  const core::Function function = invocation.function;
  // No user waits for a poll, nor for the batch in which a library sends a user's message.
  if (function == core::Function::poll) return;
  if (function == core::Function::send && member.has_libraries) return;
  requests.begin(now, node, member, invocation.id, endpoint_of(invocation));
}

void Account::Impl::on_metric(const record::Event& event, core::BytesView body) {
  const core::Metric* const metric = event.type < metrics.size() ? metrics[event.type] : nullptr;
  if (metric == nullptr) return;
  const Meaning meaning = metric->meaning;
  const double samples = body.empty() ? 1 : bounded_count(core::decode<double>(body));
  if (meaning == Meaning::utilization) {
    nodes.set_utilization(event, metric->resource, now, members, totals);
  } else if (meaning == Meaning::response_time) {
    nodes.on_answer(event.node, samples, event.value, totals);
  } else if (meaning == Meaning::lost_writes) {
    totals[lost_writes_column] += increase_of(event);
  } else if (meaning == Meaning::lock_wait) {
    contention.on_waits(members.nodes[event.node], samples, event.value, totals);
  } else if (meaning == Meaning::conflict) {
    contention.on_conflicts(members.nodes[event.node], increase_of(event), totals);
  } else if (meaning == Meaning::unpublished) {
    unpublished[event.node] = bounded_count(event.value);
  } else if (meaning == Meaning::shed_request) {
    nodes.on_shed(event.node, samples, totals);
  } else if (members.has(event.peer)) {
    connections.on_sample(event, *metric, samples, members, now, totals);
  }
}

double Account::Impl::increase_of(const record::Event& counter) {
  const double before = std::exchange(counters[{counter.node, counter.type}], counter.value);
  return bounded_count(counter.value - (counter.value < before ? 0 : before));
}

void Account::Impl::on_topic_fact(const record::Event& event, const core::TopicFact& fact) {
  if (event.type >= names.size()) return;
  const GroupId broker = members.nodes[event.peer].group;
  if (fact.stage == core::TopicFact::Stage::published) {
    const auto end = subscriptions.lower_bound({broker, event.type + 1, 0});
    for (auto it = subscriptions.lower_bound({broker, event.type, 0}); it != end; ++it)
      it->second.on_fact(fact, now, totals);
    return;
  }
  if (SubscriptionLog* const log = find_subscription(event)) log->on_fact(fact, now, totals);
}

void Account::Impl::on_tally(const record::Event& event, core::BytesView body) {
  if (event.type >= names.size()) return;
  if (!members.has(event.peer))
    return requests.add(now, event.node, members.nodes[event.node], names[event.type],
                        core::decode<record::RequestTally>(body));
  if (SubscriptionLog* const log = find_subscription(event))
    log->on_tally(core::decode<record::MessageTally>(body), totals);
}

// That of the event's node to the topic of its peer. Null if there are too many.
SubscriptionLog* Account::Impl::find_subscription(const record::Event& event) {
  const GroupId broker = members.nodes[event.peer].group, group = members.nodes[event.node].group;
  const std::tuple key(broker, event.type, group);
  if (!subscriptions.contains(key)) {
    if (subscriptions.size() == kMaxSubscriptions) return nullptr;
    const Subscription named{.broker = members.group_name(broker),
                             .topic = names[event.type],
                             .subscriber = members.group_name(group)};
    subscriptions.emplace(key, SubscriptionLog(named, totals));
    for (auto& [other, log] : subscriptions)
      log.set_capacity(kMaxWaitingMessages / subscriptions.size());
  }
  return &subscriptions.at(key);
}

std::string_view endpoint_of(const core::Invocation& request) {
  if (request.function == core::Function::call) return request.value;
  return core::is_search(request.function) ? kSearches
         : core::is_read(request.function) ? kReads
                                           : kWrites;
}

Account::Account(const std::vector<record::NodeInfo>& nodes, const AccountOptions& options)
    : impl_(std::make_unique<Impl>(nodes, options)) {}

Account::Account(const Account& other) : Listener(), impl_(std::make_unique<Impl>(*other.impl_)) {}

Account& Account::operator=(const Account& other) {
  *impl_ = *other.impl_;
  return *this;
}

Account::~Account() = default;

void Account::on_name(record::NameId id, std::string_view name) {
  if (id >= kMaxNames) return;
  if (id >= impl_->names.size()) {
    impl_->names.resize(id + 1);
    impl_->metrics.resize(id + 1);
  }
  impl_->names[id] = strings::truncate(name, kMaxNameBytes);
  if (name == core::name_of(core::Resource::disk)) impl_->disk_name = id;
  const core::Metric* const metric = catalog::find_metric(name);
  if (metric == nullptr || metric->meaning == Meaning::none ||
      metric->meaning == Meaning::finished_job)
    return;
  // What a part reports of its node is also in the node's own metric. But inboxes count one by one,
  // since some inbox may be full at every moment while each has room on average.
  using enum core::Metric::Meaning;
  const bool is_about_node =
      std::ranges::contains(std::array{utilization, response_time, shed_request, lost_writes,
                                       lock_wait, conflict, unpublished},
                            metric->meaning);
  const bool is_by_part = metric->resource == core::Resource::inbox;
  if (!is_about_node || core::is_part_name(name) == is_by_part) impl_->metrics[id] = metric;
}

void Account::on_event(const record::Event& event, core::BytesView body) try {
  impl_->advance_time(event.at);
  if (event.kind == EventKind::command && event.type == 0) impl_->on_command(body);
  else if (event.kind == EventKind::violation) impl_->on_violation(body);
  else if (impl_->members.has(event.node)) impl_->on_node_event(event, body);
} catch (const core::Malformed&) {
  // A damaged event counts for nothing.
}

void Account::advance_time(core::Time now) { impl_->advance_time(now); }

core::Time Account::now() const { return impl_->now; }

// --- Stretches.

Outcome Account::Impl::describe(RequestQuery& query, core::Time from, core::Time until) const {
  Outcome outcome{.from = from, .until = until};
  query.fill(outcome);
  const Totals::Reading before = totals.read(from, now), after = totals.read(until, now);
  outcome.connections = connections.between(before, after, members);
  connections.add_legs(from, until, now, members, outcome.connections);
  outcome.nodes = nodes.loads(from, until, now, members, totals);
  outcome.contentions = contention.between(before, after, outcome, members);
  outcome.lost_writes = after.count_since(before, lost_writes_column);
  for (const Violation& violation : violations)
    if (violation.at >= from && violation.at < until) outcome.violations.push_back(violation);
  outcome.incidents = query.incidents(from, until, commands);
  for (const auto& [key, subscription] : subscriptions) {
    outcome.subscriptions.push_back(subscription.between(from, until, now, totals));
    add_backlog_incidents(subscription, outcome);
  }
  std::ranges::stable_sort(outcome.incidents, {}, &Incident::from);
  correct_reasons(outcome);
  return outcome;
}

// An incident begins when the first message that has waited too long was published.
void Account::Impl::add_backlog_incidents(const SubscriptionLog& subscription,
                                          Outcome& outcome) const {
  constexpr std::int64_t kMaxLooks = 2000;
  const core::Time until = std::min(outcome.until, now + kTick);
  const core::Duration step = kTick * (1 + (until - outcome.from) / kTick / kMaxLooks);
  bool is_behind = false;
  for (core::Time at = outcome.from; at < until;) {
    at = std::min(at + step, until);
    const core::Duration age = subscription.backlog_at(at, now, totals).oldest_age;
    const bool was_behind = std::exchange(is_behind, age >= kLongWait);
    if (was_behind && !is_behind) outcome.incidents.back().until = at;
    if (was_behind || !is_behind) continue;
    outcome.incidents.push_back({.affected = subscription.names().subscriber,
                                 .from = at - age,
                                 .command = last_command(commands, at - age + kTick),
                                 .is_backlog = true});
  }
}

Outcome Account::between(core::Time from, core::Time until) const {
  RequestQuery query = impl_->query(false);
  return impl_->describe(query, clamp_time(from), clamp_time(std::max(from, until)));
}

Outcome Account::whole_run() const { return between(core::kStart, now() + kInstant); }

Requests Account::requests(core::Time from, core::Time until, const RequestFilter& filter) const {
  return impl_->query(false).sum(clamp_time(from), clamp_time(until), filter);
}

std::vector<Cohort> Account::cohorts(core::Time from, core::Time until) const {
  return impl_->query(false).cohorts(clamp_time(from), clamp_time(until));
}

Usage Account::usage() const { return impl_->nodes.usage(now(), impl_->totals); }

std::uint64_t Account::operation_count(core::Outcome outcome) const {
  return impl_->operations[static_cast<std::size_t>(outcome)];
}

std::uint64_t Account::failure_count(core::NodeId user) const {
  return impl_->requests.failure_count(user);
}

std::uint64_t Account::unpublished_count() const {
  double most = 0;
  for (const auto& [node, count] : impl_->unpublished) most = std::max(most, count);
  return static_cast<std::uint64_t>(most);
}

core::Time Account::settled_until() const {
  return impl_->requests.oldest_open(now() - std::min(impl_->max_latency, now() - core::kStart),
                                     now());
}

// The end of the stretch, the tick up to which it knows the run, and how far the events have come
// toward that end or, for breakers, beyond it.
Account::RecentVersion Account::recent_version(core::Time at) const {
  const core::Time until = floor_to(clamp_time(at), kTick);
  const core::Time breaker_change = impl_->connections.last_breaker_change(clamp_time(at));
  const core::Time reached =
      breaker_change >= until ? breaker_change + kInstant : std::min(until, now());
  return {until, std::max(until, floor_to(now(), kTick)), reached};
}

// What has happened since the last tick is left out, so that the figures hold still.
Outcome Account::recent(core::Time at) const {
  const auto [until, known, reached] = recent_version(at);
  RequestQuery query(
      impl_->requests, impl_->members,
      {.known = known, .now = known, .max_latency = impl_->max_latency, .finds_overdue = true});
  Outcome outcome = impl_->describe(query, query.recent_start(until), until);
  impl_->connections.set_breakers_as_of(clamp_time(at), outcome.connections, impl_->members);
  return outcome;
}

// --- Series.

std::vector<std::string> Account::endpoint_names() const {
  std::vector<std::string> names;
  const WordTable& endpoints = impl_->requests.endpoints();
  for (WordTable::Id id = 1; id < endpoints.size(); ++id) names.push_back(endpoints[id]);
  std::ranges::sort(names);
  return names;
}

std::vector<Requests> Account::Impl::series(const RequestFilter& filter, core::Time from,
                                            core::Duration step, std::size_t count) const {
  RequestQuery sums = query(true);
  std::vector<Requests> result;
  for (std::size_t i = 0; i < count; ++i)
    result.push_back(sums.sum(step_start(from, step, i), step_start(from, step, i + 1), filter));
  return result;
}

std::vector<Requests> Account::series(std::string_view endpoint, core::Time from,
                                      core::Duration step, std::size_t count) const {
  RequestFilter filter;
  if (!endpoint.empty()) filter.endpoints.emplace_back(endpoint);
  return impl_->series(filter, from, step, count);
}

std::vector<Requests> Account::group_series(std::string_view group, core::Time from,
                                            core::Duration step, std::size_t count) const {
  return impl_->series({.group = std::string(group)}, from, step, count);
}

std::vector<Subscription> Account::subscriptions(core::Time from, core::Time until) const {
  std::vector<Subscription> all;
  for (const auto& [key, subscription] : impl_->subscriptions)
    all.push_back(subscription.between(clamp_time(from), clamp_time(until), now(), impl_->totals));
  return all;
}

std::vector<Backlog> Account::backlog_series(const Subscription& subscription, core::Time from,
                                             core::Duration step, std::size_t count) const {
  std::vector<Backlog> result(count);
  for (const auto& [key, log] : impl_->subscriptions) {
    const Subscription& names = log.names();
    if (std::tie(names.broker, names.topic, names.subscriber) !=
        std::tie(subscription.broker, subscription.topic, subscription.subscriber))
      continue;
    for (std::size_t i = 0; i < count; ++i)
      result[i] = log.backlog_at(step_start(from, step, i + 1), now(), impl_->totals);
  }
  return result;
}

std::vector<Connection> Account::connection_series(std::string_view caller, std::string_view callee,
                                                   core::Time from, core::Duration step,
                                                   std::size_t count) const {
  std::vector<Connection> result(count,
                                 {.caller = std::string(caller), .callee = std::string(callee)});
  for (std::size_t i = 0; i < count; ++i) {
    const Totals::Reading before = impl_->totals.read(step_start(from, step, i), now());
    const Totals::Reading after = impl_->totals.read(step_start(from, step, i + 1), now());
    for (const Connection& connection : impl_->connections.between(before, after, impl_->members))
      if (connection.caller == caller && connection.callee == callee) result[i] = connection;
  }
  return result;
}

std::size_t Account::memory_usage() const {
  std::size_t bytes = sizeof(Impl) + impl_->requests.memory_usage() + impl_->totals.memory_usage() +
                      impl_->connections.memory_usage() +
                      impl_->names.capacity() * sizeof(std::string) +
                      impl_->commands.capacity() * sizeof(GivenCommand);
  for (const auto& [key, subscription] : impl_->subscriptions) bytes += subscription.memory_usage();
  return bytes;
}

}  // namespace outcome
