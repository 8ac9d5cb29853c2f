#include "labs/engine/replay/recipe.h"

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"

namespace replay {
namespace {

guide::Lab lab_of(const record::RunHeader& header) {
  if (header.world != "simulated") throw NotAgain("it is a loopback run in real time, which cannot be reproduced");
  try {
    guide::Lab lab = guide::read_lab(header.lab, header.lab_text, catalog::all_kinds());
    guide::apply_settings(lab.system, header.settings);
    return lab;
  } catch (const guide::BadLab& bad) { throw NotAgain(std::string("its lab cannot be run again: ") + bad.what()); }
}

std::vector<session::Given> given_in(const record::Recording& recording) {
  try {
    return session::commands_of(recording);
  } catch (const world::BadCommand& bad) { throw NotAgain(std::string("one of its commands cannot be replayed: ") + bad.what()); }
}

// A kind may have had another name when the file was written.
bool same_nodes(const std::vector<record::NodeInfo>& a, const std::vector<record::NodeInfo>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const record::NodeInfo& one, const record::NodeInfo& other) {
    return one.id == other.id && one.name == other.name && one.group == other.group &&
           catalog::find_kind(one.kind) == catalog::find_kind(other.kind);
  });
}

}  // namespace

Recipe recipe_of(const record::Recording& recording) {
  return {recording.header(), lab_of(recording.header()), given_in(recording), recording.end()};
}

Making::Making(const Recipe& recipe) : recipe_(&recipe), world_(recipe.lab.system, recipe.header.seed) {
  if (!same_nodes(world_.nodes(), recipe.header.nodes)) throw NotAgain("its lab creates different nodes from those in the file");
}

void Making::give(const world::Command& command) {
  try {
    world_.apply(command);
  } catch (const world::BadCommand& bad) {
    refused_.push_back("`" + world::command_text(command) + "` is refused: " + bad.what());
  }
}

}  // namespace replay
