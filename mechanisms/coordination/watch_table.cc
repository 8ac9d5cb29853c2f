#include "mechanisms/coordination/watch_table.h"

namespace coordination {

std::set<SessionId> WatchTable::trigger(const NodeEvent& happened) {
  std::set<SessionId> watchers;
  for (const WatchType aspect : {WatchType::data, WatchType::children}) {
    if (!watch_matches({aspect, happened.path, true}, happened)) continue;
    if (auto found = watches_.extract({happened.path, aspect})) watchers.merge(found.mapped());
  }
  return watchers;
}

void WatchTable::remove_session(SessionId session) {
  for (auto it = watches_.begin(); it != watches_.end();)
    if (it->second.erase(session) > 0 && it->second.empty()) it = watches_.erase(it);
    else ++it;
}

std::size_t WatchTable::size() const {
  std::size_t count = 0;
  for (const auto& [watch, sessions] : watches_) count += sessions.size();
  return count;
}

std::vector<NodeEvent> missed_events(const Tree& tree, const Watch& watch, Index since) {
  if (tree.find_initial(watch.path) != nullptr) return {};
  const Tree::Node* const node = tree.find(watch.path);
  if (node == nullptr)
    return watch.there ? std::vector<NodeEvent>{{EventType::removed, watch.path}}
                       : std::vector<NodeEvent>{};
  if (!watch.there) return {{EventType::created, watch.path}};
  // It was removed, and created again.
  if (node->stat.created > since) return {{EventType::removed, watch.path}};
  if (watch.aspect == WatchType::data && node->stat.modified > since)
    return {{EventType::changed, watch.path}};
  if (watch.aspect == WatchType::children && node->stat.children_modified > since)
    return {{EventType::children, watch.path}};
  return {};
}

}  // namespace coordination
