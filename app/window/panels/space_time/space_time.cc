#include "app/window/panels/space_time/space_time.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/events/menu.h"
#include "app/window/panels/space_time/paint.h"
#include "app/window/platform/input.h"
#include "app/window/widgets/decode.h"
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

SpaceTime::Places SpaceTime::places() const {
  Places at;
  at.least = region_least(), at.greatest = region_greatest();
  float widest = px(40);
  for (const Lane& lane : lanes_.all) widest = std::max(widest, text_size(lane.name).x);
  at.names = at.least.x + px(20) + std::min(widest, px(130)) + px(18);
  at.label_y = at.least.y + px(kHead) + px(6);
  at.top = at.least.y + px(kHead + kLabels);
  at.bottom = at.greatest.y - px(kTimes);
  return at;
}

void SpaceTime::draw(const View& view, Selection& selection, ActionQueue& actions) {
  const auto& nodes = view.run.header().nodes;
  if (nodes.empty() || view.line.rows() == 0)
    return empty("Nothing has happened yet. Press Play to see each message as an arrow.");
  filter_.update(view, selection.filter);
  faults_.read(view.line);
  if (lanes_.of_node.size() != nodes.size()) lanes_ = make_lanes(nodes, folded_, 0, 1, 1, 1);  // Their names determine the width.
  const Places at = places();
  // Leave room for operations below the last lane.
  const float room = at.bottom - at.top - px(12);
  lanes_ = make_lanes(nodes, folded_, at.top - scroll_, room, px(17), px(72));
  scroll_ = std::clamp(scroll_, 0.0f, std::max(0.0f, lanes_.height - room));
  follow_subject(view, selection);
  const float left = at.names, right = at.greatest.x - px(20);
  time_ = {choose_stretch(view, selection, right - left), left, right};
  hands(view, selection, actions, at);
  fold(view, selection, at);

  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect({at.least.x, at.label_y - px(6)}, at.greatest, true);
  const bool all = !only_ && shapes_.detail < 1;
  const auto* const traffic = all ? &traffic_.slices(view.line, time_.shown, time_.of(px(40))) : nullptr;
  const auto& insides = insides_.slices(view.line, time_.shown, time_.of(px(kInsidesSlice)));
  paint_space_time(list, {view, selection, lanes_, shapes_, faults_, folded_, time_, at.top, at.bottom, at.label_y, hovered_,
                          traffic, &insides, close_moment_ ? &*close_moment_ : nullptr});
  list.PopClipRect();
  draw_names(view, selection, at);
  draw_head(view, selection, at);
  tip(view, at, insides);
  draw_menu(view, selection, actions);
}

void SpaceTime::light_causes(const View& view, const Selection& selection) {
  if (selection.row == timeline::kNone || selection.row >= view.line.rows()) {
    cone_.row = timeline::kNone;
    return;
  }
  const bool other = cone_.row != selection.row || cone_line_ != view.line.identity();
  // The set of effects grows with the run.
  const bool grown = cone_rows_ != view.line.rows() && look().clock - cone_found_ > kCauseSeconds;
  if (!other && !grown) return;
  cone_ = view.line.cone(selection.row);
  cone_line_ = view.line.identity(), cone_rows_ = view.line.rows(), cone_found_ = look().clock;
}

void SpaceTime::fold(const View& view, const Selection& selection, const Places&) {
  light_causes(view, selection);
  SpaceTimeQuery ask{view.line, lanes_, time_, nullptr, &hidden_, {}};
  ask.scale = look().scale;
  // In a narrow view, the same number of arrows would form a solid block.
  ask.most = static_cast<std::size_t>(
      std::clamp((time_.right - time_.left) / look().scale * kEventsForPixel, 3000.0f, static_cast<float>(ask.most)));
  if (cone_.row != timeline::kNone) ask.cone = &cone_;
  if (only_) ask.only = &only_->rows();
  if (filter_.on())
    ask.shows = [this](std::size_t row, const record::Event& event, core::BytesView body) {
      return filter_.shows(row, event, body);
    };
  shape_space_time(ask, shapes_);
}

void SpaceTime::draw_head(const View& view, Selection& selection, const Places& at) {
  const float width = std::min(px(300), (at.greatest.x - at.least.x) * 0.45f);
  ImGui::SetCursorScreenPos({at.greatest.x - px(20) - width, at.least.y + px(3)});
  filter_.draw(selection, width);
  const float y = at.least.y + px(8);
  const float right = at.greatest.x - width - px(36);
  float left = draw_stretch(view, selection, at.least.x + px(20), at.least.y + px(3), right);
  // Offer a way back if the user zoomed in and the current time has left the view.
  if (close_text_.empty() && (view.at < selection.from || view.at > selection.to)) {
    ImGui::SetCursorScreenPos({left, at.least.y + px(3)});
    if (button("Recenter", {},
               "The current time, " + strings::format_time(view.at) + ", is out of view. Scrolls to it and follows it."))
      selection.follow = true;
    left = ImGui::GetItemRectMax().x + px(14);
  }
  if (shapes_.detail <= 0) {
    const std::string words = strings::format_count(static_cast<double>(shapes_.events)) +
                              " events. The boxes count messages; red: failed. Ctrl+wheel zooms in.";
    if (text_size(words, look().fonts.small).x < right - left)
      draw_text(*ImGui::GetWindowDrawList(), {left, y}, words, theme().muted, look().fonts.small);
    return;
  }
  draw_legend(view, left, right, y);
}

// The visible message types; a click hides or shows one.
void SpaceTime::draw_legend(const View& view, float left, float right, float y) {
  std::set<record::NameId> types(hidden_);
  for (const Arrow& arrow : shapes_.arrows) types.insert(arrow.type);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const font = look().fonts.small;
  float x = left;
  for (const auto type : types) {
    const std::string name = view.run.name(type);
    const float width = px(28) + text_size(name, font).x;
    if (x + width > right) break;
    const bool hidden = hidden_.count(type) > 0;
    ImGui::SetCursorScreenPos({x, y - px(3)});
    const std::string id = "##kind" + std::to_string(type);
    if (hit_area(id.c_str(), {width, font->FontSize + px(6)})) {
      if (hidden) hidden_.erase(type);
      else hidden_.insert(type);
    }
    const bool hovered = ImGui::IsItemHovered();
    tooltip(hidden ? "Show these again" : "Click to hide these");
    const charts::ArrowStyle style = charts::arrow_style(theme(), name);
    const float middle = y + font->FontSize / 2;
    DrawListPainter(list).line({x, middle}, {x + px(22), middle}, hidden ? theme().faint : style.colour, px(2), style.dash);
    draw_text(list, {x + px(28), y}, name, hidden ? theme().faint : hovered ? theme().text : theme().muted, font);
    if (hidden) list.AddLine({x + px(26), middle}, {x + width, middle}, theme().faint, px(1));
    probe("kind:" + name, {x, y}, {x + width, y + font->FontSize});
    x += width + px(16);
  }
}

void SpaceTime::toggle_lane(core::NodeId node) {
  if (folded_.nodes.erase(node) == 0) folded_.nodes.insert(node);
}

// The triangle at the right of a lane's header that collapses or expands the lane. Returns true if it is hovered.
bool SpaceTime::collapse_button(const Lane& lane, const Places& at, float half, bool lane_hovered) {
  const float wide = px(16), right = at.names - px(2);
  ImGui::SetCursorScreenPos({right - wide, lane.y - half});
  const std::string id = "##fold" + std::to_string(lane.nodes.front());
  if (hit_area(id.c_str(), {wide, half * 2})) toggle_lane(lane.nodes.front());
  const bool hovered = ImGui::IsItemHovered();
  tooltip(lane.thin ? "Expand the lane of " + lane.name : "Collapse the lane of " + lane.name + " to show only its messages");
  probe("fold lane:" + lane.name, {right - wide, lane.y - half}, {right, lane.y + half});
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Colour ink = hovered ? theme().text : faded(theme().faint, lane_hovered || lane.thin ? 1.0f : 0.55f);
  const ImVec2 c{right - wide / 2, lane.y};
  const float h = px(3.5f);
  if (lane.thin) list.AddTriangleFilled({c.x - h * 0.6f, c.y - h}, {c.x + h * 0.8f, c.y}, {c.x - h * 0.6f, c.y + h}, ink);
  else list.AddTriangleFilled({c.x - h, c.y - h * 0.6f}, {c.x + h, c.y - h * 0.6f}, {c.x, c.y + h * 0.8f}, ink);
  return hovered;
}

void SpaceTime::draw_names(const View& view, Selection& selection, const Places& at) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect({at.least.x, at.top}, {at.names, at.bottom}, true);
  for (const Lane& lane : lanes_.all) {
    const float half = std::min(lane.height / 2, px(12));
    if (lane.y + half < at.top || lane.y - half > at.bottom) continue;
    const core::NodeId node = lane.nodes.front();
    ImGui::SetCursorScreenPos({at.least.x, lane.y - half});
    const std::string id = "##lane" + std::to_string(node);
    if (hit_area(id.c_str(), {at.names - at.least.x - px(18), half * 2})) {
      if (lane.folded) folded_.groups.erase(lane.group);
      else selection.node = selection.node == node ? core::kNobody : node, selection.row = timeline::kNone;
    }
    const bool hovered = ImGui::IsItemHovered(), chosen = !lane.folded && selection.node == node;
    if (ImGui::IsItemClicked(1)) menu_node_ = node, menu_row_ = kNoRow, menu_at_ = view.at, ImGui::OpenPopup("space-time menu");
    const std::string kind = view.run.node(node)->kind;
    tooltip(lane.folded ? "Click to see each node of " + lane.group
                        : kind + ", in group " + lane.group + ". Click to inspect, right-click to collapse the group.");
    const bool on_button = !lane.folded && collapse_button(lane, at, half, hovered);
    if ((hovered || on_button) && !lane.folded) selection.hovered_node = node;
    ImFont* const font = lane.height < px(20) ? look().fonts.small : look().fonts.body;
    const std::string name = shortened(lane.name, at.names - at.least.x - px(36), font);
    draw_text(list, {at.least.x + px(20), lane.y - font->FontSize / 2 - 1}, name,
              chosen      ? theme().accent
              : hovered   ? theme().text
              : lane.thin ? theme().faint
                          : theme().muted,
              font);
    if (chosen)
      list.AddRectFilled({at.least.x + px(10), lane.y - px(6)}, {at.least.x + px(12.5f), lane.y + px(6)}, theme().accent, px(1));
    probe("lane:" + lane.name, {at.least.x + px(20), lane.y - half}, {at.names - px(18), lane.y + half});
  }
  list.PopClipRect();
}

void SpaceTime::wheel(const View& view, Selection& selection, const Places& at) {
  const ImGuiIO& io = ImGui::GetIO();
  if (io.MouseWheel == 0 && io.MouseWheelH == 0) return;
  const float room = at.bottom - at.top;
  Selection moved;
  moved.from = time_.shown.from, moved.to = time_.shown.to, moved.follow = false;
  scroll_ += use_time_wheel(view, moved, time_.at(io.MousePos.x), lanes_.height > room);
  scroll_ = std::clamp(scroll_, 0.0f, std::max(0.0f, lanes_.height - room));
  if (const Stretch next{moved.from, moved.to}; next != time_.shown) take_stretch(selection, next);
}

// The user chose the visible range, here and for all panels.
void SpaceTime::take_stretch(Selection& selection, const Stretch& next) {
  selection.from = next.from, selection.to = next.to, selection.follow = false;
  time_.shown = next;
  zoom_ = Zoom::automatic, close_text_.clear();
}

void SpaceTime::drag(const View& view, Selection& selection, ActionQueue& actions) {
  const ImGuiIO& io = ImGui::GetIO();
  moved_ = moved_ || ImGui::IsMouseDragging(0, px(3)) || ImGui::IsMouseDragging(2, px(3));
  if (!moved_) return;
  if (hold_ == Hold::range) {
    const core::Time now = std::clamp(time_.at(io.MousePos.x), core::kStart, std::max(core::kStart, view.end));
    const core::Time was = std::clamp(held_at_, core::kStart, std::max(core::kStart, view.end));
    selection.range = std::minmax(was, now);
  } else if (hold_ == Hold::moment) {
    const core::Time to = std::clamp(time_.at(io.MousePos.x), core::kStart, std::max(core::kStart, view.end));
    if (to != view.at) actions.want(Seek{to});
  } else if (hold_ == Hold::pan) {
    // Keep the pressed point under the mouse.
    take_stretch(selection, panned(time_.shown, held_at_ - time_.at(io.MousePos.x), view.end));
    scroll_ -= io.MouseDelta.y;
  }
}

void SpaceTime::click(const View& view, Selection& selection, ActionQueue& actions) {
  if (hovered_ != kNoRow) {
    selection.row = hovered_;
    return;
  }
  selection.row = timeline::kNone;
  actions.want(Seek{std::clamp(time_.at(ImGui::GetIO().MousePos.x), core::kStart, std::max(core::kStart, view.end))});
}

void SpaceTime::hands(const View& view, Selection& selection, ActionQueue& actions, const Places& at) {
  ImGui::SetCursorScreenPos({at.names - px(4), at.label_y - px(6)});
  hit_area("ground", {at.greatest.x - at.names, at.greatest.y - at.label_y},
           ImGuiButtonFlags_MouseButtonLeft | ImGuiButtonFlags_MouseButtonMiddle | ImGuiButtonFlags_MouseButtonRight);
  probe("ground", {at.names, at.top}, {at.greatest.x - px(20), at.bottom});
  const ImGuiIO& io = ImGui::GetIO();
  const bool over = ImGui::IsItemHovered(), held = ImGui::IsItemActive();
  if (over) wheel(view, selection, at);
  if (ImGui::IsItemActivated()) {
    // The current time's line and its label.
    const bool on_moment = std::abs(io.MousePos.x - time_.x(view.at)) <= px(io.MousePos.y < at.top ? 38 : 4);
    hold_ = io.KeyCtrl && io.MouseDown[0] ? Hold::range : on_moment && io.MouseDown[0] ? Hold::moment : Hold::pan;
    moved_ = false, held_at_ = time_.at(io.MousePos.x);
  }
  if (held && !io.MouseDown[1]) drag(view, selection, actions);
  hovered_ = over && hold_ == Hold::nothing ? shape_at(shapes_, io.MousePos.x, io.MousePos.y, px(kReach)) : hovered_;
  if (!over) hovered_ = kNoRow;
  if (ImGui::IsItemDeactivated()) {
    const bool was_range = hold_ == Hold::range;
    hold_ = Hold::nothing;
    if (!moved_ && over && io.MouseReleased[0] && !was_range) click(view, selection, actions);
    if (!moved_ && over && io.MouseReleased[1]) {
      menu_row_ = shape_at(shapes_, io.MousePos.x, io.MousePos.y, px(kReach)), menu_at_ = time_.at(io.MousePos.x),
      menu_node_ = core::kNobody;
      for (const Lane& lane : lanes_.all)
        if (std::abs(io.MousePos.y - lane.y) < lane.height / 2) menu_node_ = lane.nodes.front();
      ImGui::OpenPopup("space-time menu");
    }
  }
  if (over && ImGui::IsMouseDoubleClicked(0) && hovered_ == kNoRow) { take_stretch(selection, whole(view.end)); }
  if (ImGui::IsWindowFocused(ImGuiFocusedFlags_RootAndChildWindows) && !io.WantTextInput && key_pressed(kEscape)) {
    selection.row = timeline::kNone;
    selection.range.reset();
  }
  // Publish the hovered row, without overwriting one set by another panel.
  if (hovered_ != kNoRow) selection.hovered_row = hovered_, hovers_ = true;
  else if (hovers_) selection.hovered_row = timeline::kNone, hovers_ = false;
}

}  // namespace window
