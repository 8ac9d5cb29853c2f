// A replica's durable state, which keeps it from contradicting its own messages after a crash.
#pragma once
#include <algorithm>
#include <map>
#include <optional>

#include "mechanisms/consensus/pbft/messages.h"
#include "mechanisms/core/step.h"

namespace pbft {

struct SaveView {
  View view{};
  bool changing{};  // It has left the previous view, and this one has not started yet.
  FIELDS(SaveView, view, changing)
};
struct SaveAccepted {
  PrePrepare proposal;
  FIELDS(SaveAccepted, proposal)
};
struct SavePrepared {
  PreparedCertificate proof;
  FIELDS(SavePrepared, proof)
};
struct SaveStableCheckpoint {
  StateTransfer checkpoint;
  FIELDS(SaveStableCheckpoint, checkpoint)
};
struct SaveNewView {
  NewView began;
  FIELDS(SaveNewView, began)
};

struct Durable {
  SaveView view;
  std::map<Sequence, PrePrepare> accepted;           // The latest for each sequence number,
  std::map<Sequence, PreparedCertificate> prepared;  // and the latest that was prepared.
  StateTransfer stable;                              // Sequence 0: none.
  std::optional<NewView> began;  // Proof that the view has started, for replicas that missed it.

  using Writes =
      core::Types<SaveView, SaveAccepted, SavePrepared, SaveStableCheckpoint, SaveNewView>;
  void apply(const SaveView& save) { view = save; }
  void apply(const SaveAccepted& save) { accepted[save.proposal.sequence] = save.proposal; }
  void apply(const SavePrepared& save) { prepared[save.proof.proposal.sequence] = save.proof; }
  void apply(const SaveStableCheckpoint& save) {
    stable = save.checkpoint;
    accepted.erase(accepted.begin(), accepted.upper_bound(stable.state.sequence));
    prepared.erase(prepared.begin(), prepared.upper_bound(stable.state.sequence));
  }
  void apply(const SaveNewView& save) { began = save.began; }
  void write_snapshot(core::Step& step) const {
    step.persist(view);
    if (began) step.persist(SaveNewView{*began});
    if (stable.state.sequence > 0) step.persist(SaveStableCheckpoint{stable});
    for (const auto& [sequence, proposal] : accepted) step.persist(SaveAccepted{proposal});
    for (const auto& [sequence, proof] : prepared) step.persist(SavePrepared{proof});
  }
};

}  // namespace pbft
