#include "mechanisms/caching/server/cache_server_invariants.h"

namespace serving {

std::string CacheServerInvariants::after(std::span<const CacheServer* const> nodes,
                                         std::size_t stepped) {
  last_states_.resize(nodes.size());
  const CacheServer* node = nodes[stepped];
  const LastState before = std::exchange(last_states_[stepped], {});
  if (node == nullptr) return "";
  std::string why;
  const auto& counts = node->write_back_buffer().counts();
  LastState& last = last_states_[stepped];
  last.begun = counts.begun;
  std::uint64_t at_risk = 0;
  node->write_back_buffer().for_each([&](const std::string& key,
                                         const caching::WriteBack::Value& newest,
                                         std::optional<core::Time> since, std::uint64_t writes) {
    at_risk += writes;
    const auto waited = before.since.find(key);
    if (since) last.since.emplace(key, *since);
    if (since && last.begun == before.begun && waited != before.since.end() &&
        *since > waited->second)
      why = "key " + key + " was written again, and its flush delay was reset";
    const auto* cached = node->read_path().cache().peek(key, core::kStart);
    if (cached == nullptr) return;
    if (newest.deleted)
      why = "key " + key + " was deleted, but `" + cached->value + "` is still cached";
    else if (cached->value != newest.value)
      why = "for key " + key + " `" + cached->value + "` is cached, but `" + newest.value +
            "` was written";
  });
  if (counts.writes != counts.stored + at_risk)
    why = std::to_string(counts.writes) + " writes were acknowledged, " +
          std::to_string(counts.stored) + " are stored, but only " + std::to_string(at_risk) +
          " are waiting to be flushed";
  return why.empty() ? "" : node->name() + ": " + why;
}

}  // namespace serving
