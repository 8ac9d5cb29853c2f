// The messages of PBFT's clients and replicas, in the order of the paper (pbft.h). Anything that
// may be shown to a third replica is signed. For the rest it is enough to know the sender, which
// the network authenticates.
#pragma once
#include <vector>

#include "mechanisms/consensus/pbft/signature.h"
#include "mechanisms/consensus/store/requests.h"

namespace pbft {

// The primary rotates with the view, starting at the first replica in view 0.
using View = std::uint64_t;
using Sequence = std::uint64_t;  // A position in the agreed order, from 1.
using Digest = std::uint64_t;    // A hash of a longer value.
// Unreachable in practice; higher views are rejected.
inline constexpr View kLastView = View(1) << 62;

struct Request {
  consensus::Command command;
  Signature signature;  // The client's signature over the command.
  FIELDS(Request, command, signature)
  core::CallIds call() const {
    const std::uint64_t operation = clients::make_operation_id(command.session, command.serial);
    return {.operation = operation,
            .number = operation,
            .name = std::string(core::name_of(command.function)),
            .key = command.key};
  }
};
inline bool has_valid_signature(const Request& request) {
  return request.signature.signer ==
             core::NodeId(request.command.session >> consensus::kSessionBits) &&
         verify_signature(request.signature, request.command);
}
inline Digest digest_of(const std::vector<Request>& requests) {
  const core::Bytes bytes = core::encode(requests);
  return core::fingerprint(
      0, std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
}
struct Reply {
  View view{};
  std::uint64_t session{};
  std::uint64_t serial{};
  consensus::Result result;
  static constexpr bool kReply = true;
  FIELDS(Reply, view, session, serial, result)
  core::CallIds call() const { return {0, clients::make_operation_id(session, serial), true}; }
};

// Section 4.2. The subject of agreement: in this view, the requests with this digest get this
// sequence number.
struct Proposal {
  View view{};
  Sequence sequence{};
  Digest digest{};
  FIELDS(Proposal, view, sequence, digest)
};
struct PrePrepare {
  View view{};
  Sequence sequence{};
  std::vector<Request> requests;  // Empty: a no-op after a view change, where nothing was prepared.
  Signature signature;            // The primary's signature over the proposal.
  FIELDS(PrePrepare, view, sequence, requests, signature)
};
struct Prepare {
  Proposal proposal;
  Signature signature;
  FIELDS(Prepare, proposal, signature)
};
struct Commit {
  Proposal proposal;
  FIELDS(Commit, proposal)
};

// Section 4.3. The state of the store after all requests up to this sequence number.
struct StateDigest {
  Sequence sequence{};
  Digest digest{};
  FIELDS(StateDigest, sequence, digest)
};
struct Checkpoint {
  StateDigest state;
  Signature signature;
  FIELDS(Checkpoint, state, signature)
};

// Section 4.4. Proof that nothing else can have been decided at this sequence number, in this view
// or an earlier one.
struct PreparedCertificate {
  Proposal proposal;
  std::vector<Request> requests;
  Signature primary;
  std::vector<Signature> backups;
  FIELDS(PreparedCertificate, proposal, requests, primary, backups)
};
struct ViewChange {
  View view{};  // The view to change to.
  StateDigest stable;
  std::vector<Signature> proof;  // Of the stable checkpoint.
  std::vector<PreparedCertificate> prepared;
  Signature signature;  // Over this whole message, with the signature left empty.
  FIELDS(ViewChange, view, stable, proof, prepared, signature)
};
struct NewView {
  View view{};
  std::vector<ViewChange> changes;
  std::vector<Signature> proposals;  // Any replica can derive the proposals from the view changes.
  FIELDS(NewView, view, changes, proposals)
};

// The sender is stuck waiting: replicas that are further ahead resend what it is missing.
struct Status {
  View view{};
  Sequence executed{};
  FIELDS(Status, view, executed)
};
struct Fetch {
  Sequence sequence{};
  FIELDS(Fetch, sequence)
};
struct StateTransfer {
  StateDigest state;
  std::vector<Signature> proof;
  core::Bytes data;
  FIELDS(StateTransfer, state, proof, data)
};

}  // namespace pbft
