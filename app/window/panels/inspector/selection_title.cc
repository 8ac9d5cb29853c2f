#include "app/window/panels/inspector/selection_title.h"

#include <algorithm>

#include "app/window/panels/settings/values.h"
#include "labs/text/format.h"

namespace window {

SelectionTitle title_of_selection(const RunView& view, const Selection& selection) {
  if (const record::NodeInfo* const node = view.run.node(selection.node)) {
    const world::Kind* const kind = kind_of_node(view, *node);
    const auto count = static_cast<std::size_t>(
        std::ranges::count(view.run.header().nodes, node->group, &record::NodeInfo::group));
    return {node->group, (kind != nullptr ? std::string(kind->descriptor.title) : node->kind) +
                             " \u00b7 " + strings::format_count(count, "node")};
  }
  const record::NodeInfo *from = view.run.node(selection.link_from),
                         *to = view.run.node(selection.link_to);
  if (from == nullptr || to == nullptr)
    return {selection.row < view.line.rows() ? "Event" : "Details", ""};
  if (from->group == to->group) return {from->group, "A link between two of its nodes"};
  return {from->group + " \u2013 " + to->group, "Connection"};
}

}  // namespace window
