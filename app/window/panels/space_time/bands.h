// Paints each node's insides as a band above its lane.
#pragma once
#include "app/window/panels/space_time/paint.h"

namespace window {

// How far a lane's band reaches above its line; 0: it has none.
float band_height(const Lane& lane);
void paint_insides_bands(ImDrawList& list, const SpaceTimePaintInput& picture);
// Call it after painting the messages, which would hide the labels.
void label_insides_bands(ImDrawList& list, const SpaceTimePaintInput& picture, LabelPlacer& space);

}  // namespace window
