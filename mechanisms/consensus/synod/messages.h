// The messages of single-decree Paxos (section 2.2).
#pragma once
#include <string>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"

namespace synod {

using Decree = std::uint64_t;

// The paper's proposal number. Round 0: none.
struct Ballot {
  std::uint64_t round{};
  core::NodeId proposer{};
  FIELDS(Ballot, round, proposer)
  friend bool operator<(const Ballot& a, const Ballot& b) {
    return a.round != b.round ? a.round < b.round : a.proposer < b.proposer;
  }
};
struct Proposal {
  Ballot ballot{};
  std::string value{};
  FIELDS(Proposal, ballot, value)
};

struct Prepare {
  Decree decree{};
  Ballot ballot;
  FIELDS(Prepare, decree, ballot)
};
struct Promise {
  Ballot ballot;
  Proposal accepted;  // The last one, if any.
  FIELDS(Promise, ballot, accepted)
};
struct Accept {
  Decree decree{};
  Proposal proposal;
  FIELDS(Accept, decree, proposal)
};
struct Accepted {
  Decree decree{};
  Proposal proposal;
  FIELDS(Accepted, decree, proposal)
};
// Only an optimization: it tells a proposer which ballot to beat.
struct Rejected {
  Ballot promised;
  FIELDS(Rejected, promised)
};

}  // namespace synod
