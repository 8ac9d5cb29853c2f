// The subset of EDN that histories use. The input is untrusted: depth and size are bounded, and
// errors include the line number.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace check {

// Throws BadHistory.
[[noreturn]] void throw_bad_line(std::uint64_t line, const std::string& why);
// Quotes a word from the file for an error message: short, and always on one line.
std::string quote_for_error(std::string_view word);

struct Edn {
  enum class Kind { nil, word, number, text, keyword, list, map };
  Kind kind = Kind::nil;
  std::string text;        // word, number, text, keyword (without its colon)
  std::vector<Edn> items;  // list; map: alternating keys and values

  const Edn* find(std::string_view key) const {
    for (std::size_t i = 0; i + 1 < items.size(); i += 2)
      if (items[i].kind == Kind::keyword && items[i].text == key) return &items[i + 1];
    return nullptr;
  }
};

// Parses back to the same value.
std::string text(const Edn& value);

// Consumes values from the front of a text.
class EdnReader {
 public:
  explicit EdnReader(std::string_view in, std::uint64_t line = 1) : in_(in), line_(line) {}

  bool at_end() {
    skip_whitespace();
    return in_.empty();
  }
  // Reads one top-level value: a map of the history.
  Edn read_top_level() {
    values_ = 0;
    return read_value();
  }
  char peek() const { return in_.empty() ? '\0' : in_.front(); }
  bool consume(char c) {
    skip_whitespace();
    if (peek() != c) return false;
    in_.remove_prefix(1);
    return true;
  }
  std::uint64_t line() const { return line_; }
  [[noreturn]] void fail(const std::string& why) const { throw_bad_line(line_, why); }

  Edn read_value(std::size_t depth = 0);

 private:
  static bool is_delimiter(char c);
  void skip_whitespace();
  Edn read_list(char open, std::size_t depth, Edn::Kind kind);
  Edn read_string();
  Edn read_word();

  std::string_view in_;
  std::uint64_t line_;
  std::size_t values_ = 0;
  bool discarding_ = false;  // Inside #_, where another #_ is treated as an ordinary tag.
};

}  // namespace check
