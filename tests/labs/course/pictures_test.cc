// Every kind of node describes its insides with picture words, so the stage can draw it.
#include <gtest/gtest.h>

#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/picture.h"

namespace {

using namespace std::chrono_literals;

bool has_a_word(const core::Picture& p) {
  return p.workers || p.log || p.clock || p.keys || p.tree || p.windows || p.estimate ||
         p.document || (p.ring && !p.ring->shares.empty()) ||
         p.switches.size() + p.members.size() + p.results.size() + p.gates.size() + p.locks.size() +
                 p.strips.size() + p.files.size() >
             0;
}

// Crosses off the kinds that show a picture.
struct Undrawn : record::Listener {
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& e, core::BytesView body) override {
    if (e.kind != record::EventKind::show) return;
    const std::string& kind = nodes[e.node - 1].kind;
    if (kinds.contains(kind) && has_a_word(catalog::find_kind(kind)->picture(body, true)))
      kinds.erase(kind);
  }
  // Null if every kind of this system was drawn.
  const record::NodeInfo* last_undrawn() const {
    const auto found = std::find_if(nodes.rbegin(), nodes.rend(),
                                    [&](const auto& node) { return kinds.contains(node.kind); });
    return found == nodes.rend() ? nullptr : &*found;
  }
  void play(const world::System& system) {
    if (std::none_of(system.groups.begin(), system.groups.end(),
                     [&](const auto& g) { return kinds.contains(g.kind->name); }))
      return;
    world::SimulatedWorld world(system, 1);
    nodes = world.nodes();
    world.add_listener(this);
    for (int i = 0; i < 60 && last_undrawn() != nullptr; ++i) {
      world.run_for(100ms);
      // The first node of each larger group crashes, so that the others have a node to suspect.
      for (std::size_t n = 1; i == 15 && n < nodes.size(); ++n)
        if (nodes[n - 1].group == nodes[n].group &&
            (n == 1 || nodes[n - 2].group != nodes[n].group))
          world.apply("crash " + nodes[n - 1].name);
    }
  }

  std::set<std::string> kinds;
  std::vector<record::NodeInfo> nodes;
};

TEST(KindPictures, EveryKindDrawsItsInsides) {
  Undrawn undrawn;
  for (const auto* kind : catalog::kinds_and_forms()) undrawn.kinds.insert(kind->name);
  for (const auto& file : catalog::lab_files())
    undrawn.play(catalog::load_lab(std::string(file.name)).system);
  // Kinds that no lab uses.
  for (const auto& name : std::set(undrawn.kinds)) {
    world::System system;
    system.groups.push_back({"nodes", catalog::find_kind(name), 3, {}, {}});
    if (system.groups[0].kind->requests.empty() && system.groups[0].kind->awaits.empty())
      undrawn.play(system);
  }
  EXPECT_EQ(undrawn.kinds, std::set<std::string>{});
}

}  // namespace
