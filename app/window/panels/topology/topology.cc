#include "app/window/panels/topology/topology.h"

#include <cmath>

#include "app/window/panels/topology/guide_overlay.h"
#include "app/window/panels/topology/regions/region_layout.h"
#include "app/window/panels/topology/regions/region_state.h"
#include "app/window/panels/topology/status_line.h"
#include "app/window/panels/topology/text/stage_tooltips.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {

static void hide_insides(DrawnNode& node) {
  node.sides = false;
  node.squares.clear();
  node.keys.clear();
  node.badges.clear();
  node.strips.clear();
  node.clock.reset();
}

void Topology::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  const auto& nodes = view.run.header().nodes;
  if (nodes.empty()) return empty("This run has no nodes.");
  if (view.moment.nodes.size() != nodes.size()) return empty("Reading the run\u2026");
  names_.catch_up(view.run, view.moment.rows);
  update_positions(view);
  update_viewport(view);
  lens_.barriers = cuts_.update(view, places_, lens_);
  build_drawing(view, selection, places_, names_, lens_, drawing_);
  add_encryption(view, settings_, places_, lens_, drawing_);
  if (veiled) hide_numbers(drawing_);
  if (!shows_insides || places_.has_frames()) std::ranges::for_each(drawing_.nodes, hide_insides);
  layout_ = lay_out(drawing_, lens_.window, cuts_.place_labels(drawing_));
  const bool hovered = update_hover();
  drop_into_frame(view, actions);
  const bool takes_faults = !view.is_open_incident();
  if (takes_faults &&
      cuts_.handle_mouse(hovered && gesture_.what == Gesture::Kind::none, under_, menu_, actions)) {
    gesture_ = {};
    under_ = {};
  } else handle_mouse(hovered, selection);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect(to_imvec(lens_.window.least), to_imvec(lens_.window.greatest), true);
  paint_stage(list, view);
  list.PopClipRect();
  if (!veiled) draw_insides_popup(view, selection, actions);
  publish_hover(view, selection);
  if (!takes_faults) menu_ = {};
  const auto asked = menu_.draw(view, places_, actions);
  if (!asked.inside.empty()) open_insides(asked.inside);
  if (asked.fit) request_fit();
  if (asked.collapse && under_.what == HitResult::Kind::node)
    toggle_group(drawing_.nodes[under_.index].group);
}

void Topology::paint_stage(ImDrawList& list, const RunView& view) {
  TextSpace space(list);
  for (const Box& pill : layout_.pills)
    TextSpace::take(to_imvec(pill.least), to_imvec(pill.greatest));
  paint_frames(list, frames_with_faults(places_, view.moment), lens_.camera,
               gesture_.what == Gesture::Kind::node ? place_under_mouse() : core::Location{});
  paint_cell_frames(list, places_.cell_frames, lens_.camera);
  cuts_.paint_curves(list);
  paint_topology(list, drawing_, layout_, names_, lens_.flow, view.playing ? ui().clock : 0,
                 under_);
  // In an incident, the diagnosis is the user's task.
  if (!veiled && !view.is_open_incident()) {
    auto problems = build_status_line(view, places_, names_, small_, drawing_, cuts_.all());
    diagnosis_.add_to(problems, view);
    paint_status_line(list, problems, lens_.window);
  }
  paint_guide_overlay(list, view, veiled, places_, drawing_, layout_);
  paint_round_trips(list, places_, drawing_, lens_.camera);
  if (!view.is_open_incident()) paint_hint();
  cuts_.paint_overlay(list, view.can_undo);
}

// Nodes keep their default positions until the user moves them.
void Topology::update_positions(const RunView& view) {
  if (view.run.header().nodes[0].location.region != core::Region::none)
    return update_positions_in_regions(view);
  if (!placed_) {
    const std::vector<world::Group>& groups = view.lab.system.groups;
    const bool has_cells =
        std::ranges::any_of(groups, [](const auto& group) { return group.cells > 1; });
    places_ = has_cells ? place_in_cells(view.run.header().nodes, groups)
                        : place_lab(view.run.header().nodes, view.lab, opened_);
    for (auto& site : places_.sites)
      if (const auto it = moved_.find({site.group, site.node}); it != moved_.end())
        site.at = it->second;
    placed_ = true;
  }
}

void Topology::update_positions_in_regions(const RunView& view) {
  constexpr Point kMargins{52, 130};
  std::vector<core::Location> locations;
  for (const timeline::NodeSnapshot& node : view.moment.nodes) locations.push_back(node.location);
  const Point room =
      (to_point(region_max()) - to_point(region_min())) * (1 / ui().scale) - kMargins;
  if (placed_ && (gesture_in_progress() || (locations == places_.locations && room == room_)))
    return;
  places_ = place_nodes(view.run.header().nodes, view.lab.system.groups, {});
  place_in_regions(places_, view.run.header().nodes, locations, room);
  room_ = room;
  placed_ = true;
}

void Topology::update_viewport(const RunView& view) {
  lens_.window = {to_point(region_min()), to_point(region_max())};
  lens_.scale = ui().scale;
  lens_.hidden = &hidden_;
  lens_.messages = &messages;
  lens_.picked = &picked_;
  lens_.insides = &small_;
  if (fitted_ && !gesture_in_progress())
    lens_.camera = fitted_camera(places_, lens_.window, lens_.scale, shows_insides);
  lens_.tip_for = under_.what == HitResult::Kind::node ? under_.index : timeline::kNone;
  // Crossfade between messages and flows. When paused, switch immediately, since no later frame
  // would finish the fade.
  const float goal = should_draw_flows(view, places_, lens_) ? 1 : 0;
  const float step = view.playing && !first_ ? ImGui::GetIO().DeltaTime / 0.25f : 1;
  lens_.flow =
      lens_.flow < goal ? std::min(goal, lens_.flow + step) : std::max(goal, lens_.flow - step);
  first_ = false;
}

void Topology::move_site(std::size_t site, Point to) {
  places_.sites[site].at = to;
  places_.detours.clear();
  moved_[{places_.sites[site].group, places_.sites[site].node}] = to;
}

void Topology::toggle_group(std::size_t group) {
  const GroupLayout& place = places_.groups[group];
  if (!place.can_collapse) return;
  if (place.collapsed) opened_.insert(place.name);
  else opened_.erase(place.name);
  placed_ = false;
  fitted_ = true;
}

void Topology::paint_hint() const {
  if ((ImGui::GetIO().ConfigFlags & ImGuiConfigFlags_NoMouse) != 0) return;
  if (gesture_.what != Gesture::Kind::none && gesture_.what != Gesture::Kind::press) return;
  if (lens_.window.height() < px(kHintFrom)) return;
  ImFont* const font = ui().fonts.small;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const std::string text =
      !places_.frames.empty()
          ? "drag a node into another zone \u00b7 right-click a region or a zone for faults"
      : drawing_.nodes.size() != places_.site_of.size()
          ? "double-click opens a group \u00b7 draw across links to cut \u00b7 right-click for "
            "faults"
          : "double-click: insides \u00b7 draw across links to cut \u00b7 right-click for faults";
  const Point at{lens_.window.greatest.x - px(18), lens_.window.greatest.y - px(28)};
  const float room = lens_.window.width() - px(36);
  constexpr std::size_t kCrowd = 25;  // Names and states then need that space too.
  if (drawing_.nodes.size() < kCrowd)
    TextSpace::caption(list, to_imvec(at), ellipsize_to_width(text, room, font), theme().faint,
                       font, 1);
  if (drawing_.in_flight == 0) return;
  const std::string count = strings::format_count(drawing_.in_flight, "message") + " in flight" +
                            (lens_.flow > 0.5f ? " \u00b7 shown as flow" : "");
  if (text_size(text, font).x + text_size(count, font).x + px(24) > room) return;
  TextSpace::caption(list, {lens_.window.least.x + px(20), at.y}, count, theme().faint, font);
}

// --- Tooltips.

std::string Topology::hover_tooltip(const RunView& view) const {
  using What = HitResult::Kind;
  const std::size_t i = under_.index;
  std::string text;
  switch (under_.what) {
    case What::ground:
      text = cuts_.tooltip_text();
      if (const core::Location place = place_under_mouse();
          text.empty() && ImGui::IsWindowHovered() && place.region != core::Region::none &&
          place.zone == core::Zone::any)
        text = round_trips_from(place.region, places_.frames);
      break;
    case What::node:
      for (const auto& line : drawing_.nodes[i].tip) text += (text.empty() ? "" : "\n") + line;
      break;
    case What::dot:
      return message_tooltip(view, drawing_.dots[i].row);
    case What::lost:
      return loss_tooltip(view, drawing_.crosses[i]);
    case What::link:
      return link_tooltip(view, drawing_.links[i]);
    case What::flow:
      return flow_tooltip(view, drawing_.flows[i]);
    case What::legend:
      if (i >= drawing_.legend.size()) return "A cross marks where messages were lost.";
      return std::string("Click to ") + (drawing_.legend[i].hidden ? "show " : "hide ") +
             drawing_.legend[i].name + " messages.";
  }
  return text;
}

void Topology::publish_hover(const RunView& view, Selection& selection) {
  const core::NodeId node =
      under_.what == HitResult::Kind::node ? drawing_.nodes[under_.index].node : core::kNobody;
  std::size_t row = timeline::kNone;
  if (under_.what == HitResult::Kind::dot) row = drawing_.dots[under_.index].row;
  if (under_.what == HitResult::Kind::lost) row = drawing_.crosses[under_.index].row;
  // Other panels may have set the hover state, so clear only what this panel set.
  if (node != core::kNobody || selection.hovered_node == published_node_)
    selection.hovered_node = node;
  if (row != timeline::kNone || selection.hovered_row == published_row_)
    selection.hovered_row = row;
  published_node_ = node;
  published_row_ = row;
  if (gesture_in_progress() || menu_.is_open() || (veiled && under_.what == HitResult::Kind::flow))
    return;
  const std::string full_text = hover_tooltip(view);
  if (full_text.empty()) return;
  // A message may hold a whole log.
  const std::string text = truncate_for_tooltip(full_text);
  add_test_probe("tooltip:" + text, to_imvec(lens_.window.least), to_imvec(lens_.window.least));
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(10, 7));
  ImGui::BeginTooltip();
  ImGui::PushTextWrapPos(px(420));
  ImGui::TextUnformatted(text.data(), text.data() + text.size());
  ImGui::PopTextWrapPos();
  ImGui::EndTooltip();
  ImGui::PopStyleVar();
}

}  // namespace window
