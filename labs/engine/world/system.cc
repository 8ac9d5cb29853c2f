#include "labs/engine/world/system.h"

#include <algorithm>
#include <utility>

namespace world {
namespace {

using Requests = std::vector<Kind::Request>;

const Kind::Request* not_understood(const Kind& kind, const Requests& requests) {
  const auto missing = std::find_if(requests.begin(), requests.end(), [&](const auto& one) {
    return std::find(kind.understands.begin(), kind.understands.end(), one.type) == kind.understands.end();
  });
  return missing == requests.end() ? nullptr : &*missing;
}

bool tells(const Kind& kind, const Kind::Request& what) {
  return std::any_of(kind.requests.begin(), kind.requests.end(), [&](const auto& one) { return one.type == what.type; });
}

template <class Fits>
std::string those_that(const std::vector<const Kind*>& known, const Fits& fits) {
  std::string names;
  for (const Kind* kind : known)
    if (fits(*kind)) names += (names.empty() ? "" : ", ") + kind->name;
  return names;
}

std::string in_words(const Group& group) {
  return "`" + group.name + "`" + (group.name == group.kind->name ? "" : " (" + group.kind->name + ")");
}

bool connected(const Group& from, const Group& to) { return std::find(from.to.begin(), from.to.end(), to.name) != from.to.end(); }

// The first group whose requests never reach a group that can answer by itself; null if there is none.
const Group* without_server(const System& system) {
  const auto& groups = system.groups;
  std::vector<bool> served;
  for (const Group& group : groups) served.push_back(!group.kind->needs_upstream);
  for (bool more = true; std::exchange(more, false);)
    for (std::size_t from = 0; from < groups.size(); ++from)
      for (std::size_t to = 0; to < groups.size() && !served[from]; ++to)
        if (served[to] && connected(groups[from], groups[to])) served[from] = more = true;
  const auto first = static_cast<std::size_t>(std::find(served.begin(), served.end(), false) - served.begin());
  return first == groups.size() ? nullptr : &groups[first];
}

std::string missing_upstream(const System& system, const std::vector<const Kind*>& known) {
  for (const Group& group : system.groups)
    if (group.kind->needs_upstream && group.to.empty())
      return in_words(group) + " is connected to nothing. Set its `to` to a group of one of these kinds: " +
             those_that(known, [&](const Kind& kind) { return not_understood(kind, group.kind->requests) == nullptr; });
  const Group* const lost = without_server(system);
  if (lost == nullptr) return "";
  return "the requests of " + in_words(*lost) +
         " go round in a cycle. They must reach one of these kinds: " + those_that(known, [&](const Kind& kind) {
           return !kind.needs_upstream && not_understood(kind, lost->kind->requests) == nullptr;
         });
}

}  // namespace

std::string misfit(const Group& from, const Group& to, const std::vector<const Kind*>& known) {
  const bool later = !from.kind->later_requests.empty() && !from.to.empty() && from.to.front() != to.name;
  const Requests& requests = later ? from.kind->later_requests : from.kind->requests;
  if (requests.empty()) return in_words(from) + " sends no requests: it cannot be connected to another group";
  const auto* missing = not_understood(*to.kind, requests);
  if (missing == nullptr) return "";
  return in_words(from) + " cannot be connected to " + in_words(to) + ", which does not handle its " + missing->name +
         "; these do: " + those_that(known, [&](const Kind& kind) { return not_understood(kind, requests) == nullptr; });
}

std::string misfit(const System& system, const std::vector<const Kind*>& known) {
  for (const Group& from : system.groups)
    for (const Group& to : system.groups)
      if (connected(from, to))
        if (auto why = misfit(from, to, known); !why.empty()) return why;
  for (const Group& group : system.groups)
    for (const auto& awaited : group.kind->awaits) {
      const auto told = [&](const Group& other) { return connected(other, group) && tells(*other.kind, awaited); };
      if (std::any_of(system.groups.begin(), system.groups.end(), told)) continue;
      return in_words(group) + " needs a " + awaited.name +
             ", but no group sends it one: connect a group of one of these kinds to it: " +
             those_that(known, [&](const Kind& kind) { return tells(kind, awaited); });
    }
  return missing_upstream(system, known);
}

}  // namespace world
