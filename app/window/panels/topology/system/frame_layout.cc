#include "app/window/panels/topology/system/frame_layout.h"

#include "app/library/design_text.h"
#include "app/window/pages/canvas/draft.h"
#include "app/window/panels/topology/system/frame_content.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/output/diagram/system_graph.h"

namespace window {
namespace {

using diagram::Direction;

// With more frames, a person wants the overview first.
constexpr std::size_t kMaxFramesOpenedAtFirst = 8;

bool is_helper(const world::System& system, const world::Group& group) {
  return group.kind->descriptor.is_sidecar || group.kind->transport != nullptr ||
         std::ranges::any_of(system.groups, [&](const world::Group& other) {
           return other.kind->descriptor.companion.kind == group.kind->name;
         });
}

// A run file may list other nodes than its lab does.
bool has_exactly_these_nodes(const world::System& system, const Nodes& nodes) {
  auto node = nodes.begin();
  for (const world::Group& group : system.groups) {
    if (group.kind == nullptr || group.count == 0) return false;
    for (std::size_t i = 0; i < group.count; ++i, ++node)
      if (node == nodes.end() || node->group != group.name ||
          catalog::find_kind(node->kind) == nullptr)
        return false;
  }
  return node == nodes.end();
}

// The callers of a registry send their requests straight to the nodes that it lists.
void add_direct_lines(const ClusterLayout& places, const world::System& system,
                      diagram::SystemGraph& graph) {
  const auto frame_of = [&](std::size_t group) {
    std::size_t frame = 0;
    while (std::ranges::count(graph.frames[frame], &system.groups[group]) == 0) ++frame;
    return frame;
  };
  for (std::size_t from = 0; from < places.groups.size(); ++from)
    for (const std::size_t to : places.groups[from].to) {
      const diagram::Edge edge{frame_of(from), frame_of(to)};
      if (edge.from == edge.to || std::ranges::count(graph.edges, edge) > 0) continue;
      graph.edges.push_back(edge);
      graph.carries_messages.push_back(false);
    }
}

// Empty unless a person has moved the boxes on the canvas.
std::vector<Point> centers_on_canvas(const guide::Lab& lab, const diagram::SystemGraph& graph) {
  if (lab.text.find(library::kBoxComment) == std::string::npos) return {};
  const Draft canvas = make_draft(lab, "", 0, lab.system);
  std::vector<Point> centers;
  for (const auto& groups : graph.frames) {
    const world::Group* const box = canvas.system.find(groups.front()->name);
    if (box == nullptr) return {};
    centers.push_back(canvas.spots[static_cast<std::size_t>(box - canvas.system.groups.data())]);
  }
  return centers;
}

struct FramePlan {
  Direction direction{};
  FrameStyle style{};
  std::vector<bool> is_open;  // By frame.
};

// Finds the plan that shows most and still fits.
class FrameFitter {
 public:
  FrameFitter(const diagram::Arrangement& arrangement, const std::vector<FrameContent>& frames,
              const FrameChoices& choices, Point room)
      : arrangement_(arrangement), frames_(frames), room_(room) {
    for (std::size_t i = 0; i < frames.size(); ++i) {
      const auto chosen = choices.is_open.find(frames[i].name());
      const bool is_free = chosen == choices.is_open.end();
      const bool opens = frames[i].opens_by_itself() && frames.size() <= kMaxFramesOpenedAtFirst;
      wanted_.push_back(is_free ? opens : chosen->second && frames[i].can_open());
      if (is_free && opens) closable_.push_back(i);
    }
  }

  // Strips take the room that is left, to say more.
  std::vector<Point> grown_sizes(const FramePlan& plan) const {
    std::vector<Point> best = sizes(plan);
    if (plan.style != FrameStyle::strips) return best;
    for (const Point wanted : {Point{128, 0}, {0, 63}, {144, 0}, {160, 0}, {176, 0}}) {
      std::vector<Point> larger = best;
      for (Point& size : larger) size = box_around(size, wanted).greatest;
      const Point extent = arrangement_.extent(larger, plan.direction);
      if (extent.x <= room_.x && extent.y <= room_.y) best = larger;
    }
    return best;
  }

  FramePlan best_plan() const {
    std::vector<FramePlan> plans;
    for (const Direction direction : {Direction::rightward, Direction::downward})
      for (const FrameStyle style : {FrameStyle::roomy, FrameStyle::tight, FrameStyle::plain,
                                     FrameStyle::strips, FrameStyle::tags})
        plans.push_back(closed_to_fit({direction, style, wanted_}));
    return *std::ranges::max_element(plans, {}, [&](const FramePlan& plan) { return merit(plan); });
  }

 private:
  std::vector<Point> sizes(const FramePlan& plan) const {
    std::vector<Point> all;
    for (std::size_t i = 0; i < frames_.size(); ++i)
      all.push_back(frames_[i].size(plan.is_open[i], plan.style));
    return all;
  }

  // 0 if it fits; otherwise by what share it is too wide, plus by what share it is too high.
  float overflow(const FramePlan& plan) const {
    const Point extent = arrangement_.extent(sizes(plan), plan.direction);
    return std::max(0.0f, extent.x / room_.x - 1) + std::max(0.0f, extent.y / room_.y - 1);
  }

  // Figures count for about as much as one open frame, and so does reading from left to right.
  float merit(const FramePlan& plan) const {
    constexpr std::array kOfStyle{5.5f, 5.0f, 4.0f, 2.5f, -6.0f};
    if (const float excess = overflow(plan); excess > 0) return -100 - excess;
    return 3.5f * static_cast<float>(std::count(plan.is_open.begin(), plan.is_open.end(), true)) +
           kOfStyle[static_cast<std::size_t>(plan.style)] +
           (plan.direction == Direction::rightward ? 4 : 0);
  }

  // Closes the frame that helps most, until it fits. Some may then fit again after all.
  FramePlan closed_to_fit(FramePlan plan) const {
    std::vector<std::size_t> open = closable_;
    while (!open.empty() && overflow(plan) > 0) {
      const auto best = std::ranges::min_element(open, {}, [&](std::size_t frame) {
        FramePlan trial = plan;
        trial.is_open[frame] = false;
        return overflow(trial);
      });
      plan.is_open[*best] = false;
      open.erase(best);
    }
    for (const std::size_t frame : closable_) {
      FramePlan trial = plan;
      trial.is_open[frame] = true;
      if (overflow(trial) == 0) plan = trial;
    }
    return plan;
  }

  const diagram::Arrangement& arrangement_;
  const std::vector<FrameContent>& frames_;
  const Point room_;
  std::vector<bool> wanted_;           // By frame: it is open if there is room.
  std::vector<std::size_t> closable_;  // Those that the person has not asked for.
};

}  // namespace

bool is_system(const Nodes& nodes, const world::System& system) {
  if (nodes.empty() || nodes[0].location.region != core::Region::none ||
      !has_exactly_these_nodes(system, nodes))
    return false;
  std::size_t servers = 0;
  bool has_caller = false;
  for (const world::Group& group : system.groups) {
    if (group.cells > 1) return false;
    if (group.kind->descriptor.generates_load() || is_helper(system, group)) continue;
    ++servers;
    has_caller = has_caller || group.kind->calls_interfaces();
  }
  return has_caller && servers > 1;
}

ClusterLayout place_system(const Nodes& nodes, const guide::Lab& lab, const FrameChoices& choices,
                           Point room) {
  ClusterLayout places{.groups = collect_groups(nodes, lab.system.groups),
                       .sites = {},
                       .site_of = std::vector<std::size_t>(nodes.size()),
                       .node_radius = kFramedNodeRadius};
  diagram::SystemGraph graph = diagram::graph_of(lab.system);
  add_direct_lines(places, lab.system, graph);
  std::vector<FrameContent> frames;
  for (const auto& members : graph.frames) {
    std::vector<std::size_t> groups;
    for (const world::Group* group : members)
      groups.push_back(static_cast<std::size_t>(group - lab.system.groups.data()));
    frames.emplace_back(places, nodes, std::move(groups));
  }

  room = {std::max(room.x, 60.0f), std::max(room.y, 60.0f)};
  const diagram::Arrangement arrangement(frames.size(), graph.edges, centers_on_canvas(lab, graph));
  const FrameFitter fitter(arrangement, frames, choices, room);
  const FramePlan plan = fitter.best_plan();
  diagram::Layout layout = arrangement.lay_out(fitter.grown_sizes(plan), plan.direction, room);
  for (std::size_t i = 0; i < frames.size(); ++i)
    if (const auto offset = choices.offsets.find(frames[i].name()); offset != choices.offsets.end())
      layout.boxes[i] = diagram::moved(layout.boxes[i], offset->second);
  if (!choices.offsets.empty()) layout = arrangement.connect(layout.boxes);

  for (std::size_t i = 0; i < frames.size(); ++i)
    frames[i].place(places, layout.boxes[i], plan.is_open[i], plan.style);
  for (std::size_t i = 0; i < graph.edges.size(); ++i)
    places.lines.push_back(
        {graph.edges[i].from, graph.edges[i].to, layout.routes[i], graph.carries_messages[i]});
  return places;
}

}  // namespace window
