// A parsed filter: built by filter_parser.cc, and matched against each event by filter.cc.
#pragma once
#include <functional>
#include <optional>
#include <regex>
#include <string>
#include <vector>

#include "labs/engine/timeline/filter.h"

namespace timeline {

enum class CompareOp : std::uint8_t { equal, unequal, less, at_most, more, at_least };

// Whether a word matches a pattern with * as a wildcard, ignoring case.
bool glob_match(std::string_view pattern, std::string_view word);

// The right side of a comparison: a number, a duration, a node, or text.
struct Operand {
  std::string words;
  std::optional<double> number;  // Durations are in nanoseconds.
  bool length = false;
  core::NodeId node = core::kNobody;  // The node it names; bodies refer to nodes by id.
  bool compare(CompareOp how, std::string_view value) const;
};
Operand parse_operand(std::string_view text, const record::Recording& recording);

// A predicate on names, which recordings refer to by id.
class NamePredicate {
 public:
  NamePredicate() = default;
  explicit NamePredicate(std::function<bool(std::string_view)> test) : test_(std::move(test)) {}
  bool operator()(const record::Recording& recording, record::NameId id) const;

 private:
  enum CachedResult : std::uint8_t { Unknown, Yes, No };
  std::function<bool(std::string_view)> test_;
  mutable std::vector<CachedResult> cache_;  // Cached by id, so that each name is tested once.
};

struct FilterNode {
  enum Op : std::uint8_t {
    all,
    any,
    negated,
    kind,
    node,
    from,
    to,
    type,
    time,
    row,
    stamp,
    value,
    text,
    regular
  } what = all;
  std::vector<FilterNode> parts;
  std::uint32_t kinds = 0;  // One bit per kind. For text and regular: the kinds whose names match.
  std::vector<bool> nodes;  // By id; likewise.
  NamePredicate name;
  std::string words;  // Lowercase; for value, the field name.
  CompareOp how = CompareOp::equal;
  Operand operand;
  std::optional<std::regex> regex;
  bool costly = false;  // It has to read the body.
};

struct Filter::Impl {
  const record::Recording& recording;
  BodyDecoder decode;
  FilterNode root;

  bool evaluate(const FilterNode&, std::size_t row, const record::Event&, core::BytesView) const;
  bool matches_endpoint(const record::Event&, const std::vector<bool>& set, bool from) const;
  bool matches_header(const FilterNode&, const record::Event&) const;
  bool matches_regex(const FilterNode&, const record::Event&, core::BytesView) const;
  std::string decoded_body(const record::Event&, core::BytesView) const;
};

}  // namespace timeline
