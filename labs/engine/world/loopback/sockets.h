// The loopback world's network: one listening socket per node on 127.0.0.1, on a system-chosen
// port, and a TCP connection for each pair of nodes that communicate, opened on first use. Messages
// travel as frames with a length and a checksum.
//
// A connection starts with a handshake that carries the run's secret, so bytes from other programs
// never reach a node. Every sent frame is reported exactly once, as delivered or lost.
// Single-threaded.
#pragma once
#include <asio/io_context.hpp>
#include <memory>
#include <string>
#include <vector>

#include "labs/engine/world/loopback/os_error.h"
#include "mechanisms/core/ids.h"

namespace world {

class Sockets {
 public:
  struct Frame {
    std::uint64_t send = 0;   // The send event's id,
    std::uint64_t stamp = 0;  // and its stamp.
    std::uint32_t type = 0;   // The world's number of its type.
    core::BytesView message;
    bool intact = true;  // The checksum matches.
  };
  enum class LossReason : std::uint8_t { down, reset };  // No listener; the connection broke.
  class Receiver {
   public:
    virtual ~Receiver() = default;
    virtual void on_frame(core::NodeId from, core::NodeId to, const Frame& frame) = 0;
    virtual void on_lost(core::NodeId from, core::NodeId to, std::uint64_t send, std::size_t bytes,
                         LossReason why) = 0;
  };

  // Throws Trouble if the machine does not allow that many connections.
  Sockets(asio::io_context& io, Receiver& receiver, std::size_t nodes);
  ~Sockets();

  void open(core::NodeId node);  // Listens. Throws Trouble.
  // Like a process exit: data already sent still arrives, and everything else breaks.
  void close(core::NodeId node);
  // Breaks the connections between the two, losing data in transit.
  void reset(core::NodeId a, core::NodeId b);
  // Sent with flush(), or in the turn of `to`. `damaged`: flip a bit in transit.
  void send(core::NodeId from, core::NodeId to, const Frame& frame, bool damaged);
  void flush();
  // Nodes take turns to receive. All that a sender has for the next one, from whichever of its parts and steps, goes in one write, and is read at once if the kernel has it by then. Otherwise the event loop finds it. False: the round is over.
  bool deliver_to_next_node();

  std::uint16_t port(core::NodeId node) const;  // 0: it never listened.
  std::uint64_t rejected_connections() const;   // Connections that were rejected.

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace world
