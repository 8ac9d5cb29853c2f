#include "labs/engine/outcome/holdup.h"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <set>

#include "labs/text/format.h"

namespace outcome {
namespace {

// Such calls time out sooner than their callee usually answers, or have no time at all.
bool begin_too_late(const Connection& calls) {
  return calls.failure_ms == 0 || calls.mean_failure_ms() < calls.mean_answer_ms().value_or(0);
}

// Null if that group makes no other calls.
const Connection* longest_calls_of(const Outcome& outcome, const std::string& caller,
                                   const Connection* except = nullptr) {
  const Connection* longest = nullptr;
  for (const Connection& calls : outcome.connections)
    if (calls.caller == caller && &calls != except &&
        (longest == nullptr || calls.waited_ms() > longest->waited_ms()))
      longest = &calls;
  return longest;
}

// Null if that group has none.
const NodeLoad* overloaded_node(const Outcome& outcome, const std::string& group) {
  const auto found = std::ranges::find_if(outcome.nodes, [&](const NodeLoad& node) {
    return node.group == group && node.is_overloaded();
  });
  return found == outcome.nodes.end() ? nullptr : &*found;
}

}  // namespace

std::vector<const Connection*> failing_path(const Outcome& outcome, std::string group) {
  std::vector<const Connection*> path;
  for (std::set<std::string> visited; visited.insert(group).second;) {
    const Connection* worst = nullptr;
    for (const Connection& connection : outcome.connections) {
      if (connection.caller != group || health_of(connection.failed_share()) == Health::normal)
        continue;
      if (worst == nullptr || connection.failed_share() > worst->failed_share())
        worst = &connection;
    }
    if (worst == nullptr) break;
    path.push_back(worst);
    group = worst->callee;
  }
  return path;
}

std::string most_failing_users(const Outcome& outcome) {
  const auto worst = std::ranges::max_element(
      outcome.user_groups, {}, [](const Endpoint& users) { return users.requests.failed; });
  return worst == outcome.user_groups.end() ? "" : worst->name;
}

bool blames(const std::string& reason, const std::string& group) {
  return reason.contains('`' + group + '`');
}

bool Holdup::has_slow_callee() const {
  constexpr double kNoticeableMs = 20;
  return place == Place::earlier_call ||
         (place == Place::queue && resource != core::Resource::network &&
          slow->mean_answer_ms() >= kNoticeableMs);
}

std::string Holdup::reason() const {
  const std::string caller = '`' + slow->caller + '`', callee = '`' + slow->callee + '`';
  if (place != Place::queue)
    return "calls from " + caller + " to " + callee +
           (place == Place::pool ? " wait for " + slow->awaited : " use up the time");
  if (resource == core::Resource::network) return "the network of " + caller + " is overloaded";
  if (!has_slow_callee()) return caller + " is overloaded";
  return caller + " is overloaded, and its calls to " + callee + " take " +
         strings::format_duration(std::chrono::milliseconds(std::lround(*slow->mean_answer_ms())));
}

std::optional<Holdup> find_holdup(const Outcome& outcome, const Requests& requests) {
  // A request counts when it is made, and a call when it ends. So calls may fail in a stretch whose requests do not.
  if (requests.offered() == 0 || (requests.failed > 0 && 2 * requests.unknown <= requests.failed))
    return std::nullopt;
  const std::vector<const Connection*> path = failing_path(outcome, most_failing_users(outcome));
  if (path.empty()) return std::nullopt;
  const Connection& last = *path.back();
  if (last.is_breaker_open || overloaded_node(outcome, last.callee) != nullptr) return std::nullopt;
  using enum Holdup::Place;
  if (last.mean_answer_ms() && last.held_ms > last.waited_ms() / 2)
    return Holdup{pool, &last, &last};
  // Calls that must pass a full network card take long, wherever they go.
  if (const NodeLoad* const caller = overloaded_node(outcome, last.caller);
      caller != nullptr && caller->fullest == core::Resource::network && path.size() > 1)
    return Holdup{queue, &last, &last, caller->fullest};
  if (!begin_too_late(last)) return std::nullopt;
  const Connection& first = *path.front();
  if (const Connection* const other = longest_calls_of(outcome, last.caller, &last);
      other != nullptr && other->waited_ms() > first.failure_ms / 2)
    return Holdup{earlier_call, &last, other};
  for (const Connection* const calls : std::views::reverse(path))
    if (const NodeLoad* const caller = overloaded_node(outcome, calls->caller);
        caller != nullptr && calls != &first)
      return Holdup{queue, &last, longest_calls_of(outcome, calls->caller), caller->fullest};
  return std::nullopt;
}

void correct_reasons(Outcome& outcome) {
  const auto correct = [&](Requests& requests) {
    if (const std::optional<Holdup> holdup = find_holdup(outcome, requests);
        holdup && blames(requests.reason, holdup->failing->callee))
      requests.reason = holdup->reason();
  };
  correct(outcome.all);
  for (Endpoint& endpoint : outcome.endpoints) correct(endpoint.requests);
  for (Endpoint& users : outcome.user_groups) correct(users.requests);
  for (SharedEndpoint& endpoint : outcome.shared_endpoints) correct(endpoint.requests);
  for (Locality& locality : outcome.localities) correct(locality.requests);
}

}  // namespace outcome
