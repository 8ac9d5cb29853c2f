// The filtered event list. The selected event is shared with all panels.
#pragma once
#include <optional>

#include "app/window/panels/events/filter.h"
#include "app/window/shell/view.h"
#include "labs/engine/timeline/search.h"

namespace window {

struct Events {
  void draw(const View& view, Selection& selection, ActionQueue& actions);
  // Go to the next or previous result, starting at the selected event or else at the current time.
  void next(const View& view, Selection& selection, ActionQueue& actions) { step(view, selection, actions, true); }
  void previous(const View& view, Selection& selection, ActionQueue& actions) { step(view, selection, actions, false); }
  void find() { filter_.focus = true; }  // Focuses the filter field.
  // The number of results so far.
  std::size_t results() const { return search_ ? search_->size() : 0; }

 private:
  void step(const View& view, Selection& selection, ActionQueue& actions, bool forward);
  void search(const View& view, const Selection& selection);
  void draw_head(const View& view, Selection& selection, ActionQueue& actions);
  void draw_table(const View& view, Selection& selection, ActionQueue& actions);
  void follow_moment(const View& view, double shown);
  void scroll(const View& view, const Selection& selection, double shown);
  void draw_bar(double shown);
  void draw_rows(const View& view, Selection& selection, ActionQueue& actions);
  void draw_row(const View& view, std::size_t row, Selection& selection, ActionQueue& actions);
  void draw_map(const View& view, Selection& selection, float x, float top, float bottom);
  void draw_menu(const View& view, Selection& selection, ActionQueue& actions);
  void copy_results(const View& view, ActionQueue& actions) const;

  FilterBox filter_;
  std::optional<timeline::Search> search_;
  std::uint64_t line_ = 0;                  // The timeline being searched.
  bool done_ = true;                        // All indexed rows have been searched.
  std::size_t seen_row_ = timeline::kNone;  // Detects a selection made in another panel.
  bool reveal_ = false;                     // Scroll the selection into view.
  bool at_end_ = true;                      // The list is at its end and follows new events.
  core::Time moment_{};                     // The previous frame's time; the list scrolls when it changes.
  bool hovers_ = false;
  double top_ = 0;  // The first visible result; the fraction is its hidden part. Exact at any size.
  float held_ = 0;  // Where the scrollbar thumb was grabbed.
  std::size_t menu_row_ = timeline::kNone;
};

}  // namespace window
