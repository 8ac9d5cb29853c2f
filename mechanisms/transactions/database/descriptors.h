// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kDatabaseRemedies{remedies::kReplicate, remedies::kBecomeMultiLeader};
inline constexpr core::Descriptor kDatabase{
    .name = "database",
    .title = "Database",
    .summary = "A database with transactions over several keys, also over several databases.",
    .products = "PostgreSQL, MySQL, SQL Server, Oracle",
    .purpose = core::NodeCategory::data,
    .guarantees = {"Committed transactions survive a crash", "Aborted transactions change nothing",
                   "Serializable, unless set otherwise"},
    .usual_role = "follower",
    .main_settings = {"isolation", "control", "deadlocks", "time"},
    .key_metrics = {{{.name = "database_lock_waiting",
                      .title = "Transactions waiting for locks",
                      .caption = "lock waits",
                      .limit = 20}}},
    .workers = {.time = "time"},
    .data = {.accounts = "accounts", .balance = "balance"},
    .consistency = {.without_snapshots = "isolation=read-committed isolation=read-uncommitted",
                    .write_skew = "isolation=snapshot",
                    .split_commits = "protocol=three-phase"},
    .provides = {core::Interface::store},
    .operations = core::kStoreOperations | core::Operations{core::Function::statements},
    .properties = {core::Property::linearizable, core::Property::durable},
    .costs = core::kDatabaseCosts,
    .remedies = kDatabaseRemedies,
};

}  // namespace descriptors
