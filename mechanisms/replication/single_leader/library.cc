#include "mechanisms/replication/single_leader/library.h"

#include <algorithm>
#include <bit>

namespace single_leader {
namespace {

using Counters = interfaces::SessionToken::Counters;

// A UserState as the counters of a session token.
enum Meaning : std::uint8_t { kWrittenPosition, kReadPosition, kWriteTime, kHome };
constexpr int kIndexBits = 40, kHomeBits = 32;

std::uint64_t to_number(Position position) { return position.epoch << kIndexBits | position.index; }
Position to_position(std::uint64_t number) {
  return {.epoch = number >> kIndexBits, .index = number % (1ull << kIndexBits)};
}

UserState user_state_of(const Counters& counters) {
  UserState user;
  for (const auto& [id, count] : counters) {
    if (id.meaning == kWrittenPosition) user.written = to_position(count);
    if (id.meaning == kReadPosition) user.read = to_position(count);
    // The time comes from another node, and must not overflow a difference.
    if (id.meaning == kWriteTime)
      user.wrote_at = core::kStart + core::Duration(count % (1ull << 62));
    if (id.meaning != kHome) continue;
    user.home = core::NodeId(static_cast<std::uint32_t>(count));
    user.moves = static_cast<std::uint32_t>(count >> kHomeBits);
  }
  return user;
}

}  // namespace

void LibraryProtocol::begin(core::Step& step, Session& session) {
  if (session.process == 0)
    session.process = static_cast<std::uint64_t>(id_) << kSessionBits | step.numbers->take();
  ClientSession& state = session.own;
  ++state.serial;
  if (!core::is_lookup(session.wants.function)) ++state.writes;
  session.operation = clients::make_operation_id(session.process, state.serial);
  UserState user = user_state_of(session.call.session.position_in(nodes_.front()));
  const bool sticky = settings_.session == SessionMode::sticky;
  const bool pinned = sticky && user.written.index > 0 && step.now - user.wrote_at < settings_.pin;
  state.anywhere = core::is_lookup(session.wants.function) &&
                   settings_.read_from != ReadPreference::primary && !pinned;
  const bool has_home =
      std::ranges::count(nodes_, user.home) > 0 && !silent_servers.contains(user.home);
  if (state.anywhere && sticky && !has_home) {
    user.home = random_replica(step);
    ++user.moves;
  }
  state.user = user;
}

core::NodeId LibraryProtocol::target(core::Step& step, const Session& session) const {
  if (session.target != core::kNobody)
    return clients::next_server(nodes_, session.target, *step.rng);
  if (!session.own.anywhere)
    return primary_ != core::kNobody ? primary_ : nodes_[step.rng->below(nodes_.size())];
  return settings_.session == SessionMode::sticky ? session.own.user.home : random_replica(step);
}

core::NodeId LibraryProtocol::random_replica(core::Step& step) const {
  std::vector<core::NodeId> some = silent_servers.remove_from(nodes_);
  if (settings_.read_from == ReadPreference::replicas && some.size() > 1)
    std::erase(some, primary_);
  if (settings_.read_from == ReadPreference::nearest)
    some = step.locations.nearest(step.here, some);
  return some[step.rng->below(some.size())];
}

Request LibraryProtocol::request(const Session& session) const {
  const auto& o = session.wants;
  const ClientSession& state = session.own;
  const bool reads = core::is_lookup(o.function);
  const Position token = settings_.session == SessionMode::token && reads
                             ? std::max(state.user.written, state.user.read)
                             : Position{};
  return {{session.process, state.serial, reads ? 0 : state.writes, o.function, o.key, o.value,
           o.expected, session.call.outbox},
          token,
          state.anywhere,
          0};
}

void LibraryProtocol::on_timeout(const Session& session) {
  if (session.target == primary_) primary_ = core::kNobody;
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step&, core::NodeId from, const Reply& m,
                                                 Session&) {
  switch (m.result.status) {
    case Status::ok:
    case Status::mismatch:
    case Status::absent:
      if (std::ranges::count(nodes_, m.primary) > 0) primary_ = m.primary;
      return clients::ReplyAction::end(core::Outcome::ok);
    case Status::expired:
      return clients::ReplyAction::end(core::Outcome::unknown);
    case Status::not_primary:
    case Status::no_lease:
    case Status::behind:
      break;
  }
  if (primary_ == from && m.result.status != Status::behind) primary_ = core::kNobody;
  return {clients::ReplyAction::Next::elsewhere, m.primary, {}};
}

interfaces::CallResult LibraryProtocol::end_operation(core::Step& step, Session& session,
                                                      const Reply& m, const core::Completion&) {
  interfaces::CallResult result = clients::to_call_result(session.call.function, m.result);
  if (result.status == interfaces::CallStatus::unknown) return result;
  const UserState& user = session.own.user;
  Counters& seen = result.session.positions[nodes_.front()];
  if (user.moves > 0) seen[{kHome}] = std::uint64_t{user.moves} << kHomeBits | user.home;
  if (core::is_lookup(session.call.function)) {
    check_read(step, user, m.at);
    seen[{kReadPosition}] = to_number(m.at);
  } else {
    step.timing(kWriteLatency, core::to_ms(step.now - session.began));
    seen[{kWrittenPosition}] = to_number(m.at);
    seen[{kWriteTime}] = std::max(step.now - core::kStart, core::Duration{}).count();
  }
  result.version = to_number(m.at);
  result.position = format_position(m.at);
  return result;
}

// Counts violations of the session guarantees: missing its own last write, or reading older data
// than before.
void LibraryProtocol::check_read(core::Step& step, const UserState& before, Position at) {
  const bool missed = at < before.written, back = at < before.read;
  if (missed) step.count(kOldReads);
  if (back) step.count(kBackwards);
  missed_ = missed_ << 1 | (missed ? 1 : 0);
  went_back_ = went_back_ << 1 | (back ? 1 : 0);
  step.gauge(kOldShare, std::popcount(missed_) * 100.0 / 64);
  step.gauge(kBackwardsShare, std::popcount(went_back_) * 100.0 / 64);
}

}  // namespace single_leader
