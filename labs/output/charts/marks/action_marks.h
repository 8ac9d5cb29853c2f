// What was done in a run, as numbered marks. The plots show the numbers, and the scrubber and the
// exports add the labels.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"
#include "labs/output/charts/painter.h"

namespace charts {

// The commands of one gesture or one instant. Its number is its index plus one.
struct Action {
  core::Time at{};
  std::vector<std::string> labels;  // Of its first few commands.
  std::size_t commands = 0;         // With a label or without.
  std::size_t first = 0, end = 0;   // A range of the timeline's marks.

  std::string label() const;  // "Cut off S1 · Crashed S2"
};

// Reads a run's commands incrementally; starts over for a different run.
class ActionLog {
 public:
  void catch_up(const timeline::Timeline& line);
  const std::vector<Action>& actions() const { return actions_; }

 private:
  void add_command(const timeline::Timeline& line, std::size_t index);

  std::uint64_t line_ = 0;
  std::size_t read_ = 0;  // How many of its marks have been read.
  std::vector<Action> actions_;
  std::string adjusted_;      // What the last command has set to some amount, if anything,
  core::Time adjusted_at_{};  // and when.
  bool has_note_ = false;     // The last action has a note, which then says it all.
};

// Actions that are too close together for a mark each.
struct ActionMark {
  float x = 0;
  std::size_t first = 0, count = 0;  // A range of the actions.
};
// At least `apart` pixels from each other.
std::vector<ActionMark> place_marks(const std::vector<Action>& actions, const TimeAxis& time,
                                    float apart);
std::string mark_number(const ActionMark& mark);  // "3", or "3+" for several actions.
// Each action with its number and label, and below it the commands as they were given.
std::string mark_tooltip(const timeline::Timeline& line, const std::vector<Action>& actions,
                         const ActionMark& mark);
// Below a plot. Returns the horizontal extent of each number.
std::vector<Area> paint_mark_numbers(Painter& p, const std::vector<ActionMark>& marks, float top);

struct MarkLabel {
  float x = 0;                     // Of its mark.
  std::vector<std::string> texts;  // Alternatives, the longest first.
  // Set by place_labels(). The text stays empty if there is no room.
  std::string text{};
  float left = 0, right = 0;
};
MarkLabel label_of(const std::vector<Action>& actions, const ActionMark& mark);
// Puts labels on one line between `left` and `right`, each above its mark and none over another.
// Earlier ones in the list get room first.
void place_labels(const Painter& p, std::vector<MarkLabel>& labels, float left, float right);

}  // namespace charts
