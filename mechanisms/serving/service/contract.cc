// What a service offers and guarantees, derived from its handlers and from what they call.
#include <algorithm>

#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/service/handler_run.h"
#include "mechanisms/serving/service/memory_store.h"
#include "mechanisms/serving/service/settings.h"

namespace serving {
namespace {

using core::Property;
using Actions = std::vector<const PlannedAction*>;

// Those that are not mere work, in order.
Actions calls_of(std::initializer_list<const Plan*> plans) {
  Actions actions;
  for (const Plan* plan : plans)
    for (const auto& step : plan->steps)
      for (const PlannedAction& action : step)
        if (!action.source.is_work()) actions.push_back(&action);
  return actions;
}

// The handler that a call starts, if its callee is a service.
std::string called_handler(const std::string& caller, const handlers::Invocation& call,
                           const core::GroupContext& group) {
  const auto callee = std::ranges::find(group.connections, call.group, &core::Connection::group);
  if (callee != group.connections.end() && callee->offer.has_endpoint(call.operation))
    return call.operation;
  if (call.operation == handlers::kForward)
    return std::string(caller == handlers::kRead ? handlers::kRead : handlers::kWrite);
  Function function{};
  if (!core::parse(call.operation, function) || !core::is_store_function(function))
    return call.operation;
  return std::string(is_write(function) ? handlers::kWrite : handlers::kRead);
}

// From the text alone, since the groups may not be connected yet.
std::vector<core::Contract::Reference> references_of(const HandlerTexts& texts,
                                                     const core::GroupContext& group,
                                                     bool with_triggers) {
  std::vector<core::Contract::Reference> references;
  const auto add = [&](const std::string& name, const handlers::Invocation& call) {
    const bool publishes = call.operation == handlers::kPublish && !call.arguments.empty();
    references.push_back({.group = call.group,
                          .topic = publishes ? call.arguments[0] : "",
                          .handler = name,
                          .called_handler = called_handler(name, call, group)});
  };
  for (const auto& [name, text] : texts) {
    if (const auto trigger = handlers::parse_trigger(name);
        with_triggers && trigger && !trigger->group.empty())
      references.push_back({.group = trigger->group, .subscribes = true, .topic = trigger->topic});
    handlers::Handler handler;
    handlers::parse_handler(text, handler);
    for (std::size_t i = 0; i < handler.size(); ++i)
      for (const handlers::Action& action : handler[i]) {
        if (!action.is_work()) add(name, action);
        if (action.via == handlers::kOutbox && i > 0 && !references.empty())
          references.back().outbox_of = handler[i - 1].front().group;
        if (action.undo) add(name, *action.undo);
        if (!action.via.empty() && action.via != handlers::kOutbox)
          references.push_back({.group = action.via});
      }
  }
  return references;
}

class GuaranteeRules {
 public:
  GuaranteeRules(const core::GroupContext& group, std::string endpoint, Actions actions)
      : group_(group),
        name_("`" + group.name + "`"),
        endpoint_(std::move(endpoint)),
        actions_(std::move(actions)) {}

  void add_to(core::Offer& offer) const {
    if (endpoint_ == core::kStoreRequests) offer.guarantees.push_back(linearizable());
    for (const auto& guarantee : {durable(), published()})
      if (guarantee) offer.guarantees.push_back(*guarantee);
    offer.guarantees.push_back(available());
  }

 private:
  core::Guarantee verdict(Property property, bool holds, std::string reason) const {
    return {
        .endpoint = endpoint_, .property = property, .holds = holds, .reason = std::move(reason)};
  }
  // What the action's callee says about it.
  std::optional<core::Guarantee> inherit(const PlannedCall& call, Property property) const {
    if (!call.connection)
      return verdict(property, property == Property::available,
                     name_ + " keeps the data in the memory of each node");
    const std::string_view endpoint =
        call.function == Function::call ? call.endpoint : core::kStoreRequests;
    for (const core::Guarantee& guarantee : group_.connections[*call.connection].offer.guarantees)
      if (guarantee.endpoint == endpoint && guarantee.property == property)
        return verdict(property, guarantee.holds, guarantee.reason);
    return std::nullopt;
  }
  // It holds if it does for all the actions that count.
  template <class Counts>
  std::optional<core::Guarantee> weakest(Property property, const Counts& counts) const {
    std::optional<core::Guarantee> result;
    for (const PlannedAction* action : actions_) {
      const auto inherited = counts(*action) ? inherit(action->call, property) : std::nullopt;
      if (!inherited) continue;
      if (!result || (result->holds && !inherited->holds)) result = inherited;
      else if (result->holds && !result->reason.contains(inherited->reason))
        result->reason += "; " + inherited->reason;  // It holds only because all of them do.
    }
    return result;
  }

  core::Guarantee linearizable() const {
    Actions forwards = actions_;
    std::erase_if(forwards, [](const PlannedAction* action) { return !action->call.forwards; });
    for (const PlannedAction* action : forwards) {
      if (action->cache)
        return verdict(Property::linearizable, false,
                       "`" + action->source.via + "` is a cache, which can serve an old value");
      if (action->source.fallback)
        return verdict(Property::linearizable, false, name_ + " falls back to a fixed value");
      if (action->call.connection != forwards[0]->call.connection)
        return verdict(Property::linearizable, false,
                       name_ + " writes to several stores, and not atomically");
    }
    const auto inherited =
        forwards.size() == 2 ? inherit(forwards[0]->call, Property::linearizable) : std::nullopt;
    return inherited.value_or(verdict(Property::linearizable, false,
                                      name_ + " does not simply forward reads and writes"));
  }
  std::optional<core::Guarantee> durable() const {
    return weakest(Property::durable, [](const PlannedAction& action) {
      const Function function = action.call.function;
      return (action.call.forwards || (is_write(function) && function != Function::acquire)) &&
             !action.is_query && !action.source.fallback;
    });
  }
  core::Guarantee available() const {
    const auto is_needed = [](const PlannedAction& action) {
      return !action.source.fallback && !action.uses_outbox();
    };
    const auto inherited = weakest(Property::available, is_needed);
    if (inherited && !inherited->holds) return *inherited;
    return verdict(Property::available, true, name_ + " and all that it needs have spare nodes");
  }
  std::optional<core::Guarantee> published() const {
    std::optional<core::Guarantee> result =
        weakest(Property::published, [](const PlannedAction&) { return true; });
    bool has_written = false;
    for (const PlannedAction* action : actions_) {
      const Function function = action->call.function;
      if (function == Function::send && has_written && (!result || result->holds))
        result = verdict(
            Property::published, action->uses_outbox(),
            name_ + (action->uses_outbox() ? " publishes through an outbox"
                                           : " can fail between the write and the message"));
      has_written = has_written || action->call.forwards ||
                    (core::is_store_function(function) && is_write(function) && !action->is_query);
    }
    return result;
  }

  const core::GroupContext& group_;
  std::string name_, endpoint_;
  Actions actions_;
};

bool only_reads(const Plan& plan, const PlannedCall& call, const core::GroupContext& group) {
  if (call.forwards) return plan.trigger.type == handlers::Trigger::Type::read;
  if (call.function != Function::call) return !is_write(call.function);
  return group.connections[*call.connection].offer.is_read_only(call.endpoint);
}

// A cache that kept the answer of a handler that knows its user would give it to the next one.
bool depends_only_on_key(const PlannedAction& action, const core::GroupContext& group) {
  const std::string text = handlers::format_action(action.source);
  for (const char* placeholder : {"{id}", "{value}", "{user}", "{tenant}"})
    if (text.contains(placeholder)) return false;
  const PlannedCall& call = action.call;
  if (call.function == Function::call)
    return group.connections[*call.connection].offer.is_cacheable(call.endpoint);
  return call.function != Function::find || !action.source.arguments.empty();
}

// Only reads are hedged: by its callers, and by its own connections.
void declare_reads(const Plans& plans, const core::GroupContext& group, core::Contract& contract) {
  std::set<std::optional<std::size_t>> read_connections;
  for (const auto& [name, plan] : plans) {
    bool may_write = false, is_shared = true;
    for (const PlannedAction* action : calls_of({plan.get()})) {
      const bool reads = only_reads(*plan, action->call, group);
      if (reads) read_connections.insert({action->call.connection, action->cache});
      may_write = may_write || !reads || action->undo;
      is_shared = is_shared && depends_only_on_key(*action, group);
    }
    if (may_write || plan->trigger.type != handlers::Trigger::Type::call) continue;
    contract.offer.read_only_endpoints.push_back(name);
    if (is_shared) contract.offer.cacheable_endpoints.push_back(name);
  }
  for (std::size_t i = 0; i < group.connections.size(); ++i)
    if (!read_connections.contains(i))
      contract.ignored_settings.insert(
          {group.connections[i].group,
           {.names = {"hedge"},
            .reason = "only reads are safe to send twice, and no handler reads there"}});
}

core::Weaknesses hazards_of(const Plans& plans) {
  core::Weaknesses hazards;
  for (const auto& [name, plan] : plans)
    for (const PlannedAction* action : calls_of({plan.get()})) {
      if (action->accumulates) hazards.insert(core::Weakness::doubled_effect);
      if (action->rewrites) hazards.insert(core::Weakness::lost_update);
      if (action->precedes_message) hazards.insert(core::Weakness::dual_write);
    }
  return hazards;
}

// A mistake in a handler must not be blamed on its callers, for calling what does not exist.
void offer_unplanned_endpoints(const HandlerTexts& given, const Plans& plans, core::Offer& offer) {
  for (const auto& [name, text] : given) {
    const auto trigger = handlers::parse_trigger(name);
    if (plans.contains(name) || !trigger || trigger->type != handlers::Trigger::Type::call)
      continue;
    offer.operations.insert(Function::call);
    offer.endpoints.push_back(name);
  }
}

// Those of the stores that both handlers forward to.
core::Operations store_operations(const Plan& read, const Plan& write,
                                  const core::GroupContext& group) {
  std::optional<core::Operations> common;
  for (const PlannedAction* action : calls_of({&read, &write})) {
    if (!action->call.forwards) continue;
    const auto& connection = action->call.connection;
    common =
        common.value_or(core::kStoreOperations) &
        (connection ? group.connections[*connection].offer.operations : core::kStoreOperations);
  }
  return common.value_or(core::Operations{Function::get, Function::put});
}

// That of the last store in which the handler reads the request's own key.
storage::InitialData initial_data_of(const Plan& read, const core::GroupContext& group) {
  storage::InitialData data;
  for (const PlannedAction* action : calls_of({&read})) {
    const PlannedCall& call = action->call;
    if (call.connection &&
        (call.forwards || (call.function == Function::get && call.key == "{key}")))
      data = group.connections[*call.connection].offer.initial_data;
  }
  return data;
}

void declare_shards(const core::GroupContext& group, core::Contract& contract) {
  core::Offer& offer = contract.offer;
  offer.shards = group.declared.shards;
  if (offer.shards == 1) return;
  offer.operations.erase(Function::scan);
  // One turn for all shards would send each scattered call to the same nodes.
  offer.connection_defaults += " balance.policy=two_choices";
  for (const core::Connection& connection : group.connections)
    if (connection.subscribes && contract.error.empty())
      contract.error = "`" + connection.source_name() +
                       "` does not know which shard a message belongs to. Let a service without "
                       "shards take the messages, and call this one";
}

}  // namespace

core::Contract ServiceSettings::handlers_contract(const core::GroupContext& group) const {
  Plans plans;
  const PlanError error = make_plans(on, group.connections, plans);
  core::Contract result{.error = error.message, .references = references_of(on, group, true)};
  if (!error.message.empty())
    result.error_setting = std::string(handlers::kSettingPrefix) + error.handler;
  // What it subscribes to by default follows from the topics in use, and must not add to them.
  const HandlerTexts defaults = default_handlers(on, group.connections);
  for (auto& reference : references_of(defaults, group, false))
    result.references.push_back(std::move(reference));
  // `memory` is the node's own, unless it is connected to a group of that name.
  if (std::ranges::count(group.connections, handlers::kMemory, &core::Connection::group) == 0)
    std::erase_if(result.references, [](const core::Contract::Reference& reference) {
      return reference.group == handlers::kMemory;
    });
  for (const auto& [name, text] : defaults) result.default_entries.emplace_back("on." + name, text);

  for (const auto& [name, plan] : plans) {
    if (plan->trigger.type != handlers::Trigger::Type::call) continue;
    result.offer.operations.insert(Function::call);
    result.offer.endpoints.push_back(name);
    GuaranteeRules(group, name, calls_of({plan.get()})).add_to(result.offer);
  }
  offer_unplanned_endpoints(on, plans, result.offer);
  const auto read = plans.find(handlers::kRead), write = plans.find(handlers::kWrite);
  if (read != plans.end() && write != plans.end()) {
    result.offer.operations =
        result.offer.operations | store_operations(*read->second, *write->second, group);
    result.offer.initial_data = initial_data_of(*read->second, group);
    GuaranteeRules(group, std::string(core::kStoreRequests),
                   calls_of({read->second.get(), write->second.get()}))
        .add_to(result.offer);
  } else if (result.error.empty() && (read != plans.end() || write != plans.end())) {
    result.error = "the handlers `read` and `write` serve get and put, so it needs both or neither";
  }
  declare_reads(plans, group, result);
  declare_shards(group, result);
  result.hazards = hazards_of(plans);
  result.memory_store_bytes = MemoryStore::kMaxBytes;
  result.max_built_value = HandlerRun::kMaxValueBytes;
  offer_interchangeable_nodes(result.offer, group);
  if (scaling.minimum(group.nodes) == 1)
    revoke_guarantee(result.offer, Property::available,
                     "`" + group.name + "` may have only one node in service");
  access.add_to_contract(result, group);
  return result;
}

}  // namespace serving
