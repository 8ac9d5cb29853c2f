#include "mechanisms/replication/single_leader/client.h"

#include <algorithm>
#include <bit>

namespace single_leader {

void ClientProtocol::begin(core::Step& step, ClientSession& session) const {
  if (session.process == 0)
    session.process = static_cast<std::uint64_t>(id_) << kSessionBits | step.numbers->take();
  SessionState& state = session.own;
  ++state.serial;
  if (session.wants.function != Function::get) ++state.writes;
  session.operation = clients::make_operation_id(session.process, state.serial);
  const bool pinned = settings.session == Session::sticky && state.written.index > 0 &&
                      step.now - state.wrote_at < settings.pin;
  state.anywhere = session.wants.function == Function::get &&
                   settings.read_from != ReadPreference::primary && !pinned;
  if (state.anywhere && settings.session == Session::sticky && state.home == core::kNobody)
    state.home = random_replica(step);
}

core::NodeId ClientProtocol::target(core::Step& step, const ClientSession& session) const {
  if (settings.load.only_server != 0) return settings.load.only_server;
  if (session.target != core::kNobody)
    return clients::next_server(nodes_, session.target, *step.rng);
  if (!session.own.anywhere)
    return primary_ != core::kNobody ? primary_ : nodes_[step.rng->below(nodes_.size())];
  return settings.session == Session::sticky ? session.own.home : random_replica(step);
}

core::NodeId ClientProtocol::random_replica(core::Step& step) const {
  std::vector<core::NodeId> some = nodes_;
  if (settings.read_from == ReadPreference::replicas && some.size() > 1) std::erase(some, primary_);
  return some[step.rng->below(some.size())];
}

Request ClientProtocol::request(const ClientSession& session) const {
  const auto& o = session.wants;
  const SessionState& state = session.own;
  const bool reads = o.function == Function::get;
  const Position token = settings.session == Session::token && reads
                             ? std::max(state.written, state.read)
                             : Position{};
  return {{session.process, state.serial, reads ? 0 : state.writes, o.function, o.key, o.value,
           o.expected, o.also},
          token,
          state.anywhere,
          0};
}

bool ClientProtocol::can_retry(ClientSession& session) {
  if (session.target == primary_) primary_ = core::kNobody;
  session.own.home = core::kNobody;
  return true;
}

clients::ReplyAction ClientProtocol::on_receive(core::Step&, core::NodeId from, const Reply& m,
                                                ClientSession& session) {
  switch (m.result.status) {
    case Status::ok:
    case Status::mismatch:
    case Status::absent: {
      if (m.primary != core::kNobody) primary_ = m.primary;
      session.own.told = m.at;
      const bool ok = m.result.status == Status::ok;
      auto action =
          clients::ReplyAction::end(ok ? core::Outcome::ok : core::Outcome::failed, m.result.value);
      action.result.version = format_position(m.at);
      return action;
    }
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

void ClientProtocol::on_answered(core::Step& step, ClientSession& session) {
  ProtocolBase::on_answered(step, session);
  SessionState& state = session.own;
  highest_position_ = std::max(highest_position_, state.told);
  if (session.wants.function == Function::get) return check_read(step, state);
  step.timing(kWriteLatency, core::to_ms(step.now - session.began));
  state.written = std::max(state.written, state.told);
  state.wrote_at = step.now;
}

// Counts violations of the session guarantees: missing its own last write, or reading older data
// than before.
void ClientProtocol::check_read(core::Step& step, SessionState& state) {
  const bool missed = state.told < state.written, back = state.told < state.read;
  if (missed) step.count(kOldReads);
  if (back) step.count(kBackwards);
  missed_ = missed_ << 1 | (missed ? 1 : 0);
  went_back_ = went_back_ << 1 | (back ? 1 : 0);
  step.gauge(kOldShare, std::popcount(missed_) * 100.0 / 64);
  step.gauge(kBackwardsShare, std::popcount(went_back_) * 100.0 / 64);
  state.read = std::max(state.read, state.told);
}

std::optional<std::string> ClientProtocol::parse_command(const std::vector<std::string>& tokens,
                                                         clients::KvOperation& wants) const {
  std::uint64_t count = 0, bytes = 0;
  if (tokens.size() != 3 || tokens[0] != "transaction" || !core::parse(tokens[1], count) ||
      !core::parse(tokens[2], bytes))
    return std::nullopt;
  if (count < 1 || count > 10000 || bytes > 64 * 1024 || count * bytes > 16 * 1024 * 1024)
    return "a transaction must have 1 to 10000 keys of at most 64 KiB each, and at most 16 MiB in "
           "total";
  wants.function = Function::put;
  wants.key = "batch-0";
  wants.value = std::string(bytes, '-');
  for (std::uint64_t i = 1; i < count; ++i)
    wants.also.emplace_back("batch-" + std::to_string(i), wants.value);
  return "";
}

}  // namespace single_leader
