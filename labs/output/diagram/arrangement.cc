#include "labs/output/diagram/arrangement.h"

#include <map>

#include "labs/output/diagram/routes.h"

namespace diagram {
namespace {

constexpr float kMinGap = 14, kMaxGap = 30;  // Between the boxes of a layer.
constexpr float kLaneWidth = 4, kAlikeWidths = 1.8f;
constexpr float kMaxLineLength = 190, kMaxDownwardLineLength = 72;

// Gives coordinates to a layering whose layers are columns, from left to right.
class ColumnPlacer {
 public:
  ColumnPlacer(const Layering& layering, std::vector<Point> sizes, Direction direction)
      : layering_(layering), boxes_(sizes.size()), sizes_(std::move(sizes)) {
    if (direction == Direction::downward)
      for (Point& size : sizes_) size = transposed(size);
    sizes_.resize(layering.before.size(), {0, kLaneWidth});
    for (const auto& layer : layering.layers) {
      float& width = widths_.emplace_back();
      for (const std::size_t vertex : layer) width = std::max(width, sizes_[vertex].x);
      // A column looks calmer if boxes of about the same width have exactly the same, and no other is tiny.
      for (const std::size_t vertex : layer) {
        if (direction != Direction::rightward || vertex >= boxes_) continue;
        float& own = sizes_[vertex].x;
        own = own * kAlikeWidths >= width ? width : std::max(own, std::floor(width / kAlikeWidths));
      }
    }
  }

  Point extent(float line_length, float gap) const {
    Point whole{-line_length, 0};
    for (const float width : widths_) whole.x += width + line_length;
    for (const auto& layer : layering_.layers) {
      float height = -gap;
      for (const std::size_t vertex : layer) height += sizes_[vertex].y + gap;
      whole.y = std::max(whole.y, height);
    }
    return whole;
  }

  Layout place(Point room, float max_line_length, const std::vector<Edge>& edges) {
    const float gaps = std::max(1.0f, static_cast<float>(widths_.size()) - 1);
    const float line_length =
        std::floor(std::clamp((room.x - extent(0, 0).x) / gaps, kMinLineLength, max_line_length));
    for (gap_ = kMaxGap; gap_ > kMinGap && extent(0, gap_).y > room.y;) gap_ -= 2;
    height_ = std::max(room.y, extent(0, gap_).y);
    set_columns(line_length);
    set_rows();
    set_ports();
    Layout layout;
    for (std::size_t box = 0; box < boxes_; ++box) {
      const Point corner{lefts_[box], std::round(centers_[box] - sizes_[box].y / 2)};
      layout.boxes.push_back({corner, corner + sizes_[box]});
    }
    for (std::size_t edge = 0; edge < edges.size(); ++edge) {
      const Route route = route_of(edge, line_length);
      const bool is_forward = layering_.chains[edge].front() == edges[edge].from;
      layout.routes.push_back(is_forward ? route : route.reversed());
    }
    return layout;
  }

 private:
  using Neighbors = std::vector<std::vector<std::size_t>>;

  void set_columns(float line_length) {
    lefts_.resize(sizes_.size());
    float left = 0;
    for (std::size_t i = 0; i < widths_.size(); ++i) {
      for (const std::size_t vertex : layering_.layers[i]) lefts_[vertex] = left;
      left += widths_[i] + line_length;
    }
  }

  // The last pass goes backwards, so that a caller stands in the middle of its callees.
  void set_rows() {
    constexpr int kPasses = 6;
    centers_.assign(sizes_.size(), height_ / 2);
    for (int pass = 0; pass < kPasses; ++pass) {
      for (const auto& layer : layering_.layers) align(layer, layering_.before);
      for (auto layer = layering_.layers.rbegin(); layer != layering_.layers.rend(); ++layer)
        align(*layer, layering_.after);
    }
  }

  float mean_center(std::size_t vertex, const Neighbors& neighbors) const {
    if (neighbors[vertex].empty()) return centers_[vertex];
    float sum = 0;
    for (const std::size_t other : neighbors[vertex]) sum += centers_[other];
    return sum / static_cast<float>(neighbors[vertex].size());
  }

  // Brings each vertex as near to its neighbors as the order allows. Vertices that would collide move
  // as one block, as in the pool-adjacent-violators algorithm (Ayer and others, 1955).
  void align(const std::vector<std::size_t>& layer, const Neighbors& neighbors) {
    struct Block {
      float sum, count;  // Of the shifts that its vertices want.
      float shift() const { return sum / count; }
    };
    std::vector<Block> blocks;
    std::vector<float> packed;  // The centers if there were no room to spare.
    float bottom = -gap_;
    for (const std::size_t vertex : layer) {
      packed.push_back(bottom + gap_ + sizes_[vertex].y / 2);
      bottom += gap_ + sizes_[vertex].y;
      Block block{mean_center(vertex, neighbors) - packed.back(), 1};
      for (; !blocks.empty() && blocks.back().shift() > block.shift(); blocks.pop_back())
        block = {block.sum + blocks.back().sum, block.count + blocks.back().count};
      blocks.push_back(block);
    }
    std::size_t i = 0;
    for (const Block& block : blocks)
      for (float left = block.count; left > 0; --left, ++i)
        centers_[layer[i]] =
            packed[i] + std::clamp(block.shift(), 0.0f, std::max(0.0f, height_ - bottom));
  }

  // The lines on one side of a box meet it in the order of their other ends, so they do not cross.
  void set_ports() {
    constexpr float kBetweenPorts = 20, kCorner = 16;
    for (const bool leaves : {true, false}) {
      std::vector<float>& ports = leaves ? exits_ : entries_;
      ports.resize(layering_.chains.size());
      std::vector<std::multimap<float, std::size_t>> edges_of(boxes_);
      for (std::size_t edge = 0; edge < ports.size(); ++edge) {
        const auto& chain = layering_.chains[edge];
        edges_of[leaves ? chain.front() : chain.back()].emplace(
            centers_[chain[leaves ? 1 : chain.size() - 2]], edge);
      }
      for (std::size_t box = 0; box < boxes_; ++box) {
        const auto count = static_cast<float>(edges_of[box].size());
        const float step = std::min(
            kBetweenPorts, std::max(0.0f, sizes_[box].y - kCorner) / std::max(1.0f, count));
        float y = centers_[box] - step * (count + 1) / 2;
        for (const auto& [other_end, edge] : edges_of[box]) ports[edge] = y += step;
      }
    }
  }

  // It bends only between the columns, where there are no boxes.
  Route route_of(std::size_t edge, float line_length) const {
    constexpr float kArrowRoom = 10;
    const auto& chain = layering_.chains[edge];
    Route route{{lefts_[chain.front()] + sizes_[chain.front()].x, exits_[edge]},
                {lefts_[chain.back()], entries_[edge]}};
    float y = route.a.y;
    for (std::size_t i = 1; i < chain.size(); ++i) {
      const float next = i + 1 == chain.size() ? route.b.y : centers_[chain[i]];
      if (std::abs(next - y) < 0.5f) continue;
      const float left = lefts_[chain[i]];
      const Route bend = gentle_curve({left - line_length + 2, y}, {left - kArrowRoom, next});
      route.corners.push_back(bend.a);
      route.corners.insert(route.corners.end(), bend.corners.begin(), bend.corners.end());
      route.corners.push_back(bend.b);
      y = next;
    }
    return route;
  }

  const Layering& layering_;
  const std::size_t boxes_;
  std::vector<Point> sizes_;   // By vertex.
  std::vector<float> widths_;  // By layer.
  float gap_ = kMinGap, height_ = 0;
  std::vector<float> lefts_, centers_;  // By vertex.
  std::vector<float> exits_, entries_;  // By edge: the height at which it leaves and arrives.
};

// The least factors by which the centers must move apart. Two boxes part along the axis on which they
// are farther from each other already.
Point separating_factors(const std::vector<Point>& centers, const std::vector<Point>& sizes) {
  constexpr float kUsualAspect = 2, kNearest = 20;
  Point factors{0.1f, 0.1f};
  for (std::size_t i = 0; i < centers.size(); ++i)
    for (std::size_t j = i + 1; j < centers.size(); ++j) {
      const Point apart{std::abs(centers[i].x - centers[j].x),
                        std::abs(centers[i].y - centers[j].y)};
      const Point needed = (sizes[i] + sizes[j]) * 0.5f + Point{kMinLineLength, kMinGap};
      if (apart.x > kUsualAspect * apart.y)
        factors.x = std::max(factors.x, needed.x / std::max(apart.x, kNearest));
      else factors.y = std::max(factors.y, needed.y / std::max(apart.y, kNearest));
    }
  return factors;
}

}  // namespace

Box Layout::bounds() const {
  Box all = boxes.empty() ? Box{} : boxes.front();
  for (const Box& box : boxes) all = box_around(all, box);
  for (const Route& route : routes)
    for (const Point corner : route.corners) all = box_around(all, Box{corner, corner});
  return all;
}

void Layout::transpose() {
  for (Box& box : boxes) box = {transposed(box.least), transposed(box.greatest)};
  for (Route& route : routes) {
    route.a = transposed(route.a);
    route.b = transposed(route.b);
    for (Point& corner : route.corners) corner = transposed(corner);
  }
}

Arrangement::Arrangement(std::size_t boxes, std::vector<Edge> edges, std::vector<Point> centers)
    : edges_(std::move(edges)), centers_(std::move(centers)) {
  if (centers_.empty()) layering_ = make_layering(boxes, edges_);
}

Point Arrangement::extent(const std::vector<Point>& sizes, Direction direction) const {
  if (!centers_.empty()) {
    const Box all = Layout{spread_centers(sizes, {}), {}}.bounds();
    return {all.width(), all.height()};
  }
  const Point whole = ColumnPlacer(layering_, sizes, direction).extent(kMinLineLength, kMinGap);
  return direction == Direction::downward ? transposed(whole) : whole;
}

Layout Arrangement::lay_out(const std::vector<Point>& sizes, Direction direction,
                            Point room) const {
  if (!centers_.empty()) return connect(spread_centers(sizes, room));
  ColumnPlacer placer(layering_, sizes, direction);
  if (direction == Direction::rightward) return placer.place(room, kMaxLineLength, edges_);
  Layout layout = placer.place(transposed(room), kMaxDownwardLineLength, edges_);
  layout.transpose();
  return layout;
}

Layout Arrangement::connect(std::vector<Box> boxes) const {
  Layout layout{std::move(boxes), {}};
  for (const Edge& edge : edges_)
    layout.routes.push_back(route_between(layout.boxes, edge.from, edge.to));
  return layout;
}

// The boxes keep their own distances if they are far enough apart and the room allows it.
std::vector<Box> Arrangement::spread_centers(const std::vector<Point>& sizes, Point room) const {
  Box span{centers_.front(), centers_.front()};
  Point largest;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    span = box_around(span, Box{centers_[i], centers_[i]});
    largest = {std::max(largest.x, sizes[i].x), std::max(largest.y, sizes[i].y)};
  }
  const Point least = separating_factors(centers_, sizes), spare = room - largest;
  const Point factors{std::max(least.x, std::min(1.0f, spare.x / std::max(1.0f, span.width()))),
                      std::max(least.y, std::min(1.0f, spare.y / std::max(1.0f, span.height())))};
  std::vector<Box> boxes;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    const Point corner =
        Point{centers_[i].x * factors.x, centers_[i].y * factors.y} - sizes[i] * 0.5f;
    boxes.push_back({corner, corner + sizes[i]});
  }
  return boxes;
}

}  // namespace diagram
