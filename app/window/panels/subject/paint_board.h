// Draws a board (labs/analysis/subject/board.h) as large as its place allows.
#pragma once
#include <string>

#include "app/window/panels/topology/geometry.h"
#include "labs/analysis/subject/board.h"

namespace window {

// In pixels, with rows that are comfortable to read.
float board_height(std::size_t rows);

// Rows keep their size while there are at most `usual_rows`. Returns the node under the mouse.
core::NodeId paint_board(const subject::Board& board, const std::string& title, const Box& place,
                         std::size_t usual_rows);

}  // namespace window
