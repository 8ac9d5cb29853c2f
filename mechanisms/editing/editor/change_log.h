// Causal delivery of changes, and their stability (Baquero, Almeida, Shoker: Making Operation-Based
// CRDTs Operation-Based, 2014). A change is stable when every change that is still to arrive has
// seen it. Until then it is kept, for any peer that lacks it.
#pragma once
#include "mechanisms/editing/editor/messages.h"

namespace editing {

struct ChangeLog {
  struct Peer {
    Version acknowledged{};
    Version sent{};     // Acknowledged, or on its way.
    Version settled{};  // Acknowledged, and all that the peer had written by then has arrived.
    FIELDS(Peer, acknowledged, sent, settled)
  };

  Version version{};
  std::vector<Change> changes{};  // Those that are not stable, in the order of their arrival.
  std::map<core::NodeId, Peer> peers{};
  FIELDS(ChangeLog, version, changes, peers)

  // Whether it is a peer's next change, and all that it has seen is here.
  bool is_deliverable(const Stamp& stamp) const;
  void append(const Change& change);
  void acknowledge(core::NodeId peer, const Version& its_version);
  std::vector<Change> take_unsent(core::NodeId peer);  // One batch.
  void presume_unacknowledged_lost();

  bool everybody_has(const Version& wanted) const;
  bool is_only_here(const Stamp& stamp) const;
  Version stable_version() const;
};

}  // namespace editing
