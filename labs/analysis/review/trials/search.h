// Searches for a run in which something goes wrong: a few users contend for a few keys, while nodes
// crash, pause, lag and are cut off. A run that is found keeps only the faults that it needs.
#pragma once
#include "labs/analysis/review/incidents/aimed_faults.h"
#include "labs/analysis/review/runs/experiment.h"

namespace review {

using check::Episodes;

inline constexpr std::size_t kRunsPerSkewedRun = 7;

struct Finding {
  bool is_broken = false;
  bool is_doubtful = false;         // A run was suspect, and no checker could decide it.
  std::size_t runs = 0, reads = 0;  // That could be judged.
  std::string sentence{};           // What broke. Or why nothing could be judged, if that is known.
  std::string store{}, cache{};     // Where it broke.
  Evidence run{};
  ActionCounts actions{};
};

struct Search {
  std::function<world::System(std::uint64_t seed)> system;
  // Gets a run that is ready, and must play() these episodes in it.
  std::function<Finding(Experiment&, const Episodes&)> judge;
  bool prefers_stores = true;     // As victims.
  bool has_long_outages = false;  // Some outlast the users by a minute, so that retries run out.
  std::vector<Aim> aims = aims_at_lost_writes();  // Each has further runs.
  std::size_t runs = 0;                           // The first has no faults.
  bool shrinks = false;
  const Design& design;
  // If it is not 0, a fault of each run outlasts it. run_search() sets it for a second round.
  core::Duration reaction{};
  const Aim* aim = nullptr;  // In place of random faults. run_search() sets it too.
  const Experiment* past =
      nullptr;  // If given, all runs go on from this one, instead of a new `system`.
};

// Its users wait for each answer, and send each kind of request equally often.
world::System contended_system(const Design& design, std::uint64_t seed);
// No fault: the users only go on for that much longer.
check::Episode longer_load(core::Duration length);
// In the end, all is repaired and the users have stopped.
void play(Experiment& experiment, const Episodes& episodes);
// The first broken run, or else the sum of all. Throws guide::BadLab.
Finding run_search(Runner& runner, const Search& search);

}  // namespace review
