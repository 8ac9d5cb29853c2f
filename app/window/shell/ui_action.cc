#include "app/window/shell/ui_action.h"

namespace window {

void ActionQueue::want(UiAction action) { all_.push_back(std::move(action)); }

void ActionQueue::give(std::string command) { want(Give{std::move(command)}); }

void ActionQueue::give(std::vector<std::string> of_one_gesture) {
  if (of_one_gesture.size() == 1) give(std::move(of_one_gesture.front()));
  else if (!of_one_gesture.empty()) want(GiveTogether{std::move(of_one_gesture)});
}

std::vector<UiAction> ActionQueue::take() { return std::exchange(all_, {}); }

}  // namespace window
