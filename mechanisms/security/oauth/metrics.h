// What an authorization server and its client library measure.
#pragma once
#include "mechanisms/core/metric.h"

namespace oauth {

inline constexpr core::Metric kIssued{"auth_tokens_issued_total", core::Metric::Kind::counter,
                                      "tokens", "Access tokens issued."};
inline constexpr core::Metric kReuses{
    "auth_reuses_detected_total", core::Metric::Kind::counter, "tokens",
    "Codes and refresh tokens that were used twice, which is a sign of theft.",
    core::BetterDirection::lower};
inline constexpr core::Metric kSigningKeys{"auth_signing_keys", core::Metric::Kind::gauge, "keys",
                                           "Signing keys that are published."};
inline constexpr core::Metric kInvalid{"auth_tokens_rejected_total",
                                       core::Metric::Kind::counter,
                                       "requests",
                                       "Requests whose token was not valid.",
                                       core::BetterDirection::lower,
                                       {},
                                       "rejects %/s: bad token"};
inline constexpr core::Metric kThiefServed{
    "thief_served_total",
    core::Metric::Kind::counter,
    "requests",
    "Requests with a stolen or forged token that were served.",
    core::BetterDirection::lower,
    {},
    "a thief gets in %/s"};
inline constexpr core::Metric kThiefRefused{"thief_refused_total", core::Metric::Kind::counter,
                                            "requests", "A thief's attempts that failed."};

}  // namespace oauth
