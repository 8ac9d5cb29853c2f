#include "mechanisms/transactions/index/library.h"

#include "mechanisms/interfaces/store/scan.h"

namespace indexes {

using core::Function;

// In an index entry, a slash separates the value from the key.
std::string LibraryProtocol::refusal(const interfaces::Call& call) {
  return call.function == Function::put && call.value.contains('/')
             ? "cannot index a value that contains `/`"
             : "";
}

void LibraryProtocol::begin(core::Step& step, Session& session) const {
  if (session.process == 0)
    session.process = std::uint64_t{id_} << clients::kSessionBits | step.numbers->take();
  session.operation = clients::make_operation_id(session.process, ++session.own.serial);
}

Query LibraryProtocol::request(const Session& session) {
  const clients::KvOperation& wants = session.wants;
  if (wants.function == Function::find)
    return {session.process, session.own.serial, QueryType::find, "", wants.value};
  QueryType type = QueryType::get;
  if (wants.function == Function::put) type = QueryType::put;
  if (wants.function == Function::scan) type = QueryType::scan;
  return {session.process, session.own.serial, type, wants.key, wants.value, session.call.outbox};
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step&, core::NodeId from,
                                                 const QueryReply& m, Session& session) {
  leaders_.on_reply(home_node(session), from);
  return clients::ReplyAction::end(m.expired ? core::Outcome::unknown : core::Outcome::ok);
}

interfaces::CallResult LibraryProtocol::end_operation(core::Step& step, Session& session,
                                                      const QueryReply& m,
                                                      const core::Completion&) {
  if (m.expired) return clients::expired_session_result();
  const interfaces::Call& call = session.call;
  if (call.function == Function::get) {
    if (m.found.empty()) return {.status = interfaces::CallStatus::absent};
    return {.value = m.found[0]};
  }
  if (call.function == Function::scan) {
    interfaces::CallResult result;
    for (const std::string& of_shard : m.found)
      for (auto& row : clients::parse_rows(of_shard)) result.rows.push_back(std::move(row));
    clients::finish_scan(result.rows);
    return result;
  }
  step.timing(call.function == Function::put ? metrics::kWriteTime : metrics::kFindTime,
              core::to_ms(step.now - session.began));
  if (call.function == Function::put) return {};
  if (!call.key.empty() && std::ranges::count(m.found, call.key) == 0) step.count(metrics::kMissed);
  std::string keys;
  for (const std::string& key : m.found) keys += (keys.empty() ? "" : " ") + key;
  return {.value = std::move(keys)};
}

}  // namespace indexes
