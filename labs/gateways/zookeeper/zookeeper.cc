#include "labs/gateways/zookeeper/zookeeper.h"

#include <algorithm>
#include <chrono>

#include "labs/gateways/zookeeper/zk_session_table.h"
#include "labs/gateways/zookeeper/zookeeper_codec.h"

namespace gateways {
namespace {

using coordination::EventType;
using coordination::ExternalCall;
using coordination::ExternalCallType;
using coordination::NodeEvent;
using GuestInsides = ZkSessionTable::GuestInsides;

constexpr std::int32_t kShortest = 200, kMax = 60'000;  // Session timeout bounds, in milliseconds.

std::string password_of(std::uint64_t secret) {
  std::string password(16, 0);
  for (std::size_t i = 0; i < 16; ++i)
    password[i] = static_cast<char>(secret >> (i % 8 * 8) & 0xff);
  return password;
}
std::uint64_t secret_of(const std::string& password) {
  std::uint64_t secret = 0;
  for (std::size_t i = 0; i < 8 && i < password.size(); ++i)
    secret |= static_cast<std::uint64_t>(static_cast<unsigned char>(password[i])) << (i * 8);
  return secret;
}

// The key under which the size of a node's list of children is noted.
std::string children_size_key(const std::string& path) { return path == "/" ? "/*" : path + "/*"; }

// Monitors and libraries send a word instead of a message. Empty if it is none of these.
std::string four_letter_word_reply(std::string_view word) {
  const std::string version = "3.8.0-faultline";  // The release whose wire format this is.
  if (word == "ruok") return "imok";
  if (word == "isro") return "rw";
  if (word == "envi")
    return "Environment:\nzookeeper.version=" + version + "\nhost.name=localhost\n";
  if (word == "srvr" || word == "stat")
    return "Zookeeper version: " + version + "\nMode: standalone\n";
  return "";
}

// One client. Outlives its connection for as long as the cluster may still answer.
class ZkSession : public std::enable_shared_from_this<ZkSession> {
 public:
  ZkSession(ZkSessionTable& book, ClusterClient& asker, ValueSizeCache& sizes,
            std::shared_ptr<ReplyChannel> line, std::int64_t epoch_ms,
            std::function<void(ZkSession*, std::uint64_t)> takes)
      : book_(book),
        cluster_(asker),
        sizes_(sizes),
        line_(std::move(line)),
        epoch_ms_(epoch_ms),
        takes_session_(std::move(takes)) {}

  void handle_connect(const ZkConnect& intent) {
    guest_ = book_.add_session([self = weak_from_this()](const GuestInsides* shown) {
      if (const auto visit = self.lock()) visit->on_state_update(shown);
    });
    ExternalCall call = make_next_call(ExternalCallType::open);
    timeout_ms_ = std::clamp(intent.timeout_ms, kShortest, kMax);
    call.timeout = std::chrono::milliseconds(timeout_ms_);
    call.session = static_cast<std::uint64_t>(intent.session);
    call.secret = secret_of(intent.password);
    call.seen = static_cast<std::uint64_t>(std::max<std::int64_t>(intent.seen, 0));
    // The client reconnected before its disconnect was noticed.
    if (call.session != 0) takes_session_(this, call.session);
    submit_call(call);
    check_session_timeout(cluster_);
  }
  void handle_request(ZkRequest wanted) {
    request_ = std::move(wanted);
    switch (request_.code) {
      case ZkOpCode::ping:
        return submit_call(make_next_call(ExternalCallType::ping));
      case ZkOpCode::close:
        return submit_call(make_next_call(ExternalCallType::close));
      case ZkOpCode::auth:
        return send_response(encode_zk_reply(kZkAuth, 0, ZkError::ok));
      case ZkOpCode::set_watches:
        watch_ = 0;
        return restore_next_watch();
      default:
        break;
    }
    const bool reads = !request_.read.path.empty();
    if (!reads && request_.changes.empty()) {
      const bool nothing = request_.code == ZkOpCode::multi;
      return send_response(encode_zk_reply(
          request_.number, last_zxid_, nothing ? ZkError::ok : ZkError::unimplemented,
          nothing ? encode_reply_body(request_, {}, epoch_ms_) : ""));
    }
    std::size_t bytes = 0;
    for (const coordination::Change& change : request_.changes)
      bytes += change.path.size() + change.data.size();
    reply_->charge_memory(bytes);
    reserve_memory(bytes, request_.read.path, [this] {
      ExternalCall call = make_next_call(ExternalCallType::ask);
      call.changes = request_.changes;
      call.read = request_.read;
      for (coordination::Change& change : request_.changes) {
        track_value_size(change);
        std::string().swap(change.data);
      }
      submit_call(call);
    });
  }
  bool connected() const { return connected_; }
  std::uint64_t session_id() const { return session_; }
  void detach() {
    book_.remove_session(guest_);
    guest_ = 0;
  }
  void close_connection() {
    line_->close_after_replies();
    if (reply_) std::exchange(reply_, {})->operator()("");
    else line_->send_reply("");
  }
  // A client that is silent for a whole session timeout is gone, even if its connection is open.
  void check_session_timeout(ClusterClient& asker) {
    const std::uint64_t calls = last_call_;
    asker.after(std::chrono::milliseconds(std::max(timeout_ms_, kShortest)),
                [self = weak_from_this(), &asker, calls] {
                  const auto visit = self.lock();
                  if (!visit || visit->guest_ == 0) return;
                  if (visit->last_call_ != calls || visit->waits_for_room_)
                    return visit->check_session_timeout(asker);
                  visit->detach();
                  visit->close_connection();
                });
  }
  void reserve_reply() { reply_.emplace(line_); }

 private:
  ExternalCall make_next_call(ExternalCallType intent) {
    ExternalCall call;
    call.guest = guest_;
    call.number = ++last_call_;
    call.intent = intent;
    return call;
  }
  void submit_call(const ExternalCall& call) {
    // The client node is down, so the client must retry.
    if (guest_ == 0 || !book_.submit(call)) close_connection();
  }
  // Every read of a node returns its data, even if the client has asked only whether it exists.
  void reserve_memory(std::size_t request, const std::string& read, std::function<void()> then) {
    waits_for_room_ = true;
    reply_->reserve(request, sizes_.lookup(read) + sizes_.lookup(children_size_key(read)),
                    [this, then = std::move(then)] {
                      waits_for_room_ = false;
                      then();
                    });
  }
  void track_value_size(const coordination::Change& change) {
    sizes_.record_min_size(change.path, change.data.size());
    if (change.verb != coordination::ChangeType::create) return;
    const std::string children = children_size_key(change.path.substr(0, change.path.rfind('/')));
    sizes_.record_size(children,
                       std::min(sizes_.lookup(children) + change.path.size(), ZkLimits{}.message));
  }
  void track_value_size(const coordination::Read& read, const coordination::ReadResult& found) {
    std::size_t children = 0;
    for (const std::string& name : found.children) children += name.size() + 4;
    if (read.list) sizes_.record_size(children_size_key(read.path), children);
    sizes_.record_size(read.path, found.data.size());
    if (children + found.data.size() > kSmall)
      book_.submit({.guest = guest_, .intent = ExternalCallType::taken});
  }
  // Events go before the reply: the client must be notified of a change before it sees the result.
  void send_response(const std::string& text) {
    if (reply_) std::exchange(reply_, {})->operator()(std::exchange(events_, "") + text);
  }

  void on_state_update(const GuestInsides* shown) {
    if (shown == nullptr) {
      guest_ = 0;
      return close_connection();
    }
    send_watch_events(*shown);
    last_zxid_ = std::max(last_zxid_, shown->answer.index);
    if (shown->answered == last_call_ && reply_ && !waits_for_room_) return on_answer(*shown);
    // The session has ended. The client learns that when it reconnects.
    if (shown->session == 0 && connected_) return close_connection();
    if (!reply_ && !events_.empty()) line_->send_reply(std::exchange(events_, ""));
  }
  void send_watch_events(const GuestInsides& shown) {
    const std::uint64_t news = std::min<std::uint64_t>(
        shown.events - std::min(shown.events, events_forwarded_), shown.last_events.size());
    for (std::size_t i = shown.last_events.size() - news; i < shown.last_events.size(); ++i)
      events_ += encode_watch_event(shown.last_events[i]);
    events_forwarded_ = shown.events;
  }

  void on_answer(const GuestInsides& shown) {
    if (!connected_) return on_connected(shown);
    if (request_.code == ZkOpCode::close) {
      send_response(encode_zk_reply(request_.number, last_zxid_, ZkError::ok));
      return line_->close_after_replies();
    }
    if (shown.session == 0) return close_connection();
    if (request_.code == ZkOpCode::ping)
      return send_response(encode_zk_reply(kZkPing, last_zxid_, ZkError::ok));
    if (shown.answer.found) track_value_size(request_.read, *shown.answer.found);
    if (request_.code == ZkOpCode::set_watches) return on_watch_restored(shown.answer);
    const ZkError error =
        request_.code == ZkOpCode::sync ? ZkError::ok : error_of(shown.answer.status);
    if (request_.code == ZkOpCode::multi && error != ZkError::ok)
      return send_response(encode_zk_reply(request_.number, last_zxid_, ZkError::ok,
                                           encode_multi_errors(request_, shown.answer)));
    send_response(encode_zk_reply(
        request_.number, last_zxid_, error,
        error == ZkError::ok ? encode_reply_body(request_, shown.answer, epoch_ms_) : ""));
  }
  void on_connected(const GuestInsides& shown) {
    if (shown.session == 0) {
      send_response(encode_connect_response(0, 0, std::string(16, 0)));
      return line_->close_after_replies();
    }
    connected_ = true;
    session_ = shown.session;
    send_response(encode_connect_response(timeout_ms_, static_cast<std::int64_t>(session_),
                                          password_of(shown.secret)));
  }

  // A reconnecting client resends its watches. Each is read again, and the client is notified of
  // any change since.
  void restore_next_watch() {
    if (watch_ == request_.watches.size())
      return send_response(encode_zk_reply(kZkSetWatches, last_zxid_, ZkError::ok));
    const coordination::Watch& watch = request_.watches[watch_];
    request_.read = {.path = watch.path,
                     .list = watch.aspect == coordination::WatchType::children,
                     .watch = true};
    reserve_memory(0, watch.path, [this] {
      ExternalCall call = make_next_call(ExternalCallType::ask);
      call.read = request_.read;
      submit_call(call);
    });
  }
  void on_watch_restored(const coordination::SessionReply& now) {
    const coordination::Watch& watch = request_.watches[watch_++];
    const auto since = static_cast<std::uint64_t>(std::max<std::int64_t>(request_.seen, 0));
    std::optional<EventType> event_type;
    if (!now.found) event_type = watch.there ? std::optional(EventType::removed) : std::nullopt;
    else if (!watch.there) event_type = EventType::created;
    else if (watch.aspect == coordination::WatchType::children) {
      if (now.found->stat.children_modified > since) event_type = EventType::children;
    } else if (now.found->stat.modified > since) event_type = EventType::changed;
    if (event_type) events_ += encode_watch_event({*event_type, watch.path});
    restore_next_watch();
  }

  ZkSessionTable& book_;
  ClusterClient& cluster_;
  ValueSizeCache& sizes_;  // By path: of a node's data, or of the names of its children.
  std::shared_ptr<ReplyChannel> line_;
  std::int64_t epoch_ms_;
  std::function<void(ZkSession*, std::uint64_t)> takes_session_;
  std::optional<Reply> reply_;  // For the open request.
  ZkRequest request_;
  std::uint64_t guest_ = 0, session_ = 0, last_call_ = 0, events_forwarded_ = 0;
  coordination::Index last_zxid_ = 0;
  std::int32_t timeout_ms_ = 0;
  bool connected_ = false, waits_for_room_ = false;
  std::string events_;  // Not sent to the client yet.
  std::size_t watch_ = 0;
};

class ZkHandler final : public ProtocolHandler {
 public:
  ZkHandler(std::shared_ptr<ZkSession> visit, std::shared_ptr<ReplyChannel> line,
            std::function<void(ZkSession*)> gone)
      : visit_(std::move(visit)), line_(std::move(line)), on_close_(std::move(gone)) {}
  ~ZkHandler() override { on_close_(visit_.get()); }

  std::size_t consume(std::string_view bytes) override {
    if (const std::string answer = greeted_ ? "" : four_letter_word_reply(bytes.substr(0, 4));
        !answer.empty()) {
      line_->send_reply(answer);
      line_->close_after_replies();
      return 4;
    }
    try {
      const std::size_t length = zk_frame_length(bytes);
      if (length == 0) return 0;
      const std::string_view message = bytes.substr(4, length - 4);
      if (std::exchange(greeted_, true)) {
        ZkRequest request = read_zk_request(message);
        visit_->reserve_reply();
        visit_->handle_request(std::move(request));
      } else {
        const ZkConnect connect = read_zk_connect(message);
        visit_->reserve_reply();
        visit_->handle_connect(connect);
      }
      return length;
    } catch (const BadZookeeper&) {
      line_->close_after_replies();
      return bytes.size();
    }
  }

 private:
  std::shared_ptr<ZkSession> visit_;
  std::shared_ptr<ReplyChannel> line_;
  std::function<void(ZkSession*)> on_close_;
  bool greeted_ = false;
};

class ZookeeperGateway final : public Gateway {
 public:
  ZookeeperGateway(const GatewayContext& of, std::uint16_t port, const Limits& limits)
      : Gateway(of),
        book_(of.world, of.client),
        connections_(
            of.world.event_loop(), port,
            [this](std::shared_ptr<ReplyChannel> line) { return make_handler(std::move(line)); },
            limits) {}
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t dropped_count() const override {
    return connections_.dropped_count() + connections_.rejected_count();
  }

 private:
  std::unique_ptr<ProtocolHandler> make_handler(std::shared_ptr<ReplyChannel> line) {
    auto visit = std::make_shared<ZkSession>(
        book_, asker, *house.sizes, line, epoch_ms_, [this](ZkSession* by, std::uint64_t session) {
          for (ZkSession* other : std::vector<ZkSession*>(here_))
            if (other != by && other->session_id() == session) {
              other->detach();
              other->close_connection();
            }
        });
    here_.push_back(visit.get());
    return std::make_unique<ZkHandler>(std::move(visit), std::move(line), [this](ZkSession* gone) {
      std::erase(here_, gone);
      gone->detach();
    });
  }

  // The Unix time of the world's time 0. It is read once, so that all clients see the same times
  // although the world's clock may stand still between their connections.
  const std::int64_t epoch_ms_ =
      (std::chrono::system_clock::now().time_since_epoch() - house.world.now().time_since_epoch()) /
      std::chrono::milliseconds(1);
  ZkSessionTable book_;
  std::vector<ZkSession*> here_;
  ConnectionServer connections_;
};

}  // namespace

std::unique_ptr<Gateway> open_zookeeper(const GatewayContext& house, std::uint16_t port,
                                        const Limits& limits) {
  Limits one_at_a_time = limits;  // Pipelined requests run in order.
  one_at_a_time.pipeline = 1;
  one_at_a_time.request = std::min<std::uint64_t>(limits.request, 2u << 20);
  return std::make_unique<ZookeeperGateway>(house, port, one_at_a_time);
}

}  // namespace gateways
