#include "app/window/panels/topology/system/frame_content.h"

#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/output/diagram/shapes.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using diagram::kFramePadding;
using diagram::kHeaderHeight;

constexpr float kRowFigures = 104, kLabelHeight = 16, kZoneButton = 18, kBetweenZones = 3;
constexpr float kZonesWidth = core::kZones.size() * (kZoneButton + kBetweenZones);
constexpr float kPillHeight = 20, kBetweenPills = 4, kShardsWidth = 150, kLeastShardsHeight = 100;
constexpr std::size_t kRowsInColumn = 8, kMaxOnRing = 9, kMaxOpenCircles = 12;

float plane_width(const std::string& text, ImFont* font) {
  return std::ceil(text_size(text, font).x / ui().scale) + 1;
}

NodeSite box_site(const GroupPart& part, const Box& box, SiteShape shape) {
  return {.node = part.nodes.size() == 1 ? part.nodes.front() : core::kNobody,
          .nodes = part.nodes,
          .group = part.group,
          .at = box.center(),
          .box = true,
          .shape = shape,
          .room = (box.greatest - box.least) * 0.5f};
}

void add_site(ClusterLayout& places, NodeSite site) {
  site.frame = places.group_frames.size();
  for (const core::NodeId node : site.nodes) places.site_of[node - 1] = places.sites.size();
  places.sites.push_back(std::move(site));
}

// 1 unless the nodes form several of equal size, one after the other.
std::size_t count_clusters(const GroupLayout& group, const Ids& nodes) {
  std::map<std::size_t, std::size_t> sizes;
  for (const core::NodeId node : nodes) ++sizes[group.shard_of(node)];
  const bool are_equal = std::ranges::all_of(
      sizes, [&](const auto& size) { return size.second * sizes.size() == nodes.size(); });
  return are_equal ? sizes.size() : 1;
}

}  // namespace

float framed_node_radius(FrameStyle style) { return style == FrameStyle::spacious ? 25 : 19; }

std::string companion_label(const ClusterLayout& places, const GroupPart& companion) {
  const std::size_t count = companion.nodes.size();
  constexpr std::size_t kLongestTitle = 16;
  const std::string& kind = places.groups[companion.group].kind;
  const std::string_view title = catalog::find_kind(kind)->descriptor.title;
  return (title.size() <= kLongestTitle ? strings::to_lower(title) : kind) +
         (count > 1 ? " \u00d7" + std::to_string(count) : "");
}

FrameContent::FrameContent(const ClusterLayout& places, const Nodes& nodes, GroupFrame frame)
    : frame_(std::move(frame)) {
  const Fonts& fonts = ui().fonts;
  name_width_ = plane_width(frame_.name, fonts.strong);
  if (frame_.is_container) return;
  const GroupLayout& group = places.groups[frame_.owner().group];
  const world::Kind& kind = *catalog::find_kind(group.kind);
  nodes_ = frame_.owner().nodes;
  is_divided_ = places.is_divided(frame_);
  clusters_ = count_clusters(group, nodes_);
  has_circles_ = !kind.calls_interfaces() && !group.clients;
  has_shards_ = has_circles_ && kind.descriptor.has_routing_table &&
                nodes_.size() * group.cells == group.nodes.size();
  small_name_width_ = plane_width(frame_.name, fonts.small);
  node_name_width_ = plane_width(nodes[nodes_.back() - 1].name, fonts.small);
  // A closed frame names its only node, unless that name just repeats the group's.
  const bool is_named = !can_open() && !nodes[nodes_.front() - 1].name.starts_with(frame_.name);
  note_width_ = 8 + (is_named ? node_name_width_ : plane_width("\u00d700", fonts.small));
  for (std::size_t i = 1; i < frame_.parts.size(); ++i)
    pill_widths_.push_back(plane_width(companion_label(places, frame_.parts[i]), fonts.small) + 14);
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
  if (frame_.is_container)
    return {header + (frame_.is_region() ? kZonesWidth : 0), diagram::kStripHeight};
  if (is_open) {
    Point inside = body(style).size;
    if (shows_shards(style))
      inside = {inside.x + kShardsWidth + kFramePadding, std::max(inside.y, kLeastShardsHeight)};
    return {std::max(inside.x, header + pills_width() + 4), kHeaderHeight + inside.y};
  }
  if (style == FrameStyle::tags)
    return {small_name_width_ + 2 * diagram::kTagPadding, diagram::kTagHeight};
  if (style == FrameStyle::strips)
    return {std::max(108.0f, header - diagram::kIconWidth + note_width_), diagram::kStripHeight};
  Point card{144, diagram::kCardHeight};
  if (style == FrameStyle::roomy) card = {196, diagram::kTallCardHeight};
  if (style == FrameStyle::spacious) card = {230, diagram::kTallCardHeight + 22};
  return {std::max(card.x, header + note_width_ + pills_width()), card.y};
}

void FrameContent::Body::widen_to(float width) {
  constexpr float kMostStretch = 1.9f;
  const float stretch = std::clamp(width / size.x, 1.0f, kMostStretch);
  for (Slot& slot : slots) {
    const Point shift{std::round(slot.at.x * (stretch - 1)), 0};
    slot = {slot.at + shift, diagram::moved(slot.label, shift)};
  }
  size.x *= stretch;
}

FrameContent::Body FrameContent::body(FrameStyle style) const {
  if (!has_circles_) return rows(style);
  if (!has_rings()) return grid(style);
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
  const float height = style == FrameStyle::spacious ? 28 : 22;
  float width = 2 * kFramePadding + node_name_width_ + kRowFigures + 8;
  if (style <= FrameStyle::roomy) width += style == FrameStyle::roomy ? 36 : 76;
  Body all{{width * static_cast<float>(columns), height * static_cast<float>(in_column) + 10}};
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const Point corner{width * static_cast<float>(i / in_column) + 6,
                       height * static_cast<float>(i % in_column) + 2};
    const Box row{corner, corner + Point{width - 12, height - 1}};
    all.slots.push_back({row.center(), row});
  }
  return all;
}

// Too many to show their links or their roles in words.
FrameContent::Body FrameContent::grid(FrameStyle style) const {
  const float step = 2 * framed_node_radius(style) + 8;
  std::size_t columns = 1;
  while (columns * columns < 2 * nodes_.size()) ++columns;
  const std::size_t lines = (nodes_.size() + columns - 1) / columns;
  Body all{Point{static_cast<float>(columns), static_cast<float>(lines)} * step + Point{16, 8}};
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const Point cell{static_cast<float>(i % columns) + 0.5f,
                     static_cast<float>(i / columns) + 0.5f};
    all.slots.push_back({cell * step + Point{8, 0}});
  }
  return all;
}

// A flat ring: two arcs with their labels on the outside. Neighbors are far enough apart for the link
// between them to be cut by hand.
FrameContent::Body FrameContent::ring(std::size_t count, FrameStyle style) {
  constexpr float kBulge = 30;
  const bool is_spacious = style == FrameStyle::spacious, is_roomy = style == FrameStyle::roomy;
  const float radius = framed_node_radius(style);
  const float label_width = is_spacious || (is_roomy && count == 1) ? 136 : 92;
  const std::size_t upper = count < 3 ? 0 : count / 2, lower = count - upper;
  const float step = (count <= 3 ? 152.0f : 96.0f) * (is_spacious ? 1.48f : 1);
  float apart = is_spacious ? 140 : is_roomy ? 96 : count == 3 ? 38 : 84;
  if (upper == 0) apart = 0;
  const float width = step * static_cast<float>(lower - 1) + label_width + 8;
  const float top = radius + 2 + (upper > 1 ? kLabelHeight + 2 : 0) + (upper > 2 ? kBulge : 0);
  Body all{{width, top + apart + (lower > 2 ? kBulge : 0) + radius + kLabelHeight + 9}};
  for (std::size_t i = 0; i < count; ++i) {
    const bool is_upper = i < upper;
    const auto in_arc = static_cast<float>(is_upper ? upper : lower);
    const float place = static_cast<float>(is_upper ? i : count - 1 - i) - (in_arc - 1) / 2;
    const float bulge = in_arc > 2 && std::abs(place) < in_arc / 2 - 1 ? kBulge : 0;
    const float x = width / 2 + step * (upper == 0 ? -place : place);
    const Point at{x, is_upper ? top - bulge : top + apart + bulge};
    Point label = at + Point{-label_width / 2, is_upper ? -radius - kLabelHeight - 2 : radius + 3};
    if (is_upper && upper == 1) label = at + Point{radius + 7, -radius + 2};
    all.slots.push_back({at, {label, label + Point{label_width, kLabelHeight}}});
  }
  return all;
}

void FrameContent::place(ClusterLayout& places, const Box& box, bool is_open,
                         FrameStyle style) const {
  GroupFrame frame = frame_;
  frame.box = box;
  frame.is_open = is_open || frame.is_container;
  if (frame.is_region()) {
    frame.pills_width = kZonesWidth;
    place_zones(places, box);
  }
  if (frame.is_container) return places.group_frames.push_back(std::move(frame));

  for (const GroupPart& part : frame.parts) places.groups[part.group].center = box.center();
  if (GroupLayout& group = places.groups[frame.owner().group]; can_open()) {
    group.can_collapse = true;
    group.collapsed = !is_open;
  }
  if (is_open) place_nodes(places, frame, style);
  else add_site(places, box_site(frame.owner(), box, SiteShape::frame));
  if (shows_pills(is_open, style)) {
    frame.pills_width = pills_width();
    place_companions(places, frame);
  } else {
    for (std::size_t i = 1; i < frame.parts.size(); ++i)
      for (const core::NodeId node : frame.parts[i].nodes)
        places.site_of[node - 1] = places.sites.size() - 1;
  }
  places.group_frames.push_back(std::move(frame));
}

void FrameContent::place_zones(ClusterLayout& places, const Box& box) const {
  places.frames.push_back({{.region = frame_.region}, box});
  Point at{box.greatest.x - kZonesWidth - 5, box.least.y + 5};
  for (const core::Zone zone : core::kZones) {
    places.frames.push_back({{frame_.region, zone}, {at, at + Point{kZoneButton, kZoneButton}}});
    at.x += kZoneButton + kBetweenZones;
  }
}

void FrameContent::place_nodes(ClusterLayout& places, GroupFrame& frame, FrameStyle style) const {
  Body inside = body(style);
  const float spare = frame.box.width() - size(true, style).x;
  Box room{frame.box.least + Point{0, kHeaderHeight}, frame.box.greatest};
  if (shows_shards(style)) {
    room.greatest.x -= kShardsWidth + kFramePadding + std::floor(std::min(spare / 2, kShardsWidth));
    frame.shards = {{room.greatest.x, room.least.y + 2},
                    frame.box.greatest - Point{kFramePadding, 8}};
  }
  frame.shows_links = has_rings();
  if (has_rings()) inside.widen_to(room.width());
  const Point corner = room.center() - inside.size * 0.5f;
  places.groups[frame.owner().group].center = room.center();
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const Slot& slot = inside.slots[i];
    NodeSite site{.node = nodes_[i],
                  .nodes = {nodes_[i]},
                  .group = frame.owner().group,
                  .at = corner + slot.at};
    site.shape = has_circles_ ? SiteShape::circle : SiteShape::row;
    site.box = !has_circles_;
    if (has_circles_) site.label = diagram::moved(slot.label, corner);
    else site.room = (slot.label.greatest - slot.label.least) * 0.5f;
    add_site(places, std::move(site));
  }
}

void FrameContent::place_companions(ClusterLayout& places, const GroupFrame& frame) const {
  Point at{frame.box.greatest.x - frame.pills_width - kBetweenPills, frame.box.least.y + 7};
  for (std::size_t i = 1; i < frame.parts.size(); ++i) {
    places.groups[frame.parts[i].group].collapsed = frame.parts[i].nodes.size() > 1;
    const Box pill{at, at + Point{pill_widths_[i - 1], kPillHeight}};
    add_site(places, box_site(frame.parts[i], pill, SiteShape::pill));
    at.x = pill.greatest.x + kBetweenPills;
  }
}

}  // namespace window
