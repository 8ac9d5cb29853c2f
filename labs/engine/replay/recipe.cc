#include "labs/engine/replay/recipe.h"

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"

namespace replay {
namespace {

guide::Lab lab_of(const record::RunHeader& header) {
  if (header.world != "simulated")
    throw NotReproducible("it is a loopback run in real time, which cannot be reproduced");
  try {
    guide::Lab lab = guide::read_lab(header.lab, header.lab_text, catalog::kind_resolver());
    guide::apply_settings(lab.system, header.settings);
    return lab;
  } catch (const guide::BadLab& bad) {
    throw NotReproducible(std::string("its lab cannot be run again: ") + bad.what());
  }
}

std::vector<session::TimedCommand> recorded_commands(const record::Recording& recording) {
  try {
    return session::commands_of(recording);
  } catch (const world::BadCommand& bad) {
    throw NotReproducible(std::string("one of its commands cannot be replayed: ") + bad.what());
  }
}

// A kind may have had another name when the file was written.
bool same_nodes(const std::vector<record::NodeInfo>& a, const std::vector<record::NodeInfo>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](const record::NodeInfo& node_info, const record::NodeInfo& other) {
                      return node_info.id == other.id && node_info.name == other.name &&
                             node_info.group == other.group &&
                             catalog::find_kind(node_info.kind) == catalog::find_kind(other.kind);
                    });
}

}  // namespace

Recipe recipe_of(const record::Recording& recording) {
  return {recording.header(), lab_of(recording.header()), recorded_commands(recording),
          recording.end()};
}

RecipeRunner::RecipeRunner(const Recipe& recipe)
    : recipe_(&recipe), world_(recipe.lab.system, recipe.header.seed) {
  if (!same_nodes(world_.nodes(), recipe.header.nodes))
    throw NotReproducible("its lab creates different nodes from those in the file");
}

void RecipeRunner::apply_command(const world::Command& command) {
  try {
    world_.apply(command);
  } catch (const world::BadCommand& bad) {
    refused_.push_back("`" + world::command_text(command) + "` is refused: " + bad.what());
    if (first_ungiven_.empty() && dynamic_cast<const world::RefusedByNode*>(&bad) == nullptr)
      first_ungiven_ = refused_.back();
  }
}

}  // namespace replay
