#include "mechanisms/interfaces/session_token.h"

#include <algorithm>

namespace interfaces {
namespace {

void join_counters(SessionToken::ByStore& ours, const SessionToken::ByStore& theirs) {
  for (const auto& [store, counters] : theirs) {
    SessionToken::Counters& joined = ours[store];
    for (const auto& [id, count] : counters) joined[id] = std::max(joined[id], count);
  }
}

}  // namespace

const SessionToken::Counters& SessionToken::position_in(core::NodeId store) const {
  static const Counters kNone;
  const auto found = positions.find(store);
  return found == positions.end() ? kNone : found->second;
}

const SessionToken::Counters* SessionToken::context_of(const std::string& key,
                                                       core::NodeId store) const {
  const auto stores = contexts.find(key);
  if (stores == contexts.end()) return nullptr;
  // The entry of kNobody stands for a read that has reached no store.
  for (const core::NodeId source : {store, core::NodeId(core::kNobody)})
    if (stores->second.contains(source)) return &stores->second.at(source);
  return nullptr;
}

SessionToken SessionToken::for_key(const std::string& key) const {
  SessionToken token{.positions = positions};
  if (const auto found = contexts.find(key); found != contexts.end()) token.contexts.insert(*found);
  return token;
}

void SessionToken::join(const SessionToken& other) {
  join_positions(other);
  for (const auto& [key, stores] : other.contexts) join_counters(contexts[key], stores);
}

void SessionToken::join_positions(const SessionToken& other) {
  join_counters(positions, other.positions);
}

}  // namespace interfaces
