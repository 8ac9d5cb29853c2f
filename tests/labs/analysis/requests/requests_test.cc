// Tracing a request through the recording: which nodes it visited, how often it was tried, and
// where the time went.
#include "labs/analysis/requests/requests.h"

#include <gtest/gtest.h>

#include "labs/analysis/requests/focus.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/record/recording.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/serving/messages.h"

namespace {

using namespace std::chrono_literals;
using requests::Hop;

world::Group group(const char* name, const char* kind, std::size_t count,
                   std::vector<std::string> to, world::SettingValues settings) {
  return {name, catalog::find_kind(kind), count, std::move(to), std::move(settings)};
}

world::Group closed_loop(world::SettingValues settings) {
  settings.emplace_back("rate", "0");
  return group("clients", "users", 1, {"servers"}, std::move(settings));
}

// Users, a proxy, two services, and a store behind them.
struct Followed : testing::Test {
  void play(world::SettingValues store, const std::vector<std::string>& commands = {}) {
    world::System system{.machine = world::ideal_machine()};
    system.link.delay = 1ms;
    system.groups.push_back(group("stores", "service", 1, {}, std::move(store)));
    system.groups.push_back(group("services", "service", 2, {"stores"},
                                  {{"time", "exponential(1ms)"},
                                   {"to.stores.timeout", "50ms"},
                                   {"to.stores.retry.attempts", "3"},
                                   {"to.stores.retry.base", "10ms"}}));
    system.groups.push_back(
        group("proxies", "proxy", 1, {"services"},
              {{"time", "exponential(1ms)"}, {"to.services.health_checks", "off"}}));
    system.groups.push_back(
        group("users", "users", 1, {"proxies"}, {{"rate", "20"}, {"deadline", "1s"}}));
    record_for(system, loopback ? 1s : 3s, commands);
  }
  void record_for(const world::System& system, core::Duration length,
                  const std::vector<std::string>& commands = {}) {
    if (loopback) world = std::make_unique<world::LoopbackWorld>(system, 1);
    else world = std::make_unique<world::SimulatedWorld>(system, 1);
    record::RunHeader header;
    header.nodes = world->nodes();
    run = std::make_unique<record::Recording>(header);
    world->add_listener(run.get());
    for (const auto& command : commands) world->apply(command);
    world->run_for(length);
    line = std::make_unique<timeline::Timeline>(*run);
    while (!line->catch_up(1s)) {}
    while (!all.scan_more_rows(*run, run->size(), 1000)) {}
  }
  core::NodeId node(const std::string& name) const {
    for (const auto& info : run->header().nodes)
      if (info.name == name) return info.id;
    return core::kNobody;
  }
  const requests::Request& slowest() const {
    return *std::max_element(all.all().begin(), all.all().end(),
                             [](const auto& a, const auto& b) { return a.took < b.took; });
  }

  bool loopback = false;
  std::unique_ptr<world::World> world;
  std::unique_ptr<record::Recording> run;
  std::unique_ptr<timeline::Timeline> line;
  requests::RequestIndex all;
};

TEST_F(Followed, EveryRequestHasADurationAndAnOutcome) {
  play({{"time", "5ms"}});
  EXPECT_GT(all.all().size(), 30u);
  std::size_t ended = 0, invoked = 0;
  run->visit(0, run->size(), [&](const record::Event& e, core::BytesView) {
    invoked += e.kind == record::EventKind::invoke ? 1 : 0;
  });
  for (const auto& item : all.all()) {
    if (item.end == timeline::kNone) continue;
    ++ended;
    EXPECT_EQ(item.took, run->at(item.end).event.at - run->at(item.row).event.at);
    EXPECT_EQ(item.outcome, core::Outcome::ok);
  }
  EXPECT_EQ(all.all().size(), invoked);
  EXPECT_GT(ended, 30u);
}

TEST_F(Followed, ItsPathIsKnownOverRealSocketsToo) {
  loopback = true;
  play({{"time", "5ms"}});
  std::size_t traced = 0;
  for (const auto& request : all.all()) {
    if (request.outcome != core::Outcome::ok) continue;
    const auto trace = requests::trace_request(*line, request);
    ASSERT_GE(trace.hops.size(), 3u) << "a busy machine may add retries";
    EXPECT_EQ(trace.hops[0].to, node("proxies-1"));
    EXPECT_TRUE(std::any_of(trace.hops.begin(), trace.hops.end(), [&](const Hop& hop) {
      return hop.depth == 2 && run->node(hop.to)->group == "stores" &&
             hop.end == Hop::HopOutcome::answered;
    }));
    core::Duration shared{};
    for (const auto& [where, time] : trace.shares) shared += time;
    EXPECT_EQ(shared, request.took);
    ++traced;
  }
  EXPECT_GT(traced, 0u);
}

TEST_F(Followed, ItsPathCoversAllNodesThatWorkedOnIt) {
  play({{"time", "40ms"}, {"workers", "100"}});
  const auto trace = requests::trace_request(*line, all.all().at(3));
  ASSERT_EQ(trace.hops.size(), 3u);
  EXPECT_EQ(trace.client, node("users-1"));
  EXPECT_EQ(trace.hops[0].to, node("proxies-1"));
  EXPECT_EQ(trace.hops[1].from, node("proxies-1"));
  EXPECT_EQ(trace.hops[2].from, trace.hops[1].to);
  core::Duration shared{};
  for (std::size_t i = 0; i < 3; ++i) {
    const Hop& hop = trace.hops[i];
    EXPECT_EQ(hop.depth, i);
    EXPECT_EQ(hop.end, Hop::HopOutcome::answered);
    EXPECT_TRUE(hop.asked < hop.arrived && hop.arrived <= hop.replied && hop.replied < hop.ended);
  }
  for (const auto& [who, time] : trace.shares) shared += time;
  EXPECT_EQ(shared, trace.request.took) << "all of its time was spent somewhere";
  EXPECT_EQ(trace.shares.at(0).first, trace.hops[2].to) << "the store is slow";
  EXPECT_NE(trace.sentence.find(" % on the CPU of stores-1"), std::string::npos) << trace.sentence;
}

TEST_F(Followed, UnansweredAttemptsAreReported) {
  // Responses take 80 ms, and every timeout is at most 50 ms.
  play({{"time", "80ms"}, {"workers", "100"}});
  const auto trace = requests::trace_request(*line, slowest());
  std::vector<Hop> tries;
  for (const Hop& hop : trace.hops)
    if (hop.depth == 2) tries.push_back(hop);
  ASSERT_EQ(tries.size(), 3u);
  EXPECT_EQ(tries[2].attempt, 3u);
  EXPECT_NE(tries[0].end, Hop::HopOutcome::lost);
  EXPECT_LE(tries[0].ended, tries[1].asked);
}

TEST_F(Followed, QueueingIsDistinguishedFromWork) {
  play({{"time", "30ms"}, {"workers", "1"}});
  std::size_t waited = 0;
  std::string sentences;
  for (const auto& request : all.all()) {
    if (request.end == timeline::kNone) continue;
    const auto trace = requests::trace_request(*line, request);
    sentences += trace.sentence + "\n";
    for (const Hop& hop : trace.hops) {
      if (hop.depth != 2 || hop.end != Hop::HopOutcome::answered) continue;
      EXPECT_EQ(hop.replied - hop.arrived - hop.waited, core::Duration(30ms))
          << "a worker needs exactly so long";
      waited += hop.waited > core::Duration{} ? 1 : 0;
    }
  }
  EXPECT_GT(waited, 3u);
  EXPECT_NE(sentences.find(" % in the queue of "), std::string::npos) << sentences;
}

// Its worker is free while it waits for a majority, and the response is sent once the majority has
// agreed.
TEST_F(Followed, WaitingForAMajorityIsDistinguishedFromWork) {
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = 1ms;
  system.groups.push_back(
      group("stores", "ranges", 3, {},
            {{"ranges", "1"}, {"workers", "1"}, {"time", "20ms"}, {"queue.length", "100"}}));
  system.groups.push_back(group("services", "service", 1, {"stores"},
                                {{"to.stores.timeout", "2s"}, {"to.stores.retry.attempts", "1"}}));
  system.groups.push_back(group("users", "users", 1, {"services"},
                                {{"rate", "45"}, {"mix.reads", "0"}, {"deadline", "2s"}}));
  record_for(system, 4s);
  std::size_t waited = 0, answered = 0;
  for (const auto& request : all.all()) {
    if (request.end == timeline::kNone) continue;
    for (const Hop& hop : requests::trace_request(*line, request).hops) {
      if (hop.end != Hop::HopOutcome::answered || run->node(hop.from)->group != "services")
        continue;
      const core::Duration worked = hop.replied - hop.arrived - hop.waited;
      EXPECT_GE(worked, 20ms);
      EXPECT_LT(worked, 40ms) << "a worker, and a majority";
      waited += hop.waited > 5ms ? 1 : 0;
      ++answered;
    }
  }
  EXPECT_GT(answered, 50u);
  EXPECT_GT(waited, answered / 4);
}

TEST_F(Followed, AHedgeIsLabeledAndTheSlowerAttemptIsNotAFailure) {
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = 1ms;
  system.groups.push_back(
      group("stores", "service", 3, {}, {{"time", "90%*exponential(2ms)+10%*exponential(60ms)"}}));
  system.groups.push_back(group("services", "service", 1, {"stores"},
                                {{"to.stores.health_checks", "off"},
                                 {"to.stores.hedge.on", "on"},
                                 {"to.stores.hedge.samples", "20"},
                                 {"to.stores.hedge.percentile", "80"},
                                 {"to.stores.hedge.budget", "50"}}));
  system.groups.push_back(group("users", "users", 1, {"services"}, {{"rate", "100"}}));
  record_for(system, 5s);
  std::size_t hedges = 0, overtaken = 0;
  for (const auto& request : all.all()) {
    if (request.end == timeline::kNone) continue;
    const auto trace = requests::trace_request(*line, request);
    for (const Hop& hop : trace.hops) {
      overtaken += hop.end == Hop::HopOutcome::overtaken ? 1 : 0;
      if (hop.beside == timeline::kNone) continue;
      ++hedges;
      EXPECT_GT(hop.asked, trace.hops[hop.beside].asked);
      EXPECT_NE(hop.to, trace.hops[hop.beside].to);
    }
  }
  EXPECT_GT(hedges, 3u);
  EXPECT_GT(overtaken, 3u);
}

TEST_F(Followed, ARequestCanBeShownAloneAndFoundFromEachOfItsMessages) {
  play({{"time", "5ms"}});
  const requests::Request& request = all.all().at(3);
  const auto subject = requests::focus_on_request(*line, request.row);
  requests::FocusRows rows(*line, subject);
  while (!rows.scan_more_rows(500)) {}
  const auto trace = requests::trace_request(*line, request);
  std::size_t sends = 0;
  for (const std::uint32_t row : rows.rows()) {
    const auto event = run->at(row).event;
    sends += event.kind == record::EventKind::send ? 1 : 0;
    EXPECT_TRUE(requests::belongs_to_request(*line, row));
    EXPECT_EQ(requests::request_focus_at(*line, row), subject) << row;
  }
  EXPECT_EQ(sends, trace.hops.size() * 2) << "each question and its answer";
  for (const Hop& hop : trace.hops)
    EXPECT_TRUE(std::binary_search(rows.rows().begin(), rows.rows().end(), hop.row));
  const auto key = requests::key_focus(*line, subject);
  ASSERT_TRUE(key);
  requests::FocusRows of_key(*line, *key);
  while (!of_key.scan_more_rows()) {}
  EXPECT_TRUE(std::includes(of_key.rows().begin(), of_key.rows().end(), rows.rows().begin(),
                            rows.rows().end()));
  EXPECT_LT(of_key.rows().size(), run->size() / 4);
}

TEST_F(Followed, LostMessagesAreReported) {
  play({{"time", "1ms"}}, {"crash proxies"});
  const auto trace = requests::trace_request(*line, all.all().at(0));
  ASSERT_FALSE(trace.hops.empty());
  EXPECT_EQ(trace.hops[0].end, Hop::HopOutcome::lost);
  EXPECT_EQ(trace.shares.at(0).first, core::kNobody) << "it was at nobody";
}

TEST_F(Followed, OtherClientsAreFollowedLikewise) {
  for (const char* servers : {"raft", "paxos", "replica", "dynamo"}) {
    world::System system{.machine = world::ideal_machine()};
    system.link.delay = 1ms;
    system.groups.push_back(group("servers", servers, 3, {}, {}));
    system.groups.push_back(closed_loop({{"sessions", "1"}, {"mix.reads", "0.5"}}));
    world::SimulatedWorld one(system, 1);
    record::RunHeader header;
    header.nodes = one.nodes();
    record::Recording recording(header);
    one.add_listener(&recording);
    one.run_for(2s);
    timeline::Timeline known(recording);
    while (!known.catch_up(1s)) {}
    requests::RequestIndex found;
    found.scan_more_rows(recording, recording.size(), recording.size());
    ASSERT_GT(found.all().size(), 3u) << servers;
    std::size_t followed = 0;
    for (const auto& request : found.all())
      if (request.end != timeline::kNone && !requests::trace_request(known, request).hops.empty())
        ++followed;
    EXPECT_GT(followed * 10, found.all().size() * 9) << servers;
  }
}

struct Relayed : Followed {
  void record_store(const char* servers, world::SettingValues settings, world::SettingValues load) {
    world::System system{.machine = world::ideal_machine()};
    system.link.delay = 2ms;
    system.groups.push_back(group("servers", servers, 3, {}, std::move(settings)));
    system.groups.push_back(closed_loop(std::move(load)));
    record_for(system, 1500ms);
  }
  // The traces of the successful requests with this function that began in the given range.
  std::vector<requests::Trace> traces(core::Function function, core::Duration from,
                                      core::Duration to) {
    std::vector<requests::Trace> found;
    for (const auto& request : all.all())
      if (request.outcome == core::Outcome::ok && request.at > core::kStart + from &&
          request.at < core::kStart + to &&
          run->name(run->at(request.row).event.type) == core::name_of(function) &&
          found.size() < 30)
        found.push_back(requests::trace_request(*line, request));
    EXPECT_GT(found.size(), 3u) << core::name_of(function);
    return found;
  }
  static std::set<core::NodeId> receivers(const requests::Trace& trace, Hop::HopOutcome end) {
    std::set<core::NodeId> nodes;
    for (const Hop& hop : trace.hops)
      if (!hop.message.empty() && hop.end == end) nodes.insert(hop.to);
    return nodes;
  }
  static bool awaits(const requests::Trace& trace) {
    return std::any_of(trace.hops.begin(), trace.hops.end(),
                       [](const Hop& hop) { return hop.awaited; });
  }
};

TEST_F(Relayed, AWriteIsFollowedToBothOtherReplicas) {
  for (const char* servers : {"raft", "paxos", "replica", "dynamo"}) {
    all = {};
    record_store(servers, {}, {{"mix.reads", "0"}, {"sessions", "2"}, {"think", "20ms"}});
    for (const auto& trace : traces(core::Function::put, 1s, 1400ms)) {
      EXPECT_EQ(receivers(trace, Hop::HopOutcome::answered).size(), 2u) << servers;
      EXPECT_LE(trace.hops.size(), 7u) << servers << ": the messages of other requests stay out";
      for (const Hop& hop : trace.hops)
        EXPECT_TRUE(hop.message.empty() || trace.hops.at(hop.parent).to == hop.from) << servers;
    }
  }
}

TEST_F(Relayed, OnlySynchronousReplicationIsWaitedFor) {
  for (const bool sync : {true, false}) {
    all = {};
    record_store("replica", {{"mode", sync ? "sync" : "async"}},
                 {{"mix.reads", "0"}, {"sessions", "1"}, {"think", "20ms"}});
    for (const auto& trace : traces(core::Function::put, 1s, 1400ms)) {
      EXPECT_EQ(awaits(trace), sync);
      EXPECT_EQ(trace.division[static_cast<std::size_t>(requests::Cause::network)],
                core::Duration(sync ? 8ms : 4ms))
          << trace.sentence;
      EXPECT_EQ(trace.until > trace.request.at + trace.request.took, !sync);
    }
  }
}

// The leader replicates when a worker's timer fires, not when the request arrives.
TEST_F(Relayed, ReplicationThatATimerStartedIsFoundFromTheReply) {
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = 1ms;
  system.groups.push_back(group("stores", "ranges", 3, {}, {{"ranges", "1"}, {"time", "2ms"}}));
  system.groups.push_back(group("services", "service", 1, {"stores"}, {}));
  system.groups.push_back(
      group("users", "users", 1, {"services"}, {{"rate", "40"}, {"mix.reads", "0"}}));
  record_for(system, 2s);
  for (const auto& trace : traces(core::Function::put, 1200ms, 1900ms)) {
    EXPECT_EQ(receivers(trace, Hop::HopOutcome::answered).size(), 2u);
    EXPECT_TRUE(awaits(trace));
  }
}

TEST_F(Relayed, ReplicasAreFollowedOverRealSocketsToo) {
  loopback = true;
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back(group("servers", "dynamo", 3, {}, {}));
  system.groups.push_back(closed_loop({{"mix.reads", "0"}, {"sessions", "1"}, {"think", "10ms"}}));
  record_for(system, 100ms);
  const auto succeeded = [](const requests::Request& item) {
    return item.outcome == core::Outcome::ok;
  };
  for (int i = 0; i < 600 && std::none_of(all.all().begin(), all.all().end(), succeeded); ++i) {
    world->run_for(100ms);
    while (!all.scan_more_rows(*run, run->size())) {}
  }
  while (!line->catch_up(1s)) {}
  const auto request = std::find_if(all.all().begin(), all.all().end(), succeeded);
  ASSERT_NE(request, all.all().end());
  EXPECT_FALSE(
      receivers(requests::trace_request(*line, *request), Hop::HopOutcome::answered).empty());
}

TEST_F(Relayed, AJobIsFollowedThroughItsQueueAndEveryAttempt) {
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = 1ms;
  system.groups.push_back(
      group("queue", "queue", 1, {"workers"}, {{"retry_delay", "30ms"}, {"max_attempts", "100"}}));
  system.groups.push_back(group("producers", "producer", 1, {"queue"}, {{"rate", "30"}}));
  system.groups.push_back(group("workers", "service", 2, {},
                                {{"time", "20ms"},
                                 {"errors", "0.3"},
                                 {"to.queue.concurrency", "1"},
                                 {"to.queue.retry_pause", "0s"},
                                 {"to.queue.history", "on"}}));
  record_for(system, 3s);
  std::size_t again = 0;
  for (const auto& trace : traces(core::Function::send, 0s, 1s)) {
    const Hop& last = trace.hops.back();
    EXPECT_EQ(last.end, Hop::HopOutcome::processed);
    EXPECT_EQ(last.replied - last.arrived, core::Duration(20ms));
    EXPECT_NE(trace.sentence.find(" processed it after "), std::string::npos) << trace.sentence;
    if (last.attempt == 1) continue;
    ++again;
    EXPECT_EQ(trace.hops[trace.hops.size() - 2].end, Hop::HopOutcome::failed);
    EXPECT_GE(last.held, 30ms);
  }
  EXPECT_GT(again, 0u);
  for (const auto& request : all.all())
    if (request.at < core::kStart + 300ms) {
      EXPECT_EQ(requests::trace_request(*line, request).asked.function, core::Function::send)
          << "also from a poll";
    }
}

TEST_F(Relayed, APublicationIsFollowedToEverySubscriber) {
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = 1ms;
  system.groups.push_back(group("broker", "topic-broker", 1, {"readers"}, {}));
  system.groups.push_back(group("publisher", "users", 1, {"broker"}, {{"rate", "20"}}));
  system.groups.push_back(group("readers", "service", 2, {}, {{"to.broker.shared", "off"}}));
  record_for(system, 2s);
  for (const auto& trace : traces(core::Function::call, 100ms, 1s)) {
    EXPECT_EQ(trace.hops.at(0).end, Hop::HopOutcome::answered);
    EXPECT_EQ(receivers(trace, Hop::HopOutcome::processed),
              (std::set{node("readers-1"), node("readers-2")}));
  }
}

TEST_F(Relayed, ARecordIsFollowedToTheReplicasOfItsPartitionAndToItsConsumer) {
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = 1ms;
  system.groups.push_back(group("brokers", "broker", 3, {}, {}));
  system.groups.push_back(group("controller", "controller", 1, {"brokers"}, {}));
  system.groups.push_back(
      group("producers", "producer", 1, {"brokers"}, {{"rate", "20"}, {"acks", "all"}}));
  system.groups.push_back(group("readers", "consumer", 1, {"brokers"}, {}));
  record_for(system, 3s);
  const auto found = traces(core::Function::send, 1500ms, 2500ms);
  for (const auto& trace : found) {
    EXPECT_EQ(receivers(trace, Hop::HopOutcome::answered).size(), 2u);
    EXPECT_TRUE(awaits(trace));
    EXPECT_EQ(receivers(trace, Hop::HopOutcome::processed), std::set{node("R1")});
  }
  // An export traces all requests in one pass, with the same result. The space-time diagram shows
  // the same messages.
  requests::RequestTracer follower(*line);
  std::map<std::size_t, std::string> sentences;
  std::size_t row = 0;
  run->visit(0, run->size(), [&](const record::Event& e, core::BytesView body) {
    if (const auto trace = follower.process_event(row++, e, body))
      sentences[trace->request.row] = trace->sentence;
  });
  for (const auto& trace : found) EXPECT_EQ(sentences[trace.request.row], trace.sentence);
  requests::FocusRows rows(*line, requests::focus_on_request(*line, found.at(0).request.row));
  while (!rows.scan_more_rows()) {}
  for (const Hop& hop : found[0].hops)
    EXPECT_TRUE(std::binary_search(rows.rows().begin(), rows.rows().end(), hop.row));
}

TEST_F(Followed, ATimeoutIsToldFromTheBackOffAfterIt) {
  play({{"time", "80ms"}, {"workers", "100"}});
  const auto trace = requests::trace_request(*line, slowest());
  std::vector<Hop> tries;
  std::copy_if(trace.hops.begin(), trace.hops.end(), std::back_inserter(tries),
               [](const Hop& hop) { return hop.depth == 2; });
  ASSERT_EQ(tries.size(), 3u);
  EXPECT_EQ(tries[0].held, core::Duration{});
  for (std::size_t i = 1; i < 3; ++i) {
    EXPECT_EQ(tries[i - 1].ended - tries[i - 1].asked, core::Duration(50ms));
    EXPECT_GT(tries[i].held, core::Duration{});
    EXPECT_EQ(tries[i].asked - tries[i].held, tries[i - 1].ended);
  }
  EXPECT_NE(trace.sentence.find("% backing off"), std::string::npos) << trace.sentence;
}

TEST_F(Followed, ACacheSaysWhetherItHadTheKeyAndAFillIsNoRetry) {
  for (const bool aside : {false, true}) {
    all = {};
    world::System system{.machine = world::ideal_machine()};
    system.link.delay = 1ms;
    system.groups.push_back(group("stores", "service", 1, {}, {}));
    if (aside) system.groups.push_back(group("cache", "cache", 1, {}, {}));
    else
      system.groups.push_back(group("cache", "cache", 1, {"stores"}, {{"mode", "read_through"}}));
    if (aside) system.groups.push_back(group("front", "service", 1, {"cache", "stores"}, {}));
    system.groups.push_back(
        group("users", "users", 1, {aside ? "front" : "cache"}, {{"active", "off"}}));
    record_for(system, 0s);
    for (const char* const command :
         {"send users-1 put tea green", "crash cache-1", "restart cache-1", "send users-1 get tea",
          "send users-1 get tea"}) {
      world->apply(command);
      world->run_for(200ms);
    }
    while (!line->catch_up(1s)) {}
    all.scan_more_rows(*run, run->size());
    std::vector<std::string> notes;
    for (std::size_t i = 1; i < all.all().size(); ++i)
      for (const Hop& hop : requests::trace_request(*line, all.all()[i]).hops)
        if (hop.to == node("cache-1")) notes.push_back(hop.note + std::to_string(hop.attempt));
    using Notes = std::vector<std::string>;
    EXPECT_EQ(notes, (aside ? Notes{"miss1", "put1", "hit1"} : Notes{"miss1", "hit1"}));
  }
}

// A world never reuses an operation number, but a file may.
TEST(RequestTracer, IfTwoOperationsShareANumberTheFirstIsKept) {
  record::RunHeader header;
  header.nodes = {{core::NodeId(1), "U1", "users", "users"},
                  {core::NodeId(2), "S1", "service", "services"}};
  record::Recording run(header);
  std::uint64_t id = 0;
  const auto add = [&](record::EventKind kind, core::NodeId node, core::NodeId peer,
                       std::string_view type, std::uint64_t ref, const core::Bytes& body) {
    record::Event event;
    event.at = core::kStart + ++id * 1ms;
    event.id = id;
    event.kind = kind;
    event.node = node;
    event.peer = peer;
    event.ref = ref;
    event.type = static_cast<record::NameId>(run.names());
    run.on_name(event.type, type);
    run.on_event(event, body);
  };
  serving::Request question;
  question.id = 5;
  question.operation = 7;
  serving::Reply answer;
  answer.id = 5;
  const auto begun = core::encode(core::Invocation{7, 1, core::Function::get, "k", "", ""});
  using Kind = record::EventKind;
  add(Kind::invoke, core::NodeId(1), core::kNobody, "get", 7, begun);
  add(Kind::send, core::NodeId(1), core::NodeId(2), "Request", 0, core::encode(question));
  add(Kind::invoke, core::NodeId(1), core::kNobody, "get", 7, begun);
  add(Kind::send, core::NodeId(2), core::NodeId(1), "Reply", 0, core::encode(answer));
  add(Kind::complete, core::NodeId(1), core::kNobody, "ok", 7,
      core::encode(core::Completion{7, core::Outcome::ok}));
  timeline::Timeline line(run);
  while (!line.catch_up(1s)) {}
  requests::RequestTracer follower(line);
  std::vector<requests::Trace> traces;
  std::size_t row = 0;
  run.visit(0, run.size(), [&](const record::Event& e, core::BytesView body) {
    if (auto trace = follower.process_event(row++, e, body)) traces.push_back(std::move(*trace));
  });
  ASSERT_EQ(traces.size(), 1u);
  EXPECT_EQ(traces[0].hops.size(), 1u);
  EXPECT_EQ(traces[0].request.took, 4ms);
}

}  // namespace
