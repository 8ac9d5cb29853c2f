// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kDatabase{
    .name = "database",
    .title = "Database",
    .summary = "A database with transactions over several keys, also over several databases.",
    .products = "PostgreSQL, MySQL",
    .purpose = core::NodeCategory::data,
    .guarantees = {"Committed transactions survive a crash", "Aborted transactions change nothing",
                   "Serializable, unless set otherwise"},
    .usual_role = "follower",
    .provides = {core::Interface::store},
    .operations = core::kAtomicOperations,
    .properties = {core::Property::linearizable, core::Property::durable},
};

inline constexpr core::Descriptor kTransactionClient{
    .name = "transaction-client",
    .title = "Transaction clients",
    .summary = "Clients that run transactions: transfers between accounts, audits, lists.",
    .purpose = core::NodeCategory::traffic,
    .load = {.active = "active", .rate = "rate"},
};

}  // namespace descriptors
