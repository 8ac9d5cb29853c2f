#include "mechanisms/replication/single_leader/library.h"

#include <algorithm>

namespace single_leader {

void LibraryProtocol::configure(const Options& options) {
  settings.read_from = options.read_from;
  settings.session = options.session;
  settings.pin = options.pin;
}

LibraryProtocol::User& LibraryProtocol::find_or_add_user(std::uint64_t id) {
  if (const auto it = recent_users_.find(id); it != recent_users_.end()) return it->second;
  const auto earlier = earlier_users_.extract(id);
  if (recent_users_.size() >= kRecentUsers) earlier_users_ = std::exchange(recent_users_, {});
  return recent_users_[id] = earlier ? earlier.mapped() : User{};
}

void LibraryProtocol::start_call(Base::Session& session) {
  Base::start_call(session);
  const User& user = find_or_add_user(session.call.user);
  session.own.home = user.home;
  session.own.wrote_at = user.wrote_at;
  session.own.written = user.written;
  session.own.read = user.read;
}

interfaces::CallResult LibraryProtocol::end_operation(core::Step& step, Base::Session& session,
                                                      const Reply& m, const core::Completion&) {
  interfaces::CallResult result = clients::to_call_result(session.call.function, m.result);
  if (result.status == interfaces::CallStatus::unknown) return result;
  on_answered(step, session);
  // The user's other calls may have ended in the meantime.
  User& user = find_or_add_user(session.call.user);
  user = {.home = session.own.home,
          .wrote_at = std::max(user.wrote_at, session.own.wrote_at),
          .written = std::max(user.written, session.own.written),
          .read = std::max(user.read, session.own.read)};
  constexpr int kIndexBits = 40;
  result.version = m.at.epoch << kIndexBits | m.at.index;
  return result;
}

}  // namespace single_leader
