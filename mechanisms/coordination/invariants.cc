#include "mechanisms/coordination/invariants.h"

namespace coordination {

std::string Invariants::after(std::size_t server, const State& state, const std::string& name) {
  last_checked_.resize(std::max(last_checked_.size(), server + 1));
  if (std::exchange(last_checked_[server], state.index()) == state.index()) return "";
  const auto [it, fresh] = digests_.emplace(state.index(), state.digest());
  if (!fresh && it->second != state.digest())
    return "State Machine Safety: the tree of " + name + " after entry " +
           std::to_string(state.index()) + " differs from that of another server";
  for (const auto& [session, paths] : state.tree().ephemerals())
    if (state.find(session) == nullptr)
      return "Ephemeral nodes go with their session: " + name + " still has " + *paths.begin() +
             ", whose session has ended";
  return "";
}

}  // namespace coordination
