#include "labs/engine/world/liar.h"

#include <algorithm>

#include "labs/engine/world/world.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/fingerprint.h"

namespace world {
namespace {

constexpr std::string_view kSecondSelf = "second self";  // Its timers are recorded as those of a part of the node.
constexpr std::size_t kRemembered = 64;                  // Messages remembered for replay.

// Make a small change: most numbers are small, and a nearly correct one is the most likely to be accepted.
core::Bytes with_one_change(core::BytesView message, core::Rng& rng) {
  core::Bytes other(message.begin(), message.end());
  auto& byte = other[rng.below(other.size())];
  const auto low = static_cast<unsigned>(rng.below(3) == 0 ? rng.below(128) : byte + (rng.chance(0.5) ? 1 : 127));
  byte = static_cast<std::uint8_t>((byte & 0x80u) | (low & 0x7fu));
  return other;
}

}  // namespace

void Liar::become(Lie how) {
  auto& s = world_.slot(node_);
  const NodeEnvironment before = world_.environment_of(node_);
  LiarState& liar = s.liar;
  if (liar.second) world_.forget_part(node_, world_.name(kSecondSelf), world_.events_);
  liar.how = how, liar.lied = liar.lied || how != Lie::off;
  liar.second = {}, liar.said.clear();
  world_.record_environment(node_, before);
  world_.check_invariants(node_);  // The checker no longer sees it, as if it were down.
  if (how != Lie::equivocate || !s.node) return;
  liar.second = Box<Hosted>(s.node->clone());
  copy_timers();
}

void Liar::restart() {
  auto& s = world_.slot(node_);
  if (s.liar.how != Lie::equivocate || !s.node) return;
  s.liar.second = Box<Hosted>(s.kind->make(s.roster, s.settings, s.disk.writes()));
  act(world_.events_, [](Hosted& hosted, core::Step& step) { hosted.start(step); });
}

void Liar::copy_timers() {
  auto& s = world_.slot(node_);
  std::vector<std::pair<World::TimerSet, World::Label>> armed;
  for (const auto& timer : s.timers)
    if (timer.armed) armed.emplace_back(timer, world_.labels_[timer.kind]);
  for (const auto& [timer, label] : armed) {
    const std::string part = world_.names_.word(label.part), word = world_.names_.word(label.word);
    const std::string own = part.empty() ? word : word.substr(part.size() + core::kInside.size());
    const std::string second = std::string(kSecondSelf) + (part.empty() ? "" : std::string(core::kInside) + part);
    const core::Duration left = s.clock.read(timer.due) - s.clock.read(world_.now_);
    world_.change_timer(s, node_, world_.label(world_.name(second), label.type, own), {0, 0, {}, timer.key, true, left},
                        world_.events_);
  }
}

bool Liar::equivocates(core::NodeId node) const { return world_.slot(node).liar.how == Lie::equivocate; }

// The group's honest nodes are split into two halves, the same for all liars.
Liar::Self Liar::self_for(core::NodeId other) const {
  std::size_t honest = 0, before = 0;
  bool peer = false;
  for (const auto id : world_.slot(node_).roster.peers) {
    if (equivocates(id)) continue;
    if (id == other) peer = true, before = honest;
    ++honest;
  }
  if (!peer) return Self::both;
  return before < (honest + 1) / 2 ? Self::first : Self::second;
}

template <class Handler>
void Liar::act(std::uint64_t cause, const Handler& handler) {
  auto& s = world_.slot(node_);
  core::Step step;
  step.now = s.clock.read(world_.now_);
  step.rng = &s.liar.rng;
  step.numbers = &s.numbers;
  try {
    handler(*s.liar.second, step);
  } catch (const core::Malformed&) { return; } catch (const core::CheckFailed& failed) {
    s.liar.second = {};
    world_.forget_part(node_, world_.name(kSecondSelf), cause);  // Otherwise its timers would fire in the first twin.
    world_.emit_text(record::EventKind::note, node_, std::string("its second self is gone: ") + failed.what(), cause);
    return;
  }
  for (const auto& send : step.sends) {
    if (self_for(send.to) == Self::first) continue;
    const auto part = send.message.part == 0 ? record::NameId{} : world_.name(step.part_name(send.message.part));
    const std::uint32_t type = world_.label(part, send.message.type, send.message.name);
    put(send.to, equivocates(send.to) ? type | kSecond : type, step.view(send.message), send.traffic, cause);
  }
  for (const auto& change : step.timers) {
    std::string part(kSecondSelf);
    if (change.part != 0) part += std::string(core::kInside) + std::string(step.part_name(change.part));
    world_.change_timer(s, node_, world_.label(world_.name(part), change.alarm, change.name), change, cause);
  }
}

bool Liar::hear(std::uint32_t index, std::uint64_t cause) {
  const auto& packet = world_.packets_[index];
  Self self = self_for(packet.from);
  if (self == Self::both) {
    // Each twin sees only some of a client's requests, so that they soon disagree on the order.
    const std::string_view bytes(reinterpret_cast<const char*>(packet.bytes.data()), packet.bytes.size());
    const bool second =
        equivocates(packet.from) ? (packet.type & kSecond) != 0 : (core::fingerprint(packet.from, bytes) & 1) != 0;
    self = second ? Self::second : Self::first;
  }
  if (self == Self::first) return false;
  const auto label = world_.labels_[packet.type & ~kSecond];
  act(cause, [&](Hosted& hosted, core::Step& step) {
    hosted.on_message(step, world_.names_.word(label.part), packet.from, label.type, packet.bytes);
  });
  return true;
}

bool Liar::ring(std::uint32_t kind, std::uint64_t key, std::uint64_t cause) {
  const auto label = world_.labels_[kind];
  std::string part = world_.names_.word(label.part);
  if (!part.starts_with(kSecondSelf)) return false;
  part.erase(0, std::min(part.size(), kSecondSelf.size() + core::kInside.size()));
  act(cause, [&](Hosted& hosted, core::Step& step) { hosted.on_timer(step, part, label.type, key); });
  return true;
}

void Liar::put(core::NodeId to, std::uint32_t type, core::BytesView bytes, core::Traffic traffic, std::uint64_t cause) {
  const auto word = world_.labels_[type & ~kSecond].word;
  const auto id = world_.emit(record::EventKind::send, node_, to, word, cause, static_cast<double>(traffic), bytes);
  if (world_.slot(node_).liar.how != Lie::silent) return world_.put_on_link(node_, to, type, id, bytes);
  world_.lose(node_, to, world_.name("withheld"), id, world_.stamps_[node_]);
}

void Liar::say(core::NodeId to, std::uint32_t type, core::BytesView bytes, core::Traffic traffic, std::uint64_t cause) {
  LiarState& liar = world_.slot(node_).liar;
  if (liar.how == Lie::equivocate && self_for(to) == Self::second) return;
  if (liar.how == Lie::forge && liar.rng.chance(0.5)) return put(to, type, forged(to, type, bytes), traffic, cause);
  put(to, type, bytes, traffic, cause);
  if (liar.how == Lie::replay) replay(to, type, bytes, cause);
}

// Resends an earlier message to a node of the same group, which would understand it.
void Liar::replay(core::NodeId to, std::uint32_t type, core::BytesView bytes, std::uint64_t cause) {
  LiarState& liar = world_.slot(node_).liar;
  if (!liar.said.empty() && liar.rng.chance(0.5)) {
    const LiarState::Said& old = liar.said[liar.rng.below(liar.said.size())];
    if (world_.slot(old.to).group == world_.slot(to).group) put(to, old.type, old.bytes, core::Traffic::again, cause);
  }
  LiarState::Said said{to, type, {bytes.begin(), bytes.end()}};
  if (liar.said.size() < kRemembered) liar.said.push_back(std::move(said));
  else liar.said[liar.rng.below(kRemembered)] = std::move(said);
}

// The result still decodes, but to a different value.
core::Bytes Liar::forged(core::NodeId to, std::uint32_t type, core::BytesView bytes) {
  const Kind& reader = *world_.slot(to).kind;
  const std::string word = world_.names_.word(world_.labels_[type].word);
  const auto truth = bytes.empty() ? std::nullopt : reader.message_text(word, bytes, {});
  for (int tries = 0; truth && tries < 16; ++tries) {
    core::Bytes other = with_one_change(bytes, world_.slot(node_).liar.rng);
    const auto lie = reader.message_text(word, other, {});
    if (lie && lie != truth && !lie->starts_with(kMalformed)) return other;
  }
  return {bytes.begin(), bytes.end()};
}

}  // namespace world
