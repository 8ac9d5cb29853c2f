// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kChangeRelay{
    .name = "change-relay",
    .title = "Change relay",
    .summary =
        "Publishes a store's changes, and the messages in its outbox. It comes along where needed.",
    .products = "Debezium, DynamoDB Streams, CockroachDB changefeeds, change data capture, CDC",
    .purpose = core::NodeCategory::messaging,
    .nodes = 2,
    .guarantees = {"Every change is published at least once",
                   "With a single node, a key's last message has its latest value"},
    .usual_role = "standby",
    .main_settings = {"takeover"},
    .key_metrics = {{{.name = "relay_unpublished",
                      .title = "Messages to publish",
                      .caption = "to publish",
                      .limit = 1000}}},
    .uses = {core::Interface::store, core::Interface::topic},
    .reads_change_feed = true,
};

}  // namespace descriptors
