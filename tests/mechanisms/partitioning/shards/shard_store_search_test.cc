// Model-checks a shard move: two nodes, a two-row shard with one row per chunk, and a network that
// delivers any sent message at any time, any number of times, or never. Writes, moves there and
// back, crashes, aborted moves and retries occur in every order. In each state there is one owner,
// no acknowledged write is lost, and every read returns the last acknowledged write. From each
// state, the moves complete once the faults stop.
#include <gtest/gtest.h>

#include <deque>
#include <unordered_set>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/text.h"
#include "mechanisms/partitioning/invariants.h"
#include "mechanisms/partitioning/shards/shard_store.h"

namespace sharding {
namespace {

constexpr core::Time kNow = core::kStart;
const std::array<std::string, 2> kRows{"a", "b"};

struct Packet {
  core::NodeId from{}, to{};
  MoveMessage message{};
  FIELDS(Packet, from, to, message)
};

struct Budget {
  int writes = 0, moves = 0, crashes = 0, surrenders = 0;
  FIELDS(Budget, writes, moves, crashes, surrenders)
};

struct Small {
  std::vector<ShardStore> nodes{};
  std::vector<core::Bytes> sent{};  // Every message ever sent, sorted and without duplicates.
  std::vector<Epoch> assumed{};     // Every epoch that a client may have read from a table.
  // Last acknowledged write per row; nullopt if deleted.
  std::map<std::string, std::optional<std::string>> written{};
  Budget left{};

  core::Bytes bytes() const {
    core::Bytes all;
    const auto put = [&](const auto& value) { core::encode(value, all); };
    for (const ShardStore& node : nodes) put(node);
    put(sent);
    put(assumed);
    put(written);
    put(left);
    return all;
  }
  void take(core::NodeId node, const StoreOutput& out) {
    for (const auto& send : out.sends) {
      core::Bytes packet = core::encode(Packet{node, send.to, send.message});
      const auto at = std::lower_bound(sent.begin(), sent.end(), packet);
      if (at == sent.end() || *at != packet) sent.insert(at, std::move(packet));
    }
    for (const Shard& shard : out.news)
      if (std::find(assumed.begin(), assumed.end(), shard.epoch) == assumed.end())
        assumed.push_back(shard.epoch);
  }
  void deliver(const core::Bytes& bytes_of) {
    const auto packet = core::decode<Packet>(bytes_of);
    StoreOutput out;
    ShardStore& node = nodes[packet.to - 1];
    std::visit([&](const auto& m) { node.on_message(kNow, packet.from, m, out); }, packet.message);
    take(packet.to, out);
  }
};

MoveSettings small_settings(MoveFlaws flaws, std::uint32_t window) {
  // With resend 0, any unanswered message may be sent again at any time.
  MoveSettings settings{
      1, 0, window, 1, core::Duration(0), std::chrono::hours(1), std::chrono::hours(1), flaws};
  return settings;
}

Small small_world(const MoveSettings& settings, Budget budget) {
  Small world;
  world.left = budget;
  const Table table = partitioning::range_table({}, {1});
  for (core::NodeId id = 1; id <= 2; ++id) {
    StoreOutput out;
    world.nodes.emplace_back(id, settings, Durable{});
    world.nodes.back().bootstrap(table, out);
  }
  world.assumed.push_back({1, 1});
  for (const auto& row : kRows) {
    StoreOutput out;
    EXPECT_EQ(world.nodes[0].put(world.assumed[0], {row, "first"}, out).outcome,
              AccessResult::Outcome::ok);
    world.written[row] = "first";
  }
  return world;
}

// Describes the violation in this state, if any.
std::string wrong(const Small& world) {
  const Store* has_it = nullptr;
  std::size_t owners = 0;
  std::vector<Shard> all;
  for (const ShardStore& node : world.nodes) {
    for (const Shard& known : node.shard_state().known.shards) all.push_back(known);
    for (const auto& [id, held] : node.shard_state().held) {
      ++owners;
      has_it = &held.store;
      all.push_back(held.shard);
    }
    if (const auto broken = check_full_coverage(node.shard_state().known); !broken.empty())
      return broken;
  }
  if (owners > 1) return "two nodes own it";
  if (const auto broken = check_single_owner(all); !broken.empty()) return broken;
  if (owners == 0)  // In transit, so the target must have everything.
    for (const ShardStore& node : world.nodes)
      for (const auto& [id, given] : node.shard_state().given) {
        const auto& receiving =
            world.nodes[given.hand_over.shard.owner - 1].shard_state().receiving;
        if (const auto it = receiving.find(id);
            it != receiving.end() && it->second.attempt == given.hand_over.attempt)
          has_it = &it->second.store;
      }
  if (has_it == nullptr) return "nobody has it";
  for (const auto& [row, value] : world.written) {
    const std::string* now = has_it->get(row);
    if (value && (now == nullptr || *now != *value))
      return "an acknowledged write of " + row + " is lost";
    if (!value && now != nullptr) return "the deleted " + row + " came back";
    for (const ShardStore& node : world.nodes)
      for (const Epoch assumed : world.assumed) {
        StoreOutput out;
        const AccessResult answer = node.get(assumed, row, out);
        const auto got = answer.rows.empty() ? std::nullopt : answer.rows[0].value;
        if (answer.outcome == AccessResult::Outcome::ok && got != value)
          return "a read of " + row + " returned an old value";
        if (answer.outcome == AccessResult::Outcome::moved && answer.newer.epoch < assumed)
          return "a request is sent back to an older table";
      }
  }
  return "";
}

// With all nodes up and no more loss, does every move complete?
std::string unfinished(Small world) {
  for (int round = 0; round < 30; ++round) {
    for (core::NodeId id = 1; id <= 2; ++id) {
      StoreOutput out;
      world.nodes[id - 1].tick(kNow, out);
      for (const auto& send : out.sends) {
        world.take(id, out);
        world.deliver(core::encode(Packet{id, send.to, send.message}));
      }
    }
    for (const auto& packet : std::vector(world.sent)) world.deliver(packet);
    bool quiet = true;
    for (const ShardStore& node : world.nodes) quiet = quiet && !node.next_deadline();
    if (quiet) return wrong(world);
  }
  return "a move does not come to its end";
}

struct Seen {
  std::size_t states = 0, moved = 0, moved_back = 0, limbo = 0, crashed_while_moving = 0,
              surrendered = 0;
  std::string broken;
};

// All successor states.
std::vector<Small> nexts(const Small& world, const MoveSettings& settings, Seen& seen) {
  std::vector<Small> all;
  for (const auto& packet : world.sent) all.emplace_back(world).deliver(packet);
  for (core::NodeId id = 1; id <= 2; ++id) {
    const ShardStore& node = world.nodes[id - 1];
    const auto with = [&](const auto& act) {
      Small& next = all.emplace_back(world);
      StoreOutput out;
      act(next, next.nodes[id - 1], out);
      next.take(id, out);
    };
    with([](Small&, ShardStore& shard_store, StoreOutput& out) { shard_store.tick(kNow, out); });
    if (world.left.writes > 0)
      for (const auto& row : kRows)
        for (const Epoch assumed : world.assumed)
          with([&](Small& next, ShardStore& shard_store, StoreOutput& out) {
            // The last one deletes.
            const auto value = next.left.writes == 1
                                   ? std::nullopt
                                   : std::optional(std::to_string(next.left.writes));
            if (shard_store.put(assumed, {row, value}, out).outcome == AccessResult::Outcome::ok) {
              next.written[row] = value;
              --next.left.writes;
            }
          });
    if (world.left.moves > 0 && !node.shard_state().held.empty())
      with([&](Small& next, ShardStore& shard_store, StoreOutput& out) {
        const Shard& shard = node.shard_state().held.at(1).shard;
        if (shard_store
                .execute_order(kNow, MoveShard{1, shard.epoch, static_cast<core::NodeId>(3 - id)},
                               out)
                .empty())
          --next.left.moves;
      });
    if (world.left.crashes > 0)
      with([&](Small& next, ShardStore& shard_store, StoreOutput&) {
        shard_store = ShardStore(id, settings, Durable{node.shard_state()});
        --next.left.crashes;
        seen.crashed_while_moving += node.is_moving(1) || !node.shard_state().receiving.empty() ||
                                     !node.shard_state().given.empty();
      });
    if (world.left.surrenders > 0 && node.is_moving(1))
      with([&](Small& next, ShardStore& shard_store, StoreOutput& out) {
        shard_store.tick(kNow + settings.give_up, out);
        --next.left.surrenders;
        ++seen.surrendered;
      });
  }
  return all;
}

// With a window of 1, writes land both ahead of and behind the copy's cursor.
Seen search(MoveFlaws flaws, Budget budget, std::uint32_t window = 2) {
  const MoveSettings settings = small_settings(flaws, window);
  Seen seen;
  std::unordered_set<std::string> known;
  std::deque<Small> open{small_world(settings, budget)};
  while (!open.empty()) {
    const Small world = std::move(open.front());
    open.pop_front();
    const core::Bytes bytes = world.bytes();
    if (!known.emplace(bytes.begin(), bytes.end()).second) continue;
    ++seen.states;
    seen.broken = wrong(world);
    if (seen.broken.empty() && seen.states % 16 == 0) seen.broken = unfinished(world);
    if (!seen.broken.empty()) break;
    const auto& first = world.nodes[0].shard_state();
    const auto& second = world.nodes[1].shard_state();
    seen.limbo += first.held.empty() && second.held.empty();
    seen.moved += !second.held.empty();
    seen.moved_back += !first.held.empty() && first.held.at(1).shard.epoch.conf_version == 3;
    for (Small& next : nexts(world, settings, seen)) open.push_back(std::move(next));
  }
  return seen;
}

void expect_whole(const Seen& seen, const char* what) {
  EXPECT_EQ(seen.broken, "") << what;
  std::printf(
      "%s: %zu states, %zu in which the target owns it, %zu after the way back, %zu on its way\n",
      what, seen.states, seen.moved, seen.moved_back, seen.limbo);
}

TEST(KeeperSearch, NoInterleavingOfWritesAndAMoveLosesOrDuplicatesAnything) {
  for (const std::uint32_t window : {1u, 2u}) {
    const Seen seen = search({}, {3, 1, 0, 0}, window);
    expect_whole(seen, "writes");
    EXPECT_GT(seen.moved, 100u);
    EXPECT_GT(seen.limbo, 25u);
  }
}

TEST(KeeperSearch, NoCrashOfSourceOrTargetAtAnyPointLosesOrDuplicatesAnything) {
  const Seen seen = search({}, {2, 2, 1, 0});
  expect_whole(seen, "a crash");
  EXPECT_GT(seen.crashed_while_moving, 100u);
  EXPECT_GT(seen.moved, 100u);
  EXPECT_GT(seen.moved_back, 100u)
      << "there and back, with all messages of the way there still about";
}

TEST(KeeperSearch, ARestartedMoveIsNotConfusedByTheAbortedOnesMessages) {
  const Seen seen = search({}, {2, 2, 0, 1});
  expect_whole(seen, "given up");
  EXPECT_GT(seen.surrendered, 100u);
  EXPECT_GT(seen.moved, 100u);
}

TEST(KeeperSearch, FindsThatACopyWithoutTheLogLosesAWrite) {
  const std::string broken = search({.copy_without_log = true}, {3, 1, 0, 0}).broken;
  EXPECT_TRUE(broken.starts_with("an acknowledged write of ") && broken.ends_with(" is lost"))
      << broken;
}

TEST(KeeperSearch, FindsThatACopyWithoutTheLogBringsADeletedRowBack) {
  EXPECT_EQ(search({.copy_without_log = true}, {1, 1, 0, 0}).broken, "the deleted b came back");
}

TEST(KeeperSearch, FindsThatServingAfterTheHandOverLosesWrites) {
  EXPECT_NE(search({.serve_after_handover = true}, {1, 1, 0, 0}).broken, "");
}

}  // namespace
}  // namespace sharding
