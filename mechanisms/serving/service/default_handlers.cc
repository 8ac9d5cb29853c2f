#include <algorithm>

#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/service/plan.h"

namespace serving {
namespace {

using Connections = std::span<const core::Connection>;

constexpr std::string_view kSubmit = "submit";

// The groups that it calls, by what they are used for.
struct Dependencies {
  std::vector<std::string> stores{}, topics{}, locks{};
  std::string cache{};
};

Dependencies classify(Connections connections) {
  Dependencies found;
  std::vector<std::string> stores_with_locks;
  for (const core::Connection& connection : connections) {
    const core::Offer& offer = connection.offer;
    if (!connection.calls) continue;
    if (offer.is_lock() && offer.is_store()) stores_with_locks.push_back(connection.group);
    if (offer.is_side_cache && found.cache.empty()) found.cache = connection.group;
    else if (offer.is_lock()) found.locks.push_back(connection.group);
    else if (offer.is_store()) found.stores.push_back(connection.group);
    else if (offer.is_topic()) found.topics.push_back(connection.group);
  }
  // With nothing else to hold the data, a coordination service or a cache is the store.
  if (found.stores.empty()) found.stores = stores_with_locks;
  for (const std::string& store : found.stores) std::erase(found.locks, store);
  if (found.stores.empty() && !found.cache.empty()) found.stores = {std::exchange(found.cache, "")};
  return found;
}

void append(std::string& text, std::string_view separator, const std::string& more) {
  if (!more.empty()) text.append(text.empty() ? "" : separator).append(more);
}

// The same operation on each of the groups, in parallel.
std::string on_each(const std::vector<std::string>& groups, std::string_view operation) {
  std::string step;
  for (const std::string& group : groups) append(step, " & ", group + "." + std::string(operation));
  return step;
}

std::string publish_on_each(const std::vector<std::string>& topics) {
  return on_each(topics, "publish " + std::string(kDefaultTopic));
}

std::string default_read(const Dependencies& used) {
  if (used.stores.empty()) return std::string(handlers::kMemory) + ".forward";
  return on_each(used.stores, handlers::kForward) +
         (used.cache.empty() ? "" : " via " + used.cache);
}

std::string default_write(const Dependencies& used) {
  std::string steps = on_each(used.locks, handlers::kAcquire);
  append(steps, "; ", default_read(used));
  append(steps, "; ", publish_on_each(used.topics));
  return steps;
}

void add_call_handlers(HandlerTexts& defaults, Connections connections, bool is_used_as_store) {
  for (const core::Connection& connection : connections)
    for (const std::string& endpoint : connection.offer.endpoints)
      append(defaults[endpoint], " & ", connection.group + "." + endpoint);
  const auto has_only_endpoints = [](const core::Connection& connection) {
    return !connection.calls || connection.offer.operations == core::Operations{Function::call};
  };
  if (!defaults.empty() && std::ranges::all_of(connections, has_only_endpoints)) return;
  const Dependencies used = classify(connections);
  // In front of a queue there is nothing to read, and every request is a job.
  if (used.stores.empty() && !used.topics.empty() && !is_used_as_store) {
    defaults[std::string(kSubmit)] = publish_on_each(used.topics);
    return;
  }
  defaults[std::string(handlers::kRead)] = default_read(used);
  defaults[std::string(handlers::kWrite)] = default_write(used);
}

bool handles_messages_of(const HandlerTexts& given, const std::string& group) {
  return std::ranges::any_of(given, [&](const auto& handler) {
    const auto trigger = handlers::parse_trigger(handler.first);
    return trigger && trigger->group == group;
  });
}

}  // namespace

HandlerTexts default_handlers(const HandlerTexts& given, Connections connections) {
  HandlerTexts defaults;
  const std::string read(handlers::kRead), write(handlers::kWrite);
  const bool is_used_as_store = given.contains(read) || given.contains(write);
  add_call_handlers(defaults, connections, is_used_as_store);
  const auto is_new = [&](const auto& handler) { return !defaults.contains(handler.first); };
  if (std::ranges::any_of(given, is_new)) defaults.clear();
  // The stores of a service with endpoints of its own are for those, and not open to its callers.
  if (!given.empty() && !is_used_as_store) {
    defaults.erase(read);
    defaults.erase(write);
  }
  std::erase_if(defaults, [&](const auto& handler) { return given.contains(handler.first); });
  // Publishing again what it has received would never end.
  Dependencies used = classify(connections);
  for (const core::Connection& connection : connections)
    if (connection.subscribes) std::erase(used.topics, connection.group);
  for (const core::Connection& connection : connections) {
    if (!connection.subscribes || handles_messages_of(given, connection.source_name())) continue;
    std::vector<std::string> topics = connection.offer.topics;
    if (topics.empty()) topics.emplace_back(kDefaultTopic);
    // Nor would writing a store's changes back to it.
    Dependencies targets = used;
    std::erase(targets.stores, connection.offer.feed_of);
    for (const std::string& topic : topics) {
      std::erase(targets.stores, topic);
      defaults[connection.source_name() + "." + topic] = default_write(targets);
    }
  }
  return defaults;
}

}  // namespace serving
