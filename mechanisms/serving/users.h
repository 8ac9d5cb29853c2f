// Users of a service, a store or a topic. They call its endpoints, or request keys, in an open loop (requests arrive regardless of earlier
// responses) or a closed loop (each user sends a request, waits, thinks and repeats). The
// difference matters because a closed loop hides overload: waiting users send nothing. See
// Schroeder, Wierman, Harchol-Balter, Open Versus Closed (NSDI 2006).
//
// They are the common key-value client (mechanisms/traffic/clients/client.h) with a protocol that
// calls through an UpstreamClient, so they have retry policies, breakers, hedging and a cache of
// their own, and reach any store through its client library.
//
// Their responses go into the history, so a checker can verify the path's guarantees. It reveals
// stale reads from a cache and writes that were applied twice.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/caching/metrics.h"
#include "mechanisms/caching/paths/read_path.h"
#include "mechanisms/serving/invariants.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/upstreams.h"
#include "mechanisms/serving/users_settings.h"
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/outcomes.h"
#include "mechanisms/traffic/workload/workload.h"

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
inline constexpr core::Metric kSuccess{"user_success_percent", core::Metric::Kind::gauge, "percent",
                                       "Share of the last 64 requests that were answered.",
                                       core::BetterDirection::higher};
inline constexpr core::Metric kUserLatency{"user_latency_ms", core::Metric::Kind::timing, "ms",
                                           "Latency seen by users, for answered requests.",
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

class UsersProtocol : public clients::ProtocolBase {
 public:
  using Settings = UsersSettings;
  using Request = serving::Request;
  using Reply = serving::Reply;
  struct SessionState {
    std::uint64_t user = 0;   // 0: the session is its own user, as in a closed loop.
    bool reads_back = false;  // Its next operation reads the key that it has just written.
    resilience::Criticality criticality = resilience::Criticality::critical;
    // For the get of a read-modify-write: the put or cas that follows.
    std::optional<core::Function> then{};
    std::uint64_t told = 0;    // For a get: the newest version these users had seen when it began.
    caching::Lease lease = 0;  // The lease for filling the local cache.
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using Session = clients::Session<SessionState>;
  struct Insides {
    std::uint64_t open{}, answered{}, failed{}, unknown{};
    FIELDS(Insides, open, answered, failed, unknown)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.answered, shown.failed + shown.unknown);
    }
  };
  static constexpr auto kAdminCommands = clients::operation_commands_with(
      core::AdminCommand{"call ENDPOINT KEY VALUE",
                         "Call an endpoint. The key and the value are optional."},
      core::AdminCommand{"put-many COUNT BYTES",
                         "Write COUNT keys of BYTES each in one transaction."},
      core::AdminCommand{"scan FROM UNTIL", "Read all keys in a range."},
      core::AdminCommand{
          "flood NODE RATE",
          "Send one node RATE requests per second, ignoring its answers. `flood off` stops."});
  static constexpr auto kMetrics =
      core::concat_metrics(std::array{&kAsked, &kServed, &kLeft, &kTurnedAway, &kSuccess,
                                      &kUserLatency, &kAge, &kStale, &kOwnHits},
                           metrics_of(kUpstream), kScatterMetrics);
  static constexpr bool kIsCrowd = true, kOwnWordsAreRecorded = true;
  // A local hit takes no time, so without a minimum a user would loop forever at one instant.
  static constexpr core::Duration kMinRest = std::chrono::milliseconds(1);

  UsersProtocol(const core::Roster& roster, const Settings& s);
  const clients::LoadSettings& load_settings(const Settings&) const { return load_; }
  clients::KvOperation draw(const Settings&, Step& step, clients::OperationGenerator& source,
                            Session& session, std::uint64_t life);
  std::optional<std::string> parse_command(const std::vector<std::string>& words,
                                           clients::KvOperation& into) const;
  bool supports(const clients::KvOperation& operation) const;
  static std::string recorded_value(const Session& session);
  // No checker supports scans.
  static bool is_recorded(const clients::KvOperation& operation) { return !is_scan(operation); }
  static bool can_start_session(Step& step, const clients::OperationCounts& counts);
  void begin(Step& step, Session& session);
  void send(Step& step, Session& session);
  std::optional<core::Duration> follow_up_delay(const Session& session) const {
    return session.own.reads_back ? std::optional(settings.read_back_after) : std::nullopt;
  }
  void count(Step& step, core::Outcome outcome);
  void on_answered(Step& step, const Session& session) const {
    step.timing(kUserLatency, core::to_ms(step.now - session.began));
  }
  Insides insides(const clients::OperationCounts& c) const {
    return {c.open, c.answered, c.failed, c.unknown};
  }
  friend bool operator==(const UsersProtocol&, const UsersProtocol&) = default;

  Settings settings;

 private:
  friend class Users;
  static constexpr std::size_t kMaxOpen = 100000;  // Bounds an open loop's memory use.
  // Cleared above this size; stale reads may then be missed.
  static constexpr std::size_t kMaxTold = 100000;

  // A scan is a get with the end of its range as the value.
  static bool is_scan(const clients::KvOperation& o) {
    return o.function == core::Function::get && !o.value.empty();
  }
  void set(Step& step, const Settings& now);
  const std::string& draw_request_name(core::Rng& rng) const;
  clients::KvOperation draw_store_operation(Step& step, clients::OperationGenerator& source,
                                            Session& session, std::uint64_t life);
  std::uint64_t number(Step& step) const;
  Request request(const Session& session) const;
  void keep(Step& step, const Session& session, const Reply& reply);
  void record_staleness(Step& step, const Session& session, const Reply& reply);

  core::NodeId id_;
  clients::LoadSettings load_;
  Upstreams upstreams_;  // A call's tag is its session's slot.
  core::Offer offer_;    // Of all connections together.
  std::vector<std::string> request_names_;
  caching::ReadPath local_cache_;
  // The session that has just been answered without a call, as from the local cache.
  std::optional<std::pair<std::size_t, Reply>> hit_;
  workload::KeyGenerator keys_;
  std::map<std::string, std::uint64_t> newest_versions_;  // The newest version seen for each key.
  // One bit per recently finished request, and their count.
  std::uint64_t last_ = 0, last_count_ = 0;
};

class Users : public clients::Client<UsersProtocol> {
 public:
  using Messages = WithUpstreamMessages<Invalidate>;
  using ConnectionSettings = serving::ConnectionSettings;
  using Timers = core::Types<TimerKind, UpstreamTimer>;

  Users(const core::Roster& roster, const Settings& settings, Durable durable)
      : Client(roster, settings, durable), names_(roster.names) {}
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const UpstreamMessage auto& m) {
    protocol_.upstreams_.on_message(step, from, m);
    drain_upstream_results(step);
  }
  void on_message(Step& step, core::NodeId, const Invalidate& m) {
    protocol_.local_cache_.invalidate(m.key, m.version, step.now);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, UpstreamClient::Timer timer);
  void on_settings(Step& step, const Settings& settings);
  void on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                             std::string_view value) {
    protocol_.upstreams_.set(step, connection, setting, value);
    drain_upstream_results(step);
  }
  std::string on_admin_command(Step& step, std::string_view words);
  std::uint64_t on_operation(Step& step, clients::KvOperation wants);
  core::RoleInfo role_info() const { return {"users", 0}; }

  using Invariants = PathInvariants<Users>;
  const RequestQueue* request_queue() const { return nullptr; }
  const Upstreams& upstreams() const { return protocol_.upstreams_; }
  OpenConnections connections() const { return {}; }
  friend bool operator==(const Users&, const Users&) = default;

 private:
  void drain_upstream_results(Step& step);
  void finish(Step& step, std::size_t slot, const Reply& reply, std::string position = "");
  void send_flood_request(Step& step);
  std::string set_flood(Step& step, const std::vector<std::string>& words);

  core::NodeNames names_;
  core::NodeId flooded_ = core::kNobody;
  double flood_rate_ = 0;
};

}  // namespace serving
