#include "app/window/panels/scrubber.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/bookmarks.h"
#include "app/window/panels/plots/plots.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/plot/wheel.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kLabels = 14, kBar = 4.5f, kMarkReach = 5, kBranch = 16;
constexpr std::size_t kMaxBranches = 5;  // The top bar lists all of them.

}  // namespace

void Scrubber::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  if (view.line.rows() == 0) return empty("Nothing has happened yet.");
  follow_playhead(view, selection);
  faults_.catch_up(view.line);
  log_.catch_up(view.line);
  const ImVec2 at = ImGui::GetCursorScreenPos(), room = ImGui::GetContentRegionAvail();
  const float bottom =
      std::floor(at.y + std::clamp(room.y - branches_height(view), px(28), px(34)));
  const Area strip{std::floor(at.x), std::floor(at.y + px(kLabels)), std::floor(at.x + room.x),
                   bottom};
  area_without_text = {strip.left, strip.top - px(2), strip.right, strip.bottom + px(3)};
  core::Time end = view.end;
  for (const BranchInfo& branch : view.branches) end = std::max(end, branch.end);
  const core::Duration length = strip_duration(end, view.status.live);
  TimeAxis time{
      {core::kStart, core::kStart + length}, strip.left, std::max(strip.left + 8, strip.right)};
  if (grip_ != DragHandle::none) time.shown = pressed_time_.shown;
  marks_ = charts::place_marks(log_.actions(), time, px(kActionDotDistance));
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled({strip.left, strip.top}, {strip.right, strip.bottom}, theme().sunken, px(4));
  list.AddRect({strip.left - 1, strip.top - 1}, {strip.right + 1, strip.bottom + 1}, theme().line,
               px(4));
  handle_input(view, selection, actions, time, strip);
  add_test_probe("strip", {strip.left, strip.top}, {strip.right, strip.bottom});
  list.PushClipRect({strip.left - px(3), strip.top - px(3)},
                    {strip.right + px(3), strip.bottom + px(3)}, true);
  draw_activity_bars(view, time, strip);
  draw_recording_gaps(view, time, strip);
  draw_marks(view, time, strip);
  draw_visible_range(view, selection, time, strip);
  draw_bookmarks(view, time, strip);
  list.PopClipRect();
  draw_actions(view, time, strip);
  if (view.branches.size() > 1) draw_branches(view, time, strip, actions);
}

float Scrubber::branches_height(const RunView& view) {
  return view.branches.size() < 2
             ? 0
             : px(kBranch) * static_cast<float>(std::min(view.branches.size(), kMaxBranches));
}

// Each branch runs from its fork to its end. The current one is highlighted; a click switches to
// another.
void Scrubber::draw_branches(const RunView& view, const TimeAxis& time, const Area& strip,
                             ActionQueue& actions) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const std::size_t count = view.branches.size(), shown = std::min(count, kMaxBranches);
  const std::size_t first = std::min(view.branch - std::min(view.branch, shown - 1), count - shown);
  const auto y_of = [&](std::size_t branch) {
    return std::floor(strip.bottom + px(4) +
                      px(kBranch) * (static_cast<float>(branch - first) + 0.5f)) +
           0.5f;
  };
  for (std::size_t i = first; i < first + shown; ++i) {
    const BranchInfo& branch_info = view.branches[i];
    const float y = y_of(i), left = std::floor(time.x(branch_info.forked_at)),
                right = std::max(left + px(3), time.x(branch_info.end));
    const ImVec2 least{strip.left, y - px(kBranch) / 2}, greatest{strip.right, y + px(kBranch) / 2};
    ImGui::SetCursorScreenPos(least);
    const std::string id = "##branch" + std::to_string(i);
    if (invisible_button(id.c_str(), {greatest.x - least.x, greatest.y - least.y}) &&
        i != view.branch)
      actions.enqueue(SwitchBranch{i});
    const bool is_current = i == view.branch, hovered = ImGui::IsItemHovered();
    tooltip(branch_info.name + ", up to " + strings::format_time(branch_info.end) +
            (is_current ? ": currently shown" : ". Click to show it."));
    const Color ink = is_current ? theme().accent : hovered ? theme().text : theme().muted;
    if (branch_info.parent != i && branch_info.parent >= first &&
        branch_info.parent < first + shown)
      list.AddLine({left + 0.5f, y_of(branch_info.parent)}, {left + 0.5f, y}, ink, px(1.2f));
    list.AddLine({left, y}, {right, y}, ink, px(is_current ? 3 : 2));
    if (branch_info.parent != i) list.AddCircleFilled({left + 0.5f, y}, px(3), ink, 12);
    const float text_width = text_size(branch_info.name, ui().fonts.small).x,
                above = ui().fonts.small->FontSize / 2 + 1;
    const bool behind = right + px(8) + text_width < strip.right;
    if (behind || left - px(8) - text_width > strip.left)
      draw_text(list, {behind ? right + px(8) : left - px(8), y - above}, branch_info.name,
                is_current ? theme().text : ink, ui().fonts.small, behind ? 0.0f : 1.0f);
    add_test_probe("branch:" + branch_info.name, least, greatest);
  }
}

void Scrubber::draw_activity_bars(const RunView& view, const TimeAxis& time, const Area& strip) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const auto count =
      static_cast<std::size_t>(std::max(1.0f, (strip.right - strip.left) / px(kBar)));
  const auto& bars = activity_.bars(view.line, time.shown.length(), count);
  const std::uint32_t most = std::max(1u, *std::max_element(bars.begin(), bars.end()));
  const float width = (strip.right - strip.left) / static_cast<float>(count),
              low = strip.bottom - px(2), high = strip.top + px(3);
  const Color past = faded(theme().accent, 0.22f), future = faded(theme().accent, 0.1f);
  const float now = time.x(view.at);
  for (std::size_t i = 0; i < bars.size(); ++i) {
    if (bars[i] == 0) continue;
    // Use the square root so that rare events are visible next to a storm.
    const float part = std::sqrt(static_cast<float>(bars[i]) / static_cast<float>(most));
    const float x = std::floor(strip.left + static_cast<float>(i) * width);
    list.AddRectFilled({x, std::min(low - 1, std::floor(low - (low - high) * part))},
                       {x + std::max(1.0f, std::floor(width * 0.65f)), low},
                       x > now ? future : past);
  }
}

void Scrubber::draw_marks(const RunView& view, const TimeAxis& time, const Area& strip) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const auto bands = faults_.bands(view.line, time, view.end);
  const float mouse = ImGui::GetIO().MousePos.x;
  DrawListPainter painter(list);
  charts::paint_bands(painter, bands, time, view.end,
                      {strip.left, strip.bottom - px(2), strip.right, strip.bottom}, 0.55f);
  bool tooltip_shown = grip_ != DragHandle::none || !hovered_ || flag_ != timeline::kNone;
  if (const charts::ActionMark* const mark = action_mark_at(marks_, mouse);
      mark && !tooltip_shown) {
    tooltip(charts::mark_tooltip(view.line, log_.actions(), *mark));
    tooltip_shown = true;
  }
  for (const MarkGlyph& glyph : merge_marks_into_glyphs(view.line.marks(), time, px(4))) {
    using Kind = timeline::Mark::Kind;
    const float x = std::floor(glyph.x);
    if (glyph.kind == Kind::command) continue;
    // Violations, alerts and failures span the full height, restarts half of it.
    const bool bad = glyph.kind != Kind::restart;
    list.AddRectFilled(
        {x, strip.top},
        {x + std::max(1.0f, px(1.5f)), bad ? strip.bottom : (strip.top + strip.bottom) / 2},
        charts::mark_color(theme(), glyph.kind));
    paint_event_marker(list, glyph.kind, {x + px(0.75f), strip.top + px(5)}, px(3));
    add_test_probe("tick:" + std::string(core::name_of(glyph.kind)), {x - px(3), strip.top},
                   {x + px(3), strip.bottom});
    if (!tooltip_shown && std::abs(mouse - x) < px(4)) {
      tooltip(glyph_text(view.line, glyph));
      tooltip_shown = true;
    }
  }
  for (const record::Gap& gap : view.run.gaps())
    if (!tooltip_shown && mouse >= time.x(gap.from) - px(2) && mouse < time.x(gap.to) + px(2)) {
      tooltip(record::gap_text(gap));
      tooltip_shown = true;
    }
  for (const FaultBand& band : bands)
    if (!tooltip_shown && mouse >= time.x(band.from) &&
        mouse < time.x(std::min(band.to, view.end))) {
      tooltip(band_text(band, view.end) + wall_time_tooltip(view.run, band.from));
      tooltip_shown = true;
    }
  if (!tooltip_shown)
    tooltip(strings::format_time(time.time_at(mouse)) +
            wall_time_tooltip(view.run, time.time_at(mouse)));
}

void Scrubber::draw_actions(const RunView& view, const TimeAxis& time, const Area& strip) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  paint_action_dots(list, marks_, std::floor((strip.top + strip.bottom) / 2));
  paint_action_labels(list, view.line, log_.actions(), marks_, time,
                      strip.top - px(3) - ui().fonts.small->FontSize);
}

// Marks gaps in the recording, so that they are not mistaken for quiet periods.
void Scrubber::draw_recording_gaps(const RunView& view, const TimeAxis& time, const Area& strip) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float step = px(5);
  for (const record::Gap& gap : view.run.gaps()) {
    const float left = std::floor(time.x(gap.from)),
                right = std::max(left + px(3), std::floor(time.x(gap.to)));
    list.AddRectFilled({left, strip.top}, {right, strip.bottom}, theme().sunken);
    list.PushClipRect({left, strip.top}, {right, strip.bottom}, true);
    for (float x = left - (strip.bottom - strip.top); x < right; x += step)
      list.AddLine({x, strip.bottom}, {x + strip.bottom - strip.top, strip.top},
                   faded(theme().warn, 0.5f), px(1));
    list.PopClipRect();
    add_test_probe("gap", {left, strip.top}, {right, strip.bottom});
  }
}

void Scrubber::draw_bookmarks(const RunView& view, const TimeAxis& time, const Area& strip) {
  const auto bookmarks = view.run.bookmarks();
  for (std::size_t i = 0; i < bookmarks->size(); ++i) {
    const ImVec2 at{std::floor(time.x((*bookmarks)[i].at)), strip.top - px(2)};
    paint_bookmark_flag(*ImGui::GetWindowDrawList(), at, (*bookmarks)[i].opens);
    add_test_probe("flag:" + std::to_string(i), at, {at.x + px(7), at.y + px(14)});
  }
  if (flag_ < bookmarks->size())
    tooltip(bookmark_text((*bookmarks)[flag_]) +
            wall_time_tooltip(view.run, (*bookmarks)[flag_].at));
}

void Scrubber::draw_visible_range(const RunView& view, const Selection& selection,
                                  const TimeAxis& time, const Area& strip) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (selection.range)
    list.AddRectFilled({std::max(strip.left, time.x(selection.range->first)), strip.bottom - px(3)},
                       {std::min(strip.right, time.x(selection.range->second)), strip.bottom},
                       theme().accent);
  const float left = safe_clamp(time.x(selection.from), strip.left, strip.right),
              right = safe_clamp(time.x(selection.to), strip.left, strip.right);
  const float wide = std::max(right, left + px(4));
  list.AddRectFilled({left, strip.top - px(1)}, {wide, strip.bottom + px(1)},
                     faded(theme().text, 0.04f), px(4));
  list.AddRect({left, strip.top - px(1)}, {wide, strip.bottom + px(1)}, theme().strong_line, px(4),
               0, std::max(1.0f, px(1.2f)));
  for (const float x : {left, wide}) {
    const float middle = (strip.top + strip.bottom) / 2;
    list.AddRectFilled({x - px(1.5f), middle - px(5)}, {x + px(1.5f), middle + px(5)},
                       theme().muted, px(1.5f));
  }
  add_test_probe("frame", {left, strip.top}, {wide, strip.bottom});
  const float x = std::floor(time.x(view.at));
  list.AddRectFilled({x, strip.top - px(3)},
                     {x + std::max(1.0f, std::round(px(1.5f))), strip.bottom + px(3)},
                     theme().text);
  list.AddTriangleFilled({x - px(4), strip.top - px(3)}, {x + px(5), strip.top - px(3)},
                         {x + px(0.5f), strip.top + px(3)}, theme().text);
  add_test_probe("scrub:moment", {x - px(2), strip.top}, {x + px(3), strip.bottom});
}

void Scrubber::handle_input(const RunView& view, Selection& selection, ActionQueue& actions,
                            const TimeAxis& time, const Area& strip) {
  const ImGuiIO& io = ImGui::GetIO();
  ImGui::SetCursorScreenPos({strip.left, strip.top - px(3)});
  invisible_button("strip", {strip.right - strip.left, strip.bottom - strip.top + px(6)});
  hovered_ = ImGui::IsItemHovered();
  const auto bookmarks = view.run.bookmarks();
  flag_ = timeline::kNone;
  for (std::size_t i = 0; i < bookmarks->size() && hovered_ && grip_ == DragHandle::none; ++i) {
    const float x = time.x((*bookmarks)[i].at);
    if (io.MousePos.x >= x - px(2) && io.MousePos.x <= x + px(8) &&
        io.MousePos.y < strip.top + px(12))
      flag_ = i;
  }
  // Clicking a flag seeks to its exact time.
  if (flag_ != timeline::kNone && ImGui::IsItemActivated())
    return actions.enqueue(Seek{(*bookmarks)[flag_].at});
  const float frame_left = time.x(selection.from), frame_right = time.x(selection.to);
  const DragHandle here = drag_handle_at(io.MousePos.x, frame_left, frame_right, time.x(view.at),
                                         strip.left, strip.right, px(kMarkReach));
  const DragHandle shape = grip_ != DragHandle::none ? grip_ : hovered_ ? here : DragHandle::none;
  if (shape == DragHandle::left_edge || shape == DragHandle::right_edge)
    ImGui::SetMouseCursor(ImGuiMouseCursor_ResizeEW);
  if (ImGui::IsItemActivated()) {
    grip_ = here;
    moved_ = false;
    pressed_x_ = io.MousePos.x;
    pressed_on_ = {selection.from, selection.to};
    pressed_time_ = time;
    sought_ = core::Time::min();
  }
  if (hovered_ && ImGui::IsMouseDoubleClicked(0)) {
    const TimeRange whole_run = full_range(view.end);
    selection.from = whole_run.from;
    selection.to = whole_run.to;
    selection.follow = false;
    grip_ = DragHandle::none;
  }
  if (hovered_) handle_time_wheel(view, selection, time.time_at(io.MousePos.x), false);
  if (grip_ != DragHandle::none && ImGui::IsItemActive())
    on_drag(view, selection, actions, pressed_time_);
  if (ImGui::IsItemDeactivated()) {
    // A click inside the frame without dragging seeks there, as everywhere else.
    if (grip_ == DragHandle::window && !moved_)
      actions.enqueue(Seek{std::clamp(time.time_at(io.MousePos.x), core::kStart, view.end)});
    grip_ = DragHandle::none;
  }
}

void Scrubber::on_drag(const RunView& view, Selection& selection, ActionQueue& actions,
                       const TimeAxis& time) {
  const float x = ImGui::GetIO().MousePos.x;
  moved_ = moved_ || std::abs(x - pressed_x_) > px(3);
  const core::Duration by = time.duration_of(x - pressed_x_);
  const core::Duration least = std::max(time.duration_of(px(6)), core::Duration(10));
  if (grip_ == DragHandle::scrub) {
    const core::Time to =
        std::clamp(time.time_at(x), core::kStart, std::max(core::kStart, view.end));
    if (to != sought_) actions.enqueue(Seek{to});
    sought_ = to;
    return;
  }
  if (!moved_) return;
  selection.follow = false;
  if (grip_ == DragHandle::window) {
    const TimeRange now = panned(pressed_on_, by, view.end);
    selection.from = now.from;
    selection.to = now.to;
  }
  if (grip_ == DragHandle::left_edge)
    selection.from = std::max(core::kStart, std::min(pressed_on_.from + by, selection.to - least));
  if (grip_ == DragHandle::right_edge)
    selection.to = std::max(pressed_on_.to + by, selection.from + least);
}

}  // namespace window
