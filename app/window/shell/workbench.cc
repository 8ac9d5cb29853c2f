#include "app/window/shell/workbench.h"

#include <algorithm>
#include <cmath>

#include "app/window/shell/speed_chips.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// The last three are tabs only in a window that has no other room for them.
constexpr std::array kTabs{"Space-time", "Requests", "Events", "Checks",    "Bookmarks",
                           "SQL",        "Editors",  "Plots",  "Inspector", "Cluster"};
enum Tab : std::size_t {
  kSpaceTime,
  kRequests,
  kEvents,
  kChecks,
  kBookmarks,
  kAsk,
  kEditors,
  kPlots,
  kInspector,
  kCluster,
  kNoTab = 99
};
constexpr float kNarrow = 960;  // Below this width, three columns do not fit.
constexpr float kBoth = 560;    // Below this height, plots do not fit above the inspector.
// Below this height, the cluster becomes a tab; half of it would be useless.
constexpr float kLow = 480;
constexpr float kMinLeft = 240, kMinRight = 220, kMinStage = 400, kTabBar = 44;

// In place of a panel that could tell the answer to an open prediction.
void draw_spoiler_placeholder(const std::string& subject) {
  window::empty(subject + " shown after your prediction. Lock it in, or skip it.");
}

}  // namespace

std::size_t Workbench::tab_named(std::string_view panel) {
  constexpr std::array kNames{"space-time", "requests", "events", "checks",
                              "bookmarks",  "sql",      "editors"};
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
  low_ = narrow_ && size.y < px(kLow);
  if (revealed_) reveal_panel(preferences, *revealed_);
  revealed_.reset();
  track_selection(selection);

  // A small window shows one panel at a time anyway.
  const guide::Direction* const show =
      preferences.all_panels || narrow_ || size.y < px(kLow) ? nullptr : direction_of(view);
  topology.messages.types = space_time.messages.types =
      show != nullptr ? show->messages : std::vector<guide::Direction::Item>{};
  subjects.show(show != nullptr ? show->subjects : std::vector<guide::Direction::Item>{}, view);

  Frame frame{view, preferences, selection, actions, size};
  Region rest{at, size};
  const bool only_guide = is_enlarged(preferences, Panel::guide);
  if (only_guide) draw_scrubber(frame, rest);
  if (frame.shows(Panel::guide)) {
    const Region left =
        only_guide
            ? rest
            : frame.borders.split(rest, {"border:guide", Edge::left, &preferences.left, size.x,
                                         kMinLeft, kMinStage + (narrow_ ? 0 : kMinRight)});
    if (begin_region("left", left.at, left.size, theme().ground, {0, 0}))
      draw_left(view, progress, show != nullptr, selection, actions);
    ImGui::EndChild();
  }
  if (only_guide) return;
  if (show != nullptr) draw_lesson(frame, *show, rest);
  else draw_all_panels(frame, rest);
  frame.borders.draw();
  track_selection(selection);
}

// A selection opens the inspector, unless it was made by the right click that opens a menu.
void Workbench::track_selection(const Selection& selection) {
  const InspectorSubject picked{selection.node, selection.link_from, selection.link_to,
                                selection.row};
  const bool is_new = std::exchange(picked_, picked) != picked;
  const bool clicked = std::exchange(topology.clicked, false);
  if (picked == InspectorSubject{}) wants_inspector_ = false;
  else if ((is_new && !ImGui::IsMouseReleased(1)) || clicked) wants_inspector_ = true;
}

Workbench::Arrangement Workbench::arrange(Frame& frame, Region rest, bool has_side,
                                          float* below_share) {
  Arrangement places;
  const bool has_stage = frame.shows(Panel::stage);
  if (below_share != nullptr)
    places.below = has_stage || has_side
                       ? frame.borders.split(rest, {"border:below", Edge::bottom, below_share,
                                                    frame.size.y, 170, 160})
                       : rest;
  if (has_side)
    places.side =
        has_stage ? frame.borders.split(rest, {"border:side", Edge::right, &frame.preferences.right,
                                               frame.size.x, kMinRight, kMinStage})
                  : rest;
  if (has_stage) places.stage = rest;
  if (!places.below && !has_side && !has_stage) {
    if (begin_region("nothing", rest.at, rest.size, theme().ground, {0, 0}))
      empty("There is nothing to show here. Choose what to see under Panels.");
    ImGui::EndChild();
  }
  return places;
}

void Workbench::draw_all_panels(Frame& frame, Region rest) {
  requested_view_.reset();
  draw_scrubber(frame, rest);
  const bool has_tabs = frame.shows(Panel::tabs);
  if (low_ && has_tabs) return draw_bottom(frame, rest);
  const bool has_side =
      (frame.shows(Panel::plots) || frame.shows(Panel::inspector)) && !(narrow_ && has_tabs);
  const auto [stage, side, below] =
      arrange(frame, rest, has_side, has_tabs ? &frame.preferences.bottom : nullptr);
  if (stage) draw_topology(frame.view, frame.selection, frame.actions, stage->at, stage->size);
  if (side) draw_right(frame, *side);
  if (below) draw_bottom(frame, *below);
  else checks.poll_checks(frame.view);
}

void Workbench::draw_scrubber(Frame& frame, Region& rest) {
  Region bar = rest.cut(Edge::bottom, px(46) + Scrubber::branches_height(frame.view));
  draw_panels_menu(frame.preferences, bar);
  if (begin_region("scrubber", bar.at, bar.size, theme().ground, px(20, 6)))
    scrubber.draw(frame.view, frame.selection, frame.actions);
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
  topology.shows_insides = subjects.empty();
  if (!subjects.empty()) {
    Box cluster{to_point(at), to_point(at) + to_point(size)};
    const Box boards = subjects.take_room(cluster);
    if (begin_region("subject", to_imvec(boards.least), {boards.width(), boards.height()},
                     theme().sunken, {0, 0}))
      subjects.draw(view, selection);
    ImGui::EndChild();
    is_settling_ |= subjects.is_reading();
    size = {cluster.width(), cluster.height()};
  }
  if (begin_region("topology", at, size, theme().sunken, {0, 0}))
    topology.draw(view, selection, actions);
  draw_slow_motion_chip(view, veiled_, actions);
  draw_lag_chip(view);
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
void Workbench::draw_right(Frame& frame, Region rest) {
  const auto inspect = [&](const Region& place) {
    draw_inspector(frame.view, frame.selection, frame.actions, place.at, place.size);
  };
  if (!frame.shows(Panel::plots)) return inspect(rest);
  const bool has_subject = frame.shows(Panel::inspector) && picked_ != InspectorSubject{};
  if (has_subject && rest.size.y >= px(kBoth)) {
    inspect(frame.borders.split(rest, {"border:inspector", Edge::bottom,
                                       &frame.preferences.inspector, rest.size.y, 120, 160}));
  } else if (has_subject) {
    std::size_t chosen = wants_inspector_ ? 1 : 0;
    if (begin_region("right tabs", rest.at, {rest.size.x, px(kTabBar)}, theme().ground, px(12, 8)))
      segmented_control("tabs", {kTabs[kPlots], kTabs[kInspector]}, chosen);
    ImGui::EndChild();
    wants_inspector_ = chosen == 1;
    rest = rest.cut(Edge::bottom, rest.size.y - px(kTabBar));
    if (wants_inspector_) return inspect(rest);
  }
  draw_plots(frame.view, frame.selection, frame.actions, rest.at, rest.size);
}

// Tabs that a small window has no room for are reached by their shortcuts.
void Workbench::draw_tab_bar(const RunView& view, ActionQueue& actions) {
  const std::size_t front = low_ && cluster_ ? std::size_t{kCluster} : tab_;
  const bool has_column_tabs = narrow_ && front != kBookmarks && front != kAsk;
  const bool is_tight = low_ && ImGui::GetWindowWidth() < px(520);
  const ImVec2 padding = ImGui::GetStyle().FramePadding;
  ImGui::PushStyleVar(ImGuiStyleVar_FramePadding, ImVec2(low_ ? px(5) : padding.x, padding.y));
  for (const Tab tab :
       {kCluster, kSpaceTime, kRequests, kEvents, kChecks, has_column_tabs ? kPlots : kBookmarks,
        has_column_tabs ? kInspector : kAsk, kEditors}) {
    if ((tab == kCluster && !low_) || (tab == kRequests && is_tight)) continue;
    if (!draw_tab_button(tab, tab == front, view)) continue;
    cluster_ = tab == kCluster;
    if (!cluster_) tab_ = tab;
  }
  ImGui::PopStyleVar();
  if (!narrow_ && direction_of(view) != nullptr)
    draw_layout_switch("Show only the lesson", actions);
}

// Returns true when clicked. A mark after Checks shows whether the guarantees hold.
bool Workbench::draw_tab_button(std::size_t tab, bool is_in_front, const RunView& view) {
  if (tab == kEditors && !editors.has_documents(view)) return false;
  std::size_t chosen = is_in_front ? 0 : 1;
  const bool changed = segmented_control("tabs", {kTabs[tab]}, chosen);
  const bool clicked = changed || (ImGui::IsItemDeactivated() && ImGui::IsItemHovered());
  if (tab == kChecks) {
    const ImVec2 least = ImGui::GetItemRectMin(), greatest = ImGui::GetItemRectMax();
    if (!is_in_front || veiled_) checks.poll_checks(view);
    if (!veiled_)
      checks.draw_tab_status_icon(view, {greatest.x + px(8), (least.y + greatest.y) / 2});
  }
  ImGui::SameLine(0, px(tab == kChecks ? 20 : 4));
  return clicked;
}

void Workbench::draw_bottom(Frame& frame, Region bar) {
  // When the window widens, the right column's panels move back there.
  if (!narrow_ && tab_ >= kPlots) tab_ = kSpaceTime;
  const Region body = bar.cut(Edge::bottom, bar.size.y - px(kTabBar));
  if (begin_region("tab bar", bar.at, bar.size, theme().ground, px(12, 8)))
    draw_tab_bar(frame.view, frame.actions);
  ImGui::EndChild();
  if (low_ && cluster_)
    draw_topology(frame.view, frame.selection, frame.actions, body.at, body.size);
  else draw_tab(tab_, frame.view, frame.selection, frame.actions, body.at, body.size);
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
    if (tab == kEditors) editors.draw(view, selection, actions);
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
  cluster_ = panel == "topology" || panel == "legend";
  if (panel == "legend") legend.open();
  if (cluster_) {
    revealed_ = Panel::stage;
  } else if (const std::size_t tab = tab_named(panel); tab != kNoTab) {
    tab_ = tab;
    requested_view_ = panel;
    revealed_ = Panel::tabs;
  } else if (panel == "plots" || panel == "inspector") {
    wants_inspector_ = panel == "inspector";
    if (narrow_) tab_ = wants_inspector_ ? kInspector : kPlots;
    revealed_ = wants_inspector_ ? Panel::inspector : Panel::plots;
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
  editors = {};
  scrubber = {};
  lesson_plots_ = {};
  lesson_step_.reset();
  all_settings_ = false;
}

}  // namespace window
