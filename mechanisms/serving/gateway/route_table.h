// A proxy's routes (interfaces/endpoint/route.h), with their groups looked up among its connections.
//
// A route takes only requests that its group can serve. Of several that match, the most specific wins, in the order of the Kubernetes Gateway API: an exact host, a longer host, a longer path, more headers, and then the name. Every request name also has a route without conditions, given or not, which takes the rest.
#pragma once
#include "mechanisms/interfaces/endpoint/route.h"
#include "mechanisms/serving/access/policy.h"
#include "mechanisms/serving/routing.h"

namespace serving {

struct PlannedRoute : routes::Route {
  std::string name{};
  std::size_t connection = 0;
  std::optional<std::size_t> shadow{};   // The connection of `mirror`.
  core::Offer offer{};                   // Of its group.
  std::optional<AccessPolicy> access{};  // From `auth`.

  bool matches(const Request& request) const;
  friend bool operator==(const PlannedRoute&, const PlannedRoute&) = default;
};

class RouteTable {
 public:
  // Routes that are wrong are left out; contract() says why.
  RouteTable(const RoutingSettings& settings, std::span<const core::Connection> connections);

  // Null if nothing serves the request.
  const PlannedRoute* find(const Request& request) const;
  // The route without conditions for requests of this name, or null.
  const PlannedRoute* find_default(std::string_view name) const;
  // The policies for a request as this route sends it on: the route's, or else that of the next one
  // that matches; the roles of all that match; and the policy of the route named after it. So no
  // added header gets a caller around a role.
  std::vector<AccessPolicy> access_for(const PlannedRoute& route, const Request& request) const;
  const std::vector<PlannedRoute>& routes() const { return routes_; }
  bool has_given_routes() const { return !named_groups_.empty(); }
  core::Contract contract(const core::GroupContext& group) const;
  friend bool operator==(const RouteTable&, const RouteTable&) = default;

 private:
  using Connections = std::span<const core::Connection>;
  std::string add(const std::string& name, const routes::Route& source, Connections connections);
  void add_default(const std::string& name, Connections connections);

  std::vector<PlannedRoute> routes_;    // The most specific first.
  RoutingSettings by_name_;             // The groups of the routes without conditions.
  std::set<std::string> named_groups_;  // By the given routes.
  std::string error_;
};

}  // namespace serving
