// The messages that a job has taken from topics, as a partition of its input. A topic delivers at
// least once and cannot be rewound, so the job writes each message to its own disk before it
// acknowledges it, and drops copies: a write-ahead receiver, as in Spark Streaming.
//
// An event's time is that of its arrival, and its amount is the message's value if that is a whole
// number, or else 1.
#pragma once
#include <set>
#include <string>

#include "mechanisms/interfaces/call.h"
#include "mechanisms/streams/processing/query.h"

namespace streams {

// One without a key or an amount only moves the watermark, so that windows close without traffic.
struct InputEvent {
  Millis time{};
  std::uint64_t id{};  // The same in copies of a message. 0: copies cannot be recognized.
  std::string key{};
  std::uint32_t amount{};
  FIELDS(InputEvent, time, id, key, amount)
};

class TopicInput {
 public:
  InputEvent make_event(const interfaces::Delivery& message, Millis now) const;
  InputEvent make_tick(Millis now) const { return {.time = std::max(now, newest_)}; }
  bool is_copy(const InputEvent& event) const {
    return recent_ids_.contains(event.id) || earlier_ids_.contains(event.id);
  }
  bool is_full() const { return log_.recorded.size() >= kMaxEvents; }
  bool needs_tick(Millis now) const { return now >= newest_ + kTickInterval && !is_full(); }

  void append(const InputEvent& event);
  // A checkpoint with these open windows covers everything before this offset.
  void truncate(std::uint64_t offset, const WindowState& open);

  const EventLog& log() const { return log_; }
  std::uint64_t end() const { return log_.end(newest_); }
  std::map<std::uint32_t, std::string> key_names() const;
  FIELDS(TopicInput, log_, newest_, keys_, last_key_, recent_ids_, earlier_ids_)

 private:
  static constexpr std::size_t kMaxEvents = 100'000, kRecentIds = 10'000;
  static constexpr Millis kTickInterval = 100;

  EventLog log_;
  Millis newest_ = 0;
  // Events carry a number for their key. These begin above those of generated events.
  std::map<std::string, std::uint32_t> keys_;
  std::uint32_t last_key_ = 1 << 16;
  std::set<std::uint64_t> recent_ids_,
      earlier_ids_;  // When the first is full it becomes the second.
};

}  // namespace streams
