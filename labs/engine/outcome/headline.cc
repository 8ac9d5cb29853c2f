// An Outcome in words. Each sentence is a whole template, in which a name is only a label.
#include <algorithm>
#include <map>

#include "labs/engine/outcome/holdup.h"
#include "labs/engine/outcome/summary.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"
#include "mechanisms/serving/upstream_metrics.h"

namespace outcome {
namespace {

constexpr std::size_t kLineLength = 120;
constexpr std::uint64_t kFewFailures = 3;

// One or two failures among many requests are noise.
bool suffers(const Endpoint& part) {
  const Requests& requests = part.requests;
  const Health health = health_of(requests.failed_share());
  return health == Health::failing ||
         (health == Health::degraded && requests.failed + requests.overdue >= kFewFailures);
}

bool is_unaffected(const Endpoint& part) {
  return part.requests.answered() > 0 && health_of(part.requests.failed_share()) == Health::normal;
}

std::vector<std::string> unaffected_names(const std::vector<Endpoint>& parts) {
  std::vector<std::string> names;
  for (const Endpoint& part : parts)
    if (is_unaffected(part)) names.push_back(part.name);
  return names;
}

// Null if none suffers.
const Endpoint* worst_of(const std::vector<Endpoint>& parts) {
  const auto worst = std::ranges::max_element(parts, {}, [](const Endpoint& part) {
    return suffers(part) ? part.requests.failed_share() : 0;
  });
  return worst != parts.end() && suffers(*worst) ? &*worst : nullptr;
}

// `subject`: `checkout requests`
std::string failure_sentence(const Requests& requests, const std::string& subject) {
  const bool mostly_wait = requests.overdue > requests.failed;
  const std::uint64_t bad = requests.failed + requests.overdue;
  if (bad >= kFewFailures)
    return whole_percent(requests.failed_share()) + " of " + subject +
           (mostly_wait ? " get no answer." : " fail.");
  // A share of so few would claim too much.
  if (bad == 1)
    return "One of the " + subject + (mostly_wait ? " gets no answer." : " has failed.");
  return "Two " + subject + (mostly_wait ? " get no answer." : " have failed.");
}

// Follows the sentence about the worst endpoint. Empty if no other suffers.
std::string fellow_sufferers_sentence(std::vector<Endpoint> endpoints, const std::string& worst) {
  std::erase_if(endpoints, [&](const Endpoint& other) {
    return other.name == worst || !suffers(other) ||
           other.requests.failed + other.requests.overdue < kFewFailures;
  });
  const Endpoint* const next = worst_of(endpoints);
  if (next == nullptr) return "";
  return " So do " + whole_percent(next->requests.failed_share()) + " of " +
         requests_noun(next->name) + (endpoints.size() > 1 ? ", and others." : ".");
}

// A name such as `servers` would not agree with the verb that follows it.
std::string reason_clause(std::string reason) {
  if (const std::size_t end = reason.find('`', 1);
      reason.starts_with('`') && end != reason.npos && reason[end - 1] == 's')
    reason = "the " + reason.insert(end, " group");
  std::erase(reason, '`');
  return strings::capitalize(reason);
}

// The one node among several at which nearly all the failures are, and whose peers answer. Null if there is none.
const NodeLoad* odd_one_out(const Outcome& outcome, const Connection& connection) {
  std::map<core::NodeId, Connection> by_callee;
  for (const Leg& leg : connection.legs) {
    by_callee[leg.callee].calls += leg.calls;
    by_callee[leg.callee].failed += leg.failed;
  }
  for (const auto& [id, calls] : by_callee)
    if (10 * calls.failed >= 9 * connection.failed && 10 * calls.calls <= 9 * connection.calls &&
        calls.failed >= kFewFailures && !outcome.nodes.at(id - 1).has_library)
      return &outcome.nodes[id - 1];
  return nullptr;
}

// "Node orders-1 is overloaded", without a period. Empty if no node of the group is.
std::string overload_clause(const Outcome& outcome, const std::string& group) {
  std::vector<const NodeLoad*> full;
  for (const NodeLoad& node : outcome.nodes)
    if (node.group == group && node.is_overloaded()) full.push_back(&node);
  if (full.empty()) return "";
  const NodeLoad& node = *full.front();
  const bool is_alone =
      full.size() == 1 && std::ranges::count(outcome.nodes, group, &NodeLoad::group) > 1;
  // More workers or cores are no cure for these.
  if (node.is_machine_full() && node.fullest != core::Resource::cpu)
    return reason_clause(
        name_resource(node.fullest, node.link, is_alone ? "node " + node.name : group) +
        " is overloaded");
  return is_alone ? "Node " + node.name + " is overloaded"
                  : reason_clause('`' + group + "` is overloaded");
}

// `has_rejected`: the connection's breaker has made requests fail, whatever its state is now.
std::string connection_sentence(const Outcome& outcome, const Connection& connection,
                                bool has_rejected = false) {
  const bool is_about_breaker = connection.is_breaker_open || has_rejected;
  const std::string state = connection.is_breaker_open ? " is open." : " was open.";
  if (const std::string overload = overload_clause(outcome, connection.callee); !overload.empty())
    return overload + (is_about_breaker ? ", so the breaker" + state : ".");
  const std::string from = " from " + connection.caller + " to ";
  if (is_about_breaker) return "The breaker" + from + connection.callee + state;
  const NodeLoad* const node = odd_one_out(outcome, connection);
  return "Calls" + from + (node != nullptr ? node->name : connection.callee) + " fail.";
}

// A pool of several groups has no connection, and a reason names it after its first group, which may be the healthy one.
std::string overload_elsewhere_in_pool(const Outcome& outcome, const std::string& reason) {
  bool blames_pool = false;
  std::string clause;
  for (const NodeLoad& node : outcome.nodes) {
    if (std::ranges::count(outcome.connections, node.group, &Connection::callee) > 0) continue;
    const bool is_blamed = blames(reason, node.group);
    if (is_blamed && node.is_overloaded()) return "";
    blames_pool = blames_pool || is_blamed;
    if (node.is_overloaded() && clause.empty()) clause = overload_clause(outcome, node.group);
  }
  return blames_pool ? clause : "";
}

// Why the calls of this group fail. `requests` tell what their users were told, if anything.
std::string cause_sentence(const Outcome& outcome, const std::string& group,
                           const Requests& requests) {
  const std::string& reason = requests.reason;
  const std::vector<const Connection*> path = failing_path(outcome, group);
  const auto is_blamed = [&](const Connection* connection) {
    return blames(reason, connection->callee);
  };
  if (const std::optional<Holdup> holdup = find_holdup(outcome, requests))
    return reason_clause(holdup->reason()) + ".";
  // A caller that times out blames its own callee, although that only waits for another.
  const bool is_vague = reason.empty() || std::ranges::any_of(path, is_blamed);
  if (!path.empty() && is_vague && !is_blamed(path.back()))
    return connection_sentence(outcome, *path.back());
  const Connection* blamed = nullptr;
  for (const Connection& connection : outcome.connections) {
    if (connection.failed == 0 || !is_blamed(&connection)) continue;
    if (connection.is_breaker_open) return connection_sentence(outcome, connection);
    if (blamed == nullptr || connection.failed > blamed->failed) blamed = &connection;
  }
  if (const std::string other = overload_elsewhere_in_pool(outcome, reason); !other.empty())
    return other + ".";
  if (blamed == nullptr) return reason.empty() ? "" : reason_clause(reason) + ".";
  // The reason is as old as its request, and the breaker may have closed since.
  if (reason.ends_with(serving::kBreakerIsOpen)) return connection_sentence(outcome, *blamed, true);
  // A timeout or a full bulkhead says nothing about its cause, and a reason does not name the node.
  const bool is_vague_about_callee =
      2 * requests.unknown > requests.failed || reason.ends_with(serving::kBulkheadIsFull);
  if (is_vague_about_callee && !overload_clause(outcome, blamed->callee).empty())
    return connection_sentence(outcome, *blamed);
  if (const NodeLoad* const node = odd_one_out(outcome, *blamed);
      node != nullptr && reason.starts_with('`' + node->group + '`'))
    return "Node " + node->name + reason.substr(node->group.size() + 2) + ".";
  return reason_clause(reason) + ".";
}

std::string unaffected_endpoints_sentence(const std::vector<std::string>& names) {
  if (names.empty()) return "";
  if (names.size() > 2) return "Other endpoints are unaffected.";
  const bool has_store = std::ranges::any_of(
      names, [](const std::string& name) { return requests_noun(name) == name; });
  if (names.size() == 2 && has_store) return "Other requests are unaffected.";
  return strings::capitalize(requests_noun(strings::join_list(names))) + " are unaffected.";
}

struct Story {
  std::string harm{}, cause{}, spared{};
  Health health{};
};

// A group of users that spans regions counts as one part in each: `users in Tokyo`.
std::vector<Endpoint> parts_of_users(const Outcome& outcome) {
  if (outcome.localities.size() <= outcome.user_groups.size()) return outcome.user_groups;
  std::vector<Endpoint> parts;
  for (const Locality& locality : outcome.localities)
    parts.push_back({locality.group + " in " + std::string(core::title_of(locality.region)),
                     locality.requests});
  return parts;
}

// Names the narrowest set of requests that holds all that suffer.
Story requests_story(const Outcome& outcome) {
  const Endpoint* const endpoint = worst_of(outcome.endpoints);
  const std::vector<Endpoint> parts = parts_of_users(outcome);
  const Endpoint* const group = worst_of(parts);
  if (endpoint == nullptr && group == nullptr) return {};
  const std::vector<std::string> spared_endpoints = unaffected_names(outcome.endpoints),
                                 spared_groups = unaffected_names(parts);
  const bool are_all_alike =
      endpoint == nullptr || outcome.endpoints.size() == 1 ||
      std::ranges::all_of(outcome.endpoints, [&](const Endpoint& other) {
        return other.requests.failed_share() > endpoint->requests.failed_share() / 2;
      });
  const Requests* requests = &outcome.all;
  std::string subject =
      outcome.endpoints.size() == 1 ? requests_noun(outcome.endpoints[0].name) : "requests";
  Story story;
  if (!are_all_alike) {
    requests = &endpoint->requests;
    subject = requests_noun(endpoint->name);
    story.spared = unaffected_endpoints_sentence(spared_endpoints);
  } else if (group != nullptr && (!spared_groups.empty() || endpoint == nullptr)) {
    requests = &group->requests;
    subject += " from " + group->name;
    if (!spared_groups.empty())
      story.spared = spared_groups.size() > 1
                         ? "Other users are unaffected."
                         : "Requests from " + spared_groups[0] + " are unaffected.";
  }
  story.harm = failure_sentence(*requests, subject);
  if (!are_all_alike && requests->failed + requests->overdue >= kFewFailures)
    story.harm += fellow_sufferers_sentence(outcome.endpoints, endpoint->name);
  story.cause = cause_sentence(outcome, most_failing_users(outcome), *requests);
  // The other requests wait in that queue too.
  if (const auto holdup = find_holdup(outcome, *requests);
      holdup && holdup->place == Holdup::Place::queue)
    story.spared.clear();
  story.health = std::max(Health::degraded, health_of(requests->failed_share()));
  return story;
}

std::string subscription_sentence(const Subscription& subscription) {
  const std::string& subscriber = subscription.subscriber;
  if (subscription.always_fails()) return "All messages for " + subscriber + " fail.";
  if (subscription.oldest_age >= kLongWait)
    return "Messages for " + subscriber + " wait up to " +
           strings::format_seconds(subscription.oldest_age, 0) + ".";
  if (subscription.lost == 1) return "A message for " + subscriber + " is lost.";
  if (subscription.lost > 1)
    return strings::format_integer(subscription.lost) + " messages for " + subscriber +
           " are lost.";
  return "Many messages for " + subscriber + " fail and are retried.";
}

// If all messages waited in one line, all that came after the oldest would be waiting too.
std::string backlog_sentence(const Outcome& outcome, const Subscription& behind) {
  if (behind.processed == 0) return "None are processed.";
  const double later = outcome.per_second(behind.published) * core::to_ms(behind.oldest_age) / 1000;
  return static_cast<double>(behind.waiting) < later / 20
             ? "Later ones pass them."
             : "They arrive faster than they are processed.";
}

Story subscriptions_story(const Outcome& outcome) {
  const auto worst = std::ranges::max_element(
      outcome.subscriptions, {},
      [](const Subscription& each) { return std::pair(each.health(), each.oldest_age); });
  if (worst == outcome.subscriptions.end() || worst->health() == Health::normal) return {};
  Story story{.harm = subscription_sentence(*worst),
              .cause = cause_sentence(outcome, worst->subscriber, {}),
              .health = worst->health()};
  for (const Connection& calls : outcome.connections) {
    if (!story.cause.empty() || calls.caller != worst->subscriber) continue;
    if (const std::string overload = overload_clause(outcome, calls.callee); !overload.empty())
      story.cause = overload + ".";
    else if (const Contention rows = outcome.contention_in(calls.callee); rows.is_heavy())
      story.cause = reason_clause(rows.clause()) + ".";
  }
  if (story.cause.empty() && worst->oldest_age >= kLongWait && !worst->always_fails() &&
      worst->processed < worst->published)
    story.cause = backlog_sentence(outcome, *worst);
  if (outcome.all.answered() > 0) story.spared = "Users' requests are unaffected.";
  return story;
}

}  // namespace

std::optional<Headline> Outcome::headline() const {
  const Story users = requests_story(*this), subscribers = subscriptions_story(*this);
  const Story& first = users.harm.empty() ? subscribers : users;
  if (first.harm.empty()) return std::nullopt;
  Headline result{.text = first.harm, .health = std::max(users.health, subscribers.health)};
  if (!first.cause.empty()) result.text += " " + first.cause;
  for (const std::string& more : {users.harm.empty() ? "" : subscribers.harm, first.spared})
    if (!more.empty() && result.text.size() + more.size() < kLineLength) result.text += " " + more;
  return result;
}

}  // namespace outcome
