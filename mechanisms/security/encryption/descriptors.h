// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kEncryptor{
    .name = "encryptor",
    .title = "Encryption at rest",
    .summary = "Stands in front of any store, and encrypts its values with envelope keys.",
    .products = "AWS Database Encryption SDK, Acra, MongoDB field level encryption",
    .purpose = core::NodeCategory::data,
    .guarantees = {"The store never sees a value", "A value that was altered is never returned",
                   "No rotation loses a key"},
    .usual_role = "unlocked",
    .main_settings = {"workers", "time", "queue.length"},
    .workers = {.count = "workers", .time = "time"},
    .provides = {core::Interface::store},
    .uses = {core::Interface::store, core::Interface::identity},
    .companion = {.kind = "key-service", .is_called = true},
    .sees_all_writes = true,
};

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
};

}  // namespace descriptors
