// Builds the drawing of the cluster at one moment of a recording. Pure: no ImGui and no state
// between frames.
#pragma once
#include <string>

#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/name_cache.h"
#include "app/window/panels/topology/paint/drawing.h"
#include "app/window/panels/topology/viewport.h"
#include "app/window/shell/view.h"

namespace window {

inline constexpr std::size_t kMaxMessages = 400;  // Any more visible messages are shown as flow.
constexpr std::size_t kFew = 12;                  // Up to this many nodes always keep their names.

// Overwrites the previous drawing and reuses its memory, since thousands of messages are placed per
// frame.
void build_drawing(const RunView& view, const Selection& selection, const ClusterLayout& places,
                   const NameCache& names, const Viewport& lens, Drawing& out);

// The stages of build_drawing().
void add_nodes(const RunView& view, const Selection& selection, const ClusterLayout& places,
               const NameCache& names, const Viewport& lens, Drawing& out);
void add_links(const RunView& view, const Selection& selection, const ClusterLayout& places,
               const Viewport& lens, Drawing& out);
// For a system, after the nodes: first its lines, and then its frames, whose health depends on them.
std::string breaker_text(core::BreakerViewState state);  // "breaker half open"
void add_connections(const RunView& view, const Selection& selection, const ClusterLayout& places,
                     const Viewport& lens, Drawing& out);
void add_frames(const RunView& view, const Selection& selection, const ClusterLayout& places,
                const Viewport& lens, Drawing& out);
// After all else, which the padlocks avoid.
void add_encryption(const RunView& view, SettingsTracker& settings, const ClusterLayout& places,
                    const Viewport& lens, Drawing& out);
void add_traffic(const RunView& view, const ClusterLayout& places, const NameCache& names,
                 const Viewport& lens, Drawing& out);

// After the traffic.
void add_request_path(const Selection& selection, const ClusterLayout& places, const Viewport& lens,
                      Drawing& out);
// Whether links should show flow: too many messages are visible, or they move too fast to follow.
bool should_draw_flows(const RunView& view, const ClusterLayout& places, const Viewport& lens);
// How long an event stays visible, in run time; about 0.7 s of real time.
core::Duration fade_duration(const RunView& view);

// A link's faults other than a cut: "+20 ms · loss 5 %".
std::string describe_link_faults(const world::LinkFaults& faults);

}  // namespace window
