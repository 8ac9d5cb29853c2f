#include "labs/analysis/review/evidence.h"

#include "labs/engine/catalog/labs.h"
#include "labs/engine/replay/recipe.h"
#include "labs/guide/requirements/rules.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace review {
namespace {

std::string lab_without_steps(const Evidence& evidence) {
  const std::string scaling =
      evidence.is_estimate() ? " It has only a part of the required load." : "";
  return "# " + strings::replace_all(evidence.title, "`", "") + "\n\nA run of a design review." +
         scaling + "\n\n```lab\nseed = " + std::to_string(evidence.seed) + "\nlimit = \"" +
         core::text(evidence.end - core::kStart + std::chrono::seconds(1)) + "\"\n```\n\n" +
         guide::format_rules_block(evidence.rules) + "```system\n" + *evidence.system + "```\n";
}

}  // namespace

world::System system_of(const Evidence& evidence) {
  world::System system = guide::parse_system_toml(*evidence.system, catalog::kind_resolver());
  system.rules = evidence.rules;
  return system;
}

replay::Recipe recipe_of(const Evidence& evidence, const std::string& program) {
  replay::Recipe recipe;
  recipe.lab = guide::read_lab("review", lab_without_steps(evidence), catalog::kind_resolver());
  recipe.header = {.program = program,
                   .lab = recipe.lab.name,
                   .lab_text = recipe.lab.text,
                   .world = "simulated",
                   .seed = evidence.seed,
                   .settings = {},
                   .nodes = world::SimulatedWorld(recipe.lab.system, evidence.seed).nodes()};
  for (const auto& [at, command] : evidence.commands)
    recipe.commands.push_back({at, world::parse_command(command)});
  recipe.end = evidence.end;
  return recipe;
}

std::string lab_file_of(const Evidence& evidence) {
  const std::string length = core::text(evidence.end - core::kStart);
  std::string text =
      lab_without_steps(evidence) + "\n## What the review did\n\n```do\nmark the start\n";
  for (const auto& [at, command] : evidence.commands)
    text += "at " + core::text(at - core::kStart) + " " + command + "\n";
  return text + "at " + length + " mark the end\n```\n\n```until\nelapsed >= " + length + "\n```\n";
}

}  // namespace review
