// The service in front of the ranges (range_store.h): it queues
// requests, translates them into the store's commands, and answers them once the store has. Callers
// find a leader the way they find a shard's owner: the owner is the presumed leader and the epoch
// is the term. Requests sent to another node are redirected.
//
// Guarantees
//   1. Writes that succeeded survive as long as a majority does, and reads are linearizable
//      (mechanisms/consensus/agreement.h).
//   2. A repeated request with the same operation number is executed once, as long as the store
//      remembers its session. Every caller that sent it gets an answer, even if the user retried
//      through another caller.
//   3. A write that a leader accepted but could not confirm ends as `timed_out`: it is in a log and
//      may still commit.
//   4. A value's version is a position in the log, so a key's newer value has the higher version.
//
// A scan is linearizable within each range. Its parts may see different moments.
#pragma once
#include <map>
#include <optional>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/consensus/store/server.h"
#include "mechanisms/partitioning/ownership_picture.h"
#include "mechanisms/serving/invariants.h"
#include "mechanisms/serving/request_queue.h"

namespace serving {

// One node's copy of a store, or of one range of its keys.
using StoreCopy = consensus::StoreServer<consensus::AnyServer>;

struct StoreFrontendSettings {
  struct ConsensusSettings {
    raft::Settings protocol;  // Multi-Paxos uses those that it has, too.
    consensus::StoreSettings store;
    FIELDS(ConsensusSettings, protocol, store)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  RequestQueue::Settings requests;
  consensus::AnyProtocol agreement = consensus::AnyProtocol::raft;
  ConsensusSettings raft;
  FIELDS(StoreFrontendSettings, requests, agreement, raft)
  static constexpr bool kFlattenSettings = true;
  static constexpr auto kDeclared = consensus::AnySettings::kDeclared;
  StoreCopy::Settings copy_settings() const { return {{agreement, raft.protocol}, raft.store}; }
};

class StoreFrontend {
 public:
  using Messages = core::Types<Request, AskTable, Probe>;
  using Timers = core::Types<QueueTimer>;
  struct Insides {
    std::uint64_t ranges{}, led{}, keys{}, open{};
    core::WorkerStats work;
    partitioning::KeyOwnership leaders;  // The ranges' leaders.
    std::vector<core::ShardCopy> copies{};
    FIELDS(Insides, ranges, led, keys, open, work, leaders, copies)
    friend core::Picture picture(const Insides& shown) {
      return {.workers = shown.work,
              .keys = core::KeysSummary{shown.keys},
              .placement = {"range", shown.copies}};
    }
    friend core::Ring ring(const Insides& shown) {
      return partitioning::make_ring_picture(shown.leaders);
    }
  };
  using Step = core::Step;
  static constexpr auto kMetrics = core::concat_metrics(kQueueMetrics, StoreCopy::kMetrics);
  static constexpr std::string_view kLeadingRole = StoreCopy::kLeadingRole,
                                    kEpochWord = StoreCopy::kEpochWord;

  // For PathInvariants.
  const RequestQueue* request_queue() const { return &queue_; }
  std::span<const UpstreamClient> upstreams() const { return {}; }
  OpenConnections connections() const { return {}; }
  friend bool operator==(const StoreFrontend&, const StoreFrontend&) = default;

 protected:
  explicit StoreFrontend(const RequestQueue::Settings& settings) : queue_(settings) {}

  // The request that this timer makes ready for the store. Null if there is none, or if it needs no
  // command of its own.
  const Request* ready_request(Step& step, core::Timer<QueueTimer> timer);
  // The command that the caller must now give to `copy`. The request waits for its answer.
  consensus::Command start_command(Step& step, Ticket ticket, consensus::RangeId range,
                                   const StoreCopy& copy);
  // Null if no request waits for this answer.
  const Request* request_of(const consensus::ClientReply& answer) const;
  // `instead`: where callers should go if this copy could not serve them.
  void finish_command(Step& step, const StoreCopy& copy, const consensus::ClientReply& answer,
                      const std::optional<partitioning::Shard>& instead);
  void redirect(Step& step, Ticket ticket, partitioning::Shard to);
  // This node's copy of the range is gone, so the outcome of its pending requests will never be
  // reported.
  void abandon_commands_of_range(Step& step, consensus::RangeId range);

  RequestQueue queue_;
  partitioning::KeyOwnership leaders_;  // As of the last measurement.

 private:
  struct PendingCommand {
    std::vector<Ticket> tickets;  // The waiting requests, one per caller.
    consensus::RangeId range = 0;
    bool taken = false;  // This server was the leader when asked, so a write is in its log.
    friend bool operator==(const PendingCommand&, const PendingCommand&) = default;
  };

  void add_waiter(Step& step, PendingCommand& asked, Ticket ticket);

  // By session, which is the request's operation number.
  std::map<std::uint64_t, PendingCommand> pending_;
};

}  // namespace serving
