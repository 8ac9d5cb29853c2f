// Labs as the gallery shows them, with the user's progress.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "app/library/library.h"
#include "app/window/shell/ui_action.h"

namespace window {

using ProgressByLab = std::map<std::string, library::LabProgress>;

struct LabCard {
  const guide::Lab* lab = nullptr;
  std::size_t done = 0, hints = 0;  // In steps.
  std::int64_t when = 0;            // Of the last progress.
  bool begun = false, finished = false;
  bool own = false;    // The user's own lab: its name is its path, and it can be deleted.
  bool first = false;  // Where to start: the course for a newcomer, or a path.
};
using LabCards = std::vector<LabCard>;

LabCards lab_cards(const std::vector<guide::Lab>& labs, const ProgressByLab& progress);
// In the order of the names.
LabCards cards_named(const LabCards& cards, const std::vector<std::string>& names);
LabCards cards_of_family(const LabCards& cards, const std::string& family);
std::size_t count_finished(const LabCards& cards);
// The first unfinished lab, or else the one that was done longest ago. `cards` must not be empty.
LabCard next_card(const LabCards& cards);
// A partly completed lab opens where the user left off.
OpenLab open_action(const LabCard& card);

}  // namespace window
