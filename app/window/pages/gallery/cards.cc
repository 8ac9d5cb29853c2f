#include "app/window/pages/gallery/cards.h"

#include <algorithm>

namespace window {

LabCards lab_cards(const std::vector<guide::Lab>& labs, const ProgressByLab& progress) {
  const bool newcomer =
      std::ranges::all_of(progress, [](const auto& item) { return item.second.steps_done == 0; });
  LabCards cards;
  for (const guide::Lab& lab : labs) {
    LabCard& card = cards.emplace_back();
    card.lab = &lab;
    card.own = lab.name.contains('/');
    card.first = newcomer && &lab == &labs.front();
    const auto it = progress.find(lab.name);
    if (it == progress.end()) continue;
    const library::LabProgress& saved = it->second;
    const bool won =
        std::ranges::any_of(saved.challenges, [](const auto& item) { return item.second.won; });
    card.done = std::min(saved.steps_done, lab.steps.size());
    card.hints = saved.hints;
    card.when = saved.when;
    card.finished = lab.steps.empty() ? won : card.done == lab.steps.size();
    card.begun = card.done < lab.steps.size() && (card.done > 0 || !saved.answers.empty());
  }
  return cards;
}

LabCards cards_named(const LabCards& cards, const std::vector<std::string>& names) {
  LabCards found;
  for (const std::string& name : names)
    for (const LabCard& card : cards)
      if (card.lab->name == name) found.push_back(card);
  return found;
}

LabCards cards_of_family(const LabCards& cards, const std::string& family) {
  LabCards found;
  for (const LabCard& card : cards)
    if (card.lab->family == family) found.push_back(card);
  return found;
}

std::size_t count_finished(const LabCards& cards) {
  return static_cast<std::size_t>(std::ranges::count(cards, true, &LabCard::finished));
}

LabCard next_card(const LabCards& cards) {
  const auto unfinished = std::ranges::find(cards, false, &LabCard::finished);
  return unfinished != cards.end() ? *unfinished : std::ranges::min(cards, {}, &LabCard::when);
}

OpenLab open_action(const LabCard& card) {
  return {card.lab->name, {}, false, {}, card.begun ? card.done : 0};
}

}  // namespace window
