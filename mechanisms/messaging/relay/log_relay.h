// The node through which real programs use the log. It sends each request of a gateway to the
// leader of its partition, so faults hit these requests like any others. The gateway reads the
// replies as they arrive here, and does the retrying (labs/gateways/broker_client.h).
#pragma once
#include "mechanisms/messaging/clients/partition_leaders.h"
#include "mechanisms/messaging/groups/messages.h"
#include "mechanisms/messaging/relay/relay_codec.h"
#include "mechanisms/messaging/relay/send_history.h"

namespace messaging {

class LogRelay {
 public:
  struct Settings {
    Acks acks = Acks::all;
    FIELDS(Settings, acks)
    static constexpr std::array kDeclared{core::Setting{
        "acks", "", "", "",
        "With `leader`, writes do not wait for replicas, whatever the program asks for."}};
    std::string conflict() const {
      return acks == Acks::none ? "a gateway needs acknowledgements: set acks to leader or all"
                                : "";
    }
  };
  struct Insides {
    Partition partitions{};
    std::uint64_t unacknowledged{};
    FIELDS(Insides, partitions, unacknowledged)
  };
  using Messages = core::Types<Leaders, ProduceReply, PollReply, GroupReply, CommitReply>;
  using Requests = core::Types<AskLeaders, Produce, Poll, GroupHeartbeat, Commit>;
  using Timers = core::Types<>;
  using Durable = core::NoDurableState;
  using Step = core::Step;
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kLatency};

  LogRelay(const core::Roster& roster, const Settings& settings, Durable)
      : settings_(settings), leaders_(roster.servers()), history_(roster.self) {}
  void start(Step&) {}
  std::uint64_t on_operation(Step& step, const clients::KvOperation& operation) {
    if (auto produce = unwrap_request<Produce>(operation)) return send(step, *produce);
    if (const auto poll = unwrap_request<Poll>(operation)) forward(step, poll->partition, *poll);
    else if (const auto beat = unwrap_request<GroupHeartbeat>(operation))
      forward(step, kOffsets, *beat);
    else if (const auto commit = unwrap_request<Commit>(operation))
      forward(step, kOffsets, *commit);
    else if (unwrap_request<AskLeaders>(operation)) leaders_.request_metadata(step);
    return 0;
  }
  void on_message(Step&, core::NodeId, const Leaders& m) { leaders_.on_metadata(m); }
  void on_message(Step& step, core::NodeId, const ProduceReply& m) {
    if (m.status == Status::ok) history_.on_acknowledged(step, m.number, m.offset);
  }
  void on_message(Step&, core::NodeId, const PollReply&) {}
  void on_message(Step&, core::NodeId, const GroupReply&) {}
  void on_message(Step&, core::NodeId, const CommitReply&) {}
  void on_settings(Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return {leaders_.partition_count(), history_.open_count()}; }
  core::RoleInfo role_info() const { return {"relay", 0}; }
  friend bool operator==(const LogRelay&, const LogRelay&) = default;

 private:
  std::uint64_t send(Step& step, Produce& m) {
    std::vector<std::string_view> values;
    for (const Message& message : m.messages) values.push_back(message.value);
    if (!values.empty())
      m.operation = history_.record_send(step, m.number, "p" + std::to_string(m.partition), values);
    m.acks = std::min(m.acks, settings_.acks);
    forward(step, m.partition, m);
    return m.operation;
  }
  template <class Request>
  void forward(Step& step, Partition partition, const Request& request) {
    if (const core::NodeId leader = leaders_.leader_of(partition); leader != core::kNobody)
      step.send(leader, request);
  }

  Settings settings_;
  PartitionLeaders leaders_;
  SendHistory history_;
};

}  // namespace messaging
