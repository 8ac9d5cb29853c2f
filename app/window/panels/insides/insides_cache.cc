#include "app/window/panels/insides/insides_cache.h"

#include <algorithm>
#include <utility>

#include "labs/engine/catalog/kinds.h"

namespace window {
namespace {

// For a node that applies a log: the values set by its last entries. Updates that depend on the
// previous value are skipped.
core::KeysSummary key_values_from_log(const core::LogTail& log) {
  core::KeysSummary keys;
  const std::uint64_t before = log.last - std::min<std::uint64_t>(log.last, log.texts.size());
  for (std::size_t i = 0; i < log.texts.size(); ++i) {
    const std::string& text = log.texts[i];
    const std::uint64_t number = before + i + 1;
    const std::size_t end = text.find_first_of("=+");
    if (number > log.commit || end == std::string::npos) continue;
    std::string key = text.substr(0, end), value = text.substr(end + 1);
    std::erase_if(keys.newest,
                  [&](const core::KeyState& key_state) { return key_state.key == key; });
    if (text[end] == '=' && !value.ends_with('?'))
      keys.newest.push_back({std::move(key), number, {{std::move(value), core::kNobody, number}}});
  }
  keys.count = keys.newest.size();
  return keys;
}

}  // namespace

InsidesCache::CacheEntry& InsidesCache::entry_for(const RunView& view,
                                                  const record::NodeInfo& info) {
  if (line_ != view.line.unique_id()) {
    entries_.clear();
    rings_.clear();
    parts_.clear();
    line_ = view.line.unique_id();
  }
  CacheEntry& entry = entries_[info.id];
  const std::size_t row = info.id - 1 < view.moment.nodes.size()
                              ? view.moment.nodes[info.id - 1].spell.shown
                              : timeline::kNone;
  if (entry.row == row) return entry;
  entry = {row, {}, {}};
  const auto* const kind = catalog::find_kind(info.kind);
  if (kind != nullptr && row < view.run.size())
    entry.picture = kind->picture(view.run.at(row).body, large_);
  if (large_ && entry.picture.log && !entry.picture.keys)
    entry.picture.keys = key_values_from_log(*entry.picture.log);
  return entry;
}

const core::Picture& InsidesCache::picture(const RunView& view, const record::NodeInfo& info) {
  return entry_for(view, info).picture;
}

const std::vector<core::KeySpaceShare>& InsidesCache::ring_shares(const RunView& view,
                                                                  const record::NodeInfo& info) {
  const std::size_t row = entry_for(view, info).row;
  CachedRing& ring = rings_[info.id];
  const bool moving = std::exchange(ring.asked, view.at) != view.at || view.playing;
  const bool recent = ring.row != timeline::kNone &&
                      std::chrono::abs(view.at - ring.made) < std::chrono::milliseconds(500);
  if (ring.row == row || (moving && recent)) return ring.shares;
  ring = {row, view.at, view.at, {}};
  if (const auto* const kind = catalog::find_kind(info.kind);
      kind != nullptr && row < view.run.size())
    if (auto large = kind->picture(view.run.at(row).body, true); large.ring)
      ring.shares = std::move(large.ring->shares);
  return ring.shares;
}

const std::vector<PartInsides>& InsidesCache::parts(const RunView& view,
                                                    const record::NodeInfo& info) {
  entry_for(view, info);  // Forgets what belongs to another run.
  CachedParts& entry = parts_[info.id];
  std::vector<std::size_t> rows = view.line.part_state_rows(info.id, view.moment.rows);
  const auto* const kind = catalog::find_kind(info.kind);
  if (kind == nullptr || rows == entry.rows) return entry.all;
  entry = {std::move(rows), {}};
  for (const std::size_t row : entry.rows) {
    const auto shown = view.run.at(row);
    const std::string name = view.run.name(shown.event.type);  // `range 7 / leader`
    const std::size_t end = name.rfind(core::kInside);
    if (end == std::string::npos) continue;
    PartInsides& part = entry.all.emplace_back();
    part.name = name.substr(0, end);
    part.role = name.substr(end + core::kInside.size());
    part.leads = std::ranges::count(kind->leading_roles, part.role) > 0;
    part.picture = catalog::part_picture(*kind, part.name, shown.body);
    if (part.picture.log && !part.picture.keys)
      part.picture.keys = key_values_from_log(*part.picture.log);
  }
  std::sort(entry.all.begin(), entry.all.end(), [](const PartInsides& a, const PartInsides& b) {
    return a.name.size() != b.name.size() ? a.name.size() < b.name.size() : a.name < b.name;
  });
  return entry.all;
}

const std::string& InsidesCache::text(const RunView& view, const record::NodeInfo& info) {
  CacheEntry& known = entry_for(view, info);
  const auto* const kind = catalog::find_kind(info.kind);
  if (known.text.empty() && kind != nullptr && known.row < view.run.size())
    known.text =
        kind->insides_text("", view.run.at(known.row).body, view.run.node_names()).value_or("");
  return known.text;
}

}  // namespace window
