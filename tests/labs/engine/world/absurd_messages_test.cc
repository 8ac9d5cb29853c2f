// A node may reject a message, but no message may crash it, whoever sent it and whatever it
// contains.
//
// Labs run with their commands, and fuzz plans with their faults. Now and then, just before a
// message arrives, the world is copied. In the copy that message and many that follow are forged:
// they stay well-formed, but a number becomes zero or huge, or the sender is wrong. The copy runs
// on, so that the nodes act on what they accepted, and finally the nodes restart from their disks.
//
// Every kind of node is attacked briefly. The long tier uses every lab, and at least 100,000
// messages for each mechanism.
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <bit>
#include <iostream>
#include <map>
#include <set>

#include "labs/analysis/fuzz/fault_injector.h"
#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"
#include "mechanisms/core/codec.h"
#include "tests/labs/engine/world/tally_log.h"
#include "tests/support/trials.h"

namespace {
namespace absurd {

using namespace std::chrono_literals;
using record::EventKind;

void mutate(core::Bytes& message, core::Rng& rng) {
  if (message.empty()) return;
  const auto at = message.begin() + static_cast<std::ptrdiff_t>(rng.below(message.size()));
  switch (rng.below(6)) {
    case 0:
      *at = 0;
      break;
    case 1:
      *at = static_cast<std::uint8_t>(rng.below(rng.chance(0.5) ? 8 : 256));
      break;
    case 2:
      *at = static_cast<std::uint8_t>(*at ^ (1u << rng.below(7)));
      break;
    case 3: {  // A list or a string gets longer or shorter.
      const auto length = static_cast<std::ptrdiff_t>(rng.below(8));
      if (*at == 0) {
        *at = 1;
        message.insert(at + 1, length, static_cast<std::uint8_t>(rng.below(2)));
      } else {
        *at = 0;
        message.erase(at + 1, at + std::min(1 + length, message.end() - at));
      }
      break;
    }
    default: {
      constexpr int kBits[] = {64, 63, 33, 32, 31, 16};
      const core::Bytes huge =
          core::encode((~std::uint64_t{0} >> (64 - kBits[rng.below(6)])) - rng.below(2));
      message.insert(message.erase(at), huge.begin(), huge.end());
    }
  }
}

bool well_formed(const world::Kind& kind, const std::string& type, core::BytesView message) {
  const auto text = kind.message_text(type, message, {});
  return text && !text->starts_with(world::kMalformed);
}

// Changes one to three places. A change that would make the message unreadable is not made.
void forge(const world::Kind& kind, const std::string& type, core::Bytes& message, core::Rng& rng) {
  for (std::uint64_t changes = 1 + rng.below(3), tries = 0; changes > 0 && tries < 8; ++tries) {
    core::Bytes changed = message;
    mutate(changed, rng);
    if (changed != message && well_formed(kind, type, changed)) {
      message = std::move(changed);
      --changes;
    }
  }
}

// `range 7 / AppendEntries` -> `range / AppendEntries`, as a kind lists it.
std::string listed_name(std::string type) {
  for (auto end = type.find(core::kInside); end != type.npos;
       end = type.find(core::kInside, end + 1)) {
    const auto begin = type.find_last_not_of("0123456789 ", end) + 1;
    type.erase(begin, end - begin);
    end = begin;
  }
  return type;
}

long peak_memory_mib() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return usage.ru_maxrss / 1024;
}

// The attack on one mechanism, and its results.
struct Campaign {
  std::string mechanism;
  std::uint64_t forged = 0;  // Well-formed messages that were delivered to the mechanism's nodes.
  std::set<std::string> types;                  // `raft: AppendEntries`
  std::map<std::string, std::string> failures;  // What happened, and where it happened first.
  std::string scenario;
  std::map<std::string, std::uint64_t> seen;  // In this scenario, by type.
  core::Rng rng{1};
};

class ForgingWorld final : public world::World, record::Listener {
 public:
  ForgingWorld(const world::System& system, std::uint64_t seed, Campaign& campaign)
      : World(system, seed), campaign_(campaign) {
    add_listener(this);
  }

  void run_until(core::Time end) override {
    ensure_started();
    while (!queue().empty() && queue().top().at <= end) dispatch_next();
    now_ = std::max(now_, end);
  }

  // Sends every node of the mechanism messages of all types that it understands, including those
  // that no run contains.
  void attack_with_invented_messages() {
    for (const auto& info : nodes()) {
      const world::Kind& victim = kind(info.id);
      if (victim.mechanism != campaign_.mechanism || slot(info.id).place > 1 ||
          node(info.id) == nullptr)
        continue;
      for (const auto& type : victim.unconnected().messages)
        if (const auto part = part_for(info.id, type))
          branch([&](ForgingWorld& copy) { copy.invent(info.id, *part, type); });
    }
  }

 private:
  static constexpr int kForgingSteps = 200, kQuietSteps = 200, kStepsAtOneMoment = 100'000;
  static constexpr std::uint64_t kEventsInABranch = 1'000'000;

  ForgingWorld(const ForgingWorld&) = default;

  void on_name(record::NameId id, std::string_view word) override {
    if (id >= words_.size()) {
      words_.resize(id + 1);
      words_[id] = word;
    }
  }
  void on_event(const record::Event& event, core::BytesView) override {
    if (event.kind == EventKind::send) in_flight_[event.id] = event.type;
    if (event.kind == EventKind::deliver || event.kind == EventKind::drop)
      in_flight_.erase(event.ref);
  }
  void on_crash(core::NodeId id, std::string_view why) override {
    if (why.starts_with("bug: ") || why.starts_with("cannot start"))
      fail(kind(id).name + ": " + std::string(why));
  }
  void fail(const std::string& what) {
    campaign_.failures.try_emplace(what, campaign_.scenario + ", last forged: " + last_);
  }

  void forward_packet(std::uint32_t index) override {
    const world::Packet& packet = packet_at(index);
    const auto sent = in_flight_.find(packet.send);
    if (sent == in_flight_.end()) return on_packet_arrival(index);
    const std::string type = words_[sent->second];
    if (kind(is_for_library(packet, type) ? packet.from : packet.to).mechanism !=
        campaign_.mechanism)
      return on_packet_arrival(index);
    if (is_branch_ && campaign_.rng.chance(share_)) return deliver_forged(index, type);
    // Rare types get almost as many branches as common ones.
    if (!is_branch_ &&
        is_branch_point(++campaign_.seen[kind(packet.to).name + ": " + listed_name(type)]))
      branch([&](ForgingWorld& copy) { copy.deliver_forged(index, type); });
    on_packet_arrival(index);
  }
  // A reply to the sender's client library, which runs inside the receiver.
  bool is_for_library(const world::Packet& packet, const std::string& type) const {
    const world::Kind* const library = kind(packet.from).library;
    return library != nullptr && kind(packet.to).calls_interfaces() &&
           std::ranges::count(library->messages, type) > 0;
  }
  static bool is_branch_point(std::uint64_t count) {
    return long_run() ? std::has_single_bit(count) : count == 1 || count == 16;
  }

  // Before the real message, or in its place.
  void deliver_forged(std::uint32_t index, const std::string& type) {
    deliver(packet_at(index), type);
    if (campaign_.rng.chance(0.5)) on_packet_arrival(index);
    else free_packet(index);
  }

  // `range / AppendEntries` -> `range 7`, one that the node has; empty for its own messages.
  std::optional<std::string> part_for(core::NodeId id, const std::string& type) const {
    if (!core::is_part_name(type)) return "";
    for (const auto& [part, insides] : slot(id).shown_parts)
      if (listed_name(words_[part] + std::string(core::kInside)) ==
          type.substr(0, type.rfind(core::kInside) + core::kInside.size()))
        return words_[part];
    return std::nullopt;
  }

  void invent(core::NodeId to, const std::string& part, const std::string& type) {
    const std::string plain =
        part.empty() ? type : type.substr(type.rfind(core::kInside) + core::kInside.size());
    world::Packet packet{
        .to = to,
        .used = true,
        .type = intern_type_label(intern_name(part), kind(to).message_id(type), plain),
        .bytes = {}};
    while (!well_formed(kind(to), type, packet.bytes) && packet.bytes.size() < 200)
      packet.bytes.push_back(0);
    for (int i = 0; i < 20; ++i) {
      packet.from = any_node();
      forge(kind(to), type, packet.bytes, campaign_.rng);
      deliver(packet, type);
    }
  }

  void deliver(world::Packet packet, const std::string& type) {
    const world::Kind& victim =
        is_for_library(packet, type) ? *kind(packet.from).library : kind(packet.to);
    if (!well_formed(victim, type, packet.bytes) || node(packet.to) == nullptr) return;
    forge(victim, type, packet.bytes, campaign_.rng);
    if (campaign_.rng.chance(0.1)) packet.from = any_node();
    packet.corrupt = packet.reset = false;
    last_ = type + " to " + nodes()[packet.to - 1].name;
    ++campaign_.forged;
    campaign_.types.insert(victim.name + ": " + listed_name(type));
    const std::uint32_t index = new_packet();
    packet_at(index) = std::move(packet);
    on_packet_arrival(index);
  }
  core::NodeId any_node() { return nodes()[campaign_.rng.below(nodes().size())].id; }

  template <class Begin>
  void branch(const Begin& begin) {
    const long memory = peak_memory_mib();
    ForgingWorld copy(*this);
    copy.add_listener(&copy);
    copy.is_branch_ = true;
    copy.share_ = campaign_.rng.chance(0.25) ? 0.05 : 0.8;
    try {
      begin(copy);
      copy.run_steps(kForgingSteps);
      copy.share_ = 0;
      copy.run_steps(kQuietSteps);
      for (const char* command : {"crash all", "restart all"})
        check::apply_if_possible(copy, world::parse_command(command));
      copy.run_steps(kQuietSteps / 2);
    } catch (const std::exception& error) {
      copy.fail(std::string("exception: ") + error.what());
    }
    if (copy.event_count() - event_count() > kEventsInABranch) copy.fail("a flood of events");
    if (peak_memory_mib() - memory > 100) copy.fail("a huge allocation");
  }

  // Goes on to the end of the last moment, to notice timers that never let time pass.
  void run_steps(int steps) {
    for (int i = 0; !queue().empty() && (i < steps || queue().top().at <= now_); ++i) {
      // On links without delay, forged copies alone could keep the moment going.
      if (i == steps + 2'000) share_ = 0;
      if (i > steps + kStepsAtOneMoment) throw std::runtime_error("time does not advance");
      dispatch_next();
    }
  }

  Campaign& campaign_;
  bool is_branch_ = false;
  double share_ = 0;  // Of the messages to the mechanism, how many are forged.
  std::string last_;
  std::vector<std::string> words_;
  std::map<std::uint64_t, record::NameId> in_flight_;  // Types of messages, by their send event.
};

// The mechanism's kinds in this system. One that runs on another agreement protocol, or with SWIM,
// has other parts, so it counts separately.
std::set<std::string> victims_in(const world::System& system, const Campaign& campaign) {
  const bool swim = std::ranges::any_of(system.groups, [](const world::Group& group) {
    return std::ranges::count(group.settings,
                              world::SettingValues::value_type{"detector", "swim"}) > 0;
  });
  std::set<std::string> kinds;
  for (const auto& group : system.groups) {
    if (group.kind->mechanism != campaign.mechanism) continue;
    const auto agreement =
        std::ranges::find(group.settings, "agreement", &world::SettingValues::value_type::first);
    kinds.insert(group.kind->name +
                 (agreement == group.settings.end() ? "" : " on " + agreement->second) +
                 (swim ? " with SWIM" : ""));
  }
  return kinds;
}

void attack_lab(guide::Lab lab, Campaign& campaign) {
  campaign.scenario = "lab " + lab.name;
  campaign.seen.clear();
  // Forged messages break invariants, but checking them must not crash.
  lab.system.judge = lab.system.judge && long_run();
  ForgingWorld world(lab.system, lab.seed, campaign);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  guide::RunOptions options;
  options.watch = [&](const guide::LabState&) {
    return long_run() || world.event_count() < 30'000;
  };
  guide::run_lab(lab, world, facts, options);
  world.attack_with_invented_messages();
}

void attack_plan(const check::FuzzTarget& target, std::uint64_t seed, Campaign& campaign) {
  campaign.scenario = "fuzz " + target.name + " seed " + std::to_string(seed);
  campaign.seen.clear();
  core::Rng rng(core::derive_seed(seed, "fuzz"));
  const check::Scenario draw = target.draw(rng, {});
  if (victims_in(draw.system, campaign).empty()) return;
  const check::FuzzPlan plan = check::make_plan(target, seed, {});
  ForgingWorld world(draw.system, seed, campaign);
  for (const auto& [at, command] : plan.script) {
    world.run_until(core::kStart + at);
    check::apply_if_possible(world, command);
  }
  world.run_for(1s);
  world.attack_with_invented_messages();
}

guide::Lab lab_without_guide(const std::string& groups) {
  const std::string text = "# Restarts\n```system\ngroup = [" + groups +
                           "]\n[link]\ndelay = '1ms'\n```\n## Restart\n```do\nwait 1s\ncrash 1\n"
                           "wait 1s\nrestart 1\n```\n```until\nelapsed >= 2s\n```\n";
  return guide::read_lab(groups, text, catalog::kind_resolver());
}

// Systems with the kinds and parts that no lab has, and the labs.
std::vector<guide::Lab> scenarios() {
  std::vector<guide::Lab> all{
      lab_without_guide("{kind = 'elector', count = 3, settings = {detector = 'swim'}}"),
      lab_without_guide("{kind = 'service', count = 2}, {kind = 'registry', to = ['service'], "
                        "settings = {detector = 'swim'}}"),
      lab_without_guide(
          "{kind = 'replica', count = 3}, {kind = 'monitor', count = 3, to = ['replica'], "
          "settings = {detector = 'swim'}}"),
      lab_without_guide("{kind = 'service', count = 60, to = ['collector']}, {kind = 'collector'}"),
      lab_without_guide("{kind = 'coordination', count = 3, settings = {agreement = 'paxos'}}, "
                        "{kind = 'users', to = ['coordination']}"),
      lab_without_guide("{kind = 'database', count = 3, settings = {decisions = 'replicated'}}, "
                        "{kind = 'users', to "
                        "= ['database']}"),
      lab_without_guide("{kind = 'database', count = 3, settings = {decisions = 'replicated', "
                        "agreement = 'paxos'}}, "
                        "{kind = 'users', to = ['database']}"),
      lab_without_guide(
          "{kind = 'ranges', count = 3, settings = {agreement = 'paxos', ranges = 1}}, "
          "{kind = 'users', to = ['ranges']}"),
      lab_without_guide("{kind = 'users', to = ['queue']}, {kind = 'queue', to = ['stream-job']}, "
                        "{kind = 'stream-job', to = ['service']}, "
                        "{kind = 'service', count = 2, settings = {autoscale.on = true}}"),
      lab_without_guide("{kind = 'ranges', count = 3, settings = {agreement = 'paxos', ranges = 2, "
                        "rebalance = '200ms', split_keys = 8}}, "
                        "{kind = 'users', to = ['ranges']}"),
      lab_without_guide(
          "{kind = 'spanner', count = 3, settings = {agreement = 'paxos', ranges = 2}}, {kind = "
          "'users', to = ['spanner']}"),
      lab_without_guide(
          "{kind = 'broadcast', count = 3, settings = {guarantee = 'total', agreement = 'paxos'}}"),
      lab_without_guide(
          "{kind = 'controller', count = 3, to = ['broker'], settings = {agreement = 'paxos'}}, "
          "{kind = 'broker', count = 3}, {kind = 'producer', to = ['broker']}, {kind = 'consumer', "
          "to = ['broker']}")};
  for (const std::string kind : {"database", "saga", "table"})
    for (const std::string agreement : {"raft", "paxos"})
      all.push_back(lab_without_guide("{name = 'shards', kind = '" + kind +
                                      "', replicated = true, count = 3, settings = {agreement = '" +
                                      agreement + "'}}, {kind = 'users', to = ['shards']}"));
  for (const auto& [kind, callers] :
       {std::pair(
            "queue",
            "{kind = 'users', to = ['box']}, {kind = 'service', on.'box.events' = 'work 1ms'}"),
        std::pair("auth-server",
                  "{kind = 'users', to = ['service', 'box']}, {kind = 'service', to = ['box']}"),
        std::pair("key-service",
                  "{kind = 'raft', to = ['box'], settings = {storage.encrypt = true}}")})
    for (const std::string agreement : {"raft", "paxos"})
      all.push_back(lab_without_guide("{name = 'box', kind = '" + std::string(kind) +
                                      "', replicated = true, count = 3, settings = {agreement = '" +
                                      agreement + "'}}, " + callers));
  for (const auto& file : catalog::lab_files())
    all.push_back(catalog::load_lab(std::string(file.name)));
  return all;
}

std::set<std::string> mechanisms() {
  std::set<std::string> all;
  for (const world::Kind* kind : catalog::kinds_and_forms()) all.emplace(kind->mechanism);
  return all;
}

class AbsurdMessages : public testing::TestWithParam<std::string> {};

TEST_P(AbsurdMessages, BringNoNodeDown) {
  Campaign campaign;
  campaign.mechanism = GetParam();
  std::set<std::string> attacked;
  std::optional<guide::Lab> first;
  for (const guide::Lab& lab : scenarios()) {
    const auto victims = victims_in(lab.system, campaign);
    const bool nothing_new =
        std::includes(attacked.begin(), attacked.end(), victims.begin(), victims.end());
    if (long_run() ? victims.empty() : nothing_new) continue;
    attacked.insert(victims.begin(), victims.end());
    attack_lab(lab, campaign);
    if (!first) first = lab;
  }
  ASSERT_TRUE(first) << "add a system with this mechanism to scenarios()";
  // One run is too little for a mechanism with a single small message.
  for (int runs = 0; runs < 10 && campaign.forged < 100; ++runs) {
    ++first->seed;
    attack_lab(*first, campaign);
  }
  for (std::uint64_t seed = 1;
       long_run() && (seed <= trials(0, 2) || campaign.forged < trials(100, 100'000)) &&
       seed <= 1000;
       ++seed) {
    const std::uint64_t before = campaign.forged;
    for (const auto& target : catalog::fuzz_targets()) attack_plan(target, seed, campaign);
    // No fuzz target has this mechanism.
    if (campaign.forged == before) attack_lab(*first, campaign);
  }

  for (const auto& [what, where] : campaign.failures) ADD_FAILURE() << what << " (" << where << ")";
  EXPECT_GE(campaign.forged, trials(100, 100'000));
  std::cout << campaign.forged << " forged messages of " << campaign.types.size() << " types\n";
  for (const world::Kind* kind : catalog::kinds_and_forms())
    for (const auto& type : kind->messages)
      EXPECT_TRUE(kind->mechanism != campaign.mechanism ||
                  campaign.types.count(kind->name + ": " + type) > 0)
          << "no " << kind->name << " got a " << type;
}

// A node learns of others from messages, and cannot know which addresses exist.
TEST(AbsurdAddresses, AMessageToAnUnknownNodeIsDroppedAndRecorded) {
  world::System system{.machine = world::ideal_machine()};
  system.groups = {{"servers", catalog::find_kind("database"), 1, {}, {}},
                   {"clients",
                    catalog::find_kind("users"),
                    1,
                    {"servers"},
                    {{"rate", "0"}, {"to.servers.only_server", "9"}}}};
  world::SimulatedWorld world(system, 1);
  tally::Log log;
  world.add_listener(&log);
  world.run_for(10ms);
  EXPECT_EQ(log.count(EventKind::crash), 0u);
  ASSERT_NE(log.last(EventKind::refuse), nullptr);
  EXPECT_TRUE(log.last(EventKind::refuse)->body.ends_with(" not sent: there is no node 9"));
}

INSTANTIATE_TEST_SUITE_P(Each, AbsurdMessages, testing::ValuesIn(mechanisms()),
                         [](const auto& item) { return item.param; });

}  // namespace absurd
}  // namespace
