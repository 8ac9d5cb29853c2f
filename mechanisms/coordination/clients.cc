// The client-facing side of a server.
#include <algorithm>

#include "mechanisms/coordination/metrics.h"
#include "mechanisms/coordination/service.h"

namespace coordination {

void Service::on_message(Step& step, core::NodeId from, const Hello& m) {
  const SessionHeader& line = m.line;
  if (const auto it = connections_.find(line.session); it != connections_.end()) {
    const Connection& c = it->second;
    if (line.connection < c.number) return;  // A delayed message from an earlier connection.
    if (line.connection == c.number && c.node == from && !c.opening)
      return reply(step, c, {line, Status::ok});
  }
  if (state_.index() < line.seen) return refuse(step, from, line, Status::behind);
  const Session* const session = state_.find(line.session);
  if (session == nullptr && m.timeout <= core::Duration{})
    return refuse(step, from, line, Status::expired);
  if (session != nullptr && session->secret != m.secret)
    return refuse(step, from, line, Status::denied);
  watches_.remove_session(line.session);
  Connection& c = connections_[line.session] = Connection{};
  c.node = from;
  c.number = line.connection;
  c.heard = step.now;
  if (session == nullptr) {
    c.opening = true;
    Command open{.action = CommandType::open, .session = line.session};
    open.timeout = m.timeout;
    open.secret = m.secret;
    return propose(step, std::move(open));
  }
  for (const Watch& watch : m.watches) {
    const auto happened = missed_events(state_.tree(), watch, line.seen);
    for (const NodeEvent& node_event : happened)
      c.events.push_back({++c.last_event, state_.index(), node_event});
    if (happened.empty() && is_valid_path(watch.path))
      watches_.add(line.session, watch.aspect, watch.path);
  }
  reply(step, c, {line, Status::ok});
}

// Null if it has already been answered.
Service::Connection* Service::find_or_add_connection(Step& step, core::NodeId from,
                                                     const SessionHeader& line) {
  const auto it = connections_.find(line.session);
  if (it != connections_.end() && line.connection < it->second.number) return nullptr;
  if (it == connections_.end() || line.connection != it->second.number || it->second.node != from ||
      it->second.opening) {
    refuse(step, from, line, Status::unattached);
    return nullptr;
  }
  Connection& c = it->second;
  c.heard = step.now;
  std::erase_if(c.events, [&](const WatchEvent& event) { return event.number <= line.heard; });
  // A late duplicate of an earlier call must not replace the one the client is waiting for.
  if (line.call != 0 && line.call < c.call) return nullptr;
  c.call = std::max(c.call, line.call);
  return &c;
}

void Service::on_message(Step& step, core::NodeId from, const Transact& m) {
  Connection* const c = find_or_add_connection(step, from, m.line);
  if (c == nullptr) return;
  c->changing = m.line;
  Command command{.action = CommandType::change,
                  .session = m.line.session,
                  .call = m.line.call,
                  .changes = m.changes};
  propose(step, std::move(command));
}

void Service::on_message(Step& step, core::NodeId from, const Read& m) {
  const Index after = settings_.flaws.ignore_seen_index ? 0 : m.line.seen;
  if (Connection* const c = find_or_add_connection(step, from, m.line))
    park_request(step, *c, {m, m.line, 0, after, {}},
                 m.sync && !settings_.flaws.sync_without_leader);
}

void Service::on_message(Step& step, core::NodeId from, const KeepAlive& m) {
  if (Connection* const c = find_or_add_connection(step, from, m.line))
    park_request(step, *c, {std::nullopt, m.line, 0, 0, m}, true);
}

void Service::on_message(Step& step, core::NodeId from, const Bye& m) {
  if (find_or_add_connection(step, from, m.line) != nullptr)
    propose(step, {CommandType::close, m.line.session});
}

void Service::park_request(Step& step, Connection& c, PendingRequest waiting, bool sync) {
  std::erase_if(c.waiting, [&](const PendingRequest& request) {
    return request.read.has_value() == waiting.read.has_value();
  });
  if (sync) {
    waiting.round = round_ + 1;  // A round in flight may have been answered before this call began.
    to_confirm_.insert(waiting.line.session);
  }
  waiting_.insert(waiting.line.session);
  c.waiting.push_back(std::move(waiting));
  if (sync && being_confirmed_.empty()) confirm_with_leader(step);
  answer_waiting(step);
}

void Service::answer_waiting(Step& step) {
  for (auto it = waiting_.begin(); it != waiting_.end();) {
    const auto connection = connections_.find(*it);
    if (connection != connections_.end()) {
      auto& queue = connection->second.waiting;
      std::vector<PendingRequest> ready;
      for (const PendingRequest& request : queue)
        if (request.round == 0 && request.after <= state_.index()) ready.push_back(request);
      std::erase_if(queue, [&](const PendingRequest& request) {
        return request.round == 0 && request.after <= state_.index();
      });
      for (const PendingRequest& request : ready)
        answer_pending_request(step, connection->second, request);
    }
    if (connection == connections_.end() || connection->second.waiting.empty())
      it = waiting_.erase(it);
    else ++it;
  }
}

void Service::answer_pending_request(Step& step, const Connection& c,
                                     const PendingRequest& waiting) {
  SessionReply response{.line = waiting.line, .status = Status::ok};
  if (!waiting.read) {
    const core::Duration length = state_.find(waiting.line.session)->timeout;
    response.lease = Lease{waiting.alive.number, waiting.alive.sent, length, step.now + length};
    return reply(step, c, std::move(response));
  }
  const Read& wanted = *waiting.read;
  if (storage::has_engine(step)) storage::look_up(step, key_at(wanted.path));
  if (wanted.until) {
    response.found = {
        .data = clients::format_rows(scan_keys(state_.tree(), wanted.path, *wanted.until))};
    return reply(step, c, std::move(response));
  }
  const Tree::Node* const node = state_.tree().find(wanted.path);
  if (wanted.at != 0) {
    auto then = state_.tree().data_as_of(wanted.path, wanted.at);
    response.status = wanted.at < state_.tree().compacted() ? Status::compacted
                      : then                                ? Status::ok
                                                            : Status::no_node;
    if (response.status == Status::ok) response.found = ReadResult{std::move(*then), {}, {}};
    return reply(step, c, std::move(response));
  }
  const std::string* const initial = state_.tree().find_initial(wanted.path);
  if (initial != nullptr) response.found = ReadResult{*initial, {.bytes = initial->size()}, {}};
  else if (node == nullptr)
    response.status = is_valid_path(wanted.path) ? Status::no_node : Status::bad_path;
  else response.found = ReadResult{node->data, node->stat, {}};
  if (node != nullptr && wanted.list)
    response.found->children.assign(node->children.begin(), node->children.end());
  // A client may watch a node that does not exist, but not its children.
  if (wanted.watch && (response.found || (response.status == Status::no_node && !wanted.list)))
    watches_.add(wanted.line.session, wanted.list ? WatchType::children : WatchType::data,
                 wanted.path);
  reply(step, c, std::move(response));
}

void Service::reply(Step& step, const Connection& to, SessionReply response) const {
  response.index = state_.index();
  const bool about_data = !response.done.empty() || response.found;
  if (!(settings_.flaws.late_events && about_data)) response.events = to.events;
  step.send(to.node, response);
}

void Service::refuse(Step& step, core::NodeId to, const SessionHeader& line, Status why) const {
  step.send(to, SessionReply{.line = line, .status = why});
}

// Notifies watchers now, except `but`, whose immediate reply carries the event.
void Service::notify_watchers(Step& step, const std::vector<NodeEvent>& happened, SessionId but) {
  std::set<SessionId> notified;
  for (const NodeEvent& node_event : happened)
    for (const SessionId session : watches_.trigger(node_event)) {
      const auto to = connections_.find(session);
      if (to == connections_.end()) continue;
      to->second.events.push_back({++to->second.last_event, state_.index(), node_event});
      step.count(metrics::kEvents);
      notified.insert(session);
    }
  notified.erase(but);
  for (const SessionId session : notified) {
    const Connection& c = connections_.at(session);
    reply(step, c, {{session, c.number, 0, 0, 0}, Status::ok});
  }
}

// The session has ended.
void Service::disconnect_session(Step& step, SessionId session) {
  watches_.remove_session(session);
  if (const auto gone = connections_.extract(session))
    refuse(step, gone.mapped().node, {session, gone.mapped().number, 0, 0, 0}, Status::expired);
}

// They have moved to another server.
void Service::drop_idle_connections(Step& step) {
  for (auto it = connections_.begin(); it != connections_.end();) {
    const Session* const session = state_.find(it->first);
    const core::Duration patience =
        2 * (session != nullptr ? session->timeout : settings_.max_timeout);
    if (step.now < it->second.heard + patience) {
      ++it;
      continue;
    }
    watches_.remove_session(it->first);
    it = connections_.erase(it);
  }
}

}  // namespace coordination
