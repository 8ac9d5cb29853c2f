// The replicated state of a coordination service: the tree, the sessions, and whether the quota is
// exhausted. The same commands in the same order produce the same state on every server.
//
// A session is also what etcd calls a lease: it lasts for its timeout after the client was last
// heard from, and its ephemeral nodes end with it.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/coordination/tree.h"
#include "mechanisms/core/packed.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace coordination {

enum class CommandType : std::uint8_t {
  open,     // Open a session.
  change,   // Change the tree.
  close,    // The client closes its session.
  revoke,   // The leader has not heard from the client for too long. Nobody may renew the session.
  expire,   // A revoked session's last lease is over.
  compact,  // Discard the history up to now.
  disarm,   // Clear the out-of-space alarm.
};
constexpr auto names(CommandType) {
  return std::array<std::string_view, 7>{"open",   "change",  "close", "revoke",
                                         "expire", "compact", "disarm"};
}

struct Command {
  CommandType action{};
  SessionId session{};
  // Increases within a session. A repeated call is answered again but not applied again.
  std::uint64_t call{};
  std::vector<Change> changes{};
  core::Duration timeout{};  // For a new session.
  std::uint64_t secret{};    // Required to use the session.
  // Filled in by the leader, so that they are the same on all servers.
  core::Time at{};
  std::uint64_t quota{};
  Index history{};  // How many indexes back can be read; 0: all.
  FIELDS(Command, action, session, call, changes, timeout, secret, at, quota, history)
};
std::optional<Command> unpack_command(const core::Packed& packed);
// For display, as in `create /locks/a-`. Empty for null or for another service's command.
std::string format_command(const core::Packed* packed);

struct Result {
  Status status{};
  std::vector<ChangeResult> done{};
  Index index{};
  FIELDS(Result, status, done, index)
};

struct Session {
  core::Duration timeout{};
  std::uint64_t secret{};
  std::uint64_t call{};  // The last call applied,
  Result result{};       // and its result.
  bool is_revoked{};
  FIELDS(Session, timeout, secret, call, result, is_revoked)
};

class State {
 public:
  State() = default;
  explicit State(storage::InitialData initial) : tree_(std::move(initial)) {}

  struct ApplyResult {
    Result result;
    std::vector<NodeEvent> happened;
  };
  // `repeats`: apply a repeated call again.
  ApplyResult apply(Index index, const Command& command, bool repeats = false,
                    bool keeps_ephemerals = false);

  const Tree& tree() const { return tree_; }
  const std::map<SessionId, Session>& sessions() const { return sessions_; }
  const Session* find(SessionId session) const {
    const auto it = sessions_.find(session);
    return it == sessions_.end() ? nullptr : &it->second;
  }
  bool is_revoked(SessionId session) const { return find(session) && find(session)->is_revoked; }
  bool has_space_alarm() const { return alarm_; }
  Index index() const { return index_; }            // The index of the last command.
  std::uint64_t digest() const { return digest_; }  // A fingerprint of the whole state.

  FIELDS(State, tree_, sessions_, ended_, alarm_, index_, digest_)

 private:
  ApplyResult perform(const Command& command, bool repeats, bool keeps_ephemerals);
  Result open_session(const Command& command);
  ApplyResult apply_changes(const Command& command, bool repeats);
  ApplyResult end(SessionId session, bool keeps_ephemerals);

  Tree tree_;
  std::map<SessionId, Session> sessions_;
  // By client: its latest ended session, which cannot be reopened.
  std::map<std::uint64_t, SessionId> ended_;
  bool alarm_ = false;
  Index index_ = 0;
  std::uint64_t digest_ = 0;
};

// A session id is the client's id, with a per-client number in the low bits.
using clients::kSessionBits;

}  // namespace coordination
