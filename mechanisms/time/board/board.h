// A message board: users post questions and answers, and each board sends its posts to all others.
// Every post carries four stamps: the author's physical clock, a Lamport clock (1978), a hybrid
// logical clock (Kulkarni et al. 2014) and a vector clock (Fidge 1988, Mattern 1989). Settings
// choose which stamp orders the board, and whether a received post waits for the posts its author
// had seen, which is causal broadcast (Birman, Schiper, Stephenson: Lightweight Causal and Atomic
// Group Multicast, 1991, section 5.1, protocol CBCAST).
//
// Guarantees
//   1. With wait_for_causes, no post is shown before a post that its author had seen.
//   2. Sorted by Lamport, hybrid or vector stamps, no answer ever precedes its question, regardless
//      of clocks. Sorted by physical stamps, it does whenever the answerer's clock is behind by
//      more than the answer took.
//   3. Two posts have concurrent vector stamps if and only if neither author had seen the other's
//      post.
//   4. A hybrid stamp is never behind its author's clock, nor ahead of the fastest clock: if clocks
//      are at most e apart, it is within e of all of them.
//   5. Every post reaches every board that is not permanently cut off, and is identical everywhere,
//      even after crashes.
//
// A board deletes old posts once they are stable, that is, once every board has them.
//
// Not implemented: ABCAST and views (membership is fixed by the lab); rejecting posts from clocks
// that are far ahead (clocks/hybrid.h can), which would leave gaps and break guarantee 5.
#pragma once
#include <array>
#include <map>
#include <string>
#include <vector>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/time/board/metrics.h"
#include "mechanisms/time/board/post.h"
#include "mechanisms/time/board/settings.h"
#include "mechanisms/time/clocks/lamport_clock.h"

namespace board {

class Invariants;  // invariants.h

// Whether `a` sorts before `b`. For vector stamps, this is some total order consistent with the
// partial order.
bool sorts_before(const Post& a, const Post& b, SortBy by);

class Board {
 public:
  enum class TimerKind : std::uint8_t {
    question,  // Post a question.
    answer,    // Answer the question identified by the timer's key.
    sync,      // Ask another board for missing posts.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 3>{"question", "answer", "sync"};
  }
  struct SavePost {
    Post post{};
    FIELDS(SavePost, post)
  };
  // Deletes each author's posts up to a number. The clocks must not go back for lack of their
  // stamps.
  struct TrimPosts {
    clocks::VectorClock up_to{};
    std::uint64_t lamport{};
    clocks::HybridStamp hybrid{};
    clocks::VectorClock vector{};
    FIELDS(TrimPosts, up_to, lamport, hybrid, vector)
  };
  struct Durable {
    std::vector<Post> posts;  // In the order in which they were shown.
    TrimPosts trim{};
    using Writes = core::Types<SavePost, TrimPosts>;
    void apply(const SavePost& write) { posts.push_back(write.post); }
    void apply(const TrimPosts& write) {
      trim = write;
      std::erase_if(
          posts, [&](const Post& post) { return post.id.number <= trim.up_to.of(post.id.author); });
    }
    void write_snapshot(core::Step& step) const {
      step.persist(trim);
      for (const Post& post : posts) step.persist(SavePost{post});
    }
    friend bool operator==(const Durable&, const Durable&) = default;
  };
  struct Insides {
    std::uint64_t posts{}, waiting{}, misplaced{};
    std::vector<std::string> last;  // The last lines of the board.
    // How far the hybrid clock was ahead of the local clock at the last local post.
    core::Duration ahead{};
    FIELDS(Insides, posts, waiting, misplaced, last, ahead)
    friend core::Picture picture(const Insides& shown) {
      constexpr std::uint64_t kWaitingShown = 8;
      std::vector<std::string> texts = shown.last;
      if (shown.waiting > kWaitingShown) texts.clear();
      texts.insert(texts.end(), std::min(shown.waiting, kWaitingShown), "held back");
      return {.log = core::LogTail{shown.posts + shown.waiting, shown.posts, {}, texts},
              .clock = core::ClockCorrection{shown.ahead, {}}};
    }
  };
  using Messages = core::Types<Post, PostCounts>;
  using Timers = core::Types<TimerKind>;
  using Settings = board::Settings;
  using Step = core::Step;
  using Invariants = board::Invariants;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"ask WORDS", "Post a question."},
      core::AdminCommand{"answer WORDS", "Answer the latest question shown on this board."}};
  static constexpr std::array kMetrics{&kPosted,  &kShown, &kBefore,   &kMisplaced, &kConcurrent,
                                       &kWaiting, &kWait,  &kAnswered, &kAhead};

  Board(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Post& m);
  void on_message(Step& step, core::NodeId from, const PostCounts& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {waiting_.empty() ? "board" : "waiting", 0}; }

  core::NodeId id() const { return id_; }
  const Settings& settings() const { return settings_; }
  const std::map<PostId, Post>& posts() const { return posts_; }
  // In the order in which they were shown,
  const std::vector<PostId>& shown_post_ids() const { return shown_; }
  const std::vector<PostId>& sorted_posts() const { return order_; }  // and in sort order.
  const clocks::VectorClock& deleted_up_to() const { return deleted_; }
  std::uint64_t misplaced_count() const { return misplaced_; }
  std::size_t waiting_count() const { return waiting_.size(); }
  friend bool operator==(const Board&, const Board&) = default;

 private:
  struct PendingPost {
    Post post;
    core::Time since{};
    friend bool operator==(const PendingPost&, const PendingPost&) = default;
  };

  // A question is an operation that completes with its first answer.
  struct OpenQuestion {
    std::uint64_t operation{};
    core::Time since{};
    friend bool operator==(const OpenQuestion&, const OpenQuestion&) = default;
  };

  void begin_question(Step& step, const Post& question);
  void end_question(Step& step, const Post& answer);
  void schedule_question(Step& step);
  void write_post(Step& step, std::optional<PostId> answers, std::string text);
  bool may_show(const Post& post) const;
  void show_ready(Step& step);
  void update_clocks(core::Time now, const Post& post);
  void show_post(Step& step, Post post);
  void delete_old_posts(Step& step);
  bool is_deleted(PostId id) const { return id.number <= deleted_.of(id.author); }
  void store_post(const Post& post);
  bool is_misplaced(const Post& answer) const;
  void log_if_misplaced(Step& step, const Post& answer);
  void resort_posts();
  const Post* last_question() const;
  std::string format_post(const Post& post) const;
  std::string describe_post(const Post& post) const;

  core::NodeId id_;
  std::vector<core::NodeId> peers_;
  core::NodeNames names_;
  Settings settings_;
  clocks::LamportClock lamport_;
  clocks::HybridClock hybrid_;
  // Per author, the number of posts seen here, directly or transitively.
  clocks::VectorClock vector_;
  clocks::VectorClock shown_up_to_;  // Per author, all posts up to this number are shown.
  clocks::VectorClock deleted_;      // The same, for deleted posts.
  // What each other board has shown, when it last said so.
  std::map<core::NodeId, clocks::VectorClock> reported_;
  std::map<PostId, Post> posts_;  // Those shown.
  std::vector<PostId> shown_, order_;
  std::map<PostId, PendingPost> waiting_;
  std::uint64_t misplaced_ = 0;
  // How far the hybrid clock was ahead of the local clock at the last local post.
  core::Duration ahead_{};
  std::map<PostId, OpenQuestion> open_;  // Unanswered questions posted here since startup.
};

}  // namespace board
