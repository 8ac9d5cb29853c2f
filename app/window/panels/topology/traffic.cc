// Messages in flight, recent losses and flows: the performance-critical part of building the
// drawing.
#include <cmath>
#include <map>
#include <tuple>

#include "app/window/panels/topology/build_drawing.h"

namespace window {
namespace {

using core::Duration;
using core::Time;

constexpr std::size_t kMaxDots = 20'000;    // Flights examined per frame.
constexpr std::size_t kMaxRowsBack = 4000;  // Rows searched for drops.
constexpr std::size_t kMaxDrops = 300;
constexpr std::size_t kMaxRowsAhead = 4000;  // Rows searched for duplicates.
constexpr Duration kFlowWindow = std::chrono::milliseconds(500);
constexpr double kFrames = 60;
constexpr double kSlowLinkNs = 30e6;  // The eye can follow a message on it.

double seconds(Duration d) { return static_cast<double>(d.count()) / 1e9; }

// A path between the rims of two sites on the screen, offset to the right so that the two
// directions are distinct.
struct LinkPath {
  Point from, way;
  bool seen = false;
  const Route* detour = nullptr;  // Taken instead, if the line bends.
  Point at(float part) const { return detour != nullptr ? detour->at(part) : from + way * part; }
};

// Builds tracks from precomputed site positions and radii, since there may be thousands of
// messages.
class LinkPaths {
 public:
  LinkPaths(const ClusterLayout& places, const Viewport& lens, const RunView& view)
      : places_(places), lens_(lens), aside_(4.5f * lens.scale) {
    ends_.reserve(places.sites.size());
    for (const NodeSite& site : places.sites)
      ends_.push_back({lens.camera.to_screen(site.at),
                       site.box ? -1 : distance_to_rim(site, lens, {1, 0}),
                       lens.window.contains(lens.camera.to_screen(site.at))});
    for (const auto& link : view.moment.links) {
      if (link.faults.clogged) clogged_.insert({link.from, link.to});
      if (link.faults.delay > Duration{}) delays_[{link.from, link.to}] = link.faults.delay;
    }
  }
  // One over the distance between their centers, or 0.
  float nearness(core::NodeId from, core::NodeId to) const {
    const Point way = ends_[places_.site_of[to - 1]].at - ends_[places_.site_of[from - 1]].at;
    const float square = way.x * way.x + way.y * way.y;
    return square > 0 ? 1 / std::sqrt(square) : 0;
  }
  LinkPath path_between(core::NodeId from, core::NodeId to) const {
    return path_between(from, to, nearness(from, to));
  }
  [[gnu::always_inline]] LinkPath path_between(core::NodeId from, core::NodeId to,
                                               float near) const {
    const std::size_t a = places_.site_of[from - 1], b = places_.site_of[to - 1];
    const End &one = ends_[a], &other = ends_[b];
    LinkPath track;
    if (a == b ||
        (!one.inside && !other.inside && !overlap(box_around(one.at, other.at), lens_.window)))
      return track;
    if (places_.is_system() && !is_drawn(places_.sites[a], places_.sites[b])) return track;
    if (places_.is_system()) {
      Route line = link_route(places_, places_.sites[a], places_.sites[b], lens_);
      track.from = line.a + right_normal(line.a, line.b) * aside_;
      track.way = line.b - line.a;
      if (!line.corners.empty())
        track.detour = &detours_.try_emplace({a, b}, std::move(line)).first->second;
      track.seen = true;
      return track;
    }
    // Use scalars: Point temporaries would go through memory, and this runs thousands of times.
    const float x = other.at.x - one.at.x, y = other.at.y - one.at.y;
    const float whole = (x * x + y * y) * near, way_x = x * near, way_y = y * near;
    const float start =
        one.rim >= 0 ? one.rim : distance_to_rim(places_.sites[a], lens_, {way_x, way_y});
    const float end =
        other.rim >= 0 ? other.rim : distance_to_rim(places_.sites[b], lens_, {-way_x, -way_y});
    const float far = std::max(0.0f, whole - start - end);
    track.from = {one.at.x + way_x * start - way_y * aside_,
                  one.at.y + way_y * start + way_x * aside_};
    track.way = {way_x * far, way_y * far};
    track.seen = true;
    return track;
  }
  double added_delay_ns(core::NodeId from, core::NodeId to) const {
    const auto& zones = places_.locations;
    if (delays_.empty() && zones.empty()) return 0;
    Duration added =
        zones.empty() ? Duration{} : core::round_trip(zones[from - 1], zones[to - 1]) / 2;
    if (const auto delay = delays_.find({from, to}); delay != delays_.end()) added += delay->second;
    return static_cast<double>(added.count());
  }
  bool clogged(core::NodeId from, core::NodeId to) const {
    return !clogged_.empty() && clogged_.count({from, to}) != 0;
  }

 private:
  bool is_drawn(const NodeSite& a, const NodeSite& b) const {
    return places_.shows_link(a, b) || places_.line_between(a.frame, b.frame) != nullptr;
  }

  struct End {
    Point at;
    float rim;    // Negative if it depends on the direction.
    bool inside;  // Inside the panel.
  };
  const ClusterLayout& places_;
  const Viewport& lens_;
  float aside_;
  std::vector<End> ends_;
  mutable std::map<std::pair<std::size_t, std::size_t>, Route> detours_;  // By their sites.
  std::set<std::pair<core::NodeId, core::NodeId>> clogged_;
  std::map<std::pair<core::NodeId, core::NodeId>, Duration> delays_;
};

bool is_valid_node_id(const RunView& view, core::NodeId id) {
  return id >= 1 && id <= view.moment.nodes.size();
}

// A message's progress from 0 to 1. If its arrival is not known yet, it moves at the usual link
// speed and never quite arrives.
float flight_progress(const timeline::InFlightMessage& flight, Time at, double usual_ns) {
  if (flight.ends != Time::max()) {
    const auto whole = static_cast<float>((flight.ends - flight.left).count());
    return whole > 0 ? std::min(1.0f, static_cast<float>((at - flight.left).count()) / whole)
                     : 1.0f;
  }
  const double gone = static_cast<double>((at - flight.left).count());
  const double part = gone / usual_ns;
  return static_cast<float>(part < 0.8 ? part : 1 - 0.2 * std::exp((0.8 - part) * 5));
}

double typical_delay_ns(const RunView& view) {
  const auto& link = view.lab.system.link;
  const core::Duration drawn = core::Distribution(link.distribution).typical();
  return std::max(1000.0, static_cast<double>((link.delay + drawn + link.jitter / 2).count()));
}

void add_message_dots(const RunView& view, const NameCache& names, const Viewport& lens,
                      const LinkPaths& tracks, Drawing& out) {
  const auto flights = view.line.in_flight_at(view.at, kMaxDots);
  out.in_flight = flights.size();
  const double usual = typical_delay_ns(view);
  std::vector<char> hidden(names.size() + 1, 0);
  if (lens.hidden != nullptr)
    for (const auto& name : *lens.hidden)
      hidden[std::min(static_cast<std::size_t>(names.find(name)), names.size())] = 1;
  for (record::NameId id = 1; lens.messages != nullptr && id < names.size(); ++id)
    if (!lens.messages->shows(names.at(id).text)) hidden[id] = 1;
  hidden[0] = 0;
  const std::size_t nodes = view.moment.nodes.size();
  std::size_t placed = 0;
  out.dots.resize(flights.size());  // Overwrites the previous frame's dots.
  // In a short loop of their own, the processor works on several roots at once.
  std::vector<float> nearness(flights.size());
  std::ranges::transform(flights, nearness.begin(), [&](const timeline::InFlightMessage& flight) {
    return flight.from - 1 < nodes && flight.to - 1 < nodes
               ? tracks.nearness(flight.from, flight.to)
               : 0;
  });
  auto next_nearness = nearness.begin();
  for (const auto& flight : flights) {
    const float near = *next_nearness++;
    if (flight.type < hidden.size() && hidden[flight.type]) continue;
    if (flight.from - 1 >= nodes || flight.to - 1 >= nodes) continue;
    const LinkPath track = tracks.path_between(flight.from, flight.to, near);
    if (!track.seen) continue;
    float part =
        flight_progress(flight, view.at, usual + tracks.added_delay_ns(flight.from, flight.to));
    // Messages on a clogged link wait at its midpoint.
    if (tracks.clogged(flight.from, flight.to))
      part = std::min(0.5f, flight_progress({flight.send, timeline::kNone, flight.from, flight.to,
                                             flight.type, flight.left, Time::max(), false},
                                            view.at, usual));
    DrawnMessage& dot = out.dots.data()[placed++];
    dot.at.x = track.from.x + track.way.x * part;
    dot.at.y = track.from.y + track.way.y * part;
    if (track.detour != nullptr) dot.at = track.at(part);
    dot.type = flight.type;
    dot.from = flight.from;
    dot.to = flight.to;
    dot.copy = false;
    dot.row = flight.send;
  }
  out.dots.resize(placed);
}

// On a duplicating link, the first copy is the flight; the second is found by searching ahead for
// its delivery.
void add_duplicates(const RunView& view, const Viewport& lens, const LinkPaths& tracks,
                    Drawing& out) {
  bool any = false;
  for (const auto& link : view.moment.links) any = any || link.faults.duplicate > 0;
  if (!any) return;
  const std::size_t begin = view.moment.rows,
                    end = std::min(view.line.rows(), begin + kMaxRowsAhead);
  std::size_t row = begin;
  view.run.visit(begin, end, [&](const record::Event& e, core::BytesView) {
    const std::size_t here = row++;
    if (e.kind != record::EventKind::deliver || !is_valid_node_id(view, e.node) ||
        !is_valid_node_id(view, e.peer))
      return;
    const std::size_t send = view.line.row_of(e.ref);
    if (send == timeline::kNone || send >= begin || view.line.delivery_or_drop_row(send) == here)
      return;
    const Time left = view.run.at(send).event.at;
    const LinkPath track = tracks.path_between(e.peer, e.node);
    if (!track.seen || e.at <= left) return;
    const auto part = static_cast<float>(seconds(view.at - left) / seconds(e.at - left));
    const Point aside = right_normal({}, track.way) * (5 * lens.scale);
    out.dots.push_back(
        {track.at(std::min(1.0f, part)) + aside, e.type, e.peer, e.node, true, send});
  });
}

struct LostMessage {
  std::size_t row = 0, count = 0;
  core::NodeId from{}, to{};
  record::NameId why = 0, type = 0;
  Time at{};
  bool at_start = false;  // It never left: the link was cut or lost it.
};

// Recent drops, newest first, one per link and reason.
std::vector<LostMessage> recent_losses(const RunView& view) {
  std::map<std::tuple<core::NodeId, core::NodeId, record::NameId>, LostMessage> losses;
  const Time since = view.at - fade_duration(view);
  const std::size_t stop = view.moment.rows > kMaxRowsBack ? view.moment.rows - kMaxRowsBack : 0;
  std::size_t drops = 0;
  std::shared_ptr<const record::Chunk> chunk;
  for (std::size_t row = std::min(view.moment.rows, view.run.size());
       row-- > stop && drops < kMaxDrops;) {
    if (chunk == nullptr || row < chunk->first_row) chunk = view.run.chunk_of(row);
    const std::size_t i = row - chunk->first_row;
    if (chunk->at[i] < since.time_since_epoch().count()) break;
    if (chunk->kind[i] != record::EventKind::drop || !is_valid_node_id(view, chunk->node[i]) ||
        !is_valid_node_id(view, chunk->peer[i]))
      continue;
    ++drops;
    const std::size_t send = view.line.row_of(chunk->ref[i]);
    if (send == timeline::kNone) continue;
    const auto sent = view.run.at(send).event;
    if (!is_valid_node_id(view, sent.node) || !is_valid_node_id(view, sent.peer)) continue;
    LostMessage& lost = losses[{sent.node, sent.peer, chunk->type[i]}];
    if (lost.count++ > 0) continue;
    lost.row = row;
    lost.from = sent.node;
    lost.to = sent.peer;
    lost.why = chunk->type[i];
    lost.type = sent.type;
    lost.at = Time(Duration(chunk->at[i]));
    lost.at_start = chunk->node[i] == sent.node;
  }
  std::vector<LostMessage> list;
  for (const auto& [key, lost] : losses) list.push_back(lost);
  return list;
}

// Crosses where messages were lost: at a cut's curve, in transit, or at the rim of a node that did
// not accept them.
void add_loss_crosses(const RunView& view, const ClusterLayout& places, const Viewport& lens,
                      const LinkPaths& tracks, Drawing& out) {
  const Duration stays = fade_duration(view);
  const double usual = typical_delay_ns(view);
  for (const LostMessage& lost : recent_losses(view)) {
    const LinkPath track = tracks.path_between(lost.from, lost.to);
    if (!track.seen) continue;
    float part = 1;
    if (lost.at_start) {
      part = 0.5f;
      for (const auto& barrier : out.barriers)
        if (const float there = crossing_fraction(barrier, track.from, track.from + track.way);
            there >= 0)
          part = there;
    }
    const double travel = lost.at_start && lens.flow < 0.5f ? usual * part : 0;
    const double age = static_cast<double>((view.at - lost.at).count());
    if (age < travel) {
      out.dots.push_back({track.at(static_cast<float>(age / usual)), lost.type, lost.from, lost.to,
                          false, view.line.row_of(view.run.at(lost.row).event.ref)});
      if (lost.count == 1) continue;
    }
    const auto left =
        static_cast<float>(1 - std::max(0.0, age - travel) / static_cast<double>(stays.count()));
    out.crosses.push_back({track.at(part), lost.from, lost.to, lost.why, lost.type, lost.count,
                           lost.row, std::clamp(0.25f + left, 0.25f, 1.0f)});
    // A node that was down or could not decode the message shows the reason itself.
    DrawnNode& node = out.nodes[places.site_of[lost.to - 1]];
    if (!lost.at_start && node.detail == 2 && node.said_strength < left) {
      node.said = "dropped: " + view.run.name(lost.why) +
                  (lost.count > 1 ? " \u00d7" + std::to_string(lost.count) : "");
      node.said_bad = true;
      node.said_strength = left;
    }
  }
}

void add_flows(const RunView& view, const ClusterLayout& places, const NameCache& names,
               const Viewport& lens, const LinkPaths& tracks, Drawing& out) {
  const Time from = std::max(core::kStart, view.at - kFlowWindow);
  const double window = std::max(seconds(view.at - from), 1e-3);
  std::map<std::pair<std::size_t, std::size_t>, DrawnFlow> merged;  // For collapsed groups.
  const auto draw = [&](DrawnFlow& flow) {
    const LinkPath track = tracks.path_between(flow.from, flow.to);
    if (!track.seen) return;
    flow.a = track.from;
    flow.b = track.from + track.way;
    flow.width = std::clamp(static_cast<float>(0.8 + 0.55 * std::log2(1 + flow.rate)), 1.0f, 7.0f) *
                 lens.scale;
    out.flows.push_back(flow);
  };
  const bool collapsed = places.sites.size() != view.moment.nodes.size();
  for (const auto& item : view.line.traffic_between(from, view.at + Duration(1))) {
    if (!is_valid_node_id(view, item.from) || !is_valid_node_id(view, item.to)) continue;
    if (lens.messages != nullptr && !lens.messages->shows(names.at(item.most).text)) continue;
    DrawnFlow flow;
    flow.from = item.from;
    flow.to = item.to;
    flow.most = item.most;
    flow.rate = static_cast<double>(item.sent) / window;
    flow.lost = static_cast<double>(item.lost) / window;
    flow.again = static_cast<double>(item.again) / window;
    flow.failed = static_cast<double>(item.failed) / window;
    if (!collapsed) {
      draw(flow);
      continue;
    }
    const std::pair key{places.site_of[item.from - 1], places.site_of[item.to - 1]};
    if (key.first == key.second) continue;
    const auto [it, first] = merged.emplace(key, flow);
    if (first) continue;
    DrawnFlow& sum = it->second;
    sum.rate += flow.rate;
    sum.lost += flow.lost;
    sum.again += flow.again;
    sum.failed += flow.failed;
  }
  for (auto& [key, flow] : merged) draw(flow);
}

}  // namespace

// The speed at which the run is shown, which is lower than the chosen one at a decisive moment.
static double playback_speed(const RunView& view) {
  return view.decisive.words.empty() ? view.speed : SlowMotion::kSpeed;
}

core::Duration fade_duration(const RunView& view) {
  const double speed = playback_speed(view) > 0 ? playback_speed(view) : 1;
  return Duration(static_cast<std::int64_t>(0.7e9 * std::clamp(speed, 1e-4, 10.0)));
}

bool should_draw_flows(const RunView& view, const ClusterLayout& places, const Viewport& lens) {
  const Duration across_regions =
      places.frames.empty()
          ? Duration{}
          : core::round_trip(places.frames.front().place, places.frames.back().place) / 2;
  const double delay = typical_delay_ns(view) + static_cast<double>(across_regions.count());
  const double frames = playback_speed(view) > 0 ? delay / 1e9 / playback_speed(view) * kFrames : 0;
  if (view.playing && frames < 2) return true;
  const std::size_t total = view.line.in_flight_count(view.at);
  if (total <= kMaxMessages) return false;
  if (total > kMaxDots) return true;
  // If all nodes are visible, so are all messages.
  if (std::all_of(places.sites.begin(), places.sites.end(), [&](const NodeSite& site) {
        return lens.window.contains(lens.camera.to_screen(site.at));
      }))
    return true;
  std::size_t count = 0;
  for (const auto& flight : view.line.in_flight_at(view.at)) {
    if (!is_valid_node_id(view, flight.from) || !is_valid_node_id(view, flight.to)) continue;
    const Point a = lens.camera.to_screen(places.site_for(flight.from).at),
                b = lens.camera.to_screen(places.site_for(flight.to).at);
    if (overlap(box_around(a, b), lens.window) && ++count > kMaxMessages) return true;
  }
  return false;
}

void add_request_path(const Selection& selection, const ClusterLayout& places, const Viewport& lens,
                      Drawing& out) {
  out.way.clear();
  for (const auto& [from, to] : std::set(selection.way.begin(), selection.way.end())) {
    if (from - 1 >= places.site_of.size() || to - 1 >= places.site_of.size()) continue;
    const NodeSite &a = places.site_for(from), &b = places.site_for(to);
    if (const FrameLine* const line = places.line_between(a.frame, b.frame)) {
      out.connections[static_cast<std::size_t>(line - places.lines.data())].is_highlighted = true;
      continue;
    }
    if (&a == &b || (places.is_system() && !places.shows_link(a, b))) continue;
    out.way.push_back({link_route(places, a, b, lens), from, to});
  }
}

void add_traffic(const RunView& view, const ClusterLayout& places, const NameCache& names,
                 const Viewport& lens, Drawing& out) {
  const LinkPaths tracks(places, lens, view);
  out.in_flight = 0;
  if (lens.flow >= 1) out.dots.clear();
  else {
    add_message_dots(view, names, lens, tracks, out);
    add_duplicates(view, lens, tracks, out);
  }
  if (places.is_system()) {
    // On the lines between frames, single messages appear at slow speeds, or if they are few.
    constexpr std::ptrdiff_t kFewMessages = 12;
    const auto is_on_line = [&](const DrawnMessage& dot) {
      return places.site_for(dot.from).frame != places.site_for(dot.to).frame;
    };
    const bool is_slow_link = !places.frames.empty() || typical_delay_ns(view) >= kSlowLinkNs;
    if (playback_speed(view) >= 0.1 &&
        (!is_slow_link || std::ranges::count_if(out.dots, is_on_line) > kFewMessages))
      std::erase_if(out.dots, is_on_line);
  } else if (lens.flow > 0) {
    add_flows(view, places, names, lens, tracks, out);
  }
  if (lens.flow >= 1 || out.in_flight == kMaxDots)
    out.in_flight = view.line.in_flight_count(view.at);
  add_loss_crosses(view, places, lens, tracks, out);
}

}  // namespace window
