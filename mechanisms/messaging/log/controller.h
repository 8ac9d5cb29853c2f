// The controller decides which broker leads each partition, and which replicas are in sync. It is a
// small state machine replicated by a Raft or Paxos group (a group of one will do), as in Kafka
// since KIP-500. Brokers get the full state several times a second, and their replies show that
// they are alive.
//
// Leaders are chosen from the in-sync replicas, which have every acknowledged record. If none is
// alive, the partition waits for one. With `unclean_election`, any other replica takes over, and
// the records it lacks are lost.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/core/contract.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/messaging/log/messages.h"
#include "mechanisms/messaging/log/metrics.h"

namespace messaging {

struct ControllerFlaws {
  bool elect_any{};
  FIELDS(ControllerFlaws, elect_any)
  static constexpr std::array kDeclared{core::Setting{
      "elect_any", "", "", "", "Elects the first live replica, and treats it as in sync."}};
};
struct ControllerBaseSettings {
  static constexpr bool kFlattenSettings = true;
  std::uint32_t partitions = 0;
  std::uint32_t copies = 3;
  bool unclean_election = false;
  core::Duration interval = std::chrono::milliseconds(50);
  core::Duration broker_timeout = std::chrono::milliseconds(300);
  ControllerFlaws flaws;
  FIELDS(ControllerBaseSettings, partitions, copies, unclean_election, interval, broker_timeout,
         flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{
          "partitions", "0", "1000", "partitions",
          "How many partitions each topic gets when the cluster is created. 0: one for each broker "
          "and at least three if users or services use the log, otherwise one."},
      core::Setting{"copies", "1", "100", "replicas", "How many brokers store each partition."},
      core::Setting{"unclean_election", "", "", "",
                    "An out-of-sync replica may become leader if no in-sync one is alive. The "
                    "records it lacks are lost."},
      core::Setting{
          "interval", "1ms", "10s", "",
          "How often it sends the leaders to all brokers and checks that they are alive."},
      core::Setting{"broker_timeout", "1ms", "1h", "",
                    "A broker that has not answered for this long is considered dead.", "2s"}};
};

// A change to one partition, for the controllers' log. It is applied only if the partition has not
// changed in the meantime.
struct ChangePartition {
  Partition partition{};
  PartitionState state;
  FIELDS(ChangePartition, partition, state)
};
struct CreatePartitions {
  std::vector<PartitionState> partitions;
  Topics topics;
  FIELDS(CreatePartitions, partitions, topics)
};

class Controller {
  core::Parts<consensus::AnyServer, ""> log_;  // One.

 public:
  enum class TimerKind : std::uint8_t {
    check,  // Send metadata to all brokers, and replace silent ones.
  };
  friend constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"check"}; }
  static constexpr std::tuple kParts{&Controller::log_};
  struct Durable : core::NoDurableState {
    core::DurableParts<consensus::AnyServer, ""> log;
    static constexpr std::tuple kParts{&Durable::log};
  };
  struct Settings {
    ControllerBaseSettings own;
    consensus::AnySettings log;
    FIELDS(Settings, own, log)
    static constexpr std::array<core::Setting, 0> kDeclared{};
    core::Contract contract(const core::GroupContext& group) const;
  };
  struct Insides {
    std::uint64_t term{};
    std::uint64_t version{};
    std::vector<PartitionState> partitions;
    std::vector<core::NodeId> dead;  // Brokers that do not answer.
    FIELDS(Insides, term, version, partitions, dead)
    friend core::Picture picture(const Insides& shown) {
      core::Picture result;
      for (const core::NodeId broker : shown.dead)
        result.members.push_back({broker, core::Belief::dead});
      return result;
    }
  };
  using Messages = core::Types<BrokerHeartbeat, ChangeIsr>;
  using Requests = core::Types<Metadata>;
  using Timers = core::Types<TimerKind>;
  using Commands = core::Types<ChangePartition, CreatePartitions>;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{core::AdminCommand{
      "lead PARTITION NODE", "Hand a partition over to this replica, if it is in sync."}};
  static constexpr auto kMetrics = core::concat_metrics(
      std::array{&kElections, &kUnclean, &kOffline}, consensus::AnyServer::kMetrics);
  static constexpr std::string_view kLeadingRole = "controller", kEpochWord = "term";

  Controller(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const BrokerHeartbeat& m);
  void on_message(Step& step, core::NodeId from, const ChangeIsr& m);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_part(Step& step, core::Parts<consensus::AnyServer, "">& part, std::uint64_t number);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const {
    return {log().is_leader() ? "controller" : "standby", log().term()};
  }

  const Metadata& metadata() const { return metadata_; }
  friend bool operator==(const Controller&, const Controller&) = default;

 private:
  const consensus::AnyServer& log() const { return *log_.find(0); }
  bool is_alive(core::NodeId broker, core::Time now) const;
  Partition partitions_per_topic() const;
  void create_partitions(Step& step);
  void replace_leader(Step& step, Partition partition);
  template <class Command>
  void propose(Step& step, const Command& command);
  void drain_notifications(Step& step);
  void apply(Step& step, const core::Packed& command);
  void broadcast_metadata(Step& step);

  std::vector<core::NodeId> brokers_;
  std::vector<std::string> topics_in_use_;  // By users and services.
  core::NodeNames names_;
  ControllerBaseSettings settings_;
  Metadata metadata_;  // The same on all controllers, after the same commands.
  bool led_ = false;
  std::map<core::NodeId, core::Time> last_contact_;  // Since it became leader.
  std::map<core::NodeId, core::Time> alive_at_;      // By each broker's own clock.
  OffsetReport progress_;
  std::vector<core::NodeId> dead_;  // Brokers that did not answer in time when it last looked.
};

}  // namespace messaging
