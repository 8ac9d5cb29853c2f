#include "app/window/panels/topology/tools/fault_plan.h"

#include "app/window/panels/topology/overload.h"
#include "app/window/panels/topology/regions/region_state.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

using namespace std::chrono_literals;

// Each is large enough to show in the plots. Its chip changes it.
constexpr core::Duration kToolSlowStep = 10ms, kToolDelay = 200ms, kToolSkew = 5s;

bool have_common_node(const Ids& some, const Ids& others) {
  return std::ranges::find_first_of(some, others) != some.end();
}

class FaultPlanner {
 public:
  FaultPlanner(const FaultTarget& target, const FaultContext& context)
      : target_(target), context_(context), view_(context.view), places_(context.places) {}

  FaultPlan partition() const {
    if (is_place()) return {"Cut off " + target_.name, {"isolate " + selector()}};
    if (is_line())
      return {"Cut " + target_.name, {"partition " + selector() + " | " + list(target_.far_ends)}};
    if (has_peers())
      return {"Cut off " + target_.name + " from its peers", {"isolate " + selector()}};
    Ids own = target_.nodes, others;
    const NodeSite& site = places_.site_for(own.front());
    if (places_.is_system() && own == places_.group_frames[site.frame].owner().nodes)
      own = places_.line_end(site.frame);
    for (const record::NodeInfo& node : view_.run.header().nodes) {
      const auto reaches = [&](core::NodeId id) {
        return places_.site_for(id).group != places_.site_for(node.id).group &&
               places_.linked(id, node.id);
      };
      if (!have_common_node({node.id}, own) && std::ranges::any_of(target_.nodes, reaches))
        others.push_back(node.id);
    }
    if (others.empty()) return {"Nothing is connected to " + target_.name};
    return {"Cut off " + target_.name, {"partition " + list(own) + " | " + list(others)}};
  }

  FaultPlan crash() const {
    if (is_line()) return {"A line cannot crash. Use Partition to cut it."};
    Ids up = target_.nodes;
    std::erase_if(up, [&](core::NodeId id) { return !view_.moment.nodes[id - 1].spell.up; });
    if (up.empty()) return {"It is down already. Use Heal to restart it."};
    return {"Crash " + machine_name(), {"crash " + (is_place() ? selector() : list(up))}};
  }

  FaultPlan slow() const {
    const std::string delay = " by " + core::text(kToolDelay) + " each way";
    if (is_line() || is_place())
      return {"Delay " + std::string(is_line() ? "" : "the links of ") + target_.name + delay,
              {"delay " + selector() + " <-> " + (is_line() ? list(target_.far_ends) : "rest") +
               " " + core::text(kToolDelay)}};
    const core::Duration step = std::max(kToolSlowStep, 2 * faults().slow);
    return {"Slow " + machine_name() + " down to " + strings::format_duration(step) + " a message",
            {"slow " + selector() + " " + core::text(step)}};
  }

  FaultPlan skew() const {
    if (is_line()) return {"A line has no clock. Point at a node or a group."};
    const auto ahead = std::chrono::round<std::chrono::milliseconds>(faults().skew) + kToolSkew;
    return {"Set the clock of " + machine_name() + " 5 s ahead",
            {"skew " + selector() + (ahead.count() < 0 ? " " : " +") +
             core::text(core::Duration(ahead))}};
  }

  // A line is overloaded by way of its callee, and a region by way of its servers.
  FaultPlan overload() const {
    Ids nodes = target_.nodes;
    if (is_line() && !places_.calls(target_.far_ends.front(), nodes.front()))
      nodes = target_.far_ends;
    const auto is_client = [&](core::NodeId id) { return places_.group_of(id).clients; };
    if (!std::ranges::all_of(nodes, is_client)) std::erase_if(nodes, is_client);
    const OverloadCommand command =
        overload_command(view_, nodes, context_.settings.settings_at(view_),
                         context_.settings.initial_values(), target_.shard);
    if (!command.squeeze.empty()) {
      FaultPlan plan{"Overload " + target_.name + ", and take away most of its CPU",
                     {command.squeeze}};
      if (!command.give.empty()) plan.commands.insert(plan.commands.begin(), command.give);
      return plan;
    }
    if (command.give.empty()) return {"No users are running that could overload it."};
    if (command.bottleneck.empty()) return {"Overload " + target_.name, {command.give}};
    return {"Overload " + target_.name + ". On the way, " + command.bottleneck +
                " is overloaded first.",
            {command.give}};
  }

  FaultPlan heal() const {
    const bool is_everything = target_.nodes.empty();
    FaultPlan plan{"Heal " + (is_everything ? "everything" : target_.name)};
    if (is_everything &&
        std::ranges::any_of(view_.moment.links, [](const auto& link) { return link.faults.cut; }))
      plan.commands.emplace_back("heal");
    for (const Cut& cut : context_.cuts)
      if (!is_everything && is_concerned(cut.a, cut.b))
        plan.commands.push_back(heal_command(view_.run.header().nodes, cut));
    for (const ActiveFault& fault : context_.faults)
      if (is_everything || is_concerned(fault.nodes, fault.far_ends))
        plan.commands.insert(plan.commands.end(), fault.removal.begin(), fault.removal.end());
    return plan.commands.empty() ? FaultPlan{"There is nothing to heal here."} : plan;
  }

 private:
  bool is_line() const { return !target_.far_ends.empty(); }
  bool is_place() const { return target_.place.region != core::Region::none; }
  std::string list(const Ids& ids) const { return format_node_list(view_.run.header().nodes, ids); }
  std::string selector() const {
    return is_place() ? core::location_text(target_.place) : list(target_.nodes);
  }
  const timeline::NodeFaults& faults() const {
    return view_.moment.nodes[target_.nodes.front() - 1].around;
  }
  // A shard has no machine or clock of its own.
  std::string machine_name() const {
    return target_.shard ? list(target_.nodes) + " (it serves " + target_.name + ")" : target_.name;
  }

  // Cutting off a node from peers that it never talks to would do nothing.
  bool has_peers() const {
    const GroupLayout& group = places_.group_of(target_.nodes.front());
    const world::Kind* const kind = kind_of_node(view_, *view_.run.node(target_.nodes.front()));
    const bool is_one_group = &places_.group_of(target_.nodes.back()) == &group;
    return is_one_group && target_.nodes.size() * group.cells < group.nodes.size() &&
           !group.clients && (kind == nullptr || !kind->calls_interfaces());
  }

  bool is_concerned(const Ids& near, const Ids& far) const {
    if (!is_line())
      return have_common_node(near, target_.nodes) || have_common_node(far, target_.nodes);
    return (have_common_node(near, target_.nodes) && have_common_node(far, target_.far_ends)) ||
           (have_common_node(far, target_.nodes) && have_common_node(near, target_.far_ends));
  }

  const FaultTarget& target_;
  const FaultContext& context_;
  const RunView& view_;
  const ClusterLayout& places_;
};

}  // namespace

FaultTarget fault_target(const Nodes& nodes, const ClusterLayout& places, const Drawing& drawing,
                         HitResult under, core::Location place) {
  using What = HitResult::Kind;
  const auto link_between = [&](core::NodeId from, core::NodeId to) {
    return FaultTarget{"the link between " + nodes[from - 1].name + " and " + nodes[to - 1].name,
                       places.site_for(from).nodes, places.site_for(to).nodes};
  };
  const std::size_t i = under.index;
  if (under.what == What::node) return {drawing.nodes[i].name, places.sites[i].nodes};
  if (under.what == What::link) return link_between(drawing.links[i].from, drawing.links[i].to);
  if (under.what == What::flow) return link_between(drawing.flows[i].from, drawing.flows[i].to);
  if (under.what == What::connection) {
    const FrameLine& line = places.lines[i];
    const std::string &from = drawing.frames[line.from].name, &to = drawing.frames[line.to].name;
    return {drawing.connections[i].has_arrow ? "the line from " + from + " to " + to
                                             : "the line between " + from + " and " + to,
            places.line_end(line.from), places.line_end(line.to)};
  }
  if (under.what == What::shard) {
    const DrawnShard& shard = drawing.frames[i].shards[under.shard];
    if (shard.leader != core::kNobody)
      return {.name = shard.name + " of " + drawing.frames[i].name,
              .nodes = {shard.leader},
              .shard = shard.id};
  }
  if (under.what == What::header || under.what == What::frame || under.what == What::shard) {
    const GroupFrame& frame = places.group_frames[i];
    if (frame.is_container && !frame.is_region()) return {frame.name, places.line_end(i)};
    if (frame.parent)
      return {frame.name + " in " + places.group_frames[*frame.parent].name, frame.owner().nodes};
    if (!frame.is_container) return {"all of " + frame.name, frame.owner().nodes};
  }
  if (place.region == core::Region::none) return {};
  return {.name = location_title(place), .nodes = nodes_in(places, place), .place = place};
}

FaultPlan plan_fault(Tool tool, const FaultTarget& target, const FaultContext& context) {
  const FaultPlanner planner(target, context);
  if (tool == Tool::heal) return planner.heal();
  if (target.nodes.empty()) return {};
  switch (tool) {
    case Tool::partition:
      return planner.partition();
    case Tool::crash:
      return planner.crash();
    case Tool::slow:
      return planner.slow();
    case Tool::skew:
      return planner.skew();
    case Tool::overload:
      return planner.overload();
    default:
      return {};
  }
}

}  // namespace window
