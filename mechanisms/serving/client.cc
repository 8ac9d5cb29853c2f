#include "mechanisms/serving/client.h"

namespace serving {
namespace {

// Each attempt needs an id of its own, or the server takes it for a duplicate. Operation numbers leave the top byte free.
std::uint64_t last_attempt_id(const ClientProtocol::Session& session) {
  return std::uint64_t{session.own.attempts} << 56 | session.operation;
}

}  // namespace

clients::KvOperation ClientProtocol::draw(const Settings& now, Step& step, clients::Source& source, const Session&,
                                          std::uint64_t life) {
  if (life_ == 0) life_ = life;
  return source.draw(*step.rng, now.load, now.changes, life_);
}

void ClientProtocol::on_instances(Step& step, core::NodeId from, const Instances& m) {
  if (std::find(servers_.begin(), servers_.end(), from) == servers_.end() || m.healthy.empty()) return;
  if (std::find(m.healthy.begin(), m.healthy.end(), core::kNobody) != m.healthy.end())
    core::malformed("invalid service instance");
  instances_ = m.healthy;
  look_up_at_ = step.now + std::clamp<core::Duration>(m.ttl, {}, std::chrono::hours(24));
}

void ClientProtocol::begin(Step& step, Session& session) {
  const std::uint64_t own = static_cast<std::uint64_t>(id_) << 40;
  if (session.process == 0) session.process = own | step.numbers->take();
  session.operation = own | step.numbers->take();
  session.own = {};
  // It keeps using an expired list until a registry answers.
  if (instances_.empty() || step.now < look_up_at_) return;
  step.send(clients::next_of(servers_, core::kNobody, *step.rng), Lookup{});
  look_up_at_ = step.now + settings.load.timeout;
}

core::NodeId ClientProtocol::target(Step& step, const Session& session) const {
  if (settings.load.only != 0) return settings.load.only;
  return clients::next_of(instances_.empty() ? servers_ : instances_, session.target, *step.rng);
}

Request ClientProtocol::request(Session& session) const {
  Request request = request_of(session.wants);
  request.attempt = session.own.attempts++;
  session.own.unanswered = true;
  request.id = last_attempt_id(session), request.operation = session.operation;
  request.user = request.connection = session.process;
  request.patience = settings.load.give_up;
  return request;
}

bool ClientProtocol::answers(const Reply& m, const Session& session) const { return m.id == last_attempt_id(session); }

clients::Heard ClientProtocol::hear(Step&, core::NodeId, const Reply& m, Session& session) const {
  const core::Function function = session.wants.function;
  if (serving::answered(m.status) || m.status == Status::unsupported ||
      (m.status == Status::timed_out && function != core::Function::get))
    return {clients::Heard::Next::end, core::kNobody, completion_of(function, m)};
  session.own.unanswered = false;
  return {clients::Heard::Next::elsewhere, m.newer.empty() ? core::kNobody : m.newer.front().owner, {}};
}

}  // namespace serving
