// Editing on the running stage. The stage draws what runs and leaves room for the rest, which is drawn
// here with the ports, the selection and what has been removed.
#include "app/window/pages/canvas/diagram.h"
#include "app/window/panels/topology/topology.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

bool has_line(const world::System& system, const std::string& from, const std::string& to) {
  const world::Group* const caller = system.find(from);
  return caller != nullptr && std::ranges::count(caller->to, to) > 0;
}

Additions additions_to(const world::System& running, const Draft& draft) {
  Additions added;
  for (std::size_t i = 0; i < draft.spots.size(); ++i) {
    const world::Group& group = draft.system.groups[i];
    if (running.find(group.name) == nullptr) added.boxes.emplace_back(group.name, draft.spots[i]);
    for (const std::string& callee : group.to)
      if (!has_line(running, group.name, callee)) added.lines.emplace_back(group.name, callee);
  }
  return added;
}

// Null if the group does not run.
const NodeSite* site_of_group(const ClusterLayout& places, const std::string& name) {
  const auto group = std::ranges::find(places.groups, name, &GroupLayout::name);
  if (group == places.groups.end() || !places.is_system()) return nullptr;
  return &places.site_for(group->nodes.front());
}

// Its frame, or its pill in another's frame. Empty if the stage has no room for it.
Box box_of_group(const ClusterLayout& places, const std::string& name) {
  if (const auto added = places.added_boxes.find(name); added != places.added_boxes.end())
    return added->second;
  const NodeSite* const site = site_of_group(places, name);
  if (site == nullptr) return {};
  if (site->shape == SiteShape::pill) return {site->at - site->room, site->at + site->room};
  const GroupFrame& frame = places.group_frames[site->frame];
  return frame.name == name ? frame.box : Box{};
}

const FrameLine* running_line(const ClusterLayout& places, const std::string& from,
                              const std::string& to) {
  const NodeSite *const caller = site_of_group(places, from), *const callee =
                                                                  site_of_group(places, to);
  if (caller == nullptr || callee == nullptr) return nullptr;
  return places.line_between(caller->frame, callee->frame);
}

}  // namespace

void Diagram::draw_on(const RunningStage& running, Draft& draft,
                      const std::vector<Diagnostic>& troubles,
                      const std::vector<BoxSummary>& facts) {
  top_left_ = region_min();
  greatest_ = region_max();
  is_on_stage_ = true;
  map_ = {};
  drop_stale_state(draft);
  add_test_probe("sheet", top_left_, greatest_);
  const auto handle_mouse = [&](bool is_free) {
    follow_stage(running.stage, draft);
    return handle_stage_mouse(draft, is_free);
  };
  const auto paint = [&](ImDrawList& list) {
    follow_stage(running.stage, draft);
    paint_removals(list, running, draft);
    paint_connections(list, draft, troubles);
    paint_boxes(list, draft, troubles, facts);
  };
  const StageEditor editor{additions_to(running.run.lab.system, draft), is_dragging_line(),
                           handle_mouse, paint};
  running.stage.draw(running.run, running.selection, running.actions, &editor);
  // Escape, or a click on a box that does not run, is not the stage's.
  if (const record::NodeInfo* const node = running.run.run.node(running.selection.node);
      node != nullptr &&
      (chosen.box >= draft.spots.size() || draft.system.groups[chosen.box].name != node->group))
    running.selection.node = core::kNobody;
  draw_menu(draft);
  draw_connect_suggestions(draft);
}

void Diagram::follow_stage(const Topology& stage, const Draft& draft) {
  const ClusterLayout& places = stage.cluster_layout();
  const std::vector<world::Group>& groups = draft.system.groups;
  boxes_.clear();
  is_running_.clear();
  connections_.clear();
  for (std::size_t from = 0; from < groups.size(); ++from) {
    const std::string& name = groups[from].name;
    boxes_.push_back(stage.camera().on_screen(box_of_group(places, name)));
    is_running_.push_back(!places.added_boxes.contains(name));
    for (const std::size_t to : callees_of(draft.system, from)) {
      if (const auto added = places.added_lines.find({name, groups[to].name});
          added != places.added_lines.end())
        connections_.push_back({from, to, stage.camera().on_screen(added->second)});
      else if (const FrameLine* const line = running_line(places, name, groups[to].name))
        connections_.push_back({from, to, stage.camera().on_screen(line->route), true});
    }
  }
}

// A left click on what runs selects it here, and is the stage's too, which may open or move it.
bool Diagram::handle_stage_mouse(Draft& draft, bool is_free) {
  using Kind = HitTarget::Kind;
  const ImVec2 mouse = ImGui::GetMousePos();
  if (gesture_.button < 0) {
    under_ = is_free ? hit_test(draft, mouse) : HitTarget{};
    if (is_free && (ImGui::IsMouseClicked(0) || ImGui::IsMouseClicked(1))) on_press(draft, mouse);
  }
  const HitTarget on = gesture_.button < 0 ? under_ : gesture_.on;
  const bool is_on_port = on.what == Kind::in || on.what == Kind::out;
  const bool is_mine = is_on_port || (on.what == Kind::box && !is_running_[on.box]) ||
                       (on.what != Kind::ground && gesture_.button == 1);
  if (is_on_port) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  if (gesture_.button >= 0 && ImGui::IsMouseDown(gesture_.button)) on_drag(draft, mouse);
  else if (gesture_.button >= 0) on_release(draft, mouse);
  return is_mine;
}

// What the draft no longer has still runs, so it is only struck out.
void Diagram::paint_removals(ImDrawList& list, const RunningStage& running,
                             const Draft& draft) const {
  const ClusterLayout& places = running.stage.cluster_layout();
  const Camera& camera = running.stage.camera();
  const world::System& system = running.run.lab.system;
  const auto strike = [&](Point at, const std::string& what) {
    paint_cross(list, at, px(9), theme().warn, px(3));
    add_test_probe("removed:" + what, to_imvec(at), to_imvec(at));
  };
  for (const world::Group& group : system.groups) {
    if (!group.owner.empty()) continue;  // A draft leaves out the companions.
    if (const Box box = camera.on_screen(box_of_group(places, group.name));
        draft.system.find(group.name) == nullptr && box.width() > 0) {
      list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), faded(theme().sunken, 0.7f),
                         px(9));
      strike(box.center(), group.name);
    }
    for (const std::string& callee : group.to)
      if (const FrameLine* const line = running_line(places, group.name, callee);
          line != nullptr && !has_line(draft.system, group.name, callee))
        strike(camera.to_screen(line->route.at(0.5f)), group.name + ">" + callee);
  }
}

}  // namespace window
