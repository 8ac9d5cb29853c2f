#include "labs/analysis/advice/selection.h"

#include "labs/analysis/advice/design_data.h"
#include "labs/analysis/advice/sizing.h"
#include "labs/engine/catalog/labs.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace advice {
namespace {

constexpr std::size_t kMinCandidates = 2, kMaxCandidates = 3;

toml::table read_design_file(const std::string& name) {
  const auto file = std::ranges::find(catalog::design_files(), name, &catalog::LabFile::name);
  CHECK(file != catalog::design_files().end());
  return guide::parse_toml(file->text, 1, name.c_str());
}

// Those tables of a list whose `when` holds.
std::vector<const toml::table*> matching(const toml::table& file, std::string_view key,
                                         const Needs& needs) {
  std::vector<const toml::table*> tables;
  if (const toml::array* const list = file[key].as_array())
    for (const toml::node& item : *list)
      if (needs.satisfy(text_at(*item.as_table(), "when"))) tables.push_back(item.as_table());
  return tables;
}

// A branch, an architecture, its options and the rows of the matrix all have these keys.
void add_part(const toml::table& part, Candidate& candidate, Blueprint& blueprint) {
  const auto append = [&](std::string_view key, std::vector<std::string>& list) {
    std::ranges::copy(texts_at(part, key), std::back_inserter(list));
  };
  append("reasons", candidate.reasons);
  append("gives_up", candidate.gives_up);
  append("avoid", candidate.avoid);
  append("monitor", candidate.monitor);
  append("limits", candidate.limits);
  append("labs", candidate.labs);
  append("set", blueprint.settings);
  candidate.title = part["title"].value_or(candidate.title);
  blueprint.system += text_at(part, "system");
  if (part.contains("layout")) CHECK(core::parse(text_at(part, "layout"), blueprint.layout));
  blueprint.nodes_per_place = part["nodes_per_place"].value_or(blueprint.nodes_per_place);
  blueprint.read_cpu = part["read_cpu"].value_or(blueprint.read_cpu);
  blueprint.write_cpu = part["write_cpu"].value_or(blueprint.write_cpu);
}

void add_with_options(const toml::table& part, const Needs& needs, Candidate& candidate,
                      Blueprint& blueprint) {
  add_part(part, candidate, blueprint);
  for (const toml::table* option : matching(part, "option", needs))
    add_part(*option, candidate, blueprint);
}

Candidate make_candidate(const toml::table& selection, const toml::table& branch,
                         const toml::table& architecture, const Needs& needs) {
  Candidate candidate;
  Blueprint blueprint{.system = text_at(selection, "system")};
  add_part(branch, candidate, blueprint);
  // What it stands on comes first, but its own title counts.
  for (const std::string& name : texts_at(architecture, "includes"))
    add_with_options(read_design_file(name + ".toml"), needs, candidate, blueprint);
  add_with_options(architecture, needs, candidate, blueprint);
  if (shards_for(blueprint, needs) > 1 && blueprint.system.contains("$shards")) {
    add_part(*selection["sharded"].as_table(), candidate, blueprint);
    candidate.title += ", sharded";
  }
  for (const toml::table* row : matching(selection, "row", needs))
    add_part(*row, candidate, blueprint);
  for (auto* sentences : {&candidate.reasons, &candidate.limits})
    for (std::string& sentence : *sentences) sentence = fill_in(sentence, blueprint, needs);
  candidate.text = review::with_block("# " + candidate.title + "\n", review::kSystemBlock,
                                      build_system(blueprint, needs));
  return candidate;
}

}  // namespace

std::vector<Candidate> select_candidates(const Needs& needs) {
  const toml::table selection = read_design_file("selection.toml");
  const toml::table& branch = *matching(selection, "branch", needs).at(0);
  std::vector<Candidate> candidates;
  std::set<std::string> taken;
  const auto consider = [&](const std::string& name, bool must_fit) {
    const toml::table architecture = read_design_file("architectures/" + name + ".toml");
    const toml::table& occasion = must_fit ? branch : *selection["near_miss"].as_table();
    if (must_fit && needs.satisfy(text_at(architecture, "unless"))) return;
    if (taken.insert(name).second)
      candidates.push_back(make_candidate(selection, occasion, architecture, needs));
  };
  for (const std::string& name : texts_at(branch, "try"))
    if (candidates.size() < kMaxCandidates) consider(name, true);
  // If too few fit, the nearest misses show what would have to be given up.
  for (const std::string& name : texts_at(branch, "otherwise"))
    if (candidates.size() < kMinCandidates) consider(name, false);
  return candidates;
}

}  // namespace advice
