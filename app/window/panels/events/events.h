// The filtered event list. The selected event is shared with all panels.
#pragma once
#include <optional>

#include "app/window/panels/events/filter_box.h"
#include "app/window/shell/view.h"
#include "labs/engine/timeline/filter_search.h"

namespace window {

struct EventsPanel {
  void draw(const RunView& view, Selection& selection, ActionQueue& actions);
  // Go to the next or previous result, starting at the selected event or else at the current time.
  void select_next_match(const RunView& view, Selection& selection, ActionQueue& actions) {
    move_to_match(view, selection, actions, true);
  }
  void select_previous_match(const RunView& view, Selection& selection, ActionQueue& actions) {
    move_to_match(view, selection, actions, false);
  }
  void focus_filter() { filter_.focus = true; }  // Focuses the filter field.
  // The number of results so far.
  std::size_t match_count() const { return search_ ? search_->size() : 0; }

 private:
  void move_to_match(const RunView& view, Selection& selection, ActionQueue& actions, bool forward);
  void update_search(const RunView& view, const Selection& selection);
  void draw_header(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_table(const RunView& view, Selection& selection, ActionQueue& actions);
  void follow_current_time(const RunView& view, double shown);
  void handle_scroll(const RunView& view, const Selection& selection, double shown);
  void draw_scrollbar(double shown);
  void draw_rows(const RunView& view, Selection& selection, ActionQueue& actions);
  void draw_row(const RunView& view, std::size_t row, Selection& selection, ActionQueue& actions);
  void draw_minimap(const RunView& view, Selection& selection, float x, float top, float bottom);
  void draw_menu(const RunView& view, Selection& selection, ActionQueue& actions);
  void copy_matching_events(const RunView& view, ActionQueue& actions) const;

  FilterBox filter_;
  std::optional<timeline::FilterSearch> search_;
  std::uint64_t line_ = 0;                           // The timeline being searched.
  bool done_ = true;                                 // All indexed rows have been searched.
  std::size_t last_selected_row_ = timeline::kNone;  // Detects a selection made in another panel.
  bool reveal_ = false;                              // Scroll the selection into view.
  bool at_end_ = true;   // The list is at its end and follows new events.
  core::Time moment_{};  // The previous frame's time; the list scrolls when it changes.
  bool hovers_ = false;
  double top_ = 0;  // The first visible result; the fraction is its hidden part. Exact at any size.
  float grab_offset_ = 0;  // Where the scrollbar thumb was grabbed.
  std::size_t menu_row_ = timeline::kNone;
};

}  // namespace window
