#include "mechanisms/serving/routing.h"

#include <algorithm>

#include "mechanisms/interfaces/endpoint/route.h"

namespace serving {
namespace {

void add_requests(core::Offer& offer, const core::Offer& callee, const std::string& name) {
  if (serves(offer, name)) return;
  if (name == core::kStoreRequests) {
    offer.operations =
        offer.operations | (callee.operations & (core::kStoreOperations | core::kQueryOperations));
    offer.initial_data = callee.initial_data;
    offer.why_no_scans = callee.why_no_scans;
  } else if (name == kPublishRequests) {
    offer.operations.insert(Function::send);
  } else {
    offer.operations.insert(Function::call);
    offer.endpoints.push_back(name);
  }
  for (core::Guarantee guarantee : callee.guarantees) {
    if (guarantee.endpoint != (name == kPublishRequests ? core::kStoreRequests : name)) continue;
    guarantee.endpoint = name;
    offer.guarantees.push_back(std::move(guarantee));
  }
}

std::string pool_error(std::span<const core::Connection> connections) {
  for (const core::Connection& connection : connections) {
    if (connection.offer.shards > 1)
      return "`one_pool` cannot include `" + connection.group +
             "`, where the key chooses the shard";
    if (!connection.libraries.empty())
      return "`one_pool` cannot include `" + connection.group +
             "`, whose client library chooses the node";
    if (request_names(connection.offer) != request_names(connections[0].offer))
      return "`one_pool` needs groups that serve the same requests, but `" + connections[0].group +
             "` and `" + connection.group + "` differ";
  }
  return "";
}

std::string route_error(const RoutingSettings& routing,
                        std::span<const core::Connection> connections,
                        const std::set<std::string>& used_otherwise) {
  for (const auto& [name, group] : routing.route)
    if (!group.empty() && !routing.connection_for(name, connections))
      return "route." + name + " names `" + group +
             "`, which is not connected or does not serve `" + name + "`";
  for (std::size_t i = 0; i < connections.size(); ++i) {
    bool is_used = used_otherwise.contains(connections[i].group);
    for (const std::string& name : request_names(connections[i].offer)) {
      const std::size_t chosen = *routing.connection_for(name, connections);
      is_used = is_used || chosen == i;
      const auto route = routing.route.find(name);
      if (chosen == i || (route != routing.route.end() && !route->second.empty())) continue;
      return "both `" + connections[chosen].group + "` and `" + connections[i].group + "` serve " +
             (name == core::kStoreRequests ? "get and put" : "`" + name + "`") +
             ". Give them different endpoints, choose one with route." + name +
             ", or set one_pool to balance over both";
    }
    if (!is_used)
      return "no request would go to `" + connections[i].group +
             "`; remove that connection, or give the group an endpoint";
  }
  return "";
}

}  // namespace

bool serves(const core::Offer& offer, std::string_view name) {
  if (name == core::kStoreRequests) return offer.has_keys();
  return name == kPublishRequests ? offer.is_topic() : offer.has_endpoint(name);
}

std::string_view request_name(const Request& request) {
  if (request.function == Function::call) return request.endpoint;
  return request.function == Function::send ? kPublishRequests : core::kStoreRequests;
}

bool is_shadow(const Request& request) { return !request.header(routes::kShadowHeader).empty(); }

std::vector<std::string> request_names(const core::Offer& offer) {
  std::vector<std::string> names = offer.endpoints;
  if (offer.has_keys()) names.emplace_back(core::kStoreRequests);
  if (offer.is_topic()) names.emplace_back(kPublishRequests);
  return names;
}

std::vector<std::string> read_only_endpoints(std::span<const core::Connection> connections) {
  std::set<std::string> names;
  for (const core::Connection& connection : connections)
    names.insert(connection.offer.endpoints.begin(), connection.offer.endpoints.end());
  for (const core::Connection& connection : connections)
    for (const std::string& name : connection.offer.endpoints)
      if (!connection.offer.is_read_only(name)) names.erase(name);
  return {names.begin(), names.end()};
}

std::string answer_key(std::string_view endpoint, std::string_view key) {
  return "/" + std::string(endpoint) + "/" + std::string(key);
}

std::optional<std::size_t> RoutingSettings::connection_for(
    std::string_view name, std::span<const core::Connection> connections) const {
  const auto chosen = route.empty() ? route.end() : route.find(std::string(name));
  const bool is_open = chosen == route.end() || chosen->second.empty();
  for (std::size_t i = 0; i < connections.size(); ++i)
    if (serves(connections[i].offer, name) && (is_open || connections[i].group == chosen->second))
      return i;
  return std::nullopt;
}

core::Contract RoutingSettings::forwarding_contract(
    const core::GroupContext& group, const std::set<std::string>& used_otherwise) const {
  core::Contract contract{.error = check_connection_count(group)};
  if (contract.error.empty())
    contract.error = one_pool ? pool_error(group.connections)
                              : route_error(*this, group.connections, used_otherwise);
  for (const core::Connection& connection : group.connections)
    for (const std::string& name : request_names(connection.offer))
      if (const auto chosen = connection_for(name, group.connections))
        add_requests(contract.offer, group.connections[*chosen].offer, name);
  contract.offer.read_only_endpoints = read_only_endpoints(group.connections);
  for (const std::string& name : contract.offer.read_only_endpoints)
    if (std::ranges::all_of(group.connections, [&](const core::Connection& connection) {
          return !connection.offer.has_endpoint(name) || connection.offer.is_cacheable(name);
        }))
      contract.offer.cacheable_endpoints.push_back(name);
  for (std::size_t i = 1; one_pool && i < group.connections.size(); ++i)
    contract.ignored_settings.insert(
        {group.connections[i].group,
         {.names = {},
          .reason = "with `one_pool`, the connection to `" + group.connections[0].group +
                    "` has the settings of all"}});
  if (one_pool && group.connections.size() > 1)
    revoke_guarantee(contract.offer, core::Property::linearizable,
                     "`" + group.name + "` spreads each key over several groups");
  return contract;
}

std::string check_connection_count(const core::GroupContext& group) {
  if (group.connections.size() > kMaxConnections)
    return "a group has at most " + std::to_string(kMaxConnections) + " connections";
  return "";
}

void revoke_guarantee(core::Offer& offer, core::Property property, const std::string& reason) {
  for (core::Guarantee& guarantee : offer.guarantees) {
    if (guarantee.property != property || !guarantee.holds) continue;
    guarantee.holds = false;
    guarantee.reason = reason;
  }
}

void offer_interchangeable_nodes(core::Offer& offer, const core::GroupContext& group) {
  if (group.nodes > 1) offer.connection_defaults += " health_checks=true";
  else revoke_guarantee(offer, core::Property::available, "`" + group.name + "` has only one node");
}

}  // namespace serving
