// Builds the drawing of the cluster at one moment of a recording. Pure: no ImGui and no state between frames.
#pragma once
#include <string>

#include "app/window/panels/topology/known_names.h"
#include "app/window/panels/topology/lens.h"
#include "app/window/panels/topology/paint/drawing.h"
#include "app/window/shell/view.h"

namespace window {

inline constexpr std::size_t kMostMessages = 400;  // Any more visible messages are shown as flow.
constexpr std::size_t kFew = 12;                   // Up to this many nodes always keep their names.

// Overwrites the previous drawing and reuses its memory, since thousands of messages are placed per frame.
void build_drawing(const View& view, const Selection& selection, const Places& places, const KnownNames& names, const Lens& lens,
                   Drawing& out);

// The stages of build_drawing().
void add_nodes(const View& view, const Selection& selection, const Places& places, const KnownNames& names, const Lens& lens,
               Drawing& out);
void add_links(const View& view, const Selection& selection, const Places& places, const Lens& lens, Drawing& out);
void add_guards(const Places& places, const Lens& lens, Drawing& out);  // After the traffic.
void add_traffic(const View& view, const Places& places, const KnownNames& names, const Lens& lens, Drawing& out);

void add_way(const Selection& selection, const Places& places, const Lens& lens, Drawing& out);  // After the traffic.
// Whether links should show flow: too many messages are visible, or they move too fast to follow.
bool wants_flow(const View& view, const Places& places, const Lens& lens);
// How long an event stays visible, in run time; about 0.7 s of real time.
core::Duration lingering(const View& view);

// A link's faults other than a cut: "+20 ms · loss 5 %".
std::string fault_words(const world::LinkFaults& faults);

}  // namespace window
