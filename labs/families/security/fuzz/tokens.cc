// Users who sign in, behind a gateway or a service that checks their tokens, under every fault and every theft.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/identity.h"

namespace catalog {

check::Scenario tokens_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  const bool uses_rsa = rng.chance(0.3);
  world::Group auth{"auth", require_kind("auth-server"), 1, {}, {}};
  if (rng.chance(0.25)) auth.kind = auth.kind->replicated;
  auth.count = auth.kind->descriptor.nodes;
  auth.settings = {{"algorithm", uses_rsa ? "RS256" : "HS256"},
                   {"token_lifetime", pick_random(rng, {"1s", "3s", "5m"})},
                   {"rotate_refresh", pick_random(rng, {"on", "on", "off"})}};
  world::Group users{"users", require_kind("users"), 1, {"gateway", "auth"}, {}};
  users.settings = {{"rate", "0"}, {"sessions", "3"}, {"think", "50ms"}, {"keys.count", "4"}};
  world::Group gateway{"gateway", require_kind("proxy"), 2, {"service"}, {}};
  world::Group service{"service", require_kind("service"), 1, {}, {}};
  for (world::Group* guard : pick_random<std::vector<world::Group*>>(
           rng, {{&gateway}, {&service}, {&gateway, &service}})) {
    guard->to.emplace_back("auth");
    guard->settings = {{"allow.read", pick_random(rng, {"public", "token"})},
                       {"allow.write", "role users"}};
    for (const std::string& flaw : flaws)
      if (auth.kind->library->check_setting("flaw." + flaw, "on").empty())
        guard->settings.emplace_back("to.auth.flaw." + flaw, "on");
  }
  check::Scenario draw =
      make_scenario({auth, gateway, users, service}, std::chrono::milliseconds(200), rng, flaws);
  draw.promises = {check::Promise::linearizable};  // A request that was denied has had no effect.
  for (int i = 0; i < 2; ++i) {
    for (const std::string_view theft : names(interfaces::Theft{}))
      draw.faults.push_back({"steal users " + std::string(theft), ""});
    draw.faults.insert(draw.faults.end(), {{"send auth revoke users", ""},
                                           {"skew gateway +4s", "skew gateway off"},
                                           {"partition auth | gateway service", "heal"},
                                           {"partition auth -> users", "heal"},
                                           {"crash users", "restart all"}});
    if (!uses_rsa)  // RSA keys take too long to make.
      draw.faults.insert(draw.faults.end(), {{"send auth rotate", ""}, {"send auth withdraw", ""}});
  }
  return draw;
}

}  // namespace catalog
