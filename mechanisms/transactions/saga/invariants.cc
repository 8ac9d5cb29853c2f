#include "mechanisms/transactions/saga/invariants.h"

#include <algorithm>

namespace saga {

using EventType = Service::SagaEvent::EventType;

std::string ServiceInvariants::check_event(const Service::SagaEvent& news,
                                           const std::string& name) {
  auto& steps = steps_[news.id];
  const std::string which = "step " + std::to_string(news.place + 1) + " of a saga";
  const auto it = steps.find(news.place);
  switch (news.what) {
    case EventType::done:
      if (news.change == 0) return "";  // There is nothing to undo.
      if (it != steps.end())
        return name + " has done " + which +
               (it->second == State::done ? " twice" : " after it was to be undone");
      steps[news.place] = State::done;
      return "";
    case EventType::undone:
      if (it != steps.end() && it->second == State::undone)
        return name + " has undone " + which + " twice";
      if (std::any_of(steps.begin(), steps.end(), [&](const auto& entry) {
            return entry.first > news.place && entry.second == State::done && news.change != 0;
          }))
        return name + " has undone " + which + " before a later one";
      steps[news.place] = State::undone;
      return "";
    case EventType::completed:
    case EventType::compensated: {
      const State wanted = news.what == EventType::completed ? State::done : State::undone;
      const auto ended = std::move(steps);
      steps_.erase(news.id);
      for (const auto& [place, state] : ended)
        if (state != wanted)
          return "a saga has ended, and its step " + std::to_string(place + 1) +
                 (wanted == State::done ? " was undone" : " was not undone");
      return "";
    }
  }
  return "";
}

// What it has done since the last check. A torn write may keep steps that the service never
// reported because it crashed first.
std::vector<Service::SagaEvent> ServiceInvariants::new_events(const Service& service,
                                                              std::size_t which) {
  std::vector<Service::SagaEvent> events;
  const LastState before = std::exchange(last_states_[which], {service.start_count(), {}});
  for (const auto& [id, steps] : service.steps())
    for (const auto& [place, step] : steps) last_states_[which].undone[{id, place}] = step.undone;
  if (before.life != service.start_count())
    for (const auto& [id, steps] : service.steps())
      for (const auto& [place, step] : steps) {
        const auto it = before.undone.find({id, place});
        const bool fresh = it == before.undone.end();
        if (fresh) events.push_back({EventType::done, 0, id, place, step.change});
        if (step.undone && (fresh || !it->second))
          events.push_back({EventType::undone, 0, id, place, step.change});
      }
  for (const Service::SagaEvent& news : service.events())
    if (news.number > last_event_[which]) {
      last_event_[which] = news.number;
      events.push_back(news);
    }
  return events;
}

std::string ServiceInvariants::after(std::span<const Service* const> nodes, std::size_t stepped) {
  last_event_.resize(nodes.size());
  changes_.resize(nodes.size());
  last_states_.resize(nodes.size());
  const Service* const service = nodes[stepped];
  if (service == nullptr) return "";
  const std::string name = service->roster().names.display_name(service->roster().self);
  for (const Service::SagaEvent& news : new_events(*service, stepped)) {
    changes_[stepped] += news.what == EventType::done     ? news.change
                         : news.what == EventType::undone ? -news.change
                                                          : 0;
    if (const std::string why = check_event(news, name); !why.empty())
      return "Exactly once, last to first: " + why;
  }
  if (const std::int64_t expected = service->initial_sum() + changes_[stepped];
      service->accounts_sum() != expected)
    return "Accounts change only by steps and their compensations: those of " + name + " hold " +
           std::to_string(service->accounts_sum()) + " and should hold " + std::to_string(expected);
  if (const std::string key = service->always_used_locks() ? service->overdrawn_account() : "";
      !key.empty())
    return "No saga spends what may be undone: " + key + " at " + name + " is below zero";
  return "";
}

}  // namespace saga
