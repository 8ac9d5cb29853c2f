// What users request, how often, and what they keep.
#pragma once
#include <array>
#include <string>

#include "mechanisms/caching/paths/read_path.h"
#include "mechanisms/serving/routing.h"
#include "mechanisms/traffic/clients/transaction_mix.h"
#include "mechanisms/traffic/workload/workload.h"

namespace serving {

// A client-side cache, as in a browser or app: fresh values are served without a request.
struct LocalCacheSettings {
  bool on = false;
  caching::ReadSettings read = default_read_settings();
  caching::CacheSettings keep;
  FIELDS(LocalCacheSettings, on, read, keep)
  static constexpr auto kDeclared = std::array{
      core::Setting{"on", "", "", "", "Users cache what they read, in one shared local cache."}};

 private:
  // Users are independent: none waits for another's fetch.
  static caching::ReadSettings default_read_settings() {
    caching::ReadSettings settings;
    settings.lock = false;
    return settings;
  }
};

struct UsersSettings {
  bool active = true;
  double rate = 10;
  std::uint32_t sessions = 10;
  core::Duration think{};
  core::Duration deadline = std::chrono::seconds(1);
  std::uint32_t users = 100;
  std::uint32_t connections = 100;
  double critical_share = 0;
  double sheddable = 0;
  std::uint32_t value_bytes = 0;
  std::uint32_t values = 0;
  bool secret_values = false;
  bool read_back = false;
  bool find_back = false;
  core::Duration read_back_after{};
  workload::ArrivalSettings arrive;
  workload::KeySettings keys;
  bool regional_keys = false;
  workload::MixSettings mix;
  clients::TransactionSettings txn;
  core::SettingTable<double> request;
  core::SettingTable<std::string> header;
  RoutingSettings routing;
  LocalCacheSettings own;
  FIELDS(UsersSettings, active, rate, sessions, think, deadline, users, connections, critical_share,
         sheddable, value_bytes, values, secret_values, read_back, find_back, read_back_after,
         arrive, keys, regional_keys, mix, txn, request, header, routing, own)
  static constexpr auto kDeclared = std::array{
      core::Setting{"active", "", "", "", "Whether the client issues operations automatically."},
      core::Setting{"rate", "0", "1000000", "/s",
                    "Open loop: requests per second, regardless of responses. 0: a closed loop of "
                    "`sessions`."},
      core::Setting{"sessions", "1", "100000", "sessions",
                    "Closed loop: number of users, all starting at once."},
      core::Setting{"think", "0", "1h", "", "Closed loop: think time between a user's requests."},
      core::Setting{"deadline", "1ms", "1h", "",
                    "How long a user waits for an answer before giving up.", "5s"},
      core::Setting{
          "users", "1", "1000000", "users",
          "Open loop: number of distinct users, for per-user limits, balancing and sessions."},
      core::Setting{"connections", "1", "1000000", "connections",
                    "Number of connections that carry the users' requests."},
      core::Setting{"critical_share", "0", "1", "",
                    "Share of requests with the highest criticality."},
      core::Setting{"sheddable", "0", "1", "",
                    "Share of requests that are shed first; the rest are critical."},
      core::Setting{"request", "0", "1000000", "",
                    "How often users send this request, relative to the others."},
      core::Setting{"header", "", "", "",
                    "A header of every request, such as host, path or version."},
      core::Setting{"regional_keys", "", "", "",
                    "Keys begin with the users' region, as in eu-west-1/k7, and may not be stored "
                    "elsewhere."},
      clients::kValueBytes,
      core::Setting{"values", "0", "100000", "values",
                    "Puts write one of v1, v2, .. up to this one. 0: every value is different."},
      core::Setting{"secret_values", "", "", "",
                    "Puts and calls carry card numbers, which no attacker may read."},
      core::Setting{"read_back", "", "", "",
                    "Closed loop: after a write, the user reads that key."},
      core::Setting{"find_back", "", "", "",
                    "Closed loop: after a write, the user searches for the rows with that value."},
      core::Setting{"read_back_after", "0", "1h", "", "How long it waits before that read."}};
  std::string conflict() const {
    if (regional_keys && (mix.transactions > 0 || mix.scans > 0 || txn.total_share() > 0))
      return "regional_keys needs requests for single keys, and no transactions or scans";
    return critical_share + sheddable > 1 ? "critical_share and sheddable add up to more than 1"
                                          : "";
  }
  double weight_of(const std::string& name) const {
    return request.contains(name) ? request.at(name) : 1;
  }
  core::Contract contract(const core::GroupContext& group) const;
};

}  // namespace serving
