#include "labs/guide/requirements/occasion.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace guide {
namespace {

// From 0 for Monday.
std::optional<int> take_weekday(Phrase& phrase) {
  int number = 0;
  for (const std::string day :
       {"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"}) {
    if (phrase.take(day + "s|" + day + "|" + day.substr(0, 3))) return number;
    ++number;
  }
  return std::nullopt;
}

// How many days `Friday` or `Monday to Friday` is. 0 if no such name is next.
int take_weekdays(Phrase& phrase) {
  const std::optional<int> first = take_weekday(phrase);
  if (!first) return 0;
  if (!phrase.take("to|through|until|-")) return 1;
  const std::optional<int> last = take_weekday(phrase);
  if (!last) phrase.take("midnight|dawn");  // The rest of that day is not as short as its end.
  return last ? (*last - *first + 7) % 7 + 1 : 1;
}

constexpr std::tuple<std::string_view, double, double> kDaysAndHours[] = {
    {"week|season|holidays|days|every day|daily|to|through|until", 7, 0},
    {"weekday|weekdays|workdays", 5, 0},
    {"weekend|weekends", 2, 0},
    {"day|payday", 1, 0},
    {"business|office|working|trading|market", 5, 8},
    {"the day", 7, 12},
    {"night|nights|daytime", 0, 12},
    {"morning|mornings|afternoon|afternoons|evening|evenings|prime time", 0, 4},
    {"midnight|dawn|breakfast|noon|midday|lunch|lunchtime|dinner|rush", 0, 2}};

// To skip it would make `three evenings` or `some hours each day` shorter than they are.
void refuse_count(const Phrase& phrase) {
  constexpr std::string_view kCounts =
      "two|three|four|five|six|seven|eight|nine|ten|eleven|twelve|fifteen|twenty|thirty|forty|"
      "few|several|some|many|most";
  if (Phrase ahead = phrase; phrase.has_next(kCounts) && ahead.skip_word_of_remark())
    phrase.refuse("say how long the peak lasts, as in \"for 8 hours a day\"");
}

// `weekdays except at lunch` and `after dinner` are not as long as the meal that they name.
void refuse_relation(const Phrase& phrase) {
  Phrase ahead = phrase;
  bool is_unclear = ahead.take("except|excluding|outside|not|but|other than|apart from|without");
  if (!is_unclear && ahead.take("after|before|between|since|till")) {
    ahead.take("the");
    is_unclear =
        std::ranges::any_of(
            kDaysAndHours, [&](const auto& entry) { return ahead.has_next(std::get<0>(entry)); }) ||
        take_weekday(ahead);
  }
  if (is_unclear) phrase.refuse("say how long the peak lasts, as in \"for 8 hours a day\"");
}

// They name a time without telling how long it is.
constexpr std::string_view kOtherWords =
    "the|a|an|our|its|at|on|in|of|during|when|after|before|around|and|plus|or|every|early|late|"
    "first|last|next|big|major|live|new|busy|busiest|peak|peaks|worst|full|half|quarter|top|start|"
    "beginning|end|hour|hours|hourly|minute|time|times|period|periods|month|"
    "months|monthly|weeks|weekly|year|year's|years|yearly|eve|summer|winter|spring|autumn|fall|"
    "seasons|holiday|black|cyber|christmas|xmas|easter|thanksgiving|flash|sale|sales|launch|"
    "launches|product launch|release|releases|premiere|campaign|campaigns|marketing|promotion|"
    "promotions|event|events|match|matches|game|games|final|finals|kickoff|concert|concerts|show|"
    "shows|broadcast|broadcasts|breaking|news|election|elections|exam|exams|deadline|deadlines|"
    "shift|change|changes|opening|open|opens|closing|close|closes|starts|begins|ends|tickets go|"
    "go on sale|ticket sale|ticket sales|spike|spikes|burst|bursts|surge|surges|traffic|load";

// Any other word may name a place, a key or a kind of request. To skip it would spread a peak evenly
// that falls on one part of the system.
bool skip_word_of_time(Phrase& phrase) {
  if (!Phrase(phrase).skip_word_of_remark()) return false;
  const auto is_next = [&](const auto& entry) { return phrase.has_next(std::get<0>(entry)); };
  if (!phrase.has_next(kOtherWords) && std::ranges::none_of(kDaysAndHours, is_next))
    phrase.refuse("\"" + Phrase(phrase).name() +
                  "\" does not say when the peak comes. A peak has the usual requests, keys and "
                  "regions, so give those to the users");
  return phrase.skip_word_of_remark();
}

// Adds up the words of an occasion. Days and hours narrow each other, as in `Friday evenings`. An `and`
// goes on with a list of weekdays or of hours, and otherwise begins another occasion: `evenings and weekends`.
class WeeklyHours {
 public:
  enum class Word : std::uint8_t { weekday, hours, other };

  void add_and() { follows_and_ = true; }
  void add(Word word, double days, double hours) {
    const bool follows_and = std::exchange(follows_and_, false);
    if (follows_and && (word != last_ || word == Word::other)) {
      earlier_ = total();
      days_ = hours_ = 0;
      repeats_ = 1;
    } else if (follows_and && word == Word::hours) {
      ++repeats_;
    }
    days_ += days;
    hours_ += hours;
    last_ = word;
  }
  std::optional<Occasion> total() const {
    if (days_ + hours_ == 0) return earlier_;
    const Occasion own{days_ > 0 ? std::min(days_, 7.0) : 7, hours_ > 0 ? hours_ : 24, repeats_};
    if (!earlier_) return own;
    const double times = own.times + earlier_->times;
    return Occasion{times, (own.times * own.hours + earlier_->times * earlier_->hours) / times,
                    (own.times * own.repeats + earlier_->times * earlier_->repeats) / times};
  }

 private:
  std::optional<Occasion> earlier_;
  double days_ = 0, hours_ = 0, repeats_ = 1;
  Word last_ = Word::other;
  bool follows_and_ = false;
};

}  // namespace

Occasion parse_occasion(Phrase& phrase) {
  constexpr std::pair<std::string_view, double> kTimesAnHour[] = {
      {"every hour|the hour for|the hour during|the hour on|full hour|hourly", 1},
      {"half hour|half-hour|half hours", 2},
      {"quarter hour|quarter-hour|quarter hours", 4},
      {"every minute", 60}};
  double hourly = 0;
  bool is_all_week = phrase.has_next("every"), has_season = false, has_and = false,
       is_range = false, is_moment = false;
  int times_of_day = 0;
  using Word = WeeklyHours::Word;
  WeeklyHours week;
  do {
    refuse_count(phrase);
    refuse_relation(phrase);
    while (const int named = take_weekdays(phrase)) week.add(Word::weekday, named, 0);
    // In `weekday and weekend evenings`, both words describe the evenings.
    if (phrase.take("weekday and")) week.add(Word::other, 5 + take_weekdays(phrase), 0);
    has_season |= phrase.has_next("summer|winter|spring|autumn|fall|months|weeks|seasons");
    // `the first half of the month` is a season too, but `the end of the month` is not.
    is_moment |= phrase.has_next("start|beginning|end|top|new");
    has_season |= !is_moment && phrase.has_next("half|quarter|month|year");
    is_range |= phrase.has_next("to|through|until");
    has_and |= phrase.has_next("and|plus|&|or");
    if (phrase.has_next("and|plus|&|or")) week.add_and();
    for (const auto& [words, times] : kTimesAnHour)
      if (phrase.has_next(words)) hourly = std::max(hourly, times);
    for (const auto& [words, days, hours] : kDaysAndHours)
      if (phrase.has_next(words)) {
        week.add(days == 0 ? Word::hours : Word::other, days, hours);
        times_of_day += days == 0;
      }
  } while (skip_word_of_time(phrase));
  if (!week.total() && hourly == 0 && !is_all_week && !has_season) return {};
  // `weekends and in summer` and `noon to midnight` are longer than their words tell.
  const bool is_open = (has_season && has_and) || (is_range && times_of_day > 1);
  const Occasion whole = week.total() && !is_open ? *week.total() : Occasion{7, 24};
  if (hourly == 0) return whole;
  if (!phrase.has_next("for")) phrase.expected("how long each peak lasts, as in \"for 5 minutes\"");
  return {.times = whole.times * whole.hours * hourly};
}

}  // namespace guide
