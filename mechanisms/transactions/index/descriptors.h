// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kTableRemedies{remedies::kReplicate};
inline constexpr core::Descriptor kTable{
    .name = "table",
    .title = "Indexed table",
    .summary = "A shard of a table with a secondary index, local or global.",
    .products = "DynamoDB secondary indexes",
    .purpose = core::NodeCategory::data,
    .nodes = 4,
    .guarantees = {"Linearizable for each key",
                   "The index agrees with the rows, unless it is asynchronous"},
    .main_settings = {"index", "lag", "rows"},
    .key_metrics = {{{.name = "index_backlog",
                      .title = "Index backlog",
                      .caption = "not indexed",
                      .limit = 100,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .data = {.without_index = "index=none"},
    .provides = {core::Interface::store},
    .operations = {core::Function::get, core::Function::put, core::Function::scan,
                   core::Function::find},
    .properties = {core::Property::linearizable, core::Property::durable},
    .costs = core::kDatabaseCosts,
    .remedies = kTableRemedies,
};

}  // namespace descriptors
