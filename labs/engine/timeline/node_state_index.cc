#include "labs/engine/timeline/node_state_index.h"

#include <algorithm>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/step.h"
#include "mechanisms/core/text.h"

namespace timeline {
namespace {

// A clock's skew, extrapolated from its last record. Saturates for values that no world can
// produce.
core::Duration skew_at(const world::NodeEnvironment& around, core::Time since, core::Time at) {
  __extension__ using Wide = __int128;
  const Wide passed = at > since ? Wide{to_nanos(at)} - to_nanos(since) : 0;
  const Wide total = Wide{around.skew.count()} + passed * around.drift_ppm / 1'000'000;
  constexpr Wide most = core::Duration::max().count();
  return core::Duration(static_cast<core::Duration::rep>(std::clamp(total, -most, most)));
}

std::string disk_text(const world::DiskFaults& faults) {
  std::string text;
  const auto add = [&](const std::string& label) { text += (text.empty() ? "" : ", ") + label; };
  if (faults.slow != core::Duration{}) add("slow " + core::text(faults.slow));
  if (faults.full) add("full");
  if (faults.failing != 0) {
    std::string percent;
    core::TextWriter(percent).put(faults.failing * 100);
    add("failing " + percent + "%");
  }
  if (faults.torn) add("torn");
  if (faults.lossy) add("lossy");
  return text;
}

// The last row below `rows` in a sorted list.
std::size_t last_row_below(const BlockVector<std::uint32_t>& list, std::size_t rows) {
  const std::size_t after = list.lower_bound_index(static_cast<std::uint32_t>(rows));
  return after == 0 ? kNone : list[after - 1];
}

template <class Entry>
const Entry* last_row_below(const std::vector<Entry>& list, std::size_t rows) {
  const auto after = std::lower_bound(list.begin(), list.end(), rows,
                                      [](const Entry& e, std::size_t row) { return e.row < row; });
  return after == list.begin() ? nullptr : &*(after - 1);
}

}  // namespace

// Start a new spell only if the role or epoch changes: in many mechanisms, other displayed state
// changes in nearly every step.
void NodeStateIndex::on_state_shown(std::size_t row, const record::Event& event) {
  NodeHistory& life = history_of(event.node);
  life.shows.push_back(static_cast<std::uint32_t>(row));
  if (!life.spells.empty()) {
    StateInterval& last = life.spells.back();
    if (last.role == event.type && last.epoch == event.value && last.shown != kNone) return;
  }
  StateInterval next = life.spells.empty() ? StateInterval{} : life.spells.back();
  next.since = event.at;
  next.row = row;
  next.role = event.type;
  next.epoch = event.value;
  next.shown = row;
  life.spells.push_back(next);
}

void NodeStateIndex::on_lifecycle_event(std::size_t row, const record::Event& event) {
  NodeHistory& life = history_of(event.node);
  StateInterval next = life.spells.empty() ? StateInterval{} : life.spells.back();
  next.since = event.at;
  next.row = row;
  if (!life.shows.empty() && next.shown != kNone) next.shown = life.shows.back();
  switch (event.kind) {
    case record::EventKind::restart:
      // Its role from before the crash is lost.
      next.up = true;
      next.paused = false;
      next.role = 0;
      next.epoch = 0;
      next.shown = kNone;
      life.started = true;
      life.starts.push_back(row);
      for (PartHistory& part : life.parts) part.latest = {};
      break;
    case record::EventKind::crash:
      next.up = false;
      next.paused = false;
      break;
    case record::EventKind::pause:
      next.paused = true;
      break;
    default:
      next.paused = false;
      break;
  }
  life.spells.push_back(next);
}

void NodeStateIndex::on_environment(const record::Event& event, std::size_t row,
                                    core::BytesView body) {
  try {
    history_of(event.node)
        .around.push_back({row, event.at, core::decode<world::NodeEnvironment>(body)});
  } catch (const core::Malformed&) {  // Invalid data from an untrusted file: ignore it.
  }
}

void NodeStateIndex::on_part_state(std::size_t row, const record::Event& event,
                                   const std::string& name) {
  NodeHistory& life = history_of(event.node);
  auto it = life.part_of.find(event.type);
  if (it == life.part_of.end()) {
    const std::string part = name.substr(0, name.rfind(core::kInside));
    auto same =
        std::find_if(life.parts.begin(), life.parts.end(),
                     [&](const PartHistory& part_history) { return part_history.name == part; });
    if (same == life.parts.end()) same = life.parts.insert(same, PartHistory{part, {}});
    it = life.part_of.emplace(event.type, same - life.parts.begin()).first;
  }
  PartHistory& history = life.parts[it->second];
  history.shows.push_back(static_cast<std::uint32_t>(row));
  if (history.latest.name == event.type && history.latest.epoch == event.value) return;
  history.latest = {.at = event.at, .node = event.node, .name = event.type, .epoch = event.value};
  part_role_changes_.push_back(history.latest);
}

std::vector<std::size_t> NodeStateIndex::part_rows(core::NodeId node, std::size_t rows) const {
  const NodeHistory& life = nodes_[node - 1];
  const auto after = std::lower_bound(life.starts.begin(), life.starts.end(), rows);
  const std::size_t started = after == life.starts.begin() ? 0 : *(after - 1);
  std::vector<std::size_t> result;
  for (const PartHistory& part : life.parts)
    if (const std::size_t row = last_row_below(part.shows, rows); row != kNone && row >= started)
      result.push_back(row);
  return result;
}

NodeSnapshot NodeStateIndex::snapshot_at(core::NodeId node, std::size_t rows, core::Time at) const {
  const NodeHistory& life = nodes_[node - 1];
  NodeSnapshot moment;
  if (const StateInterval* spell = last_row_below(life.spells, rows)) {
    moment.spell = *spell;
    const std::size_t shown = last_row_below(life.shows, rows);
    if (shown != kNone && shown >= spell->row) moment.spell.shown = shown;
  }
  moment.location = life.first_location;
  if (const EnvironmentChange* last = last_row_below(life.around, rows)) {
    moment.location = last->around.location;
    moment.around = {skew_at(last->around, last->at, at), last->around.drift_ppm, last->around.slow,
                     disk_text(last->around.disk)};
    moment.around.cpu_divisor = last->around.cpu_divisor;
    if (last->around.lie != world::ByzantineMode::off)
      moment.around.lie = core::name_of(last->around.lie);
  }
  moment.said = last_row_below(life.said, rows);
  return moment;
}

std::size_t NodeStateIndex::memory_usage() const {
  std::size_t bytes = nodes_.capacity() * sizeof(NodeHistory) +
                      part_role_changes_.capacity() * sizeof(PartRoleChange);
  for (const NodeHistory& life : nodes_)
    bytes += life.spells.capacity() * sizeof(StateInterval) + life.shows.memory_usage() +
             life.said.memory_usage() + life.around.capacity() * sizeof(EnvironmentChange);
  for (const NodeHistory& life : nodes_)
    for (const PartHistory& part : life.parts)
      bytes += sizeof(PartHistory) + part.shows.memory_usage();
  return bytes;
}

}  // namespace timeline
