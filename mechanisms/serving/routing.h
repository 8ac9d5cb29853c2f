// Which of its connections a node that only passes requests on sends each of them to. Requests are
// told apart by name: that of an endpoint, `store` for a store's operations, or `publish`.
#pragma once
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/contract.h"
#include "mechanisms/serving/messages.h"
#include "mechanisms/serving/upstream_options.h"

namespace serving {

// A connection has a number of one byte in the IDs of its calls.
inline constexpr std::size_t kMaxConnections = 256;
inline constexpr std::string_view kPublishRequests = "publish";
inline constexpr std::string_view kDefaultTopic = "events";

bool serves(const core::Offer& offer, std::string_view name);
std::string_view request_name(const Request& request);
// Whether it is a mirrored copy, or was made for one: see gateway/mirror.h.
bool is_shadow(const Request& request);
std::vector<std::string> request_names(const core::Offer& offer);

struct RoutingSettings {
  static constexpr bool kFlattenSettings = true;
  core::SettingTable<std::string> route;
  bool one_pool = false;
  ConnectionFlaws flaws;
  FIELDS(RoutingSettings, route, one_pool, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"route", "", "", "",
                    "The group that gets these requests, if several serve them. In a proxy, "
                    "conditions and policies may follow, such as `path /api cache 5s`."},
      core::Setting{"one_pool", "", "", "",
                    "Balance over the nodes of all connected groups as one pool, with "
                    "the settings of the first connection. Read when the node starts."}};

  // Nullopt if no connection serves it.
  std::optional<std::size_t> connection_for(std::string_view name,
                                            std::span<const core::Connection> connections) const;
  // Offers what the connections offer. Refuses a request that has two ways to go, and a connection
  // that would get none.
  core::Contract forwarding_contract(const core::GroupContext& group,
                                     const std::set<std::string>& used_otherwise = {}) const;
};

// An error if it has too many, or an empty string.
std::string check_connection_count(const core::GroupContext& group);

// Each endpoint loses the property, unless it has already lost it further on.
void revoke_guarantee(core::Offer& offer, core::Property property, const std::string& reason);
// For a group whose nodes stand in for each other: callers check their health, and it is available
// only if it has several.
void offer_interchangeable_nodes(core::Offer& offer, const core::GroupContext& group);

// The endpoints that change nothing, in whichever of these groups they are called.
std::vector<std::string> read_only_endpoints(std::span<const core::Connection> connections);
// Where a cache keeps an endpoint's answer for a key: `/view/k7`, like the path of a URL.
std::string answer_key(std::string_view endpoint, std::string_view key);

}  // namespace serving
