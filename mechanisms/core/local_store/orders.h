// How a store's protocol uses the local store (local_store.h) of its node. Like everything else that
// a step does, the orders are data, which the host carries out after the handler.
//
// A kind gets a local store by having
//
//   void list_rows(storage::Listing&) const;
//
// It must then call commit() for each change that is final on this node, look_up() for each key that
// it reads for a client, and reload() when its data has changed as a whole.
#pragma once
#include <map>
#include <string_view>

#include "mechanisms/core/local_store/change.h"
#include "mechanisms/core/step.h"

namespace storage {

struct Orders {
  std::vector<Change> changes;
  std::vector<std::string> lookups;
  bool reloads = false;

  // These two are for a protocol that leaves its only durable copy to the engine. When it loses the
  // engine, it gets a call of on_settings(), and must save its data in that step.
  bool has_engine = false;
  // Only in start(): what the engine has recovered. Null if the disk has no engine.
  const std::map<std::string, std::string>* recovered = nullptr;
};

// False while nothing reads the local store. The orders are then ignored, and need not be prepared.
inline bool is_in_use(const core::Step& step) { return step.local_store != nullptr; }
inline bool has_engine(const core::Step& step) {
  return is_in_use(step) && step.local_store->has_engine;
}

inline void commit(core::Step& step, Change change) {
  if (is_in_use(step)) step.local_store->changes.push_back(std::move(change));
}
// With an engine, the node waits for the pages that lead to this key.
inline void look_up(core::Step& step, std::string_view key) {
  if (has_engine(step)) step.local_store->lookups.emplace_back(key);
}
// The host calls list_rows() after this step, as it does when the node starts.
inline void reload(core::Step& step) {
  if (is_in_use(step)) step.local_store->reloads = true;
}

}  // namespace storage
