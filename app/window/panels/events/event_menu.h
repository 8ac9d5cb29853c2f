// The context menu for an event, shared by all panels.
#pragma once
#include <string>

#include "app/window/shell/view.h"

namespace window {

// Returns true when the item is chosen.
bool menu_item(const std::string& label);
// An event's tooltip: its sentence, time and fields.
void draw_event_tooltip(const RunView& view, std::size_t row);
// A multi-line tooltip whose first line is a heading.
void draw_tooltip_with_heading(const std::string& label);
void draw_event_menu(const RunView& view, std::size_t row, Selection& selection,
                     ActionQueue& actions);

}  // namespace window
