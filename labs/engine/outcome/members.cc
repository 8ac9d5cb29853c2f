#include "labs/engine/outcome/members.h"

#include <algorithm>
#include <map>

#include "labs/engine/catalog/kinds.h"

namespace outcome {

Members::Members(const std::vector<record::NodeInfo>& infos) : nodes(1) {
  constexpr std::size_t kMaxNodes = 0xffff;
  // Unlike catalog::find_kind(), this list never starts a build for a name from a file.
  const std::vector<const world::Kind*>& kinds = catalog::kinds_and_forms();
  std::map<std::string_view, GroupId> group_ids;
  for (const record::NodeInfo& info : infos) {
    if (nodes.size() > kMaxNodes) break;
    const auto [group, is_new] = group_ids.emplace(info.group, static_cast<GroupId>(groups.size()));
    if (is_new) groups.push_back(info.group);
    Node& node = nodes.emplace_back(
        Node{.name = info.name, .group = group->second, .location = info.location});
    const auto kind = std::ranges::find(kinds, info.kind, &world::Kind::name);
    if (kind == kinds.end()) continue;
    node.kind = *kind;
    node.generates_load = node.kind->descriptor.generates_load();
    node.has_libraries = node.kind->calls_interfaces();
  }
  const bool has_generators = std::ranges::any_of(nodes, &Node::generates_load);
  for (Node& node : nodes) node.is_user = node.generates_load || !has_generators;
}

}  // namespace outcome
