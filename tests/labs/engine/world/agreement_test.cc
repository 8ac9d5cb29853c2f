// A user of the agreement interface submits its own commands and applies them in the order in which
// they come back. Here that is a list of sayings, replicated on three nodes. Nothing more is
// needed, and any protocol will do.
#include <gtest/gtest.h>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/kind_of.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"

namespace chronicle {

struct Said {
  std::string words;
  FIELDS(Said, words)
};

template <consensus::Agreement Server>
class Node {
  core::Parts<Server, "order"> order_;

 public:
  static constexpr std::tuple kParts{&Node::order_};
  struct Durable : core::NoDurableState {
    core::DurableParts<Server, "order"> order;
    static constexpr std::tuple kParts{&Durable::order};
  };
  using Messages = core::Types<>;
  using Timers = core::Types<>;
  using Commands = core::Types<Said>;
  using Settings = typename Server::Settings;
  struct Insides {
    std::vector<std::string> said;
    FIELDS(Insides, said)
  };
  static constexpr std::array kAdminCommands{core::AdminCommand{"say WORD", "Add a word."}};
  static constexpr std::string_view kLeadingRole = "leader";

  Node(const core::Roster& roster, const Settings& settings, Durable durable) {
    order_.add_recovered(0, {roster, settings, durable.order.take(0)});
  }
  void start(core::Step& step) {
    order_.start(step);
    on_part(step, order_, 0);
  }
  void on_part(core::Step& step, core::Parts<Server, "order">&, std::uint64_t) {
    for (const consensus::Notification& news : order_.find(0)->drain_notifications()) {
      if (const auto* decided = std::get_if<consensus::DecidedCommand>(&news))
        said_.push_back(decided->command.as<Said>().value().words);
      if (const auto* restored = std::get_if<consensus::RestoredSnapshot>(&news))
        said_ = core::decode<std::vector<std::string>>(restored->state);
    }
    if (order_.find(0)->wants_snapshot(step))
      order_.with_part(step, 0, [&](Server& server) { server.compact(step, core::encode(said_)); });
  }
  void on_settings(core::Step&, const Settings&) {}
  std::string on_admin_command(core::Step& step, std::string_view words) {
    consensus::ProposeResult taken;
    order_.with_part(step, 0, [&](Server& server) {
      taken = server.propose(step, Said{core::split_words(words).at(1)});
    });
    on_part(step, order_, 0);
    return taken ? "" : "somebody else leads";
  }
  Insides insides() const { return {said_}; }
  core::RoleInfo role_info() const { return order_.find(0)->role_info(); }

 private:
  std::vector<std::string> said_;
};

}  // namespace chronicle

namespace {

using namespace std::chrono_literals;

template <class Server>
struct AnAgreement : testing::Test {
  static world::System three() {
    static const world::KindOf<chronicle::Node<Server>> kind({.name = "chronicle"});
    world::System system{.machine = world::ideal_machine()};
    system.groups.push_back({"nodes", &kind, 3, {}, {{"snapshot_after", "10"}}});
    system.link.delay = 1ms;
    return system;
  }
  void say(int from, int until) {
    for (int i = from; i < until; ++i) {
      world.apply("send leader say w" + std::to_string(i));
      world.run_for(20ms);
      told.push_back("w" + std::to_string(i));
    }
    world.run_for(500ms);
  }
  std::vector<std::string> heard(core::NodeId node) const {
    core::Bytes shown;
    EXPECT_TRUE(world.node(node)->insides("", shown));
    return core::decode<typename chronicle::Node<Server>::Insides>(shown).said;
  }

  world::SimulatedWorld world{three(), 1};
  std::vector<std::string> told;
};

using Protocols = testing::Types<raft::Server, paxos::Server>;
TYPED_TEST_SUITE(AnAgreement, Protocols);

TYPED_TEST(AnAgreement, GivesAllNodesTheSameStateThroughCrashesAndSnapshots) {
  this->world.run_for(1s);
  this->say(0, 15);
  for (const core::NodeId node : {1u, 2u, 3u}) EXPECT_EQ(this->heard(node), this->told) << node;
  this->world.apply("crash leader");
  this->world.run_for(1s);
  this->say(15, 40);
  this->world.apply("restart all");
  this->world.run_for(1s);
  for (const core::NodeId node : {1u, 2u, 3u}) EXPECT_EQ(this->heard(node), this->told) << node;
  this->world.apply("crash all");
  this->world.apply("restart all");
  this->world.run_for(1s);
  this->say(40, 41);  // A commit in this leader's term reveals the earlier commits.
  for (const core::NodeId node : {1u, 2u, 3u}) EXPECT_EQ(this->heard(node), this->told) << node;
  EXPECT_FALSE(this->world.has_violation());
}

TEST(AgreementText, ShowsCommandsInTheirOwnersTextForm) {
  const world::KindOf<chronicle::Node<raft::Server>> kind({.name = "chronicle"});
  const raft::AppendEntries message{1, 0, 0, 0, 0, {{1, chronicle::Said{"hello"}}}};
  const auto text = kind.message_text("order / AppendEntries", core::encode(message), {});
  ASSERT_TRUE(text);
  EXPECT_NE(text->find("Said{words=\"hello\"}"), std::string::npos) << *text;
}

// Running the same lab with another protocol takes one setting.
class InALab : public testing::TestWithParam<const char*> {};

TEST_P(InALab, OneSettingChoosesTheProtocol) {
  const std::string text = R"(# Lose the leader

```lab
family = "consensus"
number = 1
summary = "s"
```

```system
[link]
delay = "4ms"

[[group]]
name = "servers"
kind = ")" + std::string(GetParam()) +
                           R"("
count = 5

[[group]]
name = "clients"
kind = "users"
to = ["servers"]
settings = { rate = 0, sessions = 8, think = "20ms", mix.reads = 0.2, mix.counters = 0.2, mix.sets = 0.2, keys.count = 10, deadline = "5s" }
```

## Work

```until
count(leader) == 1
ops ok > 100
```

## Lose it, three times

```do
crash leader
wait 2s
restart all
isolate leader
wait 2s
heal
crash all
restart all
```

```until
gained(consensus_leader_elections_total) >= 3
count(leader) == 1 for 1s
ops ok > 100
linearizable
no violation
```
)";
  const guide::Lab lab = guide::read_lab("one-word", text, catalog::kind_resolver());
  world::SimulatedWorld world(lab.system, lab.seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  EXPECT_TRUE(guide::run_lab(lab, world, facts, {}).passed());
}
INSTANTIATE_TEST_SUITE_P(Each, InALab, testing::Values("raft", "paxos"),
                         [](const auto& item) { return std::string(item.param); });

}  // namespace
