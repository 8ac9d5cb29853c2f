#include "app/window/panels/space_time/space_time.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/events/event_menu.h"
#include "app/window/panels/space_time/paint.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/plot/wheel.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kHead = 30, kLabels = 24, kTimes = 22, kReach = 8, kInsidesSlice = 5;
// How often an event's possible effects are recomputed while the run grows.
constexpr double kCauseSeconds = 0.5;
// Individual events are shown up to this density.
constexpr float kEventsForPixel = 15;

}  // namespace

SpaceTimePanel::PanelLayout SpaceTimePanel::compute_layout() const {
  PanelLayout at;
  at.least = region_min();
  at.greatest = region_max();
  float widest = px(40);
  for (const Lane& lane : lanes_.all) widest = std::max(widest, text_size(lane.name).x);
  at.names = at.least.x + px(20) + std::min(widest, px(130)) + px(18);
  at.label_y = at.least.y + px(kHead) + px(6);
  at.top = at.least.y + px(kHead + kLabels);
  at.bottom = at.greatest.y - px(kTimes);
  return at;
}

void SpaceTimePanel::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  const auto& nodes = view.run.header().nodes;
  if (nodes.empty() || view.line.rows() == 0)
    return empty("Nothing has happened yet. Press Play to see each message as an arrow.");
  filter_.update(view, selection.filter);
  faults_.catch_up(view.line);
  // Their names determine the width.
  if (lanes_.of_node.size() != nodes.size()) lanes_ = make_lanes(nodes, folded_, 0, 1, 1, 1);
  const PanelLayout at = compute_layout();
  // Leave room for operations below the last lane.
  const float room = at.bottom - at.top - px(12);
  lanes_ = make_lanes(nodes, folded_, at.top - scroll_, room, px(17), px(72));
  scroll_ = std::clamp(scroll_, 0.0f, std::max(0.0f, lanes_.height - room));
  follow_subject(view, selection);
  const float left = at.names, right = at.greatest.x - px(20);
  time_ = {choose_time_range(view, selection, right - left), left, right};
  handle_mouse(view, selection, actions, at);
  build_shapes(view, selection, at);

  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect({at.least.x, at.label_y - px(6)}, at.greatest, true);
  const bool show_all = !only_ && shapes_.detail < 1;
  const auto* const traffic =
      show_all ? &traffic_.slices(view.line, time_.shown, time_.duration_of(px(40))) : nullptr;
  const auto& insides =
      insides_.slices(view.line, time_.shown, time_.duration_of(px(kInsidesSlice)));
  paint_space_time(
      list, {view, selection, lanes_, shapes_, faults_, folded_, time_, at.top, at.bottom,
             at.label_y, hovered_, traffic, &insides, close_moment_ ? &*close_moment_ : nullptr});
  list.PopClipRect();
  draw_lane_names(view, selection, at);
  draw_header(view, selection, at);
  draw_tooltip(view, at, insides);
  draw_menu(view, selection, actions);
}

void SpaceTimePanel::highlight_causes(const RunView& view, const Selection& selection) {
  if (selection.row == timeline::kNone || selection.row >= view.line.rows()) {
    cone_.row = timeline::kNone;
    return;
  }
  const bool other = cone_.row != selection.row || cone_line_ != view.line.unique_id();
  // The set of effects grows with the run.
  const bool grown = cone_rows_ != view.line.rows() && ui().clock - cone_found_ > kCauseSeconds;
  if (!other && !grown) return;
  cone_ = view.line.causal_cone(selection.row);
  cone_line_ = view.line.unique_id();
  cone_rows_ = view.line.rows();
  cone_found_ = ui().clock;
}

void SpaceTimePanel::build_shapes(const RunView& view, const Selection& selection,
                                  const PanelLayout&) {
  highlight_causes(view, selection);
  std::set<record::NameId> hidden = hidden_;
  for (record::NameId id = 1; !messages.types.empty() && id < view.run.names(); ++id)
    if (!messages.shows(view.run.name(id))) hidden.insert(id);
  SpaceTimeQuery ask{view.line, lanes_, time_, nullptr, &hidden, {}};
  ask.scale = ui().scale;
  // In a narrow view, the same number of arrows would form a solid block.
  ask.most =
      static_cast<std::size_t>(std::clamp((time_.right - time_.left) / ui().scale * kEventsForPixel,
                                          3000.0f, static_cast<float>(ask.most)));
  if (cone_.row != timeline::kNone) ask.cone = &cone_;
  if (only_) ask.only = &only_->rows();
  if (filter_.is_active())
    ask.shows = [this](std::size_t row, const record::Event& event, core::BytesView body) {
      return filter_.matches(row, event, body);
    };
  layout_space_time(ask, shapes_);
}

void SpaceTimePanel::draw_header(const RunView& view, Selection& selection, const PanelLayout& at) {
  const float width = std::min(px(300), (at.greatest.x - at.least.x) * 0.45f);
  ImGui::SetCursorScreenPos({at.greatest.x - px(20) - width, at.least.y + px(3)});
  filter_.draw(selection, width);
  const float y = at.least.y + px(8);
  const float right = at.greatest.x - width - px(36);
  float left = draw_range_chips(view, selection, at.least.x + px(20), at.least.y + px(3), right);
  // Offer a way back if the user zoomed in and the current time has left the view.
  if (close_text_.empty() && (view.at < selection.from || view.at > selection.to)) {
    ImGui::SetCursorScreenPos({left, at.least.y + px(3)});
    if (button("Recenter", {},
               "The current time, " + strings::format_time(view.at) +
                   ", is out of view. Scrolls to it and follows it."))
      selection.follow = true;
    left = ImGui::GetItemRectMax().x + px(14);
  }
  if (shapes_.detail <= 0) {
    const std::string text = strings::format_count(static_cast<double>(shapes_.events)) +
                             " events. The boxes count messages; red: failed. Ctrl+wheel zooms in.";
    if (text_size(text, ui().fonts.small).x < right - left)
      draw_text(*ImGui::GetWindowDrawList(), {left, y}, text, theme().muted, ui().fonts.small);
    return;
  }
  draw_legend(view, left, right, y);
}

// The visible message types; a click hides or shows one.
void SpaceTimePanel::draw_legend(const RunView& view, float left, float right, float y) {
  std::set<record::NameId> types(hidden_);
  for (const Arrow& arrow : shapes_.arrows) types.insert(arrow.type);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const font = ui().fonts.small;
  float x = left;
  for (const auto type : types) {
    const std::string name = view.run.name(type);
    const float width = px(28) + text_size(name, font).x;
    if (x + width > right) break;
    const bool hidden = hidden_.count(type) > 0;
    ImGui::SetCursorScreenPos({x, y - px(3)});
    const std::string id = "##kind" + std::to_string(type);
    if (invisible_button(id.c_str(), {width, font->FontSize + px(6)})) {
      if (hidden) hidden_.erase(type);
      else hidden_.insert(type);
    }
    const bool hovered = ImGui::IsItemHovered();
    tooltip(hidden ? "Show these again" : "Click to hide these");
    const charts::ArrowStyle style = charts::arrow_style(theme(), name);
    const float middle = y + font->FontSize / 2;
    DrawListPainter(list).line({x, middle}, {x + px(22), middle},
                               hidden ? theme().faint : style.color, px(2), style.dash);
    draw_text(list, {x + px(28), y}, name,
              hidden    ? theme().faint
              : hovered ? theme().text
                        : theme().muted,
              font);
    if (hidden) list.AddLine({x + px(26), middle}, {x + width, middle}, theme().faint, px(1));
    add_test_probe("kind:" + name, {x, y}, {x + width, y + font->FontSize});
    x += width + px(16);
  }
}

void SpaceTimePanel::toggle_lane_collapsed(core::NodeId node) {
  if (folded_.nodes.erase(node) == 0) folded_.nodes.insert(node);
}

// The triangle at the right of a lane's header that collapses or expands the lane. Returns true if
// it is hovered.
bool SpaceTimePanel::collapse_button(const Lane& lane, const PanelLayout& at, float half,
                                     bool lane_hovered) {
  const float wide = px(16), right = at.names - px(2);
  ImGui::SetCursorScreenPos({right - wide, lane.y - half});
  const std::string id = "##fold" + std::to_string(lane.nodes.front());
  if (invisible_button(id.c_str(), {wide, half * 2})) toggle_lane_collapsed(lane.nodes.front());
  const bool hovered = ImGui::IsItemHovered();
  tooltip(lane.thin ? "Expand the lane of " + lane.name
                    : "Collapse the lane of " + lane.name + " to show only its messages");
  add_test_probe("fold lane:" + lane.name, {right - wide, lane.y - half}, {right, lane.y + half});
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Color ink =
      hovered ? theme().text : faded(theme().faint, lane_hovered || lane.thin ? 1.0f : 0.55f);
  const ImVec2 c{right - wide / 2, lane.y};
  const float h = px(3.5f);
  if (lane.thin)
    list.AddTriangleFilled({c.x - h * 0.6f, c.y - h}, {c.x + h * 0.8f, c.y},
                           {c.x - h * 0.6f, c.y + h}, ink);
  else
    list.AddTriangleFilled({c.x - h, c.y - h * 0.6f}, {c.x + h, c.y - h * 0.6f},
                           {c.x, c.y + h * 0.8f}, ink);
  return hovered;
}

void SpaceTimePanel::draw_lane_names(const RunView& view, Selection& selection,
                                     const PanelLayout& at) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect({at.least.x, at.top}, {at.names, at.bottom}, true);
  for (const Lane& lane : lanes_.all) {
    const float half = std::min(lane.height / 2, px(12));
    if (lane.y + half < at.top || lane.y - half > at.bottom) continue;
    const core::NodeId node = lane.nodes.front();
    ImGui::SetCursorScreenPos({at.least.x, lane.y - half});
    const std::string id = "##lane" + std::to_string(node);
    if (invisible_button(id.c_str(), {at.names - at.least.x - px(18), half * 2})) {
      if (lane.folded) folded_.groups.erase(lane.group);
      else {
        selection.node = selection.node == node ? core::kNobody : node;
        selection.row = timeline::kNone;
      }
    }
    const bool hovered = ImGui::IsItemHovered(), chosen = !lane.folded && selection.node == node;
    if (ImGui::IsItemClicked(1)) {
      menu_node_ = node;
      menu_row_ = kNoRow;
      menu_at_ = view.at;
      ImGui::OpenPopup("space-time menu");
    }
    const std::string kind = view.run.node(node)->kind;
    tooltip(lane.folded ? "Click to see each node of " + lane.group
                        : kind + ", in group " + lane.group +
                              ". Click to inspect, right-click to collapse the group.");
    const bool on_button = !lane.folded && collapse_button(lane, at, half, hovered);
    if ((hovered || on_button) && !lane.folded) selection.hovered_node = node;
    ImFont* const font = lane.height < px(20) ? ui().fonts.small : ui().fonts.body;
    const std::string name = ellipsize_to_width(lane.name, at.names - at.least.x - px(36), font);
    draw_text(list, {at.least.x + px(20), lane.y - font->FontSize / 2 - 1}, name,
              chosen      ? theme().accent
              : hovered   ? theme().text
              : lane.thin ? theme().faint
                          : theme().muted,
              font);
    if (chosen)
      list.AddRectFilled({at.least.x + px(10), lane.y - px(6)},
                         {at.least.x + px(12.5f), lane.y + px(6)}, theme().accent, px(1));
    add_test_probe("lane:" + lane.name, {at.least.x + px(20), lane.y - half},
                   {at.names - px(18), lane.y + half});
  }
  list.PopClipRect();
}

void SpaceTimePanel::handle_wheel(const RunView& view, Selection& selection,
                                  const PanelLayout& at) {
  const ImGuiIO& io = ImGui::GetIO();
  if (io.MouseWheel == 0 && io.MouseWheelH == 0) return;
  const float room = at.bottom - at.top;
  Selection moved;
  moved.from = time_.shown.from;
  moved.to = time_.shown.to;
  moved.follow = false;
  scroll_ += handle_time_wheel(view, moved, time_.time_at(io.MousePos.x), lanes_.height > room);
  scroll_ = std::clamp(scroll_, 0.0f, std::max(0.0f, lanes_.height - room));
  if (const TimeRange next{moved.from, moved.to}; next != time_.shown)
    set_time_range(selection, next);
}

// The user chose the visible range, here and for all panels.
void SpaceTimePanel::set_time_range(Selection& selection, const TimeRange& next) {
  selection.from = next.from;
  selection.to = next.to;
  selection.follow = false;
  time_.shown = next;
  zoom_ = ZoomMode::automatic;
  close_text_.clear();
}

void SpaceTimePanel::on_drag(const RunView& view, Selection& selection, ActionQueue& actions) {
  const ImGuiIO& io = ImGui::GetIO();
  moved_ = moved_ || ImGui::IsMouseDragging(0, px(3)) || ImGui::IsMouseDragging(2, px(3));
  if (!moved_) return;
  if (hold_ == DragMode::range) {
    const core::Time now =
        std::clamp(time_.time_at(io.MousePos.x), core::kStart, std::max(core::kStart, view.end));
    const core::Time was = std::clamp(drag_start_, core::kStart, std::max(core::kStart, view.end));
    selection.range = std::minmax(was, now);
  } else if (hold_ == DragMode::moment) {
    const core::Time to =
        std::clamp(time_.time_at(io.MousePos.x), core::kStart, std::max(core::kStart, view.end));
    if (to != view.at) actions.enqueue(Seek{to});
  } else if (hold_ == DragMode::pan) {
    // Keep the pressed point under the mouse.
    set_time_range(selection,
                   panned(time_.shown, drag_start_ - time_.time_at(io.MousePos.x), view.end));
    scroll_ -= io.MouseDelta.y;
  }
}

void SpaceTimePanel::on_click(const RunView& view, Selection& selection, ActionQueue& actions) {
  if (hovered_ != kNoRow) {
    selection.row = hovered_;
    return;
  }
  selection.row = timeline::kNone;
  actions.enqueue(Seek{std::clamp(time_.time_at(ImGui::GetIO().MousePos.x), core::kStart,
                                  std::max(core::kStart, view.end))});
}

void SpaceTimePanel::handle_mouse(const RunView& view, Selection& selection, ActionQueue& actions,
                                  const PanelLayout& at) {
  ImGui::SetCursorScreenPos({at.names - px(4), at.label_y - px(6)});
  invisible_button("ground", {at.greatest.x - at.names, at.greatest.y - at.label_y},
                   ImGuiButtonFlags_MouseButtonLeft | ImGuiButtonFlags_MouseButtonMiddle |
                       ImGuiButtonFlags_MouseButtonRight);
  add_test_probe("ground", {at.names, at.top}, {at.greatest.x - px(20), at.bottom});
  const ImGuiIO& io = ImGui::GetIO();
  const bool over = ImGui::IsItemHovered(), active = ImGui::IsItemActive();
  if (over) handle_wheel(view, selection, at);
  if (ImGui::IsItemActivated()) {
    // The current time's line and its label.
    const bool on_moment =
        std::abs(io.MousePos.x - time_.x(view.at)) <= px(io.MousePos.y < at.top ? 38 : 4);
    hold_ = io.KeyCtrl && io.MouseDown[0]  ? DragMode::range
            : on_moment && io.MouseDown[0] ? DragMode::moment
                                           : DragMode::pan;
    moved_ = false;
    drag_start_ = time_.time_at(io.MousePos.x);
  }
  if (active && !io.MouseDown[1]) on_drag(view, selection, actions);
  hovered_ = over && hold_ == DragMode::nothing
                 ? hit_test(shapes_, io.MousePos.x, io.MousePos.y, px(kReach))
                 : hovered_;
  if (!over) hovered_ = kNoRow;
  if (ImGui::IsItemDeactivated()) {
    const bool was_range = hold_ == DragMode::range;
    hold_ = DragMode::nothing;
    if (!moved_ && over && io.MouseReleased[0] && !was_range) on_click(view, selection, actions);
    if (!moved_ && over && io.MouseReleased[1]) {
      menu_row_ = hit_test(shapes_, io.MousePos.x, io.MousePos.y, px(kReach));
      menu_at_ = time_.time_at(io.MousePos.x);
      menu_node_ = core::kNobody;
      for (const Lane& lane : lanes_.all)
        if (std::abs(io.MousePos.y - lane.y) < lane.height / 2) menu_node_ = lane.nodes.front();
      ImGui::OpenPopup("space-time menu");
    }
  }
  if (over && ImGui::IsMouseDoubleClicked(0) && hovered_ == kNoRow) {
    set_time_range(selection, full_range(view.end));
  }
  if (ImGui::IsWindowFocused(ImGuiFocusedFlags_RootAndChildWindows) && !io.WantTextInput &&
      key_pressed(kEscape)) {
    selection.row = timeline::kNone;
    selection.range.reset();
  }
  // Publish the hovered row, without overwriting one set by another panel.
  if (hovered_ != kNoRow) {
    selection.hovered_row = hovered_;
    hovers_ = true;
  } else if (hovers_) {
    selection.hovered_row = timeline::kNone;
    hovers_ = false;
  }
}

}  // namespace window
