#include "labs/gateways/connection_server.h"

#include <poll.h>
#include <sys/resource.h>

#include <algorithm>
#include <asio/buffer.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "labs/engine/world/loopback/os_error.h"
#include "labs/gateways/bulk_window.h"
#include "labs/gateways/turn_queue.h"

namespace gateways {
namespace {

using asio::ip::tcp;
using Clock = std::chrono::steady_clock;

constexpr std::size_t kReadAtOnce = 16 * 1024;  // As Redis.
// The system's default grows to megabytes for a client that does not read.
constexpr int kSendBuffer = 64 * 1024;
// A client that uses no more than this is served however little memory is left.
constexpr std::size_t kAlways = 4 * 1024;
constexpr std::size_t kKept = 4 * 1024;  // What a buffer may keep beyond its needs.
// How long one client's requests are read while others wait for a turn.
constexpr auto kTurn = std::chrono::microseconds(20);
// Among more clients than this, every request that follows another waits for a turn.
constexpr std::size_t kCrowd = 500;
constexpr auto kLookAgain = std::chrono::milliseconds(10);

// Each client needs one descriptor. With too few descriptors, fewer clients are accepted.
void raise_fd_limit(std::size_t clients) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  const rlim_t wanted = limit.rlim_cur + clients;
  limit.rlim_cur =
      limit.rlim_max == RLIM_INFINITY ? wanted : std::min<rlim_t>(wanted, limit.rlim_max);
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace

struct ConnectionServer::Impl : std::enable_shared_from_this<Impl> {
  class Client;

  Impl(asio::io_context& loop, HandlerFactory greeting, const Limits& of)
      : acceptor(loop),
        look(loop),
        again(loop),
        turns(std::make_shared<TurnQueue>(loop)),
        meet(std::move(greeting)),
        limits(of) {}

  void open(std::uint16_t port);
  void accept();
  void check_stalled_clients();
  void close();

  // How much memory one client may use before it must wait: as much as is still free. Greedy
  // clients thus share the memory evenly, and leave an equal share for the next one (Choudhury and
  // Hahne, "Dynamic queue length thresholds for shared-memory packet switches", 1998). Only half of
  // the memory is shared this way, because a request may grow after it is accepted.
  std::size_t client_memory_quota() const {
    const std::size_t shared = limits.memory / 2;
    return std::max(kAlways, shared - std::min(shared, memory));
  }
  void update_memory_usage(std::size_t more, std::size_t less);
  void reclaim_memory();
  void resume_blocked_clients();

  struct Reservation {
    std::shared_ptr<Client> client;
    std::uint64_t place = 0;
    std::size_t request = 0, reply = 0;
    std::function<void()> then;
  };
  // One reservation of any size is allowed, or a large one would wait for ever.
  bool cluster_has_room(const Reservation& reservation) {
    return reserved == 0 ||
           reserved + reservation.request + reservation.reply <= window.current_limit_bytes();
  }
  bool gateway_has_room(const Reservation& reservation) const {
    return reservation.reply == 0 || unsent <= kSendBuffer ||
           unsent + reserved + reservation.reply <= limits.memory / 4;
  }
  void cancel_reservations(const Client* of);
  void schedule_grants();
  void grant_reservations();
  void drop_slow_readers();

  tcp::acceptor acceptor;
  asio::steady_timer look;   // Checks for stalled clients.
  asio::steady_timer again;  // Checks whether waiting clients can have memory again.
  std::shared_ptr<TurnQueue> turns;
  bool looking_again = false, making_room = false;
  // Shared by whichever client is being read.
  std::vector<char> buffer = std::vector<char>(kReadAtOnce);
  bool accepting = false;
  HandlerFactory meet;
  Limits limits;
  std::uint16_t port = 0;
  std::set<std::shared_ptr<Client>> here;
  // From clients that have left. One of them may be running right now.
  std::vector<std::unique_ptr<ProtocolHandler>> ended;
  std::size_t memory = 0;  // Bytes used by all clients.
  std::size_t unsent = 0;  // Those of replies that are ready.
  std::size_t reserved = 0;
  BulkWindow window;
  std::list<Reservation> waiting;  // For room, oldest first.
  bool granting = false;           // grant_reservations() is scheduled.
  std::uint64_t came = 0, turned_away = 0, cut_off = 0;
  bool over = false;
};

class ConnectionServer::Impl::Client final : public ReplyChannel,
                                             public std::enable_shared_from_this<Client> {
 public:
  Client(tcp::socket socket, const std::shared_ptr<Impl>& inside)
      : socket_(std::move(socket)), impl_(inside) {}

  ~Client() override {
    while (!rooms_.empty()) release(rooms_.begin()->first);
  }

  void begin() {
    std::error_code ignored;
    socket_.set_option(tcp::no_delay(true), ignored);
    socket_.set_option(asio::socket_base::send_buffer_size(kSendBuffer), ignored);
    socket_.non_blocking(true, ignored);
    conversation_ = impl_.lock()->meet(shared_from_this());
    read();
  }

  std::uint64_t allocate_slot() override {
    replies_.emplace_back();
    return first_ + replies_.size() - 1;
  }

  bool charge_memory(std::uint64_t place, std::size_t bytes) override {
    if (closed_ || place < first_) return false;
    std::size_t& charged = replies_[place - first_].bytes;
    pending_ += bytes - std::exchange(charged, bytes);
    report_memory_usage();
    return true;
  }

  void pause_until_answered(std::uint64_t place) override { until_ = place + 1; }

  void reserve(std::uint64_t place, std::size_t request, std::size_t reply,
               std::function<void()> then) override {
    const auto inside = impl_.lock();
    if (closed_ || !inside) return;
    release(place);  // Requests that hold room while they wait for more would wait for each other.
    ++waits_for_room_;
    inside->waiting.push_back({shared_from_this(), place, request, reply, std::move(then)});
    inside->schedule_grants();
  }

  void release(std::uint64_t place) override {
    const auto room = rooms_.extract(place);
    const auto inside = impl_.lock();
    if (!room || !inside) return;
    inside->reserved -= room.mapped();
    inside->schedule_grants();
  }

  bool is_unanswered(std::uint64_t place) const {
    return !closed_ && place >= first_ && !replies_[place - first_].text;
  }
  bool is_writing() const { return writing_; }

  // Its turn has come, or it no longer needs the room.
  void finish_reservation(Reservation& reservation) {
    --waits_for_room_;
    if (is_unanswered(reservation.place)) {
      rooms_[reservation.place] = reservation.request + reservation.reply;
      impl_.lock()->reserved += reservation.request + reservation.reply;
      std::exchange(reservation.then, nullptr)();
    }
    resume_if_blocked();
  }

  void set_reply(std::uint64_t place, std::string reply) override {
    release(place);  // Even if the client has left: only now is the request out of the cluster.
    if (!is_unanswered(place)) return;
    auto& there = replies_[place - first_];
    pending_ += reply.size() - std::exchange(there.bytes, reply.size());
    there.text = std::move(reply);
    while (!replies_.empty() && replies_.front().text) {
      pending_ -= replies_.front().bytes;
      if (out_.empty()) out_ = std::move(*replies_.front().text);
      else out_ += *replies_.front().text;
      replies_.pop_front();
      ++first_;
    }
    report_memory_usage();
    if (taking_) return;  // More may follow immediately.
    write();
    if (stopped_) process_input();
    else close_if_drained();
  }

  void close_after_replies() override { hanging_up_ = true; }
  bool closing() const override { return hanging_up_ || closed_; }
  bool is_backlogged() const override { return out_.size() + being_written_.size() > kSendBuffer; }

  // Whether the client has kept us waiting since then, for the rest of a request or to read a
  // reply.
  bool stalled_since(Clock::time_point then) const {
    return (begin_of_request_ && *begin_of_request_ < then) || (writing_ && wrote_ < then);
  }
  // Whether its socket has been full since then. The socket is asked, because this thread may have
  // been too busy to notice.
  bool send_blocked_since(Clock::time_point then) {
    pollfd socket{socket_.native_handle(), POLLOUT, 0};
    return writing_ && wrote_ < then && ::poll(&socket, 1, 0) == 0;
  }
  // The world was paused, so the delay is not the client's fault.
  void reset_stall_timers() {
    wrote_ = Clock::now();
    if (begin_of_request_) begin_of_request_ = wrote_;
  }
  std::size_t memory_usage() const { return taken_; }
  void serve_turn() {
    waits_for_turn_ = false;
    has_turn_ = true;
    process_input();
  }
  void resume_if_blocked() {
    if (stopped_) process_input();
  }

  void close_connection() {
    if (std::exchange(closed_, true)) return;
    std::error_code ignored;
    socket_.close(ignored);
    replies_.clear();
    pending_ = 0;
    for (std::string* const buffer : {&in_, &out_, &being_written_}) std::string().swap(*buffer);
    report_memory_usage();
    const auto inside = impl_.lock();
    if (!inside) return;
    // Defer destruction: the conversation may be the caller.
    inside->ended.push_back(std::move(conversation_));
    if (inside->ended.size() == 1)
      asio::post(socket_.get_executor(), [inside] { inside->ended.clear(); });
    inside->here.erase(shared_from_this());
    if (waits_for_room_ > 0) inside->cancel_reservations(this);
  }

 private:
  struct PendingReply {
    std::optional<std::string> text;  // Nullopt: the request is still open.
    std::size_t bytes = 0;            // The text's size, or the memory that the request holds.
  };

  // Reports the client's memory use.
  void report_memory_usage() {
    const std::size_t unsent = out_.size() + being_written_.size(),
                      now = in_.size() + pending_ + unsent;
    if (const auto inside = impl_.lock()) {
      inside->update_memory_usage(now, taken_);
      inside->unsent += unsent - unsent_;
      if (unsent < unsent_) inside->schedule_grants();
    }
    taken_ = now;
    unsent_ = unsent;
  }

  // The client has too many outstanding requests or unread replies.
  bool is_at_request_limit() const {
    const auto inside = impl_.lock();
    return !inside || first_ < until_ || waits_for_room_ > 0 ||
           replies_.size() >= inside->limits.pipeline ||
           taken_ - std::min(taken_, in_.size()) >= inside->limits.client_memory;
  }
  // Other clients leave no memory for this one. A client with no open request gets more leeway:
  // otherwise many long requests could fill the memory and deadlock.
  bool is_memory_starved() const {
    const auto inside = impl_.lock();
    if (!inside || taken_ <= inside->client_memory_quota()) return false;
    const bool has_nothing_open = replies_.empty() && out_.empty() && !writing_;
    return !has_nothing_open || inside->memory > inside->limits.memory / 4 * 3;
  }

  void read() {
    if (reading_ || closed_ || hanging_up_ || stopped_) return;
    reading_ = true;
    // Wait first and then read, so that thousands of idle clients need no buffers.
    socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](std::error_code failed) {
      self->reading_ = false;
      const auto inside = self->impl_.lock();
      if (self->closed_ || !inside) return;
      const std::size_t more =
          failed ? 0 : self->socket_.read_some(asio::buffer(inside->buffer), failed);
      if (failed == asio::error::would_block) return self->read();
      if (failed) return self->on_half_close(failed);
      self->in_.append(inside->buffer.data(), more);
      self->report_memory_usage();
      self->process_input();
    });
  }

  // A client that has stopped sending may still be waiting for replies.
  void on_half_close(std::error_code failed) {
    if (failed != asio::error::eof) return close_connection();
    hanging_up_ = true;
    close_if_drained();
  }

  void process_input() {
    const auto inside = impl_.lock();
    if (closed_ || !inside) return;
    if (waits_for_turn_) return write();
    taking_ = true;
    std::size_t taken = 0;
    const bool must_queue = !std::exchange(has_turn_, false) && inside->here.size() > kCrowd;
    const auto turn_ends = Clock::now() + (inside->turns->empty() ? 50 * kTurn : kTurn);
    while (!hanging_up_ && taken < in_.size() && !is_at_request_limit() && !is_memory_starved()) {
      if (taken > 0 && (must_queue || Clock::now() > turn_ends)) {
        waits_for_turn_ = true;
        inside->turns->push([self = shared_from_this()] { self->serve_turn(); });
        break;
      }
      const std::size_t more = conversation_->consume(std::string_view(in_).substr(taken));
      partial_ = more == 0;
      if (partial_) break;
      taken += more;
      if (more == in_.size()) inside->turns->note_single_request();
    }
    taking_ = false;
    in_.erase(0, taken);
    if (in_.capacity() > kKept + 4 * in_.size()) in_.shrink_to_fit();
    report_memory_usage();
    if (in_.empty()) begin_of_request_.reset();
    else if (taken > 0 || !begin_of_request_) begin_of_request_ = Clock::now();
    // Requests queued behind the client's open ones do not count as stalling, but a partial request
    // does. Waiting for memory also times out, since the client may have left, which is noticed
    // only on the next read.
    if (is_at_request_limit() || !(partial_ || is_memory_starved())) begin_of_request_.reset();
    if (in_.size() > inside->limits.request) {
      ++inside->cut_off;
      return close_connection();
    }
    stopped_ = waits_for_turn_ || is_at_request_limit() || is_memory_starved();
    if (is_memory_starved()) inside->resume_blocked_clients();
    write();
    close_if_drained();
    read();
  }

  void write() {
    if (writing_ || closed_ || out_.empty()) return;
    writing_ = true;
    wrote_ = Clock::now();
    being_written_ = std::exchange(out_, {});
    write_rest(0);
  }

  void write_rest(std::size_t from) {
    socket_.async_write_some(
        asio::buffer(being_written_.data() + from, being_written_.size() - from),
        [self = shared_from_this(), from](std::error_code failed, std::size_t more) {
          if (self->closed_) return;
          if (failed) return self->close_connection();
          self->wrote_ = Clock::now();
          if (from + more < self->being_written_.size()) return self->write_rest(from + more);
          self->writing_ = false;
          std::string().swap(self->being_written_);
          self->report_memory_usage();
          self->write();
          self->close_if_drained();
          self->resume_if_blocked();
        });
  }

  void close_if_drained() {
    if (hanging_up_ && !closed_ && replies_.empty() && out_.empty() && !writing_)
      close_connection();
  }

  tcp::socket socket_;
  std::weak_ptr<Impl> impl_;
  std::unique_ptr<ProtocolHandler> conversation_;
  std::string in_;                    // Unconsumed input.
  std::deque<PendingReply> replies_;  // Replies not sent yet.
  std::uint64_t first_ = 0;           // The slot number of the first.
  std::uint64_t until_ = 0;  // No input is consumed until all slots before this are answered.
  std::size_t pending_ = 0;  // Bytes of the replies.
  std::string out_, being_written_;
  std::size_t taken_ = 0, unsent_ = 0;  // The total, and the bytes of these two, as last reported.
  std::map<std::uint64_t, std::size_t> rooms_;  // Reserved bytes, by slot.
  std::size_t waits_for_room_ = 0;
  Clock::time_point wrote_{};
  // Since when a partial request has been waiting.
  std::optional<Clock::time_point> begin_of_request_;
  bool reading_ = false, writing_ = false, taking_ = false;
  bool partial_ = false;  // The input starts with a partial request.
  // Reading is paused: the client is busy or squeezed, or waits for its turn.
  bool stopped_ = false;
  bool waits_for_turn_ = false, has_turn_ = false;
  bool hanging_up_ = false, closed_ = false;
};

void ConnectionServer::Impl::open(std::uint16_t wanted) {
  std::error_code failed;
  const tcp::endpoint here_only(asio::ip::address_v4::loopback(), wanted);
  acceptor.open(here_only.protocol(), failed);
  if (!failed) acceptor.set_option(tcp::acceptor::reuse_address(true), failed);
  if (!failed) acceptor.bind(here_only, failed);
  if (!failed) acceptor.listen(asio::socket_base::max_listen_connections, failed);
  if (failed)
    throw world::OsError("cannot open a gateway at 127.0.0.1:" + std::to_string(wanted) + ": " +
                         failed.message());
  port = acceptor.local_endpoint().port();
  raise_fd_limit(limits.clients);
  accept();
  check_stalled_clients();
}

void ConnectionServer::Impl::accept() {
  accepting = true;
  acceptor.async_accept([self = shared_from_this()](std::error_code failed, tcp::socket socket) {
    self->accepting = false;
    if (self->over) return;
    if (!failed) {
      ++self->came;
      if (self->here.size() >= self->limits.clients) {
        ++self->turned_away;
        std::error_code ignored;
        socket.close(ignored);
      } else {
        auto client = std::make_shared<Client>(std::move(socket), self);
        self->here.insert(client);
        client->begin();
      }
    }
    // Without descriptors, accepting would fail in a tight loop; the next periodic check resumes
    // it.
    if (failed && failed != asio::error::connection_aborted) return;
    self->accept();
  });
}

void ConnectionServer::Impl::check_stalled_clients() {
  look.expires_after(std::max<Clock::duration>(limits.stall / 4, std::chrono::milliseconds(10)));
  look.async_wait([self = shared_from_this()](std::error_code failed) {
    if (failed || self->over) return;
    const auto now = Clock::now();
    if (now - self->look.expiry() > self->limits.stall / 4) {
      for (const auto& client : self->here) client->reset_stall_timers();
    }
    std::vector<std::shared_ptr<Client>> slow;
    for (const auto& client : self->here)
      if (client->stalled_since(now - self->limits.stall)) slow.push_back(client);
    for (const auto& client : slow) {
      client->close_connection();
      ++self->cut_off;
    }
    if (!self->accepting) self->accept();
    self->check_stalled_clients();
  });
}

void ConnectionServer::Impl::update_memory_usage(std::size_t now, std::size_t before) {
  memory += now - before;
  if (memory <= limits.memory || std::exchange(making_room, true)) return;
  // Defer: this may be called in the middle of a request.
  asio::post(acceptor.get_executor(), [self = shared_from_this()] {
    self->making_room = false;
    if (!self->over) self->reclaim_memory();
  });
}

void ConnectionServer::Impl::reclaim_memory() {
  while (memory > limits.memory && !here.empty()) {
    const auto most = *std::max_element(here.begin(), here.end(), [](const auto& a, const auto& b) {
      return a->memory_usage() < b->memory_usage();
    });
    ++cut_off;
    most->close_connection();
  }
}

// Frees the requests of a client that has left. Their entries stay, because grant_reservations()
// may be walking the list.
void ConnectionServer::Impl::cancel_reservations(const Client* of) {
  for (Reservation& reservation : waiting)
    if (reservation.client.get() == of) reservation.then = nullptr;
  schedule_grants();
}

void ConnectionServer::Impl::schedule_grants() {
  if (waiting.empty() || std::exchange(granting, true)) return;
  asio::post(acceptor.get_executor(), [self = shared_from_this()] {
    self->granting = false;
    self->grant_reservations();
  });
}

// In order of arrival, except that a client must take its earlier replies first.
void ConnectionServer::Impl::grant_reservations() {
  bool short_of_room = false;
  for (auto it = waiting.begin(); it != waiting.end();) {
    if (it->client->is_unanswered(it->place) && it->reply > limits.memory / 2) {
      ++cut_off;
      it->client->close_connection();
    }
    if (it->client->is_unanswered(it->place)) {
      if (!cluster_has_room(*it)) break;
      short_of_room |= !gateway_has_room(*it);
      if (!gateway_has_room(*it) || (it->reply > 0 && it->client->is_writing())) {
        ++it;
        continue;
      }
    }
    it->client->finish_reservation(*it);
    it = waiting.erase(it);
  }
  if (!short_of_room) return;
  drop_slow_readers();
  resume_blocked_clients();
}

// While others wait for its room, a client gets only a small part of the usual time.
void ConnectionServer::Impl::drop_slow_readers() {
  const Clock::time_point since = Clock::now() - limits.stall / 40;
  for (const auto& client : std::vector(here.begin(), here.end())) {
    if (!client->send_blocked_since(since)) continue;
    ++cut_off;
    client->close_connection();
  }
}

void ConnectionServer::Impl::resume_blocked_clients() {
  if (std::exchange(looking_again, true)) return;
  again.expires_after(kLookAgain);
  again.async_wait([self = shared_from_this()](std::error_code failed) {
    self->looking_again = false;
    if (failed || self->over) return;
    const std::vector<std::shared_ptr<Client>> clients(self->here.begin(), self->here.end());
    for (const auto& client : clients) client->resume_if_blocked();
    self->schedule_grants();
  });
}

void ConnectionServer::Impl::close() {
  over = true;
  std::error_code ignored;
  acceptor.close(ignored);
  look.cancel();
  again.cancel();
  while (!here.empty()) {
    const auto client = *here.begin();
    client->close_connection();
  }
  waiting.clear();
  turns->close();
  ended.clear();
  meet = nullptr;
}

ConnectionServer::ConnectionServer(asio::io_context& loop, std::uint16_t port, HandlerFactory meet,
                                   const Limits& limits)
    : impl_(std::make_shared<Impl>(loop, std::move(meet), limits)) {
  impl_->open(port);
}
ConnectionServer::~ConnectionServer() { impl_->close(); }

std::uint16_t ConnectionServer::port() const { return impl_->port; }
std::size_t ConnectionServer::clients() const { return impl_->here.size(); }
std::size_t ConnectionServer::memory_usage() const { return impl_->memory; }
std::uint64_t ConnectionServer::accepted_count() const { return impl_->came; }
std::uint64_t ConnectionServer::rejected_count() const { return impl_->turned_away; }
std::uint64_t ConnectionServer::dropped_count() const { return impl_->cut_off; }

}  // namespace gateways
