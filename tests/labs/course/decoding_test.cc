// A recording has only the short name of a body's type, and several protocols use the same names.
#include <gtest/gtest.h>

#include "labs/engine/catalog/body_text.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/engine/world/world.h"
#include "labs/guide/runner.h"
#include "mechanisms/core/parts.h"
#include "tests/support/trials.h"

namespace {

// A simulation that reads each event as a recording would. It also knows the true type of each
// message, since the bytes of one type may happen to decode as another.
class DecodingWorld : public world::World, record::Listener {
 public:
  explicit DecodingWorld(const guide::Lab& lab)
      : World(lab.system, lab.seed), names_(header_of(nodes())) {
    add_listener(this);
  }
  void run_until(core::Time end) override {
    ensure_started();
    while (!queue().empty() && queue().top().at <= end) dispatch_next();
    now_ = std::max(now_, end);
  }

  std::map<std::string, std::string> errors;  // By type.

 private:
  static record::RunHeader header_of(const std::vector<record::NodeInfo>& nodes) {
    record::RunHeader header;
    header.nodes = nodes;
    return header;
  }
  void on_name(record::NameId id, std::string_view name) override { names_.on_name(id, name); }
  void on_event(const record::Event& event, core::BytesView body) override {
    if (body.empty() ||
        ++counts_[{event.kind, event.type, event.node, event.peer}] > most_of_a_sort_)
      return;
    const std::string text = catalog::body_text(names_, event, body);
    if (text.find(world::kMalformed) != text.npos ||
        text == core::text(core::Bytes(body.begin(), body.end())))
      errors[names_.name(event.type)] = catalog::event_text(names_, event, body);
  }
  void forward_packet(std::uint32_t index) override {
    const world::Packet& packet = packet_at(index);
    const TypeLabel label = label_at(packet.type);
    const std::string type = names_.name(label.word);
    const world::Kind& reader =
        world::message_reader(kind(packet.from).unconnected(), kind(packet.to).unconnected(), type);
    if (std::ranges::count(reader.messages, type) > 0 && reader.message_id(type) != label.type)
      errors[type] = "from " + kind(packet.from).name + ", is read as that of " + reader.name;
    World::forward_packet(index);
  }

  record::Recording names_;
  const std::uint64_t most_of_a_sort_ = trials(3, 20, 100'000);
  std::map<std::tuple<record::EventKind, record::NameId, core::NodeId, core::NodeId>, std::uint64_t>
      counts_;
};

std::vector<std::string> labs_and_templates() {
  std::vector<std::string> names;
  for (const auto& file : catalog::lab_files()) names.emplace_back(file.name);
  for (const catalog::Template& item : catalog::templates())
    if (std::ranges::count(names, item.name) == 0) names.emplace_back(item.name);
  return names;
}

struct EventsOfLab : testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(, EventsOfLab, testing::ValuesIn(labs_and_templates()),
                         [](const auto& lab) {
                           std::string name = lab.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

TEST_P(EventsOfLab, DecodeAsTheirOwnTypes) {
  const guide::Lab lab = catalog::load_lab(GetParam());
  DecodingWorld world(lab);
  guide::LabState stats(world.nodes());
  world.add_listener(&stats);
  if (tier() != Tier::quick) guide::run_lab(lab, world, stats, {});
  world.run_for(std::chrono::seconds(2));
  for (const auto& [type, error] : world.errors) ADD_FAILURE() << type << ": " << error;
}

}  // namespace
