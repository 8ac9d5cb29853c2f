// The event filter language, shared by the list, the diagram, the plots and exports:
//
//   node:S1
//       it happened at S1, or S1 is its peer. Also accepts a group name and *: node:clients node:S*
//   from:S1 to:S2
//       a message's direction
//   kind:drop
//       its kind: send, deliver, drop, note, crash, ... Any of several: kind:crash,restart
//   type:RequestVote
//       its name or a prefix of it; * is a wildcard
//   term>=3  granted=true
//       any field of its body, with = != < <= > >=; nodes can be named: candidate=S2
//   t>12.5s  t<13s
//       by time; row>1000 by row; stamp>=137 by Lamport timestamp
//   /time.?out/  words  "two words"
//       anywhere in its text, ignoring case
//   -word   a or b   ( )
//       negation, alternatives, grouping. Adjacent terms must all match.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "labs/engine/record/recording.h"

namespace timeline {

// Human-readable text for an event's body. For a delivery or a drop, the message that was sent.
using BodyDecoder = std::function<std::string(const record::Event& event, core::BytesView body)>;

class Filter {
 public:
  Filter() = default;  // Everything.
  bool matches(std::size_t row, const record::Event& event, core::BytesView body) const;
  bool matches_everything() const { return !impl_; }
  bool reads_bodies() const;  // Such a filter is slower.

 private:
  friend class FilterParser;
  struct Impl;
  std::shared_ptr<const Impl> impl_;
};

// Why a text is not a valid filter.
struct FilterError {
  std::size_t at = 0, length = 0;  // Which part of the text.
  std::string words;
};

// The recording must outlive the filter, and may grow meanwhile.
std::variant<Filter, FilterError> compile_filter(std::string_view text,
                                                 const record::Recording& recording,
                                                 BodyDecoder decode);

// Examples of the language, for clickable help.
struct FilterExample {
  std::string_view filter, meaning;
};
const std::vector<FilterExample>& filter_examples();

}  // namespace timeline
