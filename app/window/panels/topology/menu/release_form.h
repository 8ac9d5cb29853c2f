// The page of a node's menu that describes the next version of its group, and releases it.
#pragma once
#include "app/window/panels/settings/controls.h"
#include "app/window/panels/settings/values.h"

namespace window {

bool can_be_released(const NodeSettings& values);
void draw_release_form(const std::string& group, const world::Kind& kind,
                       const NodeSettings& values, ActiveEdit& holding, ActionQueue& actions);

}  // namespace window
