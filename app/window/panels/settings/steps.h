// A service's handlers as lists of steps.
#pragma once
#include <set>

#include "app/window/panels/insides/insides_cache.h"
#include "app/window/panels/settings/values.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace window {

// What only a run knows of an action.
struct RunningAction {
  std::string time{};        // How long its answers take on average.
  std::string connection{};  // The policies of its calls.
};

// `step` and `place`, among the actions that run in parallel, count from 0.
void draw_action_text(const handlers::Action& action, std::size_t step, std::size_t place,
                      const RunningAction& running = {});

struct DrawnSteps {
  std::set<std::string> callees;
  std::string clicked{};  // The callee of the step that was clicked.
};
// What the nodes of this group do now. A step whose calls fail stands out.
DrawnSteps draw_running_handlers(const RunView& view, const std::string& group,
                                 const NodeSettings& settings, InsidesCache& insides);

}  // namespace window
