// `search`, `trace` and `objectives`: what a node that monitors others has found. The inspector
// shows these boards too.
#pragma once
#include "labs/analysis/subject/board.h"
#include "mechanisms/core/picture.h"

namespace subject {

Board search_board(const core::Picture& picture);
Board trace_board(const core::Picture& picture);
Board objectives_board(const core::Picture& picture);

}  // namespace subject
