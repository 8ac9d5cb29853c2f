// `transactions`: who coordinates each of the latest transactions, and who is in doubt.
#include <algorithm>
#include <map>

#include "labs/analysis/subject/scene.h"

namespace subject {
namespace {

using core::CommitStage;

Tile commit_tile(const SceneNode& node, std::uint64_t id, core::NodeId coordinator) {
  const std::string& name = node.row.name;
  const std::string part = node.row.node == coordinator ? "coordinator" : "participant";
  const auto state = std::ranges::find(node.picture.commits, id, &core::CommitState::id);
  if (state == node.picture.commits.end())
    return node.row.node == coordinator ? Tile{"coordinates", Tone::plain} : Tile{};
  switch (state->stage) {
    case CommitStage::running:
      return {"undecided", Tone::plain, part, name + " has not reached a decision."};
    case CommitStage::in_doubt:
      return {"in doubt", Tone::pending, "voted yes",
              name + " has voted yes, and keeps its locks until it learns the decision."};
    case CommitStage::precommitted:
      return {"precommitted", Tone::pending, part, name + " knows that all have voted yes."};
    case CommitStage::committed:
      return {"committed", Tone::good, part, name + " has applied its writes."};
    case CommitStage::aborted:
      return {"aborted", Tone::bad, part, name + " has discarded its writes."};
  }
  return {};
}

std::vector<std::string> nodes_at_stage(const Scene& scene, std::uint64_t id, CommitStage stage) {
  std::vector<std::string> found;
  for (const SceneNode& node : scene.nodes)
    for (const core::CommitState& state : node.picture.commits)
      if (state.id == id && state.stage == stage && !node.row.is_down)
        found.push_back(node.row.name);
  return found;
}

}  // namespace

Board transactions_board(const Scene& scene) {
  constexpr std::size_t kShown = 2;
  std::map<std::uint64_t, core::NodeId> coordinators;
  for (const SceneNode& node : scene.nodes)
    for (const core::CommitState& state : node.picture.commits)
      coordinators[state.id] = state.coordinator;
  Board board{.summary = "No node is in doubt."};
  for (const SceneNode& node : scene.nodes) board.rows.push_back(node.row);
  std::size_t later = coordinators.size();
  for (const auto& [id, coordinator] : coordinators) {
    const auto in_doubt = nodes_at_stage(scene, id, CommitStage::in_doubt);
    if (--later >= kShown && (in_doubt.empty() || board.columns.size() >= kShown)) continue;
    board.columns.push_back({.text = later == 0 ? "latest transaction" : "earlier"});
    for (std::size_t i = 0; i < scene.nodes.size(); ++i)
      board.rows[i].tiles.push_back(commit_tile(scene.nodes[i], id, coordinator));
    const auto committed = nodes_at_stage(scene, id, CommitStage::committed);
    const auto aborted = nodes_at_stage(scene, id, CommitStage::aborted);
    if (!in_doubt.empty())
      board.summarize(list_with_verb(in_doubt, "is", "are") +
                          " in doubt, waiting for the decision of " + scene.name_of(coordinator) +
                          ".",
                      Tone::pending);
    else if (later == 0 && !committed.empty() && !aborted.empty())
      board.summarize(
          list_names(committed) + " committed what " + list_names(aborted) + " aborted.",
          Tone::bad);
  }
  return board;
}

}  // namespace subject
