// `changes`: the latest changes of stored values, in the order in which they took effect.
#include <deque>
#include <map>
#include <utility>

#include "labs/analysis/subject/event_fold.h"
#include "labs/text/format.h"
#include "mechanisms/core/key_fact.h"

namespace subject {
namespace {

struct ValueChange {
  core::NodeId node{};
  core::Time at{};
  std::string key, before, after;  // An empty value: none.
};

Row change_row(const Scene& scene, const ValueChange& change) {
  Tile before;
  if (!change.before.empty())
    before = {.text = change.before,
              .tone = Tone::bad,
              .caption = change.after.empty() ? "deleted" : "overwritten"};
  return {
      .name = scene.name_of(change.node),
      .note = "at " + strings::format_seconds(change.at - core::kStart, 2),
      .node = change.node,
      .tiles = {{.text = change.key, .tone = Tone::plain},
                before,
                {.text = change.after, .tone = change.after.empty() ? Tone::blank : Tone::plain}}};
}

class LatestChanges {
 public:
  void apply(const Scene& scene, const record::Event& event, core::BytesView body) {
    if (event.kind != record::EventKind::fact || !scene.has(event.node)) return;
    const auto fact = core::decode<core::KeyFact>(body);
    if (fact.proposed || fact.key.empty()) return;
    if (!scene.keys.empty() && std::ranges::count(scene.keys, fact.key) == 0) return;
    const std::pair copy(event.node, fact.key);
    if (values_.size() == kMaxCopies && !values_.contains(copy)) return;
    const std::string before = std::exchange(values_[copy], fact.value);
    if (before == fact.value) return;
    if (latest_.size() == kShown) latest_.pop_front();
    latest_.push_back({.node = event.node,
                       .at = event.at,
                       .key = fact.key,
                       .before = before,
                       .after = fact.value});
  }

  Board board(const Scene& scene) const {
    Board board{.columns = {{.text = "key"}, {.text = "before"}, {.text = "after"}}};
    for (const ValueChange& change : latest_)
      if (change.at >= scene.since) board.rows.push_back(change_row(scene, change));
    if (board.rows.empty()) return {.summary = "No change yet."};
    if (const ValueChange& last = latest_.back(); !last.before.empty() && !last.after.empty())
      board.summarize("On " + scene.name_of(last.node) + ", \"" + last.after + "\" overwrote \"" +
                          last.before + "\".",
                      Tone::pending);
    return board;
  }

 private:
  static constexpr std::size_t kShown = 3, kMaxCopies = 300;
  std::map<std::pair<core::NodeId, std::string>, std::string> values_;
  std::deque<ValueChange> latest_;
};

}  // namespace

BoardBuilder changes_builder() { return EventFold<LatestChanges>(); }

}  // namespace subject
