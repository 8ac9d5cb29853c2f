// The load generator: users of a service, a store or a topic. They run in an open loop (requests
// arrive regardless of earlier responses) or a closed loop (each user sends a request, waits, thinks
// and repeats). The difference matters because a closed loop hides overload: waiting users send
// nothing. See Schroeder, Wierman, Harchol-Balter, Open Versus Closed (NSDI 2006).
//
// They call through an UpstreamClient, so they have retry policies, breakers, hedging and a cache of
// their own, and reach any store through its client library. request_mix.h says what they ask for.
// If they are connected to an identity provider, each request carries its user's token. A
// collector gets what they experience, so anything that they call can have an objective.
//
// Their responses go into the history, so a checker can verify the path's guarantees. It reveals
// stale reads from a cache and writes that were applied twice.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/caching/metrics.h"
#include "mechanisms/interfaces/identity.h"
#include "mechanisms/serving/invariants.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/request_mix.h"
#include "mechanisms/serving/upstreams.h"
#include "mechanisms/traffic/clients/outcomes.h"
#include "mechanisms/traffic/clients/recent_map.h"

namespace serving {

inline constexpr core::Metric kAsked{"user_requests_total", core::Metric::Kind::counter, "requests",
                                     "Requests made by users."};
inline constexpr core::Metric kServed{"user_answers_total", core::Metric::Kind::counter,
                                      "operations", "Requests that were answered: the goodput.",
                                      core::BetterDirection::higher};
inline constexpr core::Metric kLeft{"user_errors_total",
                                    core::Metric::Kind::counter,
                                    "requests",
                                    "Requests that failed, or that the user gave up on.",
                                    core::BetterDirection::lower,
                                    {},
                                    "%/s fail"};
inline constexpr core::Metric kTurnedAway{
    "user_not_issued_total", core::Metric::Kind::counter, "requests",
    "Requests not started because too many were open.", core::BetterDirection::lower};
inline constexpr core::Metric kUserLatency{"user_latency_ms", core::Metric::Kind::timing, "ms",
                                           "Latency seen by users, for answered requests.",
                                           core::BetterDirection::lower};
inline constexpr core::Metric kOutage{
    "user_longest_outage_ms", core::Metric::Kind::gauge, "ms",
    "The longest time in which requests failed and none succeeded: the recovery time.",
    core::BetterDirection::lower};
inline constexpr core::Metric kAge{"user_value_age_ms", core::Metric::Kind::timing, "ms",
                                   "How long the values returned by reads had been cached.",
                                   core::BetterDirection::lower};

inline constexpr core::Metric kStale{
    "user_stale_reads_total",
    core::Metric::Kind::counter,
    "requests",
    "Gets that returned an older value than these users had already seen.",
    core::BetterDirection::lower,
    {},
    "%/s read old values"};
inline constexpr core::Metric kOwnHits{"user_cache_hits_total", core::Metric::Kind::counter,
                                       "requests", "Gets served from the users' local cache.",
                                       core::BetterDirection::higher};

class Users {
 public:
  enum class TimerKind : std::uint8_t {
    arrival,  // Open loop: the next request begins.
    think,    // Per session: its think time is over.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"arrival", "think"};
  }
  struct Insides {
    std::uint64_t open{}, answered{}, failed{}, unknown{};
    FIELDS(Insides, open, answered, failed, unknown)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.failed + shown.unknown);
    }
  };
  using Messages =
      WithUpstreamMessages<Invalidate, interfaces::UserToken, interfaces::ThiefRequest>;
  using Requests = core::Types<Request>;
  using Timers = core::Types<TimerKind, UpstreamTimer>;
  using Durable = core::NoDurableState;
  using Settings = UsersSettings;
  using ConnectionSettings = serving::ConnectionSettings;
  static constexpr auto& kAdminCommands = RequestMix::kCommands;
  static constexpr auto kMetrics =
      core::concat_metrics(std::array{&kAsked, &kServed, &kLeft, &kTurnedAway, &kUserLatency, &kAge,
                                      &kStale, &kOwnHits, &kOutage},
                           metrics_of(kUpstream), kSharedUpstreamMetrics);

  Users(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const UpstreamMessage auto& m) {
    upstreams_.on_message(step, from, m);
    drain_results(step);
  }
  void on_message(Step& step, core::NodeId, const Invalidate& m) {
    local_cache_.invalidate(m.key, m.version, step.now);
  }
  void on_message(Step& step, core::NodeId from, const interfaces::UserToken& m);
  void on_message(Step& step, core::NodeId from, const interfaces::ThiefRequest& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, UpstreamClient::Timer timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value);
  std::string on_admin_command(Step& step, std::string_view line);
  std::uint64_t on_operation(Step& step, clients::KvOperation operation);
  Insides insides() const { return counts_; }
  core::RoleInfo role_info() const { return {"users", 0}; }

  using Invariants = PathInvariants<Users>;
  const RequestQueue* request_queue() const { return nullptr; }
  const Upstreams& upstreams() const { return upstreams_; }
  OpenConnections connections() const { return {}; }
  friend bool operator==(const Users&, const Users&) = default;

 private:
  static constexpr std::size_t kMaxOpen = 100000;  // Bounds an open loop's memory use.
  // Cleared above this size; stale reads may then be missed.
  static constexpr std::size_t kMaxVersions = 100000;

  // Who makes a request, and what follows it.
  struct Intent {
    std::uint64_t user = 0;  // 0: the session is its own user, as in a closed loop.
    resilience::Criticality criticality = resilience::Criticality::critical;
    std::optional<Function> then{};            // As in RequestMix::Draw.
    std::optional<interfaces::Theft> theft{};  // It is a thief's, and not in the users' metrics.
    friend bool operator==(const Intent&, const Intent&) = default;
  };
  // It has at most one open request. The first `sessions` make up the closed loop.
  struct Session {
    std::uint64_t process = 0;     // In the history.
    std::uint64_t operation = 0;   // The unique number of the last request,
    clients::KvOperation wants{};  // and what that asked for.
    Intent intent{};
    bool open = false;
    bool resting = false;       // Its think timer is running.
    bool looks_back = false;    // Its next request looks for what it has just written.
    bool brings_token = false;  // It is a real client's or a thief's, so its user is not signed in.
    std::string sign_in_error{};
    core::Time began{};
    std::uint64_t known_version = 0;  // The newest that these users had seen when it began.
    caching::Lease lease = 0;         // For filling the local cache.
    friend bool operator==(const Session&, const Session&) = default;
  };

  // Requests on top of the usual ones, in an open loop.
  struct Surge {
    double rate = 0;
    bool only_puts = false;
    std::vector<std::string> keys{};  // Empty: the usual ones.
    friend bool operator==(const Surge&, const Surge&) = default;
  };

  // When requests begin.
  bool is_closed_loop() const { return settings_.active && settings_.rate <= 0; }
  void schedule_arrival(Step& step);
  void on_arrival(Step& step);
  void rest(Step& step, std::size_t slot, core::Duration time);
  void continue_session(Step& step, std::size_t slot);
  bool has_room(Step& step) const;
  std::size_t allocate_extra_session();
  clients::KvOperation draw(Step& step, Session& session);

  // A request.
  void begin(Step& step, std::size_t slot, clients::KvOperation wants);
  const storage::InitialData& initial_data() const;
  void send(Step& step, std::size_t slot);
  void drain_results(Step& step);
  void finish(Step& step, std::size_t slot, const Reply& reply, std::string position = "");
  void count_outcome(Step& step, const Session& session, core::Outcome outcome);
  void measure_outage(Step& step, const Session& session, bool ok);
  void update_local_cache(Step& step, std::size_t slot, const Reply& reply);
  void record_staleness(Step& step, const Session& session, const Reply& reply);
  Request request_of(const Session& session, std::size_t slot) const;
  std::uint64_t user_of(const Session& session, std::size_t slot) const;
  std::uint64_t new_number(Step& step) const;

  void on_token_refused(Step& step, std::size_t slot, core::Completion& completion) const;

  void begin_surge_request(Step& step);
  std::string set_surge(Step& step, const std::vector<std::string>& words);
  void send_flood_request(Step& step);
  std::string set_flood(Step& step, const std::vector<std::string>& words);

  core::NodeId id_;
  core::NodeId identity_;  // As in core::Roster.
  core::NodeNames names_;
  Settings settings_;
  Upstreams upstreams_;  // A call's tag is its session's slot.
  SpanReporter spans_;   // Likewise, a span's ticket.
  RequestMix mix_;
  std::vector<Session> sessions_;
  std::set<std::size_t> spare_;  // The free sessions beyond those of the closed loop.
  core::Time load_began_{};      // Bursts and ramps count from here.
  caching::ReadPath local_cache_;
  // The session that has just been answered without a call, as from the local cache.
  std::optional<std::pair<std::size_t, Reply>> local_answer_;
  std::map<std::string, std::uint64_t> newest_versions_;  // The newest version seen for each key.
  clients::RecentMap<std::uint64_t, interfaces::SessionToken> session_tokens_;  // By user.
  // By user: the process that makes its next request, or 0 for a new one. The history promises a session
  // only within a process, so two users never share one.
  clients::RecentMap<std::uint64_t, std::uint64_t> idle_processes_;
  Insides counts_;
  core::Time last_success_{};
  std::optional<core::Time> outage_began_;
  core::Duration longest_outage_{};
  core::NodeId flooded_ = core::kNobody;
  double flood_rate_ = 0;
  Surge surge_;
};

}  // namespace serving
