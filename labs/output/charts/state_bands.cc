#include "labs/output/charts/state_bands.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/picture.h"

namespace charts {
namespace {

using Severity = StateIndicator::Severity;

constexpr std::size_t kMaxInsidesSlices = 1024;
// Up to this many rows, reading on from the previous slice is faster than asking the timeline.
constexpr std::size_t kRowsToReadOn = 2000;
// Chunks that one call may read from a run that is too large for the memory.
constexpr std::size_t kChunksPerCall = 4, kSmallRun = 128 * record::kChunkRows;

StateIndicator level_indicator(std::string_view label, Severity tone, double amount) {
  return {label, tone, false, amount, amount};
}
StateIndicator count_indicator(std::string_view label, std::uint64_t total, std::uint64_t settled) {
  return {label, Severity::usual, true, static_cast<double>(total),
          static_cast<double>(std::min(total, settled))};
}
double fraction(std::uint32_t part, std::uint32_t whole) {
  return whole == 0 ? 0 : std::min(1.0, 1.0 * part / whole);
}

// Busy workers fill the lower part of the band, and the queue the rest. The square root keeps a
// short queue visible.
StateIndicator workers_indicator(const core::WorkerStats& workers) {
  constexpr double kWorkers = 0.4;
  const double queue = fraction(workers.queued, workers.room);
  const double amount = workers.queued > 0 ? kWorkers + (1 - kWorkers) * std::sqrt(queue)
                                           : kWorkers * fraction(workers.busy, workers.count);
  if (queue >= 0.9) return level_indicator("queue full", Severity::trouble, amount);
  // A queue with plenty of room is long, too, if each worker has several requests ahead of it.
  const bool backlog =
      queue >= 0.25 || workers.queued >= 4 * std::max<std::uint64_t>(workers.count, 2);
  return backlog ? level_indicator("long queue", Severity::warning, amount)
                 : level_indicator("load", Severity::usual, amount);
}

core::Picture picture_at(const record::Recording& run, std::size_t row) {
  const record::Row shown = run.at(row);
  const record::NodeInfo* const node = run.node(shown.event.node);
  const auto* const kind = node == nullptr ? nullptr : catalog::find_kind(node->kind);
  return kind == nullptr ? core::Picture{} : kind->picture(shown.body, false);
}

}  // namespace

StateIndicator indicator_of(const core::Picture& picture, std::string* text) {
  const auto say = [&](const auto&... parts) {
    if (text == nullptr) return;
    const auto put = [&](const auto& part) {
      if constexpr (std::is_arithmetic_v<std::decay_t<decltype(part)>>)
        *text += std::to_string(part);
      else *text += part;
    };
    (put(parts), ...);
  };
  const auto open = std::count_if(picture.switches.begin(), picture.switches.end(),
                                  [](const core::BreakerView& breaker_view) {
                                    return breaker_view.state == core::BreakerViewState::open;
                                  });
  if (!picture.switches.empty()) {
    say("has ", open, " of its breakers open and ", std::ssize(picture.switches) - open,
        " half-open");
    return open > 0 ? level_indicator("breaker open", Severity::warning, 1)
                    : level_indicator("half-open", Severity::warning, 0.5);
  }
  const StateIndicator load =
      picture.workers ? workers_indicator(*picture.workers) : StateIndicator{};
  if (!picture.members.empty() && load.tone == Severity::usual) {
    const auto dead = std::count_if(
        picture.members.begin(), picture.members.end(),
        [](const core::PeerView& peer_view) { return peer_view.belief == core::Belief::dead; });
    say("suspects ", std::ssize(picture.members) - dead, " of the other nodes and considers ", dead,
        " dead");
    return dead > 0 ? level_indicator("sees a node as dead", Severity::warning, 1)
                    : level_indicator("suspects a node", Severity::warning, 0.5);
  }
  if (const auto& workers = picture.workers) {
    say("has ", workers->busy, " of ", workers->count, " workers busy, and ", workers->queued,
        " waiting in a queue for ", workers->room);
    return load;
  }
  if (!picture.waits.empty()) {
    say("has ", picture.waits.size(), picture.waits.size() == 1 ? " wait" : " waits", " for locks");
    return level_indicator("lock waits", Severity::warning, 1);
  }
  if (const auto& log = picture.log) {
    say("has a log up to entry ", log->last, ", committed up to ", log->commit);
    return count_indicator("log", log->last, log->commit);
  }
  if (const auto& keys = picture.keys) {
    say("holds ", keys->count, keys->count == 1 ? " key" : " keys");
    return count_indicator("keys", keys->count, keys->count);
  }
  return {};
}

std::string indicator_text(const record::Recording& run, std::size_t shown_row) {
  std::string text;
  indicator_of(picture_at(run, shown_row), &text);
  return text;
}

const std::vector<const StateSlice*>& StateBands::slices(const timeline::Timeline& line,
                                                         const TimeRange& shown,
                                                         core::Duration least) {
  const core::Duration length = round_up_coarse(std::max(least, core::Duration(1)));
  if (line_ != line.unique_id() || length_ != length || cache_.size() > kMaxInsidesSlices)
    cache_.clear();
  line_ = line.unique_id();
  length_ = length;
  visible_.clear();
  std::size_t chunks = 0;
  // A slice that begins at the very end could still change.
  const core::Time end = std::min(shown.to, line.end());
  const std::int64_t last =
      end <= core::kStart ? -1 : (end - core::kStart - core::Duration(1)) / length;
  for (std::int64_t i = (std::max(shown.from, core::kStart) - core::kStart) / length; i <= last;
       ++i) {
    auto cached = cache_.find(i);
    if (cached == cache_.end()) {
      if (chunks == kChunksPerCall) break;
      const StateSlice* const before = visible_.empty() ? nullptr : visible_.back();
      cached = cache_.emplace(i, build_slice(line, core::kStart + length * i, before)).first;
      const std::size_t rows = cached->second.rows;
      const bool on_disk = line.rows() > kSmallRun && rows < line.recording().first_row_in_memory();
      if (on_disk &&
          (before == nullptr || before->rows / record::kChunkRows != rows / record::kChunkRows))
        ++chunks;
    }
    visible_.push_back(&cached->second);
  }
  return visible_;
}

StateSlice StateBands::build_slice(const timeline::Timeline& line, core::Time from,
                                   const StateSlice* before) {
  ++made_;
  const record::Recording& run = line.recording();
  StateSlice slice{
      from, from + std::min(length_, core::Time::max() - from), {}, line.first_row_after(from)};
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
    const timeline::ClusterSnapshot moment = line.snapshot_at(from);
    for (std::size_t i = 0; i < std::min(slice.nodes.size(), moment.nodes.size()); ++i)
      if (moment.nodes[i].spell.up) slice.nodes[i].row = moment.nodes[i].spell.shown;
  }
  for (std::size_t i = 0; i < slice.nodes.size(); ++i) {
    StateSlice::Node& node = slice.nodes[i];
    if (before != nullptr && before->nodes[i].row == node.row)
      node.reading = before->nodes[i].reading;
    else
      node.reading =
          node.row == timeline::kNone ? StateIndicator{} : indicator_of(picture_at(run, node.row));
  }
  return slice;
}

}  // namespace charts
