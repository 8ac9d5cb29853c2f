// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/design/remedies.h"

namespace descriptors {

inline constexpr std::array kKeyServiceRemedies{remedies::kReplicate};
inline constexpr core::Descriptor kKeyService{
    .name = "key-service",
    .title = "Key service",
    .summary =
        "Keeps the master keys that wrap the data keys of encrypted stores, and rotates them.",
    .products = "AWS KMS, Google Cloud KMS, Vault",
    .purpose = core::NodeCategory::security,
    .guarantees = {"A master key never leaves it",
                   "A master key is destroyed only when no data key needs it"},
    .usual_role = "keeper",
    .keeps_master_keys = true,
    .remedies = kKeyServiceRemedies,
};

}  // namespace descriptors
