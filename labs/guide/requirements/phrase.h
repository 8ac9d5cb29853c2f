// The words and numbers in which people write a requirement, such as `10,000 a day`.
#pragma once
#include <algorithm>
#include <charconv>

#include "labs/guide/system_toml.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace guide {

// The message says what to write.
struct BadRequirement : BadLab {
  BadRequirement(std::string name, const std::string& why) : BadLab(why), key(std::move(name)) {}
  std::string key;
};

struct RequirementField {
  std::string_view key, title;
  std::vector<std::string_view> examples;  // Each is valid. The first is the most usual.
};

// Reads the text of one requirement from left to right.
class Phrase {
 public:
  struct Unit {
    std::string_view spellings;
    double factor;
  };

  Phrase(const RequirementField& field, std::string_view text)
      : field_(field), rest_(strings::to_lower(text)) {
    if (rest_.ends_with('.')) rest_.pop_back();
    skip(0);
  }

  [[noreturn]] void refuse(const std::string& why) const {
    std::vector<std::string> examples;
    for (const std::string_view example : field_.examples)
      examples.push_back("\"" + std::string(example) + "\"");
    throw BadRequirement(std::string(field_.key), std::string(field_.title) + ": " + why +
                                                      ". Write, for example, " +
                                                      strings::join_list(examples, "or") + ".");
  }
  [[noreturn]] void expected(const std::string& what) const {
    refuse("expected " + what + (at_end() ? "" : ", not \"" + strings::truncate(rest_, 40) + "\""));
  }
  bool at_end() const { return rest_.empty(); }
  bool begins_clause() const { return at_end() || follows_comma_; }
  bool has_number_next() const { return rest_[0] >= '0' && rest_[0] <= '9'; }

  // The first of these, separated by `|`, that comes next as whole words.
  bool take(std::string_view spellings) {
    const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
    for (const std::string_view words : strings::split(spellings, '|')) {
      if (!rest_.starts_with(words) || (is_letter(words.back()) && is_letter(rest_[words.size()])))
        continue;
      skip(words.size());
      return true;
    }
    return false;
  }

  // Skips any of these, in any order.
  void skip_words(std::string_view spellings) {
    while (take(spellings)) {}
  }
  // Of an endpoint, a group or some keys. Empty if something else comes next.
  std::string name() {
    if ((rest_[0] < 'a' || rest_[0] > 'z') && rest_[0] != '{' && rest_[0] != '*') return "";
    std::string word = rest_.substr(0, rest_.find_first_of(" <>`;,"));
    skip(word.size());
    return word;
  }

  // `2,000`, `99.9`, `50k`
  double number() {
    const auto digits_at = [&](std::size_t at) {
      return std::min(rest_.find_first_not_of("0123456789", at), rest_.size()) - at;
    };
    for (std::size_t end = digits_at(0); end > 0 && rest_[end] == ',' && digits_at(end + 1) == 3;
         end += 3)
      rest_.erase(end, 1);
    double value = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    if (digits_at(0) == 0 || error != std::errc() || value > 1e15) expected("a number");
    const bool ends_clause = *end == ';' || *end == ',';  // A `k` after that is a key.
    skip(static_cast<std::size_t>(end - rest_.data()));
    const bool is_before_keys = rest_.find_first_of("*:{_0123456789") == 1;  // As in `10 k*`.
    if (ends_clause || is_before_keys) return value;
    return value * (take("k|thousand")   ? 1e3
                    : take("m|million")  ? 1e6
                    : take("billion|bn") ? 1e9
                                         : 1);
  }
  double unit(std::initializer_list<Unit> units, const std::string& what) {
    for (const Unit& known : units)
      if (take(known.spellings)) return known.factor;
    expected(what);
  }
  // With the spellings of each enumerator, in their order.
  template <class Enum>
  Enum choice(const std::array<std::string_view, names(Enum{}).size()>& spellings,
              const std::string& what) {
    for (std::size_t i = 0; i < spellings.size(); ++i)
      if (take(spellings[i])) return static_cast<Enum>(i);
    expected(what);
  }
  double per_second() {
    take(
        "requests|request|reqs|req|ops|operations|queries|transactions|calls|orders|messages|"
        "events|jobs|payments|views|page views|hits|posts|uploads|emails|lookups|msgs|msg");
    if (take("rps|qps|tps")) return 1;
    if (take("rpm")) return 1 / 60.0;
    if (take("daily")) return 1 / 86400.0;
    if (!take("/|per|an|a")) expected("a unit such as /s");
    return unit({{"s|sec|second", 1},
                 {"min|minute", 1 / 60.0},
                 {"h|hr|hour", 1 / 3600.0},
                 {"day|d", 1 / 86400.0},
                 {"week", 1 / (7 * 86400.0)},
                 {"month", 1 / (730 * 3600.0)}},
                "a unit such as /s");
  }
  core::Duration duration() {
    double seconds = number();
    seconds *= unit({{"us|\u00b5s", 1e-6},
                     {"ms|milliseconds", 1e-3},
                     {"s|sec|secs|second|seconds", 1},
                     {"min|minute|minutes", 60}},
                    "a time in ms or s");
    if (seconds > 600) refuse("the time can be at most 10 minutes");
    return std::chrono::round<core::Duration>(std::chrono::duration<double>(seconds));
  }
  bool has_duration_next() const try {
    Phrase(*this).duration();
    return true;
  } catch (const BadRequirement&) {
    return false;
  }
  double percentage() {
    const double value = number();
    if (!take("%|percent|th percentile")) expected("a share in %");
    return value / 100;
  }

 private:
  void skip(std::size_t bytes) {
    const std::size_t next = rest_.find_first_not_of(" \t,;:()`", bytes);
    follows_comma_ = rest_.find_first_of(",;", bytes) < next;
    rest_.erase(0, next);
  }

  const RequirementField& field_;
  std::string rest_;
  bool follows_comma_ = false;  // Or a semicolon.
};

}  // namespace guide
