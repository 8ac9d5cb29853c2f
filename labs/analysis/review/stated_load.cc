#include "labs/analysis/review/stated_load.h"

#include <algorithm>
#include <cmath>

#include "labs/guide/requirements/occasion.h"

namespace review {
namespace {

using guide::Phrase;

constexpr std::string_view kUsually =
    "on average|average|avg|sustained|steady "
    "state|steady|normally|normal|usually|typically|typical|baseline|now|today";
constexpr std::string_view kPeakWords =
    "peaking|peaks|peak|up to|max|bursting|bursts|burst|spiking|spikes|spike";
constexpr std::string_view kTimes = "x|times|\u00d7";

constexpr double kHourSeconds = 3600, kWeekSeconds = 168 * kHourSeconds;

// `2 hours` on each occasion, or `2 hours a day`.
void parse_peak_time(Phrase& phrase, const guide::Occasion& occasion, Requirements& into) {
  skip_hedges(phrase);
  const double time = phrase.seconds();
  if (time > kWeekSeconds)
    phrase.refuse("that peak fills a whole week, so give it as the usual load");
  const bool recurs =
      phrase.take("a|an|per|each|every|/") || phrase.has_next("hourly|daily|weekly");
  into.shortest_peak = std::min(into.shortest_peak, time);
  const double weekly = time * (recurs ? std::max(occasion.times, kWeekSeconds / phrase.period())
                                       : occasion.times * occasion.repeats);
  // `for 10 minutes` does not say how often.
  into.peak_seconds += recurs ? weekly : std::max(weekly, kHourSeconds);
}

// `double` or `triple`. It is 0 if neither is next.
double take_multiple(Phrase& phrase) {
  if (phrase.take("double|doubles|doubling|twice")) return 2;
  return phrase.take("triple|triples|tripling") ? 3 : 0;
}

// After its rate. It may name its occasion and its length.
void parse_peak(Phrase& phrase, double peak, bool is_named, Requirements& into) {
  if (peak < into.load) phrase.refuse("the peak cannot be below the usual load");
  phrase.take("that");
  if (!phrase.begins_clause() && phrase.take(kPeakWords)) is_named = true;
  Phrase ahead = phrase;
  const bool has_length = ahead.take("during") && ahead.has_duration_next();
  const bool has_occasion =
      !has_length && !phrase.has_next(kUsually) && phrase.take("at|on|in|during|when");
  const guide::Occasion occasion = has_occasion ? parse_occasion(phrase) : guide::Occasion{};
  if (!has_occasion && !phrase.has_next("for|during") && !is_named) phrase.expected("\"at peak\"");
  if (const double lower = std::min(into.peak, peak); lower > into.load && peak != into.peak)
    into.lower_peaks.push_back(lower);
  into.peak = std::max(into.peak, peak);
  if (phrase.take("for|during")) parse_peak_time(phrase, occasion, into);
  else into.peak_seconds += occasion.times * occasion.hours * kHourSeconds;
}

// `90 % reads` or `9:1 reads to writes`, after the first number. Nullopt if it is neither.
std::optional<double> parse_write_share(Phrase& phrase, double number) {
  double share = number / 100;
  if (Phrase ahead = phrase; ahead.take("/") && ahead.has_number_next()) phrase.take("/");
  if (phrase.has_number_next() && !phrase.begins_clause())
    share = number / (number + phrase.number());
  else if (!phrase.take("%|percent")) return std::nullopt;
  if (!(share <= 1)) phrase.refuse("a share cannot be above 100 %");
  const bool is_of_writes = phrase.take(kWriteWords);
  if (!is_of_writes && !phrase.take(kReadWords)) phrase.expected("reads or writes");
  phrase.skip_words("/|-|to|ratio|split|mix|" +
                    std::string(is_of_writes ? kReadWords : kWriteWords));
  return is_of_writes ? share : 1 - share;
}

struct StatedRate {
  double rate = 0, unit = 1;
  std::optional<bool> is_of_writes{};
  std::string noun{};  // Such as `order`. Empty if it counts any request.
};

// `100 writes/s` or `100 rps writes`.
StatedRate parse_rate(Phrase& phrase) {
  StatedRate stated{.rate = phrase.range().high};
  const auto take_operation = [&] {
    if (phrase.take(kWriteWords)) stated.is_of_writes = true;
    else if (phrase.take(kReadWords)) stated.is_of_writes = false;
  };
  take_operation();
  stated.noun = phrase.counted_noun();
  stated.unit = phrase.per_second();
  stated.rate *= stated.unit;
  if (!stated.is_of_writes && !phrase.begins_clause()) take_operation();
  return stated;
}

bool has_rate_next(Phrase phrase, bool of_writes) try {
  return parse_rate(phrase).is_of_writes == of_writes;
} catch (const BadRequirement&) {
  return false;
}

// One rate, or `1,000 reads/s and 100 writes/s`. Returns the first.
StatedRate parse_usual_load(Phrase& phrase, Requirements& into) {
  const StatedRate first = parse_rate(phrase);
  into.load = first.rate;
  if (!first.is_of_writes) return first;
  phrase.take("and|plus|+");
  const double more = has_rate_next(phrase, !*first.is_of_writes) ? parse_rate(phrase).rate : 0;
  into.load += more;
  into.write_share = (*first.is_of_writes ? first.rate : more) / into.load;
  return first;
}

// How many requests a second each of its number stands for. With no unit, it has that of the usual load.
double parse_unit_of_peak(Phrase& phrase, const StatedRate& usual, const Requirements& required) {
  const bool is_of_writes = phrase.take(kWriteWords);
  if (is_of_writes || phrase.take(kReadWords)) {
    const double share =
        is_of_writes ? required.write_share.value_or(0) : 1 - required.write_share.value_or(1);
    if (share == 0) phrase.refuse("give the share of writes before such a peak");
    return phrase.per_second() / share;
  }
  if (const std::string noun = phrase.counted_noun(); !noun.empty() && noun != usual.noun)
    phrase.refuse("the peak must count the same requests as the usual load");
  return phrase.take_rate_unit().value_or(usual.unit);
}

}  // namespace

void skip_hedges(Phrase& phrase) {
  do phrase.skip_fillers();
  while (phrase.take_limit() || phrase.take("tops|or less|or so|in total|total|all in|all-in"));
}

void parse_load(Phrase& phrase, Requirements& into) {
  do skip_hedges(phrase);
  while (phrase.take(kUsually));
  const StatedRate usual = parse_usual_load(phrase, into);
  into.peak = into.load;
  into.peak_seconds = 0;
  for (;;) {
    do phrase.skip_fillers();
    while (phrase.take("with|and|but|a") || phrase.take(kUsually));
    if (phrase.at_end()) break;
    if (phrase.has_next("mostly|read-heavy|write-heavy|read heavy|write heavy"))
      phrase.refuse("give the share of writes as a number");
    const bool is_peak = phrase.take(kPeakWords);
    if (is_peak) phrase.skip_words("of|up|to|at");
    phrase.skip_fillers();
    if (const double multiple = take_multiple(phrase); multiple > 0) {
      parse_peak(phrase, multiple * into.load, true, into);
      continue;
    }
    const auto [least, number] = phrase.range();
    if (const auto share = is_peak ? std::nullopt : parse_write_share(phrase, number)) {
      if (least != number)
        phrase.refuse("either end of that range may be the harder one, so give one share");
      if (std::abs(*share - into.write_share.value_or(*share)) > 1e-6)
        phrase.refuse("it gives two different shares of writes");
      into.write_share = share;
      continue;
    }
    if (phrase.take(kTimes)) parse_peak(phrase, number * into.load, true, into);
    else parse_peak(phrase, number * parse_unit_of_peak(phrase, usual, into), is_peak, into);
  }
  into.peak_seconds =
      into.peak_seconds > 0 ? std::min(into.peak_seconds, kWeekSeconds) : kHourSeconds;
  if (into.load * 86400 < 99.5 || into.peak > 1e7)
    phrase.refuse("it must be from 100 a day to 10,000,000/s");
}

}  // namespace review
