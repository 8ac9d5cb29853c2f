#include "mechanisms/coordination/recipes/lock_queue.h"

#include <algorithm>

#include "mechanisms/coordination/keys.h"
#include "mechanisms/core/text.h"

namespace coordination {
namespace {

std::uint64_t sequence_number(std::string_view name) {
  std::uint64_t number = 0;
  const auto digits = name.substr(std::min(name.size(), kWriter.size()));
  for (const char c : digits) number = number * 10 + static_cast<std::uint64_t>(c - '0') % 10;
  return number;
}

}  // namespace

QueueStatus queue_status(const std::string& own_node, const std::vector<std::string>& queue,
                         std::uint64_t came, Recipe recipe, std::uint32_t places) {
  std::vector<std::string> before;
  const std::uint64_t place = sequence_number(own_node);
  for (const std::string& name : queue)
    if (sequence_number(name) < place) before.push_back(name);
  std::sort(before.begin(), before.end(),
            [](const auto& a, const auto& b) { return sequence_number(a) < sequence_number(b); });
  QueueStatus turn;
  turn.there = std::ranges::contains(queue, own_node);
  switch (recipe) {
    case Recipe::semaphore:
      turn.go = before.size() < places;
      return turn;
    case Recipe::barrier:
      // Clients pass in groups by sequence number, even if some members of a group have already
      // left.
      turn.go = came >= (place / places + 1) * places;
      return turn;
    case Recipe::read_lock:
      std::erase_if(before, [](const std::string& name) { return name.starts_with(kReader); });
      break;
    case Recipe::lock:
      break;
  }
  turn.go = before.empty();
  if (!before.empty()) turn.wait_for = before.back();
  return turn;
}

std::string node_name_of_lock(std::string_view lock) {
  std::string name;
  for (const char letter : lock)
    name += letter == '/'   ? "%2F"
            : letter == '>' ? "%3E"
            : letter == '%' ? "%25"
                            : std::string{letter};
  const bool is_reserved = name.empty() || name == "." || name == ".." || name == kLocksNode;
  return is_reserved ? name + "%" : name;
}

std::string wait_edge_name(std::string_view holding, std::string_view wanted) {
  return node_name_of_lock(holding) + ">" + node_name_of_lock(wanted) + "-";
}

bool closes_cycle(std::string_view own_edge, const std::vector<std::string>& waits) {
  const auto held_lock = [](std::string_view wait) { return wait.substr(0, wait.find('>')); };
  const auto wanted = [](std::string_view wait) {
    return wait.substr(wait.find('>') + 1, wait.rfind('-') - wait.find('>') - 1);
  };
  const auto serial = [](std::string_view wait) { return wait.substr(wait.rfind('-') + 1); };
  std::string_view lock = wanted(own_edge);
  for (std::size_t hops = 0; hops < waits.size() && lock != held_lock(own_edge); ++hops) {
    const auto next = std::find_if(waits.begin(), waits.end(), [&](const auto& wait) {
      return held_lock(wait) == lock && serial(wait) < serial(own_edge);
    });
    if (next == waits.end()) return false;
    lock = wanted(*next);
  }
  return lock == held_lock(own_edge);
}

}  // namespace coordination
