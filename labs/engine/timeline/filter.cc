#include "labs/engine/timeline/filter.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <regex>

#include "labs/engine/timeline/filter_impl.h"
#include "labs/engine/timeline/text_tree.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace timeline {
namespace {

using record::Event;
using record::EventKind;

// Regular expression matching is recursive, so a long body would overflow the stack.
constexpr std::size_t kMaxText = 4096;

// `low` is already lowercase.
bool contains_ignore_case(std::string_view text, std::string_view low) {
  return std::search(text.begin(), text.end(), low.begin(), low.end(),
                     [](char a, char b) { return strings::to_lower(a) == b; }) != text.end();
}

template <class T>
bool apply_comparison(CompareOp how, const T& a, const T& b) {
  switch (how) {
    case CompareOp::equal:
      return a == b;
    case CompareOp::unequal:
      return a != b;
    case CompareOp::less:
      return a < b;
    case CompareOp::at_most:
      return a <= b;
    case CompareOp::more:
      return a > b;
    case CompareOp::at_least:
      return a >= b;
  }
  return false;
}

// Finds an event's row by its id. Ids increase with the rows, but may have gaps.
std::size_t row_of(const record::Recording& recording, std::uint64_t id, std::size_t before) {
  std::size_t low = 0, high = before;
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (recording.at(middle).event.id < id) low = middle + 1;
    else high = middle;
  }
  return low;
}

}  // namespace

bool glob_match(std::string_view pattern, std::string_view word) {
  std::size_t p = 0, w = 0, star = std::string_view::npos, back = 0;
  while (w < word.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = p++;
      back = w;
    } else if (p < pattern.size() && strings::to_lower(pattern[p]) == strings::to_lower(word[w])) {
      ++p;
      ++w;
    } else if (star != std::string_view::npos) {
      p = star + 1;
      w = ++back;
    } else return false;
  }
  return std::all_of(pattern.begin() + static_cast<std::ptrdiff_t>(p), pattern.end(),
                     [](char c) { return c == '*'; });
}

Operand parse_operand(std::string_view text, const record::Recording& recording) {
  Operand operand;
  operand.words = text;
  for (const auto& node : recording.header().nodes)
    if (node.name == text) operand.node = node.id;
  double number = 0;
  core::Duration lasts{};
  if (core::parse(text, number)) operand.number = number;
  else if (core::parse(text, lasts)) {
    operand.number = static_cast<double>(lasts.count());
    operand.length = true;
  }
  return operand;
}

bool Operand::compare(CompareOp how, std::string_view value) const {
  double have = 0;
  core::Duration lasts{};
  if (node != core::kNobody && core::parse(value, have))
    return apply_comparison(how, have, static_cast<double>(node));
  if (number && !length && core::parse(value, have)) return apply_comparison(how, have, *number);
  if (number && length && core::parse(value, lasts))
    return apply_comparison(how, static_cast<double>(lasts.count()), *number);
  if (how == CompareOp::equal) return glob_match(words, value);
  if (how == CompareOp::unequal) return !glob_match(words, value);
  // Text and numbers are not ordered against each other.
  return !number && apply_comparison(how, value, std::string_view(words));
}

// Names appear as the run grows; each is tested once, when it first occurs.
bool NamePredicate::operator()(const record::Recording& recording, record::NameId id) const {
  if (id >= cache_.size()) cache_.resize(std::max<std::size_t>(id + 1, recording.names()), Unknown);
  if (cache_[id] == Unknown) cache_[id] = test_(recording.name(id)) ? Yes : No;
  return cache_[id] == Yes;
}

bool Filter::Impl::matches_endpoint(const Event& e, const std::vector<bool>& set, bool from) const {
  const auto in = [&](core::NodeId node) { return node < set.size() && set[node]; };
  switch (e.kind) {
    case EventKind::send:
    case EventKind::link:
      return in(from ? e.node : e.peer);
    case EventKind::deliver:
      return in(from ? e.peer : e.node);
    case EventKind::drop: {
      if (!in(e.node) && !in(e.peer)) return false;
      // It may have been dropped at either end, so only its send gives the direction.
      const std::size_t row = row_of(recording, e.ref, recording.size());
      if (row >= recording.size()) return false;
      const Event send = recording.at(row).event;
      return send.id == e.ref && in(from ? send.node : send.peer);
    }
    default:
      return false;
  }
}

std::string Filter::Impl::decoded_body(const Event& e, core::BytesView body) const {
  return decode ? decode(e, body) : std::string();
}

// Matches an event's text other than its body.
bool Filter::Impl::matches_header(const FilterNode& part, const Event& e) const {
  const auto node_holds = [&](core::NodeId id) { return id < part.nodes.size() && part.nodes[id]; };
  return (part.kinds >> static_cast<unsigned>(e.kind) & 1u) != 0 || node_holds(e.node) ||
         node_holds(e.peer) || part.name(recording, e.type);
}

bool Filter::Impl::matches_regex(const FilterNode& part, const Event& e,
                                 core::BytesView body) const {
  if (matches_header(part, e)) return true;
  std::string text = decoded_body(e, body);
  if (text.size() > kMaxText) text.resize(kMaxText);
  try {
    return std::regex_search(text, *part.regex);
  } catch (const std::regex_error&) {
    return false;  // Matching would take too long, so this event does not match.
  }
}

bool Filter::Impl::evaluate(const FilterNode& part, std::size_t row, const Event& e,
                            core::BytesView body) const {
  switch (part.what) {
    case FilterNode::all:
      return std::all_of(part.parts.begin(), part.parts.end(),
                         [&](const FilterNode& p) { return evaluate(p, row, e, body); });
    case FilterNode::any:
      return std::any_of(part.parts.begin(), part.parts.end(),
                         [&](const FilterNode& p) { return evaluate(p, row, e, body); });
    case FilterNode::negated:
      return !evaluate(part.parts.front(), row, e, body);
    case FilterNode::kind:
      return part.kinds >> static_cast<unsigned>(e.kind) & 1u;
    case FilterNode::node:
      return (e.node < part.nodes.size() && part.nodes[e.node]) ||
             (e.peer < part.nodes.size() && part.nodes[e.peer]);
    case FilterNode::from:
      return matches_endpoint(e, part.nodes, true);
    case FilterNode::to:
      return matches_endpoint(e, part.nodes, false);
    case FilterNode::type:
      return part.name(recording, e.type);
    case FilterNode::time:
      return apply_comparison(part.how, static_cast<double>(e.at.time_since_epoch().count()),
                              *part.operand.number);
    case FilterNode::row:
      return apply_comparison(part.how, static_cast<double>(row), *part.operand.number);
    case FilterNode::stamp:
      return apply_comparison(part.how, static_cast<double>(e.stamp), *part.operand.number);
    case FilterNode::value:
      // For these kinds, the value is meaningful although it is not a body field.
      if (e.kind == EventKind::metric && part.words == "value")
        return part.operand.number && apply_comparison(part.how, e.value, *part.operand.number);
      return any_field_matches(decoded_body(e, body), part.words, [&](std::string_view v) {
        return part.operand.compare(part.how, v);
      });
    case FilterNode::text:
      return matches_header(part, e) || contains_ignore_case(decoded_body(e, body), part.words);
    case FilterNode::regular:
      return matches_regex(part, e, body);
  }
  return false;
}

bool Filter::matches(std::size_t row, const Event& event, core::BytesView body) const {
  return !impl_ || impl_->evaluate(impl_->root, row, event, body);
}

bool Filter::reads_bodies() const { return impl_ && impl_->root.costly; }

const std::vector<FilterExample>& filter_examples() {
  static const std::vector<FilterExample> examples{
      {"node:S1", "everything that happened at S1, and its messages"},
      {"from:S1 to:S2", "messages in one direction"},
      {"kind:drop", "dropped messages; also send, deliver, note, crash, ..."},
      {"kind:crash,restart,pause,resume", "any of several kinds"},
      {"type:RequestVote", "by name or name prefix"},
      {"term>=3", "compare a field of the body"},
      {"t>2s t<3.5s", "a time range"},
      {"stamp<100", "by Lamport timestamp: a cause has a smaller stamp than its effect"},
      {"/lead(er)?/", "a regular expression, matched against all text"},
      {"-kind:metric,arm,show", "everything except these"},
      {"(kind:drop or kind:refuse) node:S3", "alternatives, combined with another condition"},
  };
  return examples;
}

}  // namespace timeline
