#include "app/window/panels/insides/search_field.h"

#include <algorithm>

#include "app/window/widgets/widgets.h"

namespace window {

void SearchField::draw(const RunView& view, const record::NodeInfo& node, ActionQueue& actions) {
  const world::Kind* const kind = kind_of_node(view, node);
  if (kind == nullptr) return;
  const auto setting =
      std::ranges::find(kind->settings, kind->descriptor.search_setting, &core::SettingInfo::name);
  if (setting == kind->settings.end()) return;
  const std::string query = group_value(*setting, settings_.settings_at(view), {node.id}).value;
  if (node_ != node.id || query_ != query) {
    node_ = node.id;
    typed_ = query_ = query;
    error_.clear();
  }
  text_field("search logs", typed_, "Search the logs", 0, !error_.empty());
  if (ImGui::IsItemDeactivatedAfterEdit()) {
    error_ = kind->check_setting(setting->name, typed_);
    if (error_.empty()) error_ = kind->conflict({{setting->name, typed_}}, kind->descriptor.nodes);
    if (error_.empty() && typed_ != query_)
      actions.issue_command(
          world::command_text(world::SetCommand{{node.group}, setting->name, typed_}));
  }
  std::string note = error_.empty() ? std::string(setting->help) : error_;
  std::erase(note, '`');
  paragraph(note, error_.empty() ? theme().muted : theme().bad, ui().fonts.small);
  gap(6);
}

}  // namespace window
