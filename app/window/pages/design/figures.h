// Draws the tables and the plot of labs/output/review. A click on a figure opens its run.
#pragma once
#include "app/window/shell/ui_action.h"
#include "app/window/widgets/widgets.h"
#include "labs/output/review/load_plot.h"

namespace window {

Color tone_color(reports::Tone tone);
// Without backticks: a name stands by itself, and a phrase gets quotation marks.
std::string plain_sentence(std::string_view sentence);
// Wrapped at `width`, with its names in bold.
ImVec2 sentence_size(const std::string& sentence, float width = FLT_MAX, ImFont* font = nullptr);
void draw_sentence(ImVec2 at, const std::string& sentence, float width, Color color,
                   ImFont* font = nullptr);
// If it returns true, add rows with menu_row(), and call end_design_menu().
bool begin_design_menu(const char* id);
void end_design_menu();
void draw_report_heading(std::string_view title);
void draw_verdict_icon(ImVec2 center, review::Status status);
float button_width(std::string_view label);
// Stays on the line of the last item, if this much room is left there.
void same_line_if_room(float width);

// Makes the area a link to the cell's run, and returns true while it is hovered. `name` is for tests.
bool link_to_run(const std::string& name, const reports::Cell& cell, ImVec2 at, ImVec2 size,
                 ActionQueue& actions);
void draw_report_table(const reports::Table& table, ActionQueue& actions);
void draw_fault_matrices(const reports::Tables& matrices, float width, ActionQueue& actions);
void draw_load_plot(const reports::LoadPlot& plot, ImVec2 size, ActionQueue& actions);

}  // namespace window
