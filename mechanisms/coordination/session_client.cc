#include "mechanisms/coordination/session_client.h"

#include <algorithm>

#include "mechanisms/traffic/clients/metrics.h"

namespace coordination {

void SessionClient::open(core::Step& step, const SessionSettings& settings, SessionId session) {
  const std::uint64_t connection = connection_;
  const core::NodeId skipped = skipped_;
  *this = SessionClient(std::move(servers_), slot_);
  settings_ = settings;
  session_ = session;
  connection_ = connection;
  server_ = skipped;
  secret_ = step.rng->next();
  connect(step);
}

void SessionClient::resume_session(core::Step& step, const SessionSettings& settings,
                                   SessionId session, std::uint64_t secret, Index last_seen) {
  *this = SessionClient(std::move(servers_), slot_);
  settings_ = settings;
  session_ = session;
  secret_ = secret;
  last_seen_index_ = last_seen;
  exists_ = true;
  // Higher than all earlier connection and call numbers: a call with an old number would be
  // ignored.
  connection_ = static_cast<std::uint64_t>(
      std::max<core::Duration>(step.now - core::kStart, core::Duration{}).count());
  last_call_ = connection_;
  connect(step);
}

void SessionClient::connect(core::Step& step) {
  state_ = State::connecting;
  awaits_lease_ = false;
  const auto last = std::find(servers_.begin(), servers_.end(), server_);
  if (settings_.only_server != 0) server_ = settings_.only_server;
  else if (last == servers_.end()) server_ = servers_[step.rng->below(servers_.size())];
  else server_ = last + 1 == servers_.end() ? servers_.front() : *(last + 1);
  ++connection_;
  last_event_ = 0;
  Hello hello{.line = make_header(0),
              .secret = secret_,
              .timeout = exists_ ? core::Duration{} : settings_.session_timeout,
              .watches = {}};
  for (const PendingWatch& pending_watch : watches_) hello.watches.push_back(pending_watch.watch);
  step.send(server_, hello);
  step.cancel_timer(SessionTimer::keep_alive, slot_);
  step.set_timer(SessionTimer::unanswered, slot_, reply_timeout());
}

void SessionClient::submit(core::Step& step, Call call) {
  ++last_call_;
  call_ = std::move(call);
  unexpected_.clear();
  if (connected()) send_call(step);
}

void SessionClient::send_call(core::Step& step) {
  if (auto* changes = std::get_if<std::vector<Change>>(&*call_)) {
    step.send(server_, Transact{.line = make_header(last_call_), .changes = *changes});
  } else {
    Read read = std::get<Read>(*call_);
    // The caller may have seen a later state through another session.
    const Index seen = std::max(read.line.seen, last_seen_index_);
    read.line = make_header(last_call_);
    read.line.seen = seen;
    step.send(server_, read);
  }
  step.set_timer(SessionTimer::unanswered, slot_, reply_timeout());
}

void SessionClient::close(core::Step& step) {
  if (connected()) step.send(server_, Bye{make_header(0)});
  detach(step);
}

void SessionClient::detach(core::Step& step) {
  step.cancel_timer(SessionTimer::unanswered, slot_);
  step.cancel_timer(SessionTimer::keep_alive, slot_);
  end();
}

void SessionClient::end() {
  state_ = State::none;
  session_ = 0;
  call_.reset();
  watches_.clear();
}

// Three per timeout, so that one can be lost.
void SessionClient::keep_alive(core::Step& step) {
  if (!connected()) return;  // It is sent as soon as the client connects.
  step.send(server_, KeepAlive{.line = make_header(0), .number = ++last_alive_, .sent = step.now});
  step.set_timer(SessionTimer::keep_alive, slot_, settings_.session_timeout / 3);
  // Restarting the timer with each KeepAlive would keep it from ever firing, and the client would
  // stay with a dead server.
  if (!busy() && !std::exchange(awaits_lease_, true))
    step.set_timer(SessionTimer::unanswered, slot_,
                   std::max(settings_.timeout, settings_.session_timeout / 4));
}

void SessionClient::on_timer(core::Step& step, SessionTimer alarm) {
  if (state_ == State::none) return;
  if (alarm == SessionTimer::keep_alive) return keep_alive(step);
  // The servers may just be slow, and a client that always moves on too early never gets an answer.
  ++silent_;
  step.count(clients::kRetries);
  connect(step);
}

std::optional<SessionReply> SessionClient::on_receive(core::Step& step, core::NodeId from,
                                                      const SessionReply& m) {
  if (state_ == State::none || m.line.session != session_ || m.line.connection != connection_ ||
      from != server_)
    return std::nullopt;
  switch (m.status) {
    case Status::expired:
    case Status::denied:
      if (m.line.call != 0 && m.line.call != last_call_) return std::nullopt;
      step.cancel_timer(SessionTimer::unanswered, slot_);
      step.cancel_timer(SessionTimer::keep_alive, slot_);
      end();
      return m;
    case Status::behind:
      // If all servers are behind, let the timer move on to the next one, to avoid a busy loop.
      if (++behind_ > servers_.size()) return std::nullopt;
      [[fallthrough]];
    case Status::unattached:
      connect(step);
      return std::nullopt;
    default:
      break;
  }
  collect_events(m);
  const bool answers = m.line.call != 0 && m.line.call == last_call_ && busy();
  if (answers) record_watch(m);
  last_seen_index_ = std::max(last_seen_index_, m.index);
  if (state_ == State::connecting) {
    state_ = State::connected;
    exists_ = true;
    behind_ = 0;
    keep_alive(step);
    if (busy()) send_call(step);
  } else if (m.lease) {
    // Compare by number: the clock may have been set back.
    if (!lease_ || lease_->number < m.lease->number) lease_ = m.lease;
    // The service may grant a shorter timeout than requested.
    const core::Duration allowed =
        std::max<core::Duration>(m.lease->length, std::chrono::milliseconds(1));
    if (allowed < settings_.session_timeout) {
      settings_.session_timeout = allowed;
      step.set_timer(SessionTimer::keep_alive, slot_, allowed / 3);
    }
    if (!busy()) {
      silent_ = 0;
      awaits_lease_ = false;
      step.cancel_timer(SessionTimer::unanswered, slot_);
    }
  }
  if (!answers) return std::nullopt;
  call_.reset();
  silent_ = 0;
  awaits_lease_ = false;
  step.cancel_timer(SessionTimer::unanswered, slot_);
  return m;
}

void SessionClient::collect_events(const SessionReply& m) {
  for (const WatchEvent& event : m.events) {
    if (event.number <= last_event_) continue;
    last_event_ = event.number;
    const auto expected = [&](const PendingWatch& pending_watch) {
      return watch_matches(pending_watch.watch, event.happened);
    };
    if (std::erase_if(watches_, expected) > 0) events_.push_back(event.happened);
    else if (busy()) unexpected_.push_back(event);
  }
}

// A read with a watch guarantees an event before anything newer is seen.
void SessionClient::record_watch(const SessionReply& m) {
  const auto* const read = std::get_if<Read>(&*call_);
  if (read == nullptr || read->at != 0) return;
  const WatchType aspect = read->list ? WatchType::children : WatchType::data;
  for (const PendingWatch& pending_watch : watches_) {
    if (pending_watch.watch.path != read->path || pending_watch.watch.aspect != aspect || !m.found)
      continue;
    const Index changed = read->list ? m.found->stat.children_modified : m.found->stat.modified;
    if (changed > pending_watch.since && early_data_.empty()) early_data_ = read->path;
  }
  const bool sets =
      read->watch && (m.status == Status::ok || (m.status == Status::no_node && !read->list));
  const Watch watch{aspect, read->path, m.status == Status::ok};
  // The event overtook the reply.
  for (const WatchEvent& event : unexpected_)
    if (sets && event.index > m.index && watch_matches(watch, event.happened))
      return events_.push_back(event.happened);
  if (!sets ||
      std::any_of(watches_.begin(), watches_.end(),
                  [&](const PendingWatch& pending_watch) { return pending_watch.watch == watch; }))
    return;
  watches_.push_back({watch, m.index});
}

}  // namespace coordination
