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

bool Phrase::take_word() {
  const std::size_t length =
      std::min(rest_.find_first_not_of("abcdefghijklmnopqrstuvwxyz-'"), rest_.size());
  if (length > 0) skip(length);
  return length > 0;
}

void Phrase::skip_fillers() {
  skip_words(
      "about|around|roughly|approximately|approx.|approx|~|maybe|probably|ideally|please|must|"
      "should|always|be|is|are|stays|stay|remains|remain");
}

bool Phrase::take_denial(std::string_view of) {
  Phrase rest = *this;
  rest.take("must|should|may|does");
  if (!rest.take("never|not|no|cannot|can't|can never|can not")) return false;
  rest.skip_words("be|go|goes|drop|drops|fall|falls|become|becomes");
  if (!rest.take(of)) return false;
  rest_ = rest.rest_;
  follows_comma_ = rest.follows_comma_;
  return true;
}

bool Phrase::take_upper_bound() {
  return take("at most|up to|maximum|max|<=|\u2264") ||
         take_denial("more than|exceeds|exceed|above|over|longer than|slower than");
}

bool Phrase::take_lower_bound() {
  return take("at least|minimum|>=|\u2265") || take_denial("less than|below|under");
}

bool Phrase::take_limit() {
  return take_upper_bound() || take("under|below|within|less than|sub-|sub|<");
}

bool Phrase::skip_word_of_remark() {
  constexpr std::string_view kMultiples =
      "double|doubles|doubling|twice|triple|triples|tripling|thrice|quadruple|quadruples|"
      "fivefold|tenfold|three times|four times|five times|ten times";
  return !begins_clause() && !has_next("per|each|for|reads|writes") && !has_next(kMultiples) &&
         take_word();
}

double Phrase::digits() {
  const auto digits_at = [&](std::size_t at) {
    return std::min(rest_.find_first_not_of("0123456789", at), rest_.size()) - at;
  };
  // A percentage has no thousands, so its comma is a decimal one.
  if (const std::size_t comma = digits_at(0), sign = rest_.find('%');
      rest_[comma] == ',' && digits_at(comma + 1) > 0 && comma == 2 && rest_[0] == '9' &&
      sign != rest_.npos && sign == rest_.find_first_not_of("0123456789 ", comma + 1))
    rest_[comma] = '.';
  for (std::size_t end = digits_at(0);
       end > 0 && (rest_[end] == ',' || rest_[end] == ' ') && digits_at(end + 1) == 3 &&
       (rest_[end] == ',' || rest_[end + 1] == '0');
       end += 3)
    rest_.erase(end, 1);
  double value = 0;
  const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
  if (digits_at(0) == 0 || error != std::errc() || value > 1e15) expected("a number");
  skip(static_cast<std::size_t>(end - rest_.data()));
  return value;
}

double Phrase::magnitude() {
  // A `k` may also be a key, as in `10 k*`.
  if (follows_comma_ || rest_.find_first_of("*:{_0123456789") == 1) return 1;
  return take("k|thousand") ? 1e3 : take("m|million") ? 1e6 : take("billion|bn") ? 1e9 : 1;
}

double Phrase::number() {
  double value = 0;
  for (const char* const word : {"zero", "one|an|a", "two", "three", "four", "five", "six", "seven",
                                 "eight", "nine", "ten"}) {
    if (take(word)) return value * magnitude();
    ++value;
  }
  value = take("half an|half a") ? 0.5 : digits();
  return value * magnitude();
}

Phrase::Range Phrase::range() {
  if (!has_number_next()) {
    const double value = number();
    return {value, value};
  }
  if (const std::size_t point = rest_.find_first_not_of("0123456789");
      rest_[0] != '0' && point <= 3 && rest_[point] == '.' &&
      std::min(rest_.find_first_not_of("0123456789", point + 1), rest_.size()) == point + 4 &&
      rest_[point + 3] == '0')
    refuse("\"" + rest_.substr(0, point + 4) +
           "\" can be read in two ways, so leave out the point or the last zero");
  const double first = digits(), own = magnitude();
  if (!take("-|\u2013")) return {first * own, first * own};
  take("$");
  const double second = digits(), shared = magnitude();
  const Range both{first * (own == 1 && first < second ? shared : own), second * shared};
  if (both.low > both.high) refuse("a range begins with its lower end");
  return both;
}

double Phrase::unit(std::initializer_list<Unit> units, const std::string& what) {
  for (const Unit& known : units)
    if (take(known.spellings)) return known.factor;
  expected(what);
}

constexpr std::string_view kRateUnits = "rps|qps|tps|rpm|daily|hourly|/|per|an|a|every";

std::optional<double> Phrase::take_rate_unit() {
  constexpr std::string_view kNoRequests =
      "users|user|dau|mau|visitors|customers|sessions|concurrent|active|bytes|kb|mb|gb|tb|kib|mib|"
      "gib|mbit|gbit|megabytes|gigabytes|terabytes";
  // These have a meaning of their own, which must not be lost.
  constexpr std::string_view kNoNouns =
      "reads|read|writes|write|peak|at|on|during|for|in|with|and|x|times|b|hundred|thousand|"
      "million|millions|mil|mio|mm|mn|billion|lakh|crore|dozen";
  int nouns = 0;
  for (Phrase ahead = *this; !ahead.has_next(kRateUnits); ++nouns) {
    if (ahead.has_next(kNoRequests)) refuse("it must count requests, and not users or bytes");
    if (nouns == 2 || ahead.begins_clause() || ahead.has_next(kNoNouns) || !ahead.take_word())
      return std::nullopt;
  }
  for (; nouns > 0; --nouns) take_word();
  if (take("rps|qps|tps")) return 1;
  if (take("rpm")) return 1 / 60.0;
  take("/|per|an|a|every");
  return 1 / period();
}

std::string Phrase::counted_noun() const {
  constexpr std::string_view kAnyRequest = "requests|request|reqs|req|calls|hits|operations|ops";
  if (!Phrase(*this).take_rate_unit()) return "";
  std::string noun;
  for (Phrase ahead = *this; !ahead.has_next(kRateUnits); ahead.take_word())
    noun =
        ahead.has_next(kAnyRequest) ? "" : ahead.rest_.substr(0, ahead.rest_.find_first_of(" /"));
  if (noun.ends_with('s')) noun.pop_back();
  return noun;
}

double Phrase::per_second() {
  const std::optional<double> factor = take_rate_unit();
  if (!factor) expected("a unit such as /s");
  return *factor;
}

double Phrase::period() {
  return unit({{"us|\u00b5s|microseconds", 1e-6},
               {"ms|msec|millis|millisecond|milliseconds", 1e-3},
               {"s|sec|secs|second|seconds", 1},
               {"min|mins|minute|minutes", 60},
               {"h|hr|hrs|hour|hours|hourly", 3600},
               {"d|day|days|daily", 86'400},
               {"week|weeks|weekly", 7 * 86'400},
               {"mo|month|months|monthly", kSecondsInMonth},
               {"yr|year|years|yearly|annually", 12 * kSecondsInMonth}},
              "a unit of time, such as s");
}

double Phrase::seconds() {
  if (take("sub-second|subsecond")) return 1;
  const double count = number();
  return count * period();
}

core::Duration Phrase::duration() {
  const double length = seconds();
  if (length > 600) refuse("the time can be at most 10 minutes");
  return std::chrono::round<core::Duration>(std::chrono::duration<double>(length));
}

bool Phrase::has_duration_next() const try {
  Phrase(*this).seconds();
  return true;
} catch (const BadRequirement&) {
  return false;
}

double Phrase::percentage() {
  const double value = number();
  if (!take("%|percent|th percentile|th|percentile")) expected("a share in %");
  return value / 100;
}

void Phrase::skip(std::size_t bytes) {
  const std::size_t next = rest_.find_first_not_of(" \t,;:()`", bytes);
  follows_comma_ = rest_.find_first_of(",;", bytes) < next;
  rest_.erase(0, next);
}

}  // namespace guide
