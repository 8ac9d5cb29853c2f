// Read replicas of shards: one test per claim, then all claims at random, with three nodes, a lossy
// network, writes, moves, splits, merges and crashes. A complete copy must equal its owner's data
// as of the write with the same number.
#include "mechanisms/partitioning/shards/read_replicas.h"

#include <gtest/gtest.h>

#include <map>
#include <variant>

#include "mechanisms/core/codec.h"
#include "mechanisms/partitioning/shards/shard_store.h"

namespace sharding {
namespace {

using std::chrono::milliseconds;

// Nodes with their shards and copies, wired as in the server. Messages wait here until they are
// delivered.
class Readers {
 public:
  struct Flight {
    core::NodeId from{}, to{};
    std::variant<MoveMessage, ReadReplicaMessage> message{};
  };

  explicit Readers(const ReadReplicaSettings& copying, const Table& table,
                   const MoveSettings& moving = quick())
      : copy_settings(copying), move_settings(moving) {
    disks.resize(3);
    for (core::NodeId id = 1; id <= 3; ++id) {
      shard_stores.emplace_back(id, moving, Durable{});
      copies.emplace_back(id, copying);
      StoreOutput out;
      shard_stores.back().bootstrap(table, out);
      settle(id, out);
    }
  }
  static MoveSettings quick() {
    MoveSettings settings;
    settings.rate = 0;
    return settings;
  }
  ShardStore& shard_store(core::NodeId id) { return shard_stores[id - 1]; }
  ReadReplicas& copy(core::NodeId id) { return copies[id - 1]; }

  void put(core::NodeId owner, const std::string& point, std::optional<std::string> value) {
    StoreOutput out;
    shard_store(owner).put({}, {point, std::move(value)}, out);
    settle(owner, out);
  }
  template <class KeyOrder>
  std::string order(core::NodeId owner, const KeyOrder& key_order) {
    StoreOutput out;
    std::string why;
    if constexpr (std::is_same_v<KeyOrder, MoveShard>)
      why = shard_store(owner).execute_order(now, key_order, out);
    else why = shard_store(owner).execute_order(key_order, out);
    settle(owner, out);
    return why;
  }
  void tick(core::NodeId id) {
    StoreOutput out;
    if (const auto due = shard_store(id).next_deadline(); due && *due <= now)
      shard_store(id).tick(now, out);
    settle(id, out);
    ReadReplicaOutput more;
    copy(id).tick(now, shard_store(id).shard_state(), more);
    send(id, more);
  }
  void deliver(const Flight& flight) {
    StoreOutput out;
    ReadReplicaOutput more;
    const core::NodeId to = flight.to;
    if (const auto* move = std::get_if<MoveMessage>(&flight.message))
      std::visit([&](const auto& m) { shard_store(to).on_message(now, flight.from, m, out); },
                 *move);
    if (const auto* item = std::get_if<ReadReplicaMessage>(&flight.message)) {
      if (const auto* ask = std::get_if<FetchCopy>(item))
        copy(to).on_message(flight.from, *ask, shard_store(to).shard_state(), more);
      if (const auto* rows = std::get_if<CopyRows>(item))
        copy(to).on_message(now, flight.from, *rows, more);
      if (const auto* writes = std::get_if<CopyWrites>(item)) {
        StoreOutput learned;
        shard_store(to).update_route(writes->shard, learned);
        settle(to, learned);
        copy(to).on_message(now, flight.from, *writes, shard_store(to).shard_state().known, rng,
                            more);
      }
    }
    settle(to, out);
    send(to, more);
  }
  // Delivers all messages in flight, and any that they cause.
  void deliver_all() {
    for (int i = 0; i < 10'000 && !flights.empty(); ++i) {
      const Flight first = flights.front();
      flights.erase(flights.begin());
      deliver(first);
    }
  }
  void crash(core::NodeId id) {
    Durable back;
    for (const DurableChange& change : disks[id - 1].write_snapshot()) back.apply(change);
    shard_stores[id - 1] = ShardStore(id, move_settings, back);
    copies[id - 1] = ReadReplicas(id, copy_settings);
    StoreOutput out;
    settle(id, out);
  }
  // A node's complete copy of a shard, or null.
  const ReadReplica* whole(core::NodeId id, ShardId shard = 1) {
    const auto it = copy(id).all().find(shard);
    return it == copy(id).all().end() || !it->second.is_complete() ? nullptr : &it->second;
  }

  ReadReplicaSettings copy_settings;
  MoveSettings move_settings;
  core::Time now = core::kStart;
  core::Rng rng{5};
  std::vector<ShardStore> shard_stores;
  std::vector<ReadReplicas> copies;
  std::vector<Durable> disks;
  std::vector<Flight> flights;
  // The rows after each write, by shard, range version and write number.
  std::map<std::tuple<ShardId, std::uint64_t, std::uint64_t>, Store> history;
  std::uint32_t begun = 0;

 private:
  void settle(core::NodeId id, const StoreOutput& out) {
    ReadReplicaOutput more;
    const ShardState& kept = shard_store(id).shard_state();
    for (const DurableChange& change : out.changes) {
      disks[id - 1].apply(change);
      if (const auto* wrote = std::get_if<SaveRow>(&change))
        copy(id).on_write(kept.held.at(wrote->shard), wrote->row, more);
    }
    for (const auto& [shard, held] : kept.held)
      history.try_emplace({shard, held.shard.epoch.version, held.sequence}, held.store);
    copy(id).reconcile(now, kept, more);
    for (const auto& item : out.sends) flights.push_back({id, item.to, item.message});
    send(id, more);
  }
  void send(core::NodeId id, const ReadReplicaOutput& out) {
    begun += out.begun;
    for (const auto& item : out.sends)
      flights.push_back(
          {id, item.to, core::decode<ReadReplicaMessage>(core::encode(item.message))});
  }
};

ReadReplicaSettings copy_rules() {
  ReadReplicaSettings settings;
  settings.announce = milliseconds(10);
  settings.resend = milliseconds(10);
  settings.max_lag = milliseconds(100);
  settings.chunk_bytes = 1;
  settings.backlog = 20;
  return settings;
}

// Node 1 owns everything, and node 2 is assigned a copy.
struct CopyOfAll : testing::Test {
  Table table = partitioning::range_table({}, {1, 2, 3}, 1);
  Readers world{copy_rules(), table};
  const ReadReplica* serving(core::NodeId id = 2, Epoch epoch = {1, 1}) {
    return world.copy(id).find_serving_replica(world.now, epoch, "a");
  }
};

TEST_F(CopyOfAll, IsFilledAndThenReceivesEachWriteInOrder) {
  for (const char* key : {"a", "b", "c"}) world.put(1, key, "old");
  world.deliver_all();
  ASSERT_NE(serving(), nullptr);
  EXPECT_EQ(serving()->store, world.shard_store(1).shard_state().held.at(1).store);
  world.put(1, "a", "new");
  world.put(1, "b", std::nullopt);
  EXPECT_EQ(*serving()->store.get("a"), "old")
      << "the owner has answered, and the copy has not heard of it: a stale read";
  world.deliver_all();
  EXPECT_EQ(serving()->store, world.shard_store(1).shard_state().held.at(1).store);
  EXPECT_EQ(world.begun, 1u);
}

TEST_F(CopyOfAll, IsNotReadBeforeItIsComplete) {
  for (const char* key : {"a", "b", "c"}) world.put(1, key, "old");
  // Deliver the announcement and the first rows, and nothing after that.
  for (int i = 0; i < 4 && !world.flights.empty(); ++i) {
    const auto first = world.flights.front();
    world.flights.erase(world.flights.begin());
    world.deliver(first);
  }
  ASSERT_EQ(world.copy(2).all().size(), 1u);
  EXPECT_EQ(serving(), nullptr);
  EXPECT_TRUE(world.copy(2).should_have_copy({1, 1}, "a"));
  world.deliver_all();
  EXPECT_NE(serving(), nullptr);
}

TEST_F(CopyOfAll, IncludesWritesMadeWhileItWasFilled) {
  for (const char* key : {"a", "b", "c", "d"}) world.put(1, key, "old");
  for (int i = 0; i < 200 && !world.flights.empty(); ++i) {
    const auto first = world.flights.front();
    world.flights.erase(world.flights.begin());
    if (i < 12) world.put(1, std::string(1, "abcd"[i % 4]), std::to_string(i));
    world.deliver(first);
  }
  ASSERT_NE(serving(), nullptr);
  EXPECT_EQ(serving()->store, world.shard_store(1).shard_state().held.at(1).store);
}

TEST_F(CopyOfAll, RequestsALostWriteAndRebuildsIfTheOwnerNoLongerHasIt) {
  world.put(1, "a", "1");
  world.deliver_all();
  world.put(1, "a", "2");
  world.flights.clear();  // Lost.
  world.put(1, "b", "3");
  world.deliver_all();
  ASSERT_NE(serving(), nullptr);
  EXPECT_EQ(*serving()->store.get("a"), "2");
  EXPECT_EQ(world.begun, 1u);
  for (int i = 0; i < 30; ++i) world.put(1, "a", std::to_string(i));
  world.flights.clear();
  world.now += milliseconds(10);
  world.tick(1);
  world.deliver_all();
  EXPECT_EQ(world.begun, 2u) << "more than the backlog";
  ASSERT_NE(serving(), nullptr);
  EXPECT_EQ(*serving()->store.get("a"), "29");
}

TEST_F(CopyOfAll, IsNotReadAfterALongSilenceFromTheOwner) {
  world.deliver_all();
  world.now += milliseconds(100);
  EXPECT_NE(serving(), nullptr);
  world.now += milliseconds(1);
  EXPECT_EQ(serving(), nullptr);
  world.tick(1);
  world.deliver_all();
  EXPECT_NE(serving(), nullptr);
}

TEST_F(CopyOfAll, IsReadAtTheEpochThatTheReaderAssumesAndAtNoOther) {
  world.deliver_all();
  EXPECT_EQ(serving(2, {1, 2}), nullptr);
  ASSERT_EQ(world.order(1, SetReadReplicas{1, {1, 1}, {2, 3}}), "");
  world.deliver_all();
  EXPECT_EQ(serving(2, {1, 1}), nullptr);
  EXPECT_NE(serving(2, {1, 2}), nullptr);
  EXPECT_NE(serving(3, {1, 2}), nullptr);
  EXPECT_EQ(world.begun, 2u) << "that another has a copy, too, made nobody's anew";
  ASSERT_EQ(world.order(1, SetReadReplicas{1, {1, 2}, {3}}), "");
  world.deliver_all();
  EXPECT_EQ(serving(3, {1, 3})->shard.replicas, std::vector<core::NodeId>{3});
}

TEST_F(CopyOfAll, SurvivesAMoveOfItsShardAndIsDroppedOnASplit) {
  world.put(1, "a", "1");
  world.put(1, "n", "1");
  world.deliver_all();
  ASSERT_EQ(world.order(1, MoveShard{1, {1, 1}, 3}), "");
  world.deliver_all();
  ASSERT_NE(serving(2, {1, 2}), nullptr);
  EXPECT_EQ(world.begun, 1u);
  world.put(3, "a", "2");
  world.deliver_all();
  EXPECT_EQ(*serving(2, {1, 2})->store.get("a"), "2");
  ASSERT_EQ(world.order(3, SplitShard{1, {1, 2}, "m", 7}), "");
  world.deliver_all();
  EXPECT_EQ(serving(2, {1, 2}), nullptr);
  ASSERT_NE(serving(2, {2, 2}), nullptr);
  EXPECT_EQ(serving(2, {2, 2})->store.size(), 1u);
  EXPECT_EQ(world.begun, 3u) << "one of each half";
}

TEST_F(CopyOfAll, IsRebuiltAfterACrashAndIgnoresEarlierMessages) {
  world.put(1, "a", "1");
  world.put(1, "b", "1");
  const auto announced = world.flights.front();
  world.deliver(announced);
  const auto asked = world.flights.back();
  world.deliver(asked);
  const auto late = world.flights.back();  // A chunk of the copy from before the crash.
  world.crash(2);
  EXPECT_EQ(serving(), nullptr);
  world.flights.clear();
  world.put(1, "a", "2");
  world.deliver_all();
  ASSERT_NE(serving(), nullptr);
  const ReadReplica before = *serving();
  world.deliver(late);
  EXPECT_EQ(*serving(), before);
}

// --- At random.

class CopyChaos {
 public:
  CopyChaos(std::uint64_t seed, const ReadReplicaSettings& settings)
      : rng_(seed), world_(settings, partitioning::range_table({"g", "p"}, {1, 2, 3}, 2), moves()) {
    world_.rng = core::Rng(seed + 100);
  }
  static MoveSettings moves() {
    MoveSettings settings;
    settings.chunk_bytes = 40;
    settings.rate = 0;
    settings.resend = milliseconds(20);
    settings.give_up = milliseconds(300);
    settings.write_pause = milliseconds(100);
    return settings;
  }
  void run(int steps) {
    for (int i = 0; i < steps && broken.empty(); ++i) {
      world_.now += core::Duration(rng_.below(4'000'000));
      switch (rng_.below(14)) {
        case 0:
          order();
          break;
        case 1:
          if (rng_.chance(0.1)) {
            world_.crash(node());
            ++crashes;
          }
          break;
        case 2:
        case 3:
          for (core::NodeId id = 1; id <= 3; ++id) world_.tick(id);
          break;
        case 4:
        case 5:
        case 6:
        case 7: {
          const std::string point(1, static_cast<char>('a' + rng_.below(26)));
          const bool deleted = rng_.chance(0.2);
          for (core::NodeId id = 1; id <= 3; ++id)
            world_.put(id, point, deleted ? std::nullopt : std::optional(std::to_string(i)));
          break;
        }
        default:
          deliver();
      }
      look();
    }
  }
  void heal() {
    for (int i = 0; i < 300 && broken.empty(); ++i) {
      world_.now += milliseconds(5);
      for (core::NodeId id = 1; id <= 3; ++id) world_.tick(id);
      world_.deliver_all();
      look();
    }
    for (core::NodeId id = 1; id <= 3 && broken.empty(); ++id)
      for (const auto& [shard, held] : world_.shard_store(id).shard_state().held)
        for (const core::NodeId other : held.shard.replicas) {
          const ReadReplica* copy = world_.whole(other, shard);
          if (copy == nullptr || copy->store != held.store)
            broken = "a copy has not become what its owner has";
          else ++equal;
        }
  }
  std::uint32_t begun() const { return world_.begun; }

  int crashes = 0, checked = 0, equal = 0, orders = 0;
  std::string broken;

 private:
  core::NodeId node() { return static_cast<core::NodeId>(1 + rng_.below(3)); }
  // Picks any message in flight, so they are reordered. Some are lost, and some are duplicated.
  void deliver() {
    if (world_.flights.empty()) return;
    const std::size_t at = rng_.below(std::min<std::size_t>(world_.flights.size(), 12));
    const auto flight = world_.flights[at];
    if (!rng_.chance(0.1))
      world_.flights.erase(world_.flights.begin() + static_cast<std::ptrdiff_t>(at));
    if (!rng_.chance(0.1)) world_.deliver(flight);
  }
  void order() {
    const core::NodeId id = node();
    const auto& held = world_.shard_store(id).shard_state().held;
    if (held.empty()) return;
    auto it = held.begin();
    std::advance(it, static_cast<std::ptrdiff_t>(rng_.below(held.size())));
    const Shard shard = it->second.shard;
    std::string why = "none";
    switch (rng_.below(4)) {
      case 0:
        why = world_.order(id, MoveShard{shard.id, shard.epoch, node()});
        break;
      case 1:
        if (const std::string cut = it->second.store.median_point(KeyOrder::key); !cut.empty())
          why = world_.order(id, SplitShard{shard.id, shard.epoch, cut, fresh_++});
        break;
      case 2: {
        std::vector<core::NodeId> nodes;
        for (core::NodeId other = 1; other <= 3; ++other)
          if (other != id && rng_.chance(0.7)) nodes.push_back(other);
        why = world_.order(id, SetReadReplicas{shard.id, shard.epoch, nodes});
        break;
      }
      default:
        for (const auto& [other, right] : held)
          if (!shard.range.until.empty() && right.shard.range.from == shard.range.until) {
            why = world_.order(id, MergeShards{shard.id, shard.epoch, other, right.shard.epoch});
            break;
          }
    }
    orders += why.empty() ? 1 : 0;
  }
  void look() {
    for (core::NodeId id = 1; id <= 3 && broken.empty(); ++id)
      for (const auto& [shard, copy] : world_.copy(id).all()) {
        if (!copy.is_complete()) continue;
        const std::uint64_t version = copy.shard.epoch.version;
        const auto was = world_.history.find({shard, version, copy.sequence});
        if (was == world_.history.end()) broken = "a copy has writes that its owner never did";
        else if (was->second != copy.store)
          broken = "a copy differs from what its owner had after the same write";
        std::uint64_t& place = places_[{id, shard, version}];
        if (copy.sequence < place) broken = "the place of a copy went back";
        place = copy.sequence;
        ++checked;
      }
  }

  core::Rng rng_;
  Readers world_;
  ShardId fresh_ = 100;
  std::map<std::tuple<core::NodeId, ShardId, std::uint64_t>, std::uint64_t> places_;
};

TEST(CopiesRandom, ACompleteCopyAlwaysMatchesAPastStateOfItsOwner) {
  int crashes = 0, checked = 0, equal = 0, orders = 0;
  std::uint32_t begun = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CopyChaos chaos(seed, copy_rules());
    chaos.run(2000);
    ASSERT_EQ(chaos.broken, "") << seed;
    chaos.heal();
    ASSERT_EQ(chaos.broken, "") << seed << ", when all was well again";
    crashes += chaos.crashes;
    checked += chaos.checked;
    equal += chaos.equal;
    orders += chaos.orders;
    begun += chaos.begun();
  }
  std::printf(
      "%u copies begun, %d times looked at a whole one, %d equal at the end, %d orders, %d "
      "crashes\n",
      begun, checked, equal, orders, crashes);
  EXPECT_GT(begun, 300u);
  EXPECT_GT(checked, 10'000);
  EXPECT_GT(equal, 20);
  EXPECT_GT(orders, 300);
  EXPECT_GT(crashes, 100);
}

TEST(CopiesRandom, ACopyThatDoesNotRequestALostWriteIsCaught) {
  ReadReplicaSettings settings = copy_rules();
  settings.flaws.skip_lost_writes = true;
  std::string broken;
  for (std::uint64_t seed = 1; seed <= 10 && broken.empty(); ++seed) {
    CopyChaos chaos(seed, settings);
    chaos.run(2000);
    broken = chaos.broken;
  }
  EXPECT_EQ(broken, "a copy differs from what its owner had after the same write");
}

}  // namespace
}  // namespace sharding
