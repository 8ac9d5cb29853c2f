#include "labs/output/diagram/rows.h"

#include "labs/output/diagram/routes.h"

namespace diagram {
namespace {

constexpr Point kLeastApart{56, 52}, kMostApart{170, 130};
constexpr float kBetweenLanes = 20;

class RowPlacer {
 public:
  RowPlacer(const std::vector<Point>& sizes, std::size_t rows, Point apart)
      : in_row_((sizes.size() + rows - 1) / rows) {
    float top = 0;
    for (std::size_t first = 0; first < sizes.size(); first += in_row_) {
      const std::size_t end = std::min(first + in_row_, sizes.size());
      Point row{-apart.x, 0};
      for (std::size_t i = first; i < end; ++i)
        row = {row.x + sizes[i].x + apart.x, std::max(row.y, sizes[i].y)};
      float left = std::round(-row.x / 2);
      for (std::size_t i = first; i < end; ++i) {
        boxes_.push_back({{left, top}, {left + sizes[i].x, top + row.y}});
        left += sizes[i].x + apart.x;
      }
      top += row.y + apart.y;
    }
  }

  Layout layout(const std::vector<Edge>& edges) const {
    Layout all{boxes_, {}};
    for (const auto [from, to] : edges)
      all.routes.push_back(from < to ? route(from, to) : route(to, from).reversed());
    return all;
  }

 private:
  // Where a line meets the top or the bottom of a box: off center by a share of the way to the other.
  float port(std::size_t box, std::size_t other, float share) const {
    const float lean = (boxes_[other].center().x - boxes_[box].center().x) * share;
    const float reach = boxes_[box].width() * 0.4f;
    return boxes_[box].center().x + std::clamp(lean, -reach, reach);
  }

  Route route(std::size_t first, std::size_t second) const {
    const Box &a = boxes_[first], &b = boxes_[second];
    if (first / in_row_ != second / in_row_)
      return {{port(first, second, 0.15f), a.greatest.y}, {port(second, first, 0.15f), b.least.y}};
    if (second == first + 1) return {{a.greatest.x, a.center().y}, {b.least.x, b.center().y}};
    // A longer line encloses a shorter one.
    const float from = port(first, second, -0.03f), to = port(second, first, -0.03f);
    const bool is_below = in_row_ == boxes_.size() ? first % 2 == 0 : first >= in_row_;
    const float edge = is_below ? a.greatest.y : a.least.y;
    const float depth = kBetweenLanes * static_cast<float>(second - first - 1) + 4;
    const float lane = is_below ? edge + depth : edge - depth;
    return with_round_corners({{from, edge}, {from, lane}, {to, lane}, {to, edge}}, 14);
  }

  const std::size_t in_row_;
  std::vector<Box> boxes_;
};

}  // namespace

Layout lay_out_in_rows(const std::vector<Point>& sizes, const std::vector<Edge>& edges,
                       std::size_t rows, Point room) {
  const Box least = RowPlacer(sizes, rows, kLeastApart).layout(edges).bounds();
  const auto gaps = static_cast<float>(std::max<std::size_t>(1, (sizes.size() - 1) / rows));
  const Point spare{std::floor((room.x - least.width()) / gaps),
                    std::floor(room.y - least.height())};
  const Point apart{std::clamp(kLeastApart.x + spare.x, kLeastApart.x, kMostApart.x),
                    std::clamp(kLeastApart.y + spare.y, kLeastApart.y, kMostApart.y)};
  return RowPlacer(sizes, rows, apart).layout(edges);
}

}  // namespace diagram
