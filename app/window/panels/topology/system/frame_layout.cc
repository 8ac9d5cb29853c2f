#include "app/window/panels/topology/system/frame_layout.h"

#include "app/library/design_text.h"
#include "app/window/pages/canvas/draft.h"
#include "app/window/panels/topology/system/frame_content.h"
#include "app/window/panels/topology/system/frame_graph.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/output/diagram/shapes.h"

namespace window {
namespace {

using diagram::Direction;

// With more groups, a person wants the overview first.
constexpr std::size_t kMaxGroupsOpenedAtFirst = 8;

// Empty unless a person has moved the boxes on the canvas.
std::vector<Point> centers_on_canvas(const guide::Lab& lab, const FrameGraph& graph,
                                     const Additions& added) {
  if (!lab.text.contains(library::kBoxComment)) return {};
  const Draft canvas = make_draft(lab, "", 0, lab.system);
  std::vector<Point> centers;
  for (const GroupFrame& frame : graph.frames) {
    const world::Group* const box = canvas.system.find(frame.name);
    if (box == nullptr || frame.is_container) return {};
    centers.push_back(canvas.spots[static_cast<std::size_t>(box - canvas.system.groups.data())]);
  }
  for (const auto& [name, spot] : added.boxes) centers.push_back(spot);
  return centers;
}

struct FramePlan {
  diagram::Orientation orientation{};
  FrameStyle style{};
  std::vector<bool> is_open;  // By group.
};

// Finds the plan that shows most and still fits. An editor's boxes and lines follow the others.
class FrameFitter {
 public:
  FrameFitter(const Nodes& nodes, const guide::Lab& lab, const ClusterLayout& places,
              FrameGraph graph, const FrameChoices& choices, Point room)
      : places_(places),
        choices_(choices),
        graph_(std::move(graph)),
        added_(choices.edits.value_or(Additions{})),
        room_(room),
        nesting_(with_additions(graph_.nested()), centers_on_canvas(lab, graph_, added_)) {
    for (const GroupFrame& frame : graph_.frames) frames_.emplace_back(places, nodes, frame);
    // Without services, the clusters are what the stage is about.
    const bool has_services = std::ranges::any_of(lab.system.groups, [](const world::Group& group) {
      return group.kind->calls_interfaces() && !group.kind->descriptor.generates_load();
    });
    for (const GroupLayout& group : places.groups)
      worth_of_opening_.push_back(has_services || group.clients ? 3.5f : 11);
    plan_ = best_plan();
  }

  bool fits() const { return overflow(plan_) == 0; }

  ClusterLayout place() const {
    diagram::Layout layout = nesting_.lay_out(grown_sizes(), plan_.orientation, room_);
    for (std::size_t i = 0; i < frames_.size(); ++i)
      if (const auto offset = choices_.offsets.find(graph_.frames[i].name);
          offset != choices_.offsets.end() && !graph_.frames[i].parent)
        nesting_.move(i, offset->second, layout);
    ClusterLayout places = places_;
    places.node_radius = framed_node_radius(plan_.style);
    for (std::size_t i = 0; i < frames_.size(); ++i)
      frames_[i].place(places, layout.boxes[i], is_open(frames_[i], plan_), plan_.style);
    for (std::size_t i = 0; i < added_.boxes.size(); ++i)
      places.added_boxes[added_.boxes[i].first] = layout.boxes[frames_.size() + i];
    places.lines = graph_.lines;
    auto route = layout.routes.begin();
    for (FrameLine& line : places.lines) line.route = *route++;
    for (const auto& ends : added_.lines) places.added_lines[ends] = *route++;
    return places;
  }

 private:
  std::optional<std::size_t> box_of(const std::string& group) const {
    for (std::size_t i = 0; i < added_.boxes.size(); ++i)
      if (added_.boxes[i].first == group) return graph_.frames.size() + i;
    for (std::size_t i = 0; i < graph_.frames.size(); ++i)
      for (const GroupPart& part : graph_.frames[i].parts)
        if (places_.groups[part.group].name == group) return i;
    return std::nullopt;
  }

  diagram::NestedGraph with_additions(diagram::NestedGraph graph) {
    std::erase_if(added_.lines, [&](const auto& ends) {
      return !box_of(ends.first) || !box_of(ends.second) ||
             box_of(ends.first) == box_of(ends.second);
    });
    graph.parents.resize(graph.parents.size() + added_.boxes.size());
    for (const auto& [from, to] : added_.lines) graph.edges.push_back({*box_of(from), *box_of(to)});
    return graph;
  }

  static bool is_open(const FrameContent& content, const FramePlan& plan) {
    return content.can_open() && plan.is_open[content.frame().owner().group];
  }

  std::vector<Point> sizes(const FramePlan& plan) const {
    std::vector<Point> all;
    for (const FrameContent& content : frames_)
      all.push_back(content.size(is_open(content, plan), plan.style));
    all.resize(all.size() + added_.boxes.size(),
               plan.style < FrameStyle::strips ? kBoxSize : Point{120, diagram::kStripHeight});
    return all;
  }

  bool fits(const std::vector<Point>& sizes, float share_of_width = 1) const {
    const Point extent = nesting_.extent(sizes, plan_.orientation);
    return extent.x <= share_of_width * room_.x && extent.y <= room_.y;
  }

  // Small frames take the room that is left, to say more.
  std::vector<Point> grown_sizes() const {
    std::vector<Point> best = sizes(plan_);
    if (plan_.style < FrameStyle::strips) return with_wider_clusters(std::move(best));
    for (const Point wanted : {Point{76, 0},
                               {0, diagram::kStripHeight},
                               {92, 0},
                               {108, 0},
                               {128, 0},
                               {0, 63},
                               {144, 0},
                               {160, 0},
                               {176, 0}}) {
      std::vector<Point> larger = best;
      for (Point& size : larger) size = box_around(size, wanted).greatest;
      if (fits(larger)) best = larger;
    }
    return best;
  }

  // Long links are easy to cut, and leave room for the labels of faults. The lines between frames keep their share.
  std::vector<Point> with_wider_clusters(std::vector<Point> best) const {
    constexpr float kShareOfFrames = 0.78f, kStep = 1.12f;
    constexpr int kSteps = 4;
    if (graph_.frames.front().is_container || plan_.style == FrameStyle::spacious) return best;
    for (int step = 0; step < kSteps; ++step) {
      std::vector<Point> wider = best;
      for (std::size_t i = 0; i < frames_.size(); ++i)
        if (is_open(frames_[i], plan_) && frames_[i].has_rings())
          wider[i].x = std::floor(wider[i].x * kStep);
      if (fits(wider, kShareOfFrames)) best = wider;
    }
    return best;
  }

  FramePlan best_plan() const {
    std::vector<bool> wanted(places_.groups.size());
    std::set<std::size_t> owners, closable;  // The person has not asked for the latter.
    for (const GroupFrame& frame : graph_.frames)
      if (!frame.is_container) owners.insert(frame.owner().group);
    for (const FrameContent& content : frames_) {
      if (!content.can_open()) continue;
      const std::size_t group = content.frame().owner().group;
      if (const auto chosen = choices_.is_open.find(content.frame().name);
          chosen != choices_.is_open.end()) {
        wanted[group] = chosen->second;
      } else if (content.opens_by_itself() && owners.size() <= kMaxGroupsOpenedAtFirst) {
        wanted[group] = true;
        closable.insert(group);
      }
    }
    std::vector<FramePlan> plans;
    for (const diagram::Orientation orientation : nesting_.orientations())
      for (const FrameStyle style : {FrameStyle::spacious, FrameStyle::roomy, FrameStyle::tight,
                                     FrameStyle::plain, FrameStyle::strips, FrameStyle::tags})
        plans.push_back(closed_to_fit({orientation, style, wanted}, closable));
    return *std::ranges::max_element(plans, {}, [&](const FramePlan& plan) { return merit(plan); });
  }

  // 0 if it fits; otherwise by what share it is too wide, plus by what share it is too high.
  float overflow(const FramePlan& plan) const {
    const Point extent = nesting_.extent(sizes(plan), plan.orientation);
    return std::max(0.0f, extent.x / room_.x - 1) + std::max(0.0f, extent.y / room_.y - 1);
  }

  // Figures count for about as much as one open frame, and so does reading from left to right.
  float merit(const FramePlan& plan) const {
    constexpr std::array kOfStyle{5.8f, 5.5f, 5.0f, 4.0f, 2.5f, -6.0f};
    if (const float excess = overflow(plan); excess > 0) return -100 - excess;
    const auto [outer, inner, rows] = plan.orientation;
    float open = 0;
    for (std::size_t group = 0; group < plan.is_open.size(); ++group)
      open += plan.is_open[group] ? worth_of_opening_[group] : 0;
    // Regions have no order, and a cluster with its clients needs its room more.
    const bool is_ordered = !graph_.frames.front().is_region() && (frames_.size() > 2 || open == 0);
    const bool has_containers = graph_.frames.front().is_container;
    return open + kOfStyle[static_cast<std::size_t>(plan.style)] +
           (outer == Direction::rightward ? (is_ordered ? 4 : 0.4f) : 0) +
           (has_containers && inner == Direction::rightward ? 1.0f : 0) + (rows == 1 ? 1.0f : 0);
  }

  // Closes the group that matters least and helps most, until it fits. Some may then fit again after all.
  FramePlan closed_to_fit(FramePlan plan, const std::set<std::size_t>& closable) const {
    std::set<std::size_t> open = closable;
    while (!open.empty() && overflow(plan) > 0) {
      const auto best = std::ranges::min_element(open, {}, [&](std::size_t group) {
        FramePlan trial = plan;
        trial.is_open[group] = false;
        return std::pair{worth_of_opening_[group], overflow(trial)};
      });
      plan.is_open[*best] = false;
      open.erase(best);
    }
    for (const std::size_t group : closable) {
      FramePlan trial = plan;
      trial.is_open[group] = true;
      if (!plan.is_open[group] && overflow(trial) == 0) plan = trial;
    }
    return plan;
  }

  const ClusterLayout& places_;
  const FrameChoices& choices_;
  const FrameGraph graph_;
  Additions added_;
  const Point room_;
  const diagram::Nesting nesting_;
  std::vector<FrameContent> frames_;
  std::vector<float> worth_of_opening_;  // By group.
  FramePlan plan_;
};

}  // namespace

bool can_have_frames(const Nodes& nodes, const world::System& system) {
  auto node = nodes.begin();
  for (const world::Group& group : system.groups) {
    if (group.kind == nullptr || group.count == 0) return false;
    for (std::size_t i = 0; i < group.count; ++i, ++node)
      if (node == nodes.end() || node->group != group.name ||
          catalog::find_kind(node->kind) == nullptr)
        return false;
  }
  return !nodes.empty() && node == nodes.end();
}

bool is_system(const Nodes& nodes, const world::System& system) {
  if (!can_have_frames(nodes, system)) return false;
  if (nodes[0].location.region != core::Region::none) return true;
  const std::vector<GroupLayout> groups = collect_groups(nodes, system.groups);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const world::Kind& kind = *system.groups[i].kind;
    // A client that generates no load, such as a log's consumer, is a further stage of the system.
    const bool takes_part = kind.calls_interfaces() || groups[i].clients;
    if (kind.works || groups[i].cells > 1 || (takes_part && !kind.descriptor.generates_load()))
      return true;
  }
  // The lines from clients to several rings would cross those rings.
  const auto is_ring = [](const GroupLayout& group) {
    return !group.clients && group.nodes.size() > 1;
  };
  return std::ranges::count_if(groups, is_ring) > 1 &&
         std::ranges::any_of(groups, &GroupLayout::clients);
}

ClusterLayout place_system(const Nodes& nodes, const guide::Lab& lab,
                           std::vector<core::Location> locations, const FrameChoices& choices,
                           Point room) {
  if (std::ranges::count(locations, core::Region::none, &core::Location::region) > 0)
    locations.clear();
  room = {std::max(room.x, 60.0f), std::max(room.y, 60.0f)};
  const ClusterLayout places = connect_hosts(nodes, lab.system, std::move(locations));
  const auto fit = [&](FrameGraph graph, const FrameChoices& wanted) {
    return FrameFitter(nodes, lab, places, std::move(graph), wanted, room);
  };
  const FrameGraph nested = frame_graph(nodes, lab.system, places, !choices.edits);
  const FrameFitter fitter = fit(nested, choices);
  // Containers do not give way to a frame that the person has opened.
  if (fitter.fits() || !nested.frames.front().is_container || fit(nested, {}).fits())
    return fitter.place();
  return fit(frame_graph(nodes, lab.system, places, false), choices).place();
}

float framed_area(const Nodes& nodes, const guide::Lab& lab, Point room) {
  std::vector<core::Location> locations;
  for (const record::NodeInfo& node : nodes) locations.push_back(node.location);
  const ClusterLayout places = place_system(nodes, lab, std::move(locations), {}, room);
  const Box bounds = places.bounds();
  if (bounds.width() > room.x + 3 || bounds.height() > room.y + 3) return 0;
  float area = 0;
  for (const GroupFrame& frame : places.group_frames)
    area += frame.is_container ? 0 : frame.box.width() * frame.box.height();
  return area;
}

}  // namespace window
