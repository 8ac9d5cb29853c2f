#include "labs/analysis/review/runs/inflows.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/engine/world/groups/groups.h"
#include "mechanisms/core/containers/sized_value.h"

namespace review {
namespace {

using handlers::Placeholder;

// What is known of a key or a value.
struct Shape {
  double bytes = 0;
  double variants = 1;  // In a week.
};

// One kind of request on its way through a handler.
struct Flow {
  double rate = 0;
  std::array<Shape, handlers::kPlaceholders.size()> shapes{};

  Shape& operator[](Placeholder placeholder) {
    return shapes[static_cast<std::size_t>(placeholder)];
  }
  Shape shape_of(const std::string& text) const {
    Shape shape{.bytes = static_cast<double>(core::full_size(text))};
    for (std::size_t i = 0; i < shapes.size(); ++i)
      if (text.find(handlers::kPlaceholders[i]) != text.npos)
        shape = {shape.bytes + shapes[i].bytes, shape.variants * shapes[i].variants};
    return shape;
  }
};

bool does(const handlers::Action& action, core::Function function) {
  return action.operation == name_of(function);
}

// A transaction becomes its puts and appends, and a message a put of a new key.
std::vector<handlers::Action> single_writes(handlers::Action action) {
  const std::vector<std::string> words = action.arguments;
  if (action.operation == handlers::kPublish) {
    action.operation = name_of(core::Function::put);
    action.arguments = {"{id}", words.size() > 2 ? words[2] : "{value}"};
  }
  if (!does(action, core::Function::txn)) return {action};
  std::vector<handlers::Action> writes;
  for (std::size_t i = 0; i + 2 < words.size(); ++i) {
    action.operation = words[i];
    action.arguments = {words[i + 1], words[i + 2]};
    if (does(action, core::Function::put) || does(action, core::Function::append))
      writes.push_back(action);
  }
  return writes;
}

// Whether that step of that visit can name the keys of this write. A user's `{key}` is never an ID, and a
// timer has none, while a message can carry any.
bool can_hit(const CallGraph::Visit& visit, const handlers::Action& other,
             const handlers::Action& write) {
  using Type = handlers::Trigger::Type;
  if (other.group != write.group || world::key_stem(other) != world::key_stem(write)) return false;
  const Type trigger = handlers::parse_trigger(visit.request).value_or(handlers::Trigger{}).type;
  if (!world::key_of(other).ends_with("{key}") || trigger == Type::message) return true;
  return trigger != Type::timer && world::key_of(other) == world::key_of(write);
}

// By a delete, by a put over a value that grows, or by counting a quota down.
bool clears(const handlers::Action& other, const handlers::Action& write, bool is_ever_new) {
  constexpr auto put = core::Function::put, add = core::Function::add, del = core::Function::del;
  const bool can_be_reset = !is_ever_new && (write.uses_result() || !does(write, put));
  const bool counts_down =
      does(other, add) && other.arguments.size() > 1 && other.arguments[1].starts_with('-');
  return does(other, del) ||
         (can_be_reset && (counts_down || (does(other, put) && !other.uses_result())));
}

double amount_of(const handlers::Action& action) {
  double amount = 1;
  if (does(action, core::Function::add) && action.arguments.size() > 1)
    core::parse(action.arguments[1], amount);
  return std::abs(amount);
}

class InflowTracer {
 public:
  InflowTracer(const world::System& system, const ActionCounts& measured)
      : system_(system), measured_(measured), graph_(trace_calls(system, /*with_timers=*/true)) {
    for (const world::Group& users : system.groups)
      stored_bytes_ = std::max(stored_bytes_, number_of(users, controls_of(users).value_size));
  }

  // The first pass finds out how often the steps run that read or clear the data.
  Inflows run() {
    for (int pass = 0; pass < 2; ++pass) {
      inflows_.clear();
      known_uses_ = std::exchange(uses_, {});
      visits_left_ = 100'000;
      for (const CallGraph::Visit& visit : graph_.visits)
        if (visit.offered_rate > 0 &&
            (!visit.is_from_users || is_active(system_.groups[visit.group])))
          follow(visit, first_flow(visit));
    }
    return inflows_;
  }

 private:
  struct Use {
    const CallGraph::Visit* visit;
    handlers::Action action;
    double rate;
  };

  Flow first_flow(const CallGraph::Visit& visit) const {
    const world::Group& origin = system_.groups[visit.group];
    const double keys = std::max(1.0, number_of(origin, controls_of(origin).key_count));
    Flow flow{.rate = visit.offered_rate};
    flow[Placeholder::key] = flow[Placeholder::user] = flow[Placeholder::item] = {.variants = keys};
    flow[Placeholder::id] = flow[Placeholder::tick] = {.variants = kCountless};
    flow[Placeholder::second] = {.variants = kWeek};
    flow[Placeholder::value] = {number_of(origin, controls_of(origin).value_size),
                                visit.is_from_users ? kCountless : 1};
    return flow;
  }

  void follow(const CallGraph::Visit& visit, Flow flow) {
    if (--visits_left_ < 0) return;
    if (visit.handler.empty())
      for (const CallGraph::Call& call : visit.calls) pass_on(visit, call, flow);
    std::set<std::string> read;
    ActionId id{system_.groups[visit.group].name, visit.request};
    for (std::size_t step = 0; step < visit.handler.size(); ++step)
      for (const handlers::Action& action : visit.handler[step]) {
        ++id.position;
        Flow own = flow;
        if (measured_.of(id).reached > 0) own.rate *= measured_.of(id).frequency();
        if (action.is_work() || (own.rate == 0 && action.is_conditional())) continue;
        if (action.fans_out() && !action.is_conditional()) own.rate = std::max(own.rate, flow.rate);
        for (const handlers::Action& write : single_writes(action)) {
          uses_.push_back({&visit, write, own.rate});
          add_write(visit, write, own, read.contains(write.group + world::key_of(write)));
        }
        for (const CallGraph::Call& call : visit.calls)
          if (call.step == step && call.action == action) pass_on(visit, call, own);
        if (result_of(action, flow) && !action.uses_result()) read.clear();
        if (does(action, core::Function::get)) read.insert(action.group + world::key_of(action));
        if (const auto result = result_of(action, flow)) flow[Placeholder::result] = *result;
      }
  }

  // A counter gives a new number each time, as for an ID.
  std::optional<Shape> result_of(const handlers::Action& action, Flow flow) const {
    const world::Group* const callee = system_.find(action.group);
    if (does(action, core::Function::add)) return Shape{.variants = kCountless};
    const bool is_call = callee != nullptr && callee->contract.offer.has_endpoint(action.operation);
    if (is_call && !callee->contract.offer.is_read_only(action.operation))
      return Shape{.variants = kCountless};
    if (!is_call && !does(action, core::Function::get)) return std::nullopt;
    return Shape{stored_bytes_, flow[Placeholder::key].variants};
  }

  // How many of these writes are undone each second. A reset, or a sweep, undoes any number.
  double clearing_rate(const handlers::Action& write, bool is_ever_new) const {
    double rate = 0;
    for (const auto& [visit, other, own] : known_uses_) {
      if (!can_hit(*visit, other, write) || !clears(other, write, is_ever_new)) continue;
      if (other.each || (!is_ever_new && !does(other, core::Function::add))) return kCountless;
      rate += own * amount_of(other) / std::max(1.0, amount_of(write));
    }
    return rate;
  }

  double reading_rate(const handlers::Action& write) const {
    double rate = 0;
    for (const auto& [visit, other, own] : known_uses_)
      if (does(other, core::Function::get) && can_hit(*visit, other, write)) rate += own;
    return rate;
  }

  void pass_on(const CallGraph::Visit& visit, const CallGraph::Call& call, const Flow& flow) {
    const CallGraph::Visit& callee = graph_.visits[call.visit];
    const std::vector<std::string>& words = call.action.arguments;
    const std::size_t first = call.action.operation == handlers::kPublish ? 1 : 0;
    Flow next = flow;
    next.rate *= call.share;
    if (words.size() > first) next[Placeholder::key] = flow.shape_of(words[first]);
    if (words.size() > first + 1) next[Placeholder::value] = flow.shape_of(words[first + 1]);
    const bool is_message = callee.request == handlers::kPublish;
    if ((is_message || callee.request == handlers::kWrite) &&
        (visit.handler.empty() || call.action.operation == handlers::kForward))
      inflows_.push_back({.writer = &system_.groups[visit.group],
                          .store = system_.groups[callee.group].name,
                          .rate = next.rate,
                          .bytes = next[Placeholder::value].bytes,
                          .keys = is_message ? kCountless : next[Placeholder::key].variants});
    follow(callee, next);
  }

  // `has_read`: the handler has read that key before.
  void add_write(const CallGraph::Visit& visit, const handlers::Action& action, Flow flow,
                 bool has_read) {
    using enum core::Function;
    constexpr core::Operations kStoring{put, create, append, insert, add};
    constexpr double kLargestValue = 100e6;  // No store hands out much more for one key in time.
    const world::Group* const store = system_.find(action.group);
    const Shape key = flow.shape_of(world::key_of(action));
    const double cleared = clearing_rate(action, key.variants >= kWeek);
    core::Function function{};
    if (!core::parse(action.operation, function) || !kStoring.contains(function) ||
        cleared > 0.95 * flow.rate ||
        (store != nullptr && store->contract.offer.has_endpoint(action.operation)))
      return;
    const std::string text = action.arguments.size() > 1 ? action.arguments[1]
                             : function == add           ? "1"
                                                         : "{value}";
    const bool rebuilds = has_read && function == put && action.uses_result() && text != "{result}";
    if (rebuilds) flow[Placeholder::result] = {};
    const Shape value = flow.shape_of(text);
    Inflow inflow{.writer = &system_.groups[visit.group],
                  .store = action.group,
                  .stem = world::key_stem(action),
                  .rate = flow.rate - cleared,
                  .bytes = key.bytes + value.bytes,
                  .keys = key.variants,
                  .extends = rebuilds || function == append ||
                             (function == insert && value.variants >= kWeek),
                  .read_rate = reading_rate(action)};
    if (inflow.extends)
      inflow.max_value =
          rebuilds ? static_cast<double>(inflow.writer->contract.max_built_value) : kLargestValue;
    if (action.limit && key.variants < kWeek && (store == nullptr || !is_cache(*store)))
      inflow.quota = static_cast<double>(*action.limit) / amount_of(action);
    inflows_.push_back(std::move(inflow));
  }

  const world::System& system_;
  const ActionCounts& measured_;
  const CallGraph graph_;
  double stored_bytes_ = 0;             // Of a value that a read finds.
  int visits_left_ = 0;                 // The paths through a graph can be very many.
  std::vector<Use> uses_, known_uses_;  // In this pass and the last.
  Inflows inflows_;
};

}  // namespace

Inflows inflows_of(const world::System& system, const ActionCounts& measured) {
  return InflowTracer(system, measured).run();
}

}  // namespace review
