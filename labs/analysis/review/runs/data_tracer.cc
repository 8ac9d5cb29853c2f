// Follows each kind of request through the handlers, and notes its uses of data.
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/engine/world/groups/groups.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

using core::Function;
using handlers::Placeholder;

struct KeyOperation {
  Function function{};
  std::string key = "{key}", value = "{value}";
  std::optional<std::string> expected{}, required{};
  bool is_summed = false;  // By a later `require`.
};

// `require` is about the sum of all gets before it, so it bounds a key only if there is just one.
void note_requirement(std::vector<KeyOperation>& earlier, const std::string& least) {
  if (std::ranges::count_if(earlier, &KeyOperation::is_summed) == 1)
    std::ranges::find_if(earlier, &KeyOperation::is_summed)->required = least;
}

std::vector<KeyOperation> statements_in(const std::vector<std::string>& words) {
  using transactions::Op;
  std::vector<KeyOperation> operations;
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    transactions::Access access;
    if (!core::parse(words[i], access.does)) continue;
    if (access.does == Op::require) note_requirement(operations, words[i + 1]);
    if (access.is_application_step()) continue;
    KeyOperation& operation = operations.emplace_back(KeyOperation{Function::get, words[++i]});
    operation.is_summed = access.does == Op::get;
    if (access.scans()) operation.function = Function::scan;
    if (access.does == Op::between) operation.key.clear();
    if (i + 1 == words.size()) continue;
    if (access.does == Op::expect) operation.expected = words[++i];
    if (!access.writes()) continue;
    operation.value = words[++i];
    if (!core::parse(words[i - 2], operation.function)) operation.function = Function::add;
  }
  return operations;
}

std::vector<KeyOperation> operations_of(const handlers::Action& action, const world::Group* callee,
                                        Function received) {
  std::vector<std::string> words = action.arguments;
  KeyOperation operation{received};
  if (callee != nullptr && callee->contract.offer.has_endpoint(action.operation)) {
    operation.function = Function::call;
  } else if (action.operation == handlers::kPublish) {
    operation.function = Function::send;
    if (!words.empty()) words.erase(words.begin());
  } else {
    core::parse(action.operation, operation.function);
  }
  if (operation.function == Function::txn) return statements_in(words);
  if (!words.empty()) operation.key = words[0];
  if (operation.function == Function::add && !words.empty()) operation.value = "1";
  if (words.size() > 1) operation.value = words[1];
  if (operation.function == Function::find) operation.key.clear();
  // A range is taken for the keys with the prefix that both its ends share, up to any placeholder or number.
  if (operation.function == Function::scan && words.size() > 1) {
    operation.key.erase(std::ranges::mismatch(operation.key, words[1]).in1, operation.key.end());
    operation.key = operation.key.substr(0, operation.key.find_first_of("{0123456789"));
  }
  return {operation};
}

// Those that a transaction with a condition both reads and writes.
std::vector<std::string> checked_keys(const handlers::Action& action) {
  const auto has = [&](transactions::Op statement) {
    return std::ranges::count(action.arguments, core::name_of(statement)) > 0;
  };
  if (!has(transactions::Op::require) && !has(transactions::Op::expect)) return {};
  std::set<std::string> read;
  std::vector<std::string> keys;
  for (const KeyOperation& operation : statements_in(action.arguments)) {
    if (operation.function == Function::get) read.insert(operation.key);
    else if (read.contains(operation.key)) keys.push_back(operation.key);
  }
  return keys;
}

// Another key that the transaction of this write creates, and that is the same in each attempt. Empty if there is
// none.
std::string mark_key(const std::vector<KeyOperation>& transaction, const KeyOperation& write) {
  for (const KeyOperation& check : transaction)
    for (const KeyOperation& put : transaction)
      if (check.expected == "" && check.key != write.key && put.function == Function::put &&
          put.key == check.key && !mentions(check.key, "{result}") &&
          !mentions(check.key, "{second}") && !mentions(check.key, "{token}"))
        return check.key;
  return "";
}

// The items of a sweep are only the keys that its scan finds.
bool can_hit(const DataUses& uses, const DataUse& write, const DataUse& target) {
  const bool is_swept_elsewhere =
      write.key == "{item}" && write.source && uses[*write.source].searches() &&
      uses[*write.source].has_same_store(target) && !uses[*write.source].meets(target);
  return write.writes() && write.meets(target) && !is_swept_elsewhere;
}

// A sweep cannot tell an old mark from one whose message is about to come again.
bool can_lose_mark(const DataUses& uses, const DataUse& marked) {
  const DataUse mark{.request = marked.request,
                     .service = marked.service,
                     .store = marked.store,
                     .key = marked.mark};
  // A poller that sends a row again does so in a later run, which has another `{id}`.
  const bool is_of_one_run = marked.timing == DataUse::Timing::timer &&
                             mentions(mark.key, "{id}") &&
                             std::ranges::any_of(marked.path, &Hop::is_manifold);
  return is_of_one_run || mentions(mark.key, kIdOfChange) ||
         std::ranges::any_of(uses, [&](const DataUse& use) {
           return can_hit(uses, use, mark) &&
                  (use.function == Function::del ||
                   (use.function == Function::put && may_be_empty(use.value)));
         });
}

bool is_changed_by(const DataUses& uses, const DataUse& write, const DataUse& other) {
  return can_hit(uses, other, write) && other.step != write.step &&
         std::tie(other.function, other.value) != std::tie(write.function, write.value) &&
         std::ranges::none_of(other.path, &Hop::is_undo);
}

class DataTracer {
 public:
  DataTracer(const world::System& system, const ActionCounts& measured,
             Traffic traffic = Traffic::with_timers)
      : system_(system),
        measured_(measured),
        traffic_(traffic),
        graph_(trace_calls(system, traffic)) {}

  DataUses run() {
    for (std::size_t i = 0; i < graph_.visits.size(); ++i) {
      const CallGraph::Visit& visit = graph_.visits[i];
      if (!visit.is_from_users && visit.offered_rate == 0) continue;
      for (const Flow& start : by_operation(first_flow(i))) {
        const Flow end = follow(visit, start);
        if (!visit.is_from_users || end.result != "{result}") continue;
        for (DataUse& read : uses_) read.is_answer |= read.is_returned_with(uses_[*end.source]);
        trace_answer_from(end);
      }
    }
    for (DataUse& use : uses_)
      if (use.is_marked() && can_lose_mark(uses_, use)) use.mark.clear();
    for (DataUse& use : uses_)
      use.is_rewritten = use.writes() && std::ranges::any_of(uses_, [&](const DataUse& other) {
                           return is_changed_by(uses_, use, other);
                         });
    return std::move(uses_);
  }
  bool is_complete() const { return visits_left_ >= 0; }
  const std::vector<NestedLocks>& nested_locks() const { return nested_locks_; }
  const DataUses& locks() const { return locks_; }

 private:
  // A request on its way. Its function, key and value are those that the current group has received.
  struct Flow : DataUse {
    std::string result{};
    std::optional<std::size_t> value_source{};  // The read that the received value comes from.
    std::vector<std::size_t> other_value_sources{};
    DataUses locks{};
    bool is_of_feed = false;   // It has come through a change feed.
    bool is_in_timer = false;  // In its own handler, and not in one that it calls.

    std::string resolve(const std::string& text) const {
      constexpr std::size_t kLongest = 1000;  // Each call could double it.
      handlers::Bindings bindings;
      std::ranges::copy(handlers::kPlaceholders, bindings.begin());
      bindings[static_cast<std::size_t>(Placeholder::key)] = key.substr(0, kLongest);
      bindings[static_cast<std::size_t>(Placeholder::value)] = value.substr(0, kLongest);
      bindings[static_cast<std::size_t>(Placeholder::result)] = result;
      if (is_of_feed) bindings[static_cast<std::size_t>(Placeholder::id)] = kIdOfChange;
      if (locks.empty()) bindings[static_cast<std::size_t>(Placeholder::token)].clear();
      if (!is_in_timer) bindings[static_cast<std::size_t>(Placeholder::tick)].clear();
      // A message does not say who has caused it, and a timer has no user.
      if (timing != Timing::awaited)
        for (const Placeholder sender : {Placeholder::user, Placeholder::tenant})
          bindings[static_cast<std::size_t>(sender)] = "0";
      return handlers::substitute(text, bindings);
    }

    // The message of a change feed has the key's new value, and not what was added to it.
    void become_change(std::size_t write) {
      if (function == Function::add) std::tie(value, counter) = std::pair(kNewNumber, write);
      if (function == Function::del) value.clear();
      function = Function::send;
      is_of_feed = true;
    }

    // Call it before `result` is replaced.
    void note_new_result(bool is_certain) {
      if (is_certain) other_sources.clear();
      else if (result == "{result}") other_sources.insert(other_sources.begin(), *source);
    }

    // The actions of one step all get the result of the step before.
    void take_result_of(const Flow& earlier) {
      std::tie(result, source, other_sources, counter, may_have_fallback) =
          std::tie(earlier.result, earlier.source, earlier.other_sources, earlier.counter,
                   earlier.may_have_fallback);
    }

    // A caller may have passed its own result on, as the key or the value.
    void note_test(const handlers::Action& next) {
      const std::string test =
          next.when + next.unless + (next.compares_result() || next.each ? "{result}" : "");
      const bool is_own = mentions(test, "{result}");
      tested.reset();
      if (mentions(resolve(test), kNewNumber)) tested = counter;
      else if (mentions(resolve(test), "{result}")) tested = is_own ? source : value_source;
      tests_fallback = may_have_fallback && (is_own || tested);
    }
  };

  // Marks each read that the `{result}` of this use may come from, and then those that they depend on.
  void trace_answer_from(const DataUse& use) {
    for (const std::size_t source : use.other_sources) note_part_of_answer(source);
    if (use.source) note_part_of_answer(*use.source);
  }

  void note_part_of_answer(std::size_t index) {
    for (DataUse& read : uses_) {
      if (!read.is_returned_with(uses_[index]) || std::exchange(read.shapes_answer, true)) continue;
      if (read.tested) note_part_of_answer(*read.tested);
      if (mentions(read.key, "{result}")) trace_answer_from(read);
    }
  }

  Flow first_flow(std::size_t request) const {
    const CallGraph::Visit& visit = graph_.visits[request];
    const world::Group& origin = system_.groups[visit.group];
    Flow flow{{.origin = &origin,
               .first_tenant = nodes_of(system_, origin.name).front(),
               .request = request,
               .rate = is_active(origin) ? visit.offered_rate : 0,
               .function = Function::call,
               .key = "{key}",
               .value = "{value}"}};
    if (visit.request == handlers::kRead)
      std::tie(flow.function, flow.value) = std::pair(Function::get, "");
    if (visit.request == handlers::kWrite) flow.function = Function::put;
    if (visit.request == handlers::kPublish) flow.function = Function::send;
    if (visit.is_from_users) return flow;
    flow.timing = DataUse::Timing::timer;
    flow.period = handlers::parse_trigger(visit.request)->period;
    flow.rate = visit.offered_rate * static_cast<double>(origin.count);
    flow.key = visit.request;
    // Its value is the number of its node, just as `{tenant}` is for a user.
    flow.value = origin.count == 1 ? std::to_string(flow.first_tenant) : "{tenant}";
    return flow;
  }

  // The users of a store may also append, count and insert. Their sets have keys that no put replaces.
  static std::vector<Flow> by_operation(const Flow& all) {
    const std::map<Function, double>& shares = all.origin->contract.write_shares;
    if (!core::is_store_function(all.function) || shares.empty()) return {all};
    std::vector<Flow> flows;
    if (all.reads()) flows.push_back(all);
    for (const auto& [function, share] : shares) {
      if (all.reads() && function != Function::insert) continue;
      Flow part = all;
      part.rate *= share;
      if (function == Function::insert) part.key = "set:{key}";
      if (all.reads()) flows.front().rate -= part.rate;
      else part.function = function;
      if (part.function == Function::del) part.value.clear();
      flows.push_back(part);
    }
    return flows;
  }

  // Returns the flow as it is after the last step.
  Flow follow(const CallGraph::Visit& visit, Flow flow) {
    if (--visits_left_ < 0) return flow;
    flow.service = &system_.groups[visit.group];
    flow.step = {flow.service->name, visit.request};
    flow.is_in_timer = flow.timing == DataUse::Timing::timer && flow.path.empty();
    flow.shard_key = flow.action.scatters ? "" : flow.key;
    if (flow.service->kind->descriptor.routes_to_cells) flow.cell_key = flow.key;
    else if (flow.service->cells == 1) flow.cell_key.clear();  // From there, it may reach any cell.
    flow.action = {};
    flow.note_test(flow.action);
    flow.result.clear();
    flow.value_source = flow.source;
    flow.other_value_sources = std::exchange(flow.other_sources, {});
    for (std::size_t step = 0; step < visit.handler.size(); ++step) {
      const Flow at_start = flow;
      for (const handlers::Action& action : visit.handler[step]) {
        ++flow.step.position;
        if (!action.is_work()) take_action(visit, step, action, at_start, flow);
        if (action.undo) take_undo(visit, step, *action.undo, at_start, flow);
      }
    }
    if (visit.handler.empty()) forward(visit, flow);
    return flow;
  }

  void forward(const CallGraph::Visit& visit, Flow& flow) {
    if (flow.service->kind->has_local_store && flow.extends()) flow.extension = uses_.size() - 1;
    const std::size_t change = uses_.size() - 1;
    for (const CallGraph::Call& call : visit.calls) {
      if (flow.reads() && !call.is_awaited) continue;
      Flow own = flow;
      own.store = &system_.groups[graph_.visits[call.visit].group];
      own.rate *= call.share;
      own.path.push_back({.id = ++hops_,
                          .caller = flow.service,
                          .callee = own.store,
                          .request = visit.request,
                          .is_awaited = call.is_awaited,
                          .is_optional = call.share < 1 || call.is_cached || call.action.fallback,
                          .has_fallback = call.action.fallback.has_value()});
      if (flow.service->kind->has_local_store && own.store->contract.offer.is_topic())
        own.become_change(change);
      if (own.reads()) std::tie(flow.result, flow.source) = std::pair("{result}", uses_.size());
      if (own.function != Function::call || !is_users(*own.service)) uses_.push_back(own);
      make_call(call, own, flow);
    }
  }

  void take_action(const CallGraph::Visit& visit, std::size_t step, const handlers::Action& action,
                   const Flow& at_start, Flow& flow, bool is_undo = false) {
    for (const std::string& key : checked_keys(action)) flow.guards.push_back(flow.resolve(key));
    Flow before = flow;
    before.take_result_of(at_start);
    const world::Group* const callee = system_.find(action.group);
    before.path.push_back(
        {.id = ++hops_,
         .caller = flow.service,
         .callee = callee,
         .request = visit.request,
         .step = step,
         .is_of_handler = true,
         .is_awaited = !is_undo && action.via != handlers::kOutbox,
         .is_optional = is_undo || action.each || action.is_conditional() || action.fallback,
         .has_fallback = action.fallback.has_value(),
         .is_manifold = is_undo || action.fans_out(),
         .is_undo = is_undo});
    before.note_test(action);
    const Function received = flow.function == Function::send ? Function::put : flow.function;
    const std::vector<KeyOperation> operations = operations_of(action, callee, received);
    const bool is_blind_transaction =
        action.operation == name_of(Function::txn) &&
        std::ranges::none_of(operations, core::is_lookup, &KeyOperation::function);
    for (const KeyOperation& operation : operations) {
      Flow own = before;
      own.mark = before.resolve(mark_key(operations, operation));
      own.rate *= frequency_of(action, own.step);
      own.is_conditional |= action.is_conditional();
      // A message comes again until its handler gets through.
      if (own.timing == DataUse::Timing::awaited) own.reach *= measured_.reach_of(own.step);
      // What was read earlier may be out of date, even under a lock. A counter gives each number once.
      if (action.is_conditional() && before.result == kNewNumber)
        own.guards.push_back(uses_[*before.counter].key);
      own.checks_own_key = operation.function == Function::create ||
                           operation.function == Function::cas || action.limit ||
                           std::ranges::count(checked_keys(action), operation.key) > 0;
      own.store = callee;
      own.action = action;
      own.function = operation.function;
      own.key = before.resolve(operation.key);
      own.value = before.resolve(operation.value);
      own.expected =
          operation.expected ? std::optional(before.resolve(*operation.expected)) : std::nullopt;
      own.required = operation.required;
      if (mentions(own.value, "{result}") && !action.uses_result() && !action.each)
        std::tie(own.source, own.other_sources) =
            std::tie(before.value_source, before.other_value_sources);
      prefer_own_value(own);
      const bool returns_count = own.function == Function::add && !is_blind_transaction;
      if (own.reads() || returns_count)
        flow.note_new_result(!action.is_conditional() && !own.is_in_transaction() &&
                             own.function != Function::find);
      if (own.reads()) std::tie(flow.result, flow.source) = std::pair("{result}", uses_.size());
      if (returns_count) std::tie(flow.result, flow.counter) = std::pair(kNewNumber, uses_.size());
      if (action.limit) own.guards.push_back(own.key);
      if ((action.limit || own.function == Function::create) && !own.has_new_keys())
        flow.guards.push_back(own.key);
      // Of a timer's nodes, only one gets past this.
      if (own.function == Function::create && mentions(own.key, "{tick}") &&
          own.period > core::Duration{})
        flow.rate = std::min(flow.rate, 1000 / core::to_ms(own.period));
      if (own.function == Function::acquire) take_lock(own, flow);
      else uses_.push_back(own);
      for (const CallGraph::Call& call : visit.calls)
        if (call.step == step && call.action == action) make_call(call, own, flow);
      if (action.fallback || ((own.reads() || returns_count) && !action.is_conditional()))
        flow.may_have_fallback = action.fallback.has_value();
    }
  }

  // Of all that a put may build on, its own old value matters most: it grows, and can be out of date.
  void prefer_own_value(DataUse& write) const {
    if (write.function != Function::put || write.value == "{result}" ||
        !write.action.uses_result() || !mentions(write.value, "{") ||
        (mentions(write.value, "{result}") && write.source && uses_[*write.source].meets(write)))
      return;
    for (std::size_t i = 0; i < write.other_sources.size(); ++i)
      if (uses_[write.other_sources[i]].meets(write)) return write.take_other_source(i);
  }

  // Two locks of one step are granted in either order.
  void take_lock(const DataUse& lock, Flow& flow) {
    for (const DataUse& held : flow.locks) {
      if (!std::ranges::all_of(std::span(lock.path).subspan(lock.shared_hops(held)),
                               &Hop::is_awaited))
        continue;
      nested_locks_.push_back({held, lock});
      if (!held.precedes(lock)) nested_locks_.push_back({lock, held});
    }
    flow.locks.push_back(lock);
    locks_.push_back(lock);
  }

  // It runs as often as a later step has failed. A delete or a count only takes back what was there.
  void take_undo(const CallGraph::Visit& visit, std::size_t step, const handlers::Invocation& undo,
                 const Flow& at_start, Flow flow) {
    ActionId next = flow.step, end = flow.step;
    ++next.position;
    for (const handlers::ParallelActions& actions : visit.handler) end.position += actions.size();
    flow.rate *= measured_.reach_of(next) - measured_.reach_of(end);
    if (traffic_ == Traffic::with_undos ||
        (flow.rate > 0 && undo.operation != name_of(Function::del) &&
         undo.operation != name_of(Function::add)))
      take_action(visit, step, {undo}, at_start, flow, /*is_undo=*/true);
  }

  void make_call(const CallGraph::Call& call, Flow sent, Flow& caller) {
    if (!call.is_awaited && sent.timing == DataUse::Timing::awaited)
      sent.timing = DataUse::Timing::message;
    sent.is_cached |= call.is_cached;
    const std::size_t traced = uses_.size();
    const Flow answer = follow(graph_.visits[call.visit], sent);
    if (!call.is_awaited || (sent.function != Function::call && !sent.reads())) return;
    if (sent.function == Function::call && answer.result == "{result}" && !is_users(*sent.service))
      uses_[traced - 1].returns = answer.source;
    if (!call.action.is_conditional()) caller.guards = answer.guards;
    caller.may_have_fallback |= answer.may_have_fallback;
    if (answer.result.empty()) return;
    if (sent.function == Function::call)
      caller.note_new_result(answer.result == kNewNumber && !uses_[*answer.counter].is_conditional);
    caller.other_sources.insert(caller.other_sources.begin(), answer.other_sources.begin(),
                                answer.other_sources.end());
    std::tie(caller.result, caller.source, caller.counter) =
        std::tie(answer.result, answer.source, answer.counter);
  }

  double frequency_of(const handlers::Action& action, const ActionId& step) const {
    return std::max(measured_.of(step).frequency(), action.is_conditional() ? 0.0 : 1.0);
  }

  const world::System& system_;
  const ActionCounts& measured_;
  const Traffic traffic_;
  const CallGraph graph_;
  std::size_t hops_ = 0;
  int visits_left_ = 2000;  // The paths through a graph can be very many.
  DataUses uses_, locks_;
  std::vector<NestedLocks> nested_locks_;
};

}  // namespace

DataUses trace_data(const world::System& system, const ActionCounts& measured) {
  return DataTracer(system, measured).run();
}

DataUses trace_possible_data(const world::System& system) {
  return DataTracer(system, {}, Traffic::with_undos).run();
}

bool can_trace_all_data(const world::System& system) {
  const ActionCounts none;
  DataTracer tracer(system, none, Traffic::with_undos);
  tracer.run();
  return tracer.is_complete();
}

DataUses trace_locks(const world::System& system) {
  const ActionCounts none;
  DataTracer tracer(system, none);
  tracer.run();
  return tracer.locks();
}

std::vector<NestedLocks> nested_locks(const world::System& system) {
  const ActionCounts none;
  DataTracer tracer(system, none, Traffic::with_undos);
  tracer.run();
  return tracer.nested_locks();
}

}  // namespace review
