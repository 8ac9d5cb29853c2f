#include "labs/analysis/review/requirements.h"

#include <algorithm>
#include <cmath>

#include "labs/analysis/review/stated_load.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace review {
namespace {

using guide::Phrase;

std::optional<double> take_percentile(Phrase& phrase) {
  if (phrase.take("median|half")) return 0.5;
  if (phrase.take("p999")) return 0.999;
  if (phrase.take("tail")) return 0.99;
  if (phrase.take("average|mean|avg"))
    phrase.refuse("an average hides the slow requests, so name the median or a percentile");
  if (phrase.take("p")) return phrase.number() / 100;
  if (phrase.has_number_next() && !phrase.has_duration_next()) return phrase.percentage();
  return std::nullopt;
}

// `requests complete within` or `99 % served in`. Without a subject before it, `finish` is an endpoint.
bool take_verb_of_latency(Phrase& phrase, bool has_subject) {
  return phrase.take("served|answered|completed|finished|handled|processed|returned|faster than") ||
         (has_subject &&
          phrase.take("completes|complete|finishes|finish|returns|return|responds|respond|takes|"
                      "take|loads|load|succeed|get an answer|get a response"));
}

// Its percentile, its requests and its limit may come in any order. Without a percentile, a target for
// other requests has that of the target before it.
Requirements::Latency parse_latency_target(Phrase& phrase, double earlier_share, bool& has_share) {
  using Of = Requirements::Latency::Of;
  Requirements::Latency latency;
  std::optional<double> share;
  std::optional<core::Duration> limit;
  bool has_noun = false, is_for_all = false;
  while (!limit || !phrase.begins_clause()) {
    phrase.skip_words("must|should|are|is|be");
    is_for_all |= phrase.take("all|always|every request|each request|every|each");
    phrase.skip_fillers();
    if (!phrase.has_next("sub-second") && phrase.take_limit()) continue;
    has_noun |= phrase.has_next("requests|calls|responses|users");
    if (phrase.take("api |latency|response time|responses|of the time|end to end|end-to-end|or "
                    "less|in|of|for|at|the|requests|calls|users|=|@"))
      continue;
    if (phrase.take("and|/")) break;
    if (take_verb_of_latency(phrase,
                             has_noun || latency.of != Of::requests || !latency.endpoint.empty()))
      continue;
    const bool has_subject = latency.of != Of::requests || !latency.endpoint.empty();
    if (!limit && phrase.has_duration_next()) limit = phrase.duration();
    else if (const auto taken = share ? std::nullopt : take_percentile(phrase)) share = taken;
    else if (has_subject || phrase.at_end()) break;
    else if (phrase.take(kReadWords)) latency.of = Of::reads;
    else if (phrase.take(kWriteWords)) latency.of = Of::writes;
    else if (latency.endpoint = phrase.name(); latency.endpoint.empty()) break;
  }
  if (is_for_all && !share)
    phrase.refuse("no run can vouch for every request, so name a percentile up to p99.9");
  if (latency.of != Of::requests || !latency.endpoint.empty()) latency.share = earlier_share;
  if (!share && latency.share < 0.9)
    phrase.refuse("it is unclear whether that percentile is for all limits, so give each its own");
  if (share) latency.share = *share;
  has_share = share.has_value();
  latency.limit = limit ? *limit : phrase.duration();
  if (latency.share < 0.5 || latency.share > 0.9991)
    phrase.refuse("the share must be from 50 % to 99.9 %");
  if (latency.limit <= core::Duration{}) phrase.refuse("every request takes some time");
  return latency;
}

void parse_latency(Phrase& phrase, Requirements& into) {
  using Of = Requirements::Latency::Of;
  std::set<std::tuple<Of, std::string, double>> subjects;
  bool has_bare_target = false, has_share = false;
  for (Requirements::Latency target; !phrase.at_end();) {
    phrase.take("and");
    target = parse_latency_target(phrase, target.share, has_share);
    // As in `reads 100 ms, writes 300 ms (p99.9)`.
    if (has_bare_target && target.share > into.latency->share)
      phrase.refuse(
          "it is unclear whether that percentile is for all limits, so give each its own");
    if (!into.latency) has_bare_target = !has_share;
    if (target.of != Of::requests && into.write_share == (target.of == Of::reads ? 1.0 : 0.0))
      phrase.refuse("the load has no such requests");
    if (!subjects.emplace(target.of, target.endpoint, target.share).second)
      phrase.refuse("two limits are for the same percentile, so give each its own, up to p99.9");
    if (into.latency) into.further_latencies.push_back(target);
    else into.latency = target;
  }
}

void refuse_short_window(Phrase& phrase, double seconds) {
  constexpr double kFourWeeks = 28 * 86'400;
  if (seconds < kFourWeeks)
    phrase.refuse("it is a mean over many months, so limit a single outage under `survive`");
}

// `an hour of downtime a month`
double parse_downtime(Phrase& phrase) {
  const double down = phrase.seconds();
  phrase.skip_words("of|downtime|down|outage|/|per|an|a|each|every");
  const double period = phrase.period();
  refuse_short_window(phrase, period);
  phrase.skip_words("of|downtime");
  return down / period;
}

void parse_availability(Phrase& phrase, Requirements& into) {
  do skip_hedges(phrase);
  while (phrase.take_lower_bound() || phrase.take(">|above|uptime|downtime|sla|slo|of"));
  if (phrase.has_next("24/7|24x7")) phrase.refuse("no system of parts that fail reaches 100 %");
  if (phrase.has_duration_next()) {
    into.availability = 1 - parse_downtime(phrase);
  } else if (phrase.take("three and a half nines|3.5 nines")) {
    into.availability = 99.95 / 100;
  } else if (const double number = phrase.number(); phrase.take("nines|9s|9's")) {
    constexpr std::array kPercents{99.0, 99.9, 99.99, 99.999};
    if (number < 2 || number > 5 || number != std::floor(number))
      phrase.refuse("it can have from two to five nines");
    into.availability = kPercents[static_cast<std::size_t>(number) - 2] / 100;
  } else {
    into.availability = number / 100;
  }
  phrase.skip_words(
      "%|percent|+|or better|or more|minimum|uptime|availability|available|of the time|of "
      "requests|sla|slo|is fine|is enough|monthly|yearly|annually");
  if (phrase.take("over")) refuse_short_window(phrase, phrase.seconds());
  else if (phrase.take("per|a")) refuse_short_window(phrase, phrase.period());
  if (into.availability >= 1.0) phrase.refuse("no system of parts that fail reaches 100 %");
  if (into.availability < 0.5) phrase.refuse("it is the share of requests that succeed, from 50 %");
}

void parse_consistency(Phrase& phrase, Requirements& into) {
  do phrase.skip_fillers();
  while (
      phrase.take("strictly|strict|fully|full|at least|users|a user|clients|everyone|everybody"));
  if (phrase.has_next("snapshot|read committed|repeatable read|sequential|bounded staleness"))
    phrase.refuse("that model is not checked, so name a stricter one or write a business rule");
  into.consistency = phrase.choice<Consistency>(
      {"eventual|eventually", "monotonic reads|monotonic",
       "read your own writes|read your writes|read-your-writes|read-your-own-writes|read after "
       "write|read-after-write|read own writes|read my writes|read my own writes|ryw|see their own "
       "writes|sees their own writes|see their own changes|see their own updates|see their own "
       "edits|read their own writes",
       "causal|causally",
       "linearizable|linearisable|linearizability|strong|strongly|no stale reads|see the "
       "latest|sees the latest|read the latest",
       "serializable|serialisable|serializability|acid|transactional"},
      "a consistency model");
  phrase.skip_words(
      "consistency|consistent|transactions|isolation|reads and writes|reads|data|value|write|is "
      "fine|is okay|is ok|is enough");
  if (!phrase.at_end())
    phrase.refuse("one model is checked for all data, so name only the strictest that you need");
}

bool take_term_of_survival(Phrase& phrase, Requirements::Survival& survival,
                           std::set<core::Duration>& times, bool& names_peak) {
  phrase.skip_words("with|and|recover|recovery|back|failover");
  if (phrase.take("within|in|rto")) {
    phrase.take("of|=");
    skip_hedges(phrase);
    times.insert(phrase.duration());
  } else if (phrase.take("without errors|no errors|without downtime|no downtime|zero downtime")) {
    times.insert(core::Duration{});
  } else if (phrase.take("may lose writes|may lose data")) {
    survival.may_lose_writes = true;
  } else if (phrase.take("at the usual load|off peak|off-peak")) {
    survival.includes_peak = false;
  } else if (phrase.take("rpo")) {
    phrase.take("of|=");
    skip_hedges(phrase);
    if ((phrase.has_duration_next() ? phrase.seconds() : phrase.number()) > 0)
      phrase.refuse(
          "lost writes are counted and not timed, so give \"RPO 0\" or \"may lose writes\"");
  } else if (phrase.take("without|no|zero")) {
    phrase.skip_words("losing|lost|loss of|any|acknowledged|committed");
    if (!phrase.take("data|writes|write|messages|message|events|orders"))
      phrase.expected("errors or data loss");
    phrase.take("loss|lost");
  } else if (phrase.take(
                 "at the peak|at peak load|at peak|during the peak|during peak load|during peak")) {
    names_peak = true;
  } else {
    return false;
  }
  return true;
}

Requirements::Survival parse_disaster(Phrase& phrase) {
  constexpr std::string_view kFailure =
      "loss|losing|lose|lost|failure|failures|failing|fails|failed|outage|outages|crash|crashes|"
      "crashing|crashed|dying|dies|dead|going|goes|down|offline|at a time";
  // These say that more than one node is lost, and not how many.
  bool is_together = false, is_whole = false;
  const auto skip = [&](const std::string& words) {
    for (phrase.skip_words(words);; phrase.skip_words(words)) {
      if (phrase.take("simultaneous|simultaneously|concurrent|at once|at the same time"))
        is_together = true;
      else if (phrase.take("whole|entire|full|complete")) is_whole = true;
      else break;
    }
  };
  Requirements::Survival survival;
  if (phrase.take("n+1 redundancy|n+1|n + 1")) return {.disaster = Disaster::node};
  if (phrase.take("n+2 redundancy|n+2|n + 2"))
    return {.disaster = Disaster::node, .is_of_two_nodes = true};
  skip(std::string(kFailure) +
       "|the|of|any|every|a|an|one|1|single|-|must|survive|tolerate|up to|aws|cloud");
  const bool is_multi =
      phrase.take("multi");  // By itself, `multi-AZ` says how a system is deployed.
  phrase.take("-");
  survival.is_of_two_nodes = phrase.take("two|2");
  skip(std::string(kFailure));
  if (is_whole && phrase.has_next("restart|restarts|reboot|reboots"))
    phrase.refuse("one node restarts at a time, so write \"a restart\"");
  survival.disaster = phrase.choice<Disaster>(
      {"restart|restarts|reboot|reboots",
       "node|nodes|server|servers|machine|machines|host|hosts|instance|instances|no single point "
       "of failure|no spof|vm|vms|pod|pods|replica|replicas|broker|brokers|leader|primary "
       "database|primary db|primary|database primary|db primary|database failover|db "
       "failover|failover",
       "zone|availability zone|az|data center|data centre|datacenter|dc|zonal", "region|regional",
       "partition|partitions|network partition|network partitions"},
      "a restart, one or two nodes, one zone or region, or any partition");
  if (survival.disaster == Disaster::node && phrase.take("restart|restarts|reboot|reboots"))
    survival.disaster = Disaster::restart;
  if (is_multi && phrase.has_next(kFailure))
    phrase.refuse("one zone or region is lost at a time, or at most two nodes");
  if (survival.is_of_two_nodes && survival.disaster != Disaster::node)
    phrase.refuse("only nodes can be lost two at a time");
  skip(std::string(kFailure));
  if (is_together && !survival.is_of_two_nodes)
    phrase.refuse("say how many fail together, as in \"two nodes\"");
  return survival;
}

void parse_survival(Phrase& phrase, Requirements& into) {
  Requirements::Survival& survival = into.survival.emplace(parse_disaster(phrase));
  while (phrase.take("or")) {
    const Requirements::Survival other = parse_disaster(phrase);
    const auto [smaller, larger] = std::minmax({survival.disaster, other.disaster});
    if (survival.is_of_two_nodes || other.is_of_two_nodes ||
        (larger == Disaster::partition && smaller > Disaster::node))
      phrase.refuse("neither of those includes the other, so review them one at a time");
    survival.disaster = larger;
  }
  std::set<core::Duration> times;
  bool names_peak = false;
  while (take_term_of_survival(phrase, survival, times, names_peak)) {}
  if (names_peak && !survival.includes_peak)
    phrase.refuse("it names both the usual load and the peak, so review them one at a time");
  if (!times.empty()) survival.within = *times.begin();
  if (times.erase(core::Duration{}) > 0 && !times.empty()) survival.longest_wait = *times.begin();
}

void parse_rules(Phrase& phrase, Requirements& into) { into.rules = guide::parse_rules(phrase); }

void parse_budget(Phrase& phrase, Requirements& into) {
  const auto take_dollars = [&] {
    if (phrase.has_next("\u20ac|\u00a3|eur|euro|euros|gbp|pounds"))
      phrase.refuse("prices are in dollars, so convert it");
    return phrase.take("$|us$|usd|dollars|bucks");
  };
  skip_hedges(phrase);
  const bool has_sign = take_dollars();
  into.budget = phrase.range().low;
  if (!take_dollars() && !has_sign && !phrase.has_next("/|per|a|monthly"))
    phrase.expected("an amount in dollars");
  skip_hedges(phrase);
  // Cloud bills are monthly.
  if (phrase.take("/|per|an|a") || !phrase.at_end())
    *into.budget *= Phrase::kSecondsInMonth / phrase.period();
  skip_hedges(phrase);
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
       {std::pair{
            "us west coast|us west|us-west|west coast|california|san francisco|seattle|los angeles",
            oregon},
        {"us east coast|us east|us-east|east coast|us|usa|united states|n. virginia|new "
         "york|nyc|boston|ohio|chicago|miami|canada|toronto",
         virginia},
        {"eu west|eu|western europe|uk|london|dublin", ireland},
        {"germany|berlin|france|paris|amsterdam|netherlands|spain|italy|poland|sweden|stockholm",
         frankfurt},
        {"brazil|sao paulo|s\u00e3o paulo|latin america", sao_paulo},
        {"india|bangalore|delhi", mumbai},
        {"apac|southeast asia|indonesia|jakarta|hong kong", singapore},
        {"japan|korea|south korea|seoul", tokyo},
        {"australia|melbourne|new zealand", sydney}})
    if (Phrase rest = phrase; rest.take(places) && !rest.take("-") && phrase.take(places))
      return region;
  phrase.expected("one of " + strings::join(std::span(regions).subspan(1), ", "));
}

void parse_users(Phrase& phrase, Requirements& into) {
  if (phrase.take("worldwide|globally|global|everywhere"))
    into.users = {core::Region::virginia, core::Region::ireland, core::Region::singapore};
  while (!phrase.at_end()) {
    phrase.skip_words("in|and|the|all|only|just|&|+|/");
    if (phrase.has_next("mostly|mainly|some") || phrase.has_number_next())
      phrase.refuse(
          "each place gets the same share, so name only the places, or draw a group of users for "
          "each");
    if (const core::Region region = parse_region(phrase);
        std::ranges::count(into.users, region) == 0)
      into.users.push_back(region);
    phrase.take("only");
  }
}

// `500 GB`, `10M rows of 1 KB`, or `100 GB a day, kept for 30 days`.
double parse_size(Phrase& phrase) {
  skip_hedges(phrase);
  double bytes = phrase.range().high;
  const bool is_counted =
      phrase.take("keys|rows|records|items|objects|documents|links|files|users|entries");
  if (is_counted) {
    phrase.take("of|at|x|\u00d7");
    skip_hedges(phrase);
    bytes *= phrase.range().high;
  }
  bytes *= phrase.unit({{"bytes", 1},
                        {"kb", 1e3},
                        {"mb|megabytes", 1e6},
                        {"gb|g|gigs|gigabyte|gigabytes", 1e9},
                        {"tb|t|terabyte|terabytes", 1e12},
                        {"pb|petabyte|petabytes", 1e15},
                        {"kib", 0x1p10},
                        {"mib", 0x1p20},
                        {"gib", 0x1p30},
                        {"tib", 0x1p40}},
                       "a size in GB or TB");
  if (phrase.take("/|per|a")) {
    bytes /= phrase.period();
    phrase.skip_words("kept|retained|with|for|retention|of");
    if (!phrase.has_duration_next()) phrase.expected("for how long it is kept");
    bytes *= phrase.seconds();
  }
  if (phrase.take("each") && !is_counted)
    phrase.refuse("the stores share this size, so give their total");
  phrase.take("retention|of data|now|today");
  skip_hedges(phrase);
  return bytes;
}

void parse_data(Phrase& phrase, Requirements& into) {
  do into.data_bytes += parse_size(phrase);
  while (phrase.take("plus|+"));
  if (phrase.has_next("growing|grows|and growing"))
    phrase.refuse("growth is computed from the writes, so give only one size");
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
    if (Phrase rest = phrase;
        i > 0 && rest.take("none|nothing|n/a|-|no limit|don't care|dont care|doesn't matter") &&
        rest.at_end())
      continue;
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
