// The small form of the picture words that are too big for the stage: a tiny figure and a few words
// on one line.
#pragma once
#include <vector>

#include "app/window/panels/topology/paint/drawing.h"
#include "app/window/widgets/ui_context.h"

namespace window {

inline constexpr float kBadgeTall = 17;

// `shares`: the node's view of the ring; empty: it has none.
std::vector<DrawnBadge> make_badges(core::NodeId node, const core::Picture& picture,
                                    const std::vector<core::KeySpaceShare>& shares);
float badge_width(const DrawnBadge& badge, float room);
void paint_badge(ImDrawList& list, const DrawnNode& node, const DrawnBadge& badge, Point at,
                 float room);

}  // namespace window
