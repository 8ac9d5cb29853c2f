// What a lab's guide does to the stage: it hides the numbers while a prediction is open, and names
// a decisive moment beside the node where it happens.
#pragma once
#include "app/window/panels/topology/paint/paint.h"

namespace window {

// Removes what measures or judges the cluster. Nodes, roles, logs, faults and messages stay: they
// are the situation that the question is about.
void hide_numbers(Drawing& drawing);
void paint_guide_overlay(ImDrawList& list, const RunView& view, bool veiled,
                         const ClusterLayout& places, const Drawing& drawing,
                         const LabelLayout& layout);

}  // namespace window
