#include "app/window/panels/topology/regions/region_state.h"

namespace window {

Ids nodes_in(const ClusterLayout& places, core::Location place) {
  Ids inside;
  for (std::size_t i = 0; i < places.locations.size(); ++i)
    if (place.contains(places.locations[i])) inside.emplace_back(i + 1);
  return inside;
}

const PlaceFrame* frame_holding(const ClusterLayout& places, const Ids& nodes) {
  for (const PlaceFrame& frame : places.frames)
    if (frame.is_region() && nodes_in(places, frame.place) == nodes) return &frame;
  return nullptr;
}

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
    for (core::NodeId other = 1; other <= places.locations.size(); ++other)
      links += leads_out(id, other);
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
  // Of two regions that are cut from each other, the cut is drawn around the second.
  if (std::ranges::count_if(frames, &PlaceFrame::is_region) == 2)
    for (PlaceFrame& frame : frames)
      if (frame.place.region == frames.front().place.region && frame.trouble == "cut off")
        frame = {frame.place, frame.box};
  return frames;
}

}  // namespace window
