// The scrubber as plain shapes: activity over time, in bars that stay in place as the run grows.
#pragma once
#include <cstdint>
#include <vector>

#include "app/window/widgets/charts.h"
#include "labs/engine/timeline/timeline.h"

namespace window {

// The strip's length: the run's length or, while the run grows, the next round length, so that the
// strip does not creep.
core::Duration strip_duration(core::Time end, bool grows);

// Caches counts, so that only unfinished bars are recounted, even in a run of ten million events.
class ActivityHistogram {
 public:
  // Divides [kStart, kStart + length) into the given number of bars.
  const std::vector<std::uint32_t>& bars(const timeline::Timeline& line, core::Duration length,
                                         std::size_t count);
  std::uint64_t counted() const { return counted_; }  // Bars counted so far, for tests.

 private:
  std::uint64_t line_ = 0;
  core::Duration length_{};
  std::size_t closed_ = 0;  // Bars [0, closed_) are final.
  std::vector<std::uint32_t> bars_, some_;
  std::uint64_t counted_ = 0;
};

// What a drag grabs.
enum class DragHandle : std::uint8_t { none, scrub, window, left_edge, right_edge };
// `frame_*`: the visible range on the strip; `moment`: the time line. The line takes priority over
// the edges, and the edges over the frame. A frame that fills the strip cannot move, so dragging
// inside it scrubs.
DragHandle drag_handle_at(float x, float frame_left, float frame_right, float moment, float left,
                          float right, float reach);

}  // namespace window
