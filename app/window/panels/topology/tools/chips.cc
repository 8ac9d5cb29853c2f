#include "app/window/panels/topology/tools/chips.h"

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/panels/topology/regions/region_state.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using Chip = Chips::Chip;

constexpr float kChipHeight = 20, kChipPadding = 9, kCrossWidth = 15;
constexpr std::size_t kMaxChips = 24;

Box point_box(Point point) { return {point, point}; }

// At the right.
Box upper_edge_of(const Box& frame) {
  return point_box({frame.greatest.x - std::min(px(64), frame.width() / 2), frame.least.y - px(6)});
}

Box anchor_of(const ActiveFault& fault, const ClusterLayout& places, const Drawing& drawing) {
  const bool is_to_everyone = places.is_system() && fault.far_ends.size() == places.site_of.size();
  if (const Route* const route = find_route(places, drawing, fault.nodes, fault.far_ends);
      route != nullptr && !is_to_everyone &&
      (fault.nodes.size() > 1 || fault.far_ends.size() == 1 ||
       places.site_for(fault.far_ends.front()).group ==
           places.site_for(fault.far_ends.back()).group))
    return point_box(route->at(0.5f));
  if (const DrawnShard* const tile = find_shard(places, drawing, fault.nodes, fault.shard))
    return tile->box;
  if (const PlaceFrame* const region = frame_holding(places, fault.nodes);
      region != nullptr && (fault.nodes.size() > 1 || !fault.far_ends.empty()))
    for (const DrawnFrame& frame : drawing.frames)
      if (frame.name == location_title(region->place)) return upper_edge_of(frame.box);
  const NodeSite& site = places.site_for(fault.nodes.front());
  if (!places.is_system() || (fault.nodes.size() == 1 && site.shape != SiteShape::frame))
    return shape_of(drawing.nodes[places.site_of[fault.nodes.front() - 1]]);
  return upper_edge_of(drawing.frames[site.frame].box);
}

// The latest change of a setting in this step, on the nodes that got it. If those are many, it singles
// out none.
void add_setting_chips(const RunView& view, const ClusterLayout& places, const Drawing& drawing,
                       std::vector<Chip>& chips) {
  constexpr std::size_t kMaxSites = 2, kMaxLength = 28;
  const std::vector<std::size_t>& rows = view.line.setting_change_rows();
  auto row = std::ranges::lower_bound(rows, view.moment.rows);
  if (row == rows.begin()) return;
  const record::Row last = view.run.at(*std::prev(row));
  if (last.event.at < view.status.guide.began) return;
  std::set<std::size_t> sites;
  while (row != rows.begin()) {
    const record::Event change = view.run.at(*--row).event;
    if (change.at != last.event.at || change.type != last.event.type) break;
    if (change.node - 1 < places.site_of.size()) sites.insert(places.site_of[change.node - 1]);
  }
  const std::string value(last.body.begin(), last.body.end()),
      text = view.run.name(last.event.type) + " = " + value;
  if (sites.empty() || text.size() > kMaxLength) return;
  const GroupLayout& group = places.groups[places.sites[*sites.begin()].group];
  bool is_on = false;
  // `load` switches the users on too, which is not what it is about.
  if (const world::Kind* const kind = catalog::find_kind(group.kind);
      kind != nullptr && view.run.name(last.event.type) == kind->descriptor.load.active &&
      core::parse(value, is_on) && is_on)
    return;
  std::set<std::size_t> of_group;
  for (const core::NodeId id : group.nodes) of_group.insert(places.site_of[id - 1]);
  if (places.is_system() && sites == of_group) {
    const Box& frame = drawing.frames[places.sites[*sites.begin()].frame].box;
    return chips.push_back(
        {drawing.nodes[*sites.begin()].name, text, Health::normal, upper_edge_of(frame)});
  }
  if (sites.size() > kMaxSites) return;
  for (const std::size_t site : sites)
    chips.push_back(
        {drawing.nodes[site].name, text, Health::normal, shape_of(drawing.nodes[site])});
}

std::string limit_text(const core::AdmissionLimit& limit) {
  if (limit.a_second) return "limit " + strings::format_count(limit.room) + "/s";
  return (limit.to == core::kNobody ? "limit " : "bulkhead ") + std::to_string(limit.inside) +
         " of " + std::to_string(limit.room);
}

// The worst of some breakers, and the fullest of some limits.
struct Guards {
  core::BreakerViewState breaker = core::BreakerViewState::closed;
  std::optional<core::AdmissionLimit> limit{};

  bool is_full() const {
    return limit && (limit->kept_out > 0 || (!limit->a_second && limit->inside >= limit->room));
  }
  void add(const core::BreakerView& view) { breaker = std::max(breaker, view.state); }
  void add(const core::AdmissionLimit& other) {
    if (!is_full()) limit = other;
  }
  void add_chips(const std::string& owner, const Box& anchor, std::vector<Chip>& chips) const {
    if (breaker != core::BreakerViewState::closed)
      chips.push_back({owner, breaker_text(breaker),
                       breaker == core::BreakerViewState::open ? Health::failing : Health::degraded,
                       anchor});
    if (limit)
      chips.push_back(
          {owner, limit_text(*limit), is_full() ? Health::failing : Health::normal, anchor});
  }
};

// Beside a ring, they stand at the client that has them.
void add_guard_chips(const DrawnNode& node, std::vector<Chip>& chips) {
  Guards guards;
  for (const core::BreakerView& view : node.switches) guards.add(view);
  for (const core::AdmissionLimit& limit : node.gates) guards.add(limit);
  guards.add_chips(node.name, shape_of(node), chips);
}

void add_guard_chips(const ClusterLayout& places, const Drawing& drawing, std::size_t index,
                     std::vector<Chip>& chips) {
  const DrawnConnection& line = drawing.connections[index];
  const bool is_first_to_callee =
      &*std::ranges::find(drawing.connections, line.callee, &DrawnConnection::callee) == &line;
  Guards guards;
  // In a narrow gap, a chip would lie on other lines too. The card at the arrow's tip then says it.
  const DrawnFrame& callee = drawing.frames[line.callee];
  if (std::abs(line.b.x - line.a.x) >= px(100) || callee.is_open ||
      callee.box.height() < px(diagram::kStripHeight - 1) ||
      callee.status != breaker_text(line.breaker))
    guards.breaker = line.breaker;
  for (std::size_t site = 0; site < places.sites.size(); ++site) {
    const std::size_t frame = places.sites[site].frame;
    const auto is_on_line = [&](core::NodeId to) {
      if (to == core::kNobody) return frame == line.callee && is_first_to_callee;
      return to <= places.site_of.size() && frame != line.callee &&
             places.line_between(frame, places.site_for(to).frame) == &places.lines[index];
    };
    for (const core::AdmissionLimit& limit : drawing.nodes[site].gates)
      if (is_on_line(limit.to)) guards.add(limit);
  }
  guards.add_chips(drawing.frames[line.caller].name + ">" + drawing.frames[line.callee].name,
                   point_box(line.at(0.5f)), chips);
}

Point nearest_in(const Box& box, Point to) {
  return {std::clamp(to.x, box.least.x, box.greatest.x),
          std::clamp(to.y, box.least.y, box.greatest.y)};
}

// Finds the nearest place where a chip covers no text and no node.
class ChipPlacer {
 public:
  ChipPlacer(const Drawing& drawing, const Box& room) : drawing_(drawing), room_(room) {
    if (drawing.frames.empty()) captions_ = occupied_by_nodes(drawing, room);
  }

  bool is_free(const Box& box) const {
    const Box around = grown(box, px(1));
    return shared_area(box, room_) >= box.width() * box.height() - 1 &&
           TextSpace::is_free(to_imvec(around.least), to_imvec(around.greatest)) &&
           std::ranges::none_of(drawing_.nodes, [&](const DrawnNode& node) {
             // A chip may lie on the edge of a frame, unless that holds nothing but its name.
             const Box shape = shape_of(node);
             const bool has_margin = node.shape == SiteShape::frame && shape.height() > px(36);
             return !has_margin && shared_area(box, shape) > 0;
           });
  }

  // Nullopt if there is none nearby.
  std::optional<Box> place(const Box& anchor, Point half) const {
    // The tile of a shard has room at the end of its last line.
    if (const Point corner = anchor.greatest - Point{px(6), px(3)}, start = corner - half * 2.0f;
        anchor.contains(start) && is_free({start, corner}))
      return Box{start, corner};
    const Point reach = (anchor.greatest - anchor.least) * 0.5f + half + Point{px(4), px(3)};
    std::optional<Box> best;
    float least = 0;
    for (const float down : {0.0f, -0.6f, 0.6f, -1.0f, 1.0f, -1.2f, 1.2f, -1.5f, 1.5f, -2.0f, 2.0f,
                             -3.0f, 3.0f, -4.5f, 4.5f, -6.5f, 6.5f})
      for (const float across :
           {0.0f, 0.5f, -0.5f, 1.0f, -1.0f, 1.2f, -1.2f, 1.5f, -1.5f, 2.2f, -2.2f}) {
        const Point center = anchor.center() + Point{across * reach.x, down * reach.y};
        const Box box{center - half, center + half};
        const Point near = nearest_in(box, anchor.center());
        float cost =
            distance(near, nearest_in(anchor, near)) + distance(center, anchor.center()) / 8;
        for (const Box& caption : captions_) cost += shared_area(box, caption) / px(20);
        for (const DrawnFrame& frame : drawing_.frames)
          cost += straddles(grown(box, px(2)), frame.box) ? px(36) : 0;
        if ((best && cost >= least) || !is_free(box)) continue;
        best = box;
        least = cost;
      }
    return best;
  }

 private:
  const Drawing& drawing_;
  const Box room_;
  std::vector<Box>
      captions_;  // Beside the nodes of a cluster. They give way, but should not have to.
};

}  // namespace

// Numbers are left out, so that a chip keeps its place while they change.
std::string Chip::key() const {
  std::string kind = text;
  if (!fault || !fault->far_ends.empty() || fault->slider)
    kind.erase(std::min(kind.find_first_of("0123456789"), kind.size()));
  return owner + ":" + kind + (fault ? fault->removal.front() : "");
}

Box Chip::cross() const {
  return {{box.greatest.x - px(kCrossWidth + 6), box.least.y}, box.greatest};
}

void Chips::paint(ImDrawList& list, const RunView& view, const ClusterLayout& places,
                  const Drawing& drawing, const std::vector<ActiveFault>& faults, const Box& room) {
  chips_.clear();
  for (const ActiveFault& fault : faults)
    chips_.push_back({drawing.nodes[places.site_of[fault.nodes.front() - 1]].name, fault.text,
                      fault.is_grave ? Health::failing : Health::degraded,
                      anchor_of(fault, places, drawing), fault});
  for (std::size_t i = 0; i < drawing.connections.size(); ++i)
    add_guard_chips(places, drawing, i, chips_);
  for (const DrawnNode& node : drawing.nodes)
    if (!places.is_system() && node.box) add_guard_chips(node, chips_);
  add_setting_chips(view, places, drawing, chips_);
  chips_.resize(std::min(chips_.size(), kMaxChips));
  if (chips_.empty()) return offsets_.clear();

  const ChipPlacer placer(drawing, room);
  const std::map<std::string, Point> offsets = std::exchange(offsets_, {});
  for (Chip& chip : chips_) {
    const float width = text_size(chip.text, ui().fonts.small).x +
                        px(2 * kChipPadding + (chip.fault ? kCrossWidth : 0));
    const Point half{width / 2, px(kChipHeight / 2)};
    const auto last = offsets.find(chip.key());
    const Point kept = chip.anchor.center() + (last != offsets.end() ? last->second : Point{});
    const bool stays = last != offsets.end() && placer.is_free({kept - half, kept + half});
    const std::optional<Box> box =
        stays ? Box{kept - half, kept + half} : placer.place(chip.anchor, half);
    if (!box) continue;
    chip.box = *box;
    offsets_[chip.key()] = box->center() - chip.anchor.center();
    paint_chip(list, chip);
  }
}

void Chips::paint_chip(ImDrawList& list, const Chip& chip) const {
  const Theme& t = theme();
  const Box& box = chip.box;
  const bool is_hovered = chip.fault && chip.key() == hovered_;
  const Color edge = diagram::color_of(chip.health, t.strong_line, t);
  const Point near = nearest_in(box, chip.anchor.center()), there = nearest_in(chip.anchor, near);
  if (distance(near, there) > px(12)) list.AddLine(to_imvec(near), to_imvec(there), edge, px(1));
  paint_pill(list, box, is_hovered ? t.raised : t.sunken, edge);
  draw_text(list, {box.least.x + px(kChipPadding), box.center().y - ui().fonts.small->FontSize / 2},
            chip.text, diagram::color_of(chip.health, t.text, t), ui().fonts.small);
  TextSpace::take(to_imvec(box.least), to_imvec(box.greatest));
  const std::string name = chip.owner + ":" + chip.text;
  add_test_probe((chip.fault ? "chip:" : "sign:") + name, to_imvec(box.least),
                 to_imvec(box.greatest));
  if (!chip.fault) return;
  const Box cross = chip.cross();
  paint_cross(list, cross.center() - Point{px(2), 0}, px(3),
              is_hovered && is_on_cross_ ? t.text : edge, px(1.4f));
  add_test_probe("remove:" + name, to_imvec(cross.least), to_imvec(cross.greatest));
}

bool Chips::handle_mouse(bool is_free, TopologyMenu& menu, ActionQueue& actions) {
  const Point mouse = to_point(ImGui::GetMousePos());
  const auto chip = std::ranges::find_if(chips_, [&](const Chip& candidate) {
    return candidate.fault && candidate.box.contains(mouse);
  });
  hovered_ = is_free && chip != chips_.end() ? chip->key() : "";
  if (hovered_.empty()) return false;
  is_on_cross_ = chip->cross().contains(mouse);
  if (!ImGui::IsMouseReleased(0) && !ImGui::IsMouseReleased(1)) return true;
  const ActiveFault& fault = *chip->fault;
  if (is_on_cross_ && ImGui::IsMouseReleased(0)) actions.issue_command(fault.removal);
  else if (fault.slider) menu.open_for_amount(*fault.slider, fault.amount);
  else if (fault.far_ends.empty()) menu.open_for_nodes(fault.nodes);
  else menu.open_for_link(fault.nodes, fault.far_ends);
  return true;
}

std::string Chips::tooltip_text() const {
  const auto chip = std::ranges::find(chips_, hovered_, &Chip::key);
  if (chip == chips_.end() || !chip->fault) return "";
  if (!is_on_cross_) return "Click to adjust this fault, or click its cross to remove it.";
  return "Remove this fault (" + strings::join(chip->fault->removal, ", ") + ").";
}

}  // namespace window
