// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kCellRouterRemedies{remedies::kAddNodes};
inline constexpr core::Descriptor kCellRouter{
    .name = "cell-router",
    .title = "Cell router",
    .summary = "Sends each user to one of several independent copies of a system.",
    .products = "AWS cells, Shopify pods",
    .purpose = core::NodeCategory::traffic,
    .guarantees = {"A user is served by one cell at a time",
                   "A key with a region stays in that region"},
    .main_settings = {"workers", "time", "move_timeout"},
    .workers = {.count = "workers", .time = "time"},
    .provides = {core::Interface::endpoint},
    .uses = {core::Interface::store, core::Interface::endpoint, core::Interface::identity},
    .routes_to_cells = true,
    .remedies = kCellRouterRemedies,
};

}  // namespace descriptors
