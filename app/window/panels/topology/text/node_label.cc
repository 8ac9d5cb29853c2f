#include "app/window/panels/topology/text/node_label.h"

#include <algorithm>
#include <array>

#include "mechanisms/core/text.h"

namespace window {
namespace {

using NameValuePairs = std::vector<std::pair<std::string, std::string>>;

bool parse_unsigned(std::string_view text, std::uint64_t& v) {
  return !text.empty() && core::parse(text, v);
}

bool find_number_field(const NameValuePairs& fields, std::string_view name, std::uint64_t& v) {
  for (const auto& [field, value] : fields)
    if (field == name) return parse_unsigned(value, v);
  return false;
}

// Prefer numbers that show a node's progress over those that identify a node.
constexpr std::array<std::string_view, 13> kTelling{
    "commit",   "last", "applied", "busy", "queued", "open",   "answered",
    "received", "size", "used",    "keys", "hits",   "version"};

}  // namespace

std::vector<std::pair<std::string, std::string>> parse_state_fields(std::string_view text) {
  NameValuePairs fields;
  const std::size_t open = text.find('{');
  if (open == std::string_view::npos || text.back() != '}') return fields;
  text = text.substr(open + 1, text.size() - open - 2);
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t equals = text.find('=', at);
    if (equals == std::string_view::npos) break;
    int depth = 0;
    bool quoted = false;
    std::size_t end = equals + 1;
    for (; end < text.size() && (depth > 0 || quoted || text[end] != ' '); ++end) {
      const char c = text[end];
      if (quoted && c == '\\') {
        ++end;
        continue;
      }
      if (c == '"') quoted = !quoted;
      if (quoted) continue;
      if (c == '{' || c == '[') ++depth;
      if (c == '}' || c == ']') --depth;
    }
    end = std::min(end, text.size());
    fields.emplace_back(std::string(text.substr(at, equals - at)),
                        std::string(text.substr(equals + 1, end - equals - 1)));
    at = end + 1;
  }
  return fields;
}

std::string make_node_label(std::string_view shown, std::string_view epoch_word) {
  const NameValuePairs fields = parse_state_fields(shown);
  std::string label;
  std::size_t lines_added = 0;
  for (const auto wanted : kTelling) {
    std::uint64_t v = 0;
    if (lines_added == 2 || !find_number_field(fields, wanted, v)) continue;
    label += (lines_added++ > 0 ? " \u00b7 " : "") + std::string(wanted) + " " + std::to_string(v);
  }
  for (const auto& [name, value] : fields) {
    std::uint64_t v = 0;
    if (lines_added > 0 || name == epoch_word || !parse_unsigned(value, v)) continue;
    label = name + " " + value;
    ++lines_added;
  }
  return label;
}

}  // namespace window
