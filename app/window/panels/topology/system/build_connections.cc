// Builds the one line between two frames, from the outcome of the calls that it carries.
#include <map>

#include "app/window/panels/topology/build_drawing.h"
#include "app/window/panels/topology/tools/link_faults.h"
#include "labs/engine/outcome/holdup.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace window {
namespace {

// What travels on one line.
struct Traffic {
  // Its share of the outcome's calls.
  double calls = 0, failed_calls = 0, retries = 0;
  std::map<std::pair<std::size_t, std::size_t>, double> calls_by_groups;  // From caller to callee.
  // Messages from the line's start. Those that were lost on the way back have failed too.
  double sent = 0, failed = 0, again = 0, sent_back = 0;
  std::map<core::NodeId, double> sent_to;
};

class ConnectionBuilder {
 public:
  ConnectionBuilder(const RunView& view, const ClusterLayout& places, const Viewport& lens)
      : view_(view),
        places_(places),
        lens_(lens),
        recent_(view.line.recent_outcome(view.at)),
        counts_(places.lines.size()) {
    for (const timeline::LinkTraffic& item : view.line.traffic_between(recent_.from, recent_.until))
      count(item);
    for (const outcome::Connection& connection : recent_.connections)
      for (const outcome::Leg& leg : connection.legs) add_leg(leg);
  }

  bool is_busy(const DrawnLink& link) const { return busy_links_.contains({link.from, link.to}); }

  DrawnConnection build(std::size_t index) const {
    const FrameLine& line = places_.lines[index];
    DrawnConnection drawn{{lens_.camera.on_screen(line.route)}, line.from, line.to};
    drawn.carries_messages = line.carries_messages;
    if (places_.group_frames[line.from].is_region()) add_wide_area_traffic(counts_[index], drawn);
    else if (is_divided(line)) add_share_of_calls(counts_[index], drawn);
    else if (!add_subscriptions(drawn)) add_calls(counts_[index], drawn);
    if (!is_divided(line) && drawn.has_arrow) add_routes(drawn);
    drawn.is_idle = drawn.rate == 0;
    drawn.width = width_for(drawn.rate);
    if (drawn.label.empty()) drawn.label = rates_text(drawn);
    const Ids cut_off = cut_callees(line);
    drawn.has_link_fault = std::ranges::any_of(link_faults_, [&](const LinkFault& fault) {
      return !fault.is_of_nodes && fault.lies_on(places_, line);
    });
    drawn.is_broken = is_wholly_cut(line);
    if (drawn.is_broken && drawn.has_arrow) drawn.label.clear();  // The cut is there.
    if (drawn.is_broken) drawn.health = Health::failing;
    else if (places_.group_frames[line.to].is_container)
      drawn.health = std::max(drawn.health, cut_off.empty() ? Health::normal : Health::degraded);
    else if (!cut_off.empty() || lens_.hovered_line == index || has_hot_node(line, counts_[index]))
      add_branches(line, counts_[index], cut_off, drawn);
    return drawn;
  }

 private:
  const GroupLayout& owner_of(std::size_t frame) const {
    return places_.groups[places_.group_frames[frame].owner().group];
  }
  bool is_divided(const FrameLine& line) const {
    return places_.is_divided(places_.group_frames[line.from]) ||
           places_.is_divided(places_.group_frames[line.to]);
  }
  bool is_node(core::NodeId id) const { return id - 1 < places_.site_of.size(); }
  // Then a cut inside its frame shows which nodes are out of reach.
  bool is_split(const Ids& nodes) const {
    return std::ranges::any_of(view_.moment.links, [&](const timeline::LinkState& link) {
      return link.faults.cut && std::ranges::count(nodes, link.from) > 0 &&
             std::ranges::count(nodes, link.to) > 0;
    });
  }
  bool is_at(core::NodeId node, std::size_t end) const {
    const std::size_t frame = places_.site_for(node).frame;
    return frame == end || places_.group_frames[frame].parent == end;
  }

  // Null within one frame.
  Traffic* traffic_between(core::NodeId from, core::NodeId to) {
    const FrameLine* const line =
        places_.line_between(places_.site_for(from).frame, places_.site_for(to).frame);
    return line == nullptr ? nullptr
                           : &counts_[static_cast<std::size_t>(line - places_.lines.data())];
  }

  void count(const timeline::LinkTraffic& item) {
    if (!is_node(item.from) || !is_node(item.to)) return;
    if (places_.site_for(item.from).frame == places_.site_for(item.to).frame)
      busy_links_.insert(std::minmax(item.from, item.to));
    if (places_.calls(item.from, item.to))
      requests_[item.from][item.to] += static_cast<double>(item.sent);
    Traffic* const counts = traffic_between(item.from, item.to);
    if (counts == nullptr) return;
    counts->failed += static_cast<double>(item.failed + item.lost);
    if (!is_at(item.from, places_.lines[static_cast<std::size_t>(counts - counts_.data())].from)) {
      counts->sent_back += static_cast<double>(item.sent);
      return;
    }
    counts->sent += static_cast<double>(item.sent);
    counts->again += static_cast<double>(item.again);
    counts->sent_to[item.to] += static_cast<double>(item.sent);
  }

  // The nodes that a leg's calls have gone to, each with a weight. Where a client library or a registry has
  // chosen them, the outcome tells how the calls have ended, and only the messages tell which way they went.
  std::map<core::NodeId, double> targets_of(const outcome::Leg& leg) {
    const std::size_t group = places_.site_for(leg.callee).group;
    const GroupLayout& callee = places_.groups[group];
    const bool is_registry = std::ranges::count(places_.group_of(leg.caller).asks, group) > 0;
    if (!is_registry && !recent_.nodes[leg.callee - 1].has_library) return {{leg.callee, 1}};
    std::map<core::NodeId, double> targets = requests_[leg.caller];
    std::erase_if(targets, [&](const auto& target) {
      const std::size_t other = places_.site_for(target.first).group;
      if (is_registry) return std::ranges::count(callee.to, other) == 0;
      return other != group || callee.shard_of(target.first) != callee.shard_of(leg.callee);
    });
    if (targets.empty() && !is_registry) targets[leg.callee] = 1;
    return targets;
  }

  void add_leg(const outcome::Leg& leg) {
    if (!is_node(leg.caller) || !is_node(leg.callee)) return;
    const std::map<core::NodeId, double> targets = targets_of(leg);
    double total = 0;
    for (const auto& [target, weight] : targets) total += weight;
    for (const auto& [target, weight] : targets) {
      Traffic* const line = traffic_between(leg.caller, target);
      if (line == nullptr || weight == 0) continue;
      const double share = weight / total, calls = share * static_cast<double>(leg.calls);
      line->calls += calls;
      line->failed_calls += share * static_cast<double>(leg.failed);
      line->retries += share * static_cast<double>(leg.retries);
      line->calls_by_groups[{places_.site_for(leg.caller).group, places_.site_for(target).group}] +=
          calls;
    }
  }

  bool add_subscriptions(DrawnConnection& drawn) const {
    bool has_any = false;
    std::uint64_t waiting = 0;
    for (const outcome::Subscription& subscription : recent_.subscriptions) {
      if (subscription.broker != owner_of(drawn.caller).name ||
          subscription.subscriber != owner_of(drawn.callee).name)
        continue;
      has_any = true;
      drawn.rate += recent_.per_second(subscription.processed);
      drawn.health = std::max(drawn.health, subscription.health());
      waiting += subscription.waiting;
    }
    if (drawn.health != Health::normal && waiting > 0)
      drawn.label = strings::format_count(static_cast<double>(waiting)) + " behind";
    return has_any;
  }

  // Calls through a registry count for the line to the nodes that it lists.
  const outcome::Connection* find_calls(std::size_t from, std::size_t callee) const {
    const GroupLayout& caller = places_.groups[from];
    for (const std::size_t registry : caller.asks) {
      if (registry == callee) return nullptr;
      if (std::ranges::count(places_.groups[registry].to, callee) > 0)
        return recent_.find_connection(caller.name, places_.groups[registry].name);
    }
    return recent_.find_connection(caller.name, places_.groups[callee].name);
  }

  // A caller that reports no calls, such as a monitor, is judged by its messages.
  void add_calls(const Traffic& counts, DrawnConnection& drawn) const {
    const outcome::Connection* const calls =
        find_calls(places_.group_frames[drawn.caller].owner().group,
                   places_.group_frames[drawn.callee].owner().group);
    if (calls != nullptr) {
      drawn.rate = recent_.per_second(calls->calls);
      drawn.retries = recent_.per_second(calls->retries);
      drawn.failed_share = calls->failed_share();
      if (calls->is_breaker_open) drawn.breaker = core::BreakerViewState::open;
    } else {
      add_messages(counts, drawn);
    }
    judge_calls(drawn);
    if (const auto holdup = outcome::find_holdup(recent_, recent_.all);
        holdup && holdup->slow == calls)
      drawn.health = std::max(drawn.health, Health::degraded);
  }

  void add_share_of_calls(const Traffic& counts, DrawnConnection& drawn) const {
    if (counts.calls + counts.retries > 0) {
      drawn.rate = counts.calls * recent_.per_second(1);
      drawn.retries = counts.retries * recent_.per_second(1);
      drawn.failed_share = counts.calls > 0 ? counts.failed_calls / counts.calls : 0;
    } else {
      add_messages(counts, drawn);
    }
    judge_calls(drawn);
  }

  // It also carries what peers send each other, which are no calls.
  void add_wide_area_traffic(const Traffic& counts, DrawnConnection& drawn) const {
    const double messages = counts.sent + counts.sent_back;
    drawn.has_arrow = false;
    drawn.label = round_trip_text({.region = places_.group_frames[drawn.caller].region},
                                  {.region = places_.group_frames[drawn.callee].region});
    drawn.rate = messages * recent_.per_second(1) / 2;
    drawn.failed_share = std::max(counts.calls > 0 ? counts.failed_calls / counts.calls : 0,
                                  std::min(1.0, counts.failed / std::max(1.0, messages)));
    drawn.health = outcome::health_of(drawn.failed_share);
    for (const auto& [ends, calls] : counts.calls_by_groups)
      drawn.carried.emplace_back(
          places_.groups[ends.first].name + " \u2192 " + places_.groups[ends.second].name,
          calls * recent_.per_second(1));
    std::ranges::stable_sort(drawn.carried, std::greater{},
                             [](const auto& connection) { return connection.second; });
  }

  void add_messages(const Traffic& counts, DrawnConnection& drawn) const {
    drawn.rate = counts.sent * recent_.per_second(1);
    drawn.retries = counts.again * recent_.per_second(1);
    drawn.failed_share = counts.sent > 0 ? std::min(1.0, counts.failed / counts.sent) : 0;
  }

  // Where a proxy's routes part, each line says which of them it carries.
  void add_routes(DrawnConnection& drawn) const {
    constexpr std::size_t kMostNamed = 2;
    if (lens_.settings == nullptr || owner_of(drawn.caller).to.size() < 2) return;
    const world::Group& callee =
        view_.lab.system.groups[places_.group_frames[drawn.callee].owner().group];
    // A route without a target leads to the first group that has the endpoint.
    const auto group_with = [&](const std::string& endpoint) {
      for (const std::size_t group : owner_of(drawn.caller).to)
        if (std::ranges::count(view_.lab.system.groups[group].contract.offer.endpoints, endpoint) >
            0)
          return places_.groups[group].name;
      return std::string();
    };
    std::vector<std::string> names;
    for (const auto& [setting, text] :
         (*lens_.settings)[owner_of(drawn.caller).nodes.front() - 1]) {
      if (!setting.starts_with(routes::kSettingPrefix)) continue;
      const std::string name = setting.substr(routes::kSettingPrefix.size());
      routes::Route route;
      if (!text.empty() && !routes::parse_route(text, route).empty()) continue;
      if ((route.group.empty() ? group_with(name) : route.group) == callee.name)
        names.push_back(name);
    }
    if (!names.empty() && names.size() <= kMostNamed && names.front() != callee.name)
      drawn.carried.emplace_back(strings::join(names, ", "), drawn.rate);
  }

  // Relative to the busiest connection, so that the main path stands out at any load.
  float width_for(double rate) const {
    constexpr double kThinnest = 1.4, kThickest = 5.6;
    double busiest = std::max(1.0, rate);
    for (const outcome::Connection& calls : recent_.connections)
      busiest = std::max(busiest, recent_.per_second(calls.calls));
    const double widest = std::clamp(2 * std::log10(busiest), kThinnest, kThickest);
    return static_cast<float>(std::lerp(kThinnest, widest, std::pow(rate / busiest, 0.75)));
  }

  static void judge_calls(DrawnConnection& drawn) {
    drawn.health = outcome::health_of(drawn.failed_share);
    // A breaker is a state of this very moment, and its failures enter the stretch only with the next tick.
    if (drawn.breaker == core::BreakerViewState::open)
      drawn.health = std::max(drawn.health, Health::degraded);
  }

  // Retries get a second line, if they are many.
  static std::string rates_text(const DrawnConnection& drawn) {
    std::vector<std::string> lines;
    if (drawn.rate >= 0.5) lines.push_back(strings::format_count(std::round(drawn.rate)) + "/s");
    if (drawn.retries >= 1 && drawn.retries > drawn.rate / 20)
      lines.push_back(strings::format_count(std::round(drawn.retries)) + " retries/s");
    return strings::join(lines, "\n");
  }

  // Calls visit(caller, callee) for each direction of a link between the two frames that is cut.
  template <class Visit>
  void for_each_cut(const FrameLine& line, const Visit& visit) const {
    for (const timeline::LinkState& link : view_.moment.links) {
      if (!link.faults.cut || link.from - 1 >= places_.site_of.size() ||
          link.to - 1 >= places_.site_of.size())
        continue;
      if (!places_.linked(link.from, link.to)) continue;
      if (is_at(link.from, line.from) && is_at(link.to, line.to)) visit(link.from, link.to);
      if (is_at(link.from, line.to) && is_at(link.to, line.from)) visit(link.to, link.from);
    }
  }

  Ids cut_callees(const FrameLine& line) const {
    std::set<core::NodeId> callees;
    for_each_cut(line, [&](core::NodeId, core::NodeId callee) { callees.insert(callee); });
    return {callees.begin(), callees.end()};
  }

  bool is_wholly_cut(const FrameLine& line) const {
    std::set<std::pair<core::NodeId, core::NodeId>> cut;
    for_each_cut(line, [&](core::NodeId from, core::NodeId to) { cut.insert({from, to}); });
    if (cut.empty()) return false;
    const Ids callees = places_.line_end(line.to);
    return std::ranges::all_of(places_.line_end(line.from), [&](core::NodeId from) {
      return std::ranges::all_of(callees, [&](core::NodeId to) {
        return cut.contains({from, to}) || !places_.linked(from, to);
      });
    });
  }

  // Among peers, a leader gets more than its share as a matter of course.
  bool has_hot_node(const FrameLine& line, const Traffic& counts) const {
    constexpr double kEnough = 40, kTimesItsShare = 1.7;
    const Ids& nodes = places_.group_frames[line.to].owner().nodes;
    if (places_.site_for(nodes.front()).shape != SiteShape::row || counts.sent < kEnough)
      return false;
    return std::ranges::any_of(counts.sent_to, [&](const auto& entry) {
      return entry.second * static_cast<double>(nodes.size()) > kTimesItsShare * counts.sent;
    });
  }

  // From a little before the frame to each row, or from the line's end to each circle.
  void add_branches(const FrameLine& line, const Traffic& counts, const Ids& cut_off,
                    DrawnConnection& drawn) const {
    const GroupFrame& callee = places_.group_frames[line.to];
    if (!callee.is_open || (callee.shows_links && is_split(callee.owner().nodes))) return;
    const float edge = lens_.camera.to_screen(places_.group_frames[line.to].box.least).x;
    const Point fork = drawn.at(std::max(0.0f, 1 - 36 * lens_.scale / drawn.length()));
    for (const core::NodeId node : places_.group_frames[line.to].owner().nodes) {
      const NodeSite& site = places_.site_for(node);
      const Point center = lens_.camera.to_screen(site.at), way = normalized(drawn.b - center);
      if (site.shape == SiteShape::row && std::abs(drawn.b.x - edge) > 2) return;
      diagram::Line branch{site.shape == SiteShape::row
                               ? diagram::gentle_curve(fork, {edge, center.y})
                               : Route{drawn.b, center + way * distance_to_rim(site, lens_, way)}};
      const auto sent = counts.sent_to.find(node);
      const double share = sent == counts.sent_to.end() ? 0 : sent->second / counts.sent;
      branch.is_broken = std::ranges::count(cut_off, node) > 0;
      branch.health = branch.is_broken ? Health::failing : Health::normal;
      branch.is_idle = share == 0;
      branch.width = std::max(1.0f, drawn.width * static_cast<float>(share));
      if (site.shape == SiteShape::row || branch.is_broken || cut_off.empty())
        drawn.branches.push_back(std::move(branch));
    }
  }

  const RunView& view_;
  const ClusterLayout& places_;
  const Viewport& lens_;
  const outcome::Outcome& recent_;
  std::vector<Traffic> counts_;  // By line.
  std::map<core::NodeId, std::map<core::NodeId, double>>
      requests_;  // Messages, by caller and callee.
  const std::vector<LinkFault> link_faults_ = find_link_faults(view_.moment, places_);
  std::set<std::pair<core::NodeId, core::NodeId>> busy_links_;  // Within frames; lower ID first.
};

// The outcome knows only whether a breaker is open, and not on which line between regions or cells.
void add_breakers_of_nodes(const ClusterLayout& places, Drawing& out) {
  for (std::size_t site = 0; site < places.sites.size(); ++site)
    for (const core::BreakerView& breaker : out.nodes[site].switches) {
      if (breaker.to - 1 >= places.site_of.size()) continue;
      const std::size_t frame = places.sites[site].frame;
      const FrameLine* const line = places.line_between(frame, places.site_for(breaker.to).frame);
      if (line == nullptr || line->to == frame) continue;
      core::BreakerViewState& worst =
          out.connections[static_cast<std::size_t>(line - places.lines.data())].breaker;
      worst = std::max(worst, breaker.state);
    }
}

}  // namespace

std::string breaker_text(core::BreakerViewState state) {
  return "breaker " + strings::replace_all(std::string(core::name_of(state)), "_", " ");
}

void add_connections(const RunView& view, const Selection& selection, const ClusterLayout& places,
                     const Viewport& lens, Drawing& out) {
  const ConnectionBuilder builder(view, places, lens);
  const std::size_t nodes = places.site_of.size();
  const bool has_selection = selection.link_from - 1 < nodes && selection.link_to - 1 < nodes;
  for (std::size_t i = 0; i < places.lines.size(); ++i) {
    DrawnConnection& drawn = out.connections.emplace_back(builder.build(i));
    drawn.is_highlighted =
        lens.hovered_line == i ||
        (has_selection &&
         places.line_between(places.site_for(selection.link_from).frame,
                             places.site_for(selection.link_to).frame) == &places.lines[i]);
  }
  add_breakers_of_nodes(places, out);
  for (DrawnLink& link : out.links) link.is_busy = builder.is_busy(link);
}

}  // namespace window
