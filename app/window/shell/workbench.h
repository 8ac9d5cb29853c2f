// The Workbench page: the panels for one run, separated by draggable splitters. A lab may direct
// which of them are shown: see lesson_layout.cc.
#pragma once
#include <array>
#include <optional>
#include <string>

#include "app/window/panels/bookmarks.h"
#include "app/window/panels/checks.h"
#include "app/window/panels/editors/editors.h"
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
#include "app/window/panels/subject/subject_panel.h"
#include "app/window/panels/topology/legend.h"
#include "app/window/panels/topology/topology.h"
#include "app/window/shell/panel_layout.h"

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
  SubjectPanel subjects;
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
  EditorsPanel editors;
  Scrubber scrubber;

  // The layout is about to change without further input.
  bool is_settling() const { return is_settling_; }

 private:
  struct Frame {
    const RunView& view;
    library::Preferences& preferences;
    Selection& selection;
    ActionQueue& actions;
    ImVec2 size;  // Of the whole workbench.
    Borders borders{};
    bool shows(Panel panel) const { return is_shown(preferences, panel); }
  };
  // The places of the stage and of the panels around it. An absent one leaves its room to the others.
  struct Arrangement {
    std::optional<Region> stage, side, below;
  };
  // `below_share`: null if there is nothing below the stage.
  static Arrangement arrange(Frame&, Region, bool has_side, float* below_share);
  static std::size_t tab_named(std::string_view panel);

  // lesson_layout.cc
  static const guide::Direction* direction_of(const RunView&);  // Null if the lab gives none.
  void draw_lesson(Frame&, const guide::Direction&, Region);
  void draw_lesson_plots(Frame&, const guide::Direction&, const std::vector<std::size_t>& shown,
                         Region, bool stacked);
  void draw_lesson_footer(Frame&, Region);
  static void draw_layout_switch(const std::string& label, ActionQueue&);

  // workbench.cc
  void draw_left(const RunView&, const library::LabProgress&, bool is_directed, Selection&,
                 ActionQueue&);
  void draw_tab(std::size_t tab, const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_all_panels(Frame&, Region);
  void draw_scrubber(Frame&, Region& rest);
  void draw_right(Frame&, Region);
  void track_selection(const Selection&);
  void draw_topology(const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_tab_bar(const RunView&, ActionQueue&);
  bool draw_tab_button(std::size_t tab, bool is_in_front, const RunView&);
  void draw_plots(const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_inspector(const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_bottom(Frame&, Region);
  void draw_single_panel(const RunView&, const library::LabProgress&, Selection&, ActionQueue&);

  // The inspector's subject.
  struct InspectorSubject {
    core::NodeId node = core::kNobody, from = core::kNobody, to = core::kNobody;
    std::size_t row = timeline::kNone;
    bool operator==(const InspectorSubject&) const = default;
  };

  std::size_t tab_ = 0;            // The bottom tab, indexing `kTabs`.
  bool wants_inspector_ = false;   // It was opened for the selection.
  std::optional<Panel> revealed_;  // Asked for by name, so it must not stay hidden.
  bool narrow_ = false;            // No room for the right column.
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
  bool has_lesson_plots_ = false, inspects_ = false, is_settling_ = false;
};

}  // namespace window
