// A custom system being edited: its groups, their box positions, the resulting lab file, and
// whether it can run. No drawing here.
#pragma once
#include <string>
#include <vector>

#include "app/window/panels/topology/geometry.h"
#include "labs/guide/lab.h"
#include "labs/output/diagram/arrangement.h"

namespace window {

inline constexpr std::string_view kOwnFamily = "my systems";
inline constexpr std::size_t kNoGroup = static_cast<std::size_t>(-1);

// The top left corner of a box on the sheet, at scale 1.
using BoxPosition = Point;
inline constexpr BoxPosition kBoxSize{176, 78};

// The lab file that a draft was last saved as.
struct SavedLab {
  std::string path, text, title;  // No path: it was never saved.
};

struct Draft {
  std::string title = "My system";
  std::string seed = "1";  // As typed.
  world::System system;
  std::vector<BoxPosition> spots;  // By group.
  // The lab file that it was made from, whose text and steps are kept; empty: none.
  std::string source{};
  std::string id{};  // Names its file among the kept drafts.
  SavedLab saved{};
};
// Call after any change of the system. A draft has no companions, such as a log's controller: they
// join it when it runs.
void update_wiring(Draft& draft);
// Also lays out the boxes.
Draft make_draft(std::string title, std::uint64_t seed, world::System system);
// The same with the text of a lab, and with its boxes where that file says.
Draft make_draft(const guide::Lab& lab, std::string title, std::uint64_t seed,
                 world::System system);
// The design's system need not run yet. Throws guide::BadLab.
Draft draft_of_design(std::string id, const std::string& text);
// Its source if nothing was changed, and otherwise lab_text().
std::string design_text_of(const Draft& draft);
// A box for each group, also for a sidecar, which can be edited by itself.
diagram::Arrangement arrange_boxes(const world::System& system);
diagram::Layout default_layout(const diagram::Arrangement& arrangement, std::size_t boxes);
// The corners of its boxes: callers on the left, near the groups they call.
std::vector<BoxPosition> auto_layout(const world::System& system);
// The wanted position or, if that is taken, a free one below it.
BoxPosition free_position(const std::vector<BoxPosition>& taken, BoxPosition wanted);

// Adds a group with a unique name ("service", "service2") and returns its index.
std::size_t add_group(Draft& draft, const world::Kind& kind, BoxPosition spot);
std::size_t copy_group(Draft& draft, std::size_t which);
void remove_group(Draft& draft, std::size_t which);
// Also updates other groups' references to it.
void rename_group(Draft& draft, std::size_t which, const std::string& name);
// Keeps its name and lines, and the settings that the new kind has too.
void change_kind(Draft& draft, std::size_t which, const world::Kind& kind);
bool is_connected(const world::System& system, std::size_t from, std::size_t to);
void connect(Draft& draft, std::size_t from, std::size_t to);
// Also removes the steps and settings that need the line.
void disconnect(Draft& draft, std::size_t from, std::size_t to);
// The groups it calls, in order.
std::vector<std::size_t> callees_of(const world::System& system, std::size_t from);

// Null if the setting has its default value.
const std::string* find_setting_override(const world::SettingValues& values,
                                         const std::string& name);
// Default values are not stored, so later changes to the default apply.
void set_setting_override(world::SettingValues& values, const core::SettingInfo& info,
                          const std::string& value);

// `my-system` for `My system`.
std::string file_stem_of(const std::string& title);
// The lab file's text, used both for `Run` and for saving.
std::string lab_text(const Draft& draft);
// The source's steps or challenges name something that the system no longer has, so lab_text()
// leaves them out.
bool would_drop_lab_steps(const Draft& draft);
// Changes when anything but the place of a box does. Unlike lab_text(), cheap enough for every
// frame.
std::string content_fingerprint(const Draft& draft);
// Why the draft cannot run, for the user; empty if it can.
std::string validation_error(const Draft& draft);

// Undo history for a draft. One continuous gesture, such as a drag or typing a word, is one change.
class UndoHistory {
 public:
  // Call when input is idle: records the current draft as an undo point.
  void checkpoint(const Draft& draft);
  // Gives every version of a draft the current text of its design. Undo then changes only the
  // drawing, and does not bring back old requirements.
  void set_source(const std::string& id, const std::string& source);
  // Return false if there is nothing to undo or redo.
  bool undo(Draft& draft);
  bool redo(Draft& draft);
  bool can_undo() const { return !past_.empty(); }
  bool can_redo() const { return !undone_.empty(); }

 private:
  static bool move_between_stacks(std::vector<Draft>& from, std::vector<Draft>& to, Draft& draft);

  std::vector<Draft> past_, undone_;  // Most recent last.
  Draft current_;                     // The draft at the last undo point.
  bool begun_ = false;
};

}  // namespace window
