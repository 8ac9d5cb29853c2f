// A trace divides the time of a request into CPU, disk, network, queue, lock and callee.
#include <gtest/gtest.h>

#include <numeric>

#include "labs/analysis/requests/requests.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/recording.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/system_toml.h"

namespace {

using namespace std::chrono_literals;

// Each system spends its time in one way, which the trace has to find.
struct Divided : testing::Test {
  // The share of the time of all answered requests.
  double share_of(requests::Cause cause, const std::string& toml) {
    world::SimulatedWorld world(guide::parse_system_toml(toml, catalog::kind_resolver()), 1);
    record::RunHeader header;
    header.nodes = world.nodes();
    record::Recording run(header);
    world.add_listener(&run);
    world.run_for(4s);
    timeline::Timeline line(run);
    while (!line.catch_up(1s)) {}
    requests::RequestIndex index;
    while (!index.scan_more_rows(run, run.size())) {}
    core::Duration part{}, whole{};
    for (const requests::Request& request : index.all()) {
      if (run.node(run.at(request.row).event.node)->kind != "users") continue;
      if (request.outcome != core::Outcome::ok || request.at < core::Time(2s) ||
          request.at > core::Time(3s))
        continue;
      const requests::Trace trace = requests::trace_request(line, request);
      EXPECT_EQ(std::accumulate(trace.division.begin(), trace.division.end(), core::Duration{}),
                request.took);
      part += trace.division[static_cast<std::size_t>(cause)];
      whole += request.took;
      sentence = trace.sentence;
      message_division = trace.message_division;
    }
    EXPECT_GT(whole, core::Duration{});
    return core::to_ms(part) / core::to_ms(whole);
  }
  static std::string users_of(const std::string& groups, const std::string& settings = "rate = 20",
                              const std::string& delay = "100us") {
    return "link.delay = '" + delay + "'\ngroup = [{ kind = 'users', to = ['s'], settings = { " +
           settings + " } }, " + groups + "]";
  }

  std::string sentence;  // Of the last request.
  requests::Trace::Division message_division;
};

TEST_F(Divided, WorkIsOnTheCpuAndWaitingIsNot) {
  const auto service = [](const std::string& step) {
    return users_of("{ name = 's', kind = 'service', on.get-page = ['" + step + "'] }");
  };
  EXPECT_GT(share_of(requests::Cause::cpu, service("work 20ms")), 0.95);
  EXPECT_NE(sentence.find("on the CPU of s-1"), sentence.npos) << sentence;
  EXPECT_GT(share_of(requests::Cause::callee, service("wait 20ms")), 0.9);
}

TEST_F(Divided, OfParallelStepsOnlyTheSlowestCounts) {
  const auto parallel = [](const std::string& steps) {
    return users_of(
        "{ name = 's', kind = 'service', settings.workers = 100, on.view = '" + steps +
            "' }, "
            "{ name = 'far', kind = 'service', settings.workers = 100, on.find = 'wait 100ms' }, "
            "{ name = 'near', kind = 'service', on.find = 'work 60ms' }",
        "rate = 10");
  };
  for (const std::string steps :
       {"far.find & near.find", "near.find & far.find", "wait 100ms & near.find"}) {
    EXPECT_GT(share_of(requests::Cause::callee, parallel(steps)), 0.9) << steps;
    EXPECT_FALSE(sentence.contains("near")) << sentence;
  }
}

TEST_F(Divided, AQueueIsSeenBesideAQuickerCall) {
  EXPECT_GT(
      share_of(
          requests::Cause::queue,
          users_of(
              "{ name = 's', kind = 'service', settings.workers = 100, on.view = 'calc.sum & "
              "far.find' }, "
              "{ name = 'far', kind = 'service', settings.workers = 100, on.find = 'wait 100ms' }, "
              "{ name = 'calc', kind = 'service', settings.workers = 1, on.sum = 'work 20ms' }",
              "rate = 0, sessions = 10, think = '0s'")),
      0.8);
}

TEST_F(Divided, TheWaitsOfOtherRequestsDoNotCoverAnEarlierStep) {
  const auto after = [](const std::string& step, const std::string& rest, const std::string& rate) {
    return users_of(
        "{ name = 's', kind = 'service', settings.workers = 200, machine.cores = 64, on.save = '" +
            step + "; " + rest +
            "' }, "
            "{ name = 'db', kind = 'raft', count = 3, machine.sync = '25ms' }, "
            "{ name = 'locks', kind = 'coordination', count = 3 }",
        "rate = " + rate);
  };
  const std::string puts = "db.put a{id}; db.put b{id}; db.put c{id}";
  EXPECT_GT(share_of(requests::Cause::callee, after("wait 600ms", puts, "50")), 0.6) << sentence;
  EXPECT_GT(share_of(requests::Cause::cpu, after("work 600ms", puts, "50")), 0.6) << sentence;
  EXPECT_GT(
      share_of(requests::Cause::callee, after("wait 600ms", "locks.acquire all; work 20ms", "35")),
      0.7)
      << sentence;
}

// The timers of neighboring calls have keys that a double cannot tell apart.
TEST_F(Divided, ATimeoutIsNoWaitForTheCpu) {
  EXPECT_LT(share_of(requests::Cause::cpu,
                     users_of("{ name = 's', kind = 'service', on.view = 'back.find', settings = { "
                              "time = '0ms', workers = 100, to.back = { timeout = '200ms', "
                              "retry.attempts = 4 } } }, { name = 'back', kind = 'service', "
                              "on.find = 'wait 80%*20ms+20%*2s', settings = { time = '0ms', "
                              "workers = 500 } }",
                              "rate = 200")),
            0.01);
}

TEST_F(Divided, ACommitWaitsForDisksOrForTheNetwork) {
  const std::string writes = "rate = 5, mix.reads = 0";
  EXPECT_GT(
      share_of(requests::Cause::disk,
               users_of("{ name = 's', kind = 'raft', count = 3, machine.sync = '10ms' }", writes)),
      0.9);
  EXPECT_GT(share_of(requests::Cause::network,
                     users_of("{ name = 's', kind = 'raft', count = 3 }", writes, "20ms")),
            0.9);
}

TEST_F(Divided, ALineOfRequestsWaitsForAWorkerOrForACore) {
  const auto service = [](const std::string& limit) {
    return users_of("{ name = 's', kind = 'service', settings.time = '10ms', " + limit + " }",
                    "rate = 0, sessions = 8, think = '0s'");
  };
  EXPECT_GT(share_of(requests::Cause::queue, service("settings.workers = 1")), 0.8);
  EXPECT_GT(share_of(requests::Cause::cpu, service("machine.cores = 1")), 0.95);
  EXPECT_NE(sentence.find("waiting for the CPU of s-1"), sentence.npos) << sentence;
}

TEST_F(Divided, ACallWaitsForItsTurnAtItsCaller) {
  const auto limited_by = [](const std::string& limit) {
    return users_of("{ name = 's', kind = 'service', on.view = ['db.get'], settings.to.db = { " +
                        limit + " } }, { name = 'db', kind = 'replica', count = 1 }",
                    "rate = 0, sessions = 20, think = '0s'", "5ms");
  };
  EXPECT_GT(share_of(requests::Cause::queue, limited_by("max_sessions = 1")), 0.8);
  EXPECT_NE(sentence.find("waiting for a free session at s-1"), sentence.npos) << sentence;
  EXPECT_GT(share_of(requests::Cause::queue,
                     limited_by("use_bulkhead = true, bulkhead = { calls = 1, wait = '1s' }")),
            0.8);
  EXPECT_NE(sentence.find("waiting for a bulkhead slot at s-1"), sentence.npos) << sentence;
}

TEST_F(Divided, HandlersWaitForEachOthersLock) {
  EXPECT_GT(
      share_of(
          requests::Cause::lock,
          users_of("{ name = 's', kind = 'service', on.job = ['locks.acquire a', 'work 10ms'] }, "
                   "{ name = 'locks', kind = 'coordination', count = 3 }",
                   "rate = 0, sessions = 6, think = '0s'")),
      0.7);
}

TEST_F(Divided, AMessageIsFollowedThroughItsTopic) {
  share_of(requests::Cause::cpu,
           users_of("{ name = 's', kind = 'service', on.order = ['events.publish placed'] }, "
                    "{ name = 'events', kind = 'broker', count = 3 }, "
                    "{ name = 'mail', kind = 'service', on.'events.placed' = ['work 40ms'] }",
                    "rate = 5"));
  EXPECT_NEAR(core::to_ms(message_division[static_cast<std::size_t>(requests::Cause::cpu)]), 42, 4);
  EXPECT_NE(sentence.find("mail-1 processed it after"), std::string::npos) << sentence;
  EXPECT_NE(sentence.find("on the CPU of mail-1"), std::string::npos) << sentence;
}

TEST_F(Divided, AStormOfHandshakesIsOnTheCpuAndNotInTheNetwork) {
  EXPECT_GT(
      share_of(
          requests::Cause::cpu,
          users_of(
              "{ name = 's', kind = 'service', settings.time = '0s' }, "
              "{ kind = 'ca', to = ['users', 's'], settings = { tls = 'server', connections = 100, "
              "keep_alive = '0s', resumption = false, handshake_cpu = '30ms' } }")),
      0.85)
      << sentence;
}

}  // namespace
