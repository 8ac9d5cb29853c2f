#include "labs/output/charts/insides_bands.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/picture.h"

namespace charts {
namespace {

using Tone = Reading::Tone;

constexpr std::size_t kMostInsidesSlices = 1024;
// Up to this many rows, reading on from the previous slice is faster than asking the timeline.
constexpr std::size_t kRowsToReadOn = 2000;
// Chunks that one call may read from a run that is too large for the memory.
constexpr std::size_t kChunksPerCall = 4, kSmallRun = 128 * record::kChunkRows;

Reading level(std::string_view label, Tone tone, double amount) { return {label, tone, false, amount, amount}; }
Reading counted(std::string_view label, std::uint64_t all, std::uint64_t settled) {
  return {label, Tone::usual, true, static_cast<double>(all), static_cast<double>(std::min(all, settled))};
}
double fraction(std::uint32_t part, std::uint32_t whole) { return whole == 0 ? 0 : std::min(1.0, 1.0 * part / whole); }

// Busy workers fill the lower part of the band, and the queue the rest. The square root keeps a short queue visible.
Reading reading_of_workers(const core::Workers& workers) {
  constexpr double kWorkers = 0.4;
  const double queue = fraction(workers.queued, workers.room);
  const double amount =
      workers.queued > 0 ? kWorkers + (1 - kWorkers) * std::sqrt(queue) : kWorkers * fraction(workers.busy, workers.count);
  if (queue >= 0.9) return level("queue full", Tone::trouble, amount);
  // A queue with plenty of room is long, too, if each worker has several requests ahead of it.
  const bool backlog = queue >= 0.25 || workers.queued >= 4 * std::max<std::uint64_t>(workers.count, 2);
  return backlog ? level("long queue", Tone::warning, amount) : level("load", Tone::usual, amount);
}

core::Picture picture_at(const record::Recording& run, std::size_t row) {
  const record::Row shown = run.at(row);
  const record::NodeInfo* const node = run.node(shown.event.node);
  const auto* const kind = node == nullptr ? nullptr : catalog::find_kind(node->kind);
  return kind == nullptr ? core::Picture{} : kind->picture(shown.body, false);
}

}  // namespace

Reading reading_of(const core::Picture& picture, std::string* text) {
  const auto say = [&](const auto&... parts) {
    if (text == nullptr) return;
    const auto put = [&](const auto& part) {
      if constexpr (std::is_arithmetic_v<std::decay_t<decltype(part)>>) *text += std::to_string(part);
      else *text += part;
    };
    (put(parts), ...);
  };
  const auto open = std::count_if(picture.switches.begin(), picture.switches.end(),
                                  [](const core::Switch& one) { return one.state == core::SwitchState::open; });
  if (!picture.switches.empty()) {
    say("breakers: ", open, " open, ", std::ssize(picture.switches) - open, " half-open");
    return open > 0 ? level("breaker open", Tone::warning, 1) : level("half-open", Tone::warning, 0.5);
  }
  const Reading load = picture.workers ? reading_of_workers(*picture.workers) : Reading{};
  if (!picture.members.empty() && load.tone == Tone::usual) {
    const auto dead = std::count_if(picture.members.begin(), picture.members.end(),
                                    [](const core::PeerView& one) { return one.belief == core::Belief::dead; });
    say("other nodes: ", std::ssize(picture.members) - dead, " suspected, ", dead, " considered dead");
    return dead > 0 ? level("sees a node as dead", Tone::warning, 1) : level("suspects a node", Tone::warning, 0.5);
  }
  if (const auto& workers = picture.workers) {
    say("queue ", workers->queued, " of ", workers->room, ", ", workers->busy, " of ", workers->count, " workers busy");
    return load;
  }
  if (!picture.waits.empty()) return say(picture.waits.size(), " waiting for locks"), level("lock waits", Tone::warning, 1);
  if (const auto& log = picture.log)
    return say("log up to ", log->last, ", committed up to ", log->commit), counted("log", log->last, log->commit);
  if (const auto& keys = picture.keys) return say(keys->count, " keys"), counted("keys", keys->count, keys->count);
  return {};
}

std::string reading_text(const record::Recording& run, std::size_t shown_row) {
  std::string text;
  reading_of(picture_at(run, shown_row), &text);
  return text;
}

const std::vector<const InsidesSlice*>& InsidesBands::slices(const timeline::Timeline& line, const Stretch& shown,
                                                             core::Duration least) {
  const core::Duration length = coarse_up(std::max(least, core::Duration(1)));
  if (line_ != line.identity() || length_ != length || known_.size() > kMostInsidesSlices) known_.clear();
  line_ = line.identity(), length_ = length;
  shown_.clear();
  std::size_t chunks = 0;
  // A slice that begins at the very end could still change.
  const core::Time end = std::min(shown.to, line.end());
  const std::int64_t last = end <= core::kStart ? -1 : (end - core::kStart - core::Duration(1)) / length;
  for (std::int64_t i = (std::max(shown.from, core::kStart) - core::kStart) / length; i <= last; ++i) {
    auto known = known_.find(i);
    if (known == known_.end()) {
      if (chunks == kChunksPerCall) break;
      const InsidesSlice* const before = shown_.empty() ? nullptr : shown_.back();
      known = known_.emplace(i, make(line, core::kStart + length * i, before)).first;
      const std::size_t rows = known->second.rows;
      const bool on_disk = line.rows() > kSmallRun && rows < line.recording().first_in_memory();
      if (on_disk && (before == nullptr || before->rows / record::kChunkRows != rows / record::kChunkRows)) ++chunks;
    }
    shown_.push_back(&known->second);
  }
  return shown_;
}

InsidesSlice InsidesBands::make(const timeline::Timeline& line, core::Time from, const InsidesSlice* before) {
  ++made_;
  const record::Recording& run = line.recording();
  InsidesSlice slice{from, from + std::min(length_, core::Time::max() - from), {}, line.row_at(from)};
  slice.nodes.resize(run.header().nodes.size());
  if (before != nullptr && slice.rows - before->rows <= kRowsToReadOn) {
    slice.nodes = before->nodes;
    std::size_t row = before->rows;
    run.visit(before->rows, slice.rows, [&](const record::Event& e, core::BytesView) {
      const bool shows = e.kind == record::EventKind::show;
      if (e.node - 1 < slice.nodes.size() && (shows || e.kind == record::EventKind::crash))
        slice.nodes[e.node - 1].row = shows ? row : timeline::kNone;
      ++row;
    });
  } else {
    const timeline::Moment moment = line.moment(from);
    for (std::size_t i = 0; i < std::min(slice.nodes.size(), moment.nodes.size()); ++i)
      if (moment.nodes[i].spell.up) slice.nodes[i].row = moment.nodes[i].spell.shown;
  }
  for (std::size_t i = 0; i < slice.nodes.size(); ++i) {
    InsidesSlice::Node& node = slice.nodes[i];
    if (before != nullptr && before->nodes[i].row == node.row) node.reading = before->nodes[i].reading;
    else node.reading = node.row == timeline::kNone ? Reading{} : reading_of(picture_at(run, node.row));
  }
  return slice;
}

}  // namespace charts
