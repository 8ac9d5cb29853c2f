#include "labs/engine/world/system.h"

#include <algorithm>
#include <utility>

namespace world {
namespace {

using Requests = std::vector<Kind::Request>;

const Kind::Request* first_unhandled_request(const Kind& kind, const Requests& requests) {
  const auto missing = std::find_if(requests.begin(), requests.end(), [&](const auto& item) {
    return std::find(kind.understands.begin(), kind.understands.end(), item.type) ==
           kind.understands.end();
  });
  return missing == requests.end() ? nullptr : &*missing;
}

bool sends_message(const Kind& kind, const Kind::Request& request) {
  return std::any_of(kind.requests.begin(), kind.requests.end(),
                     [&](const auto& item) { return item.type == request.type; });
}

template <class Fits>
std::string list_matching_kinds(const std::vector<const Kind*>& kinds, const Fits& fits) {
  std::string names;
  for (const Kind* kind : kinds)
    if (fits(*kind)) names += (names.empty() ? "" : ", ") + kind->name;
  return names;
}

std::string describe_group(const Group& group) {
  return "`" + group.name + "`" +
         (group.name == group.kind->name ? "" : " (" + group.kind->name + ")");
}

bool is_connected_to(const Group& from, const Group& to) {
  return std::find(from.to.begin(), from.to.end(), to.name) != from.to.end();
}

// The first group whose requests never reach a group that can answer by itself; null if there is
// none.
const Group* find_unserved_group(const System& system) {
  const auto& groups = system.groups;
  std::vector<bool> served;
  for (const Group& group : groups) served.push_back(!group.kind->needs_upstream);
  for (bool more = true; std::exchange(more, false);)
    for (std::size_t from = 0; from < groups.size(); ++from)
      for (std::size_t to = 0; to < groups.size() && !served[from]; ++to)
        if (served[to] && is_connected_to(groups[from], groups[to])) served[from] = more = true;
  const auto first =
      static_cast<std::size_t>(std::find(served.begin(), served.end(), false) - served.begin());
  return first == groups.size() ? nullptr : &groups[first];
}

std::string missing_upstream_error(const System& system, const std::vector<const Kind*>& kinds) {
  for (const Group& group : system.groups)
    if (group.kind->needs_upstream && group.to.empty())
      return describe_group(group) +
             " is connected to nothing. Set its `to` to a group of one of these kinds: " +
             list_matching_kinds(kinds, [&](const Kind& kind) {
               return first_unhandled_request(kind, group.kind->requests) == nullptr;
             });
  const Group* const lost = find_unserved_group(system);
  if (lost == nullptr) return "";
  return "the requests of " + describe_group(*lost) +
         " go round in a cycle. They must reach one of these kinds: " +
         list_matching_kinds(kinds, [&](const Kind& kind) {
           return !kind.needs_upstream &&
                  first_unhandled_request(kind, lost->kind->requests) == nullptr;
         });
}

}  // namespace

std::string connection_error(const Group& from, const Group& to,
                             const std::vector<const Kind*>& kinds) {
  const bool later =
      !from.kind->later_requests.empty() && !from.to.empty() && from.to.front() != to.name;
  const Requests& requests = later ? from.kind->later_requests : from.kind->requests;
  if (requests.empty())
    return describe_group(from) + " sends no requests: it cannot be connected to another group";
  const auto* missing = first_unhandled_request(*to.kind, requests);
  if (missing == nullptr) return "";
  return describe_group(from) + " cannot be connected to " + describe_group(to) +
         ", which does not handle its " + missing->name +
         "; these do: " + list_matching_kinds(kinds, [&](const Kind& kind) {
           return first_unhandled_request(kind, requests) == nullptr;
         });
}

std::string connection_error(const System& system, const std::vector<const Kind*>& kinds) {
  for (const Group& from : system.groups)
    for (const Group& to : system.groups)
      if (is_connected_to(from, to))
        if (auto why = connection_error(from, to, kinds); !why.empty()) return why;
  for (const Group& group : system.groups)
    for (const auto& awaited : group.kind->awaits) {
      const auto is_target = [&](const Group& other) {
        return is_connected_to(other, group) && sends_message(*other.kind, awaited);
      };
      if (std::any_of(system.groups.begin(), system.groups.end(), is_target)) continue;
      return describe_group(group) + " needs a " + awaited.name +
             ", but no group sends it one: connect a group of one of these kinds to it: " +
             list_matching_kinds(kinds,
                                 [&](const Kind& kind) { return sends_message(kind, awaited); });
    }
  return missing_upstream_error(system, kinds);
}

}  // namespace world
