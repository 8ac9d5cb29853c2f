// Each family's alerts, with their thresholds and what to do when they fire. They are data:
// labs/course/playbooks.toml. Incidents use them, and they are exported for Prometheus.
#pragma once
#include <vector>

#include "labs/guide/condition.h"

namespace guide {

struct PlaybookEntry {
  std::string family;
  Condition alert;       // Compares a metric with a number. Its goal is the entry's name.
  std::string severity;  // `page` or `ticket`.
  std::string steps;
};

std::vector<PlaybookEntry> parse_playbooks(std::string_view text);  // Throws BadLab.
const std::vector<PlaybookEntry>& playbooks();
const PlaybookEntry* find_playbook_entry(std::string_view name);  // Null if there is none.

// A line of an incident's `alerts`: `use "NAME"`, `use "NAME" of NODE`, or a condition of the lab's
// own. A `use` may end in a threshold for the lab's system: `when < 80 for 3s`. Throws BadLab.
Condition parse_alert_line(std::string_view line, int number);

}  // namespace guide
