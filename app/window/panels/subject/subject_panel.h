// The part of the stage that shows what a step is about, as one or two boards.
#pragma once
#include <vector>

#include "app/window/panels/topology/cluster_layout.h"
#include "app/window/shell/view.h"
#include "labs/analysis/subject/subject.h"

namespace window {

class SubjectPanel {
 public:
  // Without any, it shows the attacker, once that has got something.
  void show(std::vector<guide::Direction::Item> subjects, const RunView& view);
  bool empty() const { return boards_.empty(); }
  // Takes its room from the stage, at the right or at the bottom: whichever leaves the cluster larger.
  Box take_room(const RunView& view, Box& stage);
  void draw(const RunView& view, Selection& selection);
  bool is_reading() const;  // Another frame will show more.
  const std::vector<guide::Direction::Item>& shown_subjects() const { return subjects_; }

 private:
  struct ShownBoard {
    subject::BoardReader reader;
    subject::Board board{};
    std::size_t rows = timeline::kNone;  // Of the moment that `board` shows.
  };

  bool is_dismissed(const RunView& view);
  bool has_attacker(const timeline::Timeline& line);

  bool is_uninvited_ = false;  // No step has asked for the attacker's board,
  std::size_t dismissed_at_ =
      0;  // so it can be hidden. The first mark after that; 0: it is not hidden.
  std::size_t first_capture_ = 0;  // None of the timeline's series before this is the attacker's.
  std::vector<guide::Direction::Item> subjects_;
  std::vector<ShownBoard> boards_;  // One for each of them.
  std::uint64_t line_ = 0;
  core::Time since_{};
  ClusterLayout cluster_;  // As it is at first, so that dragging a node does not move the boards.
  bool is_system_ = false;
  std::pair<Point, Point> compared_;  // The sizes of the two stages that it could leave,
  bool is_below_ = false;             // and the choice between them.
};

}  // namespace window
