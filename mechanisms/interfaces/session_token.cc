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

void SessionToken::join(const SessionToken& other) { join_counters(positions, other.positions); }

}  // namespace interfaces
