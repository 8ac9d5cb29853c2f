// Change data capture for any store: a relay reads the store's change feed (feed_reader.h), and
// publishes each change to the brokers that want it. A message has the key and its new value, which is
// empty after a delete. It also publishes the messages that updates have left in the store's outbox
// (core/local_store/outbox.h). The relay stands beside the store, so no request waits for it.
//
// It saves its place in the feed only when all before it is published. One node is active. The others
// follow it up to that place without publishing, and take over when it is silent.
//
// Guarantees
//   1. Every change that the feed has is published at least once. It is repeated only after a failure.
//   2. With a single node, a key's last message in a topic has its latest value. One of several nodes may
//      come back from a pause or a partition, publish old changes again, and die before it has caught up.
//      No broker fences it.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/serving/upstreams.h"
#include "mechanisms/storage/feed/feed_reader.h"
#include "mechanisms/storage/feed/publisher.h"

namespace feed {

inline constexpr core::Metric kUnpublished = core::with_meaning(
    core::Metric::Meaning::unpublished,
    {"relay_unpublished", core::Metric::Kind::gauge, "messages",
     "Messages that it has read from the store, and that no broker has acknowledged yet.",
     core::BetterDirection::lower});

// From the active node to the others.
struct RelayHeartbeat {
  Cursors published{};
  FIELDS(RelayHeartbeat, published)
};

class Relay {
 public:
  struct Settings {
    core::Duration takeover = std::chrono::seconds(1);
    FIELDS(Settings, takeover)
    static constexpr std::array kDeclared{
        core::Setting{"takeover", "500ms", "1h", "",
                      "A standby starts to publish when the active node is silent for this long."}};
    core::Contract contract(const core::GroupContext& group) const;
  };
  struct Durable {
    FeedState feed;
    using Writes = core::Types<FeedProgress, FeedState>;
    void apply(const FeedProgress& write) { feed.apply(write); }
    void apply(const FeedState& write) { feed = write; }
    void write_snapshot(core::Step& step) const { step.persist(feed); }
  };
  struct Insides {
    std::uint64_t published{}, read{};  // Messages, since the node started.
    FIELDS(Insides, published, read)
    friend core::Picture picture(const Insides& shown) {
      return {.strips = {{.name = "messages", .readable = shown.published, .end = shown.read}}};
    }
  };
  enum class TimerKind : std::uint8_t { tick, takeover };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"tick", "takeover"};
  }
  using Messages = serving::WithUpstreamMessages<storage::ChangeBatch, RelayHeartbeat>;
  using Requests = core::Types<serving::Request>;
  using Timers = core::Types<TimerKind, ReaderTimer, serving::UpstreamTimer>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Step = core::Step;
  static constexpr auto kMetrics = core::concat_metrics(std::array{&kUnpublished, &kRefused},
                                                        serving::metrics_of(serving::kUpstream));

  Relay(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const storage::ChangeBatch& m);
  void on_message(Step& step, core::NodeId from, const RelayHeartbeat& m);
  void on_message(Step& step, core::NodeId from, const serving::UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    publish(step);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, core::Timer<ReaderTimer> timer) { reader_.on_timer(step, timer); }
  void on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer);
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value);
  Insides insides() const { return {.published = first_unpublished() - 1, .read = last_number_}; }
  core::RoleInfo role_info() const { return {is_active_ ? "active" : "standby", 0}; }

 private:
  // It stops reading at this many. The rest waits in the store's log.
  static constexpr std::size_t kMaxUnpublished = 8192;
  struct UnsavedBatch {
    FeedProgress progress;
    std::uint64_t last_number = 0;  // Of the messages up to and including its own.
  };

  void add_messages(Step& step, const storage::Change& change);
  void add_outbox_message(Step& step, const storage::OutboxMessage& saved);
  void add_message(Step& step, std::size_t connection, serving::Request message);
  void publish(Step& step);
  std::uint64_t first_unpublished() const;
  void wait_for_takeover(Step& step) const;

  core::NodeId self_;
  std::vector<core::NodeId> peers_;
  Settings settings_;
  serving::Upstreams upstreams_;
  std::size_t store_;  // Among its connections.
  bool is_active_;
  FeedReader reader_;
  std::map<std::size_t, Publisher> publishers_;  // By connection.
  std::deque<UnsavedBatch> unsaved_;
  std::uint64_t last_number_ = 0;
};

}  // namespace feed
