// The Workbench page: the panels for one run, separated by draggable borders. Which of them are
// shown depends on the lab's step and on the person: see workbench_layout.cc.
#pragma once
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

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
  // Brings a panel to the front by name; `free-play` folds the guide away instead. Returns false if
  // there is no such panel.
  bool show_panel(const std::string& panel);
  // Shows only this panel, at full size; empty: all panels. For screenshots.
  void show_only_panel(std::string panel) { only_ = std::move(panel); }
  void clear_state();  // Clears the panels' state when switching to another run.
  void close_details() { wanted_details_ = Details::none; }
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

  bool free_play = false;  // The guide is folded away.

  // The layout is about to change without further input.
  bool is_settling() const { return is_settling_; }

 private:
  static constexpr float kMinColumn = 220, kMinStage = 400;

  enum class Mode : std::uint8_t { free_play, lesson, all_panels };
  // The panel below the stage. The cluster, the plots and the inspector are tabs only in a window
  // that has no other room for them.
  enum class Tab : std::uint8_t {
    cluster,
    space_time,
    requests,
    events,
    checks,
    bookmarks,
    sql,
    editors,
    plots,
    inspector,
    none
  };
  enum class Details : std::uint8_t { none, selection, system };  // The column on the right.
  enum class PlotsPlace : std::uint8_t { none, below, side, beside_tab };

  struct Frame {
    const RunView& view;
    library::Preferences& preferences;
    Selection& selection;
    ActionQueue& actions;
    ImVec2 size;  // Of the whole workbench.
    Mode mode{};
    const guide::Direction* show = nullptr;  // Null unless a step directs the picture.
    std::vector<std::size_t> step_plots{};   // Those of `show` that have samples.
    Borders borders{};

    bool shows(Panel panel) const { return is_shown(preferences, panel); }
    // Otherwise the system's default plots are shown. A lesson may ask for none at all.
    bool has_step_plots() const {
      return show != nullptr && (mode == Mode::lesson || !show->plots.empty());
    }
  };

  // workbench.cc
  static Tab tab_named(std::string_view panel);
  static bool hides_settings(const RunView&);
  void track_selection(const Selection&);
  void open_details(Details);
  void draw_guide(Frame&, const library::LabProgress&, Region);
  void draw_topology(const RunView&, Selection&, ActionQueue&, ImVec2 at, ImVec2 size);
  void draw_details(Frame&, Region);
  void draw_details_header(Frame&, Details, Region);
  void draw_tab(Frame&, Region);
  void draw_single_panel(const RunView&, const library::LabProgress&, Selection&, ActionQueue&);

  // workbench_layout.cc
  static const guide::Direction* direction_of(const RunView&);  // Null if the lab gives none.
  void choose_tab(const Frame&);
  void open_panels_at_rest(bool has_step_plots);
  PlotsPlace place_of_plots(const Frame&, bool has_tab) const;
  static float* share_below(const Frame&, bool has_tab);
  void draw_panels(Frame&, Region);
  // A step's plots follow each other towards this edge.
  void draw_plots(Frame&, Region, Edge towards);

  // workbench_footer.cc
  std::vector<Tab> offered_tabs(const Frame&, float room);
  void draw_footer(Frame&, Region& rest);
  void draw_tab_button(Frame&, Tab);
  void draw_footer_buttons(Frame&);

  // The inspector's subject.
  struct InspectorSubject {
    core::NodeId node = core::kNobody, from = core::kNobody, to = core::kNobody;
    std::size_t row = timeline::kNone;
    bool operator==(const InspectorSubject&) const = default;
  };
  using Scene = std::pair<Mode, std::size_t>;  // With the lab's step.

  Tab tab_ = Tab::none;
  std::optional<Tab> requested_tab_;  // By the person, for the next frame.
  std::optional<Panel> revealed_;     // Asked for by name, so it must not stay hidden.
  // The first follows the second as soon as the stage may move.
  Details details_ = Details::none, wanted_details_ = Details::none;
  bool narrow_ = false;  // No room for a column on the right.
  bool low_ = false;     // Nor for the cluster above a tab.
  bool veiled_ = false;  // A prediction is open.
  std::string only_;
  std::array<PlotsPanel, 4> step_plots_;
  // As of the previous frame.
  std::optional<Scene> scene_;
  InspectorSubject picked_;
  bool has_step_plots_ = false, is_settling_ = false;
  bool rewinds_details_ = false;  // They have a new subject, and scroll back to their top.
};

}  // namespace window
