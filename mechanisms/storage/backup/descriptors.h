// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kBackup{
    .name = "backup",
    .title = "Backup server",
    .summary = "Stands in front of any store, archives its writes, and restores it to any moment.",
    .products = "pgBackRest, WAL-G, DynamoDB point-in-time recovery",
    .purpose = core::NodeCategory::data,
    .guarantees = {"A restore returns the data as it was archived at that moment",
                   "A damaged snapshot is never restored"},
    .usual_role = "archiving",
    .main_settings = {"snapshot_every", "full_every", "keep"},
    .workers = {.count = "workers", .time = "time"},
    .provides = {core::Interface::store},
    .uses = {core::Interface::store},
    .sees_all_writes = true,
};

}  // namespace descriptors
