#include "mechanisms/streams/processing/batch_reference.h"

namespace streams {

namespace {

// A longer stretch is not compared: a forged offset must not hang the run.
constexpr std::uint64_t kMaxCompared = 20'000'000;

// Each event starts a session of its own. They are merged at the end.
void group_event(WindowState& state, const Query& query, std::size_t source, const Event& event) {
  const auto add = [&](std::uint64_t start, Millis length) {
    const auto from = static_cast<Millis>(start);
    state[{event.key, from, from + length}].add(source, event.amount * query.multiply);
  };
  const Millis size = to_millis(query.size), slide = to_millis(query.slide);
  if (query.window == WindowType::session) return add(event.time, to_millis(query.gap));
  if (query.window == WindowType::tumbling) return add(event.time / size * size, size);
  for (std::uint64_t n = event.time < size ? 0 : (event.time - size) / slide + 1;
       n * slide <= event.time; ++n)
    add(n * slide, size);
}

// Returns the partition's watermark at the barrier.
Millis group_partition(WindowState& state, const Query& query, std::size_t source,
                       SourcePosition from, const Barrier& barrier) {
  core::Duration watermark = from.watermark * 1ms;
  for (std::uint64_t offset = from.offset; offset < barrier.position.offset; ++offset) {
    const Event event = barrier.input.read(offset);
    if (event.time >= to_millis(watermark) && event.amount >= query.min_amount)
      group_event(state, query, source, event);
    watermark =
        std::max<core::Duration>(watermark, event.time * 1ms - to_millis(query.tolerance) * 1ms);
  }
  return to_millis(watermark);
}

WindowState merge_overlapping(const WindowState& state) {
  WindowState merged;
  for (auto next = state.begin(); next != state.end();) {
    auto [window, contents] = std::pair<Window, Aggregate>(*next);
    for (++next;
         next != state.end() && next->first.key == window.key && next->first.from < window.until;
         ++next) {
      window.until = std::max(window.until, next->first.until);
      contents.merge(next->second);
    }
    merged[window] = contents;
  }
  return merged;
}

std::string format_output(const OutputSummary& output) {
  return std::to_string(output.rows) + " results (count " + std::to_string(output.count) +
         ", sum " + std::to_string(output.sum) + ")";
}

std::string format_output(const WindowState& state) {
  std::uint64_t events = 0;
  for (const auto& [window, contents] : state) events += contents.event_count();
  return std::to_string(events) + " events in " + std::to_string(state.size()) + " open windows";
}

}  // namespace

std::string compare_with_batch_run(const Checkpoint& before, const Checkpoint& after) {
  const Query& query = after.query;
  WindowState expected = before.window_state_for(query), open;
  Millis watermark = ~Millis{0};
  for (std::size_t source = 0; source < after.snapshot.barriers.size(); ++source) {
    const SourcePosition from = before.snapshot.position(source);
    const Barrier& barrier = after.snapshot.barriers[source];
    if (barrier.position.offset < from.offset)
      return "a source's offset is behind that of the previous checkpoint";
    if (barrier.position.offset - from.offset > kMaxCompared) return "";
    watermark = std::min(watermark, group_partition(expected, query, source, from, barrier));
  }
  if (query.window == WindowType::session) expected = merge_overlapping(expected);
  OutputSummary output = before.output;
  for (const auto& [window, contents] : expected) {
    if (window.until > watermark) open[window] = contents;
    else if (const auto row = contents.result(window, query.join)) output.add(*row);
  }
  const std::string but = ", but a single machine computes ";
  if (output.checksum != after.output.checksum)
    return "the sink has " + format_output(after.output) + but + format_output(output);
  if (open != after.snapshot.state)
    return "the checkpoint has " + format_output(after.snapshot.state) + but + format_output(open);
  return "";
}

}  // namespace streams
