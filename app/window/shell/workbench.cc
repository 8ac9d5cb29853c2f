#include "app/window/shell/workbench.h"

#include <algorithm>
#include <cmath>

#include "app/window/shell/slow_motion_chip.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

const std::vector<std::string> kTabs{"Space-time", "Requests", "Events", "Checks"};
const std::vector<std::string> kKeptTabs{"Bookmarks", "SQL"};
// Tabs for the right column's panels when the window is too narrow for that column.
const std::vector<std::string> kMoreTabs{"Plots", "Inspector"};
enum Tab : std::size_t {
  kSpaceTime,
  kRequests,
  kEvents,
  kChecks,
  kBookmarks,
  kAsk,
  kPlots,
  kInspector,
  kNoTab = 99
};
constexpr float kNarrow = 960;  // Below this width, three columns do not fit.
constexpr float kBoth = 720;    // Below this height, plots do not fit above the inspector.
// Below this height, the cluster becomes a tab; half of it would be useless.
constexpr float kLow = 480;
constexpr float kMinLeft = 240, kMinRight = 220, kMinStage = 400;

// In place of a panel that could tell the answer to an open prediction.
void draw_spoiler_placeholder(const std::string& subject) {
  window::empty(subject + " shown after your prediction. Lock it in, or skip it.");
}

// The side columns' widths as dragged, reduced if the stage needs the space. The right column
// shrinks first.
struct ColumnWidths {
  float left = 0, right = 0;
};
ColumnWidths column_widths(float width, const library::Preferences& preferences, bool narrow) {
  ColumnWidths columns{std::max(px(kMinLeft), width * preferences.left),
                       narrow ? 0 : std::max(px(kMinRight), width * preferences.right)};
  const auto too_wide = [&] {
    return std::max(0.0f, columns.left + columns.right + px(kMinStage) - width);
  };
  if (!narrow) columns.right = std::max(px(kMinRight), columns.right - too_wide());
  columns.left = std::max(px(kMinLeft), columns.left - too_wide());
  return {std::floor(columns.left), std::floor(columns.right)};
}

}  // namespace

bool Workbench::begin_region(const char* id, ImVec2 at, ImVec2 size, Color ground, ImVec2 padding,
                             bool scrolls) {
  ImGui::SetCursorScreenPos(at);
  ImGui::PushStyleColor(ImGuiCol_ChildBg, ground);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, padding);
  const bool visible = ImGui::BeginChild(
      id, size, false,
      ImGuiWindowFlags_AlwaysUseWindowPadding |
          (scrolls ? 0 : ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse));
  ImGui::PopStyleVar();
  ImGui::PopStyleColor();
  return visible;
}

void Workbench::draw_splitter(const char* id, ImVec2 at, ImVec2 size, bool upright, float whole,
                              float sign, float& part) {
  const float grip = px(6);
  ImGui::SetCursorScreenPos(upright ? ImVec2(at.x - grip / 2, at.y)
                                    : ImVec2(at.x, at.y - grip / 2));
  invisible_button(id, upright ? ImVec2(grip, size.y) : ImVec2(size.x, grip));
  const bool active = ImGui::IsItemActive(), hovered = ImGui::IsItemHovered();
  if (active || hovered)
    ImGui::SetMouseCursor(upright ? ImGuiMouseCursor_ResizeEW : ImGuiMouseCursor_ResizeNS);
  if (active)
    part = std::clamp(
        part + sign * (upright ? ImGui::GetIO().MouseDelta.x : ImGui::GetIO().MouseDelta.y) / whole,
        0.12f, 0.6f);
  const ImVec2 end = upright ? ImVec2(at.x, at.y + size.y) : ImVec2(at.x + size.x, at.y);
  ImGui::GetWindowDrawList()->AddLine(at, end, active || hovered ? theme().accent : theme().line,
                                      active ? px(2) : 1);
}

std::size_t Workbench::tab_named(std::string_view panel) {
  constexpr std::array kNames{"space-time", "requests", "events", "checks", "bookmarks", "sql"};
  const auto found = std::ranges::find(kNames, panel);
  return found == kNames.end() ? kNoTab : static_cast<std::size_t>(found - kNames.begin());
}

void Workbench::draw(const RunView& view, const library::LabProgress& progress,
                     library::Preferences& preferences, Selection& selection,
                     ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  if (!only_.empty()) return draw_single_panel(view, progress, selection, actions);
  SpoilerMask veil = guide.spoiler_mask(view, progress);
  topology.veiled = veiled_ = veil.on;
  plots.veiled = std::move(veil.metrics);
  is_settling_ = false;
  narrow_ = size.x < px(kNarrow);
  const auto [left, right] = column_widths(size.x, preferences, narrow_);
  low_ = narrow_ && size.y < px(kLow);
  const float strip = px(46) + Scrubber::branches_height(view);
  const float wanted = std::floor(
      std::clamp(size.y * preferences.bottom, std::min(px(212), size.y * 0.5f), size.y * 0.6f));
  const float bottom = low_ ? size.y - strip : wanted;
  const float top = size.y - bottom - strip;

  // A small window shows one panel at a time anyway.
  const guide::Direction* const show =
      preferences.all_panels || narrow_ || size.y < px(kLow) ? nullptr : direction_of(view);
  topology.messages.types = space_time.messages.types =
      show != nullptr ? show->messages : std::vector<guide::Direction::Item>{};

  if (begin_region("left", at, {left, size.y}, theme().ground, {0, 0}))
    draw_left(view, progress, show != nullptr, selection, actions);
  ImGui::EndChild();
  if (show != nullptr) {
    draw_lesson(view, *show, preferences, selection, actions, {at.x + left, at.y},
                {size.x - left, size.y});
    return draw_splitter("left edge", {at.x + left, at.y}, {0, size.y}, true, size.x, 1,
                         preferences.left);
  }
  requested_view_.reset();
  if (!low_)
    draw_topology(view, selection, actions, {at.x + left, at.y}, {size.x - left - right, top});
  if (!narrow_) {
    if (begin_region("right", {at.x + size.x - right, at.y}, {right, top}, theme().ground, {0, 0}))
      draw_right(view, selection, actions);
    ImGui::EndChild();
  }
  if (begin_region("bottom", {at.x + left, at.y + top}, {size.x - left, bottom}, theme().ground,
                   {0, 0}))
    draw_bottom(view, selection, actions);
  ImGui::EndChild();
  draw_scrubber(view, selection, actions, {at.x + left, at.y + size.y - strip},
                {size.x - left, strip});
  draw_splitter("left edge", {at.x + left, at.y}, {0, size.y}, true, size.x, 1, preferences.left);
  if (!narrow_)
    draw_splitter("right edge", {at.x + size.x - right, at.y}, {0, top}, true, size.x, -1,
                  preferences.right);
  if (!low_)
    draw_splitter("bottom edge", {at.x + left, at.y + top}, {size.x - left, 0}, false, size.y, -1,
                  preferences.bottom);
}

void Workbench::draw_scrubber(const RunView& view, Selection& selection, ActionQueue& actions,
                              ImVec2 at, ImVec2 size) {
  if (begin_region("scrubber", at, size, theme().ground, px(20, 6)))
    scrubber.draw(view, selection, actions);
  ImGui::EndChild();
}

void Workbench::draw_left(const RunView& view, const library::LabProgress& progress,
                          bool is_directed, Selection& selection, ActionQueue& actions) {
  guide.draw_controls = [&] {
    const guide::Direction* const show = direction_of(view);
    if (show == nullptr || show->controls.empty()) return;
    gap(8);
    settings.draw_controls(show->controls, view, actions);
    gap(4);
  };
  guide.draw(view, progress, selection, actions, [&] {
    gateways.draw(view, actions);
    if (is_directed && flat_button(all_settings_ ? "Fewer settings" : "All settings"))
      all_settings_ = !all_settings_;
    if (is_directed && !all_settings_) return;
    if (button("Edit system", {}, "Open this system on the canvas  Ctrl+Shift+E"))
      actions.enqueue(OpenDialog{"edit"});
    gap(12);
    settings.draw(view, selection, actions);
  });
  guide.draw_controls = nullptr;
}

void Workbench::draw_topology(const RunView& view, Selection& selection, ActionQueue& actions,
                              ImVec2 at, ImVec2 size) {
  if (begin_region("topology", at, size, theme().sunken, {0, 0}))
    topology.draw(view, selection, actions);
  draw_slow_motion_chip(view, veiled_, actions);
  ImGui::EndChild();
  legend.draw(view, at, size);
}

void Workbench::draw_plots(const RunView& view, Selection& selection, ActionQueue& actions,
                           ImVec2 at, ImVec2 size) {
  if (begin_region("plots", at, size, theme().ground, {0, 0})) plots.draw(view, selection, actions);
  ImGui::EndChild();
}

void Workbench::draw_inspector(const RunView& view, Selection& selection, ActionQueue& actions,
                               ImVec2 at, ImVec2 size) {
  if (begin_region("inspector", at, size, theme().ground, px(18, 12), true)) {
    if (veiled_) draw_spoiler_placeholder("The inspector is");
    else inspector.draw(view, selection, actions);
  }
  ImGui::EndChild();
}

// The plots, with the inspector below them if something is selected. If both do not fit, each new
// selection brings the inspector to the front, and the plots are one click away.
void Workbench::draw_right(const RunView& view, Selection& selection, ActionQueue& actions) {
  const InspectorSubject picked{selection.node, selection.link_from, selection.link_to,
                                selection.row};
  // A right click should open the menu, not replace the plots with the inspector.
  const bool new_pick = picked != picked_ && !ImGui::IsMouseReleased(1);
  picked_ = picked;
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  if (picked == InspectorSubject{}) {
    right_tab_ = 0;
    return draw_plots(view, selection, actions, at, size);
  }
  if (size.y >= px(kBoth)) {
    const float below = std::floor(size.y * 0.5f);
    draw_plots(view, selection, actions, at, {size.x, size.y - below});
    draw_inspector(view, selection, actions, {at.x, at.y + size.y - below}, {size.x, below});
    ImGui::GetWindowDrawList()->AddLine({at.x, at.y + size.y - below},
                                        {at.x + size.x, at.y + size.y - below}, theme().line);
    return;
  }
  if (new_pick) right_tab_ = 1;
  ImGui::SetCursorScreenPos({at.x + px(12), at.y + px(8)});
  segmented_control("right tabs", kMoreTabs, right_tab_);
  const float head = px(44);
  if (right_tab_ == 0)
    draw_plots(view, selection, actions, {at.x, at.y + head}, {size.x, size.y - head});
  else draw_inspector(view, selection, actions, {at.x, at.y + head}, {size.x, size.y - head});
}

// The first tab, in short windows only. Returns true if it is in front.
bool Workbench::draw_cluster_tab() {
  if (!low_) return false;
  // Until all tabs are drawn.
  ImGui::PushStyleVar(ImGuiStyleVar_FramePadding, ImVec2(px(5), ImGui::GetStyle().FramePadding.y));
  std::size_t chosen = cluster_ ? 0 : std::size_t{kNoTab};
  if (segmented_control("cluster", {"Cluster"}, chosen)) cluster_ = true;
  ImGui::SameLine(0, px(4));
  return cluster_;
}

void Workbench::draw_bottom(const RunView& view, Selection& selection, ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  ImGui::SetCursorScreenPos({at.x + px(12), at.y + px(8)});
  // When the window widens, the right column's panels move back there, and the first tab comes to
  // the front.
  if (!narrow_ && tab_ >= kPlots) tab_ = kSpaceTime;
  const bool cluster = draw_cluster_tab();
  std::size_t tab = cluster ? std::size_t{kNoTab} : tab_;
  // With the cluster's tab, not all tabs may fit. Requests is then reached by its shortcut.
  if (low_ && size.x < px(520)) {
    std::size_t few = tab == kSpaceTime ? 0
                      : tab == kEvents  ? 1
                      : tab == kChecks  ? 2
                                        : std::size_t{kNoTab};
    if (segmented_control("tabs", {kTabs[kSpaceTime], kTabs[kEvents], kTabs[kChecks]}, few)) {
      tab = tab_ = few == 0 ? std::size_t{kSpaceTime} : few + 1;
      cluster_ = false;
    }
  } else if (segmented_control("tabs", kTabs, tab)) {
    tab_ = tab;
    cluster_ = false;
  }
  // A mark after the last tab shows whether the promises hold, even while that tab is hidden.
  const ImVec2 last_least = ImGui::GetItemRectMin(), last_greatest = ImGui::GetItemRectMax();
  if (tab != kChecks || veiled_) checks.poll_checks(view);
  if (!veiled_)
    checks.draw_tab_status_icon(view,
                                {last_greatest.x + px(8), (last_least.y + last_greatest.y) / 2});
  ImGui::SameLine(0, px(low_ ? 20 : 28));
  std::size_t index = tab - kBookmarks;  // Out of range for earlier tabs.
  // A narrow window cannot fit all tabs, so these are reached by their shortcuts.
  const bool kept_in_front = index < kKeptTabs.size();
  if (!narrow_ || kept_in_front) {
    if (segmented_control("kept tabs", kKeptTabs, index)) {
      tab_ = kBookmarks + index;
      cluster_ = false;
    }
  }
  if (narrow_ && !kept_in_front) {
    std::size_t more = tab - kPlots;
    ImGui::SameLine(0, px(low_ ? 20 : 4));
    if (segmented_control("more tabs", kMoreTabs, more)) {
      tab_ = kPlots + more;
      cluster_ = false;
    }
  }
  if (low_) ImGui::PopStyleVar();
  if (!narrow_ && direction_of(view) != nullptr) {
    ImGui::SameLine();
    draw_layout_switch("Show only the lesson", actions);
  }
  const float head = px(44);
  if (cluster)
    return draw_topology(view, selection, actions, {at.x, at.y + head}, {size.x, size.y - head});
  draw_tab(tab_, view, selection, actions, {at.x, at.y + head}, {size.x, size.y - head});
}

void Workbench::draw_tab(std::size_t tab, const RunView& view, Selection& selection,
                         ActionQueue& actions, ImVec2 at, ImVec2 size) {
  if (begin_region("tab", at, size, theme().ground, {0, 0})) {
    if (tab != kRequests) selection.way.clear();
    if (tab == kSpaceTime) space_time.draw(view, selection, actions);
    const bool waits =
        veiled_ && (tab == kRequests || tab == kEvents || tab == kChecks || tab == kAsk);
    if (waits) draw_spoiler_placeholder("This tab is");
    if (tab == kRequests && !waits) requests.draw(view, selection, actions);
    if (tab == kEvents && !waits) events.draw(view, selection, actions);
    if (tab == kChecks && !waits) checks.draw(view, selection, actions);
    if (tab == kBookmarks) bookmarks.draw(view, actions);
    if (tab == kAsk && !waits) questions.draw(view, actions);
    if (tab == kPlots) draw_plots(view, selection, actions, at, size);
    if (tab == kInspector) draw_inspector(view, selection, actions, at, size);
  }
  ImGui::EndChild();
}

void Workbench::draw_single_panel(const RunView& view, const library::LabProgress& progress,
                                  Selection& selection, ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  const bool padded = only_ == "settings" || only_ == "inspector" || only_ == "scrubber";
  if (begin_region("only", at, size, only_ == "topology" ? theme().sunken : theme().ground,
                   padded ? px(20, 18) : ImVec2(0, 0), padded)) {
    if (only_ == "topology") topology.draw(view, selection, actions);
    else if (only_ == "plots") plots.draw(view, selection, actions);
    else if (only_ == "space-time") space_time.draw(view, selection, actions);
    else if (only_ == "requests") requests.draw(view, selection, actions);
    else if (only_ == "events") events.draw(view, selection, actions);
    else if (only_ == "inspector") inspector.draw(view, selection, actions);
    else if (only_ == "guide") guide.draw(view, progress, selection, actions);
    else if (only_ == "settings") settings.draw(view, selection, actions);
    else if (only_ == "checks") checks.draw(view, selection, actions);
    else if (only_ == "bookmarks") bookmarks.draw(view, actions);
    else if (only_ == "sql") questions.draw(view, actions);
    else if (only_ == "scrubber") scrubber.draw(view, selection, actions);
    else empty("There is no panel with that name.");
  }
  ImGui::EndChild();
}

bool Workbench::show_panel(const std::string& panel) {
  cluster_ = panel == "topology";
  if (cluster_) return true;
  if (panel == "legend") {
    legend.open();
    return cluster_ = true;
  }
  if (const std::size_t tab = tab_named(panel); tab != kNoTab) {
    tab_ = tab;
    requested_view_ = panel;
  } else if (panel == "plots") {
    right_tab_ = 0;
    tab_ = narrow_ ? std::size_t{kPlots} : tab_;
  } else if (panel == "inspector") {
    right_tab_ = 1;
    tab_ = narrow_ ? std::size_t{kInspector} : tab_;
  } else return false;
  return true;
}

void Workbench::clear_state() {
  topology = {};
  legend = {};
  plots = {};
  space_time = {};
  events = {};
  inspector = {};
  guide = {};
  settings = {};
  checks = {};
  bookmarks = {};
  questions = {};
  requests = {};
  scrubber = {};
  lesson_plots_ = {};
  lesson_step_.reset();
  all_settings_ = false;
}

}  // namespace window
