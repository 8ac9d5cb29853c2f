// Boxes that are peers, such as regions, stand in one or two rows. A layered drawing would be too wide
// for them, because each may have a line to every other.
#pragma once
#include "labs/output/diagram/arrangement.h"

namespace diagram {

// Neighbors are joined by a straight line, and so are the boxes of different rows. Other lines run
// around the outside. It spreads out as far as the room allows and as looks good.
Layout lay_out_in_rows(const std::vector<Point>& sizes, const std::vector<Edge>& edges,
                       std::size_t rows, Point room);

}  // namespace diagram
