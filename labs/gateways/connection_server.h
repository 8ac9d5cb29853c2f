// The client-facing side of a gateway: a socket on 127.0.0.1 and its connections. A protocol
// creates a Conversation for each client, which receives bytes as they arrive and writes its
// replies to a Line. The Line sends them in request order.
//
// Clients may be hostile. Each protocol limits its own lengths. The limits common to all protocols
// are enforced here, from the `gateway.*` settings (world::GatewayLimits): the number of clients,
// outstanding requests per client, how long a client may stall, and total memory.
//
// A short request can have a long reply, of which the cluster makes several copies on the way. So a
// protocol reserves room before it passes on anything large, and waits its turn if there is none.
// That bounds what is in the cluster at any time, and what waits here for clients that do not read.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "labs/engine/world/system.h"

namespace asio {
class io_context;
}

namespace gateways {

using Limits = world::GatewayLimits;

// A request and its reply of at most this size together need no reservation: other limits bound
// their number.
inline constexpr std::size_t kSmall = 4 * 1024;

// Where the replies to one client go. It may outlive the client, and then sends nothing.
class ReplyChannel {
 public:
  virtual ~ReplyChannel() = default;
  // Reserves the next reply slot. Each slot must be filled exactly once.
  virtual std::uint64_t allocate_slot() = 0;
  // Records how many bytes the request in this slot holds until it is answered. False: the client
  // has left.
  virtual bool charge_memory(std::uint64_t place, std::size_t bytes) = 0;
  // Calls `then` once the cluster has room for the request and the gateway for the reply, but not
  // if the client leaves first. Until then no further request is read. The room is kept until the
  // slot is filled, released, or reserves again.
  virtual void reserve(std::uint64_t place, std::size_t request, std::size_t reply,
                       std::function<void()> then) = 0;
  virtual void release(std::uint64_t place) = 0;
  // Reads no further requests from the client until this one is answered.
  virtual void pause_until_answered(std::uint64_t place) = 0;
  virtual void set_reply(std::uint64_t place, std::string reply) = 0;
  void send_reply(std::string reply) { set_reply(allocate_slot(), std::move(reply)); }
  // Stops reading, and closes once all pending replies are sent.
  virtual void close_after_replies() = 0;
  // The client has left or closed its side, so a request without a deadline should stop waiting.
  virtual bool closing() const { return false; }
  // Earlier replies are still unsent, so messages that the client did not ask for should wait.
  virtual bool is_backlogged() const { return false; }
  // Like close_after_replies(), but also works outside of Conversation::consume().
  void disconnect() {
    close_after_replies();
    send_reply("");
  }
};

// The reply to one request. Copies refer to the same reply.
class Reply {
 public:
  using TranslateFunction = std::string (*)(std::string text);

  explicit Reply(std::shared_ptr<ReplyChannel> line, TranslateFunction translate = nullptr)
      : line_(std::move(line)), slot_(line_->allocate_slot()), translate_(translate) {}
  void operator()(std::string text) const {
    line_->set_reply(slot_, translate_ ? translate_(std::move(text)) : std::move(text));
  }
  template <class Then>
  void reserve(std::size_t request, std::size_t reply, Then then) const {
    if (request + reply <= kSmall) then();
    else line_->reserve(slot_, request, reply, std::move(then));
  }
  void release() const { line_->release(slot_); }
  bool charge_memory(std::size_t bytes) const { return line_->charge_memory(slot_, bytes); }
  void pause_until_answered() const { line_->pause_until_answered(slot_); }

 private:
  std::shared_ptr<ReplyChannel> line_;
  std::uint64_t slot_;
  TranslateFunction translate_;
};

// One client's protocol state. Destroyed with the client or with the Connections, whichever goes
// first, so work started by a request must not depend on it.
class ProtocolHandler {
 public:
  virtual ~ProtocolHandler() = default;
  // Called with the unconsumed input. Returns how many bytes it consumed: one whole request, or
  // part of a long one; 0 if it needs more input. Called again immediately after it consumes
  // anything.
  virtual std::size_t consume(std::string_view bytes) = 0;
};
using HandlerFactory =
    std::function<std::unique_ptr<ProtocolHandler>(std::shared_ptr<ReplyChannel>)>;

// Owns the clients and their conversations. Destroying it destroys them, and pending handlers in
// the loop no longer reach them. Must not be destroyed from within the loop.
class ConnectionServer {
 public:
  // Starts listening; port 0 lets the system choose. Throws world::Trouble.
  ConnectionServer(asio::io_context& loop, std::uint16_t port, HandlerFactory meet,
                   const Limits& limits);
  ~ConnectionServer();

  std::uint16_t port() const;
  std::size_t clients() const;           // Currently connected.
  std::size_t memory_usage() const;      // Bytes that they use.
  std::uint64_t accepted_count() const;  // So far.
  std::uint64_t rejected_count() const;  // Rejected at the connection limit.
  std::uint64_t dropped_count() const;   // Disconnected for being too slow or using too much.

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace gateways
