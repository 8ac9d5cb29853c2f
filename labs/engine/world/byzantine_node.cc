#include "labs/engine/world/byzantine_node.h"

#include <algorithm>

#include "labs/engine/world/world.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/fingerprint.h"
#include "mechanisms/interfaces/transport.h"

namespace world {
namespace {

// Its timers are recorded as those of a part of the node.
constexpr std::string_view kSecondSelf = "second self";
constexpr std::size_t kRemembered = 64;  // Messages remembered for replay.

// Make a small change: most numbers are small, and a nearly correct one is the most likely to be
// accepted.
core::Bytes mutate_message(core::BytesView message, core::Rng& rng) {
  core::Bytes other(message.begin(), message.end());
  auto& byte = other[rng.below(other.size())];
  const auto low = static_cast<unsigned>(rng.below(3) == 0 ? rng.below(128)
                                                           : byte + (rng.chance(0.5) ? 1 : 127));
  byte = static_cast<std::uint8_t>((byte & 0x80u) | (low & 0x7fu));
  return other;
}

}  // namespace

void ByzantineNode::set_behavior(ByzantineMode how) {
  auto& s = world_.slot(node_);
  const NodeEnvironment before = world_.environment_of(node_);
  ByzantineState& liar = s.liar;
  if (liar.second) world_.remove_part(node_, world_.intern_name(kSecondSelf), world_.events_);
  liar.how = how;
  liar.lied = liar.lied || how != ByzantineMode::off;
  world_.update_checker(node_);
  liar.second = {};
  liar.said.clear();
  world_.record_environment(node_, before);
  world_.check_invariants(node_);  // The checker no longer sees it, as if it were down.
  if (how != ByzantineMode::equivocate || !s.node) return;
  liar.second = ClonePtr<AnyNode>(s.node->clone());
  copy_timers();
}

void ByzantineNode::restart_twin() {
  auto& s = world_.slot(node_);
  if (s.liar.how != ByzantineMode::equivocate || !s.node) return;
  s.liar.second = ClonePtr<AnyNode>(s.kind->make(s.roster, s.settings, s.disk.writes()));
  step_second_twin(world_.events_, [](AnyNode& hosted, core::Step& step) { hosted.start(step); });
}

void ByzantineNode::copy_timers() {
  auto& s = world_.slot(node_);
  std::vector<std::pair<ArmedTimer, World::TypeLabel>> armed;
  for (const auto& timer : s.timers.sorted())
    armed.emplace_back(timer, world_.labels_[timer.id.kind]);
  for (const auto& [timer, label] : armed) {
    const std::string part = world_.names_.lookup(label.part),
                      word = world_.names_.lookup(label.word);
    if (part == interfaces::kTransportPart) continue;
    const std::string timer_name =
        part.empty() ? word : word.substr(part.size() + core::kInside.size());
    const std::string second =
        std::string(kSecondSelf) + (part.empty() ? "" : std::string(core::kInside) + part);
    const core::Duration left = s.clock.read(timer.due) - s.clock.read(world_.now_);
    world_.change_timer(
        s, node_, world_.intern_type_label(world_.intern_name(second), label.type, timer_name),
        {0, 0, {}, timer.id.key, true, left}, world_.events_);
  }
}

bool ByzantineNode::equivocates(core::NodeId node) const {
  return world_.slot(node).liar.how == ByzantineMode::equivocate;
}

// The group's honest nodes are split into two halves, the same for all liars.
ByzantineNode::Twin ByzantineNode::twin_for(core::NodeId other) const {
  std::size_t honest = 0, before = 0;
  bool peer = false;
  for (const auto id : world_.slot(node_).roster.peers) {
    if (equivocates(id)) continue;
    if (id == other) {
      peer = true;
      before = honest;
    }
    ++honest;
  }
  if (!peer) return Twin::both;
  return before < (honest + 1) / 2 ? Twin::first : Twin::second;
}

template <class Handler>
void ByzantineNode::step_second_twin(std::uint64_t cause, const Handler& handler) {
  auto& s = world_.slot(node_);
  core::Step step;
  step.now = s.clock.read(world_.now_);
  step.rng = &s.liar.rng;
  step.numbers = &s.numbers;
  step.crypto = world_.crypto_;
  try {
    handler(*s.liar.second, step);
  } catch (const core::Malformed&) {
    return;
  } catch (const core::CheckFailed& failed) {
    s.liar.second = {};
    // Otherwise its timers would fire in the first twin.
    world_.remove_part(node_, world_.intern_name(kSecondSelf), cause);
    world_.emit_text(record::EventKind::note, node_,
                     std::string("its second self is gone: ") + failed.what(), cause);
    return;
  }
  for (const auto& send : step.sends) {
    if (twin_for(send.to) == Twin::first) continue;
    const auto part = send.message.part == 0
                          ? record::NameId{}
                          : world_.intern_name(step.part_name(send.message.part));
    std::uint32_t type = world_.intern_type_label(part, send.message.type, send.message.name);
    if (s.transport.node) type |= World::kEncrypted;  // It shares the first twin's connections.
    transmit(send.to, equivocates(send.to) ? type | kSecond : type, step.view(send.message),
             send.traffic, cause);
  }
  for (const auto& change : step.timers) {
    std::string part(kSecondSelf);
    if (change.part != 0)
      part += std::string(core::kInside) + std::string(step.part_name(change.part));
    world_.change_timer(
        s, node_,
        world_.intern_type_label(world_.intern_name(part), change.timer_kind, change.name), change,
        cause);
  }
}

bool ByzantineNode::deliver_to_twin(std::uint32_t index, std::uint64_t cause) {
  const auto& packet = world_.packets_[index];
  Twin self = twin_for(packet.from);
  if (self == Twin::both) {
    // Each twin sees only some of a client's requests, so that they soon disagree on the order.
    const std::string_view bytes(reinterpret_cast<const char*>(packet.bytes.data()),
                                 packet.bytes.size());
    const bool second = equivocates(packet.from) ? (packet.type & kSecond) != 0
                                                 : (core::fingerprint(packet.from, bytes) & 1) != 0;
    self = second ? Twin::second : Twin::first;
  }
  if (self == Twin::first) return false;
  const auto label = world_.label_at(packet.type);
  step_second_twin(cause, [&](AnyNode& hosted, core::Step& step) {
    hosted.on_message(step, world_.names_.lookup(label.part), packet.from, label.type,
                      packet.bytes);
  });
  return true;
}

bool ByzantineNode::fire_twin_timer(std::uint32_t kind, std::uint64_t key, std::uint64_t cause) {
  const auto label = world_.labels_[kind];
  std::string part = world_.names_.lookup(label.part);
  if (!part.starts_with(kSecondSelf)) return false;
  part.erase(0, std::min(part.size(), kSecondSelf.size() + core::kInside.size()));
  step_second_twin(cause, [&](AnyNode& hosted, core::Step& step) {
    hosted.on_timer(step, part, label.type, key);
  });
  return true;
}

void ByzantineNode::transmit(core::NodeId to, std::uint32_t type, core::BytesView bytes,
                             core::TrafficClass traffic, std::uint64_t cause) {
  const auto word = world_.label_at(type).word;
  const auto id = world_.emit(record::EventKind::send, node_, to, word, cause,
                              static_cast<double>(traffic), bytes);
  if (world_.slot(node_).liar.how != ByzantineMode::silent)
    return world_.put_on_link(node_, to, type, id, bytes);
  world_.emit_drop(node_, to, world_.intern_name("withheld"), id, world_.stamps_[node_]);
}

void ByzantineNode::intercept_send(core::NodeId to, std::uint32_t type, core::BytesView bytes,
                                   core::TrafficClass traffic, std::uint64_t cause) {
  ByzantineState& liar = world_.slot(node_).liar;
  if (liar.how == ByzantineMode::equivocate && twin_for(to) == Twin::second) return;
  if (liar.how == ByzantineMode::forge && liar.rng.chance(0.5))
    return transmit(to, type, forge_message(to, type, bytes), traffic, cause);
  transmit(to, type, bytes, traffic, cause);
  if (liar.how == ByzantineMode::replay) replay_old_message(to, type, bytes, cause);
}

// Resends an earlier message to a node of the same group, which would understand it.
void ByzantineNode::replay_old_message(core::NodeId to, std::uint32_t type, core::BytesView bytes,
                                       std::uint64_t cause) {
  ByzantineState& liar = world_.slot(node_).liar;
  if (!liar.said.empty() && liar.rng.chance(0.5)) {
    const ByzantineState::SentMessage& old = liar.said[liar.rng.below(liar.said.size())];
    if (world_.slot(old.to).group == world_.slot(to).group)
      transmit(to, old.type, old.bytes, core::TrafficClass::again, cause);
  }
  ByzantineState::SentMessage message{to, type, {bytes.begin(), bytes.end()}};
  if (liar.said.size() < kRemembered) liar.said.push_back(std::move(message));
  else liar.said[liar.rng.below(kRemembered)] = std::move(message);
}

// The result still decodes, but to a different value.
core::Bytes ByzantineNode::forge_message(core::NodeId to, std::uint32_t type,
                                         core::BytesView bytes) {
  const std::string word = world_.type_name(type);
  const Kind& reader = message_reader(world_.kind(node_), world_.kind(to), word);
  const auto truth = bytes.empty() ? std::nullopt : reader.message_text(word, bytes, {});
  for (int tries = 0; truth && tries < 16; ++tries) {
    core::Bytes other = mutate_message(bytes, world_.slot(node_).liar.rng);
    const auto lie = reader.message_text(word, other, {});
    if (lie && lie != truth && !lie->starts_with(kMalformed)) return other;
  }
  return {bytes.begin(), bytes.end()};
}

}  // namespace world
