#include "mechanisms/coordination/library.h"

namespace coordination {

using interfaces::CallResult;
using interfaces::CallStatus;

using clients::KvOperation;
using core::Function;

// The staleness of a read that is further behind is underestimated.
constexpr std::size_t kStatesKept = 4096;

// --- The protocol.

// With a slash, writing one key would create another: its parent.
std::string LibraryProtocol::refusal(const interfaces::Call& call) {
  if (call.function == Function::scan) return "";
  const std::vector<std::string> keys = call.function == core::Function::txn
                                            ? clients::keys_of(clients::parse_accesses(call.value))
                                            : std::vector{call.key};
  for (const std::string& key : keys)
    if (key.empty() || key == kLocksNode || key.contains('/') || !is_valid_path(path_of(key)))
      return "needs a plain node name as a key, without `/` and other than `" +
             std::string(kLocksNode) + "`";
  return "";
}

SessionClient::Call LibraryProtocol::make_call(const Session& session, core::Rng& rng) const {
  const KvOperation& wants = session.wants;
  const std::string path = path_of(wants.key);
  switch (wants.function) {
    case Function::get:
      return Read{.line = {.seen = session.own.seen_by_user},
                  .path = path,
                  .sync = options_.sync,
                  .list = false,
                  .watch = rng.chance(options_.watches),
                  .at = 0};
    case Function::scan:
      return Read{.line = {.seen = session.own.seen_by_user},
                  .path = path,
                  .sync = options_.sync,
                  .until = path_of(wants.value)};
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

void LibraryProtocol::begin(core::Step& step, Session& session) {
  auto& connection = session.own.connection;
  if (!connection) connection.emplace(servers_, session.slot);
  connection->skip_server(silent_server_);
  if (connection->session_id() == 0)
    connection->open(step, options_.session_settings(), new_session(step));
  session.process = connection->session_id();
  session.operation = connection->call_number() + 1;  // That of its first call.
  const KvOperation& wants = session.wants;
  session.own.seen_by_user = options_.sync ? 0 : seen_by(session.call);
  session.own.update.reset();
  for (const Function computed : {Function::append, Function::add, Function::insert, Function::txn})
    if (wants.function == computed) session.own.update.emplace(wants);
}

// A caller with a short deadline would give up before a new session had moved on by itself.
void LibraryProtocol::abandon(core::Step& step, Session& session) {
  silent_server_ = session.own.connection->server();
  session.own.connection->close(step);
}

void LibraryProtocol::send(core::Step& step, Session& session) const {
  SessionClient::Call call =
      session.own.update ? session.own.update->next_call() : make_call(session, *step.rng);
  // A request that only compares changes no key, so its messages are not committed.
  if (auto* const changes = std::get_if<std::vector<Change>>(&call);
      changes != nullptr && !changes->empty())
    changes->back().outbox = session.call.outbox;
  session.own.connection->submit(step, std::move(call));
}

clients::ReplyAction LibraryProtocol::on_receive(core::Step& step, core::NodeId from,
                                                 const SessionReply& m, Session& session) {
  using clients::ReplyAction;
  SessionClient& connection = *session.own.connection;
  const auto answer = connection.on_receive(step, from, m);
  connection.take_events();
  if (!answer || !session.open) return {};
  note_seen_index(m.index, step.now);
  if (answer->status == Status::expired || answer->status == Status::denied)
    return ReplyAction::end(core::Outcome::unknown);
  if (session.own.update) {
    if (auto result = session.own.update->on_receive(*answer))
      return {.next = ReplyAction::Next::end, .result = std::move(*result)};
    send(step, session);
    step.report_child_operation(session.call.trace, connection.call_number());
    return {};
  }
  if (!core::is_lookup(session.wants.function)) return ReplyAction::end(core::Outcome::ok);
  step.timing(metrics::kStaleness, core::to_ms(staleness(m.index, session.began)));
  return ReplyAction::end(core::Outcome::ok, answer->found.value_or(ReadResult{}).data);
}

// A user without a token may have seen anything that this library has.
Index LibraryProtocol::seen_by(const interfaces::Call& call) const {
  const auto& counters = call.session.position_in(servers_.front());
  if (!counters.empty()) return counters.begin()->second;
  return seen_indexes_.empty() ? 0 : seen_indexes_.back().first;
}

void LibraryProtocol::note_seen_index(Index index, core::Time now) {
  if (!seen_indexes_.empty() && index <= seen_indexes_.back().first) return;
  if (seen_indexes_.size() == kStatesKept) seen_indexes_.pop_front();
  seen_indexes_.emplace_back(index, now);
}

// A lower bound that needs only one clock: the server may have missed earlier changes that this
// node never heard of.
core::Duration LibraryProtocol::staleness(Index read, core::Time began) const {
  const auto missed = std::partition_point(seen_indexes_.begin(), seen_indexes_.end(),
                                           [&](const auto& entry) { return entry.first <= read; });
  return missed == seen_indexes_.end() ? core::Duration{}
                                       : std::max(began - missed->second, core::Duration{});
}

CallResult LibraryProtocol::end_operation(core::Step&, Session& session, const SessionReply& m,
                                          const core::Completion& completion) {
  CallResult result = result_of(session, m, completion);
  result.session.positions[servers_.front()][{}] = m.index;
  return result;
}

CallResult LibraryProtocol::result_of(const Session& session, const SessionReply& m,
                                      const core::Completion& completion) {
  switch (m.status) {
    case Status::ok:
      break;
    case Status::no_node:
      return {.status = CallStatus::absent};
    case Status::exists:
    case Status::bad_version:
      return {.status = CallStatus::mismatch};
    case Status::expired:
    case Status::denied:
      return clients::expired_session_result();
    case Status::no_space:
      return {.status = CallStatus::unavailable, .reason = "is out of space"};
    default:
      return {.status = CallStatus::unsupported,
              .reason = "refuses the request: " + std::string(core::name_of(m.status))};
  }
  if (completion.outcome != core::Outcome::ok) return {.status = CallStatus::mismatch};
  if (session.call.function == Function::scan)
    return {.rows = clients::parse_rows(completion.value.value_or(""))};
  CallResult result{.value = completion.value.value_or("")};
  if (m.found) result.version = m.found->stat.modified;
  else if (!m.done.empty() && session.call.function != core::Function::txn)
    result.version = m.done.back().stat.modified;
  return result;
}

// --- The library.

Library::Library(const core::Roster& roster, const Settings& settings, Durable)
    : Base(roster, settings, {}), locks_(roster) {
  locks_.configure(settings.locks, settings.session_settings(), settings.library.max_sessions);
}

void Library::on_settings(Step& step, const Settings& settings) {
  Base::on_settings(step, settings);
  locks_.configure(settings.locks, settings.session_settings(), settings.library.max_sessions);
  for (Slot& slot : slots_)
    if (auto& connection = slot.session.own.connection)
      connection->set_reply_timeout(settings.library.attempt_timeout);
}

void Library::on_message(Step& step, core::NodeId from, const interfaces::Call& m) {
  if (m.function == core::Function::release) return locks_.release(step, m);
  if (m.function == core::Function::acquire) return locks_.acquire(step, m);
  Base::on_message(step, from, m);
}

void Library::on_message(Step& step, core::NodeId from, const SessionReply& m) {
  Base::on_message(step, from, m);
  locks_.on_reply(step, from, m);
  on_guest_reply(step, from, m);
}

void Library::on_timer(Step& step, core::Timer<SessionTimer> timer) {
  if (timer.key >= kGuestTimers) {
    if (ExternalSession* const guest = guests_.find(timer.key - kGuestTimers))
      guest->on_timer(step, timer.kind);
    return;
  }
  if (timer.key >= LockHolders::kFirstTimerKey) return locks_.on_timer(step, timer);
  Session& session = slots_[timer.key].session;
  if (!session.own.connection) return;
  if (!session.open && step.now - session.began >= kMaxIdleTime)
    session.own.connection->close(step);
  else session.own.connection->on_timer(step, timer.kind);
}

std::string Library::Invariants::after(std::span<const Library* const> libraries,
                                       std::size_t stepped, const core::GroundTruth& truth) {
  const Library* const library = libraries[stepped];
  if (library == nullptr) return "";
  for (const Slot& slot : library->slots_)
    if (const auto& connection = slot.session.own.connection;
        connection && !connection->watch_order_violation().empty())
      return "Watches come first: a client has read a new value of " +
             connection->watch_order_violation() + " before the event that it was promised";
  if (!library->protocol_.options().locks.check_lease) return "";
  std::vector<const LockHolders*> holders;
  for (const Library* other : libraries)
    if (other != nullptr) holders.push_back(&other->locks_);
  return locks_.after(holders, library->locks_, truth);
}

}  // namespace coordination
