// A route of a gateway: which requests it takes, where they go, and what is done on the way.
//
//   catalog.browse host shop.example path /products cache 5s limit 100/s
//
// It begins with GROUP, or with GROUP.ENDPOINT to call that endpoint whatever was asked for. These conditions may follow, and all must hold. A route without any takes the requests that have its name.
//
//   host NAME            `*.example` stands for any subdomain
//   path /PREFIX         by whole segments
//   header NAME=VALUE    may be repeated
//   version V            the API version: the header `version`
//
// And these policies:
//
//   auth POLICY          who may use it: `public`, any valid `token`, or `role=admin,staff`
//   limit N/s [burst N]  a token bucket, on each node of the gateway
//   cache TIME           answers are reused for this long
//   per-user             each user has a limit and cached answers of their own
//   mirror GROUP [N%]    a copy goes to a shadow, whose answer is compared and discarded
#pragma once
#include <map>
#include <string>
#include <string_view>

#include "mechanisms/core/time.h"

namespace routes {

// A route is a setting of its gateway: `route.checkout`.
inline constexpr std::string_view kSettingPrefix = "route.";
// Marks a mirrored request, and all calls that are made for it.
inline constexpr std::string_view kShadowHeader = "shadow";

struct Route {
  std::string group{}, endpoint{};
  std::string host{}, path{};
  std::map<std::string, std::string> headers{};
  std::string auth{};
  std::uint32_t limit = 0;  // Per second; 0: none.
  std::uint32_t burst = 0;  // 0: as many as in a second.
  core::Duration cache{};
  bool per_user = false;
  std::string mirror{};
  std::uint32_t mirror_percent = 100;

  bool has_conditions() const { return !host.empty() || !path.empty() || !headers.empty(); }
  bool matches_host(std::string_view requested) const;
  bool matches_path(std::string_view requested) const;
  friend bool operator==(const Route&, const Route&) = default;
};

// Returns what is wrong, or an empty string. Whether the groups exist is not checked here.
std::string parse_route(std::string_view text, Route& route);
std::string format_route(const Route& route);

}  // namespace routes
