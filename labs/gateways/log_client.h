// The replicated log as the kafka and resp gateways use it. Callbacks get null or false when the
// cluster did not answer in time.
#pragma once
#include <list>
#include <set>

#include "labs/gateways/write_batcher.h"

namespace gateways {

class LogClient {
 public:
  using Offset = messaging::Offset;
  using Partition = messaging::Partition;
  using PollCallback = std::function<void(const messaging::PollReply*)>;
  using Positions = std::map<Partition, messaging::Position>;
  using Offsets = std::vector<std::pair<Partition, Offset>>;
  static constexpr std::size_t kMaxGroups = 256;
  // What a broker usually returns for one read.
  static constexpr std::size_t kPageBytes = 64 * 1024;

  // Throws world::BadCommand if the gateway's node is not connected to a log.
  explicit LogClient(Gateway& gateway);

  void append(Partition partition, std::vector<messaging::Message> messages, messaging::Acks acks,
              std::function<void(const messaging::ProduceReply*)> then);
  // The start and the high watermark, after all appends so far.
  void get_offset_range(Partition partition, PollCallback then);
  // Calls `then` once one of these partitions has a record at or after its offset, the deadline
  // passes, or the client leaves. All readers that wait for a partition share one request to its
  // leader.
  void wait_for_records(Offsets from, core::Time deadline, std::shared_ptr<ReplyChannel> line,
                        std::function<void()> then);
  // One page. Does not wait for new records.
  void read(Partition partition, Offset from, PollCallback then);
  void committed_offsets(const std::string& group, std::function<void(const Positions*)> then);
  // Only with `rewind` can it move the group backwards.
  void commit(const std::string& group, Partition partition, Offset offset, bool rewind,
              std::function<void(bool)> then);

  BrokerClient relay;

 private:
  struct WaitingReader {
    Offsets from;
    core::Time deadline{};
    std::shared_ptr<ReplyChannel> line;
    std::function<void()> then;
  };
  struct PartitionState {
    Offset watermark = 0;              // The latest that a broker has reported.
    bool watched = false;              // A poll for new records is open.
    bool asked = false;                // A request for the bounds is open,
    std::vector<PollCallback> asking;  // and these wait for the next.
  };

  void discover_partitions();
  void request_offset_range(Partition partition);
  void long_poll(Partition partition);
  void wake_readers();
  void check_deadlines();

  WriteBatcher<messaging::Produce, messaging::ProduceReply> writes_{relay};
  std::map<Partition, PartitionState> partitions_;
  std::list<WaitingReader> readers_;
  bool checking_ = false;         // check_deadlines() is scheduled.
  std::set<std::string> groups_;  // Brokers never forget a group, so their number is limited here.
};

}  // namespace gateways
