// The settings of a replicated group (server.h): those of the node that it runs, and how its shards
// are replicated.
#pragma once
#include <array>
#include <string>
#include <type_traits>

#include "mechanisms/consensus/any_settings.h"
#include "mechanisms/consensus/store/range_settings.h"
#include "mechanisms/core/contract.h"

namespace replicated {

// A database already has the settings of a log, for its replicated decisions. They are used for its
// shards instead.
template <class OfShard>
concept HasLogSettings = std::is_same_v<decltype(OfShard::log), consensus::AnySettings>;
struct NoSettings {
  FIELDS(NoSettings)
  static constexpr std::array<core::Setting, 0> kDeclared{};
};

template <class OfShard>
OfShard default_shard_settings() {
  if constexpr (requires { OfShard::defaults_when_replicated(); })
    return OfShard::defaults_when_replicated();
  else return {};
}

template <class OfShard>
struct Settings {
  OfShard shard = default_shard_settings<OfShard>();
  std::uint32_t copies = 3;
  core::Duration rebalance_leaders = std::chrono::seconds(1);
  core::Duration replace_after = std::chrono::seconds(5);
  std::conditional_t<HasLogSettings<OfShard>, NoSettings, consensus::AnySettings> log;
  FIELDS(Settings, shard, copies, rebalance_leaders, replace_after, log)
  static constexpr std::array kDeclared{
      core::Setting{"copies", "1", "15", "nodes",
                    "How many nodes hold a copy of each shard. Read at startup."},
      core::Setting{
          "rebalance_leaders", "0", "1h", "",
          "How often nodes that lead more shards than others transfer some leaderships; 0: never."},
      core::Setting{"replace_after", "0", "24h", "",
                    "When a node has been silent for this long, its copies are replaced on other "
                    "nodes; 0: never."}};

  const consensus::AnySettings& log_settings() const {
    if constexpr (HasLogSettings<OfShard>) return shard.log;
    else return log;
  }
  consensus::RangeSettings range_settings(std::size_t shards) const {
    consensus::RangeSettings result;
    result.ranges = static_cast<std::uint32_t>(shards);
    result.copies = copies;
    result.rebalance_leaders = rebalance_leaders;
    result.replace_after = replace_after;
    result.rebalance = std::chrono::milliseconds(200);
    return result;
  }
  std::string conflict() const {
    if constexpr (requires { shard.conflict_when_replicated(); })
      if (std::string why = shard.conflict_when_replicated(); !why.empty()) return why;
    if (replace_after != core::Duration{} && replace_after < 2 * range_settings(1).rebalance)
      return "nodes report to each other every 200 ms: set `replace_after` to at least 400ms";
    return "";
  }
  // To a single node, the group has no others.
  core::Contract contract(core::GroupContext group) const requires requires {
    shard.contract(group);
  }
  {
    group.nodes = 1;
    return shard.contract(group);
  }
};

}  // namespace replicated
