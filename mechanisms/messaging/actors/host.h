// A node that runs actors (Hewitt, Bishop and Steiger, 1973). An actor has private state, here a
// counter, and a mailbox from which it takes one letter at a time. Actors start spread over the
// hosts by number, and can move with state and mailbox.
//
// Callers reach the actors through the endpoint `ask`, by key (library.h).
//
// Guarantees
//   1. An actor lives on at most one host. While that host is down, the actor is unavailable.
//   2. A mailbox survives its actor's restarts and moves, as in Akka, but not a crash of its host.
#pragma once
#include "mechanisms/core/contract.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/messaging/actors/messages.h"

namespace actors {

inline constexpr ActorId kMaxActors = 256;

struct Flaws {
  bool forget_move = false;
  bool accept_old_handoff = false;
  bool leave_mailbox = false;
  FIELDS(Flaws, forget_move, accept_old_handoff, leave_mailbox)
  static constexpr std::array kDeclared{
      core::Setting{
          "forget_move", "", "", "",
          "A host does not save that an actor has left, and starts it again after a crash."},
      core::Setting{"accept_old_handoff", "", "", "",
                    "Accepts a repeated handoff even if the actor has moved on."},
      core::Setting{"leave_mailbox", "", "", "", "An actor moves without its mailbox."}};
};

struct HostSettings {
  std::uint32_t actors = 6;
  double rate = 20;
  double hot = 0;
  double poison = 0;
  core::Distribution work = std::chrono::milliseconds(10);
  std::uint32_t threads = 2;
  std::uint32_t mailbox = 100;
  bool persistent = false;
  Supervisor::Settings supervisor;
  Flaws flaws;
  FIELDS(HostSettings, actors, rate, hot, poison, work, threads, mailbox, persistent, supervisor,
         flaws)
  static constexpr std::array kDeclared{
      core::Setting{"actors", "1", "256", "actors",
                    "Letters go to the actors a1, a2, .. up to this one."},
      core::Setting{"rate", "0", "10000", "/s", "Letters that each host sends to random actors."},
      core::Setting{"hot", "0", "1", "", "Share of letters that go to a1 instead."},
      core::as_chance(
          core::Setting{"poison", "0", "1", "", "Share of letters that crash their actor."}),
      core::Setting{"work", "0", "1m", "", "How long an actor takes for a letter."},
      core::Setting{"threads", "1", "256", "threads", "How many actors a host can run at once."},
      core::Setting{"mailbox", "1", "10000", "letters",
                    "The capacity of a mailbox. Further letters are dropped."},
      core::Setting{
          "persistent", "", "", "",
          "Actors save their state after each letter, and recover it when they restart."}};
  core::Contract contract(const core::GroupContext& group) const;
};

inline constexpr core::Metric kProcessed{"actor_processed_total", core::Metric::Kind::counter,
                                         "letters", "Letters that actors have processed.",
                                         core::BetterDirection::higher};
inline constexpr core::Metric kMailboxes{"actor_mailbox_letters", core::Metric::Kind::gauge,
                                         "letters", "Letters in the mailboxes of a host.",
                                         core::BetterDirection::lower};
inline constexpr core::Metric kDeadLetters{
    "actor_dead_letters_total", core::Metric::Kind::counter, "letters",
    "Letters dropped because the actor was full, stopped or not found.",
    core::BetterDirection::lower};
inline constexpr core::Metric kRestarts{"actor_restarts_total", core::Metric::Kind::counter,
                                        "restarts", "Actors that their supervisor restarted.",
                                        core::BetterDirection::lower};
inline constexpr core::Metric kMoves{"actor_moves_total", core::Metric::Kind::counter, "actors",
                                     "Actors that arrived from another host."};
inline constexpr core::Metric kForwarded{"actor_forwarded_total", core::Metric::Kind::counter,
                                         "letters", "Letters passed on to an actor's new host."};

class Host {
 public:
  enum class TimerKind : std::uint8_t { send, processed, restart, handoff };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 4>{"send", "processed", "restart", "handoff"};
  }
  struct Insides {
    std::uint64_t actors{};
    core::WorkerStats threads;
    std::vector<core::KeyState> counters{};
    FIELDS(Insides, actors, threads, counters)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.threads, .keys = core::KeysSummary{shown.actors, shown.counters}};
    }
  };
  struct Invariants {
    static std::string after(std::span<const Host* const> hosts, std::size_t stepped);
  };
  using Messages = core::Types<AskActor, ActorMessage, Handoff, Location>;
  using Timers = core::Types<TimerKind>;
  using Durable = ActorStore;
  using Settings = HostSettings;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"send ACTOR", "Send an actor a letter."},
      core::AdminCommand{"poison ACTOR", "Send an actor a letter that crashes it."},
      core::AdminCommand{"move ACTOR NODE", "Move an actor from this host to another."},
      core::AdminCommand{"revive", "Restart a supervisor that has given up."}};
  static constexpr std::array kMetrics{&kProcessed,   &kMailboxes, &kRestarts,
                                       &kDeadLetters, &kMoves,     &kForwarded};

  Host(const core::Roster& roster, const Settings& settings, const Durable& durable);
  void start(core::Step& step);
  void on_message(core::Step& step, core::NodeId from, const AskActor& m);
  void on_message(core::Step& step, core::NodeId, const ActorMessage& m) { route(step, m); }
  void on_message(core::Step& step, core::NodeId from, const Handoff& m);
  void on_message(core::Step& step, core::NodeId, const Location& m);
  void on_timer(core::Step& step, core::Timer<TimerKind> timer);
  void on_settings(core::Step& step, const Settings& settings);
  std::string on_admin_command(core::Step& step, std::string_view text);
  Insides insides() const;
  core::RoleInfo role_info() const;

 private:
  static constexpr std::uint32_t kMaxHops = 16;
  enum class Activity : std::uint8_t { idle, running, restarting };
  // What this host knows of an actor, wherever it lives.
  struct Actor : ActorRecord {
    // The first stays here while it is processed. During a handoff: letters to forward afterwards.
    std::deque<ActorMessage> mailbox{};
    std::uint64_t unread = 0;  // See Handoff.
    std::uint64_t last_turn = 0;
    Activity activity = Activity::idle;
  };

  static std::string name(ActorId id) { return "a" + std::to_string(id); }
  bool is_local(const Actor& actor) const { return actor.location.host == roster_.self; }
  bool is_peer(core::NodeId node) const {
    return std::count(roster_.peers.begin(), roster_.peers.end(), node) > 0;
  }
  Actor& find(ActorId id);
  core::WorkerStats thread_stats() const;
  void save(core::Step& step, const Actor& actor) const;
  void route(core::Step& step, ActorMessage letter);
  void schedule_actors(core::Step& step);
  void process_next_message(core::Step& step, Actor& actor);
  void handle_actor_crash(core::Step& step, ActorId crashed);
  void cancel_processing(core::Step& step, Actor& actor) const;
  std::string start_migration(core::Step& step, Actor& actor, core::NodeId to);
  void send_handoff(core::Step& step, const Actor& actor) const;

  core::Roster roster_;
  Settings settings_;
  Supervisor supervisor_;
  std::map<ActorId, Actor> actors_;
  std::uint64_t turns_ = 0;
};

}  // namespace actors
