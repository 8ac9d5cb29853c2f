// The settings of an AnyServer (any_server.h): which protocol it runs, and how that is tuned.
#pragma once
#include "mechanisms/consensus/raft/settings.h"

namespace consensus {

enum class AnyProtocol : std::uint8_t { raft, paxos };
constexpr auto names(AnyProtocol) { return std::array<std::string_view, 2>{"raft", "paxos"}; }

struct AnySettings {
  AnyProtocol agreement = AnyProtocol::raft;
  raft::Settings raft;  // Multi-Paxos uses those that it has, too.
  FIELDS(AnySettings, agreement, raft)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"agreement", "", "", "",
                    "The protocol of the replicated log; fixed once the log exists. Multi-Paxos "
                    "shares Raft's settings for "
                    "timeouts, pre-vote, voters, batches and snapshots, and ignores the rest."}};
};

}  // namespace consensus
