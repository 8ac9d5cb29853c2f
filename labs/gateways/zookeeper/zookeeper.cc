#include "labs/gateways/zookeeper/zookeeper.h"

#include <algorithm>
#include <chrono>

#include "labs/gateways/zookeeper/guest_book.h"
#include "labs/gateways/zookeeper/zookeeper_words.h"

namespace gateways {
namespace {

using coordination::GuestCall;
using coordination::GuestIntent;
using coordination::Happened;
using coordination::Happening;
using GuestInsides = GuestBook::GuestInsides;

constexpr std::int32_t kShortest = 200, kLongest = 60'000;  // Session timeout bounds, in milliseconds.

std::string password_of(std::uint64_t secret) {
  std::string password(16, 0);
  for (std::size_t i = 0; i < 16; ++i) password[i] = static_cast<char>(secret >> (i % 8 * 8) & 0xff);
  return password;
}
std::uint64_t secret_of(const std::string& password) {
  std::uint64_t secret = 0;
  for (std::size_t i = 0; i < 8 && i < password.size(); ++i)
    secret |= static_cast<std::uint64_t>(static_cast<unsigned char>(password[i])) << (i * 8);
  return secret;
}

// The key under which the size of a node's list of children is noted.
std::string children_of(const std::string& path) { return path == "/" ? "/*" : path + "/*"; }

// Monitors and libraries send a word instead of a message. Empty if it is none of these.
std::string four_letter_answer(std::string_view word) {
  const std::string version = "3.8.0-faultline";  // The release whose wire format this is.
  if (word == "ruok") return "imok";
  if (word == "isro") return "rw";
  if (word == "envi") return "Environment:\nzookeeper.version=" + version + "\nhost.name=localhost\n";
  if (word == "srvr" || word == "stat") return "Zookeeper version: " + version + "\nMode: standalone\n";
  return "";
}

// One client. Outlives its connection for as long as the cluster may still answer.
class ZkVisit : public std::enable_shared_from_this<ZkVisit> {
 public:
  ZkVisit(GuestBook& book, ClusterClient& asker, ValueSizes& sizes, std::shared_ptr<Line> line, std::int64_t epoch_ms,
          std::function<void(ZkVisit*, std::uint64_t)> takes)
      : book_(book),
        cluster_(asker),
        sizes_(sizes),
        line_(std::move(line)),
        epoch_ms_(epoch_ms),
        takes_session_(std::move(takes)) {}

  void connect(const ZkConnect& intent) {
    guest_ = book_.enter([self = weak_from_this()](const GuestInsides* shown) {
      if (const auto visit = self.lock()) visit->hear(shown);
    });
    GuestCall call = next(GuestIntent::open);
    timeout_ms_ = std::clamp(intent.timeout_ms, kShortest, kLongest);
    call.timeout = std::chrono::milliseconds(timeout_ms_);
    call.session = static_cast<std::uint64_t>(intent.session), call.secret = secret_of(intent.password);
    call.seen = static_cast<std::uint64_t>(std::max<std::int64_t>(intent.seen, 0));
    // The client reconnected before its disconnect was noticed.
    if (call.session != 0) takes_session_(this, call.session);
    ask(call);
    look_after(cluster_);
  }
  void request(ZkRequest wanted) {
    request_ = std::move(wanted);
    switch (request_.code) {
      case ZkCode::ping:
        return ask(next(GuestIntent::ping));
      case ZkCode::close:
        return ask(next(GuestIntent::close));
      case ZkCode::auth:
        return answer(zk_reply(kZkAuth, 0, ZkError::ok));
      case ZkCode::set_watches:
        watch_ = 0;
        return set_next_watch();
      default:
        break;
    }
    const bool reads = !request_.read.path.empty();
    if (!reads && request_.changes.empty()) {
      const bool nothing = request_.code == ZkCode::multi;
      return answer(zk_reply(request_.number, seen_, nothing ? ZkError::ok : ZkError::unimplemented,
                             nothing ? zk_content(request_, {}, epoch_ms_) : ""));
    }
    std::size_t bytes = 0;
    for (const coordination::Change& change : request_.changes) bytes += change.path.size() + change.data.size();
    reply_->hold(bytes);
    when_there_is_room(bytes, request_.read.path, [this] {
      GuestCall call = next(GuestIntent::ask);
      call.changes = request_.changes;
      call.read = request_.read;
      for (coordination::Change& change : request_.changes) {
        note_size(change);
        std::string().swap(change.data);
      }
      ask(call);
    });
  }
  bool connected() const { return connected_; }
  std::uint64_t session() const { return session_; }
  void leave() {
    book_.leave(guest_);
    guest_ = 0;
  }
  void hang_up() {
    line_->hang_up();
    if (reply_) std::exchange(reply_, {})->operator()("");
    else line_->say("");
  }
  // A client that is silent for a whole session timeout is gone, even if its connection is open.
  void look_after(ClusterClient& asker) {
    const std::uint64_t calls = last_call_;
    asker.after(std::chrono::milliseconds(std::max(timeout_ms_, kShortest)), [self = weak_from_this(), &asker, calls] {
      const auto visit = self.lock();
      if (!visit || visit->guest_ == 0) return;
      if (visit->last_call_ != calls || visit->waits_for_room_) return visit->look_after(asker);
      visit->leave(), visit->hang_up();
    });
  }
  void expects_answer() { reply_.emplace(line_); }

 private:
  GuestCall next(GuestIntent intent) {
    GuestCall call;
    call.guest = guest_, call.number = ++last_call_, call.intent = intent;
    return call;
  }
  void ask(const GuestCall& call) {
    if (guest_ == 0 || !book_.ask(call)) hang_up();  // The client node is down, so the client must retry.
  }
  // Every read of a node returns its data, even if the client has asked only whether it exists.
  void when_there_is_room(std::size_t request, const std::string& read, std::function<void()> then) {
    waits_for_room_ = true;
    reply_->reserve(request, sizes_.of(read) + sizes_.of(children_of(read)), [this, then = std::move(then)] {
      waits_for_room_ = false;
      then();
    });
  }
  void note_size(const coordination::Change& change) {
    sizes_.note_at_least(change.path, change.data.size());
    if (change.verb != coordination::Verb::create) return;
    const std::string children = children_of(change.path.substr(0, change.path.rfind('/')));
    sizes_.note(children, std::min(sizes_.of(children) + change.path.size(), ZkLimits{}.message));
  }
  void note_size(const coordination::Read& read, const coordination::Found& found) {
    std::size_t children = 0;
    for (const std::string& name : found.children) children += name.size() + 4;
    if (read.list) sizes_.note(children_of(read.path), children);
    sizes_.note(read.path, found.data.size());
    if (children + found.data.size() > kSmall) book_.ask({.guest = guest_, .intent = GuestIntent::taken});
  }
  // Events go before the reply: the client must be notified of a change before it sees the result.
  void answer(const std::string& text) {
    if (reply_) std::exchange(reply_, {})->operator()(std::exchange(events_, "") + text);
  }

  void hear(const GuestInsides* shown) {
    if (shown == nullptr) return guest_ = 0, hang_up();
    take_events(*shown);
    seen_ = std::max(seen_, shown->answer.index);
    if (shown->answered == last_call_ && reply_ && !waits_for_room_) return on_answer(*shown);
    if (shown->session == 0 && connected_) return hang_up();  // The session has ended. The client learns that when it reconnects.
    if (!reply_ && !events_.empty()) line_->say(std::exchange(events_, ""));
  }
  void take_events(const GuestInsides& shown) {
    const std::uint64_t news = std::min<std::uint64_t>(shown.events - std::min(shown.events, heard_), shown.last_events.size());
    for (std::size_t i = shown.last_events.size() - news; i < shown.last_events.size(); ++i)
      events_ += zk_event(shown.last_events[i]);
    heard_ = shown.events;
  }

  void on_answer(const GuestInsides& shown) {
    if (!connected_) return on_connected(shown);
    if (request_.code == ZkCode::close) {
      answer(zk_reply(request_.number, seen_, ZkError::ok));
      return line_->hang_up();
    }
    if (shown.session == 0) return hang_up();
    if (request_.code == ZkCode::ping) return answer(zk_reply(kZkPing, seen_, ZkError::ok));
    if (shown.answer.found) note_size(request_.read, *shown.answer.found);
    if (request_.code == ZkCode::set_watches) return on_watch(shown.answer);
    const ZkError error = request_.code == ZkCode::sync ? ZkError::ok : error_of(shown.answer.status);
    if (request_.code == ZkCode::multi && error != ZkError::ok)
      return answer(zk_reply(request_.number, seen_, ZkError::ok, zk_multi_errors(request_, shown.answer)));
    answer(zk_reply(request_.number, seen_, error, error == ZkError::ok ? zk_content(request_, shown.answer, epoch_ms_) : ""));
  }
  void on_connected(const GuestInsides& shown) {
    if (shown.session == 0) {
      answer(zk_connected(0, 0, std::string(16, 0)));
      return line_->hang_up();
    }
    connected_ = true, session_ = shown.session;
    answer(zk_connected(timeout_ms_, static_cast<std::int64_t>(session_), password_of(shown.secret)));
  }

  // A reconnecting client resends its watches. Each is read again, and the client is notified of any change since.
  void set_next_watch() {
    if (watch_ == request_.watches.size()) return answer(zk_reply(kZkSetWatches, seen_, ZkError::ok));
    const coordination::Watch& watch = request_.watches[watch_];
    request_.read = {.path = watch.path, .list = watch.aspect == coordination::Aspect::children, .watch = true};
    when_there_is_room(0, watch.path, [this] {
      GuestCall call = next(GuestIntent::ask);
      call.read = request_.read;
      ask(call);
    });
  }
  void on_watch(const coordination::SessionReply& now) {
    const coordination::Watch& watch = request_.watches[watch_++];
    const auto since = static_cast<std::uint64_t>(std::max<std::int64_t>(request_.seen, 0));
    std::optional<Happening> what;
    if (!now.found) what = watch.there ? std::optional(Happening::removed) : std::nullopt;
    else if (!watch.there) what = Happening::created;
    else if (watch.aspect == coordination::Aspect::children) {
      if (now.found->stat.children_modified > since) what = Happening::children;
    } else if (now.found->stat.modified > since) what = Happening::changed;
    if (what) events_ += zk_event({*what, watch.path});
    set_next_watch();
  }

  GuestBook& book_;
  ClusterClient& cluster_;
  ValueSizes& sizes_;  // By path: of a node's data, or of the names of its children.
  std::shared_ptr<Line> line_;
  std::int64_t epoch_ms_;
  std::function<void(ZkVisit*, std::uint64_t)> takes_session_;
  std::optional<Reply> reply_;  // For the open request.
  ZkRequest request_;
  std::uint64_t guest_ = 0, session_ = 0, last_call_ = 0, heard_ = 0;
  coordination::Index seen_ = 0;
  std::int32_t timeout_ms_ = 0;
  bool connected_ = false, waits_for_room_ = false;
  std::string events_;  // Not sent to the client yet.
  std::size_t watch_ = 0;
};

class ZkConversation final : public Conversation {
 public:
  ZkConversation(std::shared_ptr<ZkVisit> visit, std::shared_ptr<Line> line, std::function<void(ZkVisit*)> gone)
      : visit_(std::move(visit)), line_(std::move(line)), gone_(std::move(gone)) {}
  ~ZkConversation() override { gone_(visit_.get()); }

  std::size_t take(std::string_view bytes) override {
    if (const std::string answer = greeted_ ? "" : four_letter_answer(bytes.substr(0, 4)); !answer.empty()) {
      line_->say(answer);
      line_->hang_up();
      return 4;
    }
    try {
      const std::size_t length = zookeeper_length(bytes);
      if (length == 0) return 0;
      const std::string_view message = bytes.substr(4, length - 4);
      if (std::exchange(greeted_, true)) {
        ZkRequest request = read_zk_request(message);
        visit_->expects_answer();
        visit_->request(std::move(request));
      } else {
        const ZkConnect connect = read_zk_connect(message);
        visit_->expects_answer();
        visit_->connect(connect);
      }
      return length;
    } catch (const BadZookeeper&) {
      line_->hang_up();
      return bytes.size();
    }
  }

 private:
  std::shared_ptr<ZkVisit> visit_;
  std::shared_ptr<Line> line_;
  std::function<void(ZkVisit*)> gone_;
  bool greeted_ = false;
};

class ZookeeperGateway final : public Gateway {
 public:
  ZookeeperGateway(const House& of, std::uint16_t port, const Limits& limits)
      : Gateway(of),
        book_(of.world, of.client),
        connections_(
            of.world.loop(), port, [this](std::shared_ptr<Line> line) { return meet(std::move(line)); }, limits) {}
  std::vector<std::uint16_t> ports() const override { return {connections_.port()}; }
  std::size_t clients() const override { return connections_.clients(); }
  std::uint64_t cut_off() const override { return connections_.cut_off() + connections_.turned_away(); }

 private:
  std::unique_ptr<Conversation> meet(std::shared_ptr<Line> line) {
    using namespace std::chrono;
    const std::int64_t epoch_ms = duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count() -
                                  house.world.now().time_since_epoch().count() / 1'000'000;
    auto visit =
        std::make_shared<ZkVisit>(book_, asker, *house.sizes, line, epoch_ms, [this](ZkVisit* by, std::uint64_t session) {
          for (ZkVisit* other : std::vector<ZkVisit*>(here_))
            if (other != by && other->session() == session) other->leave(), other->hang_up();
        });
    here_.push_back(visit.get());
    return std::make_unique<ZkConversation>(std::move(visit), std::move(line), [this](ZkVisit* gone) {
      std::erase(here_, gone);
      gone->leave();
    });
  }

  GuestBook book_;
  std::vector<ZkVisit*> here_;
  Connections connections_;
};

}  // namespace

std::unique_ptr<Gateway> open_zookeeper(const House& house, std::uint16_t port, const Limits& limits) {
  Limits one_at_a_time = limits;  // Pipelined requests run in order.
  one_at_a_time.pipeline = 1;
  one_at_a_time.request = std::min<std::uint64_t>(limits.request, 2u << 20);
  return std::make_unique<ZookeeperGateway>(house, port, one_at_a_time);
}

}  // namespace gateways
