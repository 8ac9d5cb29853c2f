// The handshake, in the order of its flights.
#include "mechanisms/mesh/tls/transport.h"

namespace tls {
namespace {

// For each flight. It is TCP's first retransmission timeout (RFC 6298).
constexpr core::Duration kFlightTimeout = std::chrono::seconds(1);
// A resumption signs nothing, but still exchanges keys.
constexpr int kResumptionSaving = 4;
// So that no certificate expires between the flights of a resumption.
constexpr core::Duration kTicketMargin = std::chrono::milliseconds(500);

}  // namespace

void Transport::send_syn(Step& step, std::uint64_t id) {
  if (certificate_) send(step, handshakes_.at(id).server, Syn{.handshake = id});
  set_timer(step, TimerKind::handshake, id, kFlightTimeout);
}

void Transport::on_message(Step& step, core::NodeId from, const Syn& m) {
  if (certificate_) send(step, from, SynAck{.handshake = m.handshake});
  else if (peers_.contains(from)) peers_.at(from).early_syn = m;
}

void Transport::on_message(Step& step, core::NodeId from, const SynAck& m) {
  Handshake* const handshake = find_handshake(from, m.handshake);
  if (handshake == nullptr) return;
  if (policy_.resumption) handshake->ticket = peers_.at(from).ticket;
  const ClientHello hello{.handshake = m.handshake, .ticket = handshake->ticket};
  send(step, from, padded(hello, flight_sizes(policy_, hello.ticket.has_value()).client_hello));
  set_timer(step, TimerKind::handshake, m.handshake, kFlightTimeout);
}

// The server pays before it knows whether the client is still there, which keeps a storm going.
void Transport::on_message(Step& step, core::NodeId from, const ClientHello& m) {
  if (!certificate_) return;
  if (peers_.contains(from)) peers_.at(from).last_hello = {m.handshake, step.now};
  const bool resumes = m.ticket && can_resume(*m.ticket, step.now);
  step.count(resumes ? kResumptions : kHandshakes);
  step.compute(policy_.handshake_cpu.draw(*step.rng) / (resumes ? kResumptionSaving : 1));
  const ServerHello hello{.handshake = m.handshake,
                          .is_resumed = resumes,
                          .certificate = resumes ? m.ticket->server : *certificate_,
                          .ticket_key = ticket_key_};
  send(step, from, padded(hello, flight_sizes(policy_, resumes).server_hello));
}

bool Transport::can_resume(const Ticket& ticket, core::Time now) const {
  if (ticket.key != ticket_key_) return false;
  if (policy_.flaws.resume_after_expiry) return true;
  return now + kTicketMargin < std::min(ticket.server.not_after, ticket.client.not_after);
}

void Transport::on_message(Step& step, core::NodeId from, const ServerHello& m) {
  const Handshake* const handshake = find_handshake(from, m.handshake);
  if (handshake == nullptr || (m.is_resumed && !handshake->ticket)) return;
  if (!verify(step, from, m.certificate, m.is_resumed)) {
    end_handshake(step, m.handshake);
    return;
  }
  const Certificate own = m.is_resumed ? handshake->ticket->client : *certificate_;
  peers_.at(from).ticket = {.key = m.ticket_key, .server = m.certificate, .client = own};
  Finished finished{.handshake = m.handshake, .is_resumed = m.is_resumed};
  if (policy_.tls == Mode::mutual) finished.certificate = own;
  if (policy_.tls == Mode::mutual && !m.is_resumed)
    step.compute(policy_.handshake_cpu.draw(*step.rng));
  const FlightSizes sizes = flight_sizes(policy_, m.is_resumed);
  send(step, from, padded(finished, sizes.finished));
  if (sizes.server_finished == 0) open_connection(step, m.handshake);
  else set_timer(step, TimerKind::handshake, m.handshake, kFlightTimeout);
}

void Transport::on_message(Step& step, core::NodeId from, const Finished& m) {
  if (!peers_.contains(from)) return;
  Peer& client = peers_.at(from);
  const bool is_accepted =
      policy_.tls != Mode::mutual || verify(step, from, m.certificate, m.is_resumed);
  client.has_session = client.has_connected = is_accepted;
  if (!is_accepted) return send(step, from, TlsAlert{.reason = AlertReason::bad_certificate});
  if (client.last_hello.first == m.handshake)
    step.timing(kAcceptTime, core::to_ms(step.now - client.last_hello.second));
  if (const std::size_t size = flight_sizes(policy_, m.is_resumed).server_finished; size > 0)
    send(step, from, padded(ServerFinished{.handshake = m.handshake}, size));
}

void Transport::on_message(Step& step, core::NodeId from, const ServerFinished& m) {
  if (find_handshake(from, m.handshake) != nullptr) open_connection(step, m.handshake);
}

bool Transport::verify(Step& step, core::NodeId peer, const Certificate& certificate,
                       bool is_resumed) {
  const Expectation expected{
      .subject = names_.of(peer), .issuer = authority_.group, .now = step.now};
  const bool is_taken_on_trust = is_resumed && policy_.flaws.resume_after_expiry;
  const std::string defect =
      is_taken_on_trust ? "" : find_defect(certificate, expected, policy_.flaws);
  if (defect.empty()) {
    last_accepted_ = {certificate, expected};
    return true;
  }
  step.count(kFailures);
  step.refuse("the certificate of " + expected.subject + " " + defect);
  peers_.at(peer).ticket.reset();
  peers_.at(peer).refused = step.now;
  return false;
}

void Transport::open_connection(Step& step, std::uint64_t id) {
  const Handshake done = end_handshake(step, id);
  Peer& server = peers_.at(done.server);
  server.has_session = true;
  server.connections[done.connection].opened = step.now;
  step.timing(kHandshakeTime, core::to_ms(step.now + step.effort.cpu - done.began));
  release(step, done.held, true);
}

Transport::Handshake* Transport::find_handshake(core::NodeId server, std::uint64_t id) {
  const auto found = handshakes_.find(id);
  if (!certificate_ || found == handshakes_.end() || found->second.server != server) return nullptr;
  return &found->second;
}

Transport::Handshake Transport::end_handshake(Step& step, std::uint64_t id) {
  Handshake ended = std::move(handshakes_.extract(id).mapped());
  peers_.at(ended.server).connections[ended.connection].handshake = 0;
  for (const HeldMessage& message : ended.held) held_bytes_ -= message.bytes.size();
  cancel_timer(step, TimerKind::handshake, id);
  return ended;
}

std::string Transport::Invariants::after(std::span<const Transport* const> all,
                                         std::size_t stepped) {
  if (all[stepped] == nullptr || !all[stepped]->last_accepted_) return "";
  const auto& [certificate, expected] = *all[stepped]->last_accepted_;
  const std::string defect = find_defect(certificate, expected);
  if (defect.empty()) return "";
  return "A session begins only with a good certificate: that of " + expected.subject + " " +
         defect;
}

}  // namespace tls
