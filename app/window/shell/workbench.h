// The Workbench page: the panels for one run, separated by draggable splitters. A lab may direct
// which of them are shown: see lesson_layout.cc.
#pragma once
#include <array>
#include <optional>
#include <string>

#include "app/window/panels/bookmarks.h"
#include "app/window/panels/checks.h"
#include "app/window/panels/events/events.h"
#include "app/window/panels/gateways.h"
#include "app/window/panels/guide/guide.h"
#include "app/window/panels/inspector/inspector.h"
#include "app/window/panels/plots/plots.h"
#include "app/window/panels/requests.h"
#include "app/window/panels/scrubber.h"
#include "app/window/panels/settings/settings.h"
#include "app/window/panels/space_time/space_time.h"
#include "app/window/panels/sql_panel.h"
#include "app/window/panels/topology/legend.h"
#include "app/window/panels/topology/topology.h"

namespace window {

class Workbench {
 public:
  // Fills the rest of the current ImGui window. `progress`: the lab's progress.
  void draw(const RunView& view, const library::LabProgress& progress,
            library::Preferences& preferences, Selection& selection, ActionQueue& actions);
  // Brings a panel to the front by name. Returns false if there is no such panel.
  bool show_panel(const std::string& panel);
  // Shows only this panel, at full size; empty: all panels. For screenshots.
  void show_only_panel(std::string panel) { only_ = std::move(panel); }
  void clear_state();  // Clears the panels' state when switching to another run.
  bool hides_spoilers() const { return veiled_; }

  Topology topology;
  StageLegend legend;
  PlotsPanel plots;
  SpaceTimePanel space_time;
  EventsPanel events;
  Inspector inspector;
  GuidePanel guide;
  GatewaysPanel gateways;
  SettingsPanel settings;
  ChecksPanel checks;
  BookmarksPanel bookmarks;
  SqlPanel questions;
  RequestsPanel requests;
  Scrubber scrubber;

  // The layout is about to change without further input.
  bool is_settling() const { return is_settling_; }

 private:
  // Begins a child region with its own background. Returns false if it is not visible.
  static bool begin_region(const char* id, ImVec2 at, ImVec2 size, Color ground, ImVec2 padding,
                           bool scrolls = false);
  // A draggable splitter between two regions. `part`: the region's fraction of the whole.
  static void draw_splitter(const char* id, ImVec2 at, ImVec2 size, bool upright, float whole,
                            float sign, float& part);
  static std::size_t tab_named(std::string_view panel);

  // lesson_layout.cc
  static const guide::Direction* direction_of(const RunView&);  // Null if the lab gives none.
  void draw_lesson(const RunView&, const guide::Direction&, library::Preferences&, Selection&,
                   ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_lesson_plots(const RunView&, const guide::Direction&, Selection&, ActionQueue&,
                         ImVec2 at, ImVec2 size, bool stacked);
  void draw_lesson_footer(const RunView&, ActionQueue&, ImVec2 at, ImVec2 size);
  static void draw_layout_switch(const std::string& label, ActionQueue&);

  // workbench.cc
  void draw_left(const RunView&, const library::LabProgress&, bool is_directed, Selection&,
                 ActionQueue&);
  void draw_tab(std::size_t tab, const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_scrubber(const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_right(const RunView&, Selection&, ActionQueue&);
  void draw_topology(const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  bool draw_cluster_tab();
  void draw_plots(const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_inspector(const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_bottom(const RunView&, Selection&, ActionQueue&);
  void draw_single_panel(const RunView&, const library::LabProgress&, Selection&, ActionQueue&);

  // The inspector's subject.
  struct InspectorSubject {
    core::NodeId node = core::kNobody, from = core::kNobody, to = core::kNobody;
    std::size_t row = timeline::kNone;
    bool operator==(const InspectorSubject&) const = default;
  };

  std::size_t tab_ = 0;        // The bottom tab, indexing `kTabs` and the tabs after them.
  std::size_t right_tab_ = 0;  // The right tab, if only one fits: plots or inspector.
  bool narrow_ = false;        // No room for the right column.
  bool low_ = false;         // No room for the cluster above the tabs, so it becomes the first tab.
  bool cluster_ = true;      // That tab is in front.
  bool veiled_ = false;      // A prediction is open.
  InspectorSubject picked_;  // In the previous frame.
  std::string only_;

  std::array<PlotsPanel, 4> lesson_plots_;
  std::optional<std::size_t> lesson_step_;     // In the previous frame.
  std::string lesson_view_;                    // The panel below the stage; empty: the plots.
  std::optional<std::string> requested_view_;  // By the user, for the next frame.
  bool all_settings_ = false;
  bool inspects_ = false, is_settling_ = false;
};

}  // namespace window
