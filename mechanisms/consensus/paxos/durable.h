// A server's durable state: its promise, its accepted proposals, and the first configuration.
#pragma once
#include <algorithm>

#include "mechanisms/consensus/paxos/log.h"
#include "mechanisms/core/step.h"

namespace paxos {

struct SaveQuorum {
  std::uint32_t accept{};
  FIELDS(SaveQuorum, accept)
};
// The members of generation 0. Later ones are in the log.
struct SaveServers {
  std::vector<core::NodeId> servers;
  FIELDS(SaveServers, servers)
};
struct SavePromise {
  Ballot ballot{};
  FIELDS(SavePromise, ballot)
};
struct SaveAccepted {
  Index chosen{};  // By then.
  Index first{};
  std::vector<Proposal> proposals;
  FIELDS(SaveAccepted, chosen, first, proposals)
};
struct SaveSnapshot {
  Index index{};
  core::Bytes state;  // The owner's state after all commands up to the index.
  Index changed{};    // The slot of the last membership change up to the index; 0: none.
  Configuration configuration{};  // As of the index.
  FIELDS(SaveSnapshot, index, state, changed, configuration)
};

struct Durable {
  std::uint32_t accept_quorum = 0;  // 0: first start.
  Ballot promised = 0;
  Index chosen = 0;
  Log log;
  SaveSnapshot snapshot;  // index 0: none.
  std::vector<core::NodeId> servers;

  using Writes = core::Types<SaveQuorum, SaveServers, SavePromise, SaveAccepted, SaveSnapshot>;
  void apply(const SaveQuorum& save) { accept_quorum = save.accept; }
  void apply(const SaveServers& save) { servers = save.servers; }
  void apply(const SavePromise& save) { promised = save.ballot; }
  void apply(const SaveAccepted& save) {
    for (std::size_t i = 0; i < save.proposals.size(); ++i)
      if (save.first + i > log.base()) log.put(save.first + i, save.proposals[i]);
    chosen = std::max(chosen, save.chosen);
  }
  void apply(const SaveSnapshot& newer) {
    if (newer.index <= snapshot.index) return;
    log.compact(newer.index);
    chosen = std::max(chosen, newer.index);
    snapshot = newer;
  }
  void write_snapshot(core::Step& step) const {
    if (!servers.empty()) step.persist(SaveServers{servers});
    if (accept_quorum != 0) step.persist(SaveQuorum{accept_quorum});
    step.persist(SavePromise{promised});
    if (snapshot.index > 0) step.persist(snapshot);
    if (log.last() > log.base())
      step.persist(SaveAccepted{.chosen = chosen,
                                .first = log.base() + 1,
                                .proposals = log.proposals_from(log.base() + 1)});
  }
};

}  // namespace paxos
