#include "mechanisms/coordination/keys.h"

namespace coordination {

std::string key_at(const std::string& path) {
  if (parent_of(path) != "/" || base_name(path) == kLocksNode) return "";
  return path.substr(1);
}

clients::ScanRows scan_keys(const Tree& tree, const std::string& from_path,
                            const std::string& until_path) {
  clients::ScanRows rows;
  if (from_path.empty() || until_path.empty()) return rows;
  for (auto node = tree.nodes().lower_bound(from_path);
       node != tree.nodes().end() && node->first < until_path; ++node)
    if (std::string key = key_at(node->first); !key.empty())
      rows.emplace_back(std::move(key), node->second.data);
  const auto is_untouched = [&](const std::string& key) {
    return tree.find_initial(path_of(key)) != nullptr;
  };
  const storage::InitialData& initial = tree.initial_data();
  for (std::string& key : initial.keys_between(from_path.substr(1), until_path.substr(1),
                                               clients::kMaxScanRows, is_untouched))
    rows.emplace_back(std::move(key), initial.value);
  clients::finish_scan(rows);
  return rows;
}

void commit_keys(core::Step& step, const Tree& tree, const std::vector<NodeEvent>& happened,
                 Index index, storage::Origin origin, storage::Outbox outbox) {
  std::map<std::string, EventType> first_events;
  for (const NodeEvent& event : happened)
    if (event.what != EventType::children) first_events.try_emplace(event.path, event.what);
  for (const auto& [path, first_event] : first_events) {
    storage::Change change{.key = key_at(path), .version = {.position = index}, .origin = origin};
    if (const Tree::Node* const node = tree.find(path)) change.value = node->data;
    // To check that a node is missing, a client creates and removes it.
    const bool never_existed = !change.value && first_event == EventType::created;
    if (change.key.empty() || never_existed) continue;
    step.report_stored(change.key, change.value.value_or(""));
    if (!storage::is_in_use(step)) continue;
    change.outbox = std::exchange(outbox, {});
    storage::commit(step, std::move(change));
  }
}

void list_keys(const Tree& tree, Index index, storage::Listing& rows) {
  for (const auto& [path, node] : tree.nodes())
    if (std::string key = key_at(path); !key.empty())
      rows.push_back({.key = std::move(key),
                      .value = node.data,
                      .version = {.position = index},
                      .origin = storage::Origin::copied});
  for (const std::string& path : tree.touched_initial_paths())
    if (tree.find(path) == nullptr)
      rows.push_back(
          {.key = key_at(path), .version = {.position = index}, .origin = storage::Origin::copied});
}

}  // namespace coordination
