// Messages between an NTP client and its servers: the four timestamps, and the server's own error
// bound (RFC 5905, section 7.3).
#pragma once
#include <variant>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"

namespace ntp {

struct Request {
  core::Time origin{};  // T1: when the request was sent, by the client's clock.
  FIELDS(Request, origin)
};
struct Reply {
  core::Time origin{};               // T1, echoed to identify the request.
  core::Time receive{};              // T2: when the request arrived, by the server's clock.
  core::Time transmit{};             // T3: when the reply left, by the server's clock.
  core::Duration root_dispersion{};  // The server's claimed maximum distance from the true time.
  bool is_primary = true;            // Stratum 1: these are readings of its local clock.
  static constexpr bool kReply = true;
  FIELDS(Reply, origin, receive, transmit, root_dispersion, is_primary)
};
}  // namespace ntp
