#include "mechanisms/serving/upstream_options.h"

namespace serving {

ConnectionSettings ConnectionSettings::of(const core::Connection& connection) {
  ConnectionSettings settings;
  for (const auto& [setting, value] : connection.settings)
    core::set_setting(settings, setting, value);
  return settings;
}

std::vector<core::IgnoredSettings> ConnectionSettings::ignored_on(
    const core::Connection& connection) {
  const core::Offer& offer = connection.offer;
  const std::string callee = "`" + connection.group + "`";
  std::vector<core::IgnoredSettings> ignored;
  if (!offer.is_store() && offer.read_only_endpoints.empty())
    ignored.push_back(
        {{"hedge"},
         "only reads are safe to send twice, and every call to " + callee + " may write"});
  if (!offer.has_keys() && !offer.is_topic())
    ignored.push_back({{"audit"}, callee + " is not a store or a topic"});
  if (offer.shards > 1)
    ignored.push_back({{"shuffle_shard", "pool.spare", "pool.backups"},
                       "each shard of " + callee + " needs its own nodes"});
  if (!offer.is_registry) ignored.push_back({{"min_ttl"}, callee + " is not a registry"});
  if (!offer.has_routing_table)
    ignored.push_back(
        {{"route", "read_from", "scatter", "salt"}, callee + " has no routing table"});
  else if (of(connection).route == RoutingMode::table)
    ignored.push_back({{"balance", "pool", "hash_by", "shuffle_shard", "health_checks", "health",
                        "outlier_detection", "outliers"},
                       "the routing table of " + callee + " chooses the node"});
  else ignored.push_back({{"read_from", "scatter", "salt"}, "it needs route = table"});
  return ignored;
}

}  // namespace serving
