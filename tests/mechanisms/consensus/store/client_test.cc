// The client of a replicated store: Raft paper, section 8; thesis, sections 6.2 and 6.3. There are
// no servers here; the test supplies the replies.
#include "mechanisms/consensus/store/client.h"

#include <gtest/gtest.h>

#include <set>

#include "mechanisms/consensus/store/store.h"
#include "tests/mechanisms/said.h"

namespace consensus {
namespace {

using namespace std::chrono_literals;
using core::Outcome;

ClientSettings quiet() {  // Issues nothing by itself.
  ClientSettings settings;
  settings.load.active = false;
  return settings;
}

// A client under test: it can be given commands and replies, made to wait, crashed and restarted.
class Desk {
 public:
  explicit Desk(const ClientSettings& settings = quiet(), std::uint64_t seed = 1)
      : settings_(settings), rng_(seed) {
    restart();
  }

  void restart() {
    client_.emplace(core::Roster{100, {100}, {{"servers", {1, 2, 3}}}}, settings_, disk_);
    timers_.clear();
    step([](Client& client, Client::Step& s) { client.start(s); });
  }
  std::string tell(std::string_view words) {
    std::string refused;
    step([&](Client& client, Client::Step& s) { refused = client.on_admin_command(s, words); });
    return refused;
  }
  void set(const ClientSettings& settings) {
    settings_ = settings;
    step([&](Client& client, Client::Step& s) { client.on_settings(s, settings); });
  }
  void fire(Client::TimerKind kind, std::uint64_t slot) {
    ASSERT_EQ(timers_.erase({kind, slot}), 1u) << "the timer is not set";
    step([&](Client& client, Client::Step& s) { client.on_timer(s, {kind, slot}); });
  }
  void reply(core::NodeId from, const Command& to, Status status,
             core::NodeId leader = core::kNobody, std::optional<std::string> value = {}) {
    const ClientReply m{to.session, to.serial, {status, std::move(value)}, leader};
    step([&](Client& client, Client::Step& s) { client.on_message(s, from, m); });
  }
  bool has_timer(Client::TimerKind kind, std::uint64_t slot) const {
    return timers_.count({kind, slot}) != 0;
  }

  // From the last step.
  std::vector<std::pair<core::NodeId, Command>> asked() const {
    std::vector<std::pair<core::NodeId, Command>> all;
    for (const auto& send : last_.sends)
      all.emplace_back(send.to, last_.read<ClientRequest>(send.message).value().command);
    return all;
  }
  core::NodeId target() const { return asked().at(0).first; }
  Command command() const { return asked().at(0).second; }
  const Client::Step& last() const { return last_; }
  // How the last step's operation ended.
  std::optional<Outcome> outcome() const {
    const auto ended = said::completions(last_);
    return ended.empty() ? std::nullopt : std::optional(ended[0].outcome);
  }
  const Client& client() const { return *client_; }

 private:
  template <class Handler>
  void step(const Handler& handler) {
    last_.clear();
    last_.rng = &rng_;
    last_.numbers = &numbers_;
    handler(*client_, last_);
    said::write_down(last_, disk_);
    for (const auto& change : last_.timers) {
      const std::pair timer{said::timer_kind<Client::TimerKind>(change), change.key};
      timers_.erase(timer);
      if (change.set) timers_.insert(timer);
    }
  }

  ClientSettings settings_;
  core::Rng rng_;
  core::UniqueNumbers numbers_;
  Client::Durable disk_;
  std::optional<Client> client_;
  std::set<std::pair<Client::TimerKind, std::uint64_t>> timers_;
  Client::Step last_;
};

// The slot for manually requested operations, next to its one regular session.
constexpr std::uint64_t kTold = 1;

TEST(ConsensusClient, TriesAgainWithTheSameSerialAtAnotherServer) {
  Desk d;
  ASSERT_EQ(d.tell("put k v"), "");
  ASSERT_EQ(said::invocations(d.last()).size(), 1u);
  const Command first = d.command();
  EXPECT_EQ(first.serial, 1u);
  std::set<core::NodeId> targets{d.target()};
  for (int i = 0; i < 2; ++i) {
    d.fire(Client::TimerKind::attempt, kTold);
    EXPECT_EQ(d.command(), first);
    EXPECT_TRUE(said::invocations(d.last()).empty()) << "it is the same operation";
    targets.insert(d.target());
  }
  EXPECT_EQ(targets, (std::set<core::NodeId>{1, 2, 3}));
}

TEST(ConsensusClient, AsksTheServerThatIsNamedAsLeader) {
  Desk d;
  d.tell("put k v");
  const Command first = d.command();
  const core::NodeId other = d.target() % 3 + 1;
  d.reply(d.target(), first, Status::not_leader, other);
  EXPECT_EQ(d.target(), other);
  EXPECT_EQ(d.command(), first);
}

TEST(ConsensusClient, AsksTheNextServerWhenNoLeaderIsNamed) {
  Desk d;
  d.tell("put k v");
  const core::NodeId first = d.target();
  d.reply(first, d.command(), Status::not_leader);
  EXPECT_EQ(d.target(), first % 3 + 1);
}

TEST(ConsensusClient, RemembersWhichServerAnswered) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Desk d(quiet(), seed);
    d.tell("put k v");
    d.reply(2, d.command(), Status::ok);
    ASSERT_EQ(d.outcome(), Outcome::ok);
    EXPECT_EQ(d.client().insides().leader, 2u);
    d.tell("put k w");
    EXPECT_EQ(d.target(), 2u);
    d.reply(2, d.command(), Status::not_leader);
    EXPECT_EQ(d.client().insides().leader, core::kNobody);
  }
}

TEST(ConsensusClient, AfterOnePassThroughAllServersItWaitsForTheTimeout) {
  Desk d;
  d.tell("put k v");
  const Command first = d.command();
  int asked = 0;
  while (!d.asked().empty() && asked < 100) {
    ++asked;
    d.reply(d.target(), first, Status::not_leader, d.target() % 3 + 1);
  }
  EXPECT_EQ(asked, 4);
  EXPECT_FALSE(d.outcome());
  d.fire(Client::TimerKind::attempt, kTold);
  EXPECT_EQ(d.command(), first);
  d.reply(d.target(), first, Status::not_leader, d.target() % 3 + 1);
  EXPECT_EQ(d.asked().size(), 1u) << "after the timeout it follows hints again";
}

TEST(ConsensusClient, EveryOperationAndEveryTimeoutStartsANewPassThroughAllServers) {
  Desk d;
  const auto turn = [&] {
    const Command asked = d.command();
    int hops = 0;
    while (!d.asked().empty() && hops < 100) {
      ++hops;
      d.reply(d.target(), asked, Status::not_leader, d.target() % 3 + 1);
    }
    return hops;
  };
  d.tell("put k v");
  const Command first = d.command();
  EXPECT_EQ(turn(), 4);
  d.fire(Client::TimerKind::attempt, kTold);
  EXPECT_EQ(turn(), 4);
  d.reply(1, first, Status::ok);
  ASSERT_EQ(d.outcome(), Outcome::ok);
  d.tell("put k w");
  ASSERT_EQ(d.command().session, first.session);
  EXPECT_EQ(turn(), 4) << "in the same session";
}

TEST(ConsensusClient, ARedirectFromAServerThatItNoLongerAsksIsIgnored) {
  Desk d;
  d.tell("put k v");
  const Command first = d.command();
  const core::NodeId before = d.target();
  d.fire(Client::TimerKind::attempt, kTold);
  d.reply(before, first, Status::not_leader, before);
  EXPECT_TRUE(d.asked().empty());
}

// That server may have accepted the write before it stepped down, and the write may still be
// committed.
TEST(ConsensusClient, NeverReportsAWriteAsFailedBecauseAServerDoesNotLead) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Desk d(quiet(), seed);
    core::Rng rng(seed);
    d.tell("put k v");
    const Command first = d.command();
    for (int i = 0; i < 50; ++i) {
      if (!d.asked().empty() && rng.chance(0.7))
        d.reply(d.target(), first, Status::not_leader, static_cast<core::NodeId>(rng.below(4)));
      else d.fire(Client::TimerKind::attempt, kTold);
      ASSERT_FALSE(d.outcome());
      for (const auto& [to, command] : d.asked()) ASSERT_EQ(command, first);
    }
    d.fire(Client::TimerKind::give_up, kTold);
    EXPECT_EQ(d.outcome(), Outcome::unknown);
  }
}

TEST(ConsensusClient, GivesUpWithUnknownAndNeverUsesThatSessionAgain) {
  Desk d;
  d.tell("put k v");
  const Command first = d.command();
  d.fire(Client::TimerKind::give_up, kTold);
  EXPECT_EQ(d.outcome(), Outcome::unknown);
  EXPECT_FALSE(d.has_timer(Client::TimerKind::attempt, kTold));
  EXPECT_EQ(d.client().insides().unknown, 1u);
  d.tell("put k w");
  EXPECT_NE(d.command().session, first.session);
  EXPECT_EQ(d.command().serial, 1u);
  d.reply(1, first, Status::ok);
  EXPECT_FALSE(d.outcome()) << "the late answer to what was given up ends nothing";
}

TEST(ConsensusClient, AnExpiredSessionGivesAnUnknownOutcome) {
  Desk d;
  d.tell("put k v");
  const Command first = d.command();
  d.reply(1, first, Status::expired);
  EXPECT_EQ(d.outcome(), Outcome::unknown);
  d.tell("put k w");
  EXPECT_NE(d.command().session, first.session);
}

TEST(ConsensusClient, AnOperationThatTheStoreRejectedHasFailed) {
  for (const Status status : {Status::mismatch, Status::absent}) {
    Desk d;
    d.tell("cas k a b");
    EXPECT_EQ(d.command().expected, "a");
    EXPECT_EQ(d.command().value, "b");
    d.reply(1, d.command(), status);
    EXPECT_EQ(d.outcome(), Outcome::failed);
  }
}

TEST(ConsensusClient, NumbersTheOperationsOfASessionConsecutively) {
  Desk d;
  d.tell("put k v");
  const Command first = d.command();
  d.reply(1, first, Status::ok);
  EXPECT_FALSE(d.has_timer(Client::TimerKind::attempt, kTold));
  EXPECT_FALSE(d.has_timer(Client::TimerKind::give_up, kTold));
  d.tell("get k");
  const Command second = d.command();
  EXPECT_EQ(second.session, first.session);
  EXPECT_EQ(second.serial, 2u);
  d.reply(1, first, Status::ok, 1, "late");
  EXPECT_FALSE(d.outcome()) << "an answer to an earlier operation is none to this one";
  d.reply(1, second, Status::ok, 1, "v");
  ASSERT_EQ(d.outcome(), Outcome::ok);
  EXPECT_EQ(said::completions(d.last())[0].value, "v");
}

TEST(ConsensusClient, ConcurrentManualOperationsHaveTheirOwnSessions) {
  Desk d;
  std::set<std::uint64_t> sessions;
  for (int i = 0; i < 5; ++i) {
    d.tell("put k v");
    EXPECT_TRUE(sessions.insert(d.command().session).second);
  }
  EXPECT_EQ(d.client().insides().open, 5u);
}

TEST(ConsensusClient, AsksOneServerOnlyIfItIsToldTo) {
  ClientSettings settings = quiet();
  settings.load.only_server = 3;
  Desk d(settings);
  d.tell("put k v");
  const Command first = d.command();
  EXPECT_EQ(d.target(), 3u);
  d.reply(3, first, Status::not_leader, 1);
  EXPECT_TRUE(d.asked().empty());
  d.fire(Client::TimerKind::attempt, kTold);
  EXPECT_EQ(d.target(), 3u);
  EXPECT_EQ(d.command(), first);
}

TEST(ConsensusClient, RejectsUnknownCommands) {
  Desk d;
  for (const char* words : {"", "jump", "put k", "put k v w", "get", "cas k a"}) {
    EXPECT_NE(d.tell(words).find("expected one of: get K"), std::string::npos) << words;
    EXPECT_TRUE(d.asked().empty());
  }
}

TEST(ConsensusClient, BeginsTheNextOperationWhenTheLastHasEnded) {
  ClientSettings settings;
  settings.load.sessions = 2;
  Desk d(settings);
  ASSERT_EQ(d.asked().size(), 2u);
  const Command command = d.asked()[0].second;
  d.reply(1, command, Status::ok);
  ASSERT_EQ(d.asked().size(), 1u);
  EXPECT_EQ(d.client().insides().open, 2u);
  const Command two = d.command();
  settings.load.active = false;
  d.set(settings);
  d.reply(1, two, Status::ok);
  EXPECT_EQ(d.outcome(), Outcome::ok) << "what was begun is ended";
  EXPECT_TRUE(d.asked().empty());
  settings.load.active = true;
  d.set(settings);
  EXPECT_EQ(d.asked().size(), 1u) << "the other session is still busy";
}

TEST(ConsensusClient, WaitsForItsThinkTimeBetweenOperations) {
  ClientSettings settings;
  settings.load.think = 10ms;
  Desk d(settings);
  EXPECT_TRUE(d.asked().empty());
  d.fire(Client::TimerKind::think, 0);
  ASSERT_EQ(d.asked().size(), 1u);
  d.reply(1, d.command(), Status::ok);
  EXPECT_TRUE(d.asked().empty());
  EXPECT_TRUE(d.has_timer(Client::TimerKind::think, 0));
}

TEST(ConsensusClient, WithARateItIssuesOnlyWhatFindsAFreeSession) {
  ClientSettings settings;
  settings.load.rate = 100;
  settings.load.sessions = 2;
  Desk d(settings);
  EXPECT_TRUE(d.asked().empty());
  for (int i = 0; i < 2; ++i) {
    d.fire(Client::TimerKind::arrival, 0);
    EXPECT_EQ(d.asked().size(), 1u);
  }
  d.fire(Client::TimerKind::arrival, 0);
  EXPECT_TRUE(d.asked().empty());
  EXPECT_TRUE(d.has_timer(Client::TimerKind::arrival, 0));
}

// Reads that bypass the log never reach the store, which must still recognize a session's first
// write.
TEST(ConsensusClient, ASessionThatHasOnlyReadSoFarCanStillWrite) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Desk d(quiet(), seed);
    core::Rng rng(seed);
    Store store;
    d.tell("get k");
    std::uint64_t writes = 0;
    for (int i = 0; i < 200; ++i) {
      const Command command = d.command();
      const bool get = command.function == Function::get;
      const Result result = get ? store.read(command.key) : store.apply(command, false);
      writes += get ? 0 : 1;
      ASSERT_EQ(result.status, Status::ok) << i;
      d.reply(1, command, result.status);
      d.tell(rng.chance(0.5) ? "get k" : "put k v");
    }
    EXPECT_EQ(store.applied_count(), writes);
  }
}

}  // namespace
}  // namespace consensus
