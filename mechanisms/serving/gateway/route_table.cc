#include "mechanisms/serving/gateway/route_table.h"

#include <algorithm>
#include <tuple>

namespace serving {
namespace {

std::optional<std::size_t> connection_to(const std::string& group,
                                         std::span<const core::Connection> connections) {
  const auto it = std::ranges::find(connections, group, &core::Connection::group);
  if (it == connections.end()) return std::nullopt;
  return static_cast<std::size_t>(it - connections.begin());
}

// A request that has no path of its own has /ENDPOINT/KEY.
std::string path_of(const Request& request) {
  if (const std::string_view path = request.header("path"); !path.empty()) return std::string(path);
  return std::string("/").append(request_name(request)).append("/").append(request.key);
}

auto specificity(const PlannedRoute& route) {
  return std::tuple(!route.host.empty() && !route.host.starts_with('*'), route.host.size(),
                    route.path.size(), route.headers.size());
}

// The names of the requests that it may send on.
std::vector<std::string> forwarded_names(const PlannedRoute& route) {
  if (!route.endpoint.empty()) return {route.endpoint};
  if (!route.has_conditions()) return {route.name};
  return request_names(route.offer);
}

std::string plan_access(PlannedRoute& route) {
  if (route.auth.empty()) return "";
  std::string words = route.auth;
  std::ranges::replace_if(
      words, [](char c) { return c == '=' || c == ','; }, ' ');
  if (parse_access_policy(words, route.access.emplace()).empty()) return "";
  return "`auth` needs roles of letters, digits, - and _, as in role=admin,staff";
}

}  // namespace

bool PlannedRoute::matches(const Request& request) const {
  if (!has_conditions()) return name == request_name(request);
  const auto is_sent = [&](const auto& header) {
    return request.header(header.first) == header.second;
  };
  // A get or a put that became a call would no longer do what its caller is told.
  const bool can_serve =
      endpoint.empty() ? serves(offer, request_name(request)) : request.function == Function::call;
  return can_serve && matches_host(request.header("host")) && matches_path(path_of(request)) &&
         std::ranges::all_of(headers, is_sent);
}

RouteTable::RouteTable(const RoutingSettings& settings, Connections connections) {
  by_name_.one_pool = settings.one_pool;
  for (const auto& [name, text] : settings.route) {
    if (text.empty()) continue;
    routes::Route route;
    std::string error = parse_route(text, route);
    if (error.empty()) error = add(name, route, connections);
    if (!error.empty() && error_.empty()) error_ = "route." + name + ": " + error;
    named_groups_.insert({route.group, route.mirror});
    if (!route.has_conditions()) by_name_.route[name] = route.group;
  }
  for (const core::Connection& connection : connections)
    for (const std::string& name : request_names(connection.offer))
      if (find_default(name) == nullptr) add_default(name, connections);
  std::ranges::stable_sort(routes_, std::greater{}, specificity);
}

std::string RouteTable::add(const std::string& name, const routes::Route& source,
                            Connections connections) {
  if (!source.endpoint.empty() && !source.has_conditions())
    return "a route to an endpoint needs a condition, such as `path /" + name + "`";
  const auto has_its_name = [&](const core::Connection& other) {
    return serves(other.offer, name);
  };
  if (source.has_conditions() && std::ranges::any_of(connections, has_its_name))
    return "it takes the requests `" + name + "`; give a route with conditions a name of its own";
  if (by_name_.one_pool && !source.mirror.empty())
    return "with one_pool the shadow would get real requests; turn that off";
  for (const std::string& group : {source.group, source.mirror})
    if (!group.empty() && !connection_to(group, connections))
      return "`" + group + "` is not connected; draw a line to it";
  PlannedRoute route{source, name, *connection_to(source.group, connections),
                     connection_to(source.mirror, connections)};
  route.offer = connections[route.connection].offer;
  if (std::string error = plan_access(route); !error.empty()) return error;
  const std::vector<std::string> names = forwarded_names(route);
  for (const std::size_t index : {route.connection, route.shadow.value_or(route.connection)})
    for (const std::string& request : names)
      if (!serves(connections[index].offer, request))
        return "`" + connections[index].group + "` does not serve `" + request + "`";
  for (const PlannedRoute& other : routes_) {
    const auto is_shared = [&](const std::string& request) { return serves(other.offer, request); };
    if (route.has_conditions() && route.host == other.host && route.path == other.path &&
        route.headers == other.headers && std::ranges::all_of(names, is_shared))
      return "route." + other.name + " has the same conditions; change or remove one of them";
  }
  routes_.push_back(std::move(route));
  return "";
}

// A group that no route names is preferred. Otherwise the first is taken, like nginx's default server.
void RouteTable::add_default(const std::string& name, Connections connections) {
  std::vector<std::string> named, unnamed;
  for (const core::Connection& connection : connections) {
    const auto is_its_shadow = [&](const PlannedRoute& route) {
      return route.mirror == connection.group && serves(route.offer, name);
    };
    if (serves(connection.offer, name) && std::ranges::none_of(routes_, is_its_shadow))
      (named_groups_.contains(connection.group) ? named : unnamed).push_back(connection.group);
  }
  if (named.empty() && unnamed.empty()) return;
  const std::string& group = unnamed.empty() ? named.front() : unnamed.front();
  if (unnamed.size() <= 1) by_name_.route[name] = group;  // Or else the contract asks for a choice.
  add(name, {.group = group}, connections);
}

const PlannedRoute* RouteTable::find(const Request& request) const {
  for (const PlannedRoute& route : routes_)
    if (route.matches(request)) return &route;
  return nullptr;
}

const PlannedRoute* RouteTable::find_default(std::string_view name) const {
  for (const PlannedRoute& route : routes_)
    if (!route.has_conditions() && route.name == name) return &route;
  return nullptr;
}

std::vector<AccessPolicy> RouteTable::access_for(const PlannedRoute& route,
                                                 const Request& request) const {
  std::vector<AccessPolicy> policies;
  if (route.access) policies.push_back(*route.access);
  for (const PlannedRoute& other : routes_) {
    const bool has_same_endpoint = other.endpoint.empty() || other.endpoint == request.endpoint;
    if (!other.access || !has_same_endpoint || !other.matches(request)) continue;
    if (policies.empty() || !other.access->roles.empty() || !other.has_conditions())
      policies.push_back(*other.access);
  }
  return policies;
}

core::Contract RouteTable::contract(const core::GroupContext& group) const {
  // With routes, a group may wait for its turn, as green does beside blue.
  std::set<std::string> used;
  for (const core::Connection& connection : group.connections)
    if (has_given_routes() && !request_names(connection.offer).empty())
      used.insert(connection.group);
  core::Contract result = by_name_.forwarding_contract(group, used);
  if (!error_.empty()) result.error = error_;
  const PlannedRoute* const store = find_default(core::kStoreRequests);
  for (const PlannedRoute& route : routes_) {
    if (!route.has_conditions())
      result.default_entries.emplace_back(std::string(routes::kSettingPrefix) + route.name, "");
    if (route.access && group.identity_providers.empty())
      result.error =
          "route." + route.name + ": `auth` needs a connection to an authorization server";
    // Such a route can turn a call that reads into one that writes.
    if (!route.endpoint.empty() && !route.offer.is_read_only(route.endpoint))
      std::erase_if(result.offer.read_only_endpoints, [&](const std::string& name) {
        return route.has_conditions() || name == route.name;
      });
    // And its answer can depend on the request's headers.
    if (route.has_conditions() || route.access) result.offer.cacheable_endpoints.clear();
    else if (!route.endpoint.empty() && !route.offer.is_cacheable(route.endpoint))
      std::erase(result.offer.cacheable_endpoints, route.name);
    if (store == nullptr || std::ranges::count(forwarded_names(route), store->name) == 0) continue;
    if (route.cache > core::Duration{})
      revoke_guarantee(result.offer, core::Property::linearizable,
                       "`" + group.name + "` caches answers, and can serve an old one");
    if (route.group != store->group)
      revoke_guarantee(result.offer, core::Property::linearizable,
                       "`" + group.name + "` routes a key to several groups");
  }
  return result;
}

}  // namespace serving
