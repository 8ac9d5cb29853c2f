// What a lab's guide does to the stage: it hides the numbers while a prediction is open, and names a decisive moment beside the
// node where it happens.
#pragma once
#include "app/window/panels/topology/paint/paint.h"

namespace window {

// Removes what measures or judges the cluster. Nodes, roles, logs, faults and messages stay: they are the situation that the
// question is about.
void hide_numbers(Drawing& drawing);
void paint_guided(ImDrawList& list, const View& view, bool veiled, const Places& places, const Drawing& drawing,
                  const Layout& layout);

}  // namespace window
