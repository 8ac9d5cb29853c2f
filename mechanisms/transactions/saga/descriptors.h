// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kSagaRemedies{remedies::kReplicate};
inline constexpr core::Descriptor kSaga{
    .name = "saga",
    .title = "Services with sagas",
    .summary =
        "Services that change several accounts step by step, and undo the steps when one fails.",
    .products = "Temporal",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"A saga that fails is undone step by step, exactly once",
                   "Others can see it half done"},
    .main_settings = {"style", "semantic_locks", "step_timeout"},
    .key_metrics = {{{.name = "saga_open_steps",
                      .title = "Steps of open sagas",
                      .caption = "open steps",
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .data = {.accounts = "accounts", .balance = "balance"},
    .provides = {core::Interface::store},
    .operations = {core::Function::statements},
    .properties = {core::Property::durable},
    .costs = core::kDatabaseCosts,
    .remedies = kSagaRemedies,
};

}  // namespace descriptors
