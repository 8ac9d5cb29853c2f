// Systems that nobody has prepared: boxes and lines drawn at random, with default settings.
#pragma once
#include "labs/engine/catalog/kinds.h"
#include "tests/labs/systems/system_run.h"

namespace systems {

// Draws a tree of boxes below the users, by what the descriptors say that they provide.
class RandomSystem {
 public:
  explicit RandomSystem(std::uint64_t seed) : rng_(seed) {
    const std::string first = add_callee(3);
    text =
        group("users", "users", 1,
              "to = [" + first + "]\nsettings = { rate = 30, keys.count = 4, mix.reads = 0.6 }") +
        text;
  }
  // An endpoint that writes a row and publishes it through the outbox, perhaps under a lock.
  static std::string with_endpoint(std::uint64_t seed) {
    RandomSystem drawn(seed);
    drawn.text.clear();
    const auto name = [](const std::string& quoted) { return quoted.substr(1, quoted.size() - 2); };
    const std::string store = name(drawn.add_provider(core::Interface::store, "", true));
    const std::string topic = name(
        drawn.add_provider(core::Interface::topic, "to = [" + drawn.add("service", 2, "") + "]"));
    const std::string lock = seed % 2 == 0 ? "" : "locks.acquire {key}; ";
    return group("users", "users", 1, "to = [\"app\"]\nsettings = { rate = 30 }") +
           group("app", "service", 2,
                 "on.buy = \"" + lock + store + ".put row:{id}; " + topic +
                     ".publish placed via outbox\"") +
           (lock.empty() ? "" : group("locks", "lease-elector", 3)) + drawn.text;
  }
  std::string text;

 private:
  // Each returns the new group's name, in quotes.
  std::string add(const std::string& kind, std::size_t count, const std::string& more) {
    const std::string name = kind + "-" + std::to_string(++groups_);
    text += group(name, kind, count, more);
    return '"' + name + '"';
  }
  std::string add_provider(core::Interface interface, const std::string& more = "",
                           bool needs_outbox = false) {
    std::vector<const world::Kind*> providers;
    for (const world::Kind* kind : catalog::kinds_and_forms())
      if (kind->descriptor.provides.contains(interface) && !kind->calls_interfaces() &&
          (!needs_outbox || kind->descriptor.why_no_outbox.empty()) &&
          (interface != core::Interface::store ||
           kind->descriptor.operations.contains(core::Function::get)))
        providers.push_back(kind);
    const world::Kind& kind = *providers[rng_.below(providers.size())];
    const bool is_sharded =
        interface == core::Interface::store && kind.library != nullptr && rng_.chance(0.15);
    return add(kind.name, kind.descriptor.nodes, is_sharded ? "shards = 2" : more);
  }
  std::string add_callee(int depth) {
    const std::uint64_t choice = depth == 0 ? 0 : rng_.below(6);
    if (choice == 0) return add_provider(core::Interface::store);
    std::string to = add_callee(depth - 1);
    const std::size_t count = 1 + rng_.below(3);
    if (choice <= 2) return add(choice == 1 ? "proxy" : "cache", count, "to = [" + to + "]");
    if (rng_.chance(0.3)) to += ", " + add("cache", 1 + rng_.below(3), "");
    if (rng_.chance(0.2)) to += ", " + add_callee(0);
    if (rng_.chance(0.3))
      to += ", " + add_provider(core::Interface::topic,
                                "to = [" + add("service", 2, "to = [" + add_callee(0) + "]") + "]");
    return add("service", count, "to = [" + to + "]");
  }

  core::Rng rng_;
  int groups_ = 0;
};

}  // namespace systems
