// Replays a recorded run using only its own file (the lab text, seed, settings, and commands with
// their times), and compares every event with the recorded one. This lets the recipient of a file
// verify that it shows what this program really does.
//
// Guarantees:
//   1. "the same" means that each recorded row recurred in order, with the same time, id, nodes,
//      name, reference, value, stamp and body bytes. For a run recorded at a lower level, this
//      applies to each row that the level keeps.
//   2. Otherwise it reports the first row that differs, with both events.
// It cannot detect missing rows at the end of a file: a recording may end at any event, since its
// writer may have been killed.
#pragma once
#include <functional>
#include <optional>
#include <string>

#include "labs/engine/replay/recipe.h"

namespace replay {

// Where the recorded run and the replay diverge.
struct Divergence {
  std::size_t row = 0;   // In the recording.
  std::string recorded;  // The event as text.
  std::string again;     // The replayed event, or why there was none.
  std::string differs;   // The differing fields: "value, body"; empty if there was no event.
};

struct Result {
  std::size_t same = 0;  // The number of identical events from the start.
  std::optional<Divergence> parting;
};

// Called periodically with the fraction done; returns false to stop.
using Progress = std::function<bool(double)>;

// Throws NotAgain, and BadRun when the recording's file is damaged.
Result replay(const record::Recording& recording, const Progress& progress = {});

// What the run's level omits, and so cannot be compared; empty if nothing.
std::string describe_unrecorded(const record::RunHeader& header);

}  // namespace replay
