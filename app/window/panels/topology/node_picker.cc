#include "app/window/panels/topology/node_picker.h"

#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr std::size_t kMaxPickedSingly = 40;

void pick_button(const std::string& label, const Ids& ids, Ids& chosen) {
  const bool is_chosen = std::ranges::includes(chosen, ids);
  if (button(label, {.selected = is_chosen})) {
    for (const core::NodeId id : ids) std::erase(chosen, id);
    if (!is_chosen) chosen.insert(chosen.end(), ids.begin(), ids.end());
    std::ranges::sort(chosen);
  }
  add_test_probe("pick:" + label, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
}

}  // namespace

void node_picker(const Nodes& nodes, const ClusterLayout& places, Ids& chosen) {
  for (const GroupLayout& group : places.groups) {
    pick_button(group.name, group.nodes, chosen);
    if (group.nodes.size() == 1 || group.nodes.size() > kMaxPickedSingly) continue;
    for (const core::NodeId id : group.nodes) {
      const std::string& name = nodes[id - 1].name;
      ImGui::SameLine(0, px(4));
      if (ImGui::GetContentRegionAvail().x < text_size(name).x + px(28)) ImGui::NewLine();
      pick_button(name, {id}, chosen);
    }
  }
  gap(8);
}

}  // namespace window
