// Metrics of producers and consumers, in addition to those that all clients have.
#pragma once
#include "mechanisms/traffic/clients/metrics.h"

namespace messaging {

inline constexpr core::Metric kSent{"producer_messages_total", core::Metric::Kind::counter,
                                    "messages", "Messages that count as sent.",
                                    core::BetterDirection::higher};
inline constexpr core::Metric kBuffered{"producer_buffered", core::Metric::Kind::gauge, "messages",
                                        "Messages waiting to be sent.",
                                        core::BetterDirection::lower};
inline constexpr core::Metric kBufferFull{"producer_dropped_total",
                                          core::Metric::Kind::counter,
                                          "messages",
                                          "Messages that were dropped because the buffer was full.",
                                          core::BetterDirection::lower,
                                          {},
                                          "dropped % messages: its buffer is full"};
inline constexpr core::Metric kBatchSize{"producer_batch_size", core::Metric::Kind::gauge,
                                         "messages", "Messages in the last batch."};
inline constexpr core::Metric kSendLatency{
    "producer_latency_ms", core::Metric::Kind::timing, "ms",
    "From the creation of a batch's oldest message to its acknowledgement.",
    core::BetterDirection::lower};
inline constexpr core::Metric kOversized{"producer_oversized_total", core::Metric::Kind::counter,
                                         "messages",
                                         "Oversized messages that this producer created."};
inline constexpr core::Metric kRejectedMessages{
    "producer_rejected_total", core::Metric::Kind::counter, "messages",
    "Messages given up because the broker rejected their batch.", core::BetterDirection::lower};

inline constexpr core::Metric kConsumed{"consumer_messages_total", core::Metric::Kind::counter,
                                        "messages", "Messages that this consumer has processed.",
                                        core::BetterDirection::higher};
inline constexpr core::Metric kAssigned{"consumer_partitions", core::Metric::Kind::gauge,
                                        "partitions", "Partitions assigned to this consumer."};
inline constexpr core::Metric kAge{"consumer_message_age_ms", core::Metric::Kind::timing, "ms",
                                   "The age of a message when its processing finished.",
                                   core::BetterDirection::lower};
inline constexpr core::Metric kPaused{"consumer_without_partitions_ms", core::Metric::Kind::counter,
                                      "ms", "How long this consumer had nothing to consume.",
                                      core::BetterDirection::lower};
inline constexpr core::Metric kStops{"consumer_stops_total", core::Metric::Kind::counter, "",
                                     "How often this consumer had to give up its last partition.",
                                     core::BetterDirection::lower};
inline constexpr core::Metric kResets{
    "consumer_resets_total", core::Metric::Kind::counter, "",
    "How often a consumer's next offset was no longer in the log.", core::BetterDirection::lower};

}  // namespace messaging
