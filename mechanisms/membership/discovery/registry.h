// A service registry. It checks the health of the nodes that it is connected to, as Consul's agents
// do, and lists each under a lease that a passed check renews. Users, proxies, services and caches
// can be connected to it instead of to a fixed list of servers (serving/upstream_targets.cc). The
// lookup can be done by the client itself, a central proxy, or a sidecar proxy.
//
// With instances in several regions it is a global load balancer, as DNS is: see steering.h.
//
// Registries do not coordinate: as in Eureka, each answers from its own view, and one survivor is
// enough.
//
// Guarantee: an instance is listed only if it passed the last check that it answered, and its lease
// has not run out. A caller can still use a dead address for the rest of the lease plus the TTL of
// its list. With SWIM, the lease is extended until SWIM declares the instance dead. Only services
// take part in SWIM; other instances have just the lease.
#pragma once
#include <map>
#include <span>

#include "mechanisms/core/contract.h"
#include "mechanisms/membership/discovery/service_listing.h"
#include "mechanisms/membership/discovery/steering.h"
#include "mechanisms/membership/swim_agent.h"
#include "mechanisms/serving/messages.h"

namespace discovery {

struct Flaws {
  bool never_expire{}, ignore_health{};
  SteeringFlaws steering{};
  FIELDS(Flaws, never_expire, ignore_health, steering)
  static constexpr std::array kDeclared{
      core::Setting{"never_expire", "", "", "", "Keeps listing an instance that has gone silent."},
      core::Setting{"ignore_health", "", "", "",
                    "Lists any instance that answers, even if it reports that it is unhealthy."}};
};

struct Settings {
  core::Duration check_every = std::chrono::milliseconds(200);
  core::Duration lease = std::chrono::seconds(1);
  core::Duration ttl = std::chrono::seconds(2);
  bool push = false;
  Steering steering = Steering::all;
  // Phi can end a lease early, and SWIM can extend it.
  membership::FailureDetector::Settings detection;
  Flaws flaws;
  FIELDS(Settings, check_every, lease, ttl, push, steering, detection, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"check_every", "1ms", "1h", "",
                    "How often it checks the health of each instance.", "500ms"},
      core::as_period(core::Setting{"lease", "1ms", "1h", "",
                                    "An instance that has not answered for this long is removed.",
                                    "1500ms"}),
      core::as_period(core::Setting{"ttl", "1ms", "1h", "",
                                    "How long callers may cache the list of instances."}),
      core::Setting{"steering", "", "", "", "How it chooses a region for each caller."},
      core::Setting{"push", "", "", "",
                    "Tell callers of every change at once, as a service mesh tells its sidecars."}};
  // Its callers reach what it lists.
  core::Contract contract(const core::GroupContext& group) const {
    if (group.connections.empty()) return {};
    core::Contract result{.offer = group.connections[0].offer};
    result.offer.is_registry = true;
    result.offer.connection_defaults.clear();  // It checks their health itself.
    result.offer.has_routing_table = false;
    return result;
  }
};

inline constexpr core::Metric kListed{"registry_instances", core::Metric::Kind::gauge, "instances",
                                      "Instances that are listed."};
inline constexpr core::Metric kLookups{"registry_lookups_total", core::Metric::Kind::counter,
                                       "lookups", "Lookups that it has answered.",
                                       core::BetterDirection::lower};

// What an operator has told it.
struct Overrides {
  std::set<core::NodeId> deregistered;
  RegionWeights weights;
  FIELDS(Overrides, deregistered, weights)
  using Writes = core::Types<Overrides>;
  void apply(const Overrides& write) { *this = write; }
  void write_snapshot(core::Step& step) const { step.persist(*this); }
};

class Registry {
  membership::SwimAgent swim_;

 public:
  static constexpr std::tuple kParts{&Registry::swim_};
  enum class TimerKind : std::uint8_t { check };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"check"}; }
  struct Invariants {
    static std::string after(std::span<const Registry* const> nodes, std::size_t stepped);
  };
  using Messages = core::Types<serving::Lookup, serving::Request, serving::ProbeReply>;
  // Its callers send the latter to what it lists.
  using Requests = core::Types<serving::Probe, serving::Request>;
  using Timers = core::Types<TimerKind>;
  struct Durable : Overrides {
    membership::SwimAgent::DurableMembers swim;
    static constexpr std::tuple kParts{&Durable::swim};
  };
  using Settings = discovery::Settings;
  using Insides = ServiceListing;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"deregister NODE",
                         "Stop listing this instance, as before a planned shutdown."},
      core::AdminCommand{"register NODE", "List it again, if it is healthy."},
      core::AdminCommand{"weigh REGION WEIGHT",
                         "Set a region's share of the callers (default 1). 0 evacuates it."}};
  static constexpr std::array kMetrics{&kListed, &kLookups};

  Registry(const core::Roster& roster, const Settings& settings, Durable durable)
      : swim_(roster, std::move(durable.swim)),
        roster_(roster),
        settings_(settings),
        overrides_(static_cast<const Overrides&>(durable)) {}
  void start(Step& step) { on_timer(step, {}); }
  void on_message(Step& step, core::NodeId from, const serving::Lookup&) {
    answer_lookup(step, from);
  }
  void on_message(Step& step, core::NodeId from, const serving::Request& m);
  void on_message(Step& step, core::NodeId from, const serving::ProbeReply& m);
  void on_timer(Step& step, core::Timer<TimerKind>);
  void on_part(Step&, membership::SwimAgent&, std::uint64_t) {}
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view line);
  Insides insides() const { return listing_; }
  core::RoleInfo role_info() const { return {"registry", 0}; }

 private:
  struct Health {
    membership::FailureDetector detector;
    core::Time heard{};
    bool passed = false;
    bool vouched = false;  // By SWIM, when the list was made.
  };
  membership::FailureDetector new_detector(core::Time last_heartbeat) const {
    return {settings_.detection, settings_.check_every, settings_.lease, last_heartbeat};
  }
  core::Belief belief_about(core::NodeId node) const;
  void refresh_instances(Step& step);
  // Returns false if it has none for this caller.
  bool send_instances(Step& step, core::NodeId caller);
  void push_instances(Step& step);
  bool answer_lookup(Step& step, core::NodeId caller);
  std::string weigh_region(Step& step, const std::string& name, const std::string& weight_text);

  core::Roster roster_;
  Settings settings_;
  Overrides overrides_;
  std::map<core::NodeId, Health> health_;  // For instances that have answered.
  std::set<core::NodeId> callers_;
  std::uint64_t rounds_ = 0;  // Rounds of health checks.
  ServiceListing listing_;
  core::Time listed_at_{};
  SteeringDecision last_decision_;
};

}  // namespace discovery
