// A large view of a node's insides over the stage, or a comparison of two nodes, at the current
// time.
#include <algorithm>

#include "app/window/panels/insides/insides.h"
#include "app/window/panels/subject/paint_board.h"
#include "app/window/panels/topology/text/node_label.h"
#include "app/window/panels/topology/topology.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/analysis/subject/subject.h"
#include "labs/text/format.h"

namespace window {

void Topology::open_insides(Ids nodes) {
  nodes.resize(std::min<std::size_t>(nodes.size(), 2));
  insides_nodes_ = std::move(nodes);
}

// Picks the side that hides the fewest of the shown nodes, and then the fewest other nodes.
Box Topology::insides_popup_bounds() const {
  const Box& window = lens_.window;
  const float width = std::min(px(insides_nodes_.size() > 1 ? 540 : 430), window.width() - px(24));
  const float top = window.least.y + px(55),
              tall = std::min(inside_tall_, window.greatest.y - top - px(12));
  const auto at = [&](float x) { return Box{{x, top}, {x + width, top + std::max(tall, px(60))}}; };
  const auto hides = [&](const Box& box) {
    std::size_t covered = 0;
    for (const auto& node : drawing_.nodes) {
      const Point half = node.box ? node.half : Point{node.radius, node.radius};
      if (!overlap(box, {node.at - half, node.at + half})) continue;
      covered += std::ranges::contains(insides_nodes_, node.node) ? 100 : 1;
    }
    return covered;
  };
  const Box left = at(window.least.x + px(12)), right = at(window.greatest.x - px(12) - width);
  return hides(left) < hides(right) ? left : right;
}

void Topology::draw_insides_popup(const RunView& view, Selection& selection, ActionQueue& actions) {
  std::erase_if(insides_nodes_, [&](core::NodeId id) { return view.run.node(id) == nullptr; });
  if (insides_nodes_.empty()) return;
  if (!gesture_in_progress() && !menu_.is_open() && key_pressed(kEscape))
    return insides_nodes_.clear();
  const Box box = insides_popup_bounds();
  const ImVec2 before = ImGui::GetCursorScreenPos();
  ImGui::SetCursorScreenPos(to_imvec(box.least));
  ImGui::PushStyleColor(ImGuiCol_ChildBg, theme().ground);
  ImGui::PushStyleColor(ImGuiCol_Border, theme().strong_line);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(16, 12));
  ImGui::PushStyleVar(ImGuiStyleVar_ChildRounding, px(10));
  ImGui::PushStyleVar(ImGuiStyleVar_ChildBorderSize, px(1.5f));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(8, 4));
  if (ImGui::BeginChild("inside", {box.width(), box.height()}, true,
                        ImGuiWindowFlags_AlwaysUseWindowPadding)) {
    draw_insides_header(view);
    if (!insides_nodes_.empty()) draw_insides_body(view, selection, actions);
    inside_tall_ = ImGui::GetCursorPosY() + ImGui::GetScrollY() + px(10);
  }
  ImGui::EndChild();
  ImGui::PopStyleVar(4);
  ImGui::PopStyleColor(2);
  ImGui::SetCursorScreenPos(before);
}

void Topology::draw_insides_header(const RunView& view) {
  const float left = ImGui::GetCursorPosX(), width = ImGui::GetContentRegionAvail().x,
              y = ImGui::GetCursorPosY();
  std::string names;
  for (const auto id : insides_nodes_)
    names += (names.empty() ? "" : " and ") + view.run.node(id)->name;
  text(names, theme().text, ui().fonts.title);
  add_test_probe("inside:" + names, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  ImGui::SameLine(0, px(10));
  ImGui::SetCursorPosY(y + px(7));
  const auto& first = view.moment.nodes[insides_nodes_[0] - 1].spell;
  const std::string role = first.up ? view.run.name(first.role) : "down";
  text((insides_nodes_.size() == 1 && !role.empty() ? role + ", " : "") + "at " +
           strings::format_time(view.at),
       theme().muted, ui().fonts.small);
  ImGui::SetCursorPos({left + width - px(24), y});
  if (icon_button(Icon::close, "Close the picture")) insides_nodes_.clear();
  ImGui::SetCursorPosY(y + px(34));
}

// Of the whole group of the first node that is open.
void Topology::draw_group_membership(const RunView& view) {
  const std::string& group = view.run.node(insides_nodes_[0])->group;
  const auto has_doubts = [&](const record::NodeInfo& info) {
    return info.group == group && !small_.picture(view, info).members.empty();
  };
  if (std::ranges::none_of(view.run.header().nodes, has_doubts)) return;
  const subject::Board board =
      subject::BoardReader({.word = "beliefs", .groups = {group}}, view.line).board_at(view.moment);
  const Point at = to_point(ImGui::GetCursorScreenPos());
  const Point size{ImGui::GetContentRegionAvail().x,
                   std::min(board_height(board.rows.size()), px(320))};
  paint_board(board, "What each node believes of the others", {at, at + size}, board.rows.size());
  ImGui::SetCursorScreenPos(to_imvec(at));
  ImGui::Dummy(to_imvec(size));
}

void Topology::draw_insides_body(const RunView& view, Selection& selection, ActionQueue& actions) {
  std::vector<NodeInsides> nodes;
  std::vector<NodeParts> parts;
  bool any = false;
  for (const auto id : insides_nodes_) {
    const auto& info = *view.run.node(id);
    const auto& moment = view.moment.nodes[id - 1];
    NodeInsides& node = nodes.emplace_back();
    node.name = info.name;
    node.leads = is_leader_role(info.kind, view.run.name(moment.spell.role));
    node.skew = moment.around.skew;
    if (!moment.spell.up) continue;
    node.picture = large_.picture(view, info);
    any = true;
    parts.push_back({info.name, &large_.parts(view, info)});
  }
  if (!any) return muted_text("This node is down. All state not on disk is lost.");
  search_.draw(view, *view.run.node(insides_nodes_[0]), actions);
  std::string key = draw_insides(view, nodes);
  key += draw_parts(view, parts, part_);
  if (!key.empty()) {
    selection.only = requests::Focus{requests::Focus::Kind::key, key, 0, 0};
    actions.enqueue(ShowPanel{"requests"});
  }
  draw_group_membership(view);
  if (nodes.size() == 2) return;
  // Anything without a picture is shown as text.
  const auto& info = *view.run.node(insides_nodes_[0]);
  gap(4);
  for (const auto& [name, value] : parse_state_fields(large_.text(view, info)))
    if (value.find_first_of("{[") == std::string::npos && value.size() < 40) {
      const float x = ImGui::GetCursorPosX();
      muted_text(name);
      ImGui::SameLine(x + px(130), 0);
      text(value, theme().text, ui().fonts.mono);
    }
}

}  // namespace window
