#include "labs/analysis/review/requirements.h"

#include <algorithm>
#include <cmath>

#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace review {
namespace {

using guide::Phrase;

constexpr std::string_view kAbout = "about|around|roughly|~";
constexpr std::string_view kAtMost =
    "under|below|within|in|less than|no more than|at most|up to|max|<=|<|\u2264";

constexpr std::string_view kReadWords = "reads|read|gets",
                           kWriteWords = "writes|write|puts|updates";

// What follows the number of a peak. With no unit, it has that of the usual load.
double peak_unit(Phrase& phrase, double load, double usual_unit) {
  if (phrase.take("x|times|\u00d7")) return load;
  return phrase.at_end() ? usual_unit : phrase.per_second();
}

// `90 % reads` or `9:1 reads to writes`, after the first number. Nullopt if it is neither.
std::optional<double> parse_write_share(Phrase& phrase, double number) {
  double share = number / 100;
  if (phrase.has_number_next()) share = number / (number + phrase.number());
  else if (!phrase.take("%|percent")) return std::nullopt;
  if (!(share <= 1)) phrase.refuse("a share cannot be above 100 %");
  const bool is_of_writes = phrase.take(kWriteWords);
  if (!is_of_writes && !phrase.take(kReadWords)) phrase.expected("reads or writes");
  phrase.skip_words("/|-|to|ratio|" + std::string(is_of_writes ? kReadWords : kWriteWords));
  return is_of_writes ? share : 1 - share;
}

// One rate, or `1,000 reads/s and 100 writes/s`. Returns its unit.
double parse_usual_load(Phrase& phrase, Requirements& into) {
  const double count = phrase.number();
  if (phrase.take(kWriteWords)) into.write_share = 1;
  else if (phrase.take(kReadWords)) into.write_share = 0;
  const double unit = phrase.per_second();
  into.load = count * unit;
  phrase.take("and|plus|+");
  const std::string_view others = into.write_share == 1.0 ? kReadWords : kWriteWords;
  if (Phrase ahead = phrase;
      !into.write_share || !ahead.has_number_next() || ahead.number() == 0 || !ahead.take(others))
    return unit;
  double more = phrase.number();
  phrase.take(others);
  more *= phrase.per_second();
  into.write_share = (into.write_share == 1.0 ? into.load : more) / (into.load + more);
  into.load += more;
  return unit;
}

void parse_load(Phrase& phrase, Requirements& into) {
  phrase.skip_words(std::string(kAbout) + "|average|avg|usually");
  const double unit = parse_usual_load(phrase, into);
  into.peak = into.load;
  for (;;) {
    phrase.skip_words("with|and|a|on average|average|avg|sustained|steady|normally");
    if (phrase.at_end()) break;
    const bool is_peak = phrase.take("peaking|peaks|peak|up to|bursts|burst|spikes|spike");
    if (is_peak) phrase.skip_words("of|up|to|at");
    const double number = phrase.number();
    if (const auto share = is_peak ? std::nullopt : parse_write_share(phrase, number)) {
      if (std::abs(*share - into.write_share.value_or(*share)) > 1e-6)
        phrase.refuse("it gives two different shares of writes");
      into.write_share = share;
      continue;
    }
    const double peak = number * peak_unit(phrase, into.load, unit);
    if (peak < into.load) phrase.refuse("the peak cannot be below the usual load");
    into.peak = std::max(into.peak, peak);
    if (!is_peak && !phrase.take("peak|peaks|at peak|at the peak|max|spikes|bursts"))
      phrase.expected("\"at peak\"");
  }
  if (into.load * 86400 < 99.5 || into.peak > 1e7)
    phrase.refuse("it must be from 100 a day to 10,000,000/s");
}

std::optional<double> take_percentile(Phrase& phrase) {
  if (phrase.take("median")) return 0.5;
  if (phrase.take("p999")) return 0.999;
  if (phrase.take("average|mean|avg"))
    phrase.refuse("an average hides the slow requests, so name the median or a percentile");
  if (phrase.take("p")) return phrase.number() / 100;
  if (phrase.has_number_next() && !phrase.has_duration_next()) return phrase.percentage();
  return std::nullopt;
}

// Its percentile, its requests and its limit may come in any order. Without a percentile, a target for
// other requests has that of the target before it.
Requirements::Latency parse_latency_target(Phrase& phrase, double earlier_share) {
  using Of = Requirements::Latency::Of;
  Requirements::Latency latency;
  std::optional<double> share;
  std::optional<core::Duration> limit;
  while (!limit || !phrase.begins_clause()) {
    if (phrase.take(kAtMost) || phrase.take("latency|response time|of|for|at|all|the|requests|="))
      continue;
    if (phrase.take("and")) break;
    const bool has_subject = latency.of != Of::requests || !latency.endpoint.empty();
    if (!limit && phrase.has_duration_next()) limit = phrase.duration();
    else if (const auto taken = share ? std::nullopt : take_percentile(phrase)) share = taken;
    else if (has_subject || phrase.at_end()) break;
    else if (phrase.take(kReadWords)) latency.of = Of::reads;
    else if (phrase.take(kWriteWords)) latency.of = Of::writes;
    else if (latency.endpoint = phrase.name(); latency.endpoint.empty()) break;
  }
  if (latency.of != Of::requests || !latency.endpoint.empty()) latency.share = earlier_share;
  if (share) latency.share = *share;
  latency.limit = limit ? *limit : phrase.duration();
  if (latency.share < 0.5 || latency.share > 0.9991)
    phrase.refuse("the share must be from 50 % to 99.9 %");
  if (latency.limit <= core::Duration{}) phrase.refuse("every request takes some time");
  return latency;
}

void parse_latency(Phrase& phrase, Requirements& into) {
  using Of = Requirements::Latency::Of;
  std::set<std::tuple<Of, std::string, double>> subjects;
  for (Requirements::Latency target; !phrase.at_end();) {
    phrase.take("and");
    target = parse_latency_target(phrase, target.share);
    if (target.of != Of::requests && into.write_share == (target.of == Of::reads ? 1.0 : 0.0))
      phrase.refuse("the load has no such requests");
    if (!subjects.emplace(target.of, target.endpoint, target.share).second)
      phrase.refuse("two limits are for the same percentile, so give each its own, up to p99.9");
    if (into.latency) into.further_latencies.push_back(target);
    else into.latency = target;
  }
}

void parse_availability(Phrase& phrase, Requirements& into) {
  phrase.take("at least|>=|>");
  for (const auto& [words, percent] : {std::pair{"two nines|2 nines|two 9s", 99.0},
                                       {"three nines|3 nines|three 9s", 99.9},
                                       {"four nines|4 nines|four 9s", 99.99},
                                       {"five nines|5 nines|five 9s", 99.999}})
    if (phrase.take(words)) into.availability = percent / 100;
  if (!into.availability) into.availability = phrase.number() / 100;
  phrase.skip_words("%|percent|uptime|availability|available|sla|slo");
  if (into.availability >= 1.0) phrase.refuse("no system of parts that fail reaches 100 %");
  if (into.availability < 0.5) phrase.refuse("it is the share of requests that succeed, from 50 %");
}

void parse_consistency(Phrase& phrase, Requirements& into) {
  phrase.take("strictly|strict");
  into.consistency = phrase.choice<Consistency>(
      {"eventual|eventually", "monotonic reads|monotonic",
       "read your own writes|read your writes|read-your-writes|read-your-own-writes|read after "
       "write|read-after-write",
       "causal|causally",
       "linearizable|linearisable|linearizability|strong|strongly|no stale reads",
       "serializable|serialisable|serializability|acid|transactional"},
      "a consistency model");
  phrase.take("consistency|consistent|transactions");
}

bool take_term_of_survival(Phrase& phrase, Requirements::Survival& survival,
                           std::set<core::Duration>& times) {
  phrase.skip_words("with|and|recover|recovery");
  if (phrase.take("within|in|rto")) {
    phrase.skip_words(std::string(kAtMost) + "|of|=");
    times.insert(phrase.duration());
  } else if (phrase.take("without errors|no errors|without downtime|no downtime|zero downtime")) {
    times.insert(core::Duration{});
  } else if (phrase.take("may lose writes|may lose data")) {
    survival.may_lose_writes = true;
  } else if (phrase.take("at the usual load|off peak|off-peak")) {
    survival.includes_peak = false;
  } else {
    // These are the defaults.
    return phrase.take(
        "at the peak|at peak|without data loss|no data loss|zero data loss|without losing data|rpo "
        "0|rpo = 0|rpo=0");
  }
  return true;
}

void parse_survival(Phrase& phrase, Requirements& into) {
  constexpr std::string_view kFailure =
      "loss|losing|failure|failures|failing|outage|crash|crashes|going|down";
  Requirements::Survival& survival = into.survival.emplace(Requirements::Survival{});
  phrase.skip_words(std::string(kFailure) +
                    "|the|of|any|every|a|an|one|1|single|whole|entire|full|multi|-|survive");
  survival.is_of_two_nodes = phrase.take("two|2");
  survival.disaster = phrase.choice<Disaster>(
      {"restart|restarts|reboot|reboots",
       "node|nodes|server|servers|machine|machines|host|hosts|instance|instances|no single point "
       "of failure|no spof",
       "zone|availability zone|az|data center|data centre|datacenter", "region|regional",
       "partition|partitions|network partition|network partitions"},
      "a restart, one or two nodes, one zone or region, or any partition");
  if (survival.disaster == Disaster::node && phrase.take("restart|restarts|reboot|reboots"))
    survival.disaster = Disaster::restart;
  if (survival.is_of_two_nodes && survival.disaster != Disaster::node)
    phrase.refuse("only nodes can be lost two at a time");
  phrase.skip_words(std::string(kFailure) + "|at once");
  std::set<core::Duration> times;
  while (take_term_of_survival(phrase, survival, times)) {}
  if (!times.empty()) survival.within = *times.begin();
  if (times.erase(core::Duration{}) > 0 && !times.empty()) survival.longest_wait = *times.begin();
}

void parse_rules(Phrase& phrase, Requirements& into) { into.rules = guide::parse_rules(phrase); }

void parse_budget(Phrase& phrase, Requirements& into) {
  phrase.take(kAbout);
  phrase.take(kAtMost);
  const bool has_sign = phrase.take("$|usd");
  into.budget = phrase.number();
  if (!has_sign && !phrase.take("$|dollars|usd") && !Phrase(phrase).take("/|per|a"))
    phrase.expected("an amount in dollars");
  // Cloud bills are monthly.
  if (phrase.take("/|per|an|a") || !phrase.at_end())
    *into.budget *= phrase.unit({{"month|mo|monthly", 1},
                                 {"year|yr|yearly|annually", 1 / 12.0},
                                 {"day", 730 / 24.0},
                                 {"hour", 730}},
                                "the period that it is for");
  if (into.budget <= 0.0) phrase.refuse("no system is free");
}

// A larger or a nearby place stands for the region that usually serves it.
core::Region parse_region(Phrase& phrase) {
  using enum core::Region;
  if (phrase.take("asia pacific|asia")) return singapore;
  const auto regions = names(none);
  for (std::size_t i = 1; i < regions.size(); ++i)
    if (const auto region = static_cast<core::Region>(i);
        phrase.take(regions[i]) || phrase.take(strings::to_lower(core::continent_of(region))) ||
        phrase.take(strings::to_lower(core::title_of(region))))
      return region;
  for (const auto& [places, region] :
       {std::pair{"us west|us-west|california", oregon},
        {"us east|us-east|us|usa|united states|new york|canada", virginia},
        {"eu|uk|london|dublin", ireland},
        {"germany|berlin|france|paris|amsterdam", frankfurt},
        {"brazil", sao_paulo},
        {"india", mumbai},
        {"apac|southeast asia", singapore},
        {"japan", tokyo},
        {"australia", sydney}})
    if (Phrase rest = phrase; rest.take(places) && !rest.take("-") && phrase.take(places))
      return region;
  phrase.expected("one of " + strings::join(std::span(regions).subspan(1), ", "));
}

void parse_users(Phrase& phrase, Requirements& into) {
  if (phrase.take("worldwide|globally|global|everywhere"))
    into.users = {core::Region::virginia, core::Region::ireland, core::Region::singapore};
  while (!phrase.at_end()) {
    phrase.skip_words("in|and|the|&|+|/");
    if (const core::Region region = parse_region(phrase);
        std::ranges::count(into.users, region) == 0)
      into.users.push_back(region);
  }
}

void parse_data(Phrase& phrase, Requirements& into) {
  phrase.take(kAbout);
  into.data_bytes = phrase.number();
  into.data_bytes *= phrase.unit({{"mb", 1e6},
                                  {"gb|g|gigabytes", 1e9},
                                  {"tb|t|terabytes", 1e12},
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
      guide::rules_field(),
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
