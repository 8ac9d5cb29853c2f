#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

using namespace std::chrono_literals;

TEST(Requirements, AreReadAsPeopleWriteThem) {
  const Requirements read = parse_requirements(
      {{"load", "86.4 million a day, peaks of 12,500 requests per second, 80% reads"},
       {"latency", "p99.9 of writes < 0.25s"},
       {"availability", "99.95%"},
       {"consistency", "Strong"},
       {"survive", "a region, within 2 min, may lose writes"},
       {"budget", "$120k a year"},
       {"users", "Tokyo, Europe, eu-west-1"},
       {"data", "1.5 TB"}});
  EXPECT_DOUBLE_EQ(read.load, 1000);
  EXPECT_DOUBLE_EQ(read.peak, 12'500);
  EXPECT_NEAR(*read.write_share, 0.2, 1e-9);
  EXPECT_DOUBLE_EQ(read.latency->share, 0.999);
  EXPECT_EQ(read.latency->limit, 250ms);
  EXPECT_EQ(read.latency->of, Requirements::Latency::Of::writes);
  EXPECT_DOUBLE_EQ(*read.availability, 0.9995);
  EXPECT_EQ(read.consistency, Consistency::linearizable);
  EXPECT_EQ(read.survival->disaster, Disaster::region);
  EXPECT_EQ(read.survival->within, 2min);
  EXPECT_TRUE(read.survival->may_lose_writes);
  EXPECT_DOUBLE_EQ(*read.budget, 10'000);
  EXPECT_EQ(read.users, (std::vector{core::Region::tokyo, core::Region::ireland}));
  EXPECT_DOUBLE_EQ(read.data_bytes, 1.5e12);
}

TEST(Requirements, MayBeInEverydayWords) {
  const auto read = [](const std::string& key, const std::string& text) {
    return parse_requirements({{key, text}, {"load", "1/s"}});
  };
  EXPECT_DOUBLE_EQ(read("load", "10,000 a day").load, 10'000 / 86'400.0);
  EXPECT_DOUBLE_EQ(read("load", "about 300 TPS on average, peaks of 3x").peak, 900);
  EXPECT_DOUBLE_EQ(read("load", "100 rps, 200 rps peak, 98% reads").peak, 200);
  EXPECT_DOUBLE_EQ(read("latency", "under 1 second").latency->share, 0.99);
  EXPECT_EQ(read("consistency", "ACID transactions").consistency, Consistency::serializable);
  EXPECT_EQ(read("survive", "a server reboot with zero data loss").survival->disaster,
            Disaster::restart);
  EXPECT_EQ(read("users", "the US, US West and London").users,
            read("users", "Virginia, Oregon, Ireland").users);
  EXPECT_EQ(read("rules", "balance never goes negative").rules.size(), 1u);
  EXPECT_EQ(read("budget", "$5000").budget, 5000);
  EXPECT_EQ(read("budget", "under $60k/yr.").budget, 5000);
  EXPECT_EQ(read("availability", "four nines").availability,
            read("availability", "99.99% uptime").availability);
  EXPECT_EQ(read("consistency", "eventually consistent").consistency, Consistency::eventual);
  EXPECT_EQ(read("latency", "p95 latency of Checkout less than 1 sec").latency->endpoint,
            "checkout");
  for (const char* text :
       {"any single node failure", "a server crash, no data loss", "two nodes"}) {
    EXPECT_EQ(read("survive", text).survival->disaster, Disaster::node) << text;
    EXPECT_EQ(read("survive", text).survival->is_of_two_nodes, text[0] == 't');
  }
  const Requirements shop =
      read("rules", "at most 10 sold, stock:* >= -2 and mail is at most 2 min behind");
  ASSERT_EQ(shop.rules.size(), 3u);
  EXPECT_EQ(std::pair(shop.rules[1].prefix, shop.rules[1].amount),
            std::pair(std::string("stock:"), std::int64_t{-2}));
  EXPECT_EQ(shop.rules[2].subscriber, "mail");
  EXPECT_EQ(shop.rules[2].lag, 2min);
  EXPECT_EQ(read("rules", "sold is at most 10; k* is at least 0").rules.at(0).amount, 10);
  for (const world::Rule& rule : shop.rules)
    EXPECT_EQ(read("rules", rule.text()).rules.at(0).text(), rule.text());
}

Requirements read_one(const std::string& key, const std::string& text) {
  return parse_requirements({{key, text}, {"load", "1/s"}});
}

TEST(Requirements, TheMixMayBeTwoRatesAShareOrARatio) {
  for (const char* text : {"900 reads/s, 100 writes/s", "100 writes a second and 900 reads/s",
                           "1k rps, 90% read", "1,000/s, 9:1 read/write ratio"}) {
    EXPECT_DOUBLE_EQ(read_one("load", text).load, 1000) << text;
    EXPECT_NEAR(read_one("load", text).write_share.value(), 0.1, 1e-9) << text;
  }
  EXPECT_DOUBLE_EQ(read_one("load", "60 a minute, peak 300").peak, 5);
}

TEST(Requirements, TheirPartsMayComeInAnyOrder) {
  for (const char* text :
       {"p95 read latency < 200ms", "reads under 200 ms at p95", "200ms (p95) for reads"}) {
    const Requirements::Latency read = read_one("latency", text).latency.value();
    EXPECT_EQ(std::tuple(read.share, read.limit, read.of),
              std::tuple(0.95, 200ms, Requirements::Latency::Of::reads))
        << text;
  }
  for (const char* text : {"one zone, no data loss, within 30 s", "multi-AZ, RTO 30 s, RPO 0"}) {
    const Requirements::Survival read = read_one("survive", text).survival.value();
    EXPECT_EQ(std::tuple(read.disaster, read.within, read.may_lose_writes),
              std::tuple(Disaster::zone, 30s, false))
        << text;
  }
}

TEST(Requirements, OfTwoTermsTheStricterCounts) {
  EXPECT_DOUBLE_EQ(read_one("load", "20/s, spikes of 10x, peaks of 2x").peak, 200);
  EXPECT_EQ(read_one("survive", "one node, within 2 s, RTO 30 s").survival->within, 2s);
  EXPECT_THROW(read_one("load", "900 reads/s, 50 % writes"), BadRequirement);
  EXPECT_EQ(read_one("survive", "one node, no downtime, RTO 30 s").survival->within, 0s);
}

TEST(Requirements, ALatencyMayHaveSeveralTargets) {
  for (const char* text :
       {"p50 < 50ms, p90 < 1s", "50 ms, p90 under 1 s", "view < 50 ms and 1 s p90"}) {
    const Requirements read = read_one("latency", text);
    EXPECT_EQ(read.latency->limit, 50ms) << text;
    EXPECT_EQ(read.further_latencies.at(0).share, 0.9) << text;
  }
}

TEST(Requirements, ABareLimitIsNeverASecondMedian) {
  EXPECT_EQ(read_one("latency", "median under 50 ms, max 200 ms").further_latencies.at(0).share,
            0.99);
  EXPECT_THROW(read_one("latency", "p99 under 50 ms, max 200 ms"), BadRequirement);
}

// Every figure of it, to six digits.
std::string meaning_of(Requirements read) {
  std::ostringstream out;
  const auto print = [&](const auto&... figures) {
    ((out << testing::PrintToString(figures) << ' '), ...);
  };
  out << read.load << ' ' << read.peak << ' ' << read.write_share.value_or(-1) << ' '
      << read.data_bytes << ' ' << read.availability.value_or(0) << ' ' << read.budget.value_or(0);
  print(read.users, read.consistency);
  if (read.latency) read.further_latencies.push_back(*read.latency);
  for (const auto& [share, limit, of, endpoint] : read.further_latencies)
    print(share, limit.count(), of, endpoint);
  if (const auto& loss = read.survival)
    print(loss->disaster, loss->is_of_two_nodes, loss->within.count(), loss->may_lose_writes);
  for (const world::Rule& rule : read.rules) print(rule.text());
  return out.str();
}

TEST(Requirements, MeanTheSameInOtherWords) {
  const std::array<std::string, 3> cases[] = {
      {"load", "50 payments per second, 100 at peak", "50/s, peaks of 100/s"},
      {"load", "2-3k ride requests a second, 10x on Black Friday", "3000/s, peaks of 30000/s"},
      {"load", "avg 60/s, spikes to 300/s for 5 min", "60/s, peaks of 300/s"},
      {"load", "9k QPS reads, 1k QPS writes", "10000/s, 10 % writes"},
      {"load", "10 000 rps, 80/20 read/write", "10000/s, 20 % writes"},
      {"latency", "sub-second for 95% of users", "p95 < 1 s"},
      {"latency", "median must not exceed 10 ms, tail under half a second",
       "p50 < 10 ms, p99 < 500 ms"},
      {"latency", "99 % under 250 ms, half under 50 ms", "p99 < 250 ms, p50 < 50 ms"},
      {"latency", "99% of requests must complete within 300 milliseconds", "p99 < 300 ms"},
      {"latency", "95 % served in under 200ms", "p95 < 200 ms"},
      {"latency", "API p99 < 200ms", "p99 < 200 ms"},
      {"latency", "finish takes less than 2 s", "p99 of finish < 2 s"},
      {"availability", "three and a half nines", "99.95 %"},
      {"survive", "N+1", "one node"},
      {"rules", "total balance stays the same", "the sum of balance is constant"},
      {"availability", "99,999 %", "five nines"},
      {"availability", "less than 73 minutes of downtime a month", "99.8333 %"},
      {"consistency", "users must see their own writes", "read your own writes"},
      {"consistency", "don't care", ""},
      {"load", "50/s, double in the evening and triple on Black Friday",
       "50/s, 2x in the evening, 3x on Black Friday"},
      {"survive", "two simultaneous node failures without losing messages", "two nodes"},
      {"survive", "loss of a machine or a whole zone", "one zone"},
      {"survive", "a database failover within 30 seconds", "one node, within 30 s"},
      {"budget", "around 4-5k a month, tops", "$4000"},
      {"users", "Seoul and the UK only", "Tokyo, Ireland"},
      {"data", "10M keys, 1 KB each", "10 GB"},
      {"data", "100 GB/day, kept for 30 days, plus half a terabyte", "3.5 TB"},
      {"rules", "mailer lags by no more than 30 seconds", "mailer is at most 30 s behind"},
      {"rules", "k* never goes below zero; sold must not exceed 10", "k* >= 0; at most 10 sold"}};
  for (const auto& [key, text, plain] : cases)
    EXPECT_EQ(meaning_of(read_one(key, text)), meaning_of(read_one(key, plain))) << text;
}

TEST(Requirements, AreRefusedRatherThanReadAsLess) {
  const std::pair<std::string, std::string> cases[] = {
      {"load", "1.500 req/s"},
      {"survive", "one node, within 10 s at the usual load, within 30 s at the peak"},
      {"load", "2B requests a day"},
      {"load", "1M users a day"},
      {"load", "5 hundred a second"},
      {"load", "100/s, 80-95 % reads"},
      {"availability", "5 minutes of downtime a day"},
      {"availability", "99.5 % per day"},
      {"latency", "median < 50 ms, checkout < 200 ms"},
      {"latency", "all requests under 200 ms"},
      {"latency", "every request under 200 ms"},
      {"latency", "must always be under 1 s"},
      {"availability", "99.9 % over 7 days"},
      {"load", "100/s per region"},
      {"load", "100 orders/s, 500 views/s"},
      {"load", "10/s, peaks of 50/s for 8 days"},
      {"load", "10/s, peaks of 50/s on three days a week"},
      {"load", "10/s, peaks of 50/s during most of the day"},
      {"load", "10/s, peaks of 10x on weekdays except at lunch"},
      {"load", "10/s, peaks of 10x outside business hours"},
      {"load", "10/s, peaks of 10x on weekdays after lunch"},
      {"load", "10/s, peaks of 10x between breakfast and dinner"},
      {"load", "20/s, peaks of 200 checkouts/s"},
      {"load", "100/s, peaks of 600/s in Ireland"},
      {"load", "50/s, peaks of 300/s on a single product"},
      {"load", "50/s, 6x on Friday evenings from Asia for 2 hours"},
      {"load", "50/s, 6x when a video goes viral"},
      {"load", "20/s, peaks of 200 updates/s"},
      {"load", "10 page views/s, peaks of 50 page edits/s"},
      {"survive", "a multi-zone outage"},
      {"load", "10/s, 50 at peak per region"},
      {"consistency", "eventual is fine, but users must see their own posts"},
      {"latency", "reads 100 ms, writes 300 ms (p99.9)"},
      {"survive", "a zone or a partition"},
      {"survive", "a zone and a node"},
      {"survive", "simultaneous node failures"},
      {"survive", "zones failing at once"},
      {"survive", "a full restart"},
      {"load", "50/s, double in the evening and tenfold on Black Friday"},
      {"survive", "a region, RPO 1 min"},
      {"data", "100 GB a day"},
      {"data", "1 TB, growing 50 GB a month"},
      {"rules", "each pay adds 1 to charged:{user}"},
      {"rules", "sold < 10"}};
  for (const auto& [key, text] : cases) EXPECT_THROW(read_one(key, text), BadRequirement) << text;
}

TEST(Requirements, EveryExampleIsValid) {
  for (const RequirementField& field : requirement_fields())
    for (const std::string_view example : field.examples)
      EXPECT_NO_THROW(
          parse_requirements({{std::string(field.key), std::string(example)}, {"load", "1/s"}}))
          << example;
}

TEST(Requirements, AWrongOneGetsASentenceThatSaysWhatToWrite) {
  const std::pair<std::string, std::string> wrong[] = {{"load", ""},
                                                       {"load", "2000"},
                                                       {"load", "5 GB/s"},
                                                       {"load", "-3/s"},
                                                       {"load", "1,5/s"},
                                                       {"load", "500/s, peaks of 100/s"},
                                                       {"load", "1e400/s"},
                                                       {"load", "5/s, 140 % writes"},
                                                       {"latency", "p99"},
                                                       {"latency", "average under 1 s"},
                                                       {"latency", "1 s, p99"},
                                                       {"load", "5/s, 0:0 reads"},
                                                       {"rules", "at most 10 tickets sold"},
                                                       {"latency", "99 % under 250"},
                                                       {"latency", "100 % under 1 s"},
                                                       {"latency", "99 % of writes under 1 s"},
                                                       {"availability", "0.999"},
                                                       {"availability", "100 %"},
                                                       {"consistency", "good"},
                                                       {"survive", "two zones"},
                                                       {"survive", "a zone, quickly"},
                                                       {"budget", "6000"},
                                                       {"budget", "$6000 a"},
                                                       {"rules", "sold"},
                                                       {"rules", "at most 10"},
                                                       {"rules", "each pay adds 0 to x"},
                                                       {"rules", "?"},
                                                       {"data", "5000 PB"},
                                                       {"budget", "6000 euros a month"},
                                                       {"users", "Mars"},
                                                       {"data", "500"},
                                                       {"data", "700 GB each"},
                                                       {"latancy", "x"}};
  for (const auto& [key, text] : wrong) try {
      parse_requirements({{key, text}, {"load", "1/s, 0 % writes"}});
      ADD_FAILURE() << key << " = " << text;
    } catch (const BadRequirement& bad) {
      EXPECT_EQ(bad.key, key);
      EXPECT_NE(std::string(bad.what()).find("Write"), std::string::npos) << bad.what();
    }
}

TEST(Requirements, ALatencyIsForTheEndpointThatItNames) {
  const std::string system =
      edited(edited(kOrders, "view = 2", "updates = 2"), "on.view", "on.updates");
  for (const char* text : {"p99 of updates < 50 ms", "p50 < 1 s, p99 of sell < 2 s"})
    EXPECT_THROW(quick_review(design_of(system, {{"load", "5/s"}, {"latency", text}})),
                 BadRequirement)
        << text;
}

TEST(Requirements, AllWrongOnesAreNamedAtOnce) {
  try {
    design_of(kOneServer, {{"load", "much"}, {"budget", "little"}});
    ADD_FAILURE();
  } catch (const BadRequirement& bad) {
    EXPECT_TRUE(program::has(bad.what(), "much") && program::has(bad.what(), "little"))
        << bad.what();
  }
}

TEST(DesignText, AnEditKeepsTheRest) {
  const std::string text = "# Mine\n\nBefore.\n\n```system\n# a comment\n```\n\nAfter.\n";
  const Entries entries{{"load", "5/s"}, {"budget", "\"$1\""}};
  const std::string with = with_entries(text, kRequirementsBlock, entries);
  EXPECT_EQ(read_entries(with, kRequirementsBlock), entries);
  EXPECT_EQ(with_block(with, kSystemBlock, "new"), edited(with, "# a comment", "new"));
  EXPECT_TRUE(with.starts_with("# Mine\n\nBefore.\n") && with.ends_with("After.\n"));
}

TEST(Requirements, APeakOfWritesKeepsTheMix) {
  EXPECT_DOUBLE_EQ(read_one("load", "90 reads/s, 10 updates/s, peaks of 300 updates/s").peak, 3000);
  EXPECT_DOUBLE_EQ(read_one("load", "100/s, 80 % reads, 400 reads/s at peak").peak, 500);
  EXPECT_DOUBLE_EQ(read_one("load", "1 new order/s, peaks of 50 orders/s").peak, 50);
}

TEST(Requirements, SayHowLongThePeakLasts) {
  for (const auto& [peak, hours] : {std::pair{"50 at peak", 1.0},
                                    {"3x for 5 min", 1},
                                    {"peaks of 50/s for 8 hours", 8},
                                    {"3x for 2 hours a day, 10 % writes", 14},
                                    {"3x for 10 minutes every hour", 28},
                                    {"peaks of 50/s on weekends", 48},
                                    {"10x on Black Friday", 24},
                                    {"20x in summer", 168},
                                    {"10x in the first half of the month", 168},
                                    {"10x in the last quarter", 168},
                                    {"10x at the end of the month", 1},
                                    {"20x on summer weekends", 48},
                                    {"2x at midday", 14},
                                    {"10x on Black Friday for 3 hours", 3},
                                    {"10x during a flash sale", 1},
                                    {"10x when tickets go on sale", 1},
                                    {"3x on Saturday and Sunday", 48},
                                    {"3x on Friday evenings", 4},
                                    {"3x at midnight for 2 hours", 14},
                                    {"3x at noon and midnight", 28},
                                    {"3x on weekends and in summer", 168},
                                    {"3x at noon to midnight", 168},
                                    {"5x in the hour after the launch for 1 hour", 1},
                                    {"3x on Friday until midnight", 24},
                                    {"3x at every shift change for 1 hour", 7},
                                    {"double on Monday mornings", 4},
                                    {"3x at the top of every hour for 15 minutes", 42},
                                    {"3x on the hour during business hours for 6 min", 4},
                                    {"3x on evenings and weekends", 76},
                                    {"3x on evenings or weekends", 76},
                                    {"3x on weekends and weekday evenings", 68},
                                    {"3x on weekday mornings and evenings", 40},
                                    {"3x on Friday and Saturday evenings", 8},
                                    {"3x on weekday and weekend evenings", 28},
                                    {"3x on weekday and Saturday evenings", 24},
                                    {"3x on Friday at breakfast and lunch", 4},
                                    {"3x at lunch and dinner for 2 hours", 28},
                                    {"3x at lunch and dinner for 3 hours a day", 21},
                                    {"3x in the lunch rush for 1 hour", 7},
                                    {"3x on the half hour for 6 minutes", 33.6},
                                    {"3x on the quarter hour for 3 minutes", 33.6},
                                    {"3x on every Friday", 24},
                                    {"peaks of 20x during eight hours a day", 56},
                                    {"3x for 15 minutes a week", 0.25},
                                    {"3x for 15 minutes", 1},
                                    {"3x on Monday to Friday", 120},
                                    {"3x on Fri-Mon evenings", 16},
                                    {"3x on Friday, Saturday and Sunday", 72},
                                    {"3x in the evenings for 3 hours", 21},
                                    {"3x for 3 hours a day, and 3x on Sundays", 45},
                                    {"50 during business hours", 40}})
    EXPECT_DOUBLE_EQ(read_one("load", std::string("10/s, ") + peak).peak_seconds, hours * 3600)
        << peak;
}

}  // namespace
}  // namespace review
