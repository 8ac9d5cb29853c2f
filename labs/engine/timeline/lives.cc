#include "labs/engine/timeline/lives.h"

#include <algorithm>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/step.h"
#include "mechanisms/core/text.h"

namespace timeline {
namespace {

// A clock's skew, extrapolated from its last record. Saturates for values that no world can produce.
core::Duration skew(const world::NodeEnvironment& around, core::Time since, core::Time at) {
  __extension__ using Wide = __int128;
  const Wide passed = at > since ? Wide{ns(at)} - ns(since) : 0;
  const Wide all = Wide{around.skew.count()} + passed * around.drift_ppm / 1'000'000;
  constexpr Wide most = core::Duration::max().count();
  return core::Duration(static_cast<core::Duration::rep>(std::clamp(all, -most, most)));
}

std::string disk_text(const world::DiskFaults& faults) {
  std::string all;
  const auto add = [&](const std::string& words) { all += (all.empty() ? "" : ", ") + words; };
  if (faults.slow != core::Duration{}) add("slow " + core::text(faults.slow));
  if (faults.full) add("full");
  if (faults.failing != 0) {
    std::string percent;
    core::TextWriter(percent).put(faults.failing * 100);
    add("failing " + percent + "%");
  }
  if (faults.torn) add("torn");
  if (faults.lossy) add("lossy");
  return all;
}

// The last row below `rows` in a sorted list.
std::size_t last_below(const Blocks<std::uint32_t>& list, std::size_t rows) {
  const std::size_t after = list.first_not_before(static_cast<std::uint32_t>(rows));
  return after == 0 ? kNone : list[after - 1];
}

template <class Entry>
const Entry* last_below(const std::vector<Entry>& list, std::size_t rows) {
  const auto after =
      std::lower_bound(list.begin(), list.end(), rows, [](const Entry& e, std::size_t row) { return e.row < row; });
  return after == list.begin() ? nullptr : &*(after - 1);
}

}  // namespace

// Start a new spell only if the role or epoch changes: in many mechanisms, other displayed state changes in nearly every step.
void Lives::show(std::size_t row, const record::Event& event) {
  Life& life = of(event.node);
  life.shows.push_back(static_cast<std::uint32_t>(row));
  if (!life.spells.empty()) {
    Spell& last = life.spells.back();
    if (last.role == event.type && last.epoch == event.value && last.shown != kNone) return;
  }
  Spell next = life.spells.empty() ? Spell{} : life.spells.back();
  next.since = event.at, next.row = row, next.role = event.type, next.epoch = event.value, next.shown = row;
  life.spells.push_back(next);
}

void Lives::change(std::size_t row, const record::Event& event) {
  Life& life = of(event.node);
  Spell next = life.spells.empty() ? Spell{} : life.spells.back();
  next.since = event.at, next.row = row;
  if (!life.shows.empty() && next.shown != kNone) next.shown = life.shows.back();
  switch (event.kind) {
    case record::EventKind::restart:
      // Its role from before the crash is lost.
      next.up = true, next.paused = false, next.role = 0, next.epoch = 0, next.shown = kNone;
      life.started = true;
      life.starts.push_back(row);
      break;
    case record::EventKind::crash:
      next.up = false, next.paused = false;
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

void Lives::on_environment(const record::Event& event, std::size_t row, core::BytesView body) {
  try {
    of(event.node).around.push_back({row, event.at, core::decode<world::NodeEnvironment>(body)});
  } catch (const core::Malformed&) {  // Invalid data from an untrusted file: ignore it.
  }
}

void Lives::part(std::size_t row, const record::Event& event, const std::string& name) {
  Life& life = of(event.node);
  auto known = life.part_of.find(event.type);
  if (known == life.part_of.end()) {
    const std::string part = name.substr(0, name.rfind(core::kInside));
    auto same = std::find_if(life.parts.begin(), life.parts.end(), [&](const Part& one) { return one.name == part; });
    if (same == life.parts.end()) same = life.parts.insert(same, Part{part, {}});
    known = life.part_of.emplace(event.type, same - life.parts.begin()).first;
  }
  life.parts[known->second].shows.push_back(static_cast<std::uint32_t>(row));
}

std::vector<std::size_t> Lives::parts(core::NodeId node, std::size_t rows) const {
  const Life& life = nodes_[node - 1];
  const auto after = std::lower_bound(life.starts.begin(), life.starts.end(), rows);
  const std::size_t started = after == life.starts.begin() ? 0 : *(after - 1);
  std::vector<std::size_t> all;
  for (const Part& part : life.parts)
    if (const std::size_t row = last_below(part.shows, rows); row != kNone && row >= started) all.push_back(row);
  return all;
}

NodeMoment Lives::moment(core::NodeId node, std::size_t rows, core::Time at) const {
  const Life& life = nodes_[node - 1];
  NodeMoment moment;
  if (const Spell* spell = last_below(life.spells, rows)) {
    moment.spell = *spell;
    const std::size_t shown = last_below(life.shows, rows);
    if (shown != kNone && shown >= spell->row) moment.spell.shown = shown;
  }
  if (const Surrounded* last = last_below(life.around, rows)) {
    moment.around = {skew(last->around, last->at, at), last->around.drift_ppm, last->around.slow, disk_text(last->around.disk)};
    if (last->around.lie != world::Lie::off) moment.around.lie = core::name_of(last->around.lie);
  }
  moment.said = last_below(life.said, rows);
  return moment;
}

std::size_t Lives::memory() const {
  std::size_t bytes = nodes_.capacity() * sizeof(Life);
  for (const Life& life : nodes_)
    bytes += life.spells.capacity() * sizeof(Spell) + life.shows.memory() + life.said.memory() +
             life.around.capacity() * sizeof(Surrounded);
  for (const Life& life : nodes_)
    for (const Part& part : life.parts) bytes += sizeof(Part) + part.shows.memory();
  return bytes;
}

}  // namespace timeline
