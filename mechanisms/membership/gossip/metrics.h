// The metrics of gossiping nodes.
#pragma once
#include "mechanisms/core/metric.h"

namespace gossip {

using Kind = core::Metric::Kind;
using core::BetterDirection;
inline constexpr core::Metric kKnown{"gossip_known", Kind::gauge, "rumors",
                                     "Rumors that this node knows."};
inline constexpr core::Metric kSpreading{"gossip_spreading", Kind::gauge, "rumors",
                                         "Rumors that this node is spreading."};
inline constexpr core::Metric kMessages{
    "gossip_messages_total", Kind::counter, "messages",
    "Messages that this node sent, including requests and acknowledgements."};
inline constexpr core::Metric kCopies{"gossip_copies_total", Kind::counter, "rumors",
                                      "Copies of rumors that this node sent."};
inline constexpr core::Metric kInVain{"gossip_in_vain_total", Kind::counter, "rumors",
                                      "Copies received of rumors that this node already knew.",
                                      BetterDirection::lower};
inline constexpr core::Metric kAge{
    "gossip_age_ms", Kind::timing, "ms",
    "Age of a rumor on arrival, measured between its author's clock and this node's.",
    BetterDirection::lower};

}  // namespace gossip
