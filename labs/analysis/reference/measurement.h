// Takes one figure from a run. These measures are about the requests of the group `users`:
//
//   served        the percentage that succeeded
//   throughput    how many succeeded per second
//   median, p99   the latency of those that succeeded
//   wait          the mean time until any answer, or until the user gave up
//   recovery      the time until they succeed again, and no more fail
//
// `stale` is the percentage of all reads that miss an acknowledged write.
// The others are written as in labs (labs/guide/condition.h):
//
//   TERM              its value at the end, such as `gained(upstream_retries_total)`
//   until CONDITION   the time until it holds
#pragma once
#include <limits>
#include <optional>
#include <string>

#include "labs/analysis/check/history.h"
#include "labs/engine/record/event.h"
#include "labs/engine/world/system.h"
#include "labs/guide/condition.h"

namespace reference {

inline constexpr double kNever = std::numeric_limits<double>::infinity();
inline constexpr double kNotMeasured = std::numeric_limits<double>::quiet_NaN();

// By the rule of check/durability.h.
class StaleReads {
 public:
  void on_event(const record::Event& event, core::BytesView body);
  void reset_counts() { counted_from_ = history_.event_count(); }
  double percent() const;

 private:
  check::History history_;
  std::uint64_t counted_from_ = 0;  // Reads that ended before this position do not count.
};

class Measurement : public record::Listener {
 public:
  // Throws guide::BadLab, also for a metric that the system does not have.
  Measurement(std::string measure, const world::System& system,
              const std::vector<record::NodeInfo>& nodes);

  void on_name(record::NameId id, std::string_view name) override { state_.on_name(id, name); }
  void on_event(const record::Event& event, core::BytesView body) override;

  // What happened before does not count.
  void begin(core::Time now);
  // Returns the figure. Times are in ms.
  double finish(core::Time now) const;
  std::string_view unit() const;  // As for a metric.

 private:
  std::string measure_;
  guide::LabState state_;
  core::Time began_{};
  std::optional<StaleReads> stale_reads_;
  std::optional<guide::Condition> condition_;  // For a term, its left side counts.
  bool is_waiting_ = false;                    // For the condition to hold.
  double waited_ms_ = kNever;
};

// Empty for a term or a condition, which need their author's words.
std::string default_caption(std::string_view measure);

}  // namespace reference
