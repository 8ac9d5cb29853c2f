#include "labs/analysis/check/edn.h"

#include "labs/analysis/check/history.h"

namespace check {
namespace {

constexpr std::size_t kMaxDepth = 16;
constexpr std::size_t kMaxValues = 100'000;  // In one map.

}  // namespace

void throw_bad_line(std::uint64_t line, const std::string& why) {
  throw BadHistory("line " + std::to_string(line) + ": " + why);
}

std::string quote_for_error(std::string_view word) {
  std::string out = "`";
  for (const char c : word.substr(0, 40)) out += c >= ' ' && c <= '~' ? c : '?';
  return out + (word.size() > 40 ? "..`" : "`");
}

std::string text(const Edn& value) {
  switch (value.kind) {
    case Edn::Kind::nil:
      return "nil";
    case Edn::Kind::word:
    case Edn::Kind::number:
      return value.text;
    case Edn::Kind::keyword:
      return ":" + value.text;
    case Edn::Kind::text: {
      std::string out = "\"";
      for (const char c : value.text) {
        if (c == '"' || c == '\\') out += '\\';
        out += c;
      }
      return out + '"';
    }
    case Edn::Kind::list:
    case Edn::Kind::map:
      break;
  }
  std::string out;
  for (const Edn& edn : value.items) out += (out.empty() ? "" : " ") + text(edn);
  return value.kind == Edn::Kind::list ? "[" + out + "]" : "{" + out + "}";
}

Edn EdnReader::read_value(std::size_t depth) {
  if (depth > kMaxDepth) fail("nested too deeply");
  if (++values_ > kMaxValues) fail("more than 100,000 values in one map");
  skip_whitespace();
  if (in_.empty()) fail("unexpected end of input");
  const char c = in_.front();
  if (c == '{' || c == '[' || c == '(')
    return read_list(c, depth, c == '{' ? Edn::Kind::map : Edn::Kind::list);
  if (c == '"') return read_string();
  if (c == '^') {  // Metadata of the value that follows.
    in_.remove_prefix(1);
    read_value(depth + 1);
    return read_value(depth + 1);
  }
  if (c == '#') {
    in_.remove_prefix(1);
    if (peek() == '{') return read_list('{', depth, Edn::Kind::list);  // A set.
    // A tag, such as #jepsen.history.Op{..}: only what it tags matters.
    while (!in_.empty() && !is_delimiter(in_.front())) in_.remove_prefix(1);
    return read_value(depth + 1);
  }
  return read_word();
}

bool EdnReader::is_delimiter(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == ',' || c == '{' || c == '}' ||
         c == '[' || c == ']' || c == '(' || c == ')' || c == '"';
}

void EdnReader::skip_whitespace() {
  while (!in_.empty()) {
    const char c = in_.front();
    if (c == ';') {
      while (!in_.empty() && in_.front() != '\n') in_.remove_prefix(1);
      continue;
    }
    if (c == '\n') ++line_;
    if (in_.starts_with("#_") && !discarding_) {  // Discards the value that follows.
      in_.remove_prefix(2);
      discarding_ = true;
      read_value(1);
      discarding_ = false;
      continue;
    }
    if (c != ' ' && c != '\t' && c != '\n' && c != '\r' && c != ',') return;
    in_.remove_prefix(1);
  }
}

Edn EdnReader::read_list(char open, std::size_t depth, Edn::Kind kind) {
  const char close = open == '{' ? '}' : open == '[' ? ']' : ')';
  const std::uint64_t begins = line_;
  Edn v;
  v.kind = kind;
  in_.remove_prefix(1);
  while (!consume(close)) {
    if (in_.empty()) throw_bad_line(begins, "`" + std::string(1, open) + "` is not closed");
    v.items.push_back(read_value(depth + 1));
  }
  if (v.kind == Edn::Kind::map && v.items.size() % 2 != 0) fail("a map has a key without a value");
  return v;
}

Edn EdnReader::read_string() {
  Edn v;
  v.kind = Edn::Kind::text;
  const std::uint64_t begins = line_;
  in_.remove_prefix(1);
  for (;;) {
    if (in_.empty()) throw_bad_line(begins, "a string is not closed");
    char c = in_.front();
    in_.remove_prefix(1);
    if (c == '"') return v;
    if (c == '\n') ++line_;
    if (c == '\\' && !in_.empty()) {
      const char e = in_.front();
      if (e == '\n') ++line_;
      c = e == 'n' ? '\n' : e == 't' ? '\t' : e == 'r' ? '\r' : e;
      in_.remove_prefix(1);
    }
    v.text += c;
  }
}

Edn EdnReader::read_word() {
  // A character literal, such as \{.
  std::size_t n = in_.front() == '\\' && in_.size() > 1 ? 2 : 0;
  while (n < in_.size() && !is_delimiter(in_[n])) ++n;
  if (n == 0) fail(quote_for_error(in_.substr(0, 1)) + " is not expected here");
  Edn v;
  v.text = in_.substr(0, n);
  in_.remove_prefix(n);
  const char c = v.text[0];
  if (v.text == "nil") {
    v.kind = Edn::Kind::nil;
    v.text.clear();
  } else if (c == ':') {
    v.kind = Edn::Kind::keyword;
    v.text.erase(0, 1);
  } else {
    v.kind = c == '-' || (c >= '0' && c <= '9') ? Edn::Kind::number : Edn::Kind::word;
  }
  return v;
}

}  // namespace check
