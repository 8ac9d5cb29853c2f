#include "labs/analysis/review/histories/ledger.h"

#include <utility>

#include "labs/analysis/review/histories/transactions.h"
#include "labs/analysis/review/runs/workload.h"
#include "labs/engine/world/effects/initial_value.h"
#include "labs/engine/world/groups/groups.h"
#include "mechanisms/interfaces/audit.h"

namespace review {
namespace {

// An audited call is a process of its own.
bool is_in_session(const core::Invocation& call) {
  return call.process != call.id && !core::is_message_function(call.function);
}

// Not one that only stands between a service and its store.
bool needs_audit(const world::Group& group) {
  const core::Offer& offer = group.contract.offer;
  return (!offer.has_keys() || !offer.endpoints.empty()) && check::can_read_back(group);
}

// A hit in a cache becomes a read of the store that its value was written to. A read of a value that no
// access has written tells nothing: a stream job may have.
void trace_values(Accesses& accesses) {
  std::map<std::pair<std::string, std::string>, std::string> stores;  // By key and value.
  std::set<std::string> computed;                                     // Keys, such as counters.
  for (const Access& access : accesses) {
    if (!access.cache.empty()) continue;
    const bool shows_computed =
        access.result.value && (!access.is_read() || computed.contains(access.key));
    if (shows_computed) stores.emplace(std::pair(access.key, *access.result.value), access.store);
    if (access.is_read()) continue;
    stores.emplace(std::pair(access.key, access.call.value), access.store);
    if (!sets_value(access.call.function) && access.call.function != core::Function::del)
      computed.insert(access.key);
  }
  for (Access& access : accesses) {
    if (!access.is_read() || !access.is_ok() || !access.result.value) continue;
    const auto source = stores.find({access.key, *access.result.value});
    if (source != stores.end() && !access.cache.empty()) access.store = source->second;
    if (source == stores.end() && !computed.contains(access.key) && access.call.initial.empty())
      access.store.clear();
  }
  std::erase_if(accesses, [](const Access& access) { return access.store.empty(); });
}

}  // namespace

bool has_named_endpoints(const world::System& system) {
  for (const world::Group& group : system.groups)
    for (const core::Connection& to : group.connections)
      if (is_users(group) && to.calls && (!to.offer.has_keys() || !to.offer.endpoints.empty()))
        return true;
  return false;
}

world::System with_visible_accesses(const Design& design, double rate) {
  world::System system = system_under_load(design, rate);
  const bool is_audited = has_named_endpoints(system);
  for (world::Group& group : system.groups) {
    group.preload = design.system.find(group.name)->preload;
    apply_setting_list(group, controls_of(group).traceable);
    for (const core::Connection& to : group.connections)
      if (to.calls && is_audited && needs_audit(group) && to.offer.has_keys() &&
          !needs_audit(*system.find(to.group)))
        change_settings(group, {{std::string(interfaces::kAuditSetting), "on"}},
                        world::connection_prefix(to.group));
  }
  return system;
}

Ledger::Ledger(Experiment& experiment)
    : experiment_(experiment), is_audited_(has_named_endpoints(experiment.system())) {
  for (const auto& [event, body] : experiment.early_calls().all()) on_event(event, body);
  experiment.add_listener(*this);
}

void Ledger::on_event(const record::Event& event, core::BytesView body) {
  using record::EventKind;
  if (event.kind == EventKind::child) parents_[event.ref] = core::decode<std::uint64_t>(body);
  if (event.kind == EventKind::invoke) {
    indexes_[event.ref] = calls_.size();
    calls_.push_back({.call = core::decode<core::Invocation>(body),
                      .node = event.node,
                      .began = event.at,
                      .first_event = event.id});
    continue_session(calls_.back());
  }
  if (event.kind != EventKind::complete || !indexes_.contains(event.ref)) return;
  Access& access = calls_[indexes_[event.ref]];
  access.result = core::decode<core::Completion>(body);
  access.ended = event.at;
  access.last_event = event.id;
  if (access.result.outcome == core::Outcome::unknown && is_in_session(access.call) &&
      offered_rate(group_of(experiment_.system(), event.node)) <= 0)
    interrupted_[event.node].push_back(std::exchange(access.call.process, access.call.id));
}

// After a request with an unknown outcome, a user goes on as a new process, yet still expects to see
// its earlier writes. Users of a closed loop think equally long, so they come back in the order in which
// they gave up.
void Ledger::continue_session(Access& access) {
  if (!is_in_session(access.call)) return;
  std::deque<std::uint64_t>& waiting = interrupted_[access.node];
  const auto [session, is_new] = sessions_.emplace(access.call.process, access.call.process);
  if (is_new && !waiting.empty()) {
    session->second = waiting.front();
    waiting.pop_front();
  }
  access.call.process = session->second;
}

// A write counts only from the user's answer: until then, the service may still be invalidating a cache.
void Ledger::attribute_to_user(Access& access) const {
  if (parents_.contains(access.call.id)) access.trace = parents_.at(access.call.id);
  if (request_of(access) == nullptr) return;
  const Access& request = *request_of(access);
  if (!access.is_ok() || access.last_event > request.last_event) return;
  if (!request.is_ok()) {
    access.result = {.id = access.call.id, .outcome = core::Outcome::unknown};
    return;
  }
  access.call.process = request.call.process;
  if (access.is_read() || core::is_search(access.call.function)) return;
  access.ended = request.ended;
  access.last_event = request.last_event;
}

Accesses Ledger::whole_calls(bool (*is_wanted)(core::Function)) const {
  const world::System& system = experiment_.system();
  std::map<std::string, std::string> stores;  // By the group that is called.
  for (const world::Group& group : system.groups) {
    const std::set<std::string> behind = stores_behind(system, group);
    stores[group.name] = behind.empty() ? group.name : *behind.begin();
  }
  Accesses result;
  for (Access access : calls_) {
    const world::Group& caller = group_of(system, access.node);
    if (!is_wanted(access.call.function) || (!is_audited_ && !is_users(caller))) continue;
    const std::size_t slash = is_audited_ ? access.call.key.find('/') : std::string::npos;
    const world::Group* const callee =
        is_audited_ ? system.find(access.call.key.substr(0, slash)) : &caller;
    if (callee == nullptr) continue;
    access.key = access.call.key.substr(slash + 1);
    if (callee->contract.offer.is_side_cache) access.cache = callee->name;
    else access.store = stores[callee->name];
    if (callee->cells > 1 && caller.cells > 1)
      access.cell =
          (access.node - nodes_of(system, caller.name).front()) * caller.cells / caller.count;
    if (is_audited_) attribute_to_user(access);
    result.push_back(std::move(access));
  }
  return result;
}

Accesses Ledger::accesses() const {
  Accesses all = split_transactions(whole_calls());
  for (Access& access : all)
    if (const world::Group* const store = experiment_.system().find(access.store))
      if (const auto value = initial_value(*store, access.key))
        access.call.initial[access.call.key] = *value;
  trace_values(all);
  return all;
}

Accesses Ledger::endpoint_requests() const {
  Accesses requests = calls_;
  std::erase_if(requests,
                [](const Access& access) { return access.call.function != core::Function::call; });
  return requests;
}

const Access* Ledger::request_of(const Access& access) const {
  const auto index = indexes_.find(access.trace);
  return index == indexes_.end() ? nullptr : &calls_[index->second];
}

Accesses Ledger::accesses_as_promised() const {
  Accesses all = accesses();
  std::set<std::pair<std::string, std::string>> visible;
  for (const Access& read : all)
    if (const Access* const request = request_of(read);
        request != nullptr && read.is_read() && read.last_event < request->last_event)
      visible.emplace(read.store, read.key);
  for (Access& write : all) {
    const Access* const request = request_of(write);
    if (request == nullptr || !request->is_ok() || write.is_read() || !write.is_ok() ||
        write.last_event <= request->last_event || !visible.contains({write.store, write.key}))
      continue;
    write.call.process = request->call.process;
    write.began = request->began;
    write.ended = request->ended;
    write.first_event = request->first_event;
    write.last_event = request->last_event;
  }
  std::ranges::stable_sort(all, {}, &Access::first_event);
  return all;
}

void Ledger::empty_caches() {
  for (const world::Group& group : experiment_.system().groups) {
    if (is_users(group) && group.contract.has_cache)
      experiment_.give("set " + group.name + " " + std::string(controls_of(group).uncached));
    if (!is_cache(group) || !holds_data(group)) continue;
    experiment_.give("crash " + group.name);
    experiment_.give("restart " + group.name);
  }
}

void Ledger::read_again(const Access& access) {
  const world::Group& group = group_of(experiment_.system(), access.node);
  // Another cell has other values.
  Nodes readers = group.cells > 1 ? Nodes{} : nodes_of(experiment_.system(), group.name);
  readers.insert(readers.begin(), access.node);
  const bool has_get = experiment_.system().find(access.store)->contract.offer.is_store();
  const std::string verb(is_audited_ ? interfaces::kReadBack : has_get ? "get" : "txn get");
  for (const core::NodeId reader : readers)
    if (experiment_.world().node(reader) != nullptr &&
        experiment_.give("send " + std::to_string(reader) + " " + verb + " " + access.call.key))
      return;
}

check::History history_of(const Accesses& accesses, std::optional<std::uint64_t> quiet) {
  std::multimap<std::uint64_t, const Access*> events;
  for (const Access& access : accesses) {
    events.emplace(access.first_event, &access);
    if (access.ended != core::Time::max()) events.emplace(access.last_event, &access);
  }
  check::History history;
  history.empty_is_absent = true;                     // A transaction cannot tell them apart.
  std::map<std::uint64_t, std::uint64_t> busy_until;  // By process.
  std::map<std::uint64_t, std::uint64_t> numbers;     // Small ones, since a checker quotes them.
  for (const auto& [event, access] : events) {
    if (quiet && event > *quiet && !history.quiescent_since()) history.mark_quiescent();
    if (event != access->first_event) {
      history.end(access->result);
      continue;
    }
    core::Invocation call = access->call;
    call.key = access->place();
    if (call.initial.contains(access->call.key))
      call.initial = {{call.key, call.initial[access->call.key]}};
    // A process does one thing at a time, but a handler may do several.
    if (busy_until[call.process] > event) call.process = call.id;
    busy_until[call.process] = access->last_event;
    call.process = numbers.emplace(call.process, numbers.size() + 1).first->second;
    history.begin(call);
  }
  return history;
}

}  // namespace review
