#include "mechanisms/streams/processing/windows.h"

#include <tuple>

namespace streams {

namespace {

void add_to_session(WindowState& state, Millis gap, std::size_t source, const Event& event) {
  Window session{event.key, event.time, event.time + gap};
  Aggregate contents;
  contents.add(source, event.amount);
  // A key's sessions are disjoint, so those that overlap the new one come right before `next`.
  const auto next = state.lower_bound({event.key, session.until, 0});
  while (next != state.begin()) {
    const auto other = std::prev(next);
    if (other->first.key != event.key || other->first.until <= session.from) break;
    session.from = std::min(session.from, other->first.from);
    session.until = std::max(session.until, other->first.until);
    contents.merge(other->second);
    state.erase(other);
  }
  state.emplace_hint(next, session, contents);
}

}  // namespace

void add_to_windows(WindowState& state, const Query& query, std::size_t source,
                    const Event& event) {
  if (query.window == WindowType::session)
    return add_to_session(state, to_millis(query.gap), source, event);
  const Millis size = to_millis(query.size),
               slide = query.window == WindowType::sliding ? to_millis(query.slide) : size;
  for (Millis age = event.time % slide; age < size && age <= event.time; age += slide)
    state[{event.key, event.time - age, event.time - age + size}].add(source, event.amount);
}

std::vector<ResultRow> close_windows(WindowState& state, const Query& query, Millis watermark) {
  std::vector<ResultRow> rows;
  std::erase_if(state, [&](const auto& open) {
    if (open.first.until > watermark) return false;
    if (const auto row = open.second.result(open.first, query.join)) rows.push_back(*row);
    return true;
  });
  return rows;
}

void add_window_to_picture(core::TimeWindows& picture, const Window& window, std::uint64_t events) {
  constexpr std::size_t kShown = 10;
  const core::Duration from = window.from * 1ms, until = window.until * 1ms;
  auto& shown = picture.newest;
  auto at = std::find_if(shown.begin(), shown.end(), [&](const auto& item) {
    return std::tie(item.from, item.until) >= std::tie(from, until);
  });
  if (at == shown.end() || at->from != from || at->until != until)
    at = shown.insert(at, {from, until, 0});
  at->events += events;
  if (shown.size() > kShown) shown.erase(shown.begin());
}

}  // namespace streams
