// The client library of a primary and its replicas. Each call is one command. Session guarantees
// (client.h) hold for each user, among the calls that pass through this node.
#pragma once
#include <map>

#include "mechanisms/replication/single_leader/client.h"
#include "mechanisms/replication/single_leader/descriptors.h"
#include "mechanisms/traffic/clients/library.h"

namespace single_leader {

struct LibrarySettings {
  clients::LibrarySettings library;
  ReadPreference read_from = ReadPreference::primary;
  Session session = Session::none;
  core::Duration pin = std::chrono::seconds(1);
  FIELDS(LibrarySettings, library, read_from, session, pin)
  static constexpr auto kDeclared = ClientSettings::kDeclared;
};

class LibraryProtocol : public clients::LibraryProtocol<ClientProtocol> {
  using Base = clients::LibraryProtocol<ClientProtocol>;

 public:
  using Base::Base;
  using Options = LibrarySettings;
  static constexpr core::Operations kOperations = descriptors::kReplica.operations;
  static constexpr std::array kMetrics{&clients::kRetries, &clients::kLatency, &kWriteLatency,
                                       &kOldReads,         &kBackwards,        &kOldShare,
                                       &kBackwardsShare};

  void configure(const Options& options);
  void start_call(Base::Session& session);
  interfaces::CallResult end_operation(core::Step& step, Base::Session& session, const Reply& m,
                                       const core::Completion&);

 private:
  static constexpr std::size_t kRecentUsers = 10000;
  // As in SessionState.
  struct User {
    core::NodeId home = core::kNobody;
    core::Time wrote_at{};
    Position written{}, read{};
  };

  User& find_or_add_user(std::uint64_t id);

  // When the first is full it replaces the second, whose users lose their guarantees.
  std::map<std::uint64_t, User> recent_users_, earlier_users_;
};

using Library = clients::Library<LibraryProtocol>;

}  // namespace single_leader
