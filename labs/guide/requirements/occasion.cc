#include "labs/guide/requirements/occasion.h"

#include <algorithm>
#include <tuple>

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
  return last ? (*last - *first + 7) % 7 + 1 : 1;
}

}  // namespace

Occasion parse_occasion(Phrase& phrase) {
  constexpr std::tuple<std::string_view, double, double> kDaysAndHours[] = {
      {"week|season|holidays|days|every day|daily|to|through|until", 7, 0},
      {"weekday|weekdays|workdays", 5, 0},
      {"weekend|weekends", 2, 0},
      {"day|payday", 1, 0},
      {"business|office|working|trading|market", 5, 8},
      {"the day", 7, 12},
      {"night|nights|daytime", 0, 12},
      {"morning|mornings|afternoon|afternoons|evening|evenings|prime time", 0, 4},
      {"noon|lunch|lunchtime|dinner|rush", 0, 2}};
  constexpr std::pair<std::string_view, double> kTimesAnHour[] = {
      {"every hour|the hour for|the hour during|the hour on|full hour|hourly", 1},
      {"every half hour|every half-hour", 2},
      {"every quarter hour|every quarter-hour", 4},
      {"every minute", 60}};
  double hourly = 0;
  const bool recurs = phrase.has_next("every");
  double days = 0, hours = 0;
  do {
    while (const int named = take_weekdays(phrase)) days += named;
    for (const auto& [words, times] : kTimesAnHour)
      if (phrase.has_next(words)) hourly = times;
    for (const auto& [words, more_days, more_hours] : kDaysAndHours) {
      if (!phrase.has_next(words)) continue;
      days += more_days;
      hours += more_hours;
    }
  } while (phrase.skip_word_of_remark());
  if (days + hours + hourly == 0 && !recurs) return {};
  const Occasion whole{days > 0 ? std::min(days, 7.0) : 7, hours > 0 ? hours : 24};
  if (hourly == 0) return whole;
  if (!phrase.has_next("for")) phrase.expected("how long each peak lasts, as in \"for 5 minutes\"");
  return {.times = whole.times * whole.hours * hourly};
}

}  // namespace guide
