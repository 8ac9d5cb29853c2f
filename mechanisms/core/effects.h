// The outputs of a step (step.h), as data that the host carries out afterwards.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/design/action_fact.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/time.h"
#include "mechanisms/core/topic_fact.h"
#include "mechanisms/core/types.h"

namespace core {

// Separates nested part names: `range 7 / lease`.
inline constexpr std::string_view kInside = " / ";
// Whether a recorded name belongs to a part of a node, such as `range 7 / consensus_term`.
inline bool is_part_name(std::string_view name) { return name.find(kInside) != name.npos; }

// How a message is classified in traffic views. Messages that are not always ordinary provide
// `core::TrafficClass traffic() const`.
enum class TrafficClass : std::uint8_t {
  ordinary,
  again,   // A retried request.
  failed,  // The response to a failed request.
};

// A step's outputs, in the order they were produced. Messages, writes and operations are stored as
// consecutive bytes, so that nothing is shared by accident, even in simulation.
struct Effects {
  // A message or a durable write.
  struct EncodedMessage {
    std::uint32_t part = 0;  // The part that produced it: see part_name().
    TypeId type = 0;
    // The type's display name. Like all names here, it points to a constant.
    std::string_view name;
    std::uint32_t begin = 0, end = 0;
  };
  struct Send {
    NodeId to;
    EncodedMessage message;
    TrafficClass traffic = TrafficClass::ordinary;
    bool is_encrypted = false;  // By a transport: interfaces/transport.h.
  };
  struct TimerChange {
    std::uint32_t part = 0;
    TypeId timer_kind = 0;  // The timer_id() of the timer's enum value.
    std::string_view name;
    std::uint64_t key = 0;
    bool set = false;      // false: cancelled.
    Duration after{};      // By the node's own clock.
    bool is_work = false;  // `after` is CPU time, so the timer may also wait for a core.
  };
  struct LogLine {
    std::uint32_t part = 0;
    std::string text;
    bool refusal = false;    // Explains why something was refused; shown on the node.
    bool alert = false;      // Calls for a person; marked on the timeline.
    bool violation = false;  // Names an invariant that does not hold.
  };
  struct Sample {
    std::uint32_t part = 0;
    const Metric* metric = nullptr;
    double value = 0;
    NodeId peer = kNobody;  // If it is about a connection: a node at its other end.
  };
  struct Operation {
    bool completed = false;
    std::uint64_t id = 0;
    std::string word;  // The function for an invocation, the outcome for a completion.
    std::uint32_t begin = 0, end = 0;
  };
  struct KeyFactRecord {
    std::uint32_t part = 0;
    std::uint64_t index = 0;           // Of the log entry; 0: none.
    std::uint32_t begin = 0, end = 0;  // A KeyFact.
  };
  struct ChildOperation {
    std::uint64_t parent = 0, child = 0;
  };
  struct TopicRecord {
    NodeId broker = kNobody;
    std::string topic;
    TopicFact fact;
  };
  struct Secret {
    std::string what, value;
    enum class Fate : std::uint8_t { kept, stolen, served, rejected } fate{};
  };

  Bytes bytes;
  std::vector<Send> sends;
  std::vector<TimerChange> timers;
  std::vector<EncodedMessage> writes;
  std::vector<LogLine> notes;
  std::vector<Sample> samples;
  std::vector<KeyFactRecord> facts;
  std::vector<ChildOperation> children;
  std::vector<TopicRecord> topics;  // Added by the host, which joins a node and its libraries.
  std::vector<Secret> secrets;
  std::vector<ActionFact> actions;
  // In order: a completion can be followed by an invocation in the same step.
  std::vector<Operation> operations;
  std::vector<std::string> parts;  // The parts that produced effects.
  Effort effort;
  bool is_one_record = false;  // A torn write keeps all of `writes` or none.
  bool rewrites_disk = false;  // After `writes`, the disk is compacted.
  // Added by the host: by index, what the disk gets in place of these writes. Empty: the write itself.
  std::vector<Bytes> encrypted_writes;

  // `range 7`, or `range 7 / lease` for a nested part; empty: the node itself.
  std::string_view part_name(std::uint32_t part) const {
    return part == 0 ? std::string_view() : std::string_view(parts[part - 1]);
  }
  BytesView view(std::uint32_t begin, std::uint32_t end) const {
    return BytesView(bytes).subspan(begin, end - begin);
  }
  BytesView view(const EncodedMessage& message) const { return view(message.begin, message.end); }

  // Decodes this message or write if it is an M. For tests, and for nodes that inspect their parts'
  // output.
  template <Described M>
  std::optional<M> read(const EncodedMessage& message) const {
    if (message.type != type_id<M>) return std::nullopt;
    return decode<M>(view(message));
  }
  // All messages of that type.
  template <Described M>
  std::vector<M> sent() const {
    std::vector<M> messages;
    for (const auto& send : sends)
      if (auto message = read<M>(send.message)) messages.push_back(std::move(*message));
    return messages;
  }
  bool empty() const {
    return sends.empty() && timers.empty() && writes.empty() && notes.empty() && samples.empty() &&
           operations.empty() && facts.empty() && children.empty() && parts.empty() &&
           topics.empty() && secrets.empty() && actions.empty() && effort == Effort{};
  }
  // Keeps the allocated memory.
  void clear() {
    bytes.clear();
    sends.clear();
    timers.clear();
    writes.clear();
    notes.clear();
    samples.clear();
    facts.clear();
    children.clear();
    topics.clear();
    secrets.clear();
    actions.clear();
    operations.clear();
    parts.clear();
    effort = {};
    is_one_record = rewrites_disk = false;
    encrypted_writes.clear();
  }
};

}  // namespace core
