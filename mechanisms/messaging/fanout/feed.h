// A shard of a social feed. A post is pushed to every follower's inbox, or pulled from its author
// on every read, or, in the hybrid, pushed unless the author is a celebrity (Silberstein and
// others, Feeding Frenzy, 2010).
//
// Users are numbered from 1 and spread over the shards. Circles of friends follow each other, and
// all follow user 0.
//
// Guarantees
//   1. A post that counts as pushed is in every follower's inbox, or queued for it.
//   2. A timeline shows a post once.
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/messaging/fanout/feed_store.h"

namespace fanout {

enum class FanoutStrategy : std::uint8_t { push, pull, hybrid };
constexpr auto names(FanoutStrategy) {
  return std::array<std::string_view, 3>{"push", "pull", "hybrid"};
}

struct FeedFlaws {
  bool queue_in_memory = false;
  bool keep_duplicates = false;
  FIELDS(FeedFlaws, queue_in_memory, keep_duplicates)
  static constexpr std::array kDeclared{
      core::Setting{"queue_in_memory", "", "", "", "Acknowledges a delivery without saving it."},
      core::Setting{"keep_duplicates", "", "", "",
                    "Merges the inbox and the pulled posts without removing duplicates."}};
};

struct FeedSettings {
  FanoutStrategy strategy = FanoutStrategy::push;
  std::uint32_t users = 1'000'000;
  std::uint32_t friends = 100;
  double posts = 3;
  double reads = 10;
  core::Duration write_time = std::chrono::microseconds(10);
  core::Duration lookup_time = std::chrono::microseconds(500);
  core::Duration deadline = std::chrono::milliseconds(500);
  FeedFlaws flaws;
  FIELDS(FeedSettings, strategy, users, friends, posts, reads, write_time, lookup_time, deadline,
         flaws)
  static constexpr std::array kDeclared{
      core::Setting{"strategy", "", "", "",
                    "Push posts to inboxes, pull them on reading, or pull only the celebrity's."},
      core::Setting{"users", "1", "100000000", "users",
                    "How many users there are. All follow the celebrity."},
      core::Setting{"friends", "1", "10000", "users",
                    "The size of a circle of users who follow each other."},
      core::Setting{"posts", "0", "1000", "/s", "Posts by ordinary users, on each shard."},
      core::Setting{"reads", "0", "1000", "/s", "Timeline reads, on each shard."},
      core::Setting{"write_time", "0", "10ms", "", "How long it takes to add a post to one inbox."},
      core::Setting{"lookup_time", "0", "100ms", "",
                    "How long it takes to read one inbox, or one author's posts."},
      core::Setting{"deadline", "1ms", "1m", "", "After this long, a read returns what it has."}};
};

inline constexpr core::Metric kInboxWrites{"feed_inbox_writes_total", core::Metric::Kind::counter,
                                           "writes", "Posts added to inboxes."};
inline constexpr core::Metric kLookups{"feed_lookups_total", core::Metric::Kind::counter, "lookups",
                                       "Inboxes and authors that were read."};
inline constexpr core::Metric kBacklog{"feed_backlog_posts", core::Metric::Kind::gauge, "posts",
                                       "Posts waiting to be written to inboxes.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kDeliveryTime{"feed_delivery_latency_ms", core::Metric::Kind::timing,
                                            "ms", "From a post to the last inbox of a shard.",
                                            core::BetterDirection::lower};
inline constexpr core::Metric kReadTime{"feed_read_latency_ms", core::Metric::Kind::timing, "ms",
                                        "How long it took to build a timeline.",
                                        core::BetterDirection::lower};
inline constexpr core::Metric kPartial{"feed_partial_reads_total", core::Metric::Kind::counter,
                                       "reads", "Timelines that lacked a shard's answer.",
                                       core::BetterDirection::lower};

struct DeliveryQueued {
  Post post;
  FIELDS(DeliveryQueued, post)
};
// Asks a shard for its part of a timeline.
struct Gather {
  std::uint64_t read{};
  UserId reader{};
  FanoutStrategy strategy{};
  FIELDS(Gather, read, reader, strategy)
};
struct GatherReply {
  std::uint64_t read{};
  std::vector<Post> posts{};
  static constexpr bool kReply = true;
  FIELDS(GatherReply, read, posts)
};

class Feed {
 public:
  enum class TimerKind : std::uint8_t { post, read, resend, written, looked_up, deadline };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 6>{"post",    "read",      "resend",
                                           "written", "looked_up", "deadline"};
  }
  struct Insides {
    std::uint64_t posts{}, backlog{};
    core::WorkerStats lookups;
    std::vector<core::LogOverview> delivering{};
    FIELDS(Insides, posts, backlog, lookups, delivering)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.lookups, .strips = shown.delivering};
    }
  };
  class Invariants {
   public:
    std::string after(std::span<const Feed* const> nodes, std::size_t stepped);

   private:
    std::map<std::size_t, std::size_t> deliveries_;  // How many each shard has acknowledged.
  };
  using Messages = core::Types<InboxDelivery, DeliveryQueued, Gather, GatherReply>;
  using Timers = core::Types<TimerKind>;
  using Durable = FeedStore;
  using Settings = FeedSettings;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"post N", "Post as this user. User 0 is the celebrity."},
      core::AdminCommand{"read N", "Read this user's timeline."}};
  static constexpr std::array kMetrics{&kDeliveryTime, &kReadTime, &kInboxWrites,
                                       &kLookups,      &kBacklog,  &kPartial};

  Feed(const core::Roster& roster, const Settings& settings, Durable durable)
      : roster_(roster), settings_(settings), data_(std::move(durable)) {}
  void start(core::Step& step);
  void on_message(core::Step& step, core::NodeId from, const InboxDelivery& m);
  void on_message(core::Step& step, core::NodeId from, const DeliveryQueued& m);
  void on_message(core::Step& step, core::NodeId from, const Gather& m);
  void on_message(core::Step& step, core::NodeId from, const GatherReply& m);
  void on_timer(core::Step& step, core::Timer<TimerKind> timer);
  void on_settings(core::Step& step, const Settings& settings);
  std::string on_admin_command(core::Step& step, std::string_view text);
  Insides insides() const;
  core::RoleInfo role_info() const { return {data_.queue.size() > 1 ? "backlogged" : "shard"}; }

 private:
  // Users that a delivery advances by between two checkpoints.
  static constexpr std::uint32_t kChunk = 20'000;
  static constexpr std::uint32_t kMaxLookups = 64, kTimelineLength = 20;
  struct UserRange {
    UserId first, end;
  };
  struct TimelineRead {
    UserId reader;
    core::Time began;
    bool logged;
    std::set<core::NodeId> waiting;
    std::vector<Post> posts{};
  };
  struct QueuedLookup {
    core::NodeId from;
    GatherReply reply;
    std::uint32_t cost;
  };

  core::NodeId shard_of(UserId user) const { return roster_.peers[user % roster_.peers.size()]; }
  UserRange followers(UserId author) const;
  std::uint32_t count_local_users(UserRange range) const;
  bool should_push(UserId author) const;
  void create_post(core::Step& step, UserId author);
  void push_to_followers(core::Step& step, const Post& item);
  void resend_unpushed_posts(core::Step& step);
  UserRange next_chunk() const;
  void begin_chunk(core::Step& step);
  void finish_chunk(core::Step& step);
  void read(core::Step& step, UserId reader, bool logged);
  void finish_lookup(core::Step& step);
  void finish_read(core::Step& step, std::uint64_t number);

  core::Roster roster_;
  Settings settings_;
  Durable data_;
  std::map<Post, std::set<core::NodeId>> acknowledged_;  // For posts that are being pushed.
  std::map<std::uint64_t, TimelineRead> reads_;
  std::deque<QueuedLookup> lookups_;  // The first is in progress.
  std::vector<Post> timeline_;        // The result of the last read.
};

}  // namespace fanout
