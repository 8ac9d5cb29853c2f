#include "labs/guide/requirements/phrase.h"

#include <algorithm>
#include <charconv>

namespace guide {

Phrase::Phrase(const RequirementField& field, std::string_view text)
    : field_(field), rest_(strings::to_lower(text)) {
  if (rest_.ends_with('.')) rest_.pop_back();
  skip(0);
}

void Phrase::refuse(const std::string& why) const {
  std::vector<std::string> examples;
  for (const std::string_view example : field_.examples)
    examples.push_back("\"" + std::string(example) + "\"");
  throw BadRequirement(std::string(field_.key), std::string(field_.title) + ": " + why +
                                                    ". Write, for example, " +
                                                    strings::join_list(examples, "or") + ".");
}

void Phrase::expected(const std::string& what) const {
  refuse("expected " + what + (at_end() ? "" : ", not \"" + strings::truncate(rest_, 40) + "\""));
}

bool Phrase::take(std::string_view spellings) {
  const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  for (const std::string_view words : strings::split(spellings, '|')) {
    if (!rest_.starts_with(words) || (is_letter(words.back()) && is_letter(rest_[words.size()])))
      continue;
    skip(words.size());
    return true;
  }
  return false;
}

void Phrase::skip_words(std::string_view spellings) {
  while (take(spellings)) {}
}

std::string Phrase::name() {
  if ((rest_[0] < 'a' || rest_[0] > 'z') && rest_[0] != '{' && rest_[0] != '*') return "";
  std::string word = rest_.substr(0, rest_.find_first_of(" <>`;,"));
  skip(word.size());
  return word;
}

double Phrase::number() {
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

double Phrase::unit(std::initializer_list<Unit> units, const std::string& what) {
  for (const Unit& known : units)
    if (take(known.spellings)) return known.factor;
  expected(what);
}

double Phrase::per_second() {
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

core::Duration Phrase::duration() {
  double seconds = number();
  seconds *= unit({{"us|\u00b5s", 1e-6},
                   {"ms|milliseconds", 1e-3},
                   {"s|sec|secs|second|seconds", 1},
                   {"min|minute|minutes", 60}},
                  "a time in ms or s");
  if (seconds > 600) refuse("the time can be at most 10 minutes");
  return std::chrono::round<core::Duration>(std::chrono::duration<double>(seconds));
}

bool Phrase::has_duration_next() const try {
  Phrase(*this).duration();
  return true;
} catch (const BadRequirement&) {
  return false;
}

double Phrase::percentage() {
  const double value = number();
  if (!take("%|percent|th percentile")) expected("a share in %");
  return value / 100;
}

void Phrase::skip(std::size_t bytes) {
  const std::size_t next = rest_.find_first_not_of(" \t,;:()`", bytes);
  follows_comma_ = rest_.find_first_of(",;", bytes) < next;
  rest_.erase(0, next);
}

}  // namespace guide
