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

void parse_load(Phrase& phrase, Requirements& into) {
  phrase.take(kAbout);
  into.load = phrase.number();
  into.load *= phrase.per_second();
  into.peak = into.load;
  while (!phrase.at_end()) {
    phrase.skip_words("with|and|on average|average");
    if (phrase.at_end()) break;
    if (phrase.take("peaks of|peaks to|peak of|peaks at|peaking at|peaks|peak|up to|bursts "
                    "of|bursts to|spikes of|spikes to")) {
      into.peak = phrase.number();
      into.peak *= phrase.take("x|times") ? into.load : phrase.per_second();
      continue;
    }
    const double number = phrase.number(), share = number / 100;
    if (!phrase.take("%|percent")) {
      into.peak = number * (phrase.take("x|times") ? into.load : phrase.per_second());
      if (!phrase.take("peak|peaks|at peak|at the peak|max")) phrase.expected("\"at peak\"");
      continue;
    }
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
  else if (!phrase.take(kAtMost))
    latency.share = phrase.take("p") ? phrase.number() / 100 : phrase.percentage();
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
       "serializable|serialisable|serializability|acid|transactional"},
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
      {"restart|restarts|reboot|reboots",
       "node|nodes|server|servers|machine|machines|host|hosts|instance|instances",
       "zone|availability zone|az|data center|datacenter", "region|regional",
       "partition|partitions|network partition|network partitions"},
      "a restart, one or two nodes, one zone or region, or any partition");
  if (survival.disaster == Disaster::node && phrase.take("restart|restarts|reboot|reboots"))
    survival.disaster = Disaster::restart;
  if (survival.is_of_two_nodes && survival.disaster != Disaster::node)
    phrase.refuse("only nodes can be lost two at a time");
  phrase.skip_words(std::string(kFailure) + "|at once");
  const auto take_load = [&] {
    if (phrase.take("at the usual load|off peak|off-peak")) survival.includes_peak = false;
    else phrase.take("at the peak|at peak");
  };
  take_load();
  if (phrase.take("within")) survival.within = phrase.duration();
  else if (phrase.take("without errors|with no errors|without downtime")) survival.within = {};
  survival.may_lose_writes = phrase.take("may lose writes|may lose data");
  if (!survival.may_lose_writes)
    phrase.take(
        "without data loss|with no data loss|no data loss|with zero data loss|zero data "
        "loss|without losing data");
  take_load();
}

void parse_rules(Phrase& phrase, Requirements& into) { into.rules = guide::parse_rules(phrase); }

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

// A larger or a nearby place stands for the region that usually serves it.
core::Region parse_region(Phrase& phrase) {
  using enum core::Region;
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
  while (!phrase.at_end()) {
    phrase.skip_words("in|and|the");
    if (const core::Region region = parse_region(phrase);
        std::ranges::count(into.users, region) == 0)
      into.users.push_back(region);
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
