#include "labs/gateways/resp/resp3.h"

#include <charconv>

namespace gateways::resp3 {
namespace {

// What the arrays at the first levels of a reply become.
enum class AggregateType {
  plain,
  push,
  map,           // Keys and values in turn.
  map_of_pairs,  // Arrays of a key and its value.
  documents,     // Maps at every level.
};

// Moves one value from `in` to `out`.
void translate_to_resp3(std::string_view& in, std::string& out, AggregateType shape, int depth) {
  const std::string_view line = in.substr(0, in.find('\n') + 1);
  in.remove_prefix(line.size());
  long long count = 0;
  if (line[0] == '$' || line[0] == '*')
    std::from_chars(line.data() + 1, line.data() + line.size(), count);
  if (count < 0) {
    out += "_\r\n";
    return;
  }
  if (line[0] != '*') {
    const std::size_t payload = line[0] == '$' ? static_cast<std::size_t>(count) + 2 : 0;
    out.append(line).append(in.substr(0, payload));
    in.remove_prefix(payload);
    return;
  }
  const auto header = [&](char type, long long length) {
    out += type + std::to_string(length) + "\r\n";
  };
  if (shape == AggregateType::documents || (shape == AggregateType::map && depth == 0))
    header('%', count / 2);
  else if (shape == AggregateType::map_of_pairs && depth == 0) header('%', count);
  else if (shape == AggregateType::push && depth == 0) header('>', count);
  else if (shape != AggregateType::map_of_pairs || depth != 1) header('*', count);
  for (; count > 0; --count) translate_to_resp3(in, out, shape, depth + 1);
}

template <AggregateType kShape>
std::string translate_all(std::string replies) {
  std::string out;
  out.reserve(replies.size());
  for (std::string_view in = replies; !in.empty();) translate_to_resp3(in, out, kShape, 0);
  return out;
}

}  // namespace

std::string to_resp3(std::string reply) {
  return translate_all<AggregateType::plain>(std::move(reply));
}
std::string to_resp3_push(std::string replies) {
  return translate_all<AggregateType::push>(std::move(replies));
}

Reply::TranslateFunction resp3_translator_for(std::string_view command) {
  if (command == "hello" || command == "config|get") return translate_all<AggregateType::map>;
  if (command == "xread" || command == "xreadgroup")
    return translate_all<AggregateType::map_of_pairs>;
  if (command == "subscribe" || command == "unsubscribe") return to_resp3_push;
  return command == "command|docs" ? translate_all<AggregateType::documents> : to_resp3;
}

}  // namespace gateways::resp3
