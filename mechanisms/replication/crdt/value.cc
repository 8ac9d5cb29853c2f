#include "mechanisms/replication/crdt/value.h"

#include <algorithm>

namespace crdt {

void Value::join(const Value& other, JoinContexts seen) {
  join_dotted(versions, other.versions, seen);
  join_dotted(elements, other.elements, seen);
  counter.join(other.counter, seen);
}

std::vector<Dot> Value::newest_first() const {
  std::vector<Dot> dots;
  for (const auto& [dot, version] : versions) dots.push_back(dot);
  std::ranges::sort(dots, std::greater(),
                    [&](Dot dot) { return std::pair(versions.at(dot).stamp, dot); });
  return dots;
}

Version Value::newest() const {
  return versions.empty() ? Version{} : versions.at(newest_first().front());
}

std::set<std::string> Value::members() const {
  std::set<std::string> distinct;
  for (const auto& [dot, element] : elements) distinct.insert(element);
  return distinct;
}

}  // namespace crdt
