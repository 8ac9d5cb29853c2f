// The client library of a store on PBFT (pbft.h). Each call is one command. It signs its requests,
// and accepts a result once f + 1 replicas return it, since at least one of them is honest.
#pragma once
#include <map>

#include "mechanisms/consensus/pbft/descriptors.h"
#include "mechanisms/consensus/pbft/messages.h"
#include "mechanisms/traffic/clients/library.h"

namespace pbft {

struct LibraryFlaws {
  bool trust_first{};
  FIELDS(LibraryFlaws, trust_first)
  static constexpr std::array kDeclared{
      core::Setting{"trust_first", "", "", "", "Accepts the first reply from any replica."}};
};
struct LibrarySettings {
  clients::LibrarySettings library;
  LibraryFlaws flaws;
  FIELDS(LibrarySettings, library, flaws)
  static constexpr std::array<core::Setting, 0> kDeclared{};

  std::vector<core::IgnoredSettings> ignored_on(const core::Connection& connection) const {
    return library.ignored_on(connection);
  }
};

struct ClientSession {
  std::uint64_t serial = 0;                 // Of the last operation.
  std::map<core::NodeId, Reply> answers{};  // Replies to the outstanding operation.
};

class LibraryProtocol : public clients::LibraryProtocol<ClientSession> {
 public:
  using Options = LibrarySettings;
  using Reply = pbft::Reply;
  static constexpr core::Operations kOperations = descriptors::kPbft.operations;

  explicit LibraryProtocol(const core::Roster& roster)
      : id_(roster.self), signer_(roster.self), replicas_(roster.servers()) {}
  void configure(const Options& options) { flaws_ = options.flaws; }
  void begin(core::Step& step, Session& session) const;
  core::NodeId target(core::Step&, const Session&) const {
    return replicas_[view_ % replicas_.size()];
  }
  // The primary may be down or Byzantine, so all replicas must learn of the request and watch its
  // progress.
  std::vector<core::NodeId> extra_targets(const Session& session, core::NodeId target) const;
  Request request(const Session& session) const;
  bool matches_reply(const Reply& m, const Session& session) const {
    return m.session == session.process && m.serial == session.own.serial;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const Reply& m,
                                  Session& session);
  static interfaces::CallResult end_operation(core::Step&, Session& session, const Reply& m,
                                              const core::Completion&) {
    return clients::to_call_result(session.call.function, m.result);
  }

 private:
  core::NodeId id_;
  Signer signer_;
  std::vector<core::NodeId> replicas_;
  LibraryFlaws flaws_;
  View view_ = 0;  // The view in the last accepted replies.
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace pbft
