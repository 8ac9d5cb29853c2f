// Database metrics.
#pragma once
#include "mechanisms/core/metric.h"

namespace transactions::metrics {

using Kind = core::Metric::Kind;
using core::BetterDirection;
inline constexpr core::Metric kCommits{"database_commits_total", Kind::counter, "transactions",
                                       "Transactions that were committed.",
                                       BetterDirection::higher};
inline constexpr core::Metric kAborts{"database_aborts_total", Kind::counter, "transactions",
                                      "Aborted attempts. Most are retried.",
                                      BetterDirection::lower};
inline constexpr core::Metric kConflicts = core::with_meaning(
    core::Metric::Meaning::conflict,
    {"database_conflicts_total", Kind::counter, "transactions",
     "Attempts that were aborted because another wanted the same keys.", BetterDirection::lower});
inline constexpr core::Metric kDeadlocks{"database_deadlocks_total", Kind::counter, "",
                                         "Cycles of transactions waiting for each other.",
                                         BetterDirection::lower};
inline constexpr core::Metric kWaiting{"database_lock_waiting", Kind::gauge, "transactions",
                                       "Transactions waiting for a lock.", BetterDirection::lower};
inline constexpr core::Metric kInDoubt{
    "database_in_doubt", Kind::gauge, "transactions",
    "Transactions that voted yes and do not know the decision. They keep their locks.",
    BetterDirection::lower};
inline constexpr core::Metric kVersions{"database_versions", Kind::gauge, "versions",
                                        "Versions of keys that are kept."};
inline constexpr core::Metric kLogWrites{"database_log_writes_total", Kind::counter, "writes",
                                         "Records forced to the write-ahead log.",
                                         BetterDirection::lower};
inline constexpr core::Metric kAccounts{"database_accounts_sum", Kind::gauge, "coins",
                                        "The total balance of all accounts here."};
inline constexpr core::Metric kLockWait =
    core::with_meaning(core::Metric::Meaning::lock_wait,
                       {"database_lock_wait_ms", Kind::timing, "ms",
                        "How long a transaction waited for a lock, until it got it or was aborted.",
                        BetterDirection::lower});

}  // namespace transactions::metrics
