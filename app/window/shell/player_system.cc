// Changes to a running system's nodes and connections. A world cannot make them while it runs, so
// the changed system is run from the start with the same commands. The replaced run is kept for
// Undo.
#include "app/window/shell/player.h"
#include "app/window/widgets/charts.h"
#include "labs/engine/catalog/labs.h"
#include "labs/guide/system_toml.h"
#include "labs/text/format.h"

namespace window {

void Player::set_node_count(const SetNodeCount& wanted, ActionQueue& answers) {
  session::SessionConfig changed = current_branch().session->config();
  const auto assign = [&](const std::string& group, std::size_t count) {
    changed.settings.push_back(group + ".count=" + std::to_string(count));
  };
  assign(wanted.group, wanted.count);
  // If the group is named after a kind, that assignment also reaches the other groups of this kind.
  const auto& nodes = current_branch().session->recording().header().nodes;
  for (const world::Group& other : changed.lab.system.groups)
    if (other.name != wanted.group && other.kind->name == wanted.group)
      assign(other.name, static_cast<std::size_t>(std::count_if(
                             nodes.begin(), nodes.end(),
                             [&](const auto& node) { return node.group == other.name; })));
  change_system(std::move(changed),
                strings::format_count(wanted.count, "node") + " in " + wanted.group, answers);
}

void Player::replace_system(const ReplaceSystem& wanted, ActionQueue& answers) {
  session::SessionConfig changed = current_branch().session->config();
  try {
    changed.lab = guide::read_lab(wanted.lab_name, wanted.lab_text, catalog::kind_resolver());
  } catch (const guide::BadLab& bad) {
    return answers.enqueue(ShowToast{bad.what(), true});
  }
  changed.seed = changed.lab.seed;
  changed.settings.clear();
  change_system(std::move(changed), "the changed system", answers);
}

void Player::change_system(session::SessionConfig changed, const std::string& description,
                           ActionQueue& answers) {
  if (changed.challenge)
    return answers.enqueue(ShowToast{"The system cannot be changed during a challenge.", true});
  const bool restarts = changed.loopback;
  const core::Time at = live_ ? end_of(current_branch()) : at_;
  const std::string path = make_path_ ? make_path_(changed.lab.name) : "";
  changed.path = path;
  changed.first_step = 0;
  std::unique_ptr<session::Session> session;
  try {
    guide::apply_settings(changed.lab.system, changed.settings);
    session = restarts ? std::make_unique<session::Session>(std::move(changed))
                       : current_branch().session->rerun_with_config(std::move(changed), at);
  } catch (const std::exception& why) {
    closer_.close_later(nullptr, path);
    return answers.enqueue(ShowToast{"Cannot run with " + description + ": " + why.what(), true});
  }
  clear_redo_stack(current_branch());
  Run replaced = swap_run({std::move(session), nullptr, SystemChange{description, {}}});
  rejections_reported_ = 0;
  if (restarts) {
    close_in_background(std::move(replaced));
    return answers.enqueue(
        ShowToast{"Restarted with " + description + ". The previous run is kept."});
  }
  current_branch().before.push_back(std::move(replaced));
  current_branch().catch_up_to = at;
  answers.enqueue(ShowToast{"Restarted with " + description + " and replayed your commands up to " +
                            strings::format_time(at) +
                            ". Undo goes back, and Compare shows both."});
}

// False: a command has been given since the last change, or there was no change.
bool Player::undo_system_change(ActionQueue& answers) {
  Branch& branch = current_branch();
  if (branch.before.empty()) return false;
  const SystemChange& change = *branch.before.back().change;
  const session::Status status = branch.session->status();
  if (change.commands && (status.rebuilding < 1 || status.own_commands > *change.commands))
    return false;
  answers.enqueue(ShowToast{"Undone: " + change.words + "."});
  const core::Time end = end_of(branch);
  branch.undone.push_back(swap_run(std::move(branch.before.back())));
  branch.before.pop_back();
  branch.session->run_until(end);
  branch.catch_up_to = end;
  branch.status = branch.session->status();
  return true;
}

}  // namespace window
