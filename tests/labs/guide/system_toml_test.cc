// The system block: it is parsed into a System, and a System round-trips through it.
#include "labs/guide/system_toml.h"

#include <gtest/gtest.h>

#include <regex>

#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/engine/world/wiring.h"
#include "labs/guide/toml_parsing.h"
#include "mechanisms/core/rng.h"
#include "tests/labs/engine/world/tally_log.h"

namespace {

using namespace std::chrono_literals;

world::System system_of(std::string_view text) {
  return guide::parse_system_toml(text, catalog::kind_resolver());
}

void expect_equal(const world::System& a, const world::System& b, const std::string& text) {
  EXPECT_EQ(a.link.delay, b.link.delay) << text;
  EXPECT_EQ(a.link.distribution, b.link.distribution) << text;
  EXPECT_EQ(a.link.jitter, b.link.jitter) << text;
  EXPECT_EQ(a.link.bandwidth, b.link.bandwidth) << text;
  EXPECT_EQ(a.machine, b.machine) << text;
  EXPECT_EQ(a.disk.files, b.disk.files) << text;
  EXPECT_EQ(a.judge, b.judge) << text;
  ASSERT_EQ(a.groups.size(), b.groups.size()) << text;
  for (std::size_t i = 0; i < a.groups.size(); ++i) {
    EXPECT_EQ(a.groups[i].name, b.groups[i].name) << text;
    EXPECT_EQ(a.groups[i].kind->name, b.groups[i].kind->name) << text;
    EXPECT_EQ(a.groups[i].count, b.groups[i].count) << text;
    EXPECT_EQ(a.groups[i].to, b.groups[i].to) << text;
    auto left = a.groups[i].settings, right = b.groups[i].settings;
    std::sort(left.begin(), left.end());
    std::sort(right.begin(), right.end());
    EXPECT_EQ(left, right) << text;
  }
}

TEST(SystemToml, EveryPartOfASystemCanBeExpressed) {
  const world::System system = system_of(R"(check = false
[link]
delay = "4ms"
jitter = "1.5ms"
bandwidth = "1MiB"
[machine]
sync = "250us"
[disk]
files = true
[[group]]
name = "servers"
kind = "raft"
count = 5
settings = { election_timeout = "150ms..300ms", pre_vote = false, voters = 3, lease_drift_bound = 0.25, flaw.forget_vote = true }
[[group]]
kind = "users"
to = ["servers"]
settings = { rate = 0, sessions = 1, keys.count = 10, mix.reads = 0.5, deadline = "5s" }
)");
  EXPECT_FALSE(system.judge);
  EXPECT_EQ(system.link.delay, 4ms);
  EXPECT_EQ(system.link.jitter, 1500us);
  EXPECT_EQ(system.link.bandwidth, 1u << 20);
  EXPECT_EQ(system.machine.sync, 250us);
  EXPECT_TRUE(system.disk.files);
  ASSERT_EQ(system.groups.size(), 2u);
  EXPECT_EQ(system.groups[0].count, 5u);
  EXPECT_EQ(system.groups[0].settings.size(), 5u);
  EXPECT_EQ(system.groups[1].name, "users") << "a group without a name has its kind's";
  EXPECT_EQ(system.groups[1].count, 1u);
  EXPECT_EQ(system.groups[1].to, std::vector<std::string>{"servers"});
  expect_equal(system, system_of(guide::format_system_toml(system)),
               guide::format_system_toml(system));
}

TEST(SystemToml, EveryLabsSystemRoundTrips) {
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    const std::string text = guide::format_system_toml(lab.system);
    expect_equal(lab.system, system_of(text), text);
    EXPECT_EQ(guide::format_system_toml(system_of(text)),
              guide::format_system_toml(system_of(guide::format_system_toml(system_of(text)))));
    world::SimulatedWorld world(system_of(text), 1);  // The saved system loads and runs.
    world.run_for(50ms);
    EXPECT_GT(world.event_count(), 0u);
  }
}

std::string why_invalid(world::System system) {
  world::connect_groups(system);
  return world::find_wiring_error(system, catalog::kinds()).message;
}

// Random systems: any number of groups, settings at their defaults or limits, odd names and times.
TEST(SystemToml, RandomSystemsRoundTrip) {
  core::Rng rng(7);
  std::size_t connected = 0;
  const char* const names[] = {"servers", "a",   "x-1", "ü",    "it's", "back\\slash",
                               "#hash",   "[b]", "a=b", "true", "5"};
  for (int round = 0; round < 2000; ++round) {
    world::System system;
    system.judge = rng.chance(0.5);
    if (rng.chance(0.7))
      system.link.delay = core::Duration(static_cast<std::int64_t>(rng.below(3'600'000'000'000)));
    else if (rng.chance(0.5))
      system.link.distribution = "0.9*pareto(1ms,2.5)+0.1*exponential(20ms)";
    if (rng.chance(0.5))
      system.link.jitter = core::Duration(static_cast<std::int64_t>(rng.below(1'000)));
    if (rng.chance(0.5)) system.link.bandwidth = 1 + rng.below(1'000'000'000);
    if (rng.chance(0.5))
      system.machine.sync = core::Duration(static_cast<std::int64_t>(rng.below(3'000'001)));
    system.disk.files = rng.chance(0.3);
    const std::size_t groups = 1 + rng.below(4);
    for (std::size_t i = 0; i < groups; ++i) {
      world::Group group;
      group.name = std::string(names[rng.below(std::size(names))]) + "." + std::to_string(i);
      group.kind = catalog::kinds()[rng.below(catalog::kinds().size())];
      group.count = 1 + rng.below(20);
      while (!group.kind->conflict({}, group.count).empty()) group.count = 1 + rng.below(20);
      if (i > 0 && rng.chance(0.8)) group.to.push_back(system.groups[rng.below(i)].name);
      for (const auto& setting : group.kind->settings)
        if (rng.chance(0.3)) group.settings.emplace_back(setting.name, setting.initial);
      system.groups.push_back(std::move(group));
      if (!why_invalid(system).empty()) system.groups.back().to.clear();
      if (!why_invalid(system).empty()) {
        system.groups.back().kind = catalog::find_kind("gossip");
        system.groups.back().settings.clear();
      }
      connected += !system.groups.back().to.empty();
    }
    world::add_implied_parts(system, catalog::find_kind);
    const std::string text = guide::format_system_toml(system);
    expect_equal(system, system_of(text), text);
  }
  EXPECT_GT(connected, 10u);
}

TEST(SystemToml, TextsAreQuotedAsTomlReadsThem) {
  std::string all;
  for (int c = 1; c < 128; ++c) all += static_cast<char>(c);
  all += "é\u2028";
  const toml::table table = guide::parse_toml("a = " + guide::toml_quoted(all), 1, "test");
  EXPECT_EQ(table["a"].value<std::string>(), all);
}

TEST(SystemToml, ASettingIsAppliedToAKindAGroupALinkOrADisk) {
  world::System system = system_of(
      "[[group]]\nname = \"servers\"\nkind = \"raft\"\n[[group]]\nname = \"others\"\nkind = "
      "\"raft\"\n");
  guide::apply_settings(system, {"raft.voters=3"});
  guide::apply_settings(system, {"servers.voters=2"});
  EXPECT_EQ(system.groups[0].settings, (world::SettingValues{{"voters", "2"}}))
      << "set again, it is not there twice";
  EXPECT_EQ(system.groups[1].settings, (world::SettingValues{{"voters", "3"}}));
  guide::apply_settings(system, {"link.delay=5ms"});
  guide::apply_settings(system, {"link.bandwidth=64KiB"});
  world::System drawn = system;
  guide::apply_settings(drawn, {"link.delay=lognormal(5ms, 0.8)"});
  EXPECT_EQ(drawn.link.distribution, "lognormal(5ms,0.8)");
  EXPECT_EQ(drawn.link.delay, 0s) << "it is drawn instead";
  guide::apply_settings(drawn, {"link.delay=5ms"});
  EXPECT_EQ(drawn.link.distribution, "");
  guide::apply_settings(system, {"machine.sync=2ms"});
  guide::apply_settings(system, {"disk.files=on"});
  EXPECT_EQ(system.link.delay, 5ms);
  EXPECT_EQ(system.link.bandwidth, 65536u);
  EXPECT_EQ(system.machine.sync, 2ms);
  EXPECT_TRUE(system.disk.files);
}

TEST(SystemToml, GatewayLimitsAreInTheLabFileAndCanBeSet) {
  world::System system =
      system_of("[gateway]\nmemory = \"64MiB\"\nclients = 20\n[[group]]\nkind = \"raft\"\n");
  EXPECT_EQ(system.gateway.memory, 64u << 20);
  guide::apply_settings(system, {"gateway.stall=3s"});
  const world::System again = system_of(guide::format_system_toml(system));
  EXPECT_EQ(again.gateway.memory, 64u << 20);
  EXPECT_EQ(again.gateway.clients, 20u);
  EXPECT_EQ(again.gateway.stall, 3s);
  EXPECT_THROW(guide::apply_settings(system, {"gateway.memory=much"}), guide::BadLab);
  EXPECT_THROW(guide::apply_settings(system, {"gateway.clients=0"}), guide::BadLab);
  EXPECT_THROW(guide::apply_settings(system, {"gateway.speed=1"}), guide::BadLab);
}

TEST(SystemToml, IncompatibleSettingsAreRejectedOnceAllAreKnown) {
  const guide::KindResolver kinds{[](std::string_view) { return &tally::tally_kind(); },
                                  [] { return std::vector<std::string>{"tally"}; }};
  const std::string group = "[[group]]\nname = \"servers\"\nkind = \"tally\"\n";
  try {
    guide::parse_system_toml(group + "settings = { period = \"9s\", rate = 9 }\n", kinds, 7);
    FAIL() << "it was read";
  } catch (const guide::BadLab& bad) {
    EXPECT_NE(std::string(bad.what()).find("line 10"), std::string::npos) << bad.what();
    EXPECT_NE(std::string(bad.what()).find("exclude each other"), std::string::npos) << bad.what();
  }
  world::System system =
      guide::parse_system_toml(group + "settings = { period = \"9s\" }\n", kinds);
  guide::apply_settings(system, {"servers.rate=9", "servers.period=8s"});
  EXPECT_THROW(guide::apply_settings(system, {"servers.period=9s"}), guide::BadLab);
}

std::string why_refused(const std::string& groups) {
  try {
    system_of(groups);
    return "";
  } catch (const guide::BadLab& refused) {
    return refused.what();
  }
}

TEST(SystemToml, AnInvalidConnectionIsRejectedWithAlternatives) {
  const auto wrong = why_refused(
      "group = [{name = 'servers', kind = 'gossip'}, {name = 'crowd', kind = 'users', to = "
      "['servers']}]");
  EXPECT_NE(
      wrong.find("`crowd` (users) cannot be connected to `servers` (gossip), which provides none "
                 "of what it uses"),
      std::string::npos)
      << wrong;
  EXPECT_NE(wrong.find("proxy, cell-router, service, cache"), std::string::npos) << wrong;
  const auto mute = why_refused(
      "[[group]]\nkind = \"raft\"\n[[group]]\nkind = \"dynamo\"\ncount = 3\nto = [\"raft\"]\n");
  EXPECT_NE(mute.find("`dynamo` sends no requests"), std::string::npos) << mute;
}

TEST(SystemToml, AGroupGetsItsCompanionUnlessTheSystemHasOne) {
  const std::tuple<std::string, std::string, std::string> cases[] = {
      {"shard", "users", "placement"}, {"broker", "producer", "controller"}};
  for (const auto& [kind, caller, companion] : cases) {
    const std::string to = "', to = ['" + kind + "']}";
    const std::string groups = "group = [{kind = '" + kind + "'}, {kind = '" + caller + to;
    world::System added = system_of(groups + "]");
    ASSERT_EQ(added.groups.size(), 3u) << kind;
    EXPECT_EQ(added.groups[2].kind->name, companion);
    EXPECT_EQ(added.groups[2].to, std::vector{kind});
    EXPECT_EQ(system_of(groups + ", {kind = '" + companion + to + "]").groups.size(), 3u) << kind;
    added.groups.pop_back();
    EXPECT_NE(why_invalid(added).find("kinds to it: " + companion), std::string::npos) << kind;
  }
}

TEST(SystemToml, ASystemThatWouldStartButNeverWorkIsRejectedWithAlternatives) {
  const std::pair<std::string, std::string> cases[] = {
      {"{kind = 'stream-source'}, {kind = 'stream-worker', to = ['stream-source']}",
       "kinds to it: stream-job"},
      {"{kind = 'table'}, {kind = 'users'}",
       "`users` is connected to nothing. Set its `to` to a group of one of these kinds: "},
      {"{kind = 'raft'}, {kind = 'users', to = ['raft'], settings = {txn.audits = 1}}",
       "need a database"},
      {"{kind = 'raft'}, {kind = 'users', to = ['raft'], settings = {find_back = true}}",
       "needs find"},
      {"{kind = 'table', shards = 2}, {kind = 'service', on.search = ['table.find']}",
       "`table` has no `find`"},
      {"{kind = 'dynamo', count = 1}", "R = 2 and W = 2 need at least 2 nodes"},
      {"{kind = 'raft'}, {kind = 'consumer', to = ['raft']}", "these do: broker"},
      {"{kind = 'stream-job'}", "it has no input"},
      {"{kind = 'service', preload = 5}", "cannot have `preload`"},
      {"{kind = 'controller'}", "one of these kinds: broker"},
      {"{kind = 'proxy'}, {kind = 'users', to = ['proxy']}", "`proxy` is connected to nothing"},
      {"{name = 'a', kind = 'proxy', to = ['b']}, {name = 'b', kind = 'proxy', to = ['a']}",
       "cycle. They must reach one of these kinds: service"}};
  for (const auto& [groups, expected] : cases) {
    const std::string why = why_refused("group = [" + groups + "]");
    EXPECT_NE(why.find(expected), std::string::npos) << groups << ": " << why;
  }
  for (const std::string alone : {"service", "cache", "spanner", "synod", "raft"})
    EXPECT_EQ(why_refused("group = [{kind = '" + alone + "'}]"), "");
}

TEST(SystemToml, EveryFuzzDrawIsAccepted) {
  for (const auto& target : catalog::fuzz_targets())
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      core::Rng rng(seed);
      const std::string error = why_invalid(target.draw(rng, {}).system);
      EXPECT_EQ(error, "") << target.name;
      if (!error.empty()) break;
    }
}

// A fault that matches no node is skipped, so a wrong name would weaken the search in silence.
TEST(SystemToml, EveryFuzzDrawNamesOnlyNodesThatItHas) {
  const std::regex node_name("([A-Z]|[a-z]+-)[0-9]+");
  for (const auto& target : catalog::fuzz_targets())
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      core::Rng rng(seed);
      const check::Scenario draw = target.draw(rng, {});
      const world::SimulatedWorld world(draw.system, seed);
      for (const auto& fault : draw.faults)
        for (const std::string& word : core::split_words(fault.command)) {
          if (!std::regex_match(word, node_name)) continue;
          EXPECT_EQ(std::ranges::count(world.nodes(), word, &record::NodeInfo::name), 1)
              << target.name << ": " << fault.command;
        }
    }
}

TEST(SystemToml, AGroupsSizeIsASettingLikeAnyOther) {
  world::System system = system_of("[[group]]\nname = \"servers\"\nkind = \"raft\"\ncount = 3\n");
  guide::apply_settings(system, {"servers.count=7", "raft.heartbeat=20ms"});
  EXPECT_EQ(system.groups[0].count, 7u);
  for (const char* wrong : {"servers.count=0", "raft.count=1001", "raft.count=many"})
    EXPECT_THROW(guide::apply_settings(system, {wrong}), guide::BadLab) << wrong;
  EXPECT_EQ(system.groups[0].count, 7u);
}

TEST(SystemToml, AnInvalidSettingIsRejectedWithAReason) {
  const std::pair<const char*, const char*> bad[] = {
      {"voters=3", "expected KIND.SETTING=VALUE"},
      {"raft.voters", "expected KIND.SETTING=VALUE"},
      {"", "expected KIND.SETTING=VALUE"},
      {"rat.voters=3", "did you mean `raft`"},
      {"raft.voter=3", "did you mean `voters`"},
      {"raft.voters=x", "voters"},
      {"link.delay=-5ms", "expected a duration"},
      {"link.delay=soon", "expected a duration"},
      {"link.delay=paretto(1ms,2)", "did you mean `pareto`?"},
      {"link.dealy=5ms", "link has delay, jitter, bandwidth"},
      {"disk.speed=3", "disk has only files"},
      {"link.bandwidth=much", "expected bytes"},
      {"disk.files=maybe", "expected true or false"}};
  for (const auto& [assignment, why] : bad) {
    world::System system = system_of("[[group]]\nkind = \"raft\"\n");
    try {
      guide::apply_settings(system, {assignment});
      ADD_FAILURE() << assignment << " was taken";
    } catch (const guide::BadLab& refused) {
      EXPECT_NE(std::string(refused.what()).find(why), std::string::npos)
          << assignment << " -> " << refused.what();
    }
    expect_equal(system, system_of("[[group]]\nkind = \"raft\"\n"), assignment);
  }
}

}  // namespace
