// Tumbling, sliding and session windows in event time (Akidau and others, The Dataflow Model, 2015,
// section 2.2).
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/streams/processing/query.h"

namespace streams {

// Adds the event to each window that it falls into. An event that bridges two sessions merges them.
void add_to_windows(WindowState& state, const Query& query, std::size_t source, const Event& event);
// Removes the windows that end at or before the watermark, and returns their results.
std::vector<ResultRow> close_windows(WindowState& state, const Query& query, Millis watermark);
// Adds to the picture, which sums over all keys and keeps only the newest windows.
void add_window_to_picture(core::TimeWindows& picture, const Window& window, std::uint64_t events);

}  // namespace streams
