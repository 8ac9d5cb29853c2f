// The bottom of the workbench: the scrubber, and what opens the other panels.
#include <algorithm>
#include <cmath>

#include "app/window/shell/workbench.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kTabRow = 32, kMinScrubber = 640, kFooterMargin = 12, kButtonGap = 14;
constexpr float kTabPadding = 5, kTabGap = 3, kCheckMark = 16;

// In the order of Workbench::Tab.
constexpr std::array kTabLabels{"Cluster",   "Space-time", "Requests", "Events", "Checks",
                                "Bookmarks", "SQL",        "Editors",  "Plots",  "Inspector"};

// A lab without steps has nothing to teach, and a challenge cannot be played without its guide.
bool can_fold_guide(const RunView& view) { return !view.lab.steps.empty() && !view.status.attempt; }

// Begins a row of items of this height at the bottom of the region, level with the scrubber's strip.
bool begin_footer_row(const char* id, Region region, float item_height) {
  const Region place = region.cut(Edge::bottom, px(kTabRow));
  return begin_region(
      id, place.at, place.size, theme().ground,
      {px(kFooterMargin), std::floor(std::max(0.0f, place.size.y - item_height) / 2)});
}

}  // namespace

// Those that a small window has no room for are reached by their shortcuts.
std::vector<Workbench::Tab> Workbench::offered_tabs(const Frame& frame, float room) {
  const auto is_offered = [&](Tab tab) {
    if (tab == tab_) return true;
    if (tab == Tab::cluster) return low_;
    if (tab == Tab::plots || tab == Tab::inspector) return narrow_;
    if (tab == Tab::editors) return editors.has_documents(frame.view);
    if (tab == Tab::requests) return room >= px(520);
    if (tab == Tab::sql) return !narrow_;
    if (tab == Tab::bookmarks)
      return !narrow_ && (frame.mode == Mode::all_panels || !frame.view.run.bookmarks()->empty());
    return true;
  };
  std::vector<Tab> tabs;
  for (std::size_t i = 0; i < kTabLabels.size(); ++i)
    if (is_offered(static_cast<Tab>(i))) tabs.push_back(static_cast<Tab>(i));
  return tabs;
}

// All of it shares one row if that leaves the scrubber enough width.
void Workbench::draw_footer(Frame& frame, Region& rest) {
  const std::vector<Tab> tabs = offered_tabs(frame, rest.size.x);
  float tabs_width = px(kFooterMargin + kCheckMark);
  for (const Tab tab : tabs)
    tabs_width +=
        text_size(kTabLabels[static_cast<std::size_t>(tab)]).x + px(2 * kTabPadding + kTabGap);
  const float buttons_width = px(124) + (can_fold_guide(frame.view) ? px(80) : 0) +
                              (frame.preferences.enlarged_panel.empty() ? 0 : px(60));
  const float spare = rest.size.x - tabs_width - buttons_width;
  const bool is_one_row = spare >= px(kMinScrubber);

  Region tab_row = rest.cut(Edge::bottom, is_one_row ? 0 : px(kTabRow));
  Region bar = rest.cut(Edge::bottom, px(46) + Scrubber::branches_height(frame.view));
  const Region buttons = (is_one_row || spare < 0 ? bar : tab_row).cut(Edge::right, buttons_width);
  if (is_one_row) tab_row = bar.cut(Edge::right, tabs_width);

  if (begin_region("scrubber", bar.at, bar.size, theme().ground, px(20, 6)))
    scrubber.draw(frame.view, frame.selection, frame.actions);
  ImGui::EndChild();
  ImGui::PushStyleVar(ImGuiStyleVar_FramePadding, px(kTabPadding, 5));
  if (begin_footer_row("tabs", tab_row, ImGui::GetFrameHeight()))
    for (const Tab tab : tabs) draw_tab_button(frame, tab);
  ImGui::EndChild();
  ImGui::PopStyleVar();
  if (begin_footer_row("buttons", buttons, ui().fonts.small->FontSize + px(6)))
    draw_footer_buttons(frame);
  ImGui::EndChild();
}

// A click opens the tab, or closes it again. A mark after Checks shows whether the guarantees hold.
void Workbench::draw_tab_button(Frame& frame, Tab tab) {
  const bool is_open = tab == tab_ && frame.shows(Panel::tabs);
  std::size_t chosen = is_open ? 0 : 1;
  if (segmented_control("tabs", {kTabLabels[static_cast<std::size_t>(tab)]}, chosen) ||
      (ImGui::IsItemDeactivated() && ImGui::IsItemHovered())) {
    requested_tab_ = is_open && frame.mode != Mode::all_panels ? Tab::none : tab;
    revealed_ = Panel::tabs;
  }
  if (tab == Tab::checks) {
    const ImVec2 least = ImGui::GetItemRectMin(), greatest = ImGui::GetItemRectMax();
    if (!is_open || veiled_) checks.poll_checks(frame.view);
    if (!veiled_)
      checks.draw_tab_status_icon(frame.view, {greatest.x + px(7), (least.y + greatest.y) / 2});
  }
  ImGui::SameLine(0, px(tab == Tab::checks ? kTabGap + kCheckMark : kTabGap));
}

void Workbench::draw_footer_buttons(Frame& frame) {
  if (can_fold_guide(frame.view)) {
    const bool is_open = !free_play && frame.shows(Panel::guide);
    if (flat_button(is_open ? "Hide guide" : "Show guide",
                    is_open ? "Gives its room to the stage" : "Back to the lesson")) {
      free_play = is_open;
      if (!is_open) revealed_ = Panel::guide;
    }
    ImGui::SameLine(0, px(kButtonGap));
  }
  if (!hides_settings(frame.view)) {
    if (flat_button("System", "Edit the system, and change its network, load and world")) {
      if (details_ == Details::system && frame.shows(Panel::inspector)) close_details();
      else open_details(Details::system);
    }
    ImGui::SameLine(0, px(kButtonGap));
  }
  draw_panels_menu(frame.preferences);
}

}  // namespace window
