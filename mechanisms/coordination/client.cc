#include "mechanisms/coordination/client.h"

#include <algorithm>

namespace coordination {

using clients::KvOperation;
using core::Function;

namespace {

// The staleness of a read that is further behind is underestimated.
constexpr std::size_t kStatesKept = 4096;

// A key may be given as a path. The history needs the same name from every writer.
void strip_slash(std::string& key) {
  if (key.starts_with("/")) key.erase(0, 1);
}

}  // namespace

// --- The protocol.

bool ClientProtocol::supports(const KvOperation& wants) const {
  return wants.function != Function::txn || !clients::parse_accesses(wants.value).empty();
}

SessionClient::Call ClientProtocol::make_call(const KvOperation& wants, core::Rng& rng) const {
  const std::string path = path_of(wants.key);
  switch (wants.function) {
    case Function::get:
      return Read{.line = {},
                  .path = path,
                  .sync = settings.sync,
                  .list = false,
                  .watch = rng.chance(settings.watches),
                  .at = 0};
    case Function::cas:
      return std::vector<Change>{{ChangeType::compare, path, wants.expected},
                                 {ChangeType::set, path, wants.value}};
    case Function::del:
      return std::vector<Change>{{ChangeType::remove, path}};
    case Function::create:
      return std::vector<Change>{{ChangeType::create, path, wants.value}};
    default:
      return std::vector<Change>{{ChangeType::put, path, wants.value}};
  }
}

void ClientProtocol::begin(core::Step& step, Session& session) const {
  auto& connection = session.own.connection;
  if (!connection) connection.emplace(servers_, session.slot);
  if (connection->session_id() == 0)
    connection->open(step, settings.session_settings(), new_session(step));
  session.process = connection->session_id();
  session.operation = connection->call_number() + 1;  // That of its first call.
  KvOperation& wants = session.wants;
  strip_slash(wants.key);
  if (wants.function == Function::txn) {
    auto accesses = clients::parse_accesses(wants.value);
    for (clients::Access& access : accesses) strip_slash(access.key);
    wants.value = clients::format_accesses(accesses);
  }
  session.own.update.reset();
  for (const Function computed : {Function::append, Function::add, Function::insert, Function::txn})
    if (wants.function == computed) session.own.update.emplace(wants);
}

void ClientProtocol::send(core::Step& step, Session& session) const {
  session.own.connection->submit(step, session.own.update ? session.own.update->next_call()
                                                          : make_call(session.wants, *step.rng));
}

std::optional<core::Completion> ClientProtocol::on_receive(core::Step& step, core::NodeId from,
                                                           const SessionReply& m,
                                                           Session& session) {
  const auto answer = session.own.connection->on_receive(step, from, m);
  events_ += session.own.connection->take_events().size();
  if (!answer || !session.open) return std::nullopt;
  note_seen_index(m.index, step.now);
  if (answer->status == Status::expired || answer->status == Status::denied)
    return core::Completion{0, core::Outcome::unknown};
  if (session.own.update) {
    auto result = session.own.update->on_receive(*answer);
    if (!result) send(step, session);
    return result;
  }
  const bool reads = session.wants.function == Function::get;
  if (reads) step.timing(metrics::kStaleness, core::to_ms(staleness(m.index, session.began)));
  if (reads && answer->found) return core::Completion{0, core::Outcome::ok, answer->found->data};
  const bool ok = answer->status == Status::ok || (reads && answer->status == Status::no_node);
  return core::Completion{0, ok ? core::Outcome::ok : core::Outcome::failed};
}

void ClientProtocol::note_seen_index(Index index, core::Time now) {
  if (!seen_indexes_.empty() && index <= seen_indexes_.back().first) return;
  if (seen_indexes_.size() == kStatesKept) seen_indexes_.pop_front();
  seen_indexes_.emplace_back(index, now);
}

// A lower bound that needs only one clock: the server may have missed earlier changes that this
// node never heard of.
core::Duration ClientProtocol::staleness(Index read, core::Time began) const {
  const auto missed = std::partition_point(seen_indexes_.begin(), seen_indexes_.end(),
                                           [&](const auto& entry) { return entry.first <= read; });
  return missed == seen_indexes_.end() ? core::Duration{}
                                       : std::max(began - missed->second, core::Duration{});
}

// --- The node.

std::string Client::Invariants::after(std::span<const Client* const> clients,
                                      std::size_t stepped) const {
  if (clients[stepped] == nullptr) return "";
  for (const Session& session : clients[stepped]->sessions_)
    if (session.own.connection && !session.own.connection->watch_order_violation().empty())
      return "Watches come first: a client has read a new value of " +
             session.own.connection->watch_order_violation() +
             " before the event that it was promised";
  return "";
}

void Client::on_settings(Step& step, const Settings& settings) {
  for (Session& session : sessions_)
    if (session.own.connection) session.own.connection->set(settings.session_settings());
  Base::on_settings(step, settings);
}

void Client::on_timer(Step& step, core::Timer<SessionTimer> timer) {
  if (timer.key >= kGuestTimers) {
    if (ExternalSession* const guest = guests_.find(timer.key - kGuestTimers))
      guest->on_timer(step, timer.kind);
  } else if (auto& connection = sessions_[timer.key].own.connection) {
    connection->on_timer(step, timer.kind);
  }
}

void Client::on_message(Step& step, core::NodeId from, const SessionReply& m) {
  const auto it = std::find_if(sessions_.begin(), sessions_.end(), [&](const Session& session) {
    return m.line.session != 0 && session.own.connection &&
           session.own.connection->session_id() == m.line.session;
  });
  if (it == sessions_.end()) return on_external_reply(step, from, m);
  if (auto result = protocol_.on_receive(step, from, m, *it))
    end(step, it->slot, std::move(*result));
}

std::uint64_t Client::on_operation(Step& step, KvOperation wants) {
  if (wants.function == Function::txn && wants.key == kGuestKey)
    return on_external_call(step, wants.value);
  return Base::on_operation(step, std::move(wants));
}

ClientInsides Client::insides() const {
  ClientInsides shown = Base::insides();
  for (const Session& session : sessions_)
    shown.sessions += session.own.connection && session.own.connection->connected();
  return shown;
}

}  // namespace coordination
