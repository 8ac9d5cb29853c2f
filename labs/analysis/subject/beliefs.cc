// `beliefs`: which nodes each node suspects or has declared dead.
#include <algorithm>
#include <set>

#include "labs/analysis/subject/scene.h"

namespace subject {
namespace {

Tile belief_tile(const SceneNode& observer, const record::NodeInfo& about) {
  if (observer.row.node == about.id || observer.row.is_down) return {};
  const std::string& name = observer.row.name;
  const auto view = std::ranges::find(observer.picture.members, about.id, &core::PeerView::node);
  if (view == observer.picture.members.end() || view->belief == core::Belief::alive)
    return {"alive", Tone::plain, "", name + " believes that " + about.name + " is alive."};
  if (view->belief == core::Belief::suspected)
    return {"suspected", Tone::pending, "", name + " suspects " + about.name + "."};
  return {"dead", Tone::bad, "", name + " believes that " + about.name + " is dead."};
}

}  // namespace

Board beliefs_board(const Scene& scene) {
  std::set<std::string> groups;  // Of the nodes that are judged.
  for (const SceneNode& node : scene.nodes) {
    if (scene.nodes.size() > 1) groups.insert(scene.run.node(node.row.node)->group);
    for (const core::PeerView& view : node.picture.members)
      if (const record::NodeInfo* const about = scene.run.node(view.node))
        groups.insert(about->group);
  }
  Board board;
  for (const SceneNode& node : scene.nodes) board.rows.push_back(node.row);
  std::vector<std::string> rightly, wrongly;
  for (const record::NodeInfo& about : scene.run.header().nodes) {
    if (!groups.contains(about.group)) continue;
    const bool is_up = scene.moment.nodes[about.id - 1].spell.up;
    board.columns.push_back({.text = about.name, .tone = is_up ? Tone::plain : Tone::bad});
    bool is_doubted = false;
    for (std::size_t i = 0; i < scene.nodes.size(); ++i) {
      const Tone tone = board.rows[i].tiles.emplace_back(belief_tile(scene.nodes[i], about)).tone;
      is_doubted |= tone == Tone::pending || tone == Tone::bad;
    }
    if (is_doubted) (is_up ? wrongly : rightly).push_back(about.name);
  }
  if (!wrongly.empty())
    board.summarize(
        list_with_verb(wrongly, "is", "are") + " running, but suspected or believed dead.",
        Tone::bad);
  else if (!rightly.empty())
    board.summarize(list_with_verb(rightly, "is", "are") + " down, and that was noticed.");
  else board.summarize("No node is suspected.");
  return board;
}

}  // namespace subject
