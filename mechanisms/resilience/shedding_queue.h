// A request queue that sheds load instead of letting requests wait until their callers have given
// up.
//   length             Sheds only what does not fit.
//   codel              Also sheds from a standing queue, at CoDel's rate (codel.h).
//   controlled_delay   Also sheds requests that waited longer than `interval`, or longer than
//                      `target` if the queue has not been empty for `interval` (Maurer, Fail at
//                      Scale, ACM Queue 2015, "Controlled Delay").
// With `lifo`, the newest request is served first once the queue has not been empty for `interval`,
// because its client is still waiting ("Adaptive LIFO", same article). With `priorities`, more
// critical requests are served first, and a full queue sheds the least critical (Beyer et al., Site
// Reliability Engineering 2016, chapter 21, "Criticality").
//
// Guarantees
//   1. At most `length` requests wait.
//   2. No request is shed for lack of space while a less critical one is waiting.
//   3. Every pushed request is served or shed exactly once.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/resilience/codel.h"

namespace resilience {

enum class ShedPolicy : std::uint8_t { length, codel, controlled_delay };
constexpr auto names(ShedPolicy) {
  return std::array<std::string_view, 3>{"length", "codel", "controlled_delay"};
}

enum class Criticality : std::uint8_t { critical_plus, critical, sheddable_plus, sheddable };
constexpr auto names(Criticality) {
  return std::array<std::string_view, 4>{"critical_plus", "critical", "sheddable_plus",
                                         "sheddable"};
}

inline constexpr core::Metric kQueueLength{"request_queue_length",
                                           core::Metric::Kind::gauge,
                                           "requests",
                                           "Requests waiting to be served.",
                                           core::BetterDirection::lower,
                                           {},
                                           "% waiting"};
inline constexpr core::Metric kQueueDelay{"request_queue_delay_ms", core::Metric::Kind::timing,
                                          "ms", "How long a request waited before it was served.",
                                          core::BetterDirection::lower};
inline constexpr core::Metric kShed = core::with_meaning(
    core::Metric::Meaning::shed_request, {"requests_shed_total",
                                          core::Metric::Kind::counter,
                                          "requests",
                                          "Requests shed so that others are served in time.",
                                          core::BetterDirection::lower,
                                          {},
                                          "refuses %/s: queue full"});

class SheddingQueue {
 public:
  struct Settings {
    ShedPolicy shed = ShedPolicy::length;
    std::uint32_t length = 1000;
    core::Duration target = std::chrono::milliseconds(5);
    core::Duration interval = std::chrono::milliseconds(100);
    bool lifo = false;
    bool priorities = false;
    FIELDS(Settings, shed, length, target, interval, lifo, priorities)
    static constexpr auto kDeclared =
        std::array{core::Setting{"shed", "", "", "",
                                 "When to shed requests: only when the queue is full, or also when "
                                 "a standing queue forms."},
                   core::Setting{"length", "0", "10000000", "requests", "Maximum queue length."},
                   core::Setting{"target", "1us", "1h", "", "Acceptable queueing delay."},
                   core::Setting{"interval", "1us", "1h", "",
                                 "A queue that has not drained for this long is a standing queue."},
                   core::Setting{"lifo", "", "", "",
                                 "Serve the newest request first while there is a standing queue."},
                   core::Setting{"priorities", "", "", "",
                                 "Serve more critical requests first and shed them last."}};
    std::string conflict() const {
      return target > interval ? "target is longer than interval: a standing queue would be "
                                 "allowed more delay than a burst"
                               : "";
    }
  };
  using Id = std::uint64_t;  // The owner's ID for a request.
  struct PopResult {
    std::optional<Id> next;  // Empty if nothing is waiting.
    core::Duration delay{};  // How long it waited.
    std::vector<Id> shed;
    friend bool operator==(const PopResult&, const PopResult&) = default;
  };

  explicit SheddingQueue(const Settings& settings)
      : settings_(settings), codel_(settings.target, settings.interval) {}

  // Changes the settings. Waiting requests keep their places, even if they now exceed the limit.
  void set(const Settings& settings) {
    settings_ = settings;
    codel_ = CoDel(settings.target, settings.interval);
  }

  // Returns the request shed for lack of space, if any: the new one or a less critical one.
  std::optional<Id> push(core::Time now, Id, Criticality = Criticality::critical);
  // Call when a worker is free.
  PopResult pop(core::Time now);
  std::size_t size() const { return size_; }

  friend bool operator==(const SheddingQueue&, const SheddingQueue&) = default;

 private:
  struct QueuedRequest {
    Id id = 0;
    core::Time since{};
    friend bool operator==(const QueuedRequest&, const QueuedRequest&) = default;
  };

  bool is_standing_queue(core::Time now) const { return now - last_empty_ > settings_.interval; }
  bool should_shed(core::Time now, core::Duration delay);

  Settings settings_;
  CoDel codel_;
  // One per criticality; without priorities, all use the second.
  std::array<std::deque<QueuedRequest>, 4> lines_;
  std::size_t size_ = 0;  // Total over all lines.
  core::Time last_empty_{};
};

}  // namespace resilience
