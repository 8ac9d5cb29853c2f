// The node's own messages, and its certificate. handshake.cc opens the connections.
#include "mechanisms/mesh/tls/transport.h"

#include "mechanisms/interfaces/transport.h"

namespace tls {
namespace {

constexpr core::Duration kAskAgainAfter = std::chrono::milliseconds(500);
constexpr core::Duration kPauseAfterRefusal = std::chrono::milliseconds(200);
// A new policy does not reach all nodes at once.
constexpr core::Duration kPlaintextGrace = std::chrono::milliseconds(500);
constexpr std::size_t kMaxHeldMessages = 4096, kMaxHeldBytes = 16 << 20;

// False also if the clock has jumped back.
bool is_within(std::optional<core::Time> since, core::Duration span, core::Time now) {
  return since && now >= *since && now - *since < span;
}

}  // namespace

Transport::Transport(const core::Roster& roster, const Settings&, Durable)
    : names_(roster.names),
      authority_(roster.upstream[interfaces::kTransportController]),
      authority_turn_(roster.self) {
  for (const core::NodeId peer : roster.peers) peers_.try_emplace(peer);
  for (const core::NodeId callee : roster.upstream[interfaces::kTransportCallees].nodes)
    if (peers_.contains(callee)) peers_[callee].is_callee = true;
}

void Transport::start(Step& step) {
  ticket_key_ = step.numbers->take();
  last_handshake_ = ticket_key_ << 24;
  switched_on_ = step.now;   // It may yet learn that the policy is `off`.
  step.count(kFailures, 0);  // An alert needs the series before the first failure.
  request_certificate(step);
}

void Transport::on_outgoing(Step& step) {
  if (policy_.tls == Mode::off) return;
  const std::uint64_t known = last_handshake_;
  std::size_t kept = 0;
  for (core::Effects::Send& message : step.sends)
    if (message.is_encrypted || secure(step, message)) step.sends[kept++] = message;
  step.sends.resize(kept);
  for (std::uint64_t id = known + 1; id <= last_handshake_; ++id) send_syn(step, id);
}

// Whether it can leave now. Otherwise it waits for a handshake, or is lost.
bool Transport::secure(Step& step, core::Effects::Send& send) {
  const auto found = peers_.find(send.to);
  if (found == peers_.end()) return true;
  Peer& peer = found->second;
  send.is_encrypted = true;
  if (peer.has_connected && !peer.is_callee) return true;

  const std::size_t index = peer.is_callee ? peer.turn++ % policy_.connections : 0;
  if (index >= peer.connections.size()) peer.connections.resize(index + 1);
  Connection& connection = peer.connections[index];
  if (is_within(connection.opened, policy_.keep_alive, step.now)) return true;
  if (is_within(peer.refused, kPauseAfterRefusal, step.now)) return false;
  if (connection.handshake == 0) {
    connection = {.handshake = ++last_handshake_};
    handshakes_[last_handshake_] = {.server = send.to, .connection = index, .began = step.now};
  }
  std::vector<HeldMessage>& held = handshakes_.at(connection.handshake).held;
  if (held.size() == kMaxHeldMessages || held_bytes_ > kMaxHeldBytes) return false;
  const core::BytesView bytes = step.view(send.message);
  held.push_back({.send = send,
                  .part = std::string(step.part_name(send.message.part)),
                  .bytes = {bytes.begin(), bytes.end()}});
  held_bytes_ += bytes.size();
  return false;
}

void Transport::release(Step& step, const std::vector<HeldMessage>& held, bool is_encrypted) {
  for (const HeldMessage& message : held) {
    step.as(message.part, [&] { step.send_encoded(message.send, message.bytes); });
    step.sends.back().is_encrypted = is_encrypted;
  }
}

bool Transport::on_incoming(Step& step, core::NodeId from, bool is_encrypted) {
  const auto peer = peers_.find(from);
  if (peer == peers_.end() || policy_.tls == Mode::off) return true;
  if (is_encrypted ? peer->second.has_session : is_within(switched_on_, kPlaintextGrace, step.now))
    return true;
  send(step, from,
       TlsAlert{.reason = is_encrypted ? AlertReason::no_session : AlertReason::tls_required});
  return false;
}

void Transport::on_message(Step& step, core::NodeId from, const TlsAlert& m) {
  if (!peers_.contains(from)) return;
  if (m.reason == AlertReason::tls_required) {
    if (policy_.tls == Mode::off && !is_renewing_)
      request_certificate(step);  // It missed the news.
    return;
  }
  Peer& peer = peers_.at(from);
  peer.has_connected = false;
  for (Connection& connection : peer.connections) connection.opened.reset();
  if (m.reason != AlertReason::bad_certificate) return;
  peer.ticket.reset();
  peer.refused = step.now;
}

// --- Its certificate.

void Transport::request_certificate(Step& step) {
  if (std::exchange(is_renewing_, true)) ++authority_turn_;
  send(step, authority_.nodes[authority_turn_ % authority_.nodes.size()], RequestCertificate{});
  set_timer(step, TimerKind::renew, 0, kAskAgainAfter);
}

void Transport::on_message(Step& step, core::NodeId from, const Credentials& m) {
  if (std::ranges::count(authority_.nodes, from) == 0) return;
  if (policy_.tls == Mode::off) switched_on_ = step.now;
  const bool starts_rotating = m.policy.rotate && !policy_.rotate;
  policy_ = m.policy;
  policy_.connections = std::clamp(policy_.connections, 1u, Policy::kMaxConnections);
  while (policy_.tls == Mode::off && !handshakes_.empty())
    release(step, end_handshake(step, handshakes_.begin()->first).held, false);
  if (!m.certificate) {
    if (starts_rotating) request_certificate(step);
    return;
  }
  is_renewing_ = false;
  set_timer(step, TimerKind::renew, 0, std::max(policy_.lifetime / 2, kAskAgainAfter));
  if (std::exchange(certificate_, m.certificate)) return;
  for (const auto& [id, handshake] : handshakes_) send_syn(step, id);
  for (auto& [id, peer] : peers_)
    if (const auto syn = std::exchange(peer.early_syn, std::nullopt)) on_message(step, id, *syn);
}

void Transport::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::renew) {
    if (policy_.rotate || is_renewing_) request_certificate(step);
  } else if (handshakes_.contains(timer.key)) {
    step.count(kFailures);
    if (!certificate_)
      step.refuse("has no certificate: `" + authority_.group + "` does not answer");
    end_handshake(step, timer.key);
  }
}

void Transport::set_timer(Step& step, TimerKind kind, std::uint64_t key, core::Duration after) {
  step.as(interfaces::kTransportPart, [&] { step.set_timer(kind, key, after); });
}

void Transport::cancel_timer(Step& step, TimerKind kind, std::uint64_t key) {
  step.as(interfaces::kTransportPart, [&] { step.cancel_timer(kind, key); });
}

}  // namespace tls
