#include "labs/analysis/subject/subject.h"

#include <algorithm>

#include "labs/analysis/subject/scene.h"
#include "labs/analysis/subject/telemetry.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/strings.h"
#include "mechanisms/core/check.h"

namespace subject {
namespace {

struct Word {
  std::string name;
  BoardBuilder build;
  std::size_t rows = 0;  // 0: one for each node.
};

// For a subject that any one node shows in full.
BoardBuilder from_first_node_up(Board (*build)(const core::Picture&)) {
  return [build](const Scene& scene) {
    for (const SceneNode& node : scene.nodes)
      if (!node.row.is_down) return build(node.picture);
    return Board{.summary = "No node is up to answer.", .tone = Tone::bad};
  };
}

constexpr std::size_t kSearchRows = 5;

// Unlike the inspector, a lab's board does not scroll.
Board short_search_board(const core::Picture& picture) {
  Board board = search_board(picture);
  board.rows.resize(std::min(board.rows.size(), kSearchRows));
  return board;
}

const std::vector<Word>& vocabulary() {
  static const std::vector<Word> all{
      {"values", values_builder()},
      {"changes", changes_builder(), 3},
      {"attacker", attacker_builder(), 3},
      {"tokens", tokens_builder(), 5},
      {"balances", balances_board},
      {"operations", operations_builder(), 4},
      {"transactions", transactions_board},
      {"placement", placement_board},
      {"deliveries", deliveries_builder(), 5},
      {"logs", logs_board},
      {"offsets", offsets_board, 4},
      {"files", files_board, 4},
      {"accuracy", accuracy_board, 2},
      {"search", from_first_node_up(short_search_board), kSearchRows},
      {"trace", from_first_node_up(trace_board), 5},
      {"objectives", from_first_node_up(objectives_board), 2},
      {"versions", versions_board},
      {"comparisons", comparisons_board, 2},
      {"routes", routes_board, 3},
      {"locks", locks_board, 3},
      {"clocks", clocks_board},
      {"beliefs", beliefs_board},
  };
  return all;
}

// What is on a node's disk, or guards it, belongs to the layers under the node.
void add_layer_pictures(const timeline::Timeline& line, const world::Kind& kind, core::NodeId id,
                        core::Time at, core::Picture& picture) {
  const record::Recording& run = line.recording();
  for (const std::size_t row :
       line.part_state_rows(id, run.first_at_or_after(at + core::Duration(1)))) {
    const std::string name = run.name(run.at(row).event.type);
    const auto layer =
        kind.layer_picture(name.substr(0, name.rfind(core::kInside)), run.at(row).body);
    if (!layer) continue;
    picture.files.insert(picture.files.end(), layer->files.begin(), layer->files.end());
    picture.accuracy.insert(picture.accuracy.end(), layer->accuracy.begin(), layer->accuracy.end());
  }
}

SceneNode scene_node(const timeline::Timeline& line, const timeline::NodeSnapshot& snapshot,
                     core::NodeId id, core::Time at) {
  const record::Recording& run = line.recording();
  const timeline::StateInterval& state = snapshot.spell;
  SceneNode node{.row = {.name = run.node(id)->name, .node = id, .is_down = !state.up},
                 .lies = !snapshot.around.lie.empty(),
                 .skew = snapshot.around.skew};
  const world::Kind* const kind = catalog::find_kind(run.node(id)->kind);
  if (kind == nullptr) return node;
  const std::string role = run.name(state.role);
  node.leads = state.up && !role.empty() && role == kind->leading_role;
  node.epoch_word = kind->epoch_word;
  if (!kind->leading_role.empty()) node.row.note = role;
  if (node.leads) node.row.tone = Tone::strong;
  if (!state.up || state.paused || node.lies) {
    node.row.note = !state.up ? "down" : state.paused ? "paused" : "lies";
    node.row.tone = Tone::bad;
  }
  std::size_t shown = state.shown;
  if (!state.up && state.since > core::kStart) {
    at = state.since - core::Duration(1);
    shown = line.snapshot_at(at).nodes[id - 1].spell.shown;
  }
  if (shown < run.size()) node.picture = kind->picture(run.at(shown).body, false);
  add_layer_pictures(line, *kind, id, at, node.picture);
  return node;
}

}  // namespace

Subject parse_subject(std::string_view text) {
  constexpr std::string_view kKeys = "keys=";
  Subject subject;
  for (const std::string_view part : strings::split_nonempty(text, ' ')) {
    if (subject.word.empty()) subject.word = part;
    else if (!part.starts_with(kKeys)) subject.groups.emplace_back(part);
    else subject.keys = strings::split_nonempty<std::string>(part.substr(kKeys.size()), ',');
  }
  return subject;
}

std::vector<std::string> words() {
  std::vector<std::string> all;
  for (const Word& word : vocabulary()) all.push_back(word.name);
  return all;
}

BoardReader::BoardReader(Subject subject, const timeline::Timeline& line)
    : subject_(std::move(subject)), line_(&line) {
  for (const std::string& group : subject_.groups)
    for (const record::NodeInfo& node : line.recording().header().nodes)
      if (node.group == group) nodes_.push_back(node.id);
  const auto word = std::ranges::find(vocabulary(), subject_.word, &Word::name);
  CHECK(word != vocabulary().end());
  build_ = word->build;
  usual_rows_ = word->rows > 0 ? word->rows : std::min(nodes_.size(), kMaxUsualRows);
}

Board BoardReader::board_at(const timeline::ClusterSnapshot& moment, core::Time since) {
  if (moment.nodes.size() != line_->recording().header().nodes.size()) return {};
  Scene scene{.run = line_->recording(), .moment = moment, .since = since, .keys = subject_.keys};
  for (const core::NodeId id : nodes_) {
    Row& row =
        scene.nodes.emplace_back(scene_node(*line_, moment.nodes[id - 1], id, moment.at)).row;
    if (row.note.empty() && subject_.groups.size() > 1) row.note = scene.run.node(id)->group;
  }
  return build_(scene);
}

bool Scene::has(core::NodeId id) const {
  return std::ranges::any_of(nodes, [&](const SceneNode& node) { return node.row.node == id; });
}

std::string Scene::name_of(core::NodeId id) const {
  return run.node(id) != nullptr ? run.node(id)->name : "?";
}

std::string list_names(std::vector<std::string> names) {
  constexpr std::size_t kNamed = 3;
  if (const std::size_t count = names.size(); count > kNamed + 1) {
    names.resize(kNamed);
    names.push_back(std::to_string(count - kNamed) + " more");
  }
  return strings::join_list(names);
}

std::string list_with_verb(const std::vector<std::string>& names, const std::string& singular,
                           const std::string& plural) {
  return list_names(names) + " " + (names.size() == 1 ? singular : plural);
}

}  // namespace subject
