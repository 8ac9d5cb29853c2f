#include "mechanisms/replication/leaderless/durable.h"

#include "mechanisms/core/fingerprint.h"

namespace leaderless {

Digest digest_of(const std::string& key, const Versions& versions) {
  const core::Bytes bytes = core::encode(versions);
  const std::string_view view(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  const Digest digest = core::fingerprint(core::fingerprint(2, key), view);
  return digest == 0 ? 1 : digest;
}

void Durable::write_snapshot(core::Step& step) const {
  for (const auto& [place, versions] : keys)
    step.persist(SaveKey{.key = place.second, .versions = versions});
  for (const auto& [whose, hint] : hints)
    step.persist(SaveHint{
        .owner = whose.first, .key = whose.second, .versions = hint.versions, .since = hint.since});
  for (const auto& [node, member] : members) step.persist(SaveMember{member});
  if (minted != WriterIdentity{}) step.persist(SaveWriterIdentity{minted});
  if (widest > 0) step.persist(SaveMaxReplicas{widest});
}

}  // namespace leaderless
