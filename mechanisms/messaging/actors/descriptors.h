// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kActorHost{
    .name = "actor-host",
    .title = "Actor hosts",
    .summary = "Runs and supervises actors, which can move between hosts.",
    .products = "Akka, Orleans",
    .purpose = core::NodeCategory::messaging,
    .nodes = 3,
    .guarantees = {"An actor lives on one host", "A mailbox moves with its actor"},
    .main_settings = {"actors", "rate", "mailbox", "supervisor.strategy"},
    .key_metrics = {{{.name = "actor_mailbox_letters",
                      .title = "Letters in mailboxes",
                      .caption = "waiting",
                      .limit = 100,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .provides = {core::Interface::endpoint},
    .operations = {core::Function::call},
};

}  // namespace descriptors
