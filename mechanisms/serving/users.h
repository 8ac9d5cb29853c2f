// Users of a service. They request keys in an open loop (requests arrive regardless of earlier
// responses) or a closed loop (each user sends a request, waits, thinks and repeats). The
// difference matters because a closed loop hides overload: waiting users send nothing. See
// Schroeder, Wierman, Harchol-Balter, Open Versus Closed (NSDI 2006).
//
// They are the common key-value client (mechanisms/traffic/clients/client.h) with a protocol that
// calls through an UpstreamClient, so they have retry policies, breakers, hedging and a cache of
// their own.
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
#include "mechanisms/serving/upstream_client.h"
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

// A client-side cache, as in a browser or app: fresh values are served without a request.
struct LocalCacheSettings {
  bool on = false;
  caching::ReadSettings read = default_read_settings();
  caching::CacheSettings keep;
  FIELDS(LocalCacheSettings, on, read, keep)
  static constexpr auto kDeclared = std::array{
      core::Setting{"on", "", "", "", "Users cache what they read, in one shared local cache."}};

 private:
  // Users are independent: none waits for another's fetch.
  static caching::ReadSettings default_read_settings() {
    caching::ReadSettings settings;
    settings.lock = false;
    return settings;
  }
};

struct UsersSettings {
  bool active = true;
  double rate = 10;
  std::uint32_t sessions = 10;
  core::Duration think{};
  core::Duration deadline = std::chrono::seconds(1);
  std::uint32_t users = 100;
  std::uint32_t connections = 100;
  double critical_share = 0;
  double sheddable = 0;
  std::uint32_t value_bytes = 0;
  workload::ArrivalSettings arrive;
  workload::KeySettings keys;
  workload::MixSettings mix;
  UpstreamClient::Settings call;
  LocalCacheSettings own;
  FIELDS(UsersSettings, active, rate, sessions, think, deadline, users, connections, critical_share,
         sheddable, value_bytes, arrive, keys, mix, call, own)
  static constexpr auto kDeclared = std::array{
      clients::kActive,
      core::Setting{"rate", "0", "1000000", "/s",
                    "Open loop: requests per second, regardless of responses. 0: a closed loop of "
                    "`sessions`."},
      core::Setting{"sessions", "1", "100000", "sessions",
                    "Closed loop: number of users, all starting at once."},
      core::Setting{"think", "0", "1h", "", "Closed loop: think time between a user's requests."},
      core::Setting{"deadline", "1ms", "1h", "",
                    "How long a user waits for an answer before giving up."},
      core::Setting{"users", "1", "1000000", "users",
                    "Number of distinct users, for per-user limits and balancing."},
      core::Setting{"connections", "1", "1000000", "connections",
                    "Number of connections that carry the users' requests."},
      core::Setting{"critical_share", "0", "1", "",
                    "Share of requests with the highest criticality."},
      core::Setting{"sheddable", "0", "1", "",
                    "Share of requests that are shed first; the rest are critical."},
      clients::kValueBytes};
  std::string conflict() const {
    return critical_share + sheddable > 1 ? "critical_share and sheddable add up to more than 1"
                                          : "";
  }
  core::LoadModel load_model(std::size_t) const {
    core::LoadModel model;
    model.source = {.active = active,
                    .peak_rate = arrive.peak_rate(rate),
                    .sessions = sessions,
                    .think = rate > 0 ? core::Duration{} : think,
                    .read_share = mix.read_share(),
                    .keys = keys.distribution()};
    if (own.on) {
      model.cache = own.keep.to_cache_model(own.read.ttl);
      model.forwarding = core::LoadModel::Forwarding::misses;
    }
    return model;
  }
};

class UsersProtocol : public clients::ProtocolBase {
 public:
  using Settings = UsersSettings;
  using Request = serving::Request;
  using Reply = serving::Reply;
  struct SessionState {
    std::uint64_t user = 1;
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
      core::AdminCommand{"scan FROM UNTIL", "Read all keys in a range."},
      core::AdminCommand{
          "flood NODE RATE",
          "Send one node RATE requests per second, ignoring its answers. `flood off` stops."});
  static constexpr auto kMetrics =
      core::concat_metrics(std::array{&kAsked, &kServed, &kLeft, &kTurnedAway, &kSuccess,
                                      &kUserLatency, &kAge, &kStale, &kOwnHits},
                           metrics_of(kUpstream), kScatterMetrics);
  static constexpr bool kIsCrowd = true;
  // A local hit takes no time, so without a minimum a user would loop forever at one instant.
  static constexpr core::Duration kMinRest = std::chrono::milliseconds(1);

  UsersProtocol(const core::Roster& roster, const Settings& s);
  const clients::LoadSettings& load_settings(const Settings&) const { return load_; }
  clients::KvOperation draw(const Settings&, Step& step, clients::OperationGenerator& source,
                            Session& session, std::uint64_t life);
  std::optional<std::string> parse_command(const std::vector<std::string>& words,
                                           clients::KvOperation& into) const;
  bool supports(const clients::KvOperation& operation) const { return is_valid_request(operation); }
  // No checker supports scans.
  static bool is_recorded(const clients::KvOperation& operation) { return !is_scan(operation); }
  static bool can_start_session(Step& step, const clients::OperationCounts& counts);
  void begin(Step& step, Session& session);
  void send(Step& step, Session& session);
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
  std::uint64_t number(Step& step) const;
  Request request(const Session& session) const;
  void keep(Step& step, const Session& session, const Reply& reply);
  void record_staleness(Step& step, const Session& session, const Reply& reply);

  core::NodeId id_;
  clients::LoadSettings load_;
  UpstreamClient upstream_;  // A call's tag is its session's slot.
  caching::ReadPath local_cache_;
  // The session whose get the local cache has just answered.
  std::optional<std::pair<std::size_t, Reply>> hit_;
  workload::KeyGenerator keys_;
  // Processes with no open operation. Users come and go, so sessions do not keep theirs.
  std::vector<std::uint64_t> idle_;
  std::map<std::string, std::uint64_t> newest_versions_;  // The newest version seen for each key.
  // One bit per recently finished request, and their count.
  std::uint64_t last_ = 0, last_count_ = 0;
};

class Users : public clients::Client<UsersProtocol> {
 public:
  using Messages = core::Types<Reply, ProbeReply, partitioning::Table, Invalidate, Instances>;
  using Timers = core::Types<TimerKind, UpstreamTimer>;

  Users(const core::Roster& roster, const Settings& settings, Durable durable)
      : Client(roster, settings, durable), names_(roster.names) {}
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Reply& m);
  void on_message(Step& step, core::NodeId from, const ProbeReply& m) {
    protocol_.upstream_.on_probe_reply(step, from, m);
  }
  void on_message(Step&, core::NodeId, const partitioning::Table& m) {
    protocol_.upstream_.on_table(m);
  }
  void on_message(Step& step, core::NodeId, const Invalidate& m) {
    protocol_.local_cache_.invalidate(m.key, m.version, step.now);
  }
  void on_message(Step& step, core::NodeId from, const Instances& m) {
    protocol_.upstream_.on_instances(step, from, m);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_timer(Step& step, UpstreamClient::Timer timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view words);
  std::uint64_t on_operation(Step& step, clients::KvOperation wants);
  core::RoleInfo role_info() const { return {"users", 0}; }

  using Invariants = PathInvariants<Users>;
  const RequestQueue* request_queue() const { return nullptr; }
  std::array<const UpstreamClient*, 1> upstreams() const { return {&protocol_.upstream_}; }
  OpenConnections connections() const { return {}; }
  friend bool operator==(const Users&, const Users&) = default;

 private:
  void drain_upstream_results(Step& step);
  void finish(Step& step, std::size_t slot, const Reply& reply);
  void send_flood_request(Step& step);
  std::string set_flood(Step& step, const std::vector<std::string>& words);

  core::NodeNames names_;
  core::NodeId flooded_ = core::kNobody;
  double flood_rate_ = 0;
};

}  // namespace serving
