// Requests that a node owes to others whatever happens next: messages that belong to a row that it
// has written, compensations, and a stream job's results. They are on its disk, and are sent until they are answered.
//
// A message is saved before its row is written, and the row decides. If the write's outcome is not
// known, after a timeout or a crash, the outbox waits until it can no longer be on its way, and
// looks whether the row exists. This is the transactional outbox (Richardson, Microservices
// Patterns, 2018) for stores in which two rows cannot be written atomically, as RocketMQ's
// transactional messages do it.
//
// Guarantee: while the disk survives, and no write is delayed by more than kInDoubtFor, a message is
// published at least once if its row was written, and never otherwise.
#pragma once
#include <deque>
#include <map>
#include <string>

#include "mechanisms/serving/upstreams.h"

namespace serving {

inline constexpr core::Metric kOutboxLength{
    "outbox_length", core::Metric::Kind::gauge, "requests",
    "Messages and compensations that have not been acknowledged yet.",
    core::BetterDirection::lower};

struct OutboxEntry {
  std::uint64_t id{};
  std::string group;  // Where it goes.
  Request request;
  std::string store{}, row{};  // If not empty: it is sent only if this store has this key.
  FIELDS(OutboxEntry, id, group, request, store, row)
};
struct RemoveOutboxEntry {
  std::uint64_t id{};
  FIELDS(RemoveOutboxEntry, id)
};
struct DurableOutbox {
  std::map<std::uint64_t, OutboxEntry> entries;
  using Writes = core::Types<OutboxEntry, RemoveOutboxEntry>;
  void apply(const OutboxEntry& entry) { entries[entry.id] = entry; }
  void apply(const RemoveOutboxEntry& entry) { entries.erase(entry.id); }
  void write_snapshot(Step& step) const {
    for (const auto& [id, entry] : entries) step.persist(entry);
  }
  friend bool operator==(const DurableOutbox&, const DurableOutbox&) = default;
};

enum class OutboxTimer : std::uint8_t {
  resend,    // The pause after a failure is over.
  in_doubt,  // Per entry: its row has been written by now, or never will be.
};
constexpr auto names(OutboxTimer) { return std::array<std::string_view, 2>{"resend", "in_doubt"}; }

class Outbox {
 public:
  static constexpr UpstreamClient::Tag kTagBit = 1ull << 63;  // Set in the tags of its calls.
  static constexpr std::size_t kMaxEntries = 100'000;
  static constexpr core::Duration kInDoubtFor = std::chrono::seconds(6);

  explicit Outbox(DurableOutbox durable) : durable_(std::move(durable)) {}
  void start(Step& step);

  bool is_full() const { return durable_.entries.size() >= kMaxEntries; }
  // Returns the entry's ID. One with a row is held until on_row_written().
  std::uint64_t add(Step& step, OutboxEntry entry);
  void on_row_written(Step& step, std::uint64_t id, Status status);
  void on_result(Step& step, const UpstreamClient::Result& result);
  void on_timer(core::Timer<OutboxTimer> timer);
  // Starts the calls that are due. Returns whether there were any.
  bool send_due(Step& step, Upstreams& upstreams, const std::string& authorization = "");
  friend bool operator==(const Outbox&, const Outbox&) = default;

 private:
  static constexpr std::size_t kMaxOpenCalls = 32;  // For each group.
  static constexpr core::Duration kPause = std::chrono::milliseconds(200);

  // The entries whose next call goes to one group, so that a group that is down holds up no other.
  struct Lane {
    std::deque<std::uint64_t> due{};
    std::size_t open = 0;
    bool paused = false;
    friend bool operator==(const Lane&, const Lane&) = default;
  };

  Lane& lane_of(const OutboxEntry& entry) {
    return lanes_[entry.row.empty() ? entry.group : entry.store];
  }
  void confirm(OutboxEntry& entry);
  void remove(Step& step, std::uint64_t id);

  // A confirmed entry loses its row here but not on the disk: after a crash it is checked again.
  DurableOutbox durable_;
  std::map<std::string, Lane> lanes_;
  // By entry, and never on disk. They may expire, so the node's own token comes first.
  std::map<std::uint64_t, std::string> caller_tokens_;
};

}  // namespace serving
