// The window uses the geometry of diagrams without its namespace.
#pragma once
#include "labs/output/diagram/geometry.h"
#include "labs/output/diagram/routes.h"

namespace window {

using diagram::angle_of;
using diagram::Box;
using diagram::box_around;
using diagram::Camera;
using diagram::crossing_fraction;
using diagram::distance;
using diagram::distance_to_polyline;
using diagram::distance_to_route;
using diagram::enters_box;
using diagram::grown;
using diagram::length;
using diagram::normalized;
using diagram::overlap;
using diagram::Point;
using diagram::polyline_crosses;
using diagram::right_normal;
using diagram::Route;
using diagram::segments_cross;
using diagram::shared_area;
using diagram::unit_vector;

// Whether a label would lie partly inside the frame and partly outside.
inline bool straddles(const Box& label, const Box& frame) {
  const float inside = shared_area(label, frame);
  return inside > 0 && inside < label.width() * label.height() - 1;
}

}  // namespace window
