#include "labs/engine/world/loopback/sockets.h"

#include <fcntl.h>
#include <sys/random.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>
#include <cstring>
#include <deque>
#include <map>
#include <utility>

#include "labs/engine/record/fingerprint.h"

namespace world {
namespace {

using asio::ip::tcp;
using Bytes = std::vector<std::uint8_t>;

constexpr std::size_t kMaxMessage = 32u << 20;
// Connections without a handshake allowed per node, in addition to the other nodes. One more evicts
// the oldest.
constexpr std::size_t kGuests = 64;
constexpr std::size_t kKept = 256 * 1024;  // An empty buffer larger than this is freed.
constexpr auto kGreetWithin = std::chrono::seconds(1);

// Wire structures use their in-memory layout, since both ends are this process.
struct Handshake {
  std::array<char, 8> magic{'f', 'a', 'u', 'l', 't', 'l', 'n', '1'};
  std::array<std::uint64_t, 2> secret{};
  std::uint64_t connection = 0;
};
struct FrameHeader {
  std::uint32_t length = 0;  // Of the message.
  std::uint32_t type = 0;
  std::uint64_t send = 0;
  std::uint64_t stamp = 0;     // The send's Lamport timestamp, which travels with the message.
  std::uint64_t checksum = 0;  // Covers the four fields above and the message.
};

// A constant-time comparison, so that its duration reveals nothing about the secret.
template <std::size_t N>
bool constant_time_equal(const std::array<std::uint64_t, N>& a,
                         const std::array<std::uint64_t, N>& b) {
  volatile std::uint64_t difference = 0;
  for (std::size_t i = 0; i < N; ++i) difference = difference | (a[i] ^ b[i]);
  return difference == 0;
}

std::uint64_t checksum_of(const FrameHeader& head, core::BytesView message) {
  return record::fingerprint(message.data(), message.size(),
                             head.send ^ (head.stamp << 20 | head.stamp >> 44) ^
                                 (std::uint64_t{head.type} << 32 | head.length));
}

template <class T>
void append(Bytes& out, const T& value) {
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(&value);
  out.insert(out.end(), bytes, bytes + sizeof value);
}

// A FIFO byte buffer.
struct Buffer {
  Bytes bytes = Bytes(16 * 1024);
  std::size_t begin = 0, end = 0;

  core::BytesView view() const { return core::BytesView(bytes).subspan(begin, end - begin); }
  asio::mutable_buffer writable_space() {
    if (begin == end) begin = end = 0;
    if (end == bytes.size() && begin > 0) {
      std::memmove(bytes.data(), bytes.data() + begin, end - begin);
      end -= begin;
      begin = 0;
    }
    if (end == bytes.size()) bytes.resize(2 * bytes.size());
    return {bytes.data() + end, bytes.size() - end};
  }
};

// A connection needs a descriptor at each end, and a replacement may briefly overlap with the old
// one.
void raise_fd_limit(std::size_t nodes) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  const rlim_t wanted = 2 * nodes * nodes + nodes + 64;
  if (limit.rlim_cur >= wanted) return;
  limit.rlim_cur =
      limit.rlim_max == RLIM_INFINITY ? wanted : std::min<rlim_t>(wanted, limit.rlim_max);
  if (::setrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur < 4 * nodes + nodes + 64)
    throw OsError("a loopback run with " + std::to_string(nodes) +
                  " nodes needs more open files than this machine allows");
}

}  // namespace

struct Sockets::Impl {
  struct SentFrame {
    std::uint64_t id;
    std::size_t bytes;
  };
  // One side of a connection.
  struct Endpoint {
    explicit Endpoint(asio::io_context& io) : socket(io) {}
    tcp::socket socket;
    bool up = false;       // Connected or accepted, and not gone.
    bool gone = false;     // Its node has crashed.
    bool waiting = false;  // For the socket to become writable.
    bool listed = false;   // Among the `senders` of the other side's node.
    Bytes out;
    std::size_t written = 0;  // Of `out`.
    Buffer in;
    // Sends from this end that were neither received nor reported lost.
    std::deque<SentFrame> on_the_way;
  };
  struct Connection {
    Connection(asio::io_context& io, core::NodeId first, core::NodeId second, std::uint64_t number)
        : ends{Endpoint(io), Endpoint(io)}, nodes{first, second}, id(number) {}
    // The first is the connecting side, the second the accepting side.
    std::array<Endpoint, 2> ends;
    std::array<core::NodeId, 2> nodes;
    std::uint64_t id;
    bool over = false;
  };
  // An accepted connection that has not completed its handshake.
  struct PendingConnection {
    PendingConnection(tcp::socket accepted, core::NodeId node)
        : socket(std::move(accepted)), patience(socket.get_executor()), host(node) {}
    tcp::socket socket;
    asio::steady_timer patience;
    core::NodeId host;
    Buffer in;
  };
  using ConnectionPtr = std::shared_ptr<Connection>;
  using PendingConnectionPtr = std::shared_ptr<PendingConnection>;
  struct Node {
    std::unique_ptr<tcp::acceptor> acceptor;
    std::uint16_t port = 0;
    std::vector<PendingConnectionPtr> guests;
    // The connections, and their sides, that have frames for it to write.
    std::vector<std::pair<ConnectionPtr, std::size_t>> senders;
  };

  asio::io_context& io;
  Receiver& receiver;
  std::size_t count;
  std::array<std::uint64_t, 2> secret{};
  std::vector<Node> nodes;
  // By node pair, smaller id first: the connection for the next frame.
  std::vector<ConnectionPtr> table;
  // By id; includes those of crashed nodes, until their last byte arrives.
  std::map<std::uint64_t, ConnectionPtr> all;
  std::size_t turn = 0;  // The index of the node that receives next.
  std::uint64_t connections = 0, strangers = 0;
  bool closing = false;

  Impl(asio::io_context& loop, Receiver& listener, std::size_t n)
      : io(loop), receiver(listener), count(n), nodes(n), table(n * n) {
    raise_fd_limit(n);
    if (::getrandom(secret.data(), sizeof secret, 0) != sizeof secret)
      throw OsError("cannot get random bytes from the operating system");
  }

  ConnectionPtr& connection_between(core::NodeId a, core::NodeId b) {
    return table[(std::min(a, b) - 1) * count + (std::max(a, b) - 1)];
  }

  // --- Sending.

  void send(core::NodeId from, core::NodeId to, const Frame& frame, bool damaged) {
    const ConnectionPtr& connection = get_or_connect(from, to);
    const std::size_t side = connection->nodes[0] == from ? 0 : 1;
    Endpoint& end = connection->ends[side];
    FrameHeader head{static_cast<std::uint32_t>(frame.message.size()), frame.type, frame.send,
                     frame.stamp, 0};
    head.checksum = checksum_of(head, frame.message);
    if (damaged && frame.message.empty()) head.checksum ^= 1;
    append(end.out, head);
    end.out.insert(end.out.end(), frame.message.begin(), frame.message.end());
    if (damaged && !frame.message.empty()) end.out.back() ^= 1;
    end.on_the_way.push_back({frame.send, frame.message.size()});
    if (!std::exchange(end.listed, true)) nodes[to - 1].senders.emplace_back(connection, side);
  }

  const ConnectionPtr& get_or_connect(core::NodeId from, core::NodeId to) {
    ConnectionPtr& existing = connection_between(from, to);
    if (existing) return existing;
    existing = std::make_shared<Connection>(io, from, to, ++connections);
    all[existing->id] = existing;
    Endpoint& end = existing->ends[0];
    append(end.out, Handshake{Handshake{}.magic, secret, existing->id});
    asio::error_code error;
    end.socket.open(tcp::v4(), error);
    if (error) throw OsError("cannot open a socket: " + error.message());
    const tcp::endpoint there(asio::ip::address_v4::loopback(), nodes[to - 1].port);
    end.socket.async_connect(there, [this, connection = existing](const asio::error_code& failed) {
      if (closing || connection->over) return;
      if (failed) return break_connection(connection, LossReason::down);
      begin(connection, 0);
    });
    return existing;
  }

  // The end's socket can be used from now on.
  void begin(const ConnectionPtr& connection, std::size_t side) {
    Endpoint& end = connection->ends[side];
    asio::error_code ignored;
    end.socket.set_option(tcp::no_delay(true), ignored);
    end.socket.non_blocking(true, ignored);
    end.up = true;
    write(connection, side);
    if (!connection->over) wait_until_readable(connection, side);
  }

  void flush() {
    for (const Node& node : nodes)
      for (const auto& [connection, side] : node.senders) write(connection, side);
  }

  bool deliver_to_next_node() {
    while (turn < count) {
      auto& senders = nodes[turn++].senders;
      if (senders.empty()) continue;
      for (const auto& [connection, side] : std::exchange(senders, {})) {
        connection->ends[side].listed = false;
        write(connection, side);
        read(connection, 1 - side);
      }
      return true;
    }
    turn = 0;
    return false;
  }

  void write(const ConnectionPtr& connection, std::size_t side) {
    Endpoint& end = connection->ends[side];
    if (connection->over || !end.up || end.waiting || end.out.empty()) return;
    asio::error_code error;
    end.written += end.socket.write_some(
        asio::buffer(end.out.data() + end.written, end.out.size() - end.written), error);
    if (error && error != asio::error::would_block)
      return break_connection(connection, LossReason::reset);
    if (end.written == end.out.size()) {
      end.out.clear();
      if (end.out.capacity() > kKept) end.out.shrink_to_fit();
      end.written = 0;
      return;
    }
    if (end.written > end.out.size() / 2) {
      end.out.erase(end.out.begin(), end.out.begin() + static_cast<std::ptrdiff_t>(end.written));
      end.written = 0;
    }
    end.waiting = true;
    end.socket.async_wait(tcp::socket::wait_write,
                          [this, connection, side](const asio::error_code& failed) {
                            connection->ends[side].waiting = false;
                            if (!closing && !failed) write(connection, side);
                          });
  }

  // --- Receiving.

  void wait_until_readable(const ConnectionPtr& connection, std::size_t side) {
    connection->ends[side].socket.async_wait(
        tcp::socket::wait_read, [this, connection, side](const asio::error_code& failed) {
          if (closing || failed) return;
          read(connection, side);
          if (!connection->over && connection->ends[side].up) wait_until_readable(connection, side);
        });
  }

  void read(const ConnectionPtr& connection, std::size_t side) {
    Endpoint& end = connection->ends[side];
    for (;;) {
      if (connection->over || !end.up) return;
      asio::error_code error;
      const auto room = end.in.writable_space();
      const std::size_t got = end.socket.read_some(room, error);
      if (error == asio::error::would_block) break;
      if (error) return break_connection(connection, LossReason::reset);
      end.in.end += got;
      deliver_frames(connection, side);
      if (got < room.size()) break;
    }
    if (end.in.begin == end.in.end && end.in.bytes.size() > kKept) end.in = {};
  }

  // Delivers all complete frames.
  void deliver_frames(const ConnectionPtr& connection, std::size_t side) {
    Endpoint& end = connection->ends[side];
    Endpoint& sender = connection->ends[1 - side];
    while (!connection->over && end.up) {  // The node may crash while handling a frame.
      const core::BytesView received = end.in.view();
      FrameHeader head;
      if (received.size() < sizeof head) return;
      std::memcpy(&head, received.data(), sizeof head);
      if (head.length > kMaxMessage) return break_connection(connection, LossReason::reset);
      if (received.size() - sizeof head < head.length) return;
      const core::BytesView message = received.subspan(sizeof head, head.length);
      end.in.begin += sizeof head + head.length;
      if (sender.on_the_way.empty() || sender.on_the_way.front().id != head.send)
        return break_connection(connection, LossReason::reset);
      sender.on_the_way.pop_front();
      receiver.on_frame(
          connection->nodes[1 - side], connection->nodes[side],
          {head.send, head.stamp, head.type, message, head.checksum == checksum_of(head, message)});
    }
  }

  // --- Accepting connections.

  void start_listening(core::NodeId node) {
    Node& here = nodes[node - 1];
    asio::error_code error;
    auto acceptor = std::make_unique<tcp::acceptor>(io);
    acceptor->open(tcp::v4(), error);
    if (!error) acceptor->bind({asio::ip::address_v4::loopback(), 0}, error);
    if (!error) acceptor->listen(asio::socket_base::max_listen_connections, error);
    if (error) throw OsError("cannot listen on 127.0.0.1: " + error.message());
    // A child process would keep the port open after the node has crashed, and a connection to it
    // would hang for ever.
    ::fcntl(acceptor->native_handle(), F_SETFD, FD_CLOEXEC);
    here.port = acceptor->local_endpoint().port();
    here.acceptor = std::move(acceptor);
    accept(node);
  }

  void accept(core::NodeId node) {
    Node& here = nodes[node - 1];
    here.acceptor->async_accept([this, node, acceptor = here.acceptor.get()](
                                    const asio::error_code& failed, tcp::socket socket) {
      if (closing || nodes[node - 1].acceptor.get() != acceptor) return;
      if (!failed) {
        on_accepted(node, std::move(socket));
        return accept(node);
      }
      // Out of descriptors, most likely: trying again at once would spin.
      const auto rest = std::make_shared<asio::steady_timer>(io, std::chrono::milliseconds(20));
      rest->async_wait([this, node, acceptor, rest](const asio::error_code&) {
        if (!closing && nodes[node - 1].acceptor.get() == acceptor) accept(node);
      });
    });
  }

  void on_accepted(core::NodeId node, tcp::socket socket) {
    Node& here = nodes[node - 1];
    // Nodes greet as soon as they are connected, so the one that has been silent for longest is not
    // a node.
    if (here.guests.size() >= kGuests + count) reject_connection(here.guests.front());
    asio::error_code ignored;
    socket.non_blocking(true, ignored);
    const auto guest = std::make_shared<PendingConnection>(std::move(socket), node);
    here.guests.push_back(guest);
    guest->patience.expires_after(kGreetWithin);
    guest->patience.async_wait([this, guest](const asio::error_code& stopped) {
      if (!closing && !stopped) reject_connection(guest);
    });
    await_handshake(guest);
  }

  void await_handshake(const PendingConnectionPtr& guest) {
    guest->socket.async_wait(tcp::socket::wait_read, [this, guest](const asio::error_code& failed) {
      if (!closing && !failed) verify_handshake(guest);
    });
  }

  // Checks a handshake only once it is complete, and rejects all wrong ones the same way. If a
  // wrong first byte were rejected sooner than a wrong last one, an attacker could guess the secret
  // byte by byte.
  void verify_handshake(const PendingConnectionPtr& guest) {
    asio::error_code error;
    const std::size_t got = guest->socket.read_some(guest->in.writable_space(), error);
    if (error && error != asio::error::would_block) return reject_connection(guest);
    guest->in.end += got;
    const core::BytesView received = guest->in.view();
    Handshake greeting;
    if (received.size() < sizeof greeting) return await_handshake(guest);
    std::memcpy(&greeting, received.data(), sizeof greeting);
    const auto it = all.find(greeting.connection);
    const bool invited =
        constant_time_equal(greeting.secret, secret) && greeting.magic == Handshake{}.magic;
    if (!invited || it == all.end() || it->second->nodes[1] != guest->host ||
        it->second->ends[1].up)
      return reject_connection(guest);
    const ConnectionPtr connection = it->second;
    guest->patience.cancel();
    std::erase(nodes[guest->host - 1].guests, guest);
    Endpoint& end = connection->ends[1];
    end.socket = std::move(guest->socket);
    end.in = std::move(guest->in);
    end.in.begin += sizeof greeting;
    begin(connection, 1);
    deliver_frames(connection, 1);
  }

  // Also called for one that was just rejected or admitted, whose timer or socket still reports.
  void reject_connection(PendingConnectionPtr guest) {
    if (std::erase(nodes[guest->host - 1].guests, guest) == 0) return;
    ++strangers;
    guest->patience.cancel();
    abort_socket(guest->socket);
  }

  // --- Ends.

  // Closes immediately with a reset, as when a process dies.
  static void abort_socket(tcp::socket& socket) {
    asio::error_code ignored;
    socket.set_option(asio::socket_base::linger(true, 0), ignored);
    socket.close(ignored);
  }

  // Nothing more passes; what has not arrived is lost.
  void break_connection(const ConnectionPtr& connection, LossReason why) {
    if (std::exchange(connection->over, true)) return;
    all.erase(connection->id);
    ConnectionPtr& current = connection_between(connection->nodes[0], connection->nodes[1]);
    if (current == connection) current = nullptr;
    for (Endpoint& end : connection->ends) abort_socket(end.socket);
    for (const std::size_t side : {0, 1}) report_lost_frames(connection, side, why);
  }

  // Reports everything still in transit from this side as lost.
  void report_lost_frames(const ConnectionPtr& connection, std::size_t side, LossReason why) {
    for (const auto lost : std::exchange(connection->ends[side].on_the_way, {}))
      receiver.on_lost(connection->nodes[side], connection->nodes[1 - side], lost.id, lost.bytes,
                       why);
  }

  void close(core::NodeId node) {
    Node& here = nodes[node - 1];
    here.acceptor.reset();
    for (const PendingConnectionPtr& guest : std::exchange(here.guests, {})) {
      guest->patience.cancel();
      abort_socket(guest->socket);
    }
    std::vector<ConnectionPtr> mine;
    for (const auto& [id, connection] : all)
      if (connection->nodes[0] == node || connection->nodes[1] == node) mine.push_back(connection);
    for (const ConnectionPtr& connection : mine)
      close_endpoint(connection, connection->nodes[0] == node ? 0 : 1);
  }

  // The node on this side is gone. What it has sent still arrives; what was in transit to it does
  // not.
  void close_endpoint(const ConnectionPtr& connection, std::size_t side) {
    report_lost_frames(connection, 1 - side, LossReason::down);
    write(connection, side);
    Endpoint& end = connection->ends[side];
    if (connection->over || !end.up || !end.out.empty())
      return break_connection(connection, LossReason::down);
    end.up = false;
    end.gone = true;
    if (connection->ends[1 - side].gone) return break_connection(connection, LossReason::down);
    asio::error_code ignored;
    end.socket.close(ignored);
    ConnectionPtr& current = connection_between(connection->nodes[0], connection->nodes[1]);
    if (current == connection) current = nullptr;
  }

  void reset(core::NodeId a, core::NodeId b) {
    if (const ConnectionPtr connection = connection_between(a, b))
      break_connection(connection, LossReason::reset);
  }
};

Sockets::Sockets(asio::io_context& io, Receiver& receiver, std::size_t nodes)
    : impl_(std::make_unique<Impl>(io, receiver, nodes)) {}

Sockets::~Sockets() {
  Impl& in = *impl_;
  in.closing = true;
  for (auto& [id, connection] : in.all)
    for (auto& end : connection->ends) Impl::abort_socket(end.socket);
  for (auto& node : in.nodes) {
    node.acceptor.reset();
    for (auto& guest : node.guests) {
      guest->patience.cancel();
      Impl::abort_socket(guest->socket);
    }
  }
  // Handlers that were cancelled own connections and guests, which must not outlive the loop.
  in.io.restart();
  in.io.poll();
}

void Sockets::open(core::NodeId node) { impl_->start_listening(node); }
void Sockets::close(core::NodeId node) { impl_->close(node); }
void Sockets::reset(core::NodeId a, core::NodeId b) { impl_->reset(a, b); }
void Sockets::send(core::NodeId from, core::NodeId to, const Frame& frame, bool damaged) {
  impl_->send(from, to, frame, damaged);
}
void Sockets::flush() { impl_->flush(); }
bool Sockets::deliver_to_next_node() { return impl_->deliver_to_next_node(); }
std::uint16_t Sockets::port(core::NodeId node) const { return impl_->nodes[node - 1].port; }
std::uint64_t Sockets::rejected_connections() const { return impl_->strangers; }

}  // namespace world
