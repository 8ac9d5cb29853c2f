// The editor for custom systems. Mechanisms from the list on the left become boxes, lines show
// which group calls which, and settings are on the right. It fills the workbench while open. Drafts
// keep themselves (draft_store.h). A running system is edited on its stage: settings apply
// immediately, and any other change re-runs it up to the present.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "app/window/pages/canvas/capacity_card.h"
#include "app/window/pages/canvas/diagram.h"
#include "app/window/pages/canvas/draft_store.h"
#include "app/window/pages/canvas/mechanism_shelf.h"
#include "app/window/pages/canvas/properties.h"
#include "app/window/panels/topology/topology.h"
#include "app/window/shell/view.h"

namespace window {

class SystemCanvas {
 public:
  // Saves a lab file and returns its path; throws on failure. `before`: the previous save of this
  // system, which is replaced; its path is empty for a new system.
  std::function<std::string(const std::string& text, const SavedLab& before)> save;
  std::function<void()> on_review = [] {};
  std::function<void()> draw_brief = [] {};  // Above the properties of the whole system.
  DraftStore kept;
  CapacityCard capacity;
  std::string missing_kinds_note;  // Shown above the mechanisms while some are not built.

  // Call when families have been loaded.
  void refresh_node_kinds();

  // Restores the last draft; starts with a template the first time.
  void open();
  // Opens the current run's system and selects the selected node's group.
  void edit_running_system(const RunView& run, core::NodeId selected,
                           const std::vector<guide::Lab>& labs);
  // Opens the design's draft, with any edits that were not reviewed. Throws guide::BadLab.
  void edit_design(const std::string& id, const std::string& text);
  // Brings the design's draft up to date, if it has one.
  void follow_design(const std::string& id, const std::string& text, ActionQueue& actions);
  void close() {
    open_ = false;
    running_.reset();
  }
  bool is_open() const { return open_; }

  // Draws in the top bar, after the place tabs.
  void draw_header(ActionQueue& actions);
  // `run`: the run open behind the canvas, or null.
  void draw(const std::vector<guide::Lab>& labs, const RunView* run, ActionQueue& actions);

  Draft draft;
  const Diagram& diagram() const { return diagram_; }

 private:
  static constexpr std::size_t kShelfTab = 0, kSettingsTab = 1;
  static constexpr float kRegionsButton = 86;  // The width that it takes from the status line.

  void analyze_draft();
  void apply_shelf_choice(const MechanismShelf::PickedItem& taken, ActionQueue& actions);
  bool is_on_stage() const { return running_ && !shows_sheet_; }
  void draw_shelf(ActionQueue& actions);
  void draw_with_sheet(const std::vector<guide::Lab>& labs, const RunView* run,
                       ActionQueue& actions);
  void draw_with_stage(const std::vector<guide::Lab>& labs, const RunView& run,
                       ActionQueue& actions);
  void draw_stage(const RunView& run, ActionQueue& actions);
  void draw_diagram(const RunView* run);
  ImVec2 diagnostic_position(std::size_t which, Point size) const;
  void draw_diagnostic();
  void draw_status_line() const;
  void apply_live_changes(const RunView& run, ActionQueue& actions);
  void follow_run(const RunView& run, const std::vector<guide::Lab>& labs);
  void handle_keys(bool has_escape, ActionQueue& actions);
  void undo_or_redo(bool back);
  void autosave_draft(ActionQueue& actions);
  void save_as_lab(ActionQueue& actions);
  void run_draft(ActionQueue& actions);
  void exit_editor(ActionQueue& actions);
  void begin(Draft fresh);
  void adopt_design(Draft updated);
  const Draft* find_draft(const std::string& id) const;
  Draft draft_for_design(const std::string& id, const std::string& text) const;

  MechanismShelf shelf_;
  Diagram diagram_;
  PropertiesPanel properties_;
  UndoHistory edits_;
  bool open_ = false, begun_ = false;
  bool borrowed_ = false;       // The draft comes from a lab that is not the user's own.
  std::string lab_of_run_;      // The lab text and settings of the run last edited or started.
  std::string saved_contents_;  // The draft as it was begun or last kept,
  std::vector<BoxPosition> saved_positions_;  // and the places of its boxes.

  // The current state of the run being edited.
  std::optional<world::System> running_;
  world::System first_;  // Its system at the start.
  bool loopback_ = false;
  // It can be re-run with another system: it is simulated, and no challenge.
  bool replays_ = false;
  bool restart_ = false;  // The draft has changes that no command can make.
  bool is_playing_ = false;
  std::size_t setting_changes_ = 0;  // Those of the run that the draft knows.
  Topology stage_;
  Selection stage_selection_;
  bool shows_sheet_ = false;        // In place of the stage, for its map of regions.
  bool arranges_itself_ = false;    // Nobody has placed its boxes by hand.
  std::size_t side_tab_ = 0;        // Beside the stage: the shelf, or the settings.
  Diagram::SelectedItem followed_;  // The selection for which that tab was chosen.

  // Derived from the draft and cached until it changes.
  std::string thought_of_;  // Cache key: contents_of() the draft.
  bool drops_steps_ = false;
  bool is_design_ = false;  // It has requirements.
  std::string wrong_;       // Why it cannot run.
  std::vector<Diagnostic> troubles_;
  float diagnostic_height_ = 0;  // Height of the error card in the previous frame.
};

}  // namespace window
