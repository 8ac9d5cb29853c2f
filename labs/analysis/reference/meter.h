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
#include <memory>
#include <string>

#include "labs/engine/record/event.h"
#include "labs/engine/world/system.h"

namespace reference {

inline constexpr double kNever = std::numeric_limits<double>::infinity();
inline constexpr double kNotMeasured = std::numeric_limits<double>::quiet_NaN();

class Meter : public record::Listener {
 public:
  // What happened before does not count.
  virtual void begin(core::Time now) = 0;
  // Returns the figure. Times are in ms.
  virtual double finish(core::Time now) = 0;
  virtual std::string_view unit() const = 0;  // As for a metric.
};

// Throws guide::BadLab, also for a metric that the system does not have.
std::unique_ptr<Meter> make_meter(const std::string& measure, const world::System& system,
                                  const std::vector<record::NodeInfo>& nodes);
// Empty for a term or a condition, which need their author's words.
std::string default_caption(std::string_view measure);

}  // namespace reference
