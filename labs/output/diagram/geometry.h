// The plane of a diagram: points, boxes, routes and the camera.
#pragma once
#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

namespace diagram {

struct Point {
  float x = 0, y = 0;
  friend bool operator==(const Point&, const Point&) = default;
};
inline Point operator+(Point a, Point b) { return {a.x + b.x, a.y + b.y}; }
inline Point operator-(Point a, Point b) { return {a.x - b.x, a.y - b.y}; }
inline Point operator*(Point a, float k) { return {a.x * k, a.y * k}; }
inline Point transposed(Point p) { return {p.y, p.x}; }
inline float length(Point a) { return std::sqrt(a.x * a.x + a.y * a.y); }
inline float distance(Point a, Point b) { return length(a - b); }
inline Point normalized(Point a) {
  const float l = length(a);
  return l > 0 ? a * (1 / l) : Point{1, 0};
}
inline Point unit_vector(float angle) { return {std::cos(angle), std::sin(angle)}; }
inline float angle_of(Point a) { return std::atan2(a.y, a.x); }
// The right-hand normal of the direction from a to b, with y growing downwards.
inline Point right_normal(Point a, Point b) {
  const Point d = normalized(b - a);
  return {-d.y, d.x};
}

// A half-open rectangle on the plane or the screen.
struct Box {
  Point least, greatest;
  bool contains(Point p) const {
    return p.x >= least.x && p.x < greatest.x && p.y >= least.y && p.y < greatest.y;
  }
  Point center() const { return {(least.x + greatest.x) / 2, (least.y + greatest.y) / 2}; }
  float width() const { return greatest.x - least.x; }
  float height() const { return greatest.y - least.y; }
};
inline Box box_around(Point a, Point b) {
  return {{std::min(a.x, b.x), std::min(a.y, b.y)}, {std::max(a.x, b.x), std::max(a.y, b.y)}};
}
inline Box box_around(const Box& a, const Box& b) {
  return {box_around(a.least, b.least).least, box_around(a.greatest, b.greatest).greatest};
}
inline Box grown(const Box& box, float margin) {
  return {box.least - Point{margin, margin}, box.greatest + Point{margin, margin}};
}
inline Box moved(const Box& box, Point by) { return {box.least + by, box.greatest + by}; }
inline float shared_area(const Box& a, const Box& b) {
  return std::max(0.0f, std::min(a.greatest.x, b.greatest.x) - std::max(a.least.x, b.least.x)) *
         std::max(0.0f, std::min(a.greatest.y, b.greatest.y) - std::max(a.least.y, b.least.y));
}
inline bool overlap(const Box& a, const Box& b) {
  return a.least.x <= b.greatest.x && b.least.x <= a.greatest.x && a.least.y <= b.greatest.y &&
         b.least.y <= a.greatest.y;
}

// A line from a to b, straight unless it has corners.
struct Route {
  Point a, b;
  std::vector<Point> corners{};

  template <class Visit>
  void for_each_leg(const Visit& visit) const {
    Point from = a;
    for (const Point corner : corners) visit(std::exchange(from, corner), corner);
    visit(from, b);
  }
  float length() const {
    float sum = 0;
    for_each_leg([&](Point from, Point to) { sum += distance(from, to); });
    return sum;
  }
  Route reversed() const { return {b, a, {corners.rbegin(), corners.rend()}}; }
  // The point after this part of its length.
  Point at(float part) const {
    if (corners.empty()) return a + (b - a) * part;
    float left = part * length();
    Point reached = a;
    for_each_leg([&](Point from, Point to) {
      if (left > 0) reached = from + normalized(to - from) * std::min(left, distance(from, to));
      left -= distance(from, to);
    });
    return reached;
  }
  Point last_direction() const { return normalized(b - (corners.empty() ? a : corners.back())); }
};

// The visible part of the plane and its zoom.
struct Camera {
  float zoom = 1;  // Pixels per plane unit.
  Point at;        // The screen position of the plane's origin.
  Point to_screen(Point p) const { return {p.x * zoom + at.x, p.y * zoom + at.y}; }
  Box on_screen(const Box& box) const { return {to_screen(box.least), to_screen(box.greatest)}; }
  Route on_screen(Route route) const {
    route.a = to_screen(route.a);
    route.b = to_screen(route.b);
    for (Point& corner : route.corners) corner = to_screen(corner);
    return route;
  }
  Point to_plane(Point s) const { return {(s.x - at.x) / zoom, (s.y - at.y) / zoom}; }
  // Keeps the point under `cursor` fixed.
  void zoom_at(Point cursor, float new_zoom) {
    const Point under = to_plane(cursor);
    zoom = new_zoom;
    at = cursor - under * zoom;
  }
};

// Whether two segments cross; touching counts.
inline bool segments_cross(Point a, Point b, Point c, Point d) {
  const auto side = [](Point p, Point q, Point r) {
    return (q.x - p.x) * (r.y - p.y) - (q.y - p.y) * (r.x - p.x);
  };
  const float abc = side(a, b, c), abd = side(a, b, d), cda = side(c, d, a), cdb = side(c, d, b);
  return ((abc <= 0 && abd >= 0) || (abc >= 0 && abd <= 0)) &&
         ((cda <= 0 && cdb >= 0) || (cda >= 0 && cdb <= 0)) && !(abc == 0 && abd == 0);
}
inline bool polyline_crosses(const std::vector<Point>& line, Point a, Point b) {
  for (std::size_t i = 1; i < line.size(); ++i)
    if (segments_cross(line[i - 1], line[i], a, b)) return true;
  return false;
}
inline float distance_to_segment(Point p, Point a, Point b) {
  const Point d = b - a;
  const float squared = d.x * d.x + d.y * d.y;
  const float t =
      squared > 0 ? std::clamp(((p.x - a.x) * d.x + (p.y - a.y) * d.y) / squared, 0.0f, 1.0f) : 0;
  return distance(p, a + d * t);
}
inline float distance_to_route(Point p, const Route& route) {
  float least = 1e30f;
  route.for_each_leg(
      [&](Point a, Point b) { least = std::min(least, distance_to_segment(p, a, b)); });
  return least;
}
inline float distance_to_polyline(Point p, const std::vector<Point>& line) {
  float least = 1e30f;
  for (std::size_t i = 1; i < line.size(); ++i)
    least = std::min(least, distance_to_segment(p, line[i - 1], line[i]));
  return least;
}
// Where a line first crosses the segment, from 0 at a to 1 at b; negative if it does not.
inline float crossing_fraction(const std::vector<Point>& line, Point a, Point b) {
  float first = -1;
  for (std::size_t i = 1; i < line.size(); ++i) {
    if (!segments_cross(line[i - 1], line[i], a, b)) continue;
    const Point d = b - a, e = line[i] - line[i - 1];
    const float slant = d.x * e.y - d.y * e.x;
    const Point to = line[i - 1] - a;
    const float t = slant != 0 ? (to.x * e.y - to.y * e.x) / slant : 0.5f;
    if (first < 0 || t < first) first = t;
  }
  return first;
}

}  // namespace diagram
