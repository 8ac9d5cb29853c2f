#include "app/window/panels/topology/topology.h"

#include <cmath>

#include "app/window/panels/topology/guide_overlay.h"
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

void Topology::draw(const RunView& view, Selection& selection, ActionQueue& actions,
                    const StageEditor* editor) {
  const auto& nodes = view.run.header().nodes;
  if (nodes.empty()) return empty("This run has no nodes.");
  if (view.moment.nodes.size() != nodes.size()) return empty("Reading the run\u2026");
  names_.catch_up(view.run, view.moment.rows);
  const Box whole{to_point(region_min()), to_point(region_max())};
  lens_.window = {whole.least + Point{ToolBar::width(view, whole.greatest - whole.least), 0},
                  whole.greatest};
  tools_.draw({whole.least, {lens_.window.least.x, whole.greatest.y}}, actions);
  const auto edits = editor != nullptr ? std::optional(editor->additions) : std::nullopt;
  if (std::exchange(frame_choices_.edits, edits) != edits) {
    placed_ = false;
    fitted_ = true;
  }
  update_positions(view, selection);
  update_viewport(view);
  faults_ = active_faults(view, places_);
  lens_.barriers = cuts_.update(view, places_, lens_);
  build_drawing(view, selection, places_, names_, lens_, drawing_);
  add_encryption(view, settings_, places_, lens_, drawing_);
  if (veiled) hide_numbers(drawing_);
  if (!shows_insides) std::ranges::for_each(drawing_.nodes, hide_insides);
  layout_ = lay_out(drawing_, lens_.window, cuts_.place_labels(drawing_));
  uncolor_unexplained_messages(layout_, drawing_);
  const bool hovered = update_hover();
  drop_into_frame(view, actions);
  dispatch_mouse(hovered, view, selection, actions, editor);

  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect(to_imvec(lens_.window.least), to_imvec(lens_.window.greatest), true);
  paint_stage(list, view, editor);
  paint_carried_nodes(list, view);
  fault_tool_.paint_preview(list, places_, drawing_, lens_.window);
  list.PopClipRect();
  if (!veiled) draw_insides_popup(view, selection, actions);
  publish_hover(view, selection);
  if (view.is_open_incident()) menu_ = {};
  const auto asked = menu_.draw(view, places_, actions);
  if (!asked.inside.empty()) open_insides(asked.inside);
  if (asked.fit) request_fit();
  if (asked.collapse != core::kNobody) toggle_group(places_.site_for(asked.collapse).group);
}

void Topology::paint_stage(ImDrawList& list, const RunView& view, const StageEditor* editor) {
  TextSpace space(list);
  for (const Box& pill : layout_.pills)
    TextSpace::take(to_imvec(pill.least), to_imvec(pill.greatest));
  paint_frames_and_lines(list, drawing_, under_);
  cuts_.paint_curves(list);
  paint_topology(list, drawing_, layout_, names_, lens_.flow, view.playing ? ui().clock : 0,
                 under_);
  if (editor != nullptr) editor->paint(list);
  // In an incident, the diagnosis is the user's task.
  if (!veiled && !view.is_open_incident()) {
    auto problems = build_status_line(view, places_, names_, small_, drawing_, cuts_.all());
    Box room = layout_.status;
    if (places_.is_system()) room = paint_headline(list, view.line.recent_outcome(view.at), room);
    else add_headline(problems, view);
    paint_status_line(list, problems, room);
  }
  const float top = std::max(layout_.status.greatest.y, lens_.window.least.y + px(36));
  chips_.paint(list, view, places_, drawing_, faults_,
               {{lens_.window.least.x, top}, lens_.window.greatest - Point{0, px(24)}});
  paint_guide_overlay(list, view, veiled, places_, drawing_, layout_);
  if (!view.is_open_incident()) paint_hint();
  cuts_.paint_overlay(list, view.can_undo);
}

void Topology::paint_carried_nodes(ImDrawList& list, const RunView& view) const {
  const Ids carried = carried_nodes();
  if (carried.empty()) return;
  const core::Location to = place_under_mouse();
  for (const PlaceFrame& frame : places_.frames)
    if (const Box box = lens_.camera.on_screen(frame.box); frame.place == to)
      list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), faded(theme().accent, 0.18f),
                         px(6));
  const std::string where =
      to.region == core::Region::none ? "a region, or the letter of a zone" : location_title(to);
  paint_note(list, to_point(ImGui::GetMousePos()) + Point{px(16), px(18)},
             "Move " + format_node_list(view.run.header().nodes, carried) + " to " + where,
             theme().accent, lens_.window, ui().fonts.body);
}

// Nodes keep their default positions until the user moves them.
void Topology::update_positions(const RunView& view, const Selection& selection) {
  const Nodes& nodes = view.run.header().nodes;
  const bool has_frames = placed_                ? places_.is_system()
                          : frame_choices_.edits ? can_have_frames(nodes, view.lab.system)
                                                 : is_system(nodes, view.lab.system);
  if (has_frames) return update_frames(view, selection);
  if (std::exchange(placed_, true)) return;
  places_ = place_nodes(nodes, view.lab.system.groups, opened_);
  for (auto& site : places_.sites)
    if (const auto it = moved_.find({site.group, site.node}); it != moved_.end())
      site.at = it->second;
}

// The frames follow the room, unless the person has taken over the view. One with the selected node
// stays open, although its settings take room from the stage.
void Topology::update_frames(const RunView& view, const Selection& selection) {
  const Box free = room_for_frames(lens_.window, ui().scale);
  const Point room = (free.greatest - free.least) * (1 / ui().scale);
  std::vector<core::Location> locations;
  for (const timeline::NodeSnapshot& node : view.moment.nodes) locations.push_back(node.location);
  const bool has_moved = !places_.locations.empty() && locations != places_.locations;
  const bool is_current = (room == room_ || !fitted_) && !has_moved;
  if (placed_ && (is_current || gesture_in_progress())) return;
  if (fitted_ || places_.sites.empty()) room_ = room;
  FrameChoices choices = frame_choices_;
  if (selection.node - 1 < places_.site_of.size() && !places_.group_of(selection.node).collapsed)
    choices.is_open.try_emplace(places_.group_of(selection.node).name, true);
  const std::pair counts{places_.sites.size(), places_.group_frames.size()};
  places_ = place_system(view.run.header().nodes, view.lab, std::move(locations), choices, room_);
  // A gesture knows its target by an index.
  const bool is_renumbered = counts != std::pair{places_.sites.size(), places_.group_frames.size()};
  if (is_renumbered) gesture_ = {};
  if (is_renumbered || !gesture_in_progress()) under_ = {};
  placed_ = true;
}

void Topology::update_viewport(const RunView& view) {
  lens_.hovered_line = under_.what == HitResult::Kind::connection ? under_.index : timeline::kNone;
  lens_.scale = ui().scale;
  lens_.hidden = &hidden_;
  lens_.messages = &messages;
  lens_.picked = &picked_;
  lens_.insides = &small_;
  // In a challenge, they could give away the cause.
  lens_.settings =
      places_.is_system() && !view.status.attempt ? &settings_.settings_at(view) : nullptr;
  if (fitted_ && !gesture_in_progress())
    lens_.camera = fitted_camera(places_, lens_.window, lens_.scale, shows_insides);
  lens_.node_radius = radius_with_room_to_cut(places_, lens_.camera.zoom / lens_.scale);
  lens_.tip_for = under_.what == HitResult::Kind::node ? under_.index : timeline::kNone;
  // Crossfade between messages and flows. When paused, switch immediately, since no later frame
  // would finish the fade.
  const float goal = should_draw_flows(view, places_, lens_) ? 1 : 0;
  const float step = view.playing && !first_ ? ImGui::GetIO().DeltaTime / 0.25f : 1;
  lens_.flow =
      lens_.flow < goal ? std::min(goal, lens_.flow + step) : std::max(goal, lens_.flow - step);
  first_ = false;
}

void Topology::move_grabbed(Point to) {
  if (!carried_nodes().empty()) return;
  if (const auto frame = frame_of(gesture_.on)) {
    frame_choices_.offsets[outer_frame(*frame).name] = to;
    placed_ = false;
    return;
  }
  NodeSite& site = places_.sites[gesture_.on.index];
  site.at = to;
  moved_[{site.group, site.node}] = to;
}

void Topology::toggle_group(std::size_t group) {
  const GroupLayout& place = places_.groups[group];
  if (!place.can_collapse) return;
  if (place.collapsed) opened_.insert(place.name);
  else opened_.erase(place.name);
  frame_choices_.is_open[place.name] = place.collapsed;
  frame_choices_.offsets.clear();
  placed_ = false;
  fitted_ = true;
}

void Topology::paint_hint() const {
  if ((ImGui::GetIO().ConfigFlags & ImGuiConfigFlags_NoMouse) != 0) return;
  if (gesture_.what != Gesture::Kind::none && gesture_.what != Gesture::Kind::press) return;
  ImFont* const font = ui().fonts.small;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const bool has_tool = tools_.tool() != Tool::select;
  if (lens_.window.height() < px(kHintFrom) && !has_tool && !places_.is_system()) return;
  const std::string text(has_tool ? tools_.hint()
                         : !places_.frames.empty()
                             ? "Drag a node to another region, or onto the letter of a zone."
                         : places_.is_system() ? "Double-click a frame to open or close it."
                                               : "Double-click a node to look inside.");
  if (places_.is_system())
    return TextSpace::caption(list, {layout_.footer.greatest.x - px(8), layout_.footer.least.y},
                              ellipsize_to_width(text, layout_.footer.width(), font),
                              has_tool ? theme().accent : theme().faint, font, 1);
  const Point at{lens_.window.greatest.x - px(18), lens_.window.greatest.y - px(28)};
  const float room = lens_.window.width() - px(36);
  constexpr std::size_t kCrowd = 25;  // Names and states then need that space too.
  if (drawing_.nodes.size() < kCrowd)
    TextSpace::caption(list, to_imvec(at), ellipsize_to_width(text, room, font),
                       has_tool ? theme().accent : theme().faint, font, 1);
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
  std::string text = chips_.tooltip_text();
  if (!text.empty()) return text;
  switch (under_.what) {
    case What::connection:
      return veiled ? "" : connection_tooltip(drawing_, drawing_.connections[i]);
    case What::shard:
      return shard_tooltip(view, drawing_.frames[i].shards[under_.shard]);
    case What::header:
      if (!drawing_.frames[i].is_container)
        return drawing_.frames[i].subtitle +
               ". Click for its settings, or double-click to close it.";
      return container_tooltip(view, places_, places_.group_frames[i], place_under_mouse());
    case What::frame:
    case What::ground:
      return cuts_.tooltip_text();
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
  if (gesture_in_progress() || menu_.is_open() || tools_.tool() != Tool::select ||
      (veiled && under_.what == HitResult::Kind::flow))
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
