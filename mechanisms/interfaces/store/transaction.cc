#include "mechanisms/interfaces/store/transaction.h"

#include <algorithm>
#include <charconv>

#include "mechanisms/core/text.h"

namespace clients {
namespace {

// Consumes the escape sequence after a backslash, as written by core::text().
char consume_escape(std::string_view& text) {
  unsigned char byte = 0;
  const bool hex =
      text.size() >= 3 && text[0] == 'x' &&
      std::from_chars(text.data() + 1, text.data() + 3, byte, 16).ptr == text.data() + 3;
  const char meant = hex ? static_cast<char>(byte) : text[0] == 'n' ? '\n' : text[0];
  text.remove_prefix(hex ? 3 : 1);
  return meant;
}

// EDN has fewer escapes than C.
std::string edn_quote(const std::string& word) {
  std::string text = "\"";
  for (const char c : word) {
    if (c == '"' || c == '\\') text += '\\';
    text += c;
  }
  return text + '"';
}

}  // namespace

std::string quote_word(const std::string& bytes) {
  const auto special = [](unsigned char c) { return c <= ' ' || c == '"' || c == '\\'; };
  return bytes.empty() || std::any_of(bytes.begin(), bytes.end(), special) ? core::text(bytes)
                                                                           : bytes;
}

std::vector<std::string> parse_words(std::string_view text) {
  std::vector<std::string> tokens;
  for (bool in_word = false, in_quotes = false; !text.empty();) {
    const char c = text.front();
    text.remove_prefix(1);
    const bool blank = c == ' ' && !in_quotes;
    if (!blank && !in_word) tokens.emplace_back();
    in_word = !blank;
    if (c == '"') in_quotes = !in_quotes;
    else if (!blank)
      tokens.back() += c == '\\' && in_quotes && !text.empty() ? consume_escape(text) : c;
  }
  return tokens;
}

std::vector<Access> parse_accesses(std::string_view text) {
  const auto tokens = parse_words(text);
  std::vector<Access> accesses;
  for (std::size_t i = 0; i < tokens.size();) {
    const bool writes = tokens[i] == "put", has_value = writes || tokens[i] == "expect";
    const std::size_t length = has_value ? 3 : 2;
    if ((!has_value && tokens[i] != "get") || i + length > tokens.size()) return {};
    Access& access = accesses.emplace_back(Access{writes, tokens[i + 1], {}});
    if (has_value) (writes ? access.value : access.expected) = tokens[i + 2];
    i += length;
  }
  return accesses;
}

std::string format_accesses(const std::vector<Access>& accesses) {
  std::string text;
  for (const Access& access : accesses) {
    text += (text.empty() ? "" : " ") +
            std::string(access.writes     ? "put "
                        : access.expected ? "expect "
                                          : "get ") +
            quote_word(access.key);
    if (access.writes || access.expected)
      text += " " + quote_word(access.expected.value_or(access.value.value_or("")));
  }
  return text;
}

std::vector<std::string> keys_of(const std::vector<Access>& accesses, bool written) {
  std::vector<std::string> keys;
  for (const Access& access : accesses)
    if ((access.writes || !written) && !std::ranges::contains(keys, access.key))
      keys.push_back(access.key);
  return keys;
}

std::string to_edn(const std::vector<Access>& accesses) {
  std::string text;
  for (const Access& access : accesses)
    text += (text.empty() ? "[" : " [") + std::string(access.writes ? ":write " : ":read ") +
            edn_quote(access.key) + " " + (access.value ? edn_quote(*access.value) : "nil") + "]";
  return "[" + text + "]";
}

}  // namespace clients
