// `values` and `balances`: what each node has stored.
#include <map>
#include <set>
#include <utility>

#include "labs/analysis/subject/event_fold.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/key_fact.h"
#include "mechanisms/core/text.h"

namespace subject {
namespace {

// `k2` comes before `k10`.
struct NaturalOrder {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};
using Copies = std::map<core::NodeId, std::string>;
using CopiesByKey = std::map<std::string, Copies, NaturalOrder>;

// The leader's value, or else the one that most nodes have, in the first group that has any.
std::string prevailing_value(const Scene& scene, const Copies& copies) {
  std::string best, group;
  std::ptrdiff_t most = 0;
  for (const SceneNode& node : scene.nodes) {
    const auto copy = copies.find(node.row.node);
    if (copy == copies.end()) continue;
    const std::string& own_group = scene.run.node(node.row.node)->group;
    if (std::exchange(group, own_group) != own_group && most > 0) break;
    std::ptrdiff_t weight = std::ranges::count(copies, copy->second, &Copies::value_type::second);
    if (node.leads) weight += std::ssize(copies);
    if (weight <= most) continue;
    most = weight;
    best = copy->second;
  }
  return best;
}

Tile value_tile(const Row& row, const std::string& key, const Copies& copies,
                const std::string& prevailing) {
  const auto copy = copies.find(row.node);
  if (copy == copies.end()) return {.tooltip = row.name + " has no copy of " + key + "."};
  const std::string& value = copy->second;
  const bool has_siblings = value.contains(core::kBetweenSiblings);
  return {.text = has_siblings ? "siblings" : value,
          .tone = value != prevailing || has_siblings ? Tone::pending : Tone::plain,
          .caption = value != prevailing ? "differs"
                     : has_siblings      ? value
                                         : "",
          .tooltip = "On " + row.name + ", " + key + " is \"" + value + "\"."};
}

// In a large group, the nodes that are most alike share one row, so that the others stand out.
void fold_majority(std::vector<Row>& rows) {
  if (rows.size() <= kMaxUsualRows) return;
  const auto texts_of = [](const Row& row) {
    std::vector<std::string> texts{row.note};
    for (const Tile& tile : row.tiles) texts.push_back(tile.text);
    return texts;
  };
  std::map<std::vector<std::string>, std::size_t> counts;
  for (const Row& row : rows) ++counts[texts_of(row)];
  const auto usual = std::ranges::max_element(counts, {}, &decltype(counts)::value_type::second);
  if (usual->second == 1) return;
  const auto is_usual = [&](const Row& row) { return texts_of(row) == usual->first; };
  Row folded = *std::ranges::find_if(rows, is_usual);
  folded.name = std::to_string(usual->second) + " nodes";
  folded.node = core::kNobody;
  std::erase_if(rows, is_usual);
  rows.insert(rows.begin(), std::move(folded));
}

Board values_board(const Scene& scene, const CopiesByKey& stored) {
  constexpr std::size_t kKeysShown = 5;
  Board board;
  for (const SceneNode& node : scene.nodes) board.rows.push_back(node.row);
  std::vector<std::string> disputed, partial;
  bool is_replicated = false;
  for (const auto& [key, copies] : stored) {
    const std::string prevailing = prevailing_value(scene, copies);
    if (std::ranges::count(copies, prevailing, &Copies::value_type::second) < std::ssize(copies))
      disputed.push_back(key);
    if (!copies.empty() && copies.size() < scene.nodes.size()) partial.push_back(key);
    is_replicated |= copies.size() > 1;
    if (board.columns.size() == std::max(kKeysShown, scene.keys.size())) continue;
    board.columns.push_back({.text = key});
    for (Row& row : board.rows) row.tiles.push_back(value_tile(row, key, copies, prevailing));
  }
  if (!disputed.empty())
    board.summarize("The copies of " + list_names(disputed) + " differ.", Tone::pending);
  else if (is_replicated && !partial.empty())
    board.summarize("Only some nodes have " + list_names(partial) + ".");
  else if (is_replicated) board.summarize("The copies agree.");
  else if (std::ranges::all_of(stored, [](const auto& entry) { return entry.second.empty(); }))
    board.summarize("Nothing is stored.");
  fold_majority(board.rows);
  return board;
}

class StoredValues {
 public:
  void apply(const Scene& scene, const record::Event& event, core::BytesView body) {
    using enum record::EventKind;
    if (event.kind == persist) with_disk_.insert(event.node);
    if (event.kind == crash && !with_disk_.contains(event.node))
      for (auto& [key, copies] : stored_) copies.erase(event.node);
    if (event.kind != fact || !scene.has(event.node)) return;
    const auto change = core::decode<core::KeyFact>(body);
    if (change.proposed || !is_wanted(scene, change.key)) return;
    if (change.value.empty()) stored_[change.key].erase(event.node);
    else stored_[change.key][event.node] = change.value;
    if (stored_.size() > kMaxKeys) stored_.erase(std::prev(stored_.end()));
  }

  Board board(const Scene& scene) const {
    CopiesByKey all = stored_;
    for (const std::string& key : scene.keys) all.try_emplace(key);
    // A picture also has the values that were there from the start.
    for (const SceneNode& node : scene.nodes)
      for (const core::StoredValue& value : node.picture.values)
        if (is_wanted(scene, value.key) && !value.text.empty())
          all[value.key].try_emplace(node.row.node, value.text);
    return values_board(scene, all);
  }

 private:
  static constexpr std::size_t kMaxKeys = 100;
  static bool is_wanted(const Scene& scene, const std::string& key) {
    return scene.keys.empty() ? !key.empty() : std::ranges::count(scene.keys, key) > 0;
  }

  CopiesByKey stored_;                // The first keys in their order.
  std::set<core::NodeId> with_disk_;  // The other nodes lose their values in a crash.
};

}  // namespace

BoardBuilder values_builder() { return EventFold<StoredValues>(); }

Board balances_board(const Scene& scene) {
  Board board;
  double total = 0;
  std::vector<std::string> overdrawn;
  for (const SceneNode& node : scene.nodes) {
    Row& row = board.rows.emplace_back(node.row);
    for (const auto& [account, text] : node.picture.values) {
      std::int64_t balance = 0;
      if (!core::parse(text, balance)) continue;
      total += static_cast<double>(balance);
      if (balance < 0) overdrawn.push_back(account);
      const bool is_locked =
          std::ranges::count(node.picture.locks, account, &core::LockRow::key) > 0;
      row.tiles.push_back(
          {.text = account + " = " + text,
           .tone = balance < 0 ? Tone::bad
                   : is_locked ? Tone::pending
                               : Tone::plain,
           .caption = is_locked ? "locked" : "",
           .tooltip = "Account " + account + " on " + row.name + " holds " + text + "."});
    }
  }
  board.summarize("These accounts add up to " + strings::format_fixed(total, 0) + ".");
  if (!overdrawn.empty())
    board.summarize(board.summary + " " + list_with_verb(overdrawn, "is", "are") + " overdrawn.",
                    Tone::bad);
  return board;
}

}  // namespace subject
