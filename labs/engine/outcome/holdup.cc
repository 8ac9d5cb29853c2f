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

// By its own account, which includes the answers that nobody was waiting for any more.
bool answers_within(const Outcome& outcome, const Connection& calls, double ms) {
  double answers = 0, all_ms = 0;
  for (const NodeLoad& node : outcome.nodes) {
    if (node.group != calls.callee) continue;
    if (2 * node.answered < node.calls) return false;
    answers += static_cast<double>(node.answered);
    all_ms += node.answer_ms;
  }
  return 2 * answers > static_cast<double>(calls.calls) && all_ms < ms * answers;
}

// If one shard is down, its calls time out while those of the others are quick.
bool are_all_slow(const Connection& calls) {
  return calls.mean_answer_ms().value_or(calls.mean_failure_ms()) > calls.mean_failure_ms() / 4;
}

// Such a disk need not be full, since many writes share each sync. But a few syncs in a row use up a call's time.
const NodeLoad* node_with_slow_disk(const Outcome& outcome, const Connection& calls) {
  constexpr double kSyncsOfCall = 15;
  const auto found = std::ranges::find_if(outcome.nodes, [&](const NodeLoad& node) {
    return node.group == calls.callee && node.disk_wait_share > 0.5 &&
           kSyncsOfCall * node.disk_wait_ms > calls.mean_failure_ms();
  });
  return found != outcome.nodes.end() && calls.failure_ms > 0 && are_all_slow(calls) ? &*found
                                                                                     : nullptr;
}

std::string whole_ms(double ms) {
  return strings::format_duration(std::chrono::milliseconds(std::lround(ms)));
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

// What keeps the last callee on the path from answering, although its machines have room.
std::optional<Holdup> holdup_at_callee(const Outcome& outcome, const Connection& calls) {
  using enum Holdup::Place;
  if (const Contention contention = outcome.contention_in(calls.callee);
      explains(contention, calls))
    return Holdup{.place = rows, .failing = &calls, .slow = &calls, .contention = contention};
  if (const NodeLoad* const node = node_with_slow_disk(outcome, calls))
    return Holdup{disk, &calls, &calls, node};
  return std::nullopt;
}

std::optional<Holdup> holdup_along(const std::vector<const Connection*>& path,
                                   const Outcome& outcome, const Requests& requests) {
  // A request counts when it is made, and a call when it ends. So calls may fail in a stretch whose requests do not.
  if (path.empty() || requests.offered() == 0 ||
      (requests.failed > 0 && 2 * requests.unknown <= requests.failed))
    return std::nullopt;
  const Connection &first = *path.front(), &last = *path.back();
  if (last.is_breaker_open || overloaded_node(outcome, last.callee) != nullptr) return std::nullopt;
  using enum Holdup::Place;
  // Slow calls fill any pool on their way, too.
  if (const std::optional<Holdup> holdup = holdup_at_callee(outcome, last)) return holdup;
  if (last.mean_answer_ms() && last.held_ms > last.waited_ms() / 2)
    return Holdup{pool, &last, &last};
  // Calls that must pass a full network card take long, wherever they go.
  if (const NodeLoad* const caller = overloaded_node(outcome, last.caller);
      caller != nullptr && caller->fullest == core::Resource::network && path.size() > 1)
    return Holdup{queue, &last, &last, caller};
  if (const Connection* const other = longest_calls_of(outcome, last.caller, &last);
      other != nullptr && other->waited_ms() > first.failure_ms / 2 &&
      (begin_too_late(last) || (other->waited_ms() > last.waited_ms() &&
                                answers_within(outcome, last, other->mean_wait_ms()))))
    return Holdup{earlier_call, &last, other};
  if (!begin_too_late(last)) return std::nullopt;
  for (const Connection* const calls : std::views::reverse(path))
    if (const NodeLoad* const caller = overloaded_node(outcome, calls->caller);
        caller != nullptr && calls != &first)
      return Holdup{queue, &last, longest_calls_of(outcome, calls->caller), caller};
  return std::nullopt;
}

}  // namespace

std::vector<const Connection*> failing_path(const Outcome& outcome, std::string group,
                                            std::uint64_t enough) {
  std::vector<const Connection*> path;
  for (std::set<std::string> visited; visited.insert(group).second;) {
    const Connection* worst = nullptr;
    for (const Connection& connection : outcome.connections) {
      if (connection.caller != group ||
          (health_of(connection.failed_share()) == Health::normal && connection.failed < enough))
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

bool explains(const Contention& rows, const Connection& calls) {
  return rows.waited_ms > std::max(1.0, (calls.waited_ms() - calls.held_ms) / 2) ||
         (rows.is_heavy() && are_all_slow(calls));
}

bool Holdup::has_slow_callee() const {
  constexpr double kNoticeableMs = 20;
  return place == Place::earlier_call ||
         (place == Place::queue && full->fullest != core::Resource::network &&
          slow->mean_answer_ms() >= kNoticeableMs);
}

std::string Holdup::reason() const {
  const std::string caller = '`' + slow->caller + '`', callee = '`' + slow->callee + '`';
  if (place == Place::rows) return contention.clause();
  if (place == Place::disk)
    return "calls to " + callee + " wait for its disk, which takes " +
           whole_ms(full->disk_wait_ms) + " each time";
  if (place != Place::queue)
    return "calls from " + caller + " to " + callee +
           (place == Place::pool ? " wait for " + slow->awaited : " use up the time");
  if (full->fullest == core::Resource::network)
    return name_resource(full->fullest, full->link, caller) + " is overloaded";
  if (!has_slow_callee()) return caller + " is overloaded";
  return caller + " is overloaded, and its calls to " + callee + " take " +
         whole_ms(*slow->mean_answer_ms());
}

std::optional<Holdup> find_holdup(const Outcome& outcome, const Requests& requests) {
  return holdup_along(failing_path(outcome, most_failing_users(outcome)), outcome, requests);
}

void correct_reasons(Outcome& outcome) {
  const auto correct = [&](Requests& requests) {
    if (requests.failed == 0) return;
    const auto path = failing_path(outcome, most_failing_users(outcome), requests.failed / 2 + 1);
    const std::optional<Holdup> holdup = holdup_along(path, outcome, requests);
    if (!holdup) return;
    // The path is that of most failures, and another endpoint may fail elsewhere. But all wait in the same queue.
    const auto is_blamed_wrongly = [&](const Connection& calls) {
      const bool is_on_path =
          std::ranges::contains(path, &calls) && 2 * requests.failed > outcome.all.failed;
      const bool is_behind_queue = holdup->place == Holdup::Place::queue &&
                                   calls.caller == holdup->group() && begin_too_late(calls);
      return blames(requests.reason, calls.callee) &&
             (&calls == holdup->failing || is_on_path || is_behind_queue);
    };
    if (std::ranges::any_of(outcome.connections, is_blamed_wrongly))
      requests.reason = holdup->reason();
  };
  correct(outcome.all);
  for (Endpoint& endpoint : outcome.endpoints) correct(endpoint.requests);
  for (Endpoint& users : outcome.user_groups) correct(users.requests);
  for (SharedEndpoint& endpoint : outcome.shared_endpoints) correct(endpoint.requests);
  for (Locality& locality : outcome.localities) correct(locality.requests);
}

}  // namespace outcome
