// The reference for exactly once: the same query as a batch job on one machine, with no channels,
// barriers or failures. It has its own filtering and windowing, so that a bug in those of the
// sources and workers shows up as a difference.
#pragma once
#include "mechanisms/streams/processing/checkpoint.h"

namespace streams {

// Processes the input between two consecutive checkpoints, starting from the first. Returns how the
// second differs, or nothing.
std::string compare_with_batch_run(const Checkpoint& before, const Checkpoint& after);

}  // namespace streams
