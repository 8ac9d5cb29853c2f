#include "labs/analysis/review/requirements.h"

#include <algorithm>
#include <charconv>

#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace review {
namespace {

// Reads the text of one requirement from left to right.
class Phrase {
 public:
  struct Unit {
    std::string_view spellings;
    double factor;
  };

  Phrase(const RequirementField& field, std::string_view text)
      : field_(field), rest_(strings::to_lower(text)) {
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
    skip(static_cast<std::size_t>(end - rest_.data()));
    return value * (take("k|thousand") ? 1e3 : take("m|million") ? 1e6 : take("billion") ? 1e9 : 1);
  }
  double unit(std::initializer_list<Unit> units, const std::string& what) {
    for (const Unit& known : units)
      if (take(known.spellings)) return known.factor;
    expected(what);
  }
  double per_second() {
    take("requests|req|ops");
    if (take("rps|qps")) return 1;
    if (!take("/|per|an|a")) expected("a unit such as /s");
    return unit({{"s|sec|second", 1},
                 {"min|minute", 1 / 60.0},
                 {"h|hour", 1 / 3600.0},
                 {"day", 1 / 86400.0}},
                "a unit such as /s");
  }
  core::Duration duration() {
    double seconds = number();
    seconds *= unit({{"us|\u00b5s", 1e-6},
                     {"ms|milliseconds", 1e-3},
                     {"s|second|seconds", 1},
                     {"min|minute|minutes", 60}},
                    "a time in ms or s");
    if (seconds > 600) refuse("the time can be at most 10 minutes");
    return std::chrono::round<core::Duration>(std::chrono::duration<double>(seconds));
  }
  double percentage() {
    const double value = number();
    if (!take("%|percent")) expected("a share in %");
    return value / 100;
  }

 private:
  void skip(std::size_t bytes) { rest_.erase(0, rest_.find_first_not_of(" \t,;", bytes)); }

  const RequirementField& field_;
  std::string rest_;
};

void parse_load(Phrase& phrase, Requirements& into) {
  into.load = phrase.number();
  into.load *= phrase.per_second();
  into.peak = into.load;
  while (!phrase.at_end()) {
    phrase.take("with|and");
    if (phrase.take("peaks of|peak of|peaks|peak|up to")) {
      into.peak = phrase.number();
      into.peak *= phrase.per_second();
      continue;
    }
    const double share = phrase.percentage();
    if (share > 1) phrase.refuse("a share cannot be above 100 %");
    if (phrase.take("writes")) into.write_share = share;
    else if (phrase.take("reads")) into.write_share = 1 - share;
    else phrase.expected("reads or writes");
  }
  if (into.peak < into.load) phrase.refuse("the peak cannot be below the usual load");
  if (into.load < 1 || into.peak > 1e7) phrase.refuse("it must be from 1/s to 10,000,000/s");
}

void parse_latency(Phrase& phrase, Requirements& into) {
  using Of = Requirements::Latency::Of;
  Requirements::Latency& latency = into.latency.emplace(Requirements::Latency{});
  latency.share = phrase.take("p") ? phrase.number() / 100 : phrase.percentage();
  if (latency.share < 0.5 || latency.share > 0.9991)
    phrase.refuse("the share must be from 50 % to 99.9 %");
  phrase.take("of");
  latency.of = phrase.take("reads") ? Of::reads : phrase.take("writes") ? Of::writes : Of::requests;
  phrase.take("requests");
  phrase.take("under|below|within|in|<=|<");
  latency.limit = phrase.duration();
  if (latency.limit <= core::Duration{}) phrase.refuse("every request takes some time");
  if (latency.of != Of::requests && into.write_share == (latency.of == Of::reads ? 1.0 : 0.0))
    phrase.refuse("the load has no such requests");
}

void parse_availability(Phrase& phrase, Requirements& into) {
  into.availability = phrase.percentage();
  if (into.availability >= 1.0) phrase.refuse("no system of parts that fail reaches 100 %");
  if (into.availability < 0.5) phrase.refuse("it is the share of requests that succeed, from 50 %");
}

void parse_consistency(Phrase& phrase, Requirements& into) {
  for (std::size_t i = 0; i < names(Consistency{}).size() && !into.consistency; ++i)
    if (phrase.take(names(Consistency{})[i])) into.consistency = static_cast<Consistency>(i);
  if (into.consistency) return;
  if (phrase.take("strong|linearisable")) into.consistency = Consistency::linearizable;
  else if (phrase.take("read your writes|read-your-writes"))
    into.consistency = Consistency::read_your_writes;
  else phrase.expected("a consistency model");
}

void parse_survival(Phrase& phrase, Requirements& into) {
  phrase.take("the loss of|loss of|losing");
  phrase.take("any one|one|any|every|a|1");
  for (std::size_t i = 0; i < names(Disaster{}).size() && !into.survival; ++i)
    if (phrase.take(names(Disaster{})[i]))
      into.survival = Requirements::Survival{.disaster = static_cast<Disaster>(i)};
  if (!into.survival && phrase.take("availability zone|az"))
    into.survival = Requirements::Survival{.disaster = Disaster::zone};
  if (!into.survival) phrase.expected("a restart, one node, zone or region, or any partition");
  phrase.take("loss|failure|outage");
  if (phrase.take("within")) into.survival->within = phrase.duration();
  else if (phrase.take("without errors")) into.survival->within = {};
  into.survival->may_lose_writes = phrase.take("may lose writes");
}

void parse_budget(Phrase& phrase, Requirements& into) {
  const bool has_sign = phrase.take("$");
  into.budget = phrase.number();
  if (!has_sign && !phrase.take("$|dollars|usd")) phrase.expected("an amount in dollars");
  phrase.take("/|per|an|a");
  *into.budget *=
      phrase.unit({{"month|mo|monthly", 1}, {"year", 1 / 12.0}, {"day", 730 / 24.0}, {"hour", 730}},
                  "the period that it is for");
  if (into.budget <= 0.0) phrase.refuse("no system is free");
}

void parse_users(Phrase& phrase, Requirements& into) {
  const auto regions = names(core::Region{});
  while (!phrase.at_end()) {
    phrase.take("in|and");
    std::size_t i = 1;
    // A continent stands for its first region.
    while (i < regions.size() && !phrase.take(regions[i]) &&
           !phrase.take(strings::to_lower(core::continent_of(static_cast<core::Region>(i)))) &&
           !phrase.take(strings::to_lower(core::title_of(static_cast<core::Region>(i)))))
      ++i;
    if (i == regions.size())
      phrase.expected("one of " + strings::join(std::span(regions).subspan(1), ", "));
    if (std::ranges::count(into.users, static_cast<core::Region>(i)) == 0)
      into.users.push_back(static_cast<core::Region>(i));
  }
}

void parse_data(Phrase& phrase, Requirements& into) {
  into.data_bytes = phrase.number();
  into.data_bytes *=
      phrase.unit({{"mb", 1e6}, {"gb", 1e9}, {"tb", 1e12}, {"pb", 1e15}}, "a size in GB or TB");
}

// In the order of the fields.
constexpr std::array kParsers{parse_load,     parse_latency, parse_availability, parse_consistency,
                              parse_survival, parse_budget,  parse_users,        parse_data};

void refuse_unknown_keys(const Entries& entries) {
  std::vector<std::string> keys;
  for (const RequirementField& field : requirement_fields()) keys.emplace_back(field.key);
  for (const auto& [key, text] : entries) {
    if (std::ranges::count(keys, key) > 0) continue;
    const std::string near = core::closest_match(key, keys);
    throw BadRequirement(
        key, "There is no requirement `" + key + "`. Write " +
                 (near.empty() ? strings::join_list(keys, "or") : "`" + near + "`") + ".");
  }
}

}  // namespace

std::span<const RequirementField> requirement_fields() {
  static const std::array<RequirementField, kParsers.size()> fields{{
      {"load", "Load", {"2,000/s, peaks of 5,000/s", "500/s, 30 % writes", "50 million a day"}},
      {"latency", "Latency", {"99 % under 250 ms", "95 % of writes under 50 ms"}},
      {"availability", "Availability", {"99.9 %", "99.99 %"}},
      {"consistency",
       "Consistency",
       {"read your own writes", "eventual", "monotonic reads", "causal", "linearizable",
        "serializable"}},
      {"survive",
       "Must survive",
       {"the loss of one zone", "a restart", "the loss of one node, within 5 s",
        "the loss of one node, without errors", "the loss of one region, may lose writes",
        "any partition"}},
      {"budget", "Budget", {"$6,000 a month"}},
      {"users", "Users are in", {"Virginia and Ireland", "us-east-1"}},
      {"data", "Data", {"500 GB"}},
  }};
  return fields;
}

Requirements parse_requirements(const Entries& entries) {
  refuse_unknown_keys(entries);
  Requirements requirements;
  for (std::size_t i = 0; i < kParsers.size(); ++i) {
    const RequirementField& field = requirement_fields()[i];
    const auto entry = entries.find(std::string(field.key));
    Phrase phrase(field, entry == entries.end() ? "" : entry->second);
    if (!phrase.at_end()) kParsers[i](phrase, requirements);
    if (!phrase.at_end()) phrase.expected("nothing more");
    if (requirements.load == 0) phrase.refuse("the requirements must say how many requests come");
  }
  return requirements;
}

}  // namespace review
