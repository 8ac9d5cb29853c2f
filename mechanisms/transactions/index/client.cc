#include "mechanisms/transactions/index/client.h"

namespace indexes {

using core::Function;

void ClientProtocol::begin(core::Step& step, Session& session) const {
  if (session.process == 0) session.process = std::uint64_t{id_} << 24 | step.numbers->take();
  session.operation = clients::make_operation_id(session.process, ++session.own.serial);
}

Query ClientProtocol::request(const Session& session) const {
  const clients::KvOperation& wants = session.wants;
  if (is_find(wants))
    return {session.process, session.own.serial, QueryType::find, "", wants.value};
  return {session.process, session.own.serial,
          wants.function == Function::put ? QueryType::put : QueryType::get, wants.key,
          wants.value};
}

clients::ReplyAction ClientProtocol::on_receive(core::Step& step, core::NodeId from,
                                                const QueryReply& m, Session& session) {
  leaders_.on_reply(home_node(session), from);
  if (m.expired) return clients::ReplyAction::end(core::Outcome::unknown);
  const clients::KvOperation& wants = session.wants;
  const double took = core::to_ms(step.now - session.began);
  if (wants.function == Function::put) step.timing(metrics::kWriteTime, took);
  if (!is_find(wants))
    return clients::ReplyAction::end(core::Outcome::ok,
                                     m.found.empty() ? std::nullopt : std::optional(m.found[0]));
  step.timing(metrics::kFindTime, took);
  if (wants.key.empty())
    step.log("found " + std::to_string(m.found.size()) + " rows with " + wants.value);
  else if (std::find(m.found.begin(), m.found.end(), wants.key) == m.found.end())
    step.count(metrics::kMissed);
  return clients::ReplyAction::end(core::Outcome::ok);
}

std::optional<core::Duration> ClientProtocol::follow_up_delay(const Session& session) const {
  return session.wants.function == Function::put && settings.load.active
             ? std::optional(core::Duration{})
             : std::nullopt;
}

// Keys are written in turn, so that no other session overwrites a row before it is looked up.
clients::KvOperation ClientProtocol::draw(const Settings& now, core::Step& step,
                                          clients::OperationGenerator& source,
                                          const Session& session, std::uint64_t) {
  if (follow_up_delay(session)) return {Function::get, session.wants.key, session.wants.value, ""};
  if (step.rng->chance(now.load.reads))
    return {Function::get, source.draw_key(*step.rng, now.load), "", ""};
  return {Function::put, "k" + std::to_string(writes_++ % now.load.keys),
          "v" + std::to_string(1 + step.rng->below(now.values)), ""};
}

std::optional<std::string> ClientProtocol::parse_command(const std::vector<std::string>& tokens,
                                                         clients::KvOperation& into) const {
  if (tokens.size() != 2 || tokens[0] != "find") return std::nullopt;
  into = {Function::get, "", tokens[1], ""};
  return "";
}

// In an index entry, a slash separates the value from the key.
bool ClientProtocol::supports(const clients::KvOperation& wants) const {
  return wants.function == Function::get ||
         (wants.function == Function::put && wants.value.find('/') == std::string::npos);
}

}  // namespace indexes
