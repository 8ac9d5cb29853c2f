// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kStreamSource{
    .name = "stream-source",
    .title = "Event stream",
    .summary = "One partition of a stream of events, which can be replayed.",
    .purpose = core::NodeCategory::streams,
    .nodes = 2,
    .main_settings = {"rate", "keys", "hot", "delayed"},
    .key_metrics = {{{.name = "stream_source_lag_events",
                      .title = "Unread events",
                      .caption = "events behind",
                      .limit = 1000,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
};

inline constexpr core::Descriptor kStreamWorker{
    .name = "stream-worker",
    .title = "Stream workers",
    .summary = "Reads from stream sources and aggregates its share of the keys in windows.",
    .products = "Flink",
    .purpose = core::NodeCategory::streams,
    .nodes = 3,
    .main_settings = {"time"},
    .key_metrics =
        {{{.name = "stream_watermark_lag_ms", .title = "Watermark lag", .caption = "lag"}}},
};

inline constexpr core::Descriptor kStreamJob{
    .name = "stream-job",
    .title = "Stream job",
    .summary =
        "Counts and sums a topic's messages by key and time of arrival, and writes the results to "
        "a store "
        "or topic.",
    .products = "Flink",
    .purpose = core::NodeCategory::streams,
    .guarantees = {"With checkpoints, every event that is not late counts exactly once"},
    .usual_role = "running",
    .main_settings = {"window", "size", "parallelism", "checkpoint_every"},
    .key_metrics = {{{.name = "stream_source_lag_events",
                      .title = "Unread events",
                      .caption = "events behind",
                      .limit = 1000,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .uses = {core::Interface::store, core::Interface::topic, core::Interface::identity},
    .companion = {.kind = "stream-worker", .is_called = true},
};

}  // namespace descriptors
