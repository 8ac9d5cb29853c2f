// Under a steady load on a few keys, no kind of node keeps growing, in memory or on its disk.
// Clients restart often, so that servers see ever new sessions.
#include <gtest/gtest.h>
#include <malloc.h>

#include <algorithm>
#include <map>
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "tests/support/sanitized.h"

namespace {

using namespace std::chrono_literals;

// A load on few keys, without lists that grow, and limits that a short run reaches. Each applies to
// the settings whose names end like this.
const std::map<std::string, std::string> kSmallLimits{{"keys", "8"},
                                                      {"snapshot_after", "50"},
                                                      {"snapshot_every", "500ms"},
                                                      {"keep_entries", "50"},
                                                      {"retention", "500ms"},
                                                      {"records", "50"},
                                                      {"segment_bytes", "1KiB"},
                                                      {"retention_bytes", "4KiB"},
                                                      {"history", "50"},
                                                      {"buffer", "16"},
                                                      {"users", "8"},
                                                      {"give_up", "1s"},
                                                      {"active", "on"},
                                                      {"count", "8"},
                                                      {"failures", "0.5"},
                                                      {"ranges", "2"},
                                                      {"lists", "0"},
                                                      {"checkpoint_every", "10"},
                                                      {"deadline", "1s"}};

world::System with_small_limits(world::System system) {
  system.judge = false;
  for (world::Group& group : system.groups)
    for (const core::SettingInfo& setting : group.kind->settings) {
      const auto limit = kSmallLimits.find(setting.name.substr(setting.name.rfind('.') + 1));
      if (limit == kSmallLimits.end() ||
          !group.kind->check_setting(setting.name, limit->second).empty())
        continue;
      std::erase_if(group.settings, [&](const auto& entry) { return entry.first == setting.name; });
      group.settings.emplace_back(setting.name, limit->second);
    }
  return system;
}

std::size_t bytes_allocated() {
  const auto heap = ::mallinfo2();
  return heap.uordblks + heap.hblkhd;
}

// A node is a value, so its size is what a copy takes.
std::size_t size_of(const world::World& world, core::NodeId id) {
  const std::size_t before = bytes_allocated();
  const auto copy = world.node(id)->clone();
  std::size_t bytes = bytes_allocated() - std::min(before, bytes_allocated());
  auto fewest = world.node(id)->compact_disk(world.disk(id).writes());  // If it is encrypted.
  if (!fewest) fewest = world.kind(id).compact_disk(world.disk(id).writes());
  for (const core::Bytes& write : *fewest) bytes += write.size();
  return bytes;
}

// Restarts the clients whenever half of the operations that they began have ended.
class Restarts : public record::Listener {
 public:
  explicit Restarts(const world::System& system) {
    // A Dynamo client that has lost its contexts writes siblings, and those are data.
    const auto is_dynamo = [](const world::Group& group) { return group.kind->name == "dynamo"; };
    if (std::ranges::any_of(system.groups, is_dynamo)) return;
    for (const world::Group& group : system.groups)
      if (group.kind->takes_operations) clients_ += " " + group.name;
  }
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView) override {
    begun_ += event.kind == record::EventKind::invoke;
    ended_ += event.kind == record::EventKind::complete;
  }
  bool is_due() const { return !clients_.empty() && ended_ > 0 && 2 * ended_ >= begun_; }
  void restart(world::World& world) {
    begun_ = ended_ = 0;
    world.apply("crash" + clients_);
    world.apply("restart" + clients_);
  }

 private:
  std::string clients_;
  std::uint64_t begun_ = 0, ended_ = 0;
};

// The largest size of all nodes of each kind, in each half of a run.
std::map<std::string, std::array<std::size_t, 2>> peaks_of(const world::System& system,
                                                           std::uint64_t events) {
  constexpr std::uint64_t kSamples = 40;
  world::SimulatedWorld world(system, 1);
  Restarts restarts(system);
  world.add_listener(&restarts);
  std::map<std::string, std::array<std::size_t, 2>> peaks;
  for (std::uint64_t sample = 0; sample < kSamples; ++sample) {
    const core::Time end = world.now() + 1h;
    const auto enough = [&] { return world.event_count() > (sample + 1) * events / kSamples; };
    while (!world.run_until(end, [&] { return enough() || restarts.is_due(); }) && !enough())
      restarts.restart(world);
    std::map<std::string, std::size_t> sizes;
    for (const record::NodeInfo& node : world.nodes())
      if (world.node(node.id) != nullptr) sizes[node.kind] += size_of(world, node.id);
    for (const auto& [kind, bytes] : sizes) {
      std::size_t& peak = peaks[kind][2 * sample / kSamples];
      peak = std::max(peak, bytes);
    }
  }
  return peaks;
}

struct Trial {
  std::string lab;
  std::uint64_t events = 400'000;
  std::string instead_of{}, kind{};    // Replaces a kind by one that no lab has.
  world::SettingValues settings{};     // For the first group.
  std::set<std::string> keeps_rows{};  // The kinds in which every request leaves a row of its own.
};
// Enough events to fill the servers' session tables in the first half.
constexpr std::uint64_t kFillsSessions = 3'000'000;

const std::vector<Trial> kTrials{
    // Without its stalls: whether a sample falls into one would decide the size of the users.
    {.lab = "a-sample-that-lies",
     .events = 1'200'000,
     .settings = {{"on.every-500ms", "work 100us"}}},
    {"broken-trace"},
    {"acks-and-loss", kFillsSessions},
    {"actors"},
    {"address-that-was-gone"},
    {"bully-and-ring"},
    {"cascade-and-recovery", 3 * kFillsSessions},
    {.lab = "causality-not-chronology",
     .events = 200'000,
     .settings = {{"sync", "1s"}, {"question_every", "200ms"}}},
    {"celebrity-post", 1'600'000},  // Its lists of followers take that long to fill.
    {"clock-skew-and-ntp"},
    {"commit-wait", 2 * kFillsSessions},
    {"one-cell-falls", kFillsSessions},
    {"deltas-and-tombstones"},
    {"failover-and-lost-writes"},
    {"autoscaled-service"},
    {"autoscaled-service", 400'000, "service", "editor"},
    {"five-broadcasts"},
    {"hot-shard"},
    {"late-events"},
    {"lost-update", kFillsSessions},
    {"many-ranges", kFillsSessions},
    {"raft-cluster", kFillsSessions, "raft", "chord"},
    {"sidecar-cost", kFillsSessions},
    {"nobody-wins"},
    {"one-decree"},
    {.lab = "outbox",
     .events = kFillsSessions,
     .settings = {{"active", "on"}, {"rate", "200"}},
     .keeps_rows = {"database", "change-relay"}},
    {"poison-message"},
    {"quorum-table"},
    {"quota-stops-the-cluster"},
    {"rebalance-stops-the-world", 4'000'000},
    {"rebuilding-a-projection"},
    {"restore-to-1432", kFillsSessions},
    {.lab = "crash-and-replay",
     .settings = {{"storage.engine", "lsm"}, {"storage.log_size", "500"}}},
    {"rotate-the-key"},
    {"stolen-token"},
    {.lab = "rotate-the-key", .instead_of = "key-service", .kind = "replicated-key-service"},
    {.lab = "stolen-token", .instead_of = "auth-server", .kind = "replicated-auth-server"},
    {.lab = "poison-message",
     .events = kFillsSessions,
     .instead_of = "queue",
     .kind = "replicated-queue"},
    {"rumors-spread"},
    {"saga-half-done", kFillsSessions},
    {"saga-half-done", 2 * kFillsSessions, "saga", "replicated-saga"},
    {"lost-update", 4 * kFillsSessions, "database", "replicated-database"},
    {"slow-subscriber", kFillsSessions},
    {"lease-and-slow-clock"},
    {"stragglers"},
    {"the-liar", kFillsSessions},
    {"two-hold-the-lock", 8'000'000},
    {"who-is-dead"},
    {"wrong-index", kFillsSessions},
    {"wrong-index", 2 * kFillsSessions, "table", "replicated-table"}};

world::System system_of(const Trial& trial) {
  world::System system = catalog::load_lab(trial.lab).system;
  for (world::Group& group : system.groups) {
    if (group.kind->name != trial.instead_of) continue;
    group.kind = catalog::find_kind(trial.kind);
    if (trial.kind.starts_with("replicated")) group.count = 3;
    std::erase_if(group.settings, [&](const auto& entry) {
      return !group.kind->check_setting(entry.first, entry.second).empty();
    });
  }
  world::SettingValues& first = system.groups.front().settings;
  for (const auto& setting : trial.settings) {
    std::erase_if(first, [&](const auto& old) { return old.first == setting.first; });
    first.push_back(setting);
  }
  return with_small_limits(system);
}

void PrintTo(const Trial& trial, std::ostream* out) { *out << trial.lab; }

struct SteadyState : testing::TestWithParam<Trial> {};

TEST_P(SteadyState, IsNoLargerInTheSecondHalf) {
  if (kSanitized) GTEST_SKIP() << "a sanitizer has its own allocator";
  for (const auto& [kind, peak] : peaks_of(system_of(GetParam()), GetParam().events)) {
    if (GetParam().keeps_rows.contains(kind)) continue;
    // Logs and tables are cut back from time to time, and the samples may miss their peaks.
    EXPECT_LE(peak[1], peak[0] + peak[0] / 6 + 4096) << kind << " grows";
  }
}

INSTANTIATE_TEST_SUITE_P(, SteadyState, testing::ValuesIn(kTrials), [](const auto& item) {
  std::string name = item.param.kind.empty() ? item.param.lab : item.param.kind;
  std::ranges::replace(name, '-', '_');
  return name;
});

TEST(SteadyStateTrials, CoverEveryKind) {
  std::set<const world::Kind*> covered;
  for (const Trial& trial : kTrials)
    for (const world::Group& group : system_of(trial).groups)
      covered.insert(&group.kind->unconnected());
  for (const world::Kind* kind : catalog::kinds_and_forms())
    EXPECT_TRUE(covered.contains(kind)) << "add a trial for " << kind->name;
}

}  // namespace
