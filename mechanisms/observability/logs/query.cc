#include "mechanisms/observability/logs/query.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"

namespace observability {
namespace {

constexpr std::size_t kMaxTerms = 16, kResultsShown = 30;

std::string value_of(const Record& record, Field field) {
  switch (field) {
    case Field::level:
      return record.span.failed ? "error" : "info";
    case Field::service:
      return record.service;
    case Field::node:
      return record.node;
    case Field::endpoint:
      return record.span.endpoint;
    case Field::key:
      return record.span.key;
    case Field::status:
      return record.span.status;
    case Field::reason:
      return record.span.reason;
    case Field::trace:
      return interfaces::hex_id(record.span.trace);
  }
  return "";
}

bool mentions(const Record& record, const std::string& word) {
  for (std::size_t i = 0; i < names(Field{}).size(); ++i)
    if (value_of(record, static_cast<Field>(i)).find(word) != std::string::npos) return true;
  return false;
}

std::string parse_field(std::string_view name, Field& field) {
  if (core::parse(name, field)) return "";
  std::string error = "there is no field `" + core::abbreviate(name) + "`; use one of";
  for (const std::string_view known : names(Field{})) error.append(" ").append(known);
  return error;
}

std::string parse_term(std::string_view term, Query& query) {
  const std::size_t at = term.find_first_of("=<>");
  if (at == term.npos) {
    query.words.emplace_back(term);
    return "";
  }
  std::string_view name = term.substr(0, at);
  const std::string_view value = term.substr(at + 1);
  if (name == "latency" || term[at] != '=') {
    core::Duration& bound = term[at] == '>' ? query.slower_than : query.faster_than;
    if (name == "latency" && term[at] != '=' && core::parse(value, bound)) return "";
    return "expected a comparison such as latency>100ms, not `" + core::abbreviate(term) + "`";
  }
  if (value.empty()) return "expected a value right after `" + core::abbreviate(term) + "`";
  query.comparisons.push_back({.negated = name.ends_with('!'), .value = std::string(value)});
  if (name.ends_with('!')) name.remove_suffix(1);
  return parse_field(name, query.comparisons.back().field);
}

}  // namespace

std::string parse_query(std::string_view text, Query& query) {
  query = {};
  const std::vector<std::string> terms = core::split_words(text);
  if (terms.size() > kMaxTerms) return "a search has at most " + core::counted(kMaxTerms, "term");
  for (std::size_t i = 0; i < terms.size(); ++i) {
    if (terms[i] == "by")
      return i + 2 == terms.size() ? parse_field(terms.back(), query.group_by.emplace())
                                   : "`by` comes last, with one field, as in `level=error by node`";
    if (std::string error = parse_term(terms[i], query); !error.empty()) return error;
  }
  return "";
}

bool Query::matches(const Record& record) const {
  for (const auto& [field, negated, wanted] : comparisons) {
    const std::string value = value_of(record, field);
    if ((field == Field::trace ? value.starts_with(wanted) : value == wanted) == negated)
      return false;
  }
  return record.span.latency > slower_than && record.span.latency < faster_than &&
         std::ranges::all_of(words,
                             [&](const std::string& word) { return mentions(record, word); });
}

core::SearchResult search(const std::deque<Record>& lines, const Query& query) {
  core::SearchResult result{.searched = lines.size()};
  std::map<std::string, std::uint64_t> counts;
  std::multimap<core::Time, const Record*, std::greater<>> newest;
  for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
    if (!query.matches(*line)) continue;
    ++result.matches;
    if (query.group_by) ++counts[value_of(*line, *query.group_by)];
    else if (newest.size() < kResultsShown || line->span.start > newest.rbegin()->first)
      newest.emplace(line->span.start, &*line);
    if (newest.size() > kResultsShown) newest.erase(std::prev(newest.end()));
  }
  for (const auto& [start, line] : newest) result.newest.push_back(line->view());
  result.counts.assign(counts.begin(), counts.end());
  std::ranges::stable_sort(result.counts, std::greater(),
                           [](const auto& count) { return count.second; });
  if (result.counts.size() > kResultsShown) result.counts.resize(kResultsShown);
  return result;
}

}  // namespace observability
