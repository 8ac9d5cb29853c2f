// TLS between any two nodes (interfaces/transport.h). It is a MODEL: it has the real flights, their
// sizes and a cost in CPU, but it only marks messages as encrypted, and the attacker respects the mark.
//
// A node's messages wait until it has a connection to their receiver. As with SPIFFE, its key lives
// in memory, so after a restart it needs the authority before it can talk to anyone.
//
// Guarantees, unless the policy is `off`
//   1. Nothing is sent to a peer in the clear.
//   2. A session begins only with a peer whose certificate is good at that moment. An open connection
//      outlives the certificate, which is why an expiry strikes later and bit by bit.
#pragma once
#include <map>

#include "mechanisms/core/step.h"
#include "mechanisms/mesh/tls/messages.h"

namespace tls {

inline constexpr core::Metric kHandshakes{"tls_full_handshakes_total", core::Metric::Kind::counter,
                                          "handshakes", "Full handshakes that it has answered."};
inline constexpr core::Metric kResumptions{"tls_resumptions_total", core::Metric::Kind::counter,
                                           "handshakes", "Sessions that it has resumed."};
inline constexpr core::Metric kFailures{
    "tls_handshake_failures_total",
    core::Metric::Kind::counter,
    "handshakes",
    "Handshakes that timed out, or ended with a bad certificate.",
    core::BetterDirection::lower,
    {},
    "%/s handshakes fail"};
inline constexpr core::Metric kHandshakeTime{"tls_handshake_ms", core::Metric::Kind::timing, "ms",
                                             "Time until a new connection can carry data.",
                                             core::BetterDirection::lower};
inline constexpr core::Metric kAcceptTime{
    "tls_accept_ms", core::Metric::Kind::timing, "ms",
    "At a server: time from a client's hello to the end of its handshake.",
    core::BetterDirection::lower};

class Transport {
 public:
  enum class TimerKind : std::uint8_t {
    handshake,  // Per handshake: the server has not answered.
    renew,      // It asks the authority for a certificate.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"handshake", "renew"};
  }
  struct Settings {
    FIELDS(Settings)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  using Messages = core::Types<Credentials, Syn, SynAck, ClientHello, ServerHello, Finished,
                               ServerFinished, TlsAlert>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Insides = Certificate;
  using Step = core::Step;
  static constexpr std::array kMetrics{&kHandshakes, &kResumptions, &kFailures, &kHandshakeTime,
                                       &kAcceptTime};
  struct Invariants {
    std::string after(std::span<const Transport* const> all, std::size_t stepped);
  };

  Transport(const core::Roster& roster, const Settings&, Durable);
  void start(Step& step);
  void on_outgoing(Step& step);
  bool on_incoming(Step& step, core::NodeId from, bool is_encrypted);
  void on_message(Step& step, core::NodeId from, const Credentials& m);
  void on_message(Step& step, core::NodeId from, const Syn& m);
  void on_message(Step& step, core::NodeId from, const SynAck& m);
  void on_message(Step& step, core::NodeId from, const ClientHello& m);
  void on_message(Step& step, core::NodeId from, const ServerHello& m);
  void on_message(Step& step, core::NodeId from, const Finished& m);
  void on_message(Step& step, core::NodeId from, const ServerFinished& m);
  void on_message(Step& step, core::NodeId from, const TlsAlert& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step&, const Settings&) {}
  Insides insides() const { return certificate_.value_or(Certificate{}); }
  core::RoleInfo role_info() const { return {}; }

 private:
  // A message of the node that waits for a connection.
  struct HeldMessage {
    core::Effects::Send send;
    std::string part;
    core::Bytes bytes;
  };
  struct Connection {
    std::optional<core::Time> opened{};
    std::uint64_t handshake = 0;  // The one that is under way; 0: none.
  };
  struct Peer {
    bool is_callee = false;
    bool has_session = false;    // Its messages can be decrypted.
    bool has_connected = false;  // It opened a connection, which carries messages both ways.
    std::vector<Connection> connections{};  // Those that this node opens. They take turns.
    std::size_t turn = 0;
    std::optional<Ticket> ticket{};
    std::optional<core::Time> refused{};  // When a handshake last ended with a bad certificate.
    std::pair<std::uint64_t, core::Time> last_hello{};  // Its handshake, and when it came.
    std::optional<Syn> early_syn{};  // It came before this node had a certificate.
  };
  struct Handshake {
    core::NodeId server;
    std::size_t connection = 0;
    core::Time began{};
    std::optional<Ticket> ticket{};
    std::vector<HeldMessage> held{};
  };

  // transport.cc
  bool secure(Step& step, core::Effects::Send& send);
  void release(Step& step, const std::vector<HeldMessage>& held, bool is_encrypted);
  void request_certificate(Step& step);
  static void set_timer(Step& step, TimerKind kind, std::uint64_t key, core::Duration after);
  static void cancel_timer(Step& step, TimerKind kind, std::uint64_t key);
  // Its own messages are never held, and cannot be tampered with unnoticed.
  static void send(Step& step, core::NodeId to, const auto& message) {
    step.send(to, message);
    step.sends.back().is_encrypted = true;
  }

  // handshake.cc
  void send_syn(Step& step, std::uint64_t id);
  Handshake* find_handshake(core::NodeId server, std::uint64_t id);
  bool can_resume(const Ticket& ticket, core::Time now) const;
  bool verify(Step& step, core::NodeId peer, const Certificate& certificate, bool is_resumed);
  void open_connection(Step& step, std::uint64_t id);
  Handshake end_handshake(Step& step, std::uint64_t id);

  core::NodeNames names_;
  core::Connection authority_;
  std::size_t authority_turn_;
  Policy policy_;
  std::optional<core::Time> switched_on_;  // When the policy last changed from `off`.
  std::optional<Certificate> certificate_;
  bool is_renewing_ = false;
  std::uint64_t ticket_key_ = 0;
  std::map<core::NodeId, Peer> peers_;
  std::map<std::uint64_t, Handshake> handshakes_;  // As a client. A server keeps nothing meanwhile.
  std::uint64_t last_handshake_ = 0;
  std::size_t held_bytes_ = 0;
  std::optional<std::pair<Certificate, Expectation>> last_accepted_;
};

}  // namespace tls
