// The text field for the shared filter. It keeps the last valid filter, so a half-typed one does
// not clear the list. Each panel has its own instance; the text is shared through Selection.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "app/window/shell/view.h"
#include "labs/engine/timeline/filter.h"

namespace window {

struct FilterBox {
  // Re-parses the text if it or the run has changed. Returns true if `filter` changed.
  bool update(const RunView& view, const std::string& text);
  // Draws the field and its help button within `width`. Errors appear in the tooltip and below the
  // field.
  void draw(Selection& selection, float width);
  // Caches results, because an animated view asks about the same rows in every frame.
  bool matches(std::size_t row, const record::Event& event, core::BytesView body);
  bool is_active() const { return !filter.matches_everything(); }

  timeline::Filter filter;
  std::optional<timeline::FilterError> error;
  bool focus = false;  // Focus the field on the next draw.

 private:
  void draw_help(Selection& selection);

  std::string text_;
  std::uint64_t line_ = 0;
  std::vector<std::uint8_t> answers_;  // By row: 0: not evaluated, 1: no, 2: yes.
};

}  // namespace window
