#include "labs/analysis/review/runs/call_graph.h"

#include <algorithm>
#include <map>
#include <utility>

#include "labs/analysis/review/runs/workload.h"
#include "labs/engine/outcome/outcome.h"
#include "labs/engine/world/wiring.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace review {
namespace {

using SettingTable = std::map<std::string, std::string>;

// The entries of one of its tables of settings, such as `on.`, with those that it has by default.
SettingTable table_of(const world::Group& group, std::string_view prefix) {
  SettingTable table;
  for (const auto* values : {&group.contract.default_entries, &group.settings})
    for (const auto& [name, value] : *values)
      if (name.starts_with(prefix)) table[name.substr(prefix.size())] = value;
  return table;
}

// As handlers name it.
std::string request_to(const std::string& endpoint) {
  if (endpoint == outcome::kReads) return std::string(handlers::kRead);
  return endpoint == outcome::kWrites ? std::string(handlers::kWrite) : endpoint;
}

// As weights and routes name it.
std::string public_name(const std::string& request) {
  const bool is_store = request == handlers::kRead || request == handlers::kWrite;
  return is_store ? std::string(core::kStoreRequests) : request;
}

bool serves(const world::Group& group, const std::string& request) {
  const core::Offer& offer = group.contract.offer;
  if (public_name(request) == core::kStoreRequests) return offer.is_store();
  return request == handlers::kPublish ? offer.is_topic() : offer.has_endpoint(request);
}

bool is_cacheable(const world::Group& group, const std::string& request) {
  return request == handlers::kRead || group.contract.offer.is_cacheable(request);
}

std::string request_of(const handlers::Action& action, const world::Group& callee,
                       const std::string& received) {
  if (callee.contract.offer.has_endpoint(action.operation)) return action.operation;
  if (action.operation == handlers::kPublish && !action.arguments.empty())
    return action.arguments[0];
  const bool reads = action.operation == handlers::kForward
                         ? received == handlers::kRead
                         : action.operation == name_of(core::Function::get) ||
                               action.operation == name_of(core::Function::find);
  return std::string(reads ? handlers::kRead : handlers::kWrite);
}

// The most specific one that takes the request; one without a group if none does.
routes::Route route_for(const world::Group& group, const std::string& name, SettingTable headers) {
  headers.emplace("path", "/" + name + "/key");
  const auto specificity = [](const routes::Route& route) {
    return std::tuple(route.host.size(), route.path.size(), route.headers.size());
  };
  routes::Route best;
  for (const auto& [route_name, text] : table_of(group, routes::kSettingPrefix)) {
    routes::Route route;
    if (!parse_route(text, route).empty()) continue;
    const bool matches = route.has_conditions() ? route.matches_host(headers["host"]) &&
                                                      route.matches_path(headers["path"]) &&
                                                      std::ranges::includes(headers, route.headers)
                                                : route_name == name;
    if (matches && specificity(route) >= specificity(best)) best = route;
  }
  return best;
}

// Those that take the requests for only some keys, such as `path /buy/eu-west-1`.
std::vector<routes::Route> routes_by_key(const world::Group& group, const std::string& name) {
  std::vector<routes::Route> found;
  for (const auto& [route_name, text] : table_of(group, routes::kSettingPrefix))
    if (routes::Route route;
        parse_route(text, route).empty() && route.path.starts_with("/" + name + "/"))
      found.push_back(route);
  return found;
}

class CallTracer {
 public:
  CallTracer(const world::System& system, Traffic traffic)
      : groups_(system.groups), traffic_(traffic) {
    for (std::size_t group = 0; group < groups_.size(); ++group) start_at(group);
  }
  void start_timer(const Period& timer) {
    const std::size_t group = *group_index(timer.group);
    const std::size_t visit =
        *trace(group, group, timer.setting.substr(handlers::kSettingPrefix.size()));
    graph_.visits[visit].offered_rate = 1000 / core::to_ms(timer.length);
  }
  CallGraph take() { return std::move(graph_); }

 private:
  using Visit = CallGraph::Visit;
  using Call = CallGraph::Call;

  void start_at(std::size_t group);
  std::optional<std::size_t> trace(std::size_t origin, std::size_t group,
                                   const std::string& request);
  void add_call(Visit& from, std::size_t group, const std::string& request, Call call);
  void run_action(Visit& visit, std::size_t step, const handlers::Action& action);
  void deliver(Visit& visit);
  void publish_change(Visit& visit);
  void send_results(Visit& visit);
  void pass_on(Visit& visit);
  std::vector<std::size_t> callees_of(const Visit& visit, const routes::Route& route) const;
  std::optional<std::size_t> group_index(const std::string& name) const;
  SettingTable headers_of(std::size_t users) const { return table_of(groups_[users], "header."); }

  const std::vector<world::Group>& groups_;
  Traffic traffic_;
  CallGraph graph_;
  bool has_lost_headers_ = false;  // The users have some, but a message does not carry them.
  // Empty while its calls are being traced.
  std::map<std::tuple<std::size_t, std::size_t, std::string, bool>, std::optional<std::size_t>>
      traced_;
};

void CallTracer::start_at(std::size_t group) {
  if (!groups_[group].kind->descriptor.generates_load()) return;
  for (const auto& [endpoint, rate] : request_rates(groups_[group])) {
    const std::size_t visit = *trace(group, group, request_to(endpoint));
    graph_.visits[visit].is_from_users = true;
    graph_.visits[visit].offered_rate = rate;
  }
}

std::optional<std::size_t> CallTracer::trace(std::size_t origin, std::size_t group,
                                             const std::string& request) {
  const auto [entry, is_new] = traced_.try_emplace({origin, group, request, has_lost_headers_});
  if (!is_new) return entry->second;
  Visit visit{.origin = origin, .group = group, .request = request};
  const SettingTable texts = table_of(groups_[group], handlers::kSettingPrefix);
  if (texts.contains(request)) {
    handlers::parse_handler(texts.at(request), visit.handler);
    for (std::size_t step = 0; step < visit.handler.size(); ++step)
      for (const handlers::Action& action : visit.handler[step]) run_action(visit, step, action);
  } else if (groups_[group].kind->descriptor.provides.contains(core::Interface::topic) &&
             !groups_[group].kind->calls_interfaces()) {
    deliver(visit);
  } else if (groups_[group].kind->has_local_store) {
    if (request == handlers::kWrite) publish_change(visit);
  } else if (texts.empty() && !groups_[group].contract.offer.is_side_cache) {
    if (std::ranges::any_of(groups_[group].connections, &core::Connection::subscribes))
      send_results(visit);
    else pass_on(visit);
  }
  entry->second = graph_.visits.size();
  graph_.visits.push_back(std::move(visit));
  return entry->second;
}

void CallTracer::add_call(Visit& from, std::size_t group, const std::string& request, Call call) {
  const auto visit = trace(from.origin, group, request);
  if (!visit) return;
  call.visit = *visit;
  from.calls.push_back(std::move(call));
}

void CallTracer::run_action(Visit& visit, std::size_t step, const handlers::Action& action) {
  const auto callee = group_index(action.group);
  if (!callee) return;
  const std::string request = request_of(action, groups_[*callee], visit.request);
  Call call{.is_awaited = action.via != handlers::kOutbox, .step = step, .action = action};
  call.is_cached = group_index(action.via) && is_cacheable(groups_[*callee], request);
  add_call(visit, *callee, request, std::move(call));
  if (action.undo && traffic_ == Traffic::with_undos) run_action(visit, step, {*action.undo});
}

void CallTracer::deliver(Visit& visit) {
  const world::Group& topic = groups_[visit.group];
  const bool had_lost_headers = std::exchange(has_lost_headers_, !headers_of(visit.origin).empty());
  for (const std::string& name : topic.to) {
    const auto subscriber = group_index(name);
    if (!subscriber || !world::is_subscription(topic, groups_[*subscriber])) continue;
    const SettingTable texts = table_of(groups_[*subscriber], handlers::kSettingPrefix);
    if (texts.empty())
      add_call(visit, *subscriber, std::string(handlers::kWrite), {.is_awaited = false});
    const bool takes_any =
        topic.contract.offer.has_one_topic || visit.request == handlers::kPublish;
    for (const auto& [handler, steps] : texts)
      if (const auto trigger = handlers::parse_trigger(handler);
          trigger && trigger->type == handlers::Trigger::Type::message &&
          (trigger->group == topic.name || trigger->group == topic.contract.offer.feed_of) &&
          (takes_any || trigger->topic == visit.request))
        add_call(visit, *subscriber, handler, {.is_awaited = false});
  }
  has_lost_headers_ = had_lost_headers;
}

void CallTracer::publish_change(Visit& visit) {
  const world::Group& store = groups_[visit.group];
  for (std::size_t broker = 0; broker < groups_.size(); ++broker) {
    const core::Offer& offer = groups_[broker].contract.offer;
    if (offer.feed_of == store.name)
      add_call(visit, broker, std::string(core::kChangesTopic), {.is_awaited = false});
    else if (offer.is_topic() && std::ranges::count(store.to, groups_[broker].name) > 0)
      add_call(visit, broker, store.name, {.is_awaited = false});
  }
}

// A subscriber without handlers sends its results at its own pace, however many messages come.
void CallTracer::send_results(Visit& visit) {
  for (const std::string& name : groups_[visit.group].to)
    if (const auto callee = group_index(name);
        callee && !groups_[*callee].kind->descriptor.is_auxiliary())
      add_call(visit, *callee,
               groups_[*callee].contract.offer.is_topic() ? std::string(handlers::kPublish)
                                                          : visit.request,
               {.share = 0});
}

void CallTracer::pass_on(Visit& visit) {
  const world::Group& group = groups_[visit.group];
  const routes::Route route =
      route_for(group, public_name(visit.request),
                has_lost_headers_ ? SettingTable{} : headers_of(visit.origin));
  Call call{.is_cached = (group.contract.has_cache && is_cacheable(group, visit.request)) ||
                         (route.cache > core::Duration{} && visit.request != handlers::kWrite)};
  const std::string& request = route.endpoint.empty() ? visit.request : route.endpoint;
  const std::vector<std::size_t> callees = callees_of(visit, route);
  // The keys decide between two routes, so either may get nearly all requests.
  for (const routes::Route& other : routes_by_key(group, public_name(visit.request)))
    if (const auto callee = group_index(other.group)) {
      call.share = 0.999;
      add_call(visit, *callee, other.endpoint.empty() ? visit.request : other.endpoint, call);
    }
  const double share = call.share;
  double nodes = 0;
  for (const std::size_t callee : callees) nodes += static_cast<double>(groups_[callee].count);
  for (const std::size_t callee : callees) {
    call.share = share * static_cast<double>(groups_[callee].count) / nodes;
    add_call(visit, callee, request, call);
  }
  if (const auto mirror = group_index(route.mirror)) {
    Call copy{.share = route.mirror_percent / 100.0, .is_awaited = false};
    copy.action.fallback = "";  // Nothing depends on its answer.
    add_call(visit, *mirror, request, copy);
  }
}

std::vector<std::size_t> CallTracer::callees_of(const Visit& visit,
                                                const routes::Route& route) const {
  if (const auto routed = group_index(route.group)) return {*routed};
  std::vector<std::size_t> connected, serving;
  for (const std::string& name : groups_[visit.group].to) {
    const auto callee = group_index(name);
    if (!callee || groups_[*callee].kind->descriptor.is_auxiliary()) continue;
    connected.push_back(*callee);
    if (serves(groups_[*callee], visit.request)) serving.push_back(*callee);
  }
  return serving.empty() ? connected : serving;
}

std::optional<std::size_t> CallTracer::group_index(const std::string& name) const {
  const auto found = std::ranges::find(groups_, name, &world::Group::name);
  if (found == groups_.end()) return std::nullopt;
  return found - groups_.begin();
}

std::vector<const CallGraph::Visit*> visits_behind(const world::System& system,
                                                   const CallGraph& graph, const Starts& starts) {
  std::vector<bool> is_reached(graph.visits.size());
  std::vector<const CallGraph::Visit*> reached;
  for (std::size_t i = graph.visits.size(); i-- > 0;) {
    const CallGraph::Visit& visit = graph.visits[i];
    const bool is_start = visit.is_from_users || visit.offered_rate > 0;
    if (!is_reached[i] && !(is_start && starts(system.groups[visit.group], visit))) continue;
    reached.push_back(&visit);
    for (const CallGraph::Call& call : visit.calls) is_reached[call.visit] = true;
  }
  return reached;
}

}  // namespace

std::set<std::string> CallGraph::requests_with(bool (*test)(const Call&)) const {
  std::vector<bool> has_it;
  std::set<std::string> requests;
  for (const Visit& visit : visits) {
    has_it.push_back(std::ranges::any_of(visit.calls, [&](const Call& call) {
      return call.is_awaited && (test(call) || has_it[call.visit]);
    }));
    if (has_it.back() && visit.is_from_users) requests.insert(visit.request);
  }
  return requests;
}

CallGraph trace_calls(const world::System& system, Traffic traffic) {
  CallTracer tracer(system, traffic);
  if (traffic >= Traffic::with_timers)
    for (const Period& timer : timers_of(system)) tracer.start_timer(timer);
  return tracer.take();
}

Starts requests_to(const std::string& endpoint, const std::string& users) {
  return [users, request = request_to(endpoint)](const world::Group& group,
                                                 const CallGraph::Visit& visit) {
    return visit.is_from_users && visit.request == request &&
           (users.empty() || group.name == users);
  };
}

Starts jobs_of(const Period& timer) {
  return [timer](const world::Group& group, const CallGraph::Visit& visit) {
    return group.name == timer.group &&
           std::string(handlers::kSettingPrefix) + visit.request == timer.setting;
  };
}

Starts all_jobs() {
  return [](const world::Group&, const CallGraph::Visit& visit) { return !visit.is_from_users; };
}

std::set<std::string> subscribers_behind(const world::System& system, const Starts& starts) {
  const CallGraph graph = trace_calls(system, Traffic::with_timers);
  std::set<std::string> subscribers;
  for (const CallGraph::Visit* const visit : visits_behind(system, graph, starts))
    for (const CallGraph::Call& call : visit->calls)
      if (const world::Group& callee = system.groups[graph.visits[call.visit].group];
          world::is_subscription(system.groups[visit->group], callee))
        subscribers.insert(callee.name);
  return subscribers;
}

HandlerNames handlers_behind(const world::System& system, const Starts& starts) {
  const CallGraph graph = trace_calls(system, Traffic::with_timers);
  HandlerNames names;
  for (const CallGraph::Visit* const visit : visits_behind(system, graph, starts))
    names.emplace(system.groups[visit->group].name, visit->request);
  return names;
}

HandlerNames handlers_only_behind(const world::System& system, const Starts& starts) {
  HandlerNames names = handlers_behind(system, starts);
  for (const auto& shared : handlers_behind(system, std::not_fn(starts))) names.erase(shared);
  return names;
}

std::string group_with_longest_step(const world::System& system, const Starts& starts,
                                    core::Duration least) {
  const CallGraph graph = trace_calls(system);
  const std::set<std::string> awaited = groups_that_users_wait_for(system);
  std::string slowest;
  for (const CallGraph::Visit* const visit : visits_behind(system, graph, starts))
    for (const handlers::ParallelActions& step : visit->handler)
      for (const handlers::Action& action : step)
        if (const std::string& group = system.groups[visit->group].name;
            awaited.contains(group) && action.is_work() && action.work_time().mean() >= least) {
          least = action.work_time().mean();
          slowest = group;
        }
  return slowest;
}

std::set<std::string> groups_that_users_wait_for(const world::System& system) {
  const CallGraph graph = trace_calls(system);
  std::vector<bool> is_awaited(graph.visits.size());
  std::set<std::string> groups;
  for (std::size_t i = graph.visits.size(); i-- > 0;) {
    if (!is_awaited[i] && !graph.visits[i].is_from_users) continue;
    for (const CallGraph::Call& call : graph.visits[i].calls) {
      if (!call.is_awaited) continue;
      is_awaited[call.visit] = true;
      groups.insert(system.groups[graph.visits[call.visit].group].name);
    }
  }
  return groups;
}

void add_downstream(const world::System& system, const std::string& group,
                    std::set<std::string>& found) {
  if (!found.insert(group).second) return;
  for (const std::string& callee : system.find(group)->to) add_downstream(system, callee, found);
}

}  // namespace review
