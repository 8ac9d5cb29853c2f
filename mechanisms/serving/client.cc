#include "mechanisms/serving/client.h"

namespace serving {
namespace {

// Each attempt needs an id of its own, or the server takes it for a duplicate. Operation numbers
// leave the top byte free.
std::uint64_t last_attempt_id(const ClientProtocol::Session& session) {
  return std::uint64_t{session.own.attempts} << 56 | session.operation;
}

}  // namespace

clients::KvOperation ClientProtocol::draw(const Settings& now, Step& step,
                                          clients::OperationGenerator& source, const Session&,
                                          std::uint64_t life) {
  if (life_ == 0) life_ = life;
  return source.draw(*step.rng, now.load, now.changes, life_);
}

void ClientProtocol::on_instances(Step& step, core::NodeId from, const Instances& m) {
  if (std::find(servers_.begin(), servers_.end(), from) == servers_.end() || m.healthy.empty())
    return;
  if (std::find(m.healthy.begin(), m.healthy.end(), core::kNobody) != m.healthy.end())
    core::throw_malformed("invalid service instance");
  instances_ = m.healthy;
  next_lookup_ = step.now + std::clamp<core::Duration>(m.ttl, {}, std::chrono::hours(24));
}

void ClientProtocol::begin(Step& step, Session& session) {
  const std::uint64_t own = static_cast<std::uint64_t>(id_) << 40;
  if (session.process == 0) session.process = own | step.numbers->take();
  session.operation = own | step.numbers->take();
  session.own = {};
  // It keeps using an expired list until a registry answers.
  if (instances_.empty() || step.now < next_lookup_) return;
  step.send(clients::next_server(servers_, core::kNobody, *step.rng), Lookup{});
  next_lookup_ = step.now + settings.load.timeout;
}

core::NodeId ClientProtocol::target(Step& step, const Session& session) const {
  if (settings.load.only_server != 0) return settings.load.only_server;
  return clients::next_server(instances_.empty() ? servers_ : instances_, session.target,
                              *step.rng);
}

Request ClientProtocol::request(Session& session) const {
  Request request = to_request(session.wants);
  request.attempt = session.own.attempts++;
  session.own.unanswered = true;
  request.id = last_attempt_id(session);
  request.operation = session.operation;
  request.user = request.connection = session.process;
  request.patience = settings.load.give_up;
  return request;
}

bool ClientProtocol::matches_reply(const Reply& m, const Session& session) const {
  return m.id == last_attempt_id(session);
}

clients::ReplyAction ClientProtocol::on_receive(Step&, core::NodeId, const Reply& m,
                                                Session& session) const {
  const core::Function function = session.wants.function;
  if (serving::is_answered(m.status) || m.status == Status::unsupported ||
      (m.status == Status::timed_out && function != core::Function::get))
    return {clients::ReplyAction::Next::end, core::kNobody, to_completion(function, m)};
  session.own.unanswered = false;
  return {clients::ReplyAction::Next::elsewhere,
          m.newer.empty() ? core::kNobody : m.newer.front().owner,
          {}};
}

}  // namespace serving
