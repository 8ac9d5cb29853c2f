// Which nodes have each key, from what they report.
#pragma once
#include <map>

#include "mechanisms/core/key_fact.h"
#include "tests/labs/systems/system_run.h"

namespace systems {

struct KeyHolders : record::Listener {
  explicit KeyHolders(SystemRun& run) { run.world.add_listener(this); }
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind != record::EventKind::fact) return;
    const auto fact = core::decode<core::KeyFact>(body);
    if (fact.proposed || fact.key.empty()) return;
    if (fact.value.empty()) nodes[fact.key].erase(event.node);
    else nodes[fact.key].insert(event.node);
  }

  std::map<std::string, std::set<core::NodeId>> nodes;
};

}  // namespace systems
