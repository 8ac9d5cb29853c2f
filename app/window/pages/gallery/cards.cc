// Which labs the gallery shows, and where the arrow keys lead.
#include <algorithm>

#include "app/window/pages/gallery/gallery.h"
#include "mechanisms/core/text.h"

namespace window {

std::string duration_and_level_text(const guide::Lab& lab) {
  const std::string level(names(lab.level)[static_cast<std::size_t>(lab.level)]);
  return lab.minutes == 0 ? level : std::to_string(lab.minutes) + " min \u00b7 " + level;
}

std::vector<LabCard> lab_cards(const std::vector<guide::Lab>& labs,
                               const std::map<std::string, library::LabProgress>& progress) {
  std::vector<LabCard> cards;
  std::vector<std::string> families;
  for (const auto& lab : labs)
    if (std::find(families.begin(), families.end(), lab.family) == families.end())
      families.push_back(lab.family);
  bool newcomer = true;
  for (const auto& [name, lab_progress] : progress)
    newcomer = newcomer && lab_progress.steps_done == 0;
  for (const auto& family : families)
    for (const auto& lab : labs) {
      if (lab.family != family) continue;
      LabCard& card = cards.emplace_back();
      card.name = lab.name;
      card.title = lab.title;
      card.summary = lab.summary;
      card.family = family;
      card.steps = lab.steps.size();
      card.own = lab.name.find('/') != std::string::npos;
      card.first = newcomer && &lab == &labs.front();  // It is the first lab of the course.
      card.note = duration_and_level_text(lab);
      card.emblem = make_emblem(lab.system, faults_in_lab(lab));
      const auto it = progress.find(lab.name);
      if (it == progress.end()) continue;
      card.done = std::min(it->second.steps_done, card.steps);
      card.hints = it->second.hints;
      card.finished = card.steps > 0 && card.done == card.steps;
      card.begun = !card.finished && (card.done > 0 || !it->second.answers.empty());
    }
  return cards;
}

std::vector<LabCard> found_cards(const std::vector<LabCard>& cards,
                                 const std::vector<std::string>& names) {
  std::vector<LabCard> found;
  for (const std::string& name : names)
    if (const auto card = std::ranges::find(cards, name, &LabCard::name); card != cards.end())
      found.emplace_back(*card).family = "best matches first";
  return found;
}

std::size_t CardGrid::neighbor_index(std::size_t from, int right, int down) const {
  if (families.empty()) return 0;
  from = std::min(from, families.size() - 1);
  if (right != 0) {
    if (right < 0) return from == 0 ? 0 : from - 1;
    return std::min(from + 1, families.size() - 1);
  }
  // Each family begins a new row.
  const auto begin_of = [&](std::size_t family) {
    return static_cast<std::size_t>(std::find(families.begin(), families.end(), family) -
                                    families.begin());
  };
  const auto size_of = [&](std::size_t family) {
    return static_cast<std::size_t>(std::count(families.begin(), families.end(), family));
  };
  const std::size_t family = families[from], begin = begin_of(family), size = size_of(family);
  const std::size_t row = (from - begin) / columns, column = (from - begin) % columns,
                    rows = (size + columns - 1) / columns;
  if (down > 0) {
    if (row + 1 < rows) return begin + std::min((row + 1) * columns + column, size - 1);
    if (begin + size == families.size()) return from;
    const std::size_t next = begin + size;
    return next + std::min(column, size_of(families[next]) - 1);
  }
  if (row > 0) return from - columns;
  if (begin == 0) return from;
  const std::size_t above = families[begin - 1], above_size = size_of(above),
                    last_row = (above_size - 1) / columns;
  return begin_of(above) + std::min(last_row * columns + column, above_size - 1);
}

}  // namespace window
