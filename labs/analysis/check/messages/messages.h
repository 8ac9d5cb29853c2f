// Checks the promises of a log to its producers and consumers, based on what they sent and polled.
// Violations are named as in Jepsen's Kafka workload: lost-write, duplicate, inconsistent-offsets,
// nonmonotonic-poll, nonmonotonic-send, aborted-read, unseen.
//
//   send   key: the partition
//          value: the messages, space-separated and all distinct
//          the result's version: the offset of the first
//   poll   key: the partition
//          value: the polling group
//          the result: `12=a 13=b`, the offsets and messages that were processed
//          expected:
//            `transactional` if an abort undoes the processing, so that only the results must be
//              free of duplicates
//            `unordered` for a work queue, where a later job may finish first
//            `subscription` for a subscriber, which is owed only the partitions that it has
//              polled, from its first message on
//
// Partitions may be named TOPIC/PARTITION. A group is expected to read only the topics that it has
// polled.
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/check/promise.h"

namespace check {

// Whether the history has messages rather than reads and writes.
bool has_messages(const History& history);

struct MessageFinding {
  Verdict::Answer answer{};
  std::vector<std::size_t> operations;  // The operations that show the violation, in order.
  std::string reason;                   // Why the promise is not kept.
};
MessageFinding check_messages(const History& history, Promise promise);

}  // namespace check
