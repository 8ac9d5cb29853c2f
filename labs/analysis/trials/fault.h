// A fault, and its time in a run.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "mechanisms/core/time.h"

namespace check {

// `$` stands for a random node of the first group, and `$$` for a random half of it.
struct Fault {
  std::string command, undo;  // The undo may be empty.
  std::string words{};        // For the story of a run: "S2 crashed".
};

struct Episode {
  core::Duration begins, ends;
  Fault fault;
};
using Episodes = std::vector<Episode>;

using Timetable = std::multimap<core::Duration, std::string>;  // Of commands.

inline void add_episodes(Timetable& timetable, const Episodes& episodes) {
  for (const auto& [begins, ends, fault] : episodes) {
    timetable.emplace(begins, fault.command);
    if (!fault.undo.empty()) timetable.emplace(ends, fault.undo);
  }
}

}  // namespace check
