// The tree as a store: each child of the root is a key, except the one under which locks live.
#pragma once
#include "mechanisms/coordination/tree.h"
#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/interfaces/store/scan.h"

namespace coordination {

inline constexpr std::string_view kLocksNode = "locks";

inline std::string path_of(const std::string& key) { return "/" + key; }
// Empty if the node is not a key.
std::string key_at(const std::string& path);

clients::ScanRows scan_keys(const Tree& tree, const std::string& from_path,
                            const std::string& until_path);

// For the local store. `index`: that of the last command.
void commit_keys(core::Step& step, const Tree& tree, const std::vector<NodeEvent>& happened,
                 Index index, storage::Origin origin, storage::Outbox outbox = {});
void list_keys(const Tree& tree, Index index, storage::Listing& rows);

}  // namespace coordination
