// The metrics of NTP clients and servers, under the names that operators know.
#pragma once
#include "mechanisms/core/metric.h"

namespace ntp {

using Kind = core::Metric::Kind;
inline constexpr core::Metric kOffset{"ntp_offset_ms", Kind::gauge, "ms",
                                      "Offset of the adjusted clock from the servers at the last "
                                      "comparison: the amount left to slew."};
inline constexpr core::Metric kDelay{
    "ntp_delay_ms", Kind::gauge, "ms",
    "Round-trip time of the sample chosen by the clock filter, for the nearest trusted server.",
    core::BetterDirection::lower};
inline constexpr core::Metric kJitter{
    "ntp_jitter_ms", Kind::gauge, "ms",
    "Root mean square distance of that server's other samples from the chosen one.",
    core::BetterDirection::lower};
inline constexpr core::Metric kErrorBound{
    "ntp_error_bound_ms", Kind::gauge, "ms",
    "The client's bound on its distance from the true time. Grows until the next sample.",
    core::BetterDirection::lower};
inline constexpr core::Metric kDrift{
    "ntp_drift_ppm", Kind::gauge, "ppm",
    "Estimate of how much faster the local clock runs than the servers' clocks."};
inline constexpr core::Metric kCorrection{
    "ntp_correction_ms", Kind::gauge, "ms",
    "The correction applied to the local clock: adjusted time minus local time."};
inline constexpr core::Metric kSelected{"ntp_servers_selected", Kind::gauge, "servers",
                                        "Servers that a majority agrees with.",
                                        core::BetterDirection::higher};
inline constexpr core::Metric kFalsetickers{"ntp_falsetickers", Kind::gauge, "servers",
                                            "Servers that the majority outvoted.",
                                            core::BetterDirection::lower};
inline constexpr core::Metric kSteps{"ntp_steps_total", Kind::counter, "",
                                     "How often the adjusted clock was stepped instead of slewed."};
inline constexpr core::Metric kBogus{
    "ntp_bogus_replies_total", Kind::counter, "messages",
    "Replies that match no request, or have impossible timestamps.", core::BetterDirection::lower};
inline constexpr core::Metric kRequests{"ntp_requests_total", Kind::counter, "messages",
                                        "Requests that this server answered."};

}  // namespace ntp
