// TLS and sidecars under every fault, with an attacker on the links.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"

namespace catalog {
namespace {

constexpr core::Duration kPace = std::chrono::milliseconds(200);

world::Group random_authority(core::Rng& rng) {
  world::Group authority{"authority", require_kind("ca"), 1, {}, {}};
  authority.settings = {{"tls", pick_random(rng, {"server", "mutual"})},
                        {"version", pick_random(rng, {"tls12", "tls13"})},
                        {"lifetime", pick_random(rng, {"3s", "6s"})},
                        {"keep_alive", pick_random(rng, {"500ms", "3s"})},
                        {"resumption", pick_random(rng, {"on", "off"})}};
  return authority;
}

world::Group users_of(const std::string& callee) {
  world::Group users{"users", require_kind("users"), 1, {callee}, {}};
  users.settings = {{"rate", "0"}, {"sessions", "3"}, {"think", "30ms"}, {"keys.count", "6"}};
  return users;
}

}  // namespace

// Raft stays linearizable, whatever the attacker does.
check::Scenario tls_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::Group servers{"servers", require_kind("raft"), 3, {}, {}};
  const world::Group authority = random_authority(rng);
  check::Scenario draw =
      make_scenario({servers, authority, users_of("servers")}, kPace, rng, flaws);
  for (const std::string defect : {"expired", "misnamed", "self-signed", "malformed"})
    draw.faults.insert(draw.faults.end(), 3, {"send A1 misissue $ " + defect, ""});
  draw.faults.insert(draw.faults.end(), {{"crash A1", "restart all"},
                                         {"attack all replay", "attack all off"},
                                         {"attack all alter", "attack all off"}});
  draw.converge = std::chrono::seconds(15);
  return draw;
}

check::Scenario mesh_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const world::Kind *const service = require_kind("service"), *const sidecar =
                                                                  require_kind("sidecar");
  std::vector<world::Group> groups{{"front", service, 2, {"back"}, {}},
                                   {"back", service, 2, {}, {}},
                                   {"left", sidecar, 2, {"front"}, {{"to.back.timeout", "200ms"}}},
                                   {"right", sidecar, 2, {"back"}, {}}};
  for (const std::string& flaw : flaws) groups[2].settings.emplace_back("flaw." + flaw, "on");
  std::swap(groups.front(), groups[rng.below(groups.size())]);  // Faults hit the first.
  groups.push_back(random_authority(rng));
  groups.push_back(users_of("front"));
  check::Scenario draw = make_scenario(groups, kPace, rng, {});
  draw.faults = faults_not_targeting_leader(kPace);
  draw.promises = {};
  draw.converge = std::chrono::seconds(20);
  return draw;
}

}  // namespace catalog
