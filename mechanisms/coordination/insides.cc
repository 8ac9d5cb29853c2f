#include "mechanisms/coordination/insides.h"

#include "mechanisms/core/abbreviate.h"

namespace coordination {

Insides make_insides(const Service& service) {
  constexpr std::size_t kSessionsShown = 8;
  const State& state = service.state();
  Insides shown;
  shown.nodes = state.tree().size();
  shown.watches = service.watches();
  shown.space = state.tree().used_bytes();
  shown.of_history = state.tree().history_bytes();
  shown.quota = service.settings().quota;
  shown.no_space = state.has_space_alarm();
  for (const auto& [id, session] : state.sessions()) {
    if (shown.sessions.size() == kSessionsShown) break;
    SessionInsides insides{id, session.timeout, {}};
    const auto owned = state.tree().ephemerals().find(id);
    if (owned != state.tree().ephemerals().end())
      insides.ephemerals.assign(owned->second.begin(), owned->second.end());
    shown.sessions.push_back(std::move(insides));
  }
  shown.more_sessions = state.sessions().size() - shown.sessions.size();
  for (const std::string& path : state.tree().recent_paths()) {
    const Tree::Node& node = *state.tree().find(path);
    // In the same form as in the run's history, so that a key can be followed.
    shown.newest.push_back(
        {path.size() == 1 ? path : path.substr(1),
         node.stat.version + 1,
         {{core::abbreviate(node.data, 24), core::kNobody, node.stat.version + 1}}});
  }
  return shown;
}

}  // namespace coordination
