// Builds the one line between two frames, from the outcome of the calls that it carries.
#include <map>

#include "app/window/panels/topology/build_drawing.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace window {
namespace {

struct MessageCounts {
  double sent = 0, failed = 0, again = 0;  // Of requests; a lost reply is a failure too.
  double sent_back = 0, lost = 0;
  std::map<core::NodeId, double> sent_to;
  std::map<std::pair<std::size_t, std::size_t>, double> by_connection;  // From group to group.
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
    for (const timeline::LinkState& link : view.moment.links)
      if (!link.faults.cut && link.faults != world::LinkFaults{}) ++faulty_links_[link.from];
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
    if (drawn.label.empty() && drawn.rate >= 0.5)
      drawn.label = strings::format_count(std::round(drawn.rate)) + "/s";
    const Ids cut_off = cut_callees(line);
    drawn.has_link_fault =
        std::ranges::any_of(view_.moment.links, [&](const timeline::LinkState& link) {
          return is_node(link.from) && is_node(link.to) && link.faults != world::LinkFaults{} &&
                 !has_faulty_network(is_at(link.to, line.to) ? link.to : link.from) &&
                 places_.line_between(places_.site_for(link.from).frame,
                                      places_.site_for(link.to).frame) == &line;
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
  // All its links have a fault, and not everyone's: the node is to blame, and not a line.
  bool has_faulty_network(core::NodeId id) const {
    const auto has_all = [&](const auto& node) {
      return node.second + 1 == places_.site_of.size();
    };
    const auto node = faulty_links_.find(id);
    return node != faulty_links_.end() && has_all(*node) &&
           !std::ranges::all_of(faulty_links_, has_all);
  }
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

  void count(const timeline::LinkTraffic& item) {
    if (item.from - 1 >= places_.site_of.size() || item.to - 1 >= places_.site_of.size()) return;
    const std::size_t from = places_.site_for(item.from).frame,
                      to = places_.site_for(item.to).frame;
    if (from == to) busy_links_.insert(std::minmax(item.from, item.to));
    const FrameLine* const line = places_.line_between(from, to);
    if (line == nullptr) return;
    MessageCounts& counts = counts_[static_cast<std::size_t>(line - places_.lines.data())];
    counts.failed += static_cast<double>(item.failed + item.lost);
    counts.lost += static_cast<double>(item.lost);
    if (places_.calls(item.from, item.to))
      counts.by_connection[{places_.site_for(item.from).group, places_.site_for(item.to).group}] +=
          static_cast<double>(item.sent);
    if (!is_at(item.from, line->from)) {
      counts.sent_back += static_cast<double>(item.sent);
      return;
    }
    counts.sent += static_cast<double>(item.sent);
    counts.again += static_cast<double>(item.again);
    counts.sent_to[item.to] += static_cast<double>(item.sent);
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
  void add_calls(const MessageCounts& counts, DrawnConnection& drawn) const {
    if (const outcome::Connection* const calls =
            find_calls(places_.group_frames[drawn.caller].owner().group,
                       places_.group_frames[drawn.callee].owner().group)) {
      drawn.rate = recent_.per_second(calls->calls);
      drawn.retries = recent_.per_second(calls->retries);
      drawn.failed_share = calls->failed_share();
      drawn.is_breaker_open = calls->is_breaker_open;
    } else {
      add_messages(counts, counts.failed, drawn);
    }
    judge_calls(drawn);
  }

  // The worst among the connections that have nearly all their calls on this line. Messages alone would
  // not tell that a reply has come too late.
  double failed_share_of_own_connections(const MessageCounts& counts) const {
    constexpr double kNearlyAll = 0.8;
    double worst = 0;
    for (const auto& [ends, sent] : counts.by_connection)
      if (const outcome::Connection* const calls = find_calls(ends.first, ends.second);
          calls != nullptr &&
          sent >= kNearlyAll * static_cast<double>(calls->calls + calls->retries))
        worst = std::max(worst, calls->failed_share());
    return worst;
  }

  // The outcome has the calls of whole groups, so the messages tell which part of them is here. Where
  // those calls fail, a request without a reply is one of the failures.
  void add_share_of_calls(const MessageCounts& counts, DrawnConnection& drawn) const {
    constexpr double kInFlight = 3;
    const bool has_failures =
        std::ranges::any_of(places_.group_frames[drawn.caller].parts, [&](const GroupPart& part) {
          return std::ranges::any_of(recent_.connections, [&](const outcome::Connection& calls) {
            return calls.caller == places_.groups[part.group].name && calls.failed > 0;
          });
        });
    const double unanswered = counts.sent - counts.sent_back - counts.lost - kInFlight;
    add_messages(counts, counts.failed + (has_failures ? std::max(0.0, unanswered) : 0), drawn);
    drawn.failed_share = std::max(drawn.failed_share, failed_share_of_own_connections(counts));
    judge_calls(drawn);
  }

  void add_wide_area_traffic(const MessageCounts& counts, DrawnConnection& drawn) const {
    const double messages = counts.sent + counts.sent_back;
    drawn.has_arrow = false;
    drawn.label = round_trip_text({.region = places_.group_frames[drawn.caller].region},
                                  {.region = places_.group_frames[drawn.callee].region});
    drawn.rate = messages * recent_.per_second(1) / 2;
    drawn.failed_share = std::max(failed_share_of_own_connections(counts),
                                  std::min(1.0, counts.failed / std::max(1.0, messages)));
    drawn.health = outcome::health_of(drawn.failed_share);
    for (const auto& [ends, sent] : counts.by_connection)
      drawn.carried.emplace_back(
          places_.groups[ends.first].name + " \u2192 " + places_.groups[ends.second].name,
          sent * recent_.per_second(1));
    std::ranges::stable_sort(drawn.carried, std::greater{},
                             [](const auto& connection) { return connection.second; });
  }

  void add_messages(const MessageCounts& counts, double failed, DrawnConnection& drawn) const {
    drawn.rate = counts.sent * recent_.per_second(1);
    drawn.retries = counts.again * recent_.per_second(1);
    drawn.failed_share = counts.sent > 0 ? std::min(1.0, failed / counts.sent) : 0;
  }

  // Where a proxy's routes part, each line says which of them it carries.
  void add_routes(DrawnConnection& drawn) const {
    constexpr std::size_t kMostNamed = 2;
    if (lens_.settings == nullptr || owner_of(drawn.caller).to.size() < 2) return;
    const world::Group& callee =
        view_.lab.system.groups[places_.group_frames[drawn.callee].owner().group];
    std::vector<std::string> names;
    for (const auto& [setting, text] :
         (*lens_.settings)[owner_of(drawn.caller).nodes.front() - 1]) {
      if (!setting.starts_with(routes::kSettingPrefix)) continue;
      const std::string name = setting.substr(routes::kSettingPrefix.size());
      routes::Route route;
      if (!text.empty() && !routes::parse_route(text, route).empty()) continue;
      // A route without a target leads to the group that has the endpoint.
      if (route.group.empty() ? std::ranges::count(callee.contract.offer.endpoints, name) > 0
                              : route.group == callee.name)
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
    return static_cast<float>(std::lerp(kThinnest, widest, std::sqrt(rate / busiest)));
  }

  static void judge_calls(DrawnConnection& drawn) {
    drawn.health = outcome::health_of(drawn.failed_share);
    if (drawn.retries >= 1 && drawn.retries > drawn.rate / 20)
      drawn.label = strings::format_count(std::round(drawn.retries)) + " retries/s";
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
  bool has_hot_node(const FrameLine& line, const MessageCounts& counts) const {
    constexpr double kEnough = 40, kTimesItsShare = 1.7;
    const Ids& nodes = places_.group_frames[line.to].owner().nodes;
    if (places_.site_for(nodes.front()).shape != SiteShape::row || counts.sent < kEnough)
      return false;
    return std::ranges::any_of(counts.sent_to, [&](const auto& entry) {
      return entry.second * static_cast<double>(nodes.size()) > kTimesItsShare * counts.sent;
    });
  }

  // From a little before the frame to each row, or from the line's end to each circle.
  void add_branches(const FrameLine& line, const MessageCounts& counts, const Ids& cut_off,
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
  std::vector<MessageCounts> counts_;                           // By line.
  std::map<core::NodeId, std::size_t> faulty_links_;            // By the node that they leave.
  std::set<std::pair<core::NodeId, core::NodeId>> busy_links_;  // Within frames; lower ID first.
};

}  // namespace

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
  for (DrawnLink& link : out.links) link.is_busy = builder.is_busy(link);
}

}  // namespace window
