// `faultline labs` lists the labs.
#include "labs/engine/catalog/labs.h"

#include <algorithm>
#include <iostream>

#include "app/cli/cli.h"
#include "app/cli/text/table.h"
#include "labs/guide/course.h"

namespace cli {
namespace {

std::vector<guide::Lab> all_labs() {
  std::vector<guide::Lab> labs;
  for (const auto& file : catalog::lab_files())
    labs.push_back(guide::read_outline(std::string(file.name), file.text).lab);
  return labs;
}

// Adds a lab and, below it, the labs of its family that have it as their first prerequisite.
void add_lab_subtree_rows(const std::vector<guide::Lab>& labs, const guide::Lab& lab,
                          std::size_t depth, std::vector<std::vector<std::string>>& rows) {
  std::string also;
  for (std::size_t i = depth == 0 ? 0 : 1; i < lab.builds_on.size(); ++i)
    also += (also.empty() ? "after " : ", ") + lab.builds_on[i];
  rows.push_back({std::string(2 * depth + 2, ' ') + lab.title, lab.name,
                  std::string(names(lab.level)[static_cast<std::size_t>(lab.level)]),
                  std::to_string(lab.minutes) + " min", also});
  for (const auto& next : labs)
    if (next.family == lab.family && !next.builds_on.empty() && next.builds_on[0] == lab.name &&
        depth < labs.size())
      add_lab_subtree_rows(labs, next, depth + 1, rows);
}

std::string format_course_map(const std::vector<guide::Lab>& labs) {
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> families;
  for (const auto& lab : labs)
    if (!std::ranges::contains(families, lab.family)) families.push_back(lab.family);
  for (const auto& family : families) {
    rows.push_back({family, "", "", "", ""});
    for (const auto& lab : labs) {
      const bool within = !lab.builds_on.empty() &&
                          std::any_of(labs.begin(), labs.end(), [&](const guide::Lab& other) {
                            return other.name == lab.builds_on[0] && other.family == family;
                          });
      if (lab.family == family && !within) add_lab_subtree_rows(labs, lab, 0, rows);
    }
  }
  return format_headerless_table(rows);
}

}  // namespace

int list_labs(const LabsArguments& arguments) {
  const auto labs = all_labs();
  if (arguments.map) {
    std::cout << format_course_map(labs);
    return kValid;
  }
  std::vector<std::vector<std::string>> rows{{"lab", "family", "steps", "what it shows"}};
  for (const auto& lab : labs)
    rows.push_back({lab.name, lab.family, std::to_string(lab.steps.size()), lab.summary});
  std::cout << format_table(rows);
  return kValid;
}

}  // namespace cli
