#include "labs/analysis/review/requirements.h"

#include <algorithm>
#include <charconv>
#include <cmath>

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
    skip(static_cast<std::size_t>(end - rest_.data()));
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
        "events");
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
  void skip(std::size_t bytes) { rest_.erase(0, rest_.find_first_not_of(" \t,;:()`", bytes)); }

  const RequirementField& field_;
  std::string rest_;
};

constexpr std::string_view kAbout = "about|around|roughly|~";
constexpr std::string_view kAtMost =
    "under|below|within|in|less than|no more than|at most|up to|max|<=|<|\u2264";

void parse_load(Phrase& phrase, Requirements& into) {
  phrase.take(kAbout);
  into.load = phrase.number();
  into.load *= phrase.per_second();
  into.peak = into.load;
  while (!phrase.at_end()) {
    phrase.skip_words("with|and|on average|average");
    if (phrase.at_end()) break;
    if (phrase.take("peaks of|peak of|peaks at|peaking at|peaks|peak|up to")) {
      into.peak = phrase.number();
      into.peak *= phrase.take("x|times") ? into.load : phrase.per_second();
      continue;
    }
    const double share = phrase.percentage();
    if (share > 1) phrase.refuse("a share cannot be above 100 %");
    if (phrase.take("writes")) into.write_share = share;
    else if (phrase.take("reads")) into.write_share = 1 - share;
    else phrase.expected("reads or writes");
  }
  if (into.peak < into.load) phrase.refuse("the peak cannot be below the usual load");
  if (into.load * 86400 < 99.5 || into.peak > 1e7)
    phrase.refuse("it must be from 100 a day to 10,000,000/s");
}

void parse_latency(Phrase& phrase, Requirements& into) {
  using Of = Requirements::Latency::Of;
  Requirements::Latency& latency = into.latency.emplace(Requirements::Latency{});
  if (phrase.take("median")) latency.share = 0.5;
  else if (phrase.take("p999")) latency.share = 0.999;
  else latency.share = phrase.take("p") ? phrase.number() / 100 : phrase.percentage();
  if (latency.share < 0.5 || latency.share > 0.9991)
    phrase.refuse("the share must be from 50 % to 99.9 %");
  phrase.take("latency");
  const bool names_requests = phrase.take("of|for");
  phrase.skip_words("all|the");
  if (phrase.take("reads")) latency.of = Of::reads;
  else if (phrase.take("writes")) latency.of = Of::writes;
  else if (names_requests && !phrase.take("requests") && !phrase.take(kAtMost))
    latency.endpoint = phrase.name();
  phrase.take("requests");
  phrase.skip_words(kAtMost);
  latency.limit = phrase.duration();
  if (latency.limit <= core::Duration{}) phrase.refuse("every request takes some time");
  if (latency.of != Of::requests && into.write_share == (latency.of == Of::reads ? 1.0 : 0.0))
    phrase.refuse("the load has no such requests");
}

void parse_availability(Phrase& phrase, Requirements& into) {
  phrase.take("at least|>=|>");
  for (const auto& [words, percent] : {std::pair{"two nines|2 nines", 99.0},
                                       {"three nines|3 nines", 99.9},
                                       {"four nines|4 nines", 99.99},
                                       {"five nines|5 nines", 99.999}})
    if (phrase.take(words)) into.availability = percent / 100;
  if (!into.availability) into.availability = phrase.percentage();
  phrase.take("uptime|availability|available");
  if (into.availability >= 1.0) phrase.refuse("no system of parts that fail reaches 100 %");
  if (into.availability < 0.5) phrase.refuse("it is the share of requests that succeed, from 50 %");
}

void parse_consistency(Phrase& phrase, Requirements& into) {
  into.consistency = phrase.choice<Consistency>(
      {"eventual|eventually", "monotonic reads|monotonic",
       "read your own writes|read your writes|read-your-writes|read-your-own-writes|read after "
       "write|read-after-write",
       "causal|causally", "linearizable|linearisable|linearizability|strong|strongly",
       "serializable|serialisable|serializability"},
      "a consistency model");
  phrase.take("consistency|consistent|transactions");
}

void parse_survival(Phrase& phrase, Requirements& into) {
  constexpr std::string_view kFailure =
      "loss|losing|failure|failures|failing|outage|crash|crashes|going|down";
  Requirements::Survival& survival = into.survival.emplace(Requirements::Survival{});
  phrase.skip_words(std::string(kFailure) +
                    "|the|of|any|every|a|an|one|1|single|whole|entire|full");
  survival.is_of_two_nodes = phrase.take("two|2");
  survival.disaster = phrase.choice<Disaster>(
      {"restart|restarts|reboot|node restart",
       "node|nodes|server|servers|machine|machines|host|hosts|instance|instances",
       "zone|availability zone|az|data center|datacenter", "region|regional",
       "partition|partitions|network partition|network partitions"},
      "a restart, one or two nodes, one zone or region, or any partition");
  if (survival.is_of_two_nodes && survival.disaster != Disaster::node)
    phrase.refuse("only nodes can be lost two at a time");
  phrase.skip_words(std::string(kFailure) + "|at once");
  if (phrase.take("within")) survival.within = phrase.duration();
  else if (phrase.take("without errors|with no errors|without downtime")) survival.within = {};
  survival.may_lose_writes = phrase.take("may lose writes|may lose data");
  if (!survival.may_lose_writes) phrase.take("without data loss|with no data loss|no data loss");
}

std::int64_t parse_amount(Phrase& phrase) {
  const int sign = phrase.take("-") ? -1 : 1;
  const double amount = phrase.number();
  if (amount != std::floor(amount) || amount > 1e12)
    phrase.refuse("a store counts in whole numbers, up to a trillion");
  return sign * static_cast<std::int64_t>(amount);
}

// `sold`, `sold:*` and `sold:{key}` are all prefixes.
check::Rule rule_about(const Phrase& phrase, const std::string& keys, check::Rule rule) {
  if (keys.empty()) phrase.expected("the keys that the rule is about");
  rule.prefix = keys.substr(0, keys.find_first_of("*{"));
  rule.is_per_key = rule.type == check::Rule::Type::exactly_once && keys == rule.prefix + "{key}";
  return rule;
}

void parse_rule(Phrase& phrase, Requirements& into) {
  using Form = check::Rule::Type;
  const auto add = [&](const std::string& keys, const check::Rule& rule) {
    into.rules.push_back(rule_about(phrase, keys, rule));
  };
  const auto take_bound = [&]() -> std::optional<Form> {
    if (phrase.take("at most|no more than|never above|<=")) return Form::at_most;
    if (phrase.take("at least|never below|>=")) return Form::at_least;
    return std::nullopt;
  };
  phrase.skip_words("and|the|each|every");
  if (phrase.take("sum of|total of")) {
    add(phrase.name(), {.type = Form::constant_sum});
    if (!phrase.take("is constant|stays constant|stays the same|never changes"))
      phrase.expected("\"is constant\"");
    return;
  }
  if (const auto type = take_bound()) {
    const std::int64_t amount = parse_amount(phrase);
    return add(phrase.name(), {.type = *type, .amount = amount});
  }
  const std::string subject = phrase.name();
  phrase.take("is|stays|request");
  if (phrase.take("never negative")) return add(subject, {.type = Form::at_least});
  if (phrase.take("adds")) {
    const std::int64_t amount = parse_amount(phrase);
    if (amount == 0) phrase.refuse("adding 0 has no effect to count");
    phrase.take("to");
    add(phrase.name(), {.type = Form::exactly_once, .amount = amount, .endpoint = subject});
    phrase.take("exactly once|once");
    return;
  }
  const auto type = take_bound();
  if (!type) phrase.expected("\"at most\", \"at least\" or \"adds\"");
  if (type != Form::at_most || !phrase.has_duration_next())
    return add(subject, {.type = *type, .amount = parse_amount(phrase)});
  if (!into.max_lags.emplace(subject, phrase.duration()).second)
    phrase.refuse("a subscriber can have only one limit");
  phrase.take("behind");
}

void parse_rules(Phrase& phrase, Requirements& into) {
  while (!phrase.at_end()) parse_rule(phrase, into);
}

void parse_budget(Phrase& phrase, Requirements& into) {
  phrase.take(kAbout);
  phrase.take(kAtMost);
  const bool has_sign = phrase.take("$|usd");
  into.budget = phrase.number();
  if (!has_sign && !phrase.take("$|dollars|usd")) phrase.expected("an amount in dollars");
  // Cloud bills are monthly.
  if (phrase.take("/|per|an|a") || !phrase.at_end())
    *into.budget *= phrase.unit({{"month|mo|monthly", 1},
                                 {"year|yr|yearly|annually", 1 / 12.0},
                                 {"day", 730 / 24.0},
                                 {"hour", 730}},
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
  phrase.take(kAbout);
  into.data_bytes = phrase.number();
  into.data_bytes *= phrase.unit({{"mb", 1e6},
                                  {"gb|gigabytes", 1e9},
                                  {"tb|terabytes", 1e12},
                                  {"pb|petabytes", 1e15},
                                  {"gib", 0x1p30},
                                  {"tib", 0x1p40}},
                                 "a size in GB or TB");
  if (into.data_bytes > static_cast<double>(world::kMaxData))
    phrase.refuse("it can be at most 1,000 PB");
}

// In the order of the fields.
constexpr std::array kParsers{parse_load,        parse_latency,  parse_availability,
                              parse_consistency, parse_survival, parse_rules,
                              parse_budget,      parse_users,    parse_data};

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
        "two nodes", "any partition"}},
      {"rules",
       "Business rules",
       {"at most 10 sold", "balance:* is never negative", "the sum of balance:* is constant",
        "each pay adds 1 to charged:{key}", "mail is at most 5 s behind"}},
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

Requirements parse_readable_requirements(Entries entries, std::vector<BadRequirement>& unread) {
  for (;;) try {
      return parse_requirements(entries);
    } catch (const BadRequirement& bad) {
      unread.push_back(bad);
      entries.erase(bad.key);
      entries.emplace("load", "10/s");
    }
}

}  // namespace review
