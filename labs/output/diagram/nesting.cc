#include "labs/output/diagram/nesting.h"

#include "labs/output/diagram/routes.h"
#include "labs/output/diagram/rows.h"

namespace diagram {
namespace {

constexpr Point kAroundContent{2 * kContainerPadding, kContainerHeader + kContainerPadding};

// `stretch`: how much longer than necessary it may be, along its lines.
Layout lay_out_content(const Arrangement& content, const std::vector<Point>& sizes,
                       Direction direction, float stretch) {
  const Point more = direction == Direction::rightward ? Point{stretch, 0} : Point{0, stretch};
  return content.lay_out(sizes, direction, content.extent(sizes, direction) + more);
}

}  // namespace

std::vector<Point> Nesting::Level::pick(const std::vector<Point>& sizes) const {
  std::vector<Point> own;
  for (const std::size_t box : boxes) own.push_back(sizes[box]);
  return own;
}

void Nesting::Level::copy(const Layout& own, Point offset, Layout& whole) const {
  const Camera shift{.zoom = 1, .at = offset};
  for (std::size_t i = 0; i < boxes.size(); ++i)
    whole.boxes[boxes[i]] = shift.on_screen(own.boxes[i]);
  for (std::size_t i = 0; i < edges.size(); ++i)
    whole.routes[edges[i]] = shift.on_screen(own.routes[i]);
}

Nesting::Nesting(NestedGraph graph, std::vector<Point> centers)
    : graph_(std::move(graph)), outer_(make_level(std::nullopt, std::move(centers))) {
  for (const std::size_t box : outer_.boxes)
    if (std::ranges::count(graph_.parents, box) > 0) inner_.push_back(make_level(box, {}));
}

Nesting::Level Nesting::make_level(std::optional<std::size_t> parent,
                                   std::vector<Point> centers) const {
  Level level{parent};
  std::vector<std::size_t> own_index(graph_.parents.size());
  for (std::size_t box = 0; box < graph_.parents.size(); ++box) {
    if (graph_.parents[box] != parent) continue;
    own_index[box] = level.boxes.size();
    level.boxes.push_back(box);
  }
  std::vector<Edge> edges;
  for (std::size_t i = 0; i < graph_.edges.size(); ++i) {
    const auto [from, to] = graph_.edges[i];
    if (graph_.parents[from] != parent) continue;
    level.edges.push_back(i);
    edges.push_back({own_index[from], own_index[to]});
  }
  level.arrangement = {level.boxes.size(), std::move(edges), std::move(centers)};
  return level;
}

std::vector<Orientation> Nesting::orientations() const {
  constexpr std::size_t kMostInOneRow = 4;
  std::vector<Orientation> all;
  for (const Direction outer : {Direction::rightward, Direction::downward})
    for (const Direction inner : {Direction::rightward, Direction::downward}) {
      if (inner_.empty() && inner != outer) continue;
      if (!graph_.has_peers || outer_.boxes.size() <= kMostInOneRow) all.push_back({outer, inner});
      if (graph_.has_peers && outer_.boxes.size() > 2) all.push_back({outer, inner, 2});
    }
  return all;
}

std::vector<Point> Nesting::outer_sizes(std::vector<Point> sizes, Direction inner,
                                        float stretch) const {
  for (const Level& level : inner_) {
    const Box content =
        lay_out_content(level.arrangement, level.pick(sizes), inner, stretch).bounds();
    Point& size = sizes[*level.parent];
    size = box_around(size, content.greatest - content.least + kAroundContent).greatest;
  }
  return outer_.pick(sizes);
}

Layout Nesting::lay_out_outer(const std::vector<Point>& sizes, Orientation orientation,
                              Point room) const {
  if (!graph_.has_peers) return outer_.arrangement.lay_out(sizes, orientation.outer, room);
  const std::vector<Edge>& edges = outer_.arrangement.edges();
  if (orientation.outer == Direction::rightward)
    return lay_out_in_rows(sizes, edges, orientation.rows, room);
  std::vector<Point> turned;
  for (const Point size : sizes) turned.push_back(transposed(size));
  Layout layout = lay_out_in_rows(turned, edges, orientation.rows, transposed(room));
  layout.transpose();
  return layout;
}

Point Nesting::outer_extent(const std::vector<Point>& sizes, Orientation orientation) const {
  if (!graph_.has_peers) return outer_.arrangement.extent(sizes, orientation.outer);
  const Box bounds = lay_out_outer(sizes, orientation, {}).bounds();
  return bounds.greatest - bounds.least;
}

Point Nesting::extent(const std::vector<Point>& sizes, Orientation orientation) const {
  return outer_extent(outer_sizes(sizes, orientation.inner, 0), orientation);
}

Layout Nesting::lay_out(const std::vector<Point>& sizes, Orientation orientation,
                        Point room) const {
  // The inner lines get room for their labels, if the outer ones keep some too.
  constexpr float kRoomyStretch = 48, kShareOfRoom = 0.9f;
  const Point roomy =
      outer_extent(outer_sizes(sizes, orientation.inner, kRoomyStretch), orientation);
  const float stretch = roomy.x <= kShareOfRoom * room.x && roomy.y <= room.y ? kRoomyStretch : 0;

  Layout whole{std::vector<Box>(sizes.size()), std::vector<Route>(graph_.edges.size())};
  outer_.copy(lay_out_outer(outer_sizes(sizes, orientation.inner, stretch), orientation, room), {},
              whole);
  for (const Level& level : inner_) {
    const Layout own =
        lay_out_content(level.arrangement, level.pick(sizes), orientation.inner, stretch);
    const Point below_header{0, (kContainerHeader - kContainerPadding) / 2};
    const Point offset = whole.boxes[*level.parent].center() + below_header - own.bounds().center();
    level.copy(own, {std::round(offset.x), std::round(offset.y)}, whole);
  }
  return whole;
}

void Nesting::move(std::size_t box, Point offset, Layout& layout) const {
  const Camera shift{.zoom = 1, .at = offset};
  for (std::size_t i = 0; i < graph_.parents.size(); ++i)
    if (i == box || graph_.parents[i] == box) layout.boxes[i] = shift.on_screen(layout.boxes[i]);
  for (std::size_t i = 0; i < graph_.edges.size(); ++i)
    if (graph_.parents[graph_.edges[i].from] == box)
      layout.routes[i] = shift.on_screen(layout.routes[i]);
  std::vector<Box> boxes;
  for (const std::size_t i : outer_.boxes) boxes.push_back(layout.boxes[i]);
  for (std::size_t i = 0; i < outer_.edges.size(); ++i) {
    const auto [from, to] = outer_.arrangement.edges()[i];
    const bool runs_back = graph_.has_peers && boxes[from].center().x > boxes[to].center().x;
    layout.routes[outer_.edges[i]] =
        runs_back ? route_between(boxes, to, from).reversed() : route_between(boxes, from, to);
  }
}

}  // namespace diagram
