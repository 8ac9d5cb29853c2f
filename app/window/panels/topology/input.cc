// Mouse input for the topology panel: selecting, moving nodes, panning, zooming and opening the
// menu.
#include <cmath>

#include "app/window/panels/topology/topology.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/widgets.h"

namespace window {

// Finds what is under the mouse, and zooms. Returns true if the mouse is over the stage.
bool Topology::update_hover() {
  const ImGuiIO& io = ImGui::GetIO();
  const Point mouse = to_point(io.MousePos);
  ImGui::SetCursorScreenPos(to_imvec(lens_.window.least));
  invisible_button("ground", {lens_.window.width(), lens_.window.height()},
                   ImGuiButtonFlags_MouseButtonLeft | ImGuiButtonFlags_MouseButtonRight |
                       ImGuiButtonFlags_MouseButtonMiddle);
  const bool hovered = ImGui::IsItemHovered();
  if (!gesture_in_progress() && !menu_.is_open())
    under_ = hovered ? hit_test(drawing_, layout_, mouse) : HitResult{};
  if (!still_exists(under_)) under_ = {};
  if (hovered && !gesture_in_progress() && io.MouseWheel != 0) {
    const float zoom = lens_.camera.zoom * std::pow(1.2f, io.MouseWheel);
    lens_.camera.zoom_at(mouse, std::clamp(zoom, 0.03f * lens_.scale, 12 * lens_.scale));
    fitted_ = false;
  }
  return hovered;
}

// The picked tool comes first, then the chips, an editor, the cuts, and then all else.
void Topology::dispatch_mouse(bool hovered, const RunView& view, Selection& selection,
                              ActionQueue& actions, const StageEditor* editor) {
  if (editor != nullptr && editor->is_dragging) {
    editor->handle_mouse(false);
    under_ = {};
    return;
  }
  if (tools_.tool() != Tool::select) return apply_tool(hovered, view, actions);
  fault_tool_.clear();
  const bool is_free = hovered && gesture_.what == Gesture::Kind::none;
  if (view.is_open_incident()) return handle_mouse(hovered, selection);
  if (chips_.handle_mouse(is_free && !cuts_.is_dragging(), menu_, actions) ||
      (editor != nullptr && editor->handle_mouse(is_free && !cuts_.is_dragging())) ||
      cuts_.handle_mouse(is_free, under_, menu_, actions)) {
    gesture_ = {};
    under_ = {};
    return;
  }
  handle_mouse(hovered, selection);
}

void Topology::apply_tool(bool hovered, const RunView& view, ActionQueue& actions) {
  const Point mouse = to_point(ImGui::GetMousePos());
  gesture_ = {};
  under_ = {};
  if (ImGui::IsMouseReleased(1)) return tools_.put_down();
  // A stroke may start anywhere, also on a node.
  const bool was_drawing = cuts_.is_drawing();
  if (tools_.tool() == Tool::partition) cuts_.handle_mouse(hovered, {}, menu_, actions);
  if (was_drawing && !cuts_.is_drawing()) tools_.put_down();
  const bool is_over_stage = hovered || (tools_.is_carried() && lens_.window.contains(mouse));
  if (was_drawing || cuts_.is_drawing() || !is_over_stage) return fault_tool_.clear();
  ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  const FaultTarget target = fault_target(view.run.header().nodes, places_, drawing_,
                                          hit_test_shapes(drawing_, mouse), place_under_mouse());
  const FaultContext context{view, places_, faults_, cuts_.all(), settings_};
  if (fault_tool_.point_at(tools_.tool(), target, context, ImGui::IsMouseReleased(0), actions) &&
      !ImGui::GetIO().KeyShift)
    tools_.put_down();
}

void Topology::on_double_click() {
  if (under_.what == HitResult::Kind::ground) return request_fit();
  if (under_.what != HitResult::Kind::node) {
    const GroupFrame& frame = places_.group_frames[under_.index];
    return frame.is_container ? request_fit() : toggle_group(frame.owner().group);
  }
  const DrawnNode& node = drawing_.nodes[under_.index];
  if (node.node == core::kNobody) toggle_group(node.group);
  else open_insides({node.node});
}

std::optional<std::size_t> Topology::frame_of(HitResult hit) const {
  using What = HitResult::Kind;
  if (hit.what == What::header || hit.what == What::frame || hit.what == What::shard)
    return hit.index;
  if (hit.what == What::node && places_.is_system()) return places_.sites[hit.index].frame;
  return std::nullopt;
}

Ids Topology::carried_nodes() const {
  const std::optional<std::size_t> frame = frame_of(gesture_.on);
  if (gesture_.what != Gesture::Kind::node || places_.frames.empty() || !frame ||
      places_.group_frames[*frame].is_container)
    return {};
  if (gesture_.on.what == HitResult::Kind::node) return places_.sites[gesture_.on.index].nodes;
  return places_.group_frames[*frame].owner().nodes;
}

void Topology::handle_mouse(bool hovered, Selection& selection) {
  if (gesture_.what == Gesture::Kind::none) {
    if (!hovered) return;
    if (ImGui::IsMouseDoubleClicked(0) &&
        (under_.what == HitResult::Kind::ground || under_.what == HitResult::Kind::node ||
         frame_of(under_))) {
      // Its first click has selected something, whose details would take room from the stage.
      selection.node = core::kNobody;
      return on_double_click();
    }
    for (const int button : {0, 1, 2})
      if (ImGui::IsMouseClicked(button)) return on_press(button);
    return;
  }
  if (key_down(kEscape)) {  // Cancel the gesture.
    if (gesture_.what == Gesture::Kind::node) move_grabbed(gesture_.grabbed);
  } else if (ImGui::GetIO().MouseDown[gesture_.button]) {
    return on_drag();
  } else if (gesture_.what == Gesture::Kind::press) {
    if (gesture_.button == 0) on_click(selection);
    if (gesture_.button == 1) open_menu(selection);
  }
  gesture_ = {};
}

void Topology::on_press(int button) {
  gesture_ = {};
  gesture_.what = Gesture::Kind::press;
  gesture_.button = button;
  gesture_.pressed = to_point(ImGui::GetIO().MousePos);
  gesture_.on = under_;
  gesture_.add = ImGui::GetIO().KeyShift || ImGui::GetIO().KeyCtrl;
  if (const auto frame = frame_of(under_)) {
    const auto offset = frame_choices_.offsets.find(outer_frame(*frame).name);
    if (offset != frame_choices_.offsets.end()) gesture_.grabbed = offset->second;
  } else if (under_.what == HitResult::Kind::node) {
    gesture_.grabbed = places_.sites[under_.index].at;
  }
  const std::size_t i = under_.index;
  switch (under_.what) {
    case HitResult::Kind::link:
      gesture_.from = drawing_.links[i].from;
      gesture_.to = drawing_.links[i].to;
      break;
    case HitResult::Kind::flow:
      gesture_.from = drawing_.flows[i].from;
      gesture_.to = drawing_.flows[i].to;
      break;
    case HitResult::Kind::dot:
      gesture_.row = drawing_.dots[i].row;
      gesture_.from = drawing_.dots[i].from;
      gesture_.to = drawing_.dots[i].to;
      break;
    case HitResult::Kind::lost:
      gesture_.row = drawing_.crosses[i].row;
      gesture_.from = drawing_.crosses[i].from;
      gesture_.to = drawing_.crosses[i].to;
      break;
    case HitResult::Kind::connection:
      for (const core::NodeId from : places_.line_end(places_.lines[i].from))
        for (const core::NodeId to : places_.line_end(places_.lines[i].to))
          if (gesture_.from == core::kNobody && places_.linked(from, to)) {
            gesture_.from = from;
            gesture_.to = to;
          }
      break;
    default:
      break;
  }
}

bool Topology::still_exists(HitResult hit) const {
  using What = HitResult::Kind;
  const auto sizes = {
      std::pair{What::node, drawing_.nodes.size()}, {What::dot, drawing_.dots.size()},
      {What::lost, drawing_.crosses.size()},        {What::link, drawing_.links.size()},
      {What::flow, drawing_.flows.size()},          {What::legend, layout_.legend.size()}};
  if (hit.what == What::connection) return hit.index < drawing_.connections.size();
  if (hit.what != What::node && frame_of(hit) && hit.index >= drawing_.frames.size()) return false;
  if (hit.what == What::shard) return hit.shard < drawing_.frames[hit.index].shards.size();
  for (const auto& [kind, size] : sizes)
    if (kind == hit.what) return hit.index < size;
  return true;
}

void Topology::on_drag() {
  using What = Gesture::Kind;
  const ImGuiIO& io = ImGui::GetIO();
  const Point off = to_point(io.MousePos) - gesture_.pressed;
  if (gesture_.what == What::press && length(off) >= px(kClickSlack)) {
    if (gesture_.button != 0) gesture_.what = What::pan;
    else if (gesture_.on.what == HitResult::Kind::node ||
             gesture_.on.what == HitResult::Kind::header)
      gesture_.what = What::node;
  }
  if (gesture_.what == What::press) return;
  if (gesture_.what == What::pan) lens_.camera.at = lens_.camera.at + to_point(io.MouseDelta);
  else move_grabbed(gesture_.grabbed + off * (1 / lens_.camera.zoom));
  // Otherwise the view would jump on release. A node that is carried snaps into place instead.
  if (carried_nodes().empty()) fitted_ = false;
}

core::Location Topology::place_under_mouse() const {
  return place_at(places_.frames, lens_.camera.to_plane(to_point(ImGui::GetMousePos())));
}

void Topology::drop_into_frame(const RunView& view, ActionQueue& actions) {
  Ids nodes = carried_nodes();
  if (ImGui::IsMouseDown(0) || view.is_open_incident()) return;
  const core::Location to = place_under_mouse();
  std::erase_if(nodes, [&](core::NodeId id) { return to.contains(places_.locations[id - 1]); });
  if (nodes.empty() || to.region == core::Region::none) return;
  actions.issue_command("move " + format_node_list(view.run.header().nodes, nodes) + " to " +
                        core::location_text(to));
}

void Topology::on_click(Selection& selection) {
  using What = HitResult::Kind;
  const HitResult on = gesture_.on;
  clicked = on.what != What::ground && on.what != What::legend;
  switch (on.what) {
    case What::ground:
      selection.node = selection.link_from = selection.link_to = core::kNobody;
      picked_.clear();
      break;
    case What::node:
      click_node(on.index, gesture_.add, selection);
      break;
    case What::dot:
    case What::lost:
      selection.row = gesture_.row;
      break;
    case What::header:
    case What::frame:
    case What::shard:
      selection.node = core::kNobody;
      if (const GroupFrame& frame = places_.group_frames[on.index]; !frame.is_container)
        selection.node = frame.owner().nodes.front();
      selection.link_from = selection.link_to = core::kNobody;
      picked_.clear();
      break;
    case What::connection:
    case What::link:
    case What::flow:
      selection.link_from = gesture_.from;
      selection.link_to = gesture_.to;
      selection.node = core::kNobody;
      break;
    case What::legend:
      if (on.index < drawing_.legend.size()) {
        const auto& name = drawing_.legend[on.index].name;
        if (hidden_.erase(name) == 0) hidden_.insert(name);
      }
      break;
  }
}

// Selecting a second node compares it with the first.
void Topology::click_node(std::size_t site, bool add, Selection& selection) {
  const NodeSite& place = places_.sites[site];
  if (place.node == core::kNobody && !places_.is_system()) return;
  const core::NodeId node = place.nodes.front();
  selection.link_from = selection.link_to = core::kNobody;
  if (!add) {
    picked_.clear();
    selection.node = node;
    if (!insides_nodes_.empty()) open_insides({node});
    return;
  }
  if (selection.node != core::kNobody) picked_.insert(selection.node);
  else picked_.insert(insides_nodes_.begin(), insides_nodes_.end());
  if (picked_.count(node) != 0 && picked_.size() > 1) {
    picked_.erase(node);
    selection.node = *picked_.begin();
  } else {
    picked_.insert(node);
    selection.node = node;
  }
  if (picked_.size() == 2) open_insides({picked_.begin(), picked_.end()});
  else if (!insides_nodes_.empty()) open_insides({selection.node});
}

void Topology::open_menu(Selection& selection) {
  using What = HitResult::Kind;
  const HitResult on = gesture_.on;
  switch (on.what) {
    case What::node: {
      const NodeSite& site = places_.sites[on.index];
      if (site.node == core::kNobody) return menu_.open_for_nodes(site.nodes);
      if (picked_.count(site.node) != 0)
        return menu_.open_for_nodes({picked_.begin(), picked_.end()});
      picked_.clear();
      selection.node = site.node;
      selection.link_from = selection.link_to = core::kNobody;
      return menu_.open_for_nodes({site.node});
    }
    case What::header:
    case What::frame:
    case What::shard:
      if (const GroupFrame& frame = places_.group_frames[on.index]; !frame.is_container)
        return menu_.open_for_nodes(frame.owner().nodes);
      else if (frame.is_region()) return menu_.open_for_place(place_under_mouse());
      return menu_.open_for_nodes(places_.line_end(on.index));
    case What::connection:
      return menu_.open_for_link(places_.line_end(places_.lines[on.index].from),
                                 places_.line_end(places_.lines[on.index].to));
    case What::link:
    case What::flow:
    case What::dot:
    case What::lost:
      return menu_.open_for_link(places_.site_for(gesture_.from).nodes,
                                 places_.site_for(gesture_.to).nodes);
    case What::ground:
    case What::legend:
      return menu_.open_for_background();
  }
}

}  // namespace window
