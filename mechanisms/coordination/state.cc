#include "mechanisms/coordination/state.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/fingerprint.h"

namespace coordination {

std::optional<Command> unpack_command(const core::Packed& packed) {
  try {
    return packed.as<Command>();
  } catch (const core::Malformed&) {
    return std::nullopt;
  }
}

std::string format_command(const core::Packed* packed) {
  const auto command = packed != nullptr ? unpack_command(*packed) : std::nullopt;
  if (!command) return "";
  if (command->action != CommandType::change || command->changes.empty())
    return std::string(core::name_of(command->action));
  const Change& first = command->changes.front();
  const std::string more =
      command->changes.size() > 1 ? " + " + std::to_string(command->changes.size() - 1) : "";
  return std::string(core::name_of(first.verb)) + " " + core::abbreviate(first.path, 30) + more;
}

State::ApplyResult State::apply(Index index, const Command& command, bool repeats,
                                bool keeps_ephemerals) {
  index_ = index;
  ApplyResult applied = perform(command, repeats, keeps_ephemerals);
  applied.result.index = applied.result.index == 0 ? index : applied.result.index;
  // Not on every command: this erases from the front of a long list.
  const Index old = command.history == 0 || index < command.history ? 0 : index - command.history;
  if (old > tree_.compacted() + command.history / 8) tree_.compact(old);
  core::Bytes encoded;
  core::encode(command, encoded);
  core::encode(applied.result, encoded);
  digest_ = core::fingerprint(
      digest_, std::string_view(reinterpret_cast<const char*>(encoded.data()), encoded.size()));
  return applied;
}

State::ApplyResult State::perform(const Command& command, bool repeats, bool keeps_ephemerals) {
  switch (command.action) {
    case CommandType::open:
      return {open_session(command), {}};
    case CommandType::change:
      return apply_changes(command, repeats);
    case CommandType::revoke:
      if (sessions_.contains(command.session)) sessions_.at(command.session).is_revoked = true;
      break;
    case CommandType::close:
    case CommandType::expire:
      return end(command.session, keeps_ephemerals);
    case CommandType::compact:
      tree_.compact(index_);
      break;
    case CommandType::disarm:
      alarm_ = false;
      break;
  }
  return {};
}

Result State::open_session(const Command& command) {
  if (const Session* const known = find(command.session))  // A retry.
    return {.status = known->is_revoked ? Status::expired : Status::ok};
  const auto ended = ended_.find(command.session >> kSessionBits);
  if (ended != ended_.end() && command.session <= ended->second) return {Status::expired, {}, 0};
  sessions_[command.session] = {command.timeout, command.secret, 0, {}};
  return {};
}

State::ApplyResult State::apply_changes(const Command& command, bool repeats) {
  const auto session = sessions_.find(command.session);
  if (session == sessions_.end() || session->second.is_revoked)
    return {{Status::expired, {}, 0}, {}};
  Session& entry = session->second;
  if (command.call == entry.call && !repeats) return {entry.result, {}};
  // The client is no longer waiting for it.
  if (command.call < entry.call) return {{Status::expired, {}, 0}, {}};
  // While the alarm is on, nothing can grow, even if space has been freed.
  const std::uint64_t room = alarm_ ? 0 : command.quota;
  Tree::TransactionResult made =
      tree_.apply(command.changes, index_, command.at, command.session, room);
  const Status status = made.done.empty() ? Status::ok : made.done.back().status;
  alarm_ = alarm_ || status == Status::no_space;
  entry.call = command.call;
  entry.result = {status, std::move(made.done), index_};
  return {entry.result, std::move(made.happened)};
}

State::ApplyResult State::end(SessionId session, bool keeps_ephemerals) {
  if (sessions_.erase(session) == 0) return {{Status::expired, {}, 0}, {}};
  SessionId& latest = ended_[session >> kSessionBits];
  latest = std::max(latest, session);
  if (keeps_ephemerals) return {};
  return {{}, tree_.remove_ephemerals(session, index_)};
}

}  // namespace coordination
