// The part of the stage that shows what a step is about, as one or two boards.
#pragma once
#include <vector>

#include "app/window/panels/topology/cluster_layout.h"
#include "app/window/shell/view.h"
#include "labs/analysis/subject/subject.h"

namespace window {

class SubjectPanel {
 public:
  void show(const std::vector<guide::Direction::Item>& subjects, const RunView& view);
  bool empty() const { return boards_.empty(); }
  // Takes its room from the stage, at the right or at the bottom: whichever leaves the cluster larger.
  Box take_room(Box& stage) const;
  void draw(const RunView& view, Selection& selection);
  bool is_reading() const;  // Another frame will show more.
  const std::vector<guide::Direction::Item>& shown_subjects() const { return subjects_; }

 private:
  struct ShownBoard {
    subject::BoardReader reader;
    subject::Board board{};
    std::size_t rows = timeline::kNone;  // Of the moment that `board` shows.
  };

  std::vector<guide::Direction::Item> subjects_;
  std::vector<ShownBoard> boards_;  // One for each of them.
  std::uint64_t line_ = 0;
  core::Time since_{};
  ClusterLayout cluster_;  // As it is at first, so that dragging a node does not move the boards.
};

}  // namespace window
