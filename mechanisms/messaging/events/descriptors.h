// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kLedger{
    .name = "ledger",
    .title = "Event-sourced ledger",
    .summary = "Event-sourced accounts: the first node takes commands, the others answer queries.",
    .purpose = core::NodeCategory::messaging,
    .nodes = 3,
    .guarantees = {"A projection equals a replay of the log", "No account is overdrawn"},
    .main_settings = {"rate", "view", "read_your_writes", "snapshot_every"},
    .key_metrics = {{{.name = "projection_lag_events",
                      .title = "Projection lag",
                      .caption = "events behind",
                      .limit = 100}}},
};

}  // namespace descriptors
