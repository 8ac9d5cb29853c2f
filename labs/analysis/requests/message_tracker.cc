#include "labs/analysis/requests/message_tracker.h"

#include <algorithm>
#include <cstring>

#include "labs/analysis/requests/focus.h"
#include "labs/engine/catalog/body_text.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"

namespace requests {
namespace {

using record::EventKind;

// The default value if the bytes are malformed.
template <class T>
T decode_or_default(core::BytesView body) {
  try {
    return core::decode<T>(body);
  } catch (const core::Malformed&) {
    return {};
  }
}

bool contains_value(core::BytesView body, const std::string& value) {
  return !body.empty() && memmem(body.data(), body.size(), value.data(), value.size()) != nullptr;
}

// A poll's result lists `position=value`.
std::vector<std::string> polled_values(const core::Completion& result) {
  std::vector<std::string> values =
      strings::split_nonempty<std::string>(result.value.value_or(""), ' ');
  for (std::string& value : values) value.erase(0, value.find('=') + 1);
  return values;
}

// All strings in a message.
std::vector<std::string> strings_in_message(const record::Recording& run, const record::Event& sent,
                                            core::BytesView body) {
  const std::string text = catalog::body_text(run, sent, body);
  std::vector<std::string> strings;
  for (std::size_t at = text.find('"'); at != text.npos; at = text.find('"', at + 1)) {
    std::string& string = strings.emplace_back();
    for (++at; at < text.size() && text[at] != '"'; ++at)
      string += text[at] == '\\' ? text[++at] : text[at];
  }
  return strings;
}

}  // namespace

MessageRoute MessageTracker::take_route(std::uint64_t operation, std::size_t until) {
  until = std::min(until, line_.rows());
  line_.recording().visit(read_, until, [&](const record::Event& e, core::BytesView body) {
    process_event(read_++, e, body);
  });
  auto found = carried_.extract(operation);
  return found ? std::move(found.mapped()) : MessageRoute{};
}

void MessageTracker::process_event(std::size_t row, const record::Event& e, core::BytesView body) {
  if (e.kind == EventKind::invoke) begin(e, body);
  if (e.kind == EventKind::complete) end(e, body);
  if (e.kind == EventKind::send) on_send(row, e, body);
  if (e.kind == EventKind::timer || e.kind == EventKind::deliver) delivered_.erase(e.node);
  if (e.kind != EventKind::deliver && e.kind != EventKind::drop) return;
  if (auto message = in_flight_.extract(e.ref); message && e.kind == EventKind::deliver)
    delivered_[e.node] = std::move(message.mapped());
}

void MessageTracker::begin(const record::Event& e, core::BytesView body) {
  const auto asked = decode_or_default<core::Invocation>(body);
  if (asked.function == core::Function::poll) polls_[e.ref] = {e.at, delivered_[e.node]};
  if (asked.function != core::Function::send) return;
  const auto values = strings::split_nonempty<std::string>(asked.value, ' ');
  const auto value =
      only_.empty() ? values.begin() : std::find(values.begin(), values.end(), only_);
  if (value != values.end()) {
    sender_of_[*value] = e.ref;
    carried_[e.ref];
  }
}

void MessageTracker::on_send(std::size_t row, const record::Event& e, core::BytesView body) {
  if (!contains_value(body, only_) || decode_call_ids(line_.recording(), e, body)) return;
  for (const std::string& value : strings_in_message(line_.recording(), e, body)) {
    const auto sender = sender_of_.find(value);
    const auto carried =
        sender == sender_of_.end() ? carried_.end() : carried_.find(sender->second);
    if (carried == carried_.end()) continue;
    carried->second.sends.push_back(row);
    in_flight_[e.id].push_back(sender->second);
  }
}

// A poll that failed has no result, so it is attributed to the message that started it.
void MessageTracker::end(const record::Event& e, core::BytesView body) {
  auto poll = polls_.extract(e.ref);
  if (!poll) return;
  const auto result = decode_or_default<core::Completion>(body);
  const bool ok = result.outcome == core::Outcome::ok;
  Operations operations = ok ? Operations{} : std::move(poll.mapped().delivered);
  for (const std::string& value : polled_values(result))
    if (const auto sender = sender_of_.find(value); sender != sender_of_.end())
      operations.push_back(sender->second);
  for (const std::uint64_t operation : operations)
    if (const auto carried = carried_.find(operation); carried != carried_.end())
      carried->second.polls.push_back({e.node, poll.mapped().began, e.at, ok});
}

PollOrigin origin_of_poll(const timeline::Timeline& line, std::size_t begin, std::size_t end,
                          std::size_t rows) {
  const record::Recording& run = line.recording();
  const core::NodeId node = run.at(begin).event.node;
  const std::size_t first = begin - std::min(begin, rows);
  std::vector<std::string> values;
  if (end != timeline::kNone)
    values = polled_values(decode_or_default<core::Completion>(run.at(end).body));
  values.resize(std::min<std::size_t>(values.size(), 1));
  for (std::size_t row = begin; values.empty() && row-- > first;) {
    const record::Event e = run.at(row).event;
    if (e.node != node || e.kind != EventKind::deliver) continue;
    if (const std::size_t send = line.row_of(e.ref); send < row)
      values = strings_in_message(run, run.at(send).event, run.at(send).body);
    break;
  }
  PollOrigin origin;
  std::size_t row = first;
  run.visit(first, begin, [&](const record::Event& e, core::BytesView body) {
    ++row;
    if (e.kind != EventKind::invoke) return;
    for (const std::string& value : values) {
      if (value.empty() || !contains_value(body, value)) continue;
      const auto asked = decode_or_default<core::Invocation>(body);
      const auto sent = strings::split_nonempty<std::string>(asked.value, ' ');
      if (asked.function == core::Function::send && std::ranges::contains(sent, value))
        origin = {row - 1, value};
    }
  });
  return origin;
}

}  // namespace requests
