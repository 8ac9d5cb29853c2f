// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kProposer{
    .name = "proposer",
    .title = "Paxos proposers",
    .summary = "A proposer of single-decree Paxos.",
    .purpose = core::NodeCategory::coordination,
    .nodes = 2,
};

inline constexpr core::Descriptor kAcceptor{
    .name = "acceptor",
    .title = "Paxos acceptors",
    .summary = "An acceptor of single-decree Paxos.",
    .purpose = core::NodeCategory::coordination,
    .nodes = 3,
    .guarantees = {"Only one value is chosen"},
};

inline constexpr core::Descriptor kLearner{
    .name = "learner",
    .title = "Paxos learners",
    .summary = "A learner of single-decree Paxos.",
    .purpose = core::NodeCategory::coordination,
};

}  // namespace descriptors
