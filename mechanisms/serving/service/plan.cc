#include "mechanisms/serving/service/plan.h"

#include <algorithm>

#include "mechanisms/interfaces/store/access.h"
#include "mechanisms/interfaces/store/transaction.h"
#include "mechanisms/serving/routing.h"

namespace serving {
namespace {

using TriggerType = handlers::Trigger::Type;

std::string in_ticks(std::string_view name) { return "`" + std::string(name) + "`"; }

// Each method returns what is wrong, or an empty string.
class Planner {
 public:
  Planner(std::span<const core::Connection> connections, Plan& plan)
      : connections_(connections), plan_(plan) {}

  std::string add_steps(const handlers::Handler& handler) {
    if (std::string error = check_trigger(); !error.empty()) return error;
    for (const handlers::ParallelActions& actions : handler) {
      plan_.steps.emplace_back();
      for (const handlers::Action& action : actions)
        if (const std::string error = add_action(action); !error.empty())
          return in_ticks(handlers::format_action(action)) + ": " + error;
    }
    return "";
  }

 private:
  std::optional<std::size_t> find_connection(const std::string& group) const {
    const auto found = std::ranges::find(connections_, group, &core::Connection::group);
    return found == connections_.end() ? std::nullopt
                                       : std::optional<std::size_t>(found - connections_.begin());
  }
  const core::Offer& offer_of(const PlannedCall& call) const {
    return call.connection ? connections_[*call.connection].offer : memory_;
  }

  std::string check_trigger() const {
    if (plan_.trigger.type != TriggerType::message) return "";
    for (const core::Connection& connection : connections_) {
      if (!connection.subscribes || connection.source_name() != plan_.trigger.group) continue;
      if (connection.offer.feed_of.empty() || plan_.trigger.topic == core::kChangesTopic) return "";
      return "a store has only the topic " + in_ticks(core::kChangesTopic);
    }
    return in_ticks(plan_.trigger.group) +
           " is not a log, a queue or a topic broker with a line to this service, nor a store with "
           "one";
  }

  std::string add_action(const handlers::Action& source) {
    PlannedAction action{.source = source};
    if (source.is_work()) {
      action.time = source.work_time();
      plan_.working_steps = plan_.steps.size();
    } else {
      std::string error = plan_call(source, action.call);
      if (error.empty() && source.undo) error = plan_undo(*source.undo, action.undo.emplace());
      if (error.empty()) error = action.uses_outbox() ? check_outbox(action) : plan_cache(action);
      if (error.empty() && source.fenced) error = check_fence(action);
      if (error.empty() && source.scatters) error = plan_scatter(action);
      if (error.empty()) error = check_options(action);
      if (!error.empty()) return error;
    }
    if (source.merge) action.merge = *source.merge;
    for (std::size_t i = 0; i + 1 < plan_.steps.size(); ++i)
      for (PlannedAction& earlier : plan_.steps[i])
        if (!earlier.source.is_work() && earlier.call.function == Function::get)
          note_use_of_read(earlier, action, i + 2 == plan_.steps.size());
    action.number = ++action_count_;
    action.is_query =
        (action.call.function == Function::txn || action.call.function == Function::statements) &&
        !is_update(action);
    action.is_blind = only_writes(action.call);
    if (action.call.connection) note_hazards(action);
    plan_.steps.back().push_back(std::move(action));
    return "";
  }

  // Adding 0 is how a handler reads a counter.
  bool reads_key(const PlannedCall& call) const {
    if (call.function == Function::call) return offer_of(call).is_read_only(call.endpoint);
    return !call.forwards && (call.function == Function::get ||
                              (call.function == Function::add && call.value == "0"));
  }

  static bool accumulates(const PlannedCall& call) {
    if (call.function != Function::statements)
      return call.function == Function::add || call.function == Function::append;
    return std::ranges::any_of(example_statements(call), [](const transactions::Access& access) {
      return access.writes() && access.does != transactions::Op::put;
    });
  }

  // Whether no read between that step and the current one has replaced its result.
  bool result_survives(std::size_t step) const {
    for (std::size_t i = step + 1; i + 1 < plan_.steps.size(); ++i)
      for (const PlannedAction& action : plan_.steps[i])
        if (!action.source.is_work() && action.call.function == Function::get &&
            !action.source.uses_result())
          return false;
    return true;
  }

  // A rate limiter may count a request twice. A message is delivered again until its handler has
  // done all its steps, so only other handlers can stop between a row and its message for good.
  void note_hazards(PlannedAction& action) {
    constexpr core::Operations kUnconditional{Function::put, Function::add, Function::call};
    const PlannedCall& call = action.call;
    if (reads_key(call)) return;
    action.accumulates = accumulates(call) && !action.source.limit;
    const bool is_bare_message = call.function == Function::send && !action.uses_outbox() &&
                                 !action.source.each && !action.source.is_conditional() &&
                                 plan_.trigger.type != TriggerType::message;
    for (std::size_t i = 0; i + 1 < plan_.steps.size(); ++i)
      for (PlannedAction& earlier : plan_.steps[i]) {
        if (!earlier.call.connection) continue;
        if (is_bare_message && is_update(earlier) && !earlier.source.limit &&
            !offer_of(earlier.call).is_side_cache)
          earlier.precedes_message = true;
        if (earlier.call.connection == call.connection && earlier.call.key == call.key &&
            reads_key(earlier.call) && kUnconditional.contains(call.function) &&
            action.source.uses_result() && result_survives(i))
          earlier.is_basis = action.rewrites = true;
      }
  }

  // A result that is compared with a number is a number, and `{result}+{value}` extends a list.
  static void note_use_of_read(PlannedAction& read, PlannedAction& use, bool is_next_step) {
    constexpr std::string_view kResult = "{result}", kSeparators = "+,;|/: ";
    if (!read.source.merge && is_next_step && use.source.compares_result())
      read.merge.rule = handlers::Merge::Rule::max;
    const std::size_t at = use.call.value.find(kResult);
    if (use.call.function != Function::put || at == std::string::npos ||
        use.call.connection != read.call.connection || use.call.key != read.call.key)
      return;
    use.call.modifies_read = true;
    const char next = use.call.value[at + kResult.size()];
    if (!read.source.merge && kSeparators.find(next) != kSeparators.npos)
      read.merge = {.separator = next};
  }

  std::string plan_call(const handlers::Invocation& source, PlannedCall& call) const {
    call.connection = find_connection(source.group);
    if (call.connection ? !connections_[*call.connection].calls : source.group != handlers::kMemory)
      return "it is not connected to a group " + in_ticks(source.group);
    if (std::string error = choose_function(source, call); !error.empty()) return error;
    std::span<const std::string> arguments(source.arguments);
    if (call.function == Function::txn) return plan_transaction(arguments, call);
    if (call.function == Function::find) {
      call.key.clear();
      if (!arguments.empty()) call.value = arguments[0];
      return arguments.size() > 1 ? "`find` takes one value" : "";
    }
    if (call.function == Function::send) {
      if (arguments.empty() || !handlers::parse_trigger(source.group + "." + arguments[0]) ||
          arguments[0].contains('.'))
        return "`publish` needs the name of a topic, in letters and digits";
      call.endpoint = arguments[0];
      arguments = arguments.subspan(1);
    }
    const bool has_value = call.function != Function::get && call.function != Function::del &&
                           call.function != Function::acquire;
    if (call.forwards && !arguments.empty()) return "`forward` takes no key and no value";
    if (arguments.size() > (has_value ? 2u : 1u))
      return in_ticks(source.operation) + " takes a key" + (has_value ? " and a value" : "") +
             ", and nothing more; put quotes around words that belong together";
    if (call.function == Function::add && arguments.size() == 1) call.value = "1";
    if (!arguments.empty()) call.key = arguments[0];
    if (arguments.size() > 1) call.value = arguments[1];
    else if (call.function == Function::scan) call.value = call.key + '\xff';
    return "";
  }

  std::string choose_function(const handlers::Invocation& source, PlannedCall& call) const {
    const core::Offer& offer = offer_of(call);
    const std::string& operation = source.operation;
    if (offer.has_endpoint(operation)) {
      call.function = Function::call;
      call.endpoint = operation;
      return "";
    }
    if (operation == handlers::kForward) {
      call.forwards = true;
      if (plan_.trigger.type == TriggerType::call || plan_.trigger.type == TriggerType::timer)
        return "only the handlers `read` and `write`, and those of messages, have a get or put to "
               "forward";
      return offer.is_store() ? "" : in_ticks(source.group) + " has no get and put";
    }
    const auto find_function = [&] {
      if (operation == handlers::kPublish) call.function = Function::send;
      return operation == handlers::kPublish ||
             (core::parse(operation, call.function) && kNamedOperations.contains(call.function));
    };
    if (find_function() && named_operations(offer).contains(call.function)) return "";
    if (call.function == Function::scan && !offer.why_no_scans.empty())
      return in_ticks(source.group) + " cannot scan: " + offer.why_no_scans;
    return in_ticks(source.group) + " has no " + in_ticks(operation) + "; it has " +
           list_operations(offer);
  }

  // A handler writes statements as a `txn`.
  static core::Operations named_operations(const core::Offer& offer) {
    core::Operations operations = offer.operations;
    if (operations.contains(Function::statements)) operations.insert(Function::txn);
    return operations;
  }

  static std::string list_operations(const core::Offer& offer) {
    std::string list = (named_operations(offer) & kNamedOperations).to_text();
    const auto add = [&](std::string_view name) {
      list.append(list.empty() ? "" : ", ").append(name);
    };
    if (offer.is_topic()) add(handlers::kPublish);
    for (const std::string& endpoint : offer.endpoints) add(endpoint);
    return list.empty() ? "nothing to call" : list;
  }

  // Gets and puts work on more stores, and through caches, so statements come second.
  std::string plan_transaction(std::span<const std::string> arguments, PlannedCall& call) const {
    call.value.clear();
    for (const std::string& argument : arguments)
      call.value += (call.value.empty() ? "" : " ") + clients::quote_word(argument);
    const core::Operations offered = offer_of(call).operations;
    const auto accesses = clients::parse_accesses(call.value);
    if (!accesses.empty() && offered.contains(Function::txn)) {
      call.key = accesses[0].key;
      return "";
    }
    if (!offered.contains(Function::statements))
      return "a transaction is a list of `get KEY`, `put KEY VALUE` and `expect KEY VALUE`";
    call.function = Function::statements;
    return example_statements(call).empty()
               ? "a transaction is a list of statements, such as `get a1 add a1 -5 put k v`"
               : "";
  }

  std::string plan_undo(const handlers::Invocation& source, PlannedCall& undo) const {
    if (std::string error = plan_call(source, undo); !error.empty()) return error;
    const bool changes = undo.connection && !undo.forwards && is_write(undo.function) &&
                         undo.function != Function::acquire;
    return changes ? "" : "`undo` takes a write, a call or a message to another group";
  }

  std::string plan_cache(PlannedAction& action) const {
    const std::string& name = action.source.via;
    if (name.empty()) return "";
    action.cache = find_connection(name);
    if (!action.cache || !connections_[*action.cache].offer.is_side_cache)
      return in_ticks(name) +
             " is not a connected cache that its callers fill; one with a store behind it is "
             "called like that store";
    if (action.call.function == Function::call) {
      const core::Offer& service = offer_of(action.call);
      if (service.is_read_only(action.call.endpoint) && !service.is_cacheable(action.call.endpoint))
        return "its answer depends on more than the key, or on a token, so a cache would give it "
               "to the wrong caller";
      return service.cacheable_endpoints.empty()
                 ? in_ticks(action.source.group) + " has no endpoint whose answers a cache may keep"
                 : "";
    }
    const bool has_key = action.call.forwards || core::is_store_function(action.call.function);
    return action.call.connection && has_key
               ? ""
               : "only the reads and writes of a store or a service can go through a cache";
  }

  std::string plan_scatter(PlannedAction& action) const {
    if (action.call.function != Function::call || action.call.forwards)
      return "only a call of an endpoint can scatter. To ask all shards of a store, `scan` it";
    if (action.source.each || action.cache || action.undo)
      return "a call that scatters cannot have `each`, `via` or `undo`";
    action.shards = static_cast<std::uint32_t>(offer_of(action.call).shards);
    return action.shards > 1
               ? ""
               : in_ticks(action.source.group) +
                     " has no shards to scatter over. Call the service that has them directly";
  }

  std::string check_outbox(const PlannedAction& action) const {
    if (action.call.function != Function::send) return "only `publish` can go through the outbox";
    if (action.source.each)
      return "the outbox ties one message to an update, so it cannot have `each`";
    const std::string need = "the outbox commits a message with an update, so ";
    const std::size_t steps = plan_.steps.size();
    if (steps < 2 || plan_.steps[steps - 2].size() != 1 || !is_update(plan_.steps[steps - 2][0]))
      return need + "the step before must be a single update of a store";
    const PlannedAction& write = plan_.steps[steps - 2][0];
    const core::Offer& store = offer_of(write.call);
    const std::string name = in_ticks(write.source.group);
    if (write.source.each)
      return need + in_ticks(handlers::format_action(write.source)) + " cannot have `each`";
    if (action.source.uses_result() && write.call.function != Function::put &&
        write.call.function != Function::del && write.call.function != Function::create)
      return need +
             "the message cannot depend on that update's result. Subscribe to the changes of " +
             name + " instead";
    if (!write.call.connection) return need + "that must be in a store. A crash empties `memory`";
    if (!store.has_local_store)
      return need + "that must go to the store itself, and " + name +
             " only stands in front of one";
    if (!store.why_no_outbox.empty())
      return name + " has no outbox: " + store.why_no_outbox + ". Subscribe to its changes instead";
    if (std::ranges::count(store.outbox_brokers, action.source.group) == 0)
      return "no relay leads from " + name + " to " + in_ticks(action.source.group) +
             ". Use the outbox before the run starts, and one comes along";
    return "";
  }

  bool is_update(const PlannedAction& action) const {
    const PlannedCall& call = action.call;
    if (action.source.is_work()) return false;
    if (call.forwards) return plan_.trigger.type != TriggerType::read;
    if (call.function == Function::txn)
      return !clients::keys_of(clients::parse_accesses(call.value), true).empty();
    if (call.function == Function::statements)
      return std::ranges::any_of(example_statements(call), &transactions::Access::writes);
    return core::is_store_function(call.function) && is_write(call.function);
  }

  static bool only_writes(const PlannedCall& call) {
    if (call.function == Function::txn)
      return std::ranges::all_of(clients::parse_accesses(call.value), &clients::Access::writes);
    return call.function == Function::statements &&
           std::ranges::none_of(example_statements(call), [](const transactions::Access& access) {
             return access.reads() || access.scans();
           });
  }

  static std::vector<transactions::Access> example_statements(const PlannedCall& call) {
    handlers::Bindings examples;
    examples.fill("1");
    return transactions::parse_accesses(handlers::substitute(call.value, examples));
  }

  static std::string check_options(const PlannedAction& action) {
    if (action.source.merge && (action.call.function != Function::get || action.call.forwards))
      return "only `get` finds siblings, so only it can merge them";
    if (action.source.limit && action.call.function != Function::add)
      return "only `add` counts, so only it can have a limit";
    // Guarantees are derived from these, so they must not be skipped.
    if (action.source.is_conditional() &&
        (action.call.forwards || action.uses_outbox() || action.call.function == Function::acquire))
      return "`forward`, `acquire` and the outbox always run";
    return "";
  }

  std::string check_fence(const PlannedAction& action) const {
    if (action.call.function != Function::put || !action.call.connection || action.cache)
      return "only a put to a store can be fenced";
    if (!offer_of(action.call).operations.contains(Function::cas))
      return "fencing needs cas, which " + in_ticks(action.source.group) + " does not have";
    for (std::size_t i = 0; i + 1 < plan_.steps.size(); ++i)
      for (const PlannedAction& earlier : plan_.steps[i])
        if (earlier.call.function == Function::acquire) return "";
    return "a fenced put needs a token, so an earlier step must acquire a lock";
  }

  // Those that a handler calls by their own names.
  static constexpr core::Operations kNamedOperations{
      Function::get,    Function::put,  Function::del,    Function::append,
      Function::create, Function::add,  Function::insert, Function::txn,
      Function::find,   Function::scan, Function::acquire};

  const core::Offer memory_{.operations = core::kStoreOperations};
  std::span<const core::Connection> connections_;
  Plan& plan_;
  std::uint32_t action_count_ = 0;
};

std::string add_plan(const std::string& name, const std::string& text,
                     std::span<const core::Connection> connections, Plans& plans) {
  const auto trigger = handlers::parse_trigger(name);
  if (!trigger)
    return "name an endpoint (`checkout`), a topic (`events.placed`) or a period of up to a day "
           "(`every-5s`)";
  handlers::Handler handler;
  Plan plan{.trigger = *trigger};
  std::string error = handlers::parse_handler(text, handler);
  if (error.empty()) error = Planner(connections, plan).add_steps(handler);
  if (error.empty()) plans[name] = std::make_shared<const Plan>(std::move(plan));
  return error;
}

}  // namespace

PlanError make_plans(const HandlerTexts& given, std::span<const core::Connection> connections,
                     Plans& plans) {
  plans.clear();
  HandlerTexts texts = default_handlers(given, connections);
  texts.insert(given.begin(), given.end());
  PlanError first_error;
  for (const auto& [name, text] : texts)
    if (const std::string error = add_plan(name, text, connections, plans);
        first_error.message.empty() && !error.empty())
      first_error = {.handler = name, .message = "on " + in_ticks(name) + ": " + error};
  return first_error;
}

}  // namespace serving
