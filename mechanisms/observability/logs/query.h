// A search in logs and traces: conditions that must all hold, as in `level=error service!=gateway`.
//
//   FIELD=VALUE, FIELD!=VALUE    a `trace` may be abbreviated
//   latency>100ms, latency<1s
//   WORD                         occurs in any field
//   by FIELD                     at the end: count the matches for each value
#pragma once
#include "mechanisms/observability/logs/record.h"

namespace observability {

enum class Field : std::uint8_t { level, service, node, endpoint, key, status, reason, trace };
constexpr auto names(Field) {
  return std::array<std::string_view, 8>{"level", "service", "node",   "endpoint",
                                         "key",   "status",  "reason", "trace"};
}

struct Query {
  struct Comparison {
    Field field{};
    bool negated = false;
    std::string value{};
  };
  std::vector<Comparison> comparisons;
  std::vector<std::string> words;
  core::Duration slower_than = core::Duration::min(), faster_than = core::Duration::max();
  std::optional<Field> group_by;

  bool matches(const Record& record) const;
};

// Returns what is wrong with the text, if anything.
std::string parse_query(std::string_view text, Query& query);
core::SearchResult search(const std::deque<Record>& lines, const Query& query);

}  // namespace observability
