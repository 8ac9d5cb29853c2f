// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kBackup{
    .name = "backup",
    .title = "Backup server",
    .summary = "Stands beside any store, archives its changes, and restores it to any moment.",
    .products = "pgBackRest, WAL-G, DynamoDB point-in-time recovery",
    .purpose = core::NodeCategory::data,
    .guarantees = {"A restore returns the data as it was at that moment",
                   "A damaged snapshot is never restored"},
    .usual_role = "archiving",
    .main_settings = {"snapshot_every", "full_every", "keep"},
    .data = {.snapshots = "keep", .chain_length = "full_every"},
    .uses = {core::Interface::store},
    .archives_store = true,
    .reads_change_feed = true,
};

}  // namespace descriptors
