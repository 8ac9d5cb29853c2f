#include "mechanisms/coordination/client.h"

#include <algorithm>

namespace coordination {

using clients::KvOperation;
using core::Function;

namespace {

constexpr std::size_t kStatesKept = 4096;  // The staleness of a read that is further behind is underestimated.

// A key may be given as a path. The history needs the same name from every writer.
void strip_slash(std::string& key) {
  if (key.starts_with("/")) key.erase(0, 1);
}

}  // namespace

// --- The protocol.

bool ClientProtocol::knows(const KvOperation& wants) const {
  return wants.function != Function::txn || !clients::read_accesses(wants.value).empty();
}

SessionClient::Call ClientProtocol::call_of(const KvOperation& wants, core::Rng& rng) const {
  const std::string path = path_of(wants.key);
  switch (wants.function) {
    case Function::get:
      return Read{{}, path, settings.sync, false, rng.chance(settings.watches), 0};
    case Function::cas:
      return std::vector<Change>{{Verb::compare, path, wants.expected}, {Verb::set, path, wants.value}};
    case Function::del:
      return std::vector<Change>{{Verb::remove, path}};
    case Function::create:
      return std::vector<Change>{{Verb::create, path, wants.value}};
    default:
      return std::vector<Change>{{Verb::put, path, wants.value}};
  }
}

void ClientProtocol::begin(core::Step& step, Session& session) const {
  auto& connection = session.own.connection;
  if (!connection) connection.emplace(servers_, session.slot);
  if (connection->session() == 0) connection->open(step, settings.session(), new_session(step));
  session.process = connection->session();
  session.operation = connection->call_number() + 1;  // That of its first call.
  KvOperation& wants = session.wants;
  strip_slash(wants.key);
  if (wants.function == Function::txn) {
    auto accesses = clients::read_accesses(wants.value);
    for (clients::Access& one : accesses) strip_slash(one.key);
    wants.value = clients::in_words(accesses);
  }
  session.own.update.reset();
  for (const Function computed : {Function::append, Function::add, Function::insert, Function::txn})
    if (wants.function == computed) session.own.update.emplace(wants);
}

void ClientProtocol::send(core::Step& step, Session& session) const {
  session.own.connection->ask(step, session.own.update ? session.own.update->next_call() : call_of(session.wants, *step.rng));
}

std::optional<core::Completion> ClientProtocol::hear(core::Step& step, core::NodeId from, const SessionReply& m,
                                                     Session& session) {
  const auto answer = session.own.connection->hear(step, from, m);
  events_ += session.own.connection->take_events().size();
  if (!answer || !session.open) return std::nullopt;
  remember(m.index, step.now);
  if (answer->status == Status::expired || answer->status == Status::denied) return core::Completion{0, core::Outcome::unknown};
  if (session.own.update) {
    auto result = session.own.update->hear(*answer);
    if (!result) send(step, session);
    return result;
  }
  const bool reads = session.wants.function == Function::get;
  if (reads) step.timing(metrics::kStaleness, core::in_ms(staleness(m.index, session.began)));
  if (reads && answer->found) return core::Completion{0, core::Outcome::ok, answer->found->data};
  const bool ok = answer->status == Status::ok || (reads && answer->status == Status::no_node);
  return core::Completion{0, ok ? core::Outcome::ok : core::Outcome::failed};
}

void ClientProtocol::remember(Index index, core::Time now) {
  if (!seen_.empty() && index <= seen_.back().first) return;
  if (seen_.size() == kStatesKept) seen_.pop_front();
  seen_.emplace_back(index, now);
}

// A lower bound that needs only one clock: the server may have missed earlier changes that this node never heard of.
core::Duration ClientProtocol::staleness(Index read, core::Time began) const {
  const auto missed = std::partition_point(seen_.begin(), seen_.end(), [&](const auto& one) { return one.first <= read; });
  return missed == seen_.end() ? core::Duration{} : std::max(began - missed->second, core::Duration{});
}

// --- The node.

std::string Client::Invariants::after(std::span<const Client* const> all, std::size_t stepped) const {
  if (all[stepped] == nullptr) return "";
  for (const Session& one : all[stepped]->sessions_)
    if (one.own.connection && !one.own.connection->early_data().empty())
      return "Watches come first: a client has read a new value of " + one.own.connection->early_data() +
             " before the event that it was promised";
  return "";
}

void Client::on_settings(Step& step, const Settings& settings) {
  for (Session& one : sessions_)
    if (one.own.connection) one.own.connection->set(settings.session());
  Common::on_settings(step, settings);
}

void Client::on_timer(Step& step, core::Timer<SessionAlarm> timer) {
  if (timer.key >= kGuestTimers) {
    if (Guest* const guest = guests_.find(timer.key - kGuestTimers)) guest->on_timer(step, timer.kind);
  } else if (auto& connection = sessions_[timer.key].own.connection) {
    connection->on_timer(step, timer.kind);
  }
}

void Client::on_message(Step& step, core::NodeId from, const SessionReply& m) {
  const auto it = std::find_if(sessions_.begin(), sessions_.end(), [&](const Session& one) {
    return m.line.session != 0 && one.own.connection && one.own.connection->session() == m.line.session;
  });
  if (it == sessions_.end()) return hear_guest(step, from, m);
  if (auto result = protocol_.hear(step, from, m, *it)) end(step, it->slot, std::move(*result));
}

std::uint64_t Client::on_operation(Step& step, KvOperation wants) {
  if (wants.function == Function::txn && wants.key == kGuestKey) return on_guest(step, wants.value);
  return Common::on_operation(step, std::move(wants));
}

ClientInsides Client::insides() const {
  ClientInsides shown = Common::insides();
  for (const Session& one : sessions_) shown.sessions += one.own.connection && one.own.connection->connected();
  return shown;
}

}  // namespace coordination
