#include "labs/engine/outcome/holdup.h"

#include <algorithm>
#include <set>

namespace outcome {
namespace {

// A call that times out sooner than its callee usually answers has begun too late. Then the cause is an earlier
// call, if that took most of the time of the requests that have failed. Null if there is none.
const Connection* earlier_wait(const Outcome& outcome, const Connection& requests,
                               const Connection& last) {
  if (last.mean_failure_ms() >= last.mean_answer_ms().value_or(0)) return nullptr;
  const Connection* longest = nullptr;
  for (const Connection& other : outcome.connections)
    if (other.caller == last.caller && &other != &last &&
        other.waited_ms() > (longest != nullptr ? longest->waited_ms() : requests.failure_ms / 2))
      longest = &other;
  return longest;
}

bool has_overloaded_node(const Outcome& outcome, const std::string& group) {
  return std::ranges::any_of(outcome.nodes, [&](const NodeLoad& node) {
    return node.group == group && node.is_overloaded();
  });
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

std::string Holdup::reason() const {
  return "calls from `" + slow->caller + "` to `" + slow->callee + "` " +
         (is_at_caller() ? "wait for " + slow->awaited : "use up the time");
}

std::optional<Holdup> find_holdup(const Outcome& outcome, const Requests& requests) {
  if (2 * requests.unknown <= requests.failed) return std::nullopt;
  const std::vector<const Connection*> path = failing_path(outcome, most_failing_users(outcome));
  if (path.empty()) return std::nullopt;
  const Connection& last = *path.back();
  if (last.is_breaker_open || has_overloaded_node(outcome, last.callee)) return std::nullopt;
  if (last.mean_answer_ms() && last.held_ms > last.waited_ms() / 2) return Holdup{&last, &last};
  const Connection* const earlier = earlier_wait(outcome, *path.front(), last);
  return earlier != nullptr ? std::optional(Holdup{&last, earlier}) : std::nullopt;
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
