// Metrics of group members.
#pragma once
#include "mechanisms/core/metric.h"

namespace membership {

using Kind = core::Metric::Kind;
using core::BetterDirection;
inline constexpr core::Metric kAlive{
    "membership_alive", Kind::gauge, "nodes",
    "Nodes of the group that this one considers alive, itself included."};
inline constexpr core::Metric kDeaths{"membership_deaths_total", Kind::counter, "nodes",
                                      "How often this node considered another one dead."};
inline constexpr core::Metric kFalseAlarms{
    "membership_false_alarms_total", Kind::counter, "nodes",
    "How often this node declared a node dead that had not stopped.", BetterDirection::lower};
inline constexpr core::Metric kSilence{
    "membership_detection_ms", Kind::timing, "ms",
    "How long a node had been silent when this one considered it dead.", BetterDirection::lower};
inline constexpr core::Metric kSent{"membership_messages_total", Kind::counter, "messages",
                                    "Heartbeats, pings and answers that this node sent."};
inline constexpr core::Metric kPhi{
    "membership_phi", Kind::gauge, "",
    "The highest phi of all nodes that are considered alive, when this one last sent a heartbeat."};
inline constexpr core::Metric kSuspicions{
    "membership_suspicions_total", Kind::counter, "nodes",
    "How often this node suspected another one, because it did not answer. SWIM only."};
inline constexpr core::Metric kRefutations{
    "membership_refutations_total", Kind::counter, "",
    "How often this node refuted a claim that it was suspected or dead. SWIM only."};
inline constexpr core::Metric kHealth{"membership_local_health", Kind::gauge, "",
                                      "0 while this node's own pings succeed. At 3, it waits 4 "
                                      "times as long for an answer. Lifeguard only.",
                                      BetterDirection::lower};

}  // namespace membership
