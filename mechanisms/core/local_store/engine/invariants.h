// The first guarantee of a storage engine (engine.h), as a part of its store's invariants.
#pragma once
#include <algorithm>

#include "mechanisms/core/local_store/engine/engine.h"

namespace storage {

// Watches one node. Reading a whole tree takes long, so it looks only after a checkpoint.
class EngineInvariants {
 public:
  // `written()`: what the store has given its engine.
  std::string after(const Engine& engine, const auto& written) {
    if (!engine.is_on() || checkpoints_ == engine.checkpoint_count()) return "";
    checkpoints_ = engine.checkpoint_count();
    KeyValues differences;
    std::ranges::set_symmetric_difference(engine.scan(), written(),
                                          std::inserter(differences, differences.end()));
    if (differences.empty()) return "";
    return "The storage engine returns the last value written: it does not for " +
           differences.begin()->first;
  }
  friend bool operator==(const EngineInvariants&, const EngineInvariants&) = default;

 private:
  std::uint64_t checkpoints_ = 0;
};

}  // namespace storage
