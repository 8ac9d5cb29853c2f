#include "labs/analysis/advice/duties.h"

#include <set>

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace advice {
namespace {

using review::CallGraph;

constexpr std::string_view kKey = "{key}";

// What a request is sure to do, at one group and behind it.
struct RequestEffects {
  using Rows = std::set<std::pair<std::string, std::string>>;  // A store, and a pattern of keys.
  Rows written{}, read{};
  std::set<std::string> reached{};
  bool fans_out = false;
  core::Duration work{};
};

// Empty if it does not depend on the request's key.
std::string key_pattern(const handlers::Action& action) {
  const auto& words = action.arguments;
  const auto key =
      words.begin() + (action.operation == handlers::kPublish && !words.empty() ? 1 : 0);
  if (key == words.end()) return std::string(kKey);
  const bool is_transaction = action.operation == name_of(core::Function::txn) && words.size() > 1;
  std::string pattern = is_transaction ? key[1] : key[0];
  if (action.each) pattern = strings::replace_all(pattern, "{item}", kKey);
  return pattern.find(kKey) == pattern.npos ? "" : pattern;
}

bool discards_value(const handlers::Action& action) {
  if (action.operation == name_of(core::Function::del)) return true;
  return action.operation == name_of(core::Function::put) && action.arguments.size() > 1 &&
         !action.arguments[1].contains('{');
}

// A condition that holds only once for a key ends the handler early, and successfully.
bool may_end_handler(const handlers::Action& action) {
  return (action.operation == name_of(core::Function::create) ||
          action.operation == name_of(core::Function::txn)) &&
         handlers::format_action(action).find("{id}") == std::string::npos;
}

void add_effects(RequestEffects& effects, const CallGraph::Call& call,
                 const RequestEffects& callee) {
  const std::string key = key_pattern(call.action);
  const auto add_rows = [&](RequestEffects::Rows& rows, const RequestEffects::Rows& more) {
    for (const auto& [store, pattern] : more)
      rows.emplace(store, strings::replace_all(pattern, kKey, key));
  };
  if (!key.empty() && call.is_awaited) add_rows(effects.read, callee.read);
  if (!key.empty() && !discards_value(call.action)) add_rows(effects.written, callee.written);
  effects.reached.insert(callee.reached.begin(), callee.reached.end());
  effects.fans_out = effects.fans_out || callee.fans_out || call.action.each;
  effects.work += std::chrono::round<core::Duration>(callee.work * call.share);
}

class DutyChecker {
 public:
  DutyChecker(const Exercise& exercise, const world::System& system)
      : exercise_(exercise), system_(system), graph_(review::trace_calls(system)) {}

  // What the request should do and does not; empty if it does.
  std::string check(std::string_view request, const std::string& duty) const;

 private:
  RequestEffects effects_of(std::string_view request) const;
  RequestEffects own_effects(const CallGraph::Visit& visit) const;
  bool is_certain(const CallGraph::Visit& visit, const CallGraph::Call& call) const;

  const Exercise& exercise_;
  const world::System& system_;
  CallGraph graph_;
};

bool DutyChecker::is_certain(const CallGraph::Visit& visit, const CallGraph::Call& call) const {
  if (call.action.fallback || call.action.is_conditional()) return false;
  for (std::size_t step = 0; step < call.step; ++step)
    if (std::ranges::any_of(visit.handler[step], may_end_handler)) return false;
  if (!call.action.each) return true;
  // Any other list may be empty.
  return call.step > 0 &&
         std::ranges::count(exercise_.given, visit.handler[call.step - 1].back().group) > 0;
}

RequestEffects DutyChecker::own_effects(const CallGraph::Visit& visit) const {
  const world::Group& group = system_.groups[visit.group];
  RequestEffects effects{.reached = {group.name}};
  if (group.contract.offer.is_store() && !group.kind->calls_interfaces())
    (visit.request == handlers::kRead ? effects.read : effects.written).emplace(group.name, kKey);
  if (!visit.handler.empty()) effects.work = world::service_time(group);
  for (const handlers::ParallelActions& step : visit.handler) {
    core::Duration longest{};  // They share one worker.
    for (const handlers::Action& action : step)
      if (action.needs_core() && !action.is_conditional() && !action.each)
        longest = std::max(longest, action.work_time().mean());
    effects.work += longest;
    if (std::ranges::any_of(step, may_end_handler)) break;
  }
  return effects;
}

RequestEffects DutyChecker::effects_of(std::string_view request) const {
  const auto duties = exercise_.duties.find(std::string(request));
  const bool may_be_cached =
      duties == exercise_.duties.end() || std::ranges::count(duties->second, "store") == 0;
  std::vector<RequestEffects> by_visit;
  for (const CallGraph::Visit& visit : graph_.visits) {
    RequestEffects effects = own_effects(visit);
    for (const CallGraph::Call& call : visit.calls)
      if (is_certain(visit, call) && (may_be_cached || !call.is_cached))
        add_effects(effects, call, by_visit[call.visit]);
    if (visit.is_from_users && visit.request == request) return effects;
    by_visit.push_back(std::move(effects));
  }
  return {};
}

std::string DutyChecker::check(std::string_view request, const std::string& duty) const {
  const RequestEffects effects = effects_of(request);
  const std::vector<std::string> words = core::split_words(duty);
  const std::string &verb = words.front(), &object = words.back();
  if (verb == "store")
    return effects.written.empty() ? "write its value to a store, under a key with {key} in it"
                                   : "";
  if (verb == "reach") return effects.reached.contains(object) ? "" : "reach `" + object + "`";
  if (verb == "fan-out")
    return effects.fans_out ? "" : "get the list, and in its next step use `each` item";
  if (verb == "return") {
    const bool finds =
        std::ranges::find_first_of(effects.read, effects_of(object).written) != effects.read.end();
    return finds ? "" : "read the key that `" + object + "` writes, from the same store";
  }
  core::Duration work{};
  CHECK(verb == "work" && core::parse(object, work));
  return effects.work >= work ? "" : "get " + object + " of work in a service";
}

}  // namespace

std::string neglected_duty(const Exercise& exercise, const world::System& system) {
  const DutyChecker checker(exercise, system);
  for (const auto& [requests, duties] : exercise.duties)
    for (const std::string& duty : duties) {
      std::string missing;
      for (const std::string_view request : strings::split(requests, '|')) {
        missing = checker.check(request, duty);
        if (missing.empty()) break;
      }
      if (!missing.empty())
        return "Each `" + strings::replace_all(requests, "|", "` or each `") + "` must " + missing +
               ". A step that can be skipped does not count.";
    }
  return "";
}

}  // namespace advice
