// Requests that a node owes to others whatever happens next: compensations, and a stream job's results.
// They are on its own disk. A message that belongs to an update is in the outbox of that update's store
// instead (core/local_store/outbox.h).
//
// Guarantee: while the disk survives, each request is sent until it is answered.
#pragma once
#include <deque>
#include <map>
#include <string>

#include "mechanisms/serving/upstreams.h"

namespace serving {

inline constexpr core::Metric kOutboxLength{
    "outbox_length", core::Metric::Kind::gauge, "requests",
    "Compensations and results that have not been acknowledged yet.", core::BetterDirection::lower};

struct OutboxEntry {
  std::uint64_t id{};
  std::string group;  // Where it goes.
  Request request;
  FIELDS(OutboxEntry, id, group, request)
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

enum class OutboxTimer : std::uint8_t { resend };  // The pause after a failure is over.
constexpr auto names(OutboxTimer) { return std::array<std::string_view, 1>{"resend"}; }

class Outbox {
 public:
  static constexpr UpstreamClient::Tag kTagBit = 1ull << 63;  // Set in the tags of its calls.
  static constexpr std::size_t kMaxEntries = 100'000;

  explicit Outbox(DurableOutbox durable) : durable_(std::move(durable)) {}
  void start(Step& step);

  bool is_full() const { return durable_.entries.size() >= kMaxEntries; }
  void add(Step& step, OutboxEntry entry);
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

  void remove(Step& step, std::uint64_t id);

  DurableOutbox durable_;
  std::map<std::string, Lane> lanes_;
  // By entry, and never on disk. They may expire, so the node's own token comes first.
  std::map<std::uint64_t, std::string> caller_tokens_;
};

}  // namespace serving
