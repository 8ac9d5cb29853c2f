#include "labs/analysis/requests/focus.h"

#include <cstring>
#include <utility>

#include "labs/analysis/requests/requests.h"
#include "labs/engine/catalog/body_text.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/timeline/text_tree.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/step.h"

namespace requests {
namespace {

using record::Event;
using record::EventKind;

// Late replies can arrive after a request ends, but not more than this many rows later.
constexpr std::size_t kRowsAfterEnd = 50'000;
// How far back to search for the start of a request.
constexpr std::size_t kRowsBefore = 1'000'000;

std::optional<core::Invocation> invocation_of(core::BytesView body) {
  try {
    return core::decode<core::Invocation>(body);
  } catch (const core::Malformed&) {
    return std::nullopt;
  }
}

std::string_view part_name_of(std::string_view type) {
  const std::size_t end = type.rfind(core::kInside);
  return end == type.npos ? std::string_view() : type.substr(0, end);
}

// For a delivery or a drop, the row of its send; otherwise the row itself.
std::size_t send_row_of(const timeline::Timeline& line, std::size_t row) {
  const Event e = line.recording().at(row).event;
  if (e.kind != EventKind::deliver && e.kind != EventKind::drop) return row;
  const std::size_t send = line.row_of(e.ref);
  return send == timeline::kNone ? row : send;
}

}  // namespace

std::optional<core::CallIds> decode_call_ids(const record::Recording& run, const Event& sent,
                                             core::BytesView body) {
  const auto kind_of = [&](core::NodeId id) {
    const auto* const node = run.node(id);
    return node == nullptr ? nullptr : catalog::find_kind(node->kind);
  };
  const world::Kind* const sender = kind_of(sent.node);
  const world::Kind* const receiver = kind_of(sent.peer);
  if (sender == nullptr || receiver == nullptr || body.empty()) return std::nullopt;
  const std::string type = run.name(sent.type);
  return world::message_reader(*sender, *receiver, type).decode_call_ids(type, body);
}

FocusRows::FocusRows(const timeline::Timeline& line, Focus subject)
    : line_(&line), subject_(std::move(subject)) {
  if (subject_.what != Focus::Kind::request) return;
  read_ = subject_.row;
  if (subject_.row >= line.rows()) return;
  // Relays do not name their request, so they are taken from its trace.
  const Trace trace = trace_request(line, {subject_.row});
  if (trace.request.row != subject_.row) return;
  for (const Hop& hop : trace.hops)
    for (const std::size_t row : {hop.row, hop.reply})
      if (row != timeline::kNone) sends_.insert(line.recording().at(row).event.id);
  if (trace.request.end != timeline::kNone)
    stop_ = line.first_row_after(trace.until) + kRowsAfterEnd;
}

bool FocusRows::scan_more_rows(std::size_t at_most) {
  const std::size_t total = std::min(line_->rows(), stop_), end = std::min(total, read_ + at_most);
  std::size_t row = read_;
  line_->recording().visit(std::min(read_, end), end, [&](const Event& e, core::BytesView body) {
    if (is_in_focus(e, body)) {
      rows_.push_back(static_cast<std::uint32_t>(row));
      if (e.kind == EventKind::send) sends_.insert(e.id);
      const bool ends = e.kind == EventKind::complete && subject_.what == Focus::Kind::request;
      if (ends && stop_ == timeline::kNone) stop_ = row + kRowsAfterEnd;
    }
    ++row;
  });
  read_ = std::max(read_, end);
  return read_ >= total;
}

bool FocusRows::is_in_focus(const Event& e, core::BytesView body) {
  if (e.kind == EventKind::deliver || e.kind == EventKind::drop) return sends_.count(e.ref) > 0;
  if (subject_.what == Focus::Kind::part) return belongs_to_part(e.type);
  switch (e.kind) {
    case EventKind::invoke:
      return starts_request(e, body) && operations_.insert(e.ref).second;
    case EventKind::complete:
      return operations_.count(e.ref) > 0;
    case EventKind::send:
      return is_related_send(e, body) || sends_.count(e.id) > 0 || mentions_key(e, body);
    case EventKind::persist:
    case EventKind::fact:
    case EventKind::child:
      return mentions_key(e, body);
    default:
      return false;
  }
}

bool FocusRows::starts_request(const Event& e, core::BytesView body) const {
  if (subject_.what == Focus::Kind::request) return e.ref == subject_.operation;
  const auto asked = invocation_of(body);
  return asked && asked->key == subject_.name;
}

bool FocusRows::is_related_send(const Event& e, core::BytesView body) {
  if (operations_.empty()) return false;
  const auto call = decode_call_ids(line_->recording(), e, body);
  if (!call) return false;
  if (call->answer) return open_calls_.count({e.peer, e.node, call->number}) > 0;
  if (operations_.count(call->operation) == 0) return false;
  open_calls_.insert({e.node, e.peer, call->number});
  return true;
}

// Values are replicated between nodes without the request that wrote them.
bool FocusRows::mentions_key(const Event& e, core::BytesView body) const {
  const std::string& key = subject_.name;
  if (subject_.what != Focus::Kind::key ||
      memmem(body.data(), body.size(), key.data(), key.size()) == nullptr)
    return false;
  return timeline::any_field_matches(catalog::body_text(line_->recording(), e, body), "key",
                                     [&](std::string_view value) { return value == key; });
}

bool FocusRows::belongs_to_part(record::NameId type) {
  if (type >= of_part_.size()) of_part_.resize(type + 1);
  if (of_part_[type] == 0) {
    const std::string name = line_->recording().name(type);
    of_part_[type] = name.starts_with(subject_.name + std::string(core::kInside)) ? 1 : -1;
  }
  return of_part_[type] > 0;
}

std::string node_part_at(const timeline::Timeline& line, std::size_t row) {
  const auto& run = line.recording();
  return std::string(part_name_of(run.name(run.at(send_row_of(line, row)).event.type)));
}

bool belongs_to_request(const timeline::Timeline& line, std::size_t row) {
  const auto send = line.recording().at(send_row_of(line, row));
  if (send.event.kind == EventKind::invoke || send.event.kind == EventKind::complete) return true;
  return send.event.kind == EventKind::send &&
         decode_call_ids(line.recording(), send.event, send.body).has_value();
}

Focus focus_on_request(const timeline::Timeline& line, std::size_t invoke_row) {
  const auto& run = line.recording();
  const auto began = run.at(invoke_row);
  Focus subject{Focus::Kind::request, run.name(began.event.type), began.event.ref, invoke_row};
  if (const auto asked = invocation_of(began.body); asked && !asked->key.empty())
    subject.name += " " + asked->key;
  return subject;
}

std::optional<Focus> request_focus_at(const timeline::Timeline& line, std::size_t row) {
  const auto& run = line.recording();
  const auto send = run.at(send_row_of(line, row));
  std::uint64_t operation = send.event.ref;
  const std::size_t first = row - std::min(row, kRowsBefore);
  if (send.event.kind == EventKind::send) {
    const auto call = decode_call_ids(run, send.event, send.body);
    if (!call) return std::nullopt;
    operation = call->operation;
    if (call->answer)
      run.visit(first, row, [&](const Event& e, core::BytesView body) {
        if (e.kind != EventKind::send || e.node != send.event.peer || e.peer != send.event.node)
          return;
        const auto question = decode_call_ids(run, e, body);
        if (question && !question->answer && question->number == call->number)
          operation = question->operation;
      });
  } else if (send.event.kind != EventKind::invoke && send.event.kind != EventKind::complete) {
    return std::nullopt;
  }
  std::size_t found = timeline::kNone, at = first;
  run.visit(first, row + 1, [&](const Event& e, core::BytesView) {
    if (e.kind == EventKind::invoke && e.ref == operation) found = at;
    ++at;
  });
  if (found == timeline::kNone) return std::nullopt;
  return focus_on_request(line, found);
}

std::optional<Focus> key_focus(const timeline::Timeline& line, const Focus& request) {
  const auto asked = invocation_of(line.recording().at(request.row).body);
  if (!asked || asked->key.empty()) return std::nullopt;
  return Focus{Focus::Kind::key, asked->key, 0, 0};
}

}  // namespace requests
