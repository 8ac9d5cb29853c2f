#include "app/window/panels/topology/regions/region_state.h"

#include "app/window/panels/topology/regions/region_layout.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// Tries the middle of the link first.
bool paint_between_frames(ImDrawList& list, const std::string& label, const Route& link,
                          const PlaceFrames& frames, const Camera& camera) {
  constexpr int kTries = 40;
  const Point half = to_point(text_size(label, ui().fonts.small)) * 0.5f + Point{px(4), px(1)};
  for (int i = 0; i < kTries; ++i) {
    const Point at = link.at(0.5f + static_cast<float>(i % 2 == 0 ? i : -i) / (2 * kTries));
    const Box box{at - half, at + half};
    const Box on_plane{camera.to_plane(box.least), camera.to_plane(box.greatest)};
    const Point apart{0, px(14)};  // Two labels at one crossing could each mean either link.
    if (!TextSpace::is_free(to_imvec(box.least - apart), to_imvec(box.greatest + apart)) ||
        std::ranges::any_of(frames,
                            [&](const PlaceFrame& frame) { return overlap(frame.box, on_plane); }))
      continue;
    paint_pill(list, box, theme().sunken, theme().line);
    draw_text(list, {at.x, box.least.y + px(1)}, label, theme().muted, ui().fonts.small, 0.5f);
    return true;
  }
  return false;
}

}  // namespace

PlaceFaults faults_of(core::Location place, const ClusterLayout& places,
                      const timeline::ClusterSnapshot& moment) {
  PlaceFaults faults;
  const auto leads_out = [&](core::NodeId from, core::NodeId to) {
    return places.linked(from, to) && place.contains(places.locations[from - 1]) &&
           !place.contains(places.locations[to - 1]);
  };
  std::size_t links = 0, cut = 0;
  for (const core::NodeId id : nodes_in(places, place)) {
    if (!places.group_of(id).clients) ++(moment.nodes[id - 1].spell.up ? faults.up : faults.down);
    if (moment.links.empty()) continue;
    for (const NodeSite& other : places.sites) links += leads_out(id, other.node);
  }
  std::vector<core::Duration> delays;
  for (const timeline::LinkState& link : moment.links) {
    if (!leads_out(link.from, link.to)) continue;
    cut += link.faults.cut;
    delays.push_back(link.faults.delay);
  }
  faults.has_cuts = cut > 0;
  faults.is_cut_off = cut > 0 && cut == links;
  if (links > 0 && delays.size() == links) faults.delay = std::ranges::min(delays);
  return faults;
}

PlaceFrames frames_with_faults(const ClusterLayout& places,
                               const timeline::ClusterSnapshot& moment) {
  PlaceFrames frames = places.frames;
  for (PlaceFrame& frame : frames) {
    const PlaceFaults faults = faults_of(frame.place, places, moment);
    const bool is_down = faults.down > 0 && faults.up == 0;
    frame.grave = is_down || faults.is_cut_off;
    if (frame.grave) frame.trouble = is_down ? "down" : "cut off";
    else if (faults.delay > core::Duration{}) frame.trouble = "slow";
  }
  return frames;
}

void paint_round_trips(ImDrawList& list, const ClusterLayout& places, const Drawing& drawing,
                       const Camera& camera) {
  if (places.frames.empty()) return;
  std::set<std::pair<core::Region, core::Region>> labeled;
  std::vector<DrawnLink> links = drawing.links;
  const auto leads = [&](core::NodeId id) {
    return drawing.nodes[places.site_of[id - 1]].look == DrawnNode::Appearance::lead;
  };
  std::stable_partition(links.begin(), links.end(),
                        [&](const DrawnLink& link) { return leads(link.from) || leads(link.to); });
  for (const DrawnLink& link : links) {
    const core::Location from = places.locations[link.from - 1], to = places.locations[link.to - 1];
    const auto pair = std::minmax({from.region, to.region});
    if (from.region == to.region || labeled.contains(pair)) continue;
    if (paint_between_frames(list, round_trip_text(from, to), link, places.frames, camera))
      labeled.insert(pair);
  }
}

}  // namespace window
