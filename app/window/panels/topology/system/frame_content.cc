#include "app/window/panels/topology/system/frame_content.h"

#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/output/diagram/shapes.h"

namespace window {
namespace {

using diagram::kFramePadding;
using diagram::kHeaderHeight;

constexpr float kRowHeight = 22, kRowFigures = 104, kLabelHeight = 16, kLabelWidth = 92;
constexpr float kPillHeight = 20, kBetweenPills = 4, kShardsWidth = 150, kLeastShardsHeight = 100;
constexpr std::size_t kRowsInColumn = 8, kMaxOnRing = 9, kMaxOpenCircles = 12;

float plane_width(const std::string& text, ImFont* font) {
  return std::ceil(text_size(text, font).x / ui().scale) + 1;
}

NodeSite box_site(const GroupLayout& group, std::size_t index, const Box& box, SiteShape shape) {
  return {.node = group.nodes.size() == 1 ? group.nodes.front() : core::kNobody,
          .group = index,
          .at = box.center(),
          .box = true,
          .card = true,
          .room = (box.greatest - box.least) * 0.5f,
          .shape = shape};
}

void add_site(ClusterLayout& places, NodeSite site, const Ids& nodes) {
  site.frame = places.group_frames.size();
  for (const core::NodeId node : nodes) places.site_of[node - 1] = places.sites.size();
  places.sites.push_back(site);
}

}  // namespace

std::string companion_label(const GroupLayout& companion) {
  const std::size_t count = companion.nodes.size();
  return companion.kind + (count > 1 ? " \u00d7" + std::to_string(count) : "");
}

FrameContent::FrameContent(const ClusterLayout& places, const Nodes& nodes,
                           std::vector<std::size_t> groups)
    : groups_(std::move(groups)) {
  const GroupLayout& group = places.groups[groups_.front()];
  const world::Kind& kind = *catalog::find_kind(group.kind);
  const Fonts& fonts = ui().fonts;
  name_ = group.name;
  nodes_ = group.nodes;
  clusters_ = group.shards;
  has_circles_ = !kind.calls_interfaces() && !group.clients;
  has_shards_ = has_circles_ && kind.descriptor.has_routing_table;
  name_width_ = plane_width(name_, fonts.strong);
  small_name_width_ = plane_width(name_, fonts.small);
  node_name_width_ = plane_width(nodes[nodes_.back() - 1].name, fonts.small);
  // A closed frame names its only node, unless that name just repeats the group's.
  const bool is_named = !can_open() && !nodes[nodes_.front() - 1].name.starts_with(name_);
  note_width_ = 8 + (is_named ? node_name_width_ : plane_width("\u00d700", fonts.small));
  for (std::size_t i = 1; i < groups_.size(); ++i)
    pill_widths_.push_back(plane_width(companion_label(places.groups[groups_[i]]), fonts.small) +
                           14);
}

bool FrameContent::has_rings() const {
  return has_circles_ && nodes_.size() / clusters_ <= kMaxOnRing &&
         nodes_.size() <= 2 * kMaxOpenCircles;
}

bool FrameContent::opens_by_itself() const {
  if (!has_circles_) return can_open() && nodes_.size() <= 2 * kRowsInColumn;
  return can_open() && has_rings() && nodes_.size() <= kMaxOpenCircles;
}

float FrameContent::pills_width() const {
  float width = 0;
  for (const float pill : pill_widths_) width += pill + kBetweenPills;
  return width;
}

Point FrameContent::size(bool is_open, FrameStyle style) const {
  const float header = 2 * kFramePadding + diagram::kIconWidth + name_width_;
  if (is_open) {
    Point inside = body(style).size;
    if (shows_shards(style))
      inside = {inside.x + kShardsWidth + kFramePadding, std::max(inside.y, kLeastShardsHeight)};
    return {std::max(inside.x, header + pills_width() + 4), kHeaderHeight + inside.y};
  }
  if (style == FrameStyle::tags) return {small_name_width_ + 16, diagram::kTagHeight};
  if (style == FrameStyle::strips)
    return {std::max(108.0f, header - diagram::kIconWidth + note_width_), diagram::kStripHeight};
  return {
      std::max(style == FrameStyle::roomy ? 190.0f : 144.0f, header + note_width_ + pills_width()),
      diagram::kCardHeight};
}

FrameContent::Body FrameContent::body(FrameStyle style) const {
  if (!has_circles_) return rows(style);
  if (!has_rings()) return grid();
  const Body one = ring((nodes_.size() + clusters_ - 1) / clusters_, style);
  const std::size_t columns = clusters_ > 3 ? 2 : 1;
  Body all{};
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const std::size_t cluster = i / one.slots.size();
    const Point corner{one.size.x * static_cast<float>(cluster % columns),
                       one.size.y * static_cast<float>(cluster / columns)};
    const Slot& slot = one.slots[i % one.slots.size()];
    all.slots.push_back({slot.at + corner, diagram::moved(slot.label, corner)});
    all.size = box_around(all.size, corner + one.size).greatest;
  }
  return all;
}

// A slot's label is the whole row.
FrameContent::Body FrameContent::rows(FrameStyle style) const {
  const std::size_t columns = (nodes_.size() + kRowsInColumn - 1) / kRowsInColumn;
  const std::size_t in_column = (nodes_.size() + columns - 1) / columns;
  const float width =
      2 * kFramePadding + node_name_width_ + kRowFigures + (style == FrameStyle::roomy ? 44 : 8);
  Body all{{width * static_cast<float>(columns), kRowHeight * static_cast<float>(in_column) + 10}};
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const Point corner{width * static_cast<float>(i / in_column) + 6,
                       kRowHeight * static_cast<float>(i % in_column) + 2};
    const Box row{corner, corner + Point{width - 12, kRowHeight - 1}};
    all.slots.push_back({row.center(), row});
  }
  return all;
}

// Too many to show their links or their roles in words.
FrameContent::Body FrameContent::grid() const {
  constexpr float kStep = 2 * kFramedNodeRadius + 8;
  std::size_t columns = 1;
  while (columns * columns < 2 * nodes_.size()) ++columns;
  const std::size_t lines = (nodes_.size() + columns - 1) / columns;
  Body all{Point{static_cast<float>(columns), static_cast<float>(lines)} * kStep + Point{16, 8}};
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const Point cell{static_cast<float>(i % columns) + 0.5f,
                     static_cast<float>(i / columns) + 0.5f};
    all.slots.push_back({cell * kStep + Point{8, 0}});
  }
  return all;
}

// A flat ring: two arcs with their labels on the outside. Neighbors are far enough apart for the link
// between them to be cut by hand.
FrameContent::Body FrameContent::ring(std::size_t count, FrameStyle style) {
  constexpr float kBulge = 30, kRadius = kFramedNodeRadius, kSide = kLabelWidth / 2 + 4;
  const bool is_roomy = style == FrameStyle::roomy;
  const std::size_t upper = count < 3 ? 0 : count / 2, lower = count - upper;
  const float step = count <= 3 ? 152 : 96;
  const float apart = upper == 0 ? 0 : is_roomy ? 96 : count == 3 ? 38 : 84;
  const float width = step * static_cast<float>(lower - 1) + 2 * kSide;
  const float top = kRadius + 2 + (upper > 1 ? kLabelHeight + 2 : 0) + (upper > 2 ? kBulge : 0);
  Body all{{width, top + apart + (lower > 2 ? kBulge : 0) + kRadius + kLabelHeight + 9}};
  for (std::size_t i = 0; i < count; ++i) {
    const bool is_upper = i < upper;
    const auto in_arc = static_cast<float>(is_upper ? upper : lower);
    const float place = static_cast<float>(is_upper ? i : count - 1 - i) - (in_arc - 1) / 2;
    const float bulge = in_arc > 2 && std::abs(place) < in_arc / 2 - 1 ? kBulge : 0;
    const float x = width / 2 + step * (upper == 0 ? -place : place);
    const Point at{x, is_upper ? top - bulge : top + apart + bulge};
    Point label =
        at + Point{-kLabelWidth / 2, is_upper ? -kRadius - kLabelHeight - 2 : kRadius + 3};
    if (is_upper && upper == 1) label = at + Point{kRadius + 7, -kRadius + 2};
    all.slots.push_back({at, {label, label + Point{kLabelWidth, kLabelHeight}}});
  }
  return all;
}

void FrameContent::place(ClusterLayout& places, const Box& box, bool is_open,
                         FrameStyle style) const {
  GroupFrame frame{.groups = groups_, .box = box, .is_open = is_open};
  for (const std::size_t index : groups_) {
    GroupLayout& group = places.groups[index];
    group.center = box.center();
    group.can_collapse = index == groups_.front() && can_open();
    group.collapsed = group.nodes.size() > 1 && (index != groups_.front() || !is_open);
  }
  if (is_open) place_nodes(places, frame, style);
  else
    add_site(places, box_site(places.groups[groups_[0]], groups_[0], box, SiteShape::frame),
             nodes_);
  if (shows_pills(is_open, style)) {
    frame.pills_width = pills_width();
    place_companions(places, frame);
  } else {
    for (std::size_t i = 1; i < groups_.size(); ++i)
      for (const core::NodeId node : places.groups[groups_[i]].nodes)
        places.site_of[node - 1] = places.sites.size() - 1;
  }
  places.group_frames.push_back(std::move(frame));
}

void FrameContent::place_nodes(ClusterLayout& places, GroupFrame& frame, FrameStyle style) const {
  const Body inside = body(style);
  Box room{frame.box.least + Point{0, kHeaderHeight}, frame.box.greatest};
  if (shows_shards(style)) {
    room.greatest.x -= kShardsWidth + kFramePadding;
    frame.shards = {{room.greatest.x, room.least.y + 2},
                    frame.box.greatest - Point{kFramePadding, 8}};
  }
  frame.shows_links = has_rings();
  const Point corner = room.center() - inside.size * 0.5f;
  places.groups[groups_.front()].center = room.center();
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const Slot& slot = inside.slots[i];
    NodeSite site{.node = nodes_[i], .group = groups_.front(), .at = corner + slot.at};
    site.shape = has_circles_ ? SiteShape::circle : SiteShape::row;
    site.box = site.card = !has_circles_;
    if (has_circles_) site.label = diagram::moved(slot.label, corner);
    else site.room = (slot.label.greatest - slot.label.least) * 0.5f;
    add_site(places, site, {nodes_[i]});
  }
}

void FrameContent::place_companions(ClusterLayout& places, const GroupFrame& frame) const {
  Point at{frame.box.greatest.x - frame.pills_width - kBetweenPills, frame.box.least.y + 7};
  for (std::size_t i = 1; i < groups_.size(); ++i) {
    const GroupLayout& group = places.groups[groups_[i]];
    const Box pill{at, at + Point{pill_widths_[i - 1], kPillHeight}};
    add_site(places, box_site(group, groups_[i], pill, SiteShape::pill), group.nodes);
    at.x = pill.greatest.x + kBetweenPills;
  }
}

}  // namespace window
