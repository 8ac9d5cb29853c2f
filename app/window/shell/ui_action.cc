#include "app/window/shell/ui_action.h"

namespace window {

void ActionQueue::enqueue(UiAction action) { actions_.push_back(std::move(action)); }

void ActionQueue::issue_command(std::string command) { enqueue(IssueCommand{std::move(command)}); }

void ActionQueue::issue_command(std::vector<std::string> of_one_gesture) {
  if (of_one_gesture.size() == 1) issue_command(std::move(of_one_gesture.front()));
  else if (!of_one_gesture.empty()) enqueue(IssueCommands{std::move(of_one_gesture)});
}

std::vector<UiAction> ActionQueue::take() { return std::exchange(actions_, {}); }

}  // namespace window
