// What a recording says about the attacker.
#pragma once
#include <array>
#include <string>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/metric.h"

namespace world {

enum class Exposure : std::uint8_t {
  unreadable,  // It is encrypted.
  readable,    // But it holds no known secret.
  secret,
  served,    // The attacker's own request.
  rejected,  // Likewise.
};
constexpr auto names(Exposure) {
  return std::array<std::string_view, 5>{"unreadable", "readable", "secret", "served", "rejected"};
}

// The body of a `capture` event.
struct Capture {
  Exposure exposure{};
  std::string what;  // `access token`, `Request`
  std::string text;  // What the attacker sees of it.
  FIELDS(Capture, exposure, what, text)
};

inline constexpr core::Metric kCaptures{"attacker_captures_total", core::Metric::Kind::counter,
                                        "captures",
                                        "Messages, disks and tokens that the attacker has got."};
inline constexpr core::Metric kSecretsLeaked{"attacker_secrets_total", core::Metric::Kind::counter,
                                             "secrets", "Secrets that the attacker could read.",
                                             core::BetterDirection::lower};
inline constexpr core::Metric kForgeriesServed{
    "attacker_requests_served_total", core::Metric::Kind::counter, "requests",
    "Replayed or altered requests that were served.", core::BetterDirection::lower};
inline constexpr std::array kAttackerMetrics{&kCaptures, &kSecretsLeaked, &kForgeriesServed};

}  // namespace world
