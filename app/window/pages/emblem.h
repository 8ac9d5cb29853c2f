// Paints a lab's emblem, for gallery cards and for experiments being edited.
#pragma once
#include <vector>

#include "app/window/pages/gallery/emblem.h"
#include "app/window/widgets/ui_context.h"

namespace window {

void draw_emblem(ImDrawList& list, ImVec2 center, float side,
                 const std::vector<EmblemShape>& shapes);

}  // namespace window
