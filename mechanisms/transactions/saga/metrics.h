// Metrics of services that run sagas.
#pragma once
#include "mechanisms/core/metric.h"

namespace saga::metrics {

using Kind = core::Metric::Kind;
using core::BetterDirection;
inline constexpr core::Metric kCompleted{"saga_completed_total", Kind::counter, "sagas",
                                         "Sagas whose steps were all done.",
                                         BetterDirection::higher};
inline constexpr core::Metric kCompensated{"saga_compensated_total", Kind::counter, "sagas",
                                           "Sagas that failed, and whose steps were undone.",
                                           BetterDirection::lower};
inline constexpr core::Metric kOpen{
    "saga_open_steps", Kind::gauge, "steps",
    "Steps done here by sagas that have not ended. They may still be undone."};
inline constexpr core::Metric kAccounts{"saga_accounts_sum", Kind::gauge, "coins",
                                        "The total balance of all accounts here."};

}  // namespace saga::metrics
