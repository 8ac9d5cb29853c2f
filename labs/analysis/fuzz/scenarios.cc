#include "labs/analysis/fuzz/scenarios.h"

#include <algorithm>

#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

core::Duration scale_duration(core::Duration unit, double factor) {
  return std::chrono::round<std::chrono::microseconds>(
      std::chrono::duration<double, std::nano>(static_cast<double>(unit.count()) * factor));
}

std::vector<check::Scenario::Fault> common_faults(core::Duration pace) {
  const auto about = [&](double factor) { return core::text(scale_duration(pace, factor)); };
  return {{"partition $$ | rest", "heal"},
          {"partition $ -> rest", "heal"},
          {"partition rest -> $", "heal"},
          {"isolate leader", "heal"},
          {"isolate leader reset", "heal"},
          {"isolate $", "heal"},
          {"partition $ | rest reset", "heal"},
          {"partition leader | $", "heal"},
          {"isolate leader", "heal"},
          {"crash $", "restart $"},
          {"crash $", "restart $"},
          {"crash leader", "restart all"},
          {"crash leader", "restart all"},
          {"crash $$", "restart all"},
          {"crash 1..3", "restart all"},
          {"pause $", "resume $"},
          {"pause leader", "resume all"},
          {"slow $ " + about(0.02), "slow $ off"},
          {"delay $ " + about(0.3), "delay $ off"},
          {"delay $ -> rest " + about(1), "delay $ -> rest off"},
          {"delay leader " + about(0.7), "delay all off"},
          {"jitter all " + about(0.2), "jitter all off"},
          {"jitter all " + about(1), "jitter all off"},
          {"loss all 10%", "loss all off"},
          {"loss all 40%", "loss all off"},
          {"loss $ 40%", "loss $ off"},
          {"duplicate all 15%", "duplicate all off"},
          {"reorder all 40%", "reorder all off"},
          {"corrupt $ 20%", "corrupt $ off"},
          {"bandwidth $ 64KiB", "bandwidth $ off"},
          {"clog $", "clog $ off"},
          {"clog leader", "clog all off"},
          {"disk $ slow " + about(0.05), "disk $ ok"},
          {"disk $ slow " + about(0.5), "disk $ ok"},
          {"disk $ full", "disk $ ok"},
          {"disk $ failing 2%", "disk $ ok"},
          {"disk $ torn", "restart all"},
          {"disk leader torn", "restart all"},
          {"drift $ +3%", "drift $ off"},
          {"drift leader -2%", "drift all off"},
          {"majority-ring", "stop"},
          {"bridge", "stop"},
          {"swizzle-clog for " + about(5), ""},
          {"flap $ | rest every " + about(0.7) + " for " + about(6), ""}};
}

std::vector<check::Scenario::Fault> faults_not_targeting_leader(core::Duration pace) {
  auto faults = common_faults(pace);
  std::erase_if(faults, [](const auto& fault) { return fault.command.contains("leader"); });
  return faults;
}

std::vector<check::Scenario::Fault> leader_faults(core::Duration pace) {
  return {{"isolate leader", "heal"},
          {"isolate leader", "heal"},
          {"isolate leader reset", "heal"},
          {"partition leader | $", "heal"},
          {"crash leader", "restart all"},
          {"crash leader", "restart all"},
          {"crash $", "restart all"},
          {"pause leader", "resume all"},
          {"clog leader", "clog all off"},
          {"loss leader 40%", "loss all off"},
          {"delay leader -> rest " + core::text(scale_duration(pace, 0.7)), "delay all off"}};
}

std::vector<check::Scenario::Fault> rename_leader_role(std::vector<check::Scenario::Fault> faults,
                                                       std::string_view role) {
  constexpr std::string_view kLeader = "leader";
  for (auto& fault : faults)
    if (const auto at = fault.command.find(kLeader); at != std::string::npos)
      fault.command.replace(at, kLeader.size(), role);
  return faults;
}

void use_counters_and_sets(world::Group& users) {
  for (auto& [name, value] : users.settings)
    if (name == "mix.appends" || name == "mix.cas" || name == "mix.deletes") value = "0";
  for (const char* share : {"mix.counters", "mix.sets"}) users.settings.emplace_back(share, "0.3");
}

void add_random_operations(world::Group& users, const core::Rng& rng) {
  core::Rng more(core::derive_seed(core::Rng(rng).next(), "operations"));
  if (!more.chance(0.3)) return;
  for (auto& [name, value] : users.settings)
    if (name == "mix.appends" || name == "mix.deletes") value = "0";
  users.settings.emplace_back(
      pick_random(more, {"mix.cas", "mix.counters", "mix.sets", "mix.transactions"}), "0.4");
}

// Some users give up before an attempt has ended. A separate generator leaves the other draws alone.
static int draw_deadline_factor(const core::Rng& rng) {
  core::Rng separate(core::derive_seed(core::Rng(rng).next(), "deadline"));
  return pick_random(separate, {2, 20, 20, 20, 20});
}

world::Group store_users(const char* name, core::Duration timeout, double think, const char* reads,
                         const char* keys, bool patient, core::Rng& rng) {
  world::Group clients{
      name, require_kind("users"), pick_random<std::size_t>(rng, {1, 2, 2}), {"servers"}, {}};
  clients.settings = {
      {"rate", "0"},
      {"sessions", pick_random(rng, {"1", "2", "3"})},
      {"think", core::text(scale_duration(timeout, think))},
      {"keys.count", keys},
      {"mix.reads", reads},
      {"mix.appends", pick_random(rng, {"0", "0.5", "0.8"})},
      {"mix.cas", "0.1"},
      {"mix.deletes", "0.05"},
      {"to.servers.attempt_timeout",
       core::text(scale_duration(timeout, patient ? 3.0 : pick_random(rng, {0.2, 0.5, 2.0})))},
      {"deadline", core::text(timeout * draw_deadline_factor(rng))}};
  // Uses a separate generator, so that other seeds draw what they did before counters were added.
  if (core::Rng other = rng; other.chance(0.1)) use_counters_and_sets(clients);
  return clients;
}

std::string varying(const std::string& mean) { return "exponential(" + mean + ")"; }

check::Scenario make_scenario(std::vector<world::Group> groups, core::Duration pace, core::Rng& rng,
                              const std::vector<std::string>& flaws) {
  for (world::Group& group : groups)
    for (const core::SettingInfo& setting : group.kind->settings)
      for (const std::string& flaw : flaws)
        if (setting.name == "flaw." + flaw) group.settings.emplace_back(setting.name, "on");
  check::Scenario draw;
  draw.system.groups = std::move(groups);
  draw.system.link.delay = scale_duration(pace, pick_random(rng, {0.01, 0.04}));
  draw.system.link.jitter = scale_duration(pace, pick_random(rng, {0.0, 0.05}));
  draw.system.machine.sync = scale_duration(pace, pick_random(rng, {0.0, 0.01}));
  draw.faults = faults_not_targeting_leader(pace);
  draw.gap = scale_duration(pace, pick_random(rng, {0.5, 1.0, 3.0}));
  draw.undo = scale_duration(draw.gap, pick_random(rng, {0.3, 1.0}));
  draw.safety = pace * 25;
  draw.promises = {};
  return draw;
}

std::vector<std::string> flaws_of(std::initializer_list<const char*> kinds) {
  std::vector<std::string> flaws;
  const auto add_flaws = [&](const world::Kind& kind) {
    for (const auto& setting : kind.settings)
      if (setting.flaw && std::ranges::count(kind.layer_flaws, setting.name) == 0 &&
          std::ranges::count(flaws, setting.name.substr(5)) == 0)
        flaws.push_back(setting.name.substr(5));
  };
  for (const char* name : kinds) {
    const world::Kind& kind = *require_kind(name);
    add_flaws(kind);
    if (kind.library != nullptr) add_flaws(*kind.library);
  }
  return flaws;
}

std::vector<std::string> own_flaws_of(std::initializer_list<const char*> kinds,
                                      const char* others) {
  const auto of_others = flaws_of({others});
  auto flaws = flaws_of(kinds);
  std::erase_if(flaws, [&](const auto& flaw) { return std::ranges::contains(of_others, flaw); });
  return flaws;
}

}  // namespace catalog
