#include "mechanisms/interfaces/token/json.h"

#include <algorithm>
#include <charconv>

namespace security {
namespace {

// Each method returns false if the text is malformed.
class JsonParser {
 public:
  explicit JsonParser(std::string_view source) : rest_(source) {}
  bool read_document(Json& value) { return read_value(value, 0) && rest_.empty(); }

 private:
  static constexpr int kMaxDepth = 8;
  static constexpr std::string_view kSpace = " \t\r\n", kDigits = "0123456789";

  bool take(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }
  bool skip(std::string_view characters) {
    const std::size_t count = std::min(rest_.find_first_not_of(characters), rest_.size());
    rest_.remove_prefix(count);
    return count > 0;
  }

  bool read_value(Json& value, int depth) {
    if (depth > kMaxDepth) return false;
    skip(kSpace);
    const bool is_valid = take("{")    ? read_items(value, Json::Type::object, "}", depth)
                          : take("[")  ? read_items(value, Json::Type::array, "]", depth)
                          : take("\"") ? read_string(value)
                                       : read_literal(value);
    skip(kSpace);
    return is_valid;
  }

  bool read_items(Json& value, Json::Type type, std::string_view close, int depth) {
    value.type = type;
    skip(kSpace);
    if (take(close)) return true;
    do {
      if (type == Json::Type::object && !read_name(value.names, depth + 1)) return false;
      if (!read_value(value.items.emplace_back(), depth + 1)) return false;
    } while (take(","));
    return take(close);
  }

  bool read_name(std::vector<std::string>& names, int depth) {
    Json name;
    if (!read_value(name, depth) || name.type != Json::Type::string) return false;
    names.push_back(name.text);
    return std::ranges::count(names, name.text) == 1 && take(":");
  }

  bool read_string(Json& value) {
    value.type = Json::Type::string;
    while (!take("\"")) {
      if (rest_.empty() || static_cast<unsigned char>(rest_[0]) < ' ') return false;
      value.text += rest_[0];
      rest_.remove_prefix(1);
      if (value.text.back() == '\\' && !read_escape(value.text.back())) return false;
    }
    return true;
  }

  bool read_escape(char& c) {
    constexpr std::string_view kLetters = "\"\\/bfnrt", kMeanings = "\"\\/\b\f\n\r\t";
    for (std::size_t i = 0; i < kLetters.size(); ++i) {
      c = kMeanings[i];
      if (take(kLetters.substr(i, 1))) return true;
    }
    if (!take("u") || rest_.size() < 4) return false;
    unsigned code = 0;
    const char* const end = std::from_chars(rest_.data(), rest_.data() + 4, code, 16).ptr;
    rest_.remove_prefix(4);
    c = static_cast<char>(code);
    return end == rest_.data() && code < 0x80;
  }

  bool read_literal(Json& value) {
    const char* const begin = rest_.data();
    const bool is_valid = take("true") || take("false") || take("null") || skip_number();
    value = Json::literal(std::string(begin, rest_.data()));
    return is_valid;
  }

  bool skip_number() {
    take("-");
    if (!take("0") && !skip(kDigits)) return false;
    if (take(".") && !skip(kDigits)) return false;
    if (!take("e") && !take("E")) return true;
    if (!take("+")) take("-");
    return skip(kDigits);
  }

  std::string_view rest_;
};

std::string quote_json(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    if (static_cast<unsigned char>(c) >= ' ') quoted += c;
    else quoted += std::string(c < 16 ? "\\u000" : "\\u001") + "0123456789abcdef"[c % 16];
  }
  return quoted + '"';
}

}  // namespace

Json Json::array(const std::vector<std::string>& strings) {
  Json result{.type = Type::array};
  for (const std::string& item : strings) result.items.push_back(string(item));
  return result;
}

std::optional<Json> Json::parse(std::string_view source) {
  Json value;
  if (!JsonParser(source).read_document(value)) return std::nullopt;
  return value;
}

Json& Json::add(std::string name, Json value) {
  names.push_back(std::move(name));
  items.push_back(std::move(value));
  return *this;
}

const Json& Json::operator[](std::string_view name) const {
  static const Json kMissing;
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? kMissing : items[found - names.begin()];
}

std::vector<std::string> Json::strings() const {
  if (type == Type::string) return {text};
  std::vector<std::string> all;
  for (const Json& item : items)
    if (type == Type::array && item.type == Type::string) all.push_back(item.text);
  return all;
}

std::string Json::dump() const {
  if (type == Type::literal) return text;
  if (type == Type::string) return quote_json(text);
  std::string list;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i > 0) list += ',';
    if (type == Type::object) list += quote_json(names[i]) + ':';
    list += items[i].dump();
  }
  return type == Type::object ? '{' + list + '}' : '[' + list + ']';
}

}  // namespace security
