// The client library of a coordination service. As a store, each key is a child of the tree's root,
// and reads use `sync`, so they are linearizable. Operations that a tree lacks are optimistic
// updates (update.h). Locks are in recipes/lock_holders.h, and have sessions of their own, so that
// callers who wait for a lock cannot keep its holder from the store.
#pragma once
#include "mechanisms/coordination/client.h"
#include "mechanisms/coordination/descriptors.h"
#include "mechanisms/coordination/recipes/lock_holders.h"
#include "mechanisms/traffic/clients/library.h"

namespace coordination {

struct LibrarySettings {
  clients::LibrarySettings library;
  core::Duration session_timeout = std::chrono::seconds(2);
  FIELDS(LibrarySettings, library, session_timeout)
  static constexpr std::array kDeclared{
      core::Setting{"session_timeout", "1ms", "1h", "",
                    "If a caller is silent for this long, its session ends and its locks are "
                    "released. Applies to new sessions."}};
};

class LibraryProtocol : public clients::LibraryProtocol<ClientProtocol> {
  using Base = clients::LibraryProtocol<ClientProtocol>;

 public:
  using Base::Base;
  using Options = LibrarySettings;
  static constexpr core::Operations kOperations = descriptors::kCoordination.operations;
  static constexpr std::array kMetrics{&clients::kRetries, &metrics::kStaleness};

  void configure(const Options& options);
  static std::string refusal(const interfaces::Call& call);
  static bool matches_reply(const SessionReply& m, const Session& session) {
    return session.own.connection && session.own.connection->session_id() == m.line.session;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const SessionReply& m,
                                  Session& session);
  static interfaces::CallResult end_operation(core::Step&, Session& session, const SessionReply& m,
                                              const core::Completion& completion);
};

class Library : public clients::Library<LibraryProtocol> {
  using Base = clients::Library<LibraryProtocol>;

 public:
  using Timers = core::Types<clients::LibraryTimer, SessionTimer, LockTimer>;

  Library(const core::Roster& roster, const Settings& settings, Durable durable);
  void on_settings(Step& step, const Settings& settings);
  void on_message(Step& step, core::NodeId from, const interfaces::Call& m);
  void on_message(Step& step, core::NodeId from, const SessionReply& m);
  using Base::on_timer;
  void on_timer(Step& step, core::Timer<SessionTimer> timer);
  void on_timer(Step& step, core::Timer<LockTimer> timer) { locks_.on_timer(step, timer); }

 private:
  LockHolders locks_;
};

}  // namespace coordination
