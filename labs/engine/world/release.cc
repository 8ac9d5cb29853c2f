// The effects of a step once its writes are durable: events, messages on links, timers, metrics and
// displayed state.
#include <algorithm>
#include <utility>

#include "labs/engine/world/world.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/interfaces/transport.h"

namespace world {

using record::EventKind;

void World::release_effects(core::NodeId node, const core::Effects& effects, std::uint64_t cause) {
  const auto part = [&](std::uint32_t of) {
    return of == 0 ? record::NameId{} : intern_name(effects.part_name(of));
  };
  for (const auto& operation : effects.operations)
    emit(operation.completed ? EventKind::complete : EventKind::invoke, node, core::kNobody,
         intern_name(operation.word), operation.id, 0,
         effects.view(operation.begin, operation.end));
  for (const auto& note : effects.notes) {
    if (note.violation) {
      if (system_.judge && !std::exchange(slot(node).has_violated, true))
        report_violation(node, note.text);
      continue;
    }
    emit(note.refusal ? EventKind::refuse : EventKind::note, node, core::kNobody, part(note.part),
         cause, note.alert ? 1 : 0,
         {reinterpret_cast<const std::uint8_t*>(note.text.data()), note.text.size()});
  }
  for (const auto& sample : effects.samples) record_sample(node, part(sample.part), sample, cause);
  for (const auto& operation : effects.children)
    emit_encoded(EventKind::child, node, core::kNobody, 0, operation.child, operation.parent);
  for (const auto& fact : effects.facts)
    emit(EventKind::fact, node, core::kNobody, part(fact.part), cause,
         static_cast<double>(fact.index), effects.view(fact.begin, fact.end));
  for (const auto& item : effects.topics)
    emit_encoded(EventKind::topic, node, item.broker, intern_name(item.topic), cause, item.fact);
  if (!effect_checks_.empty()) check_effects(node, effects);
  if (!locations().empty()) {
    check_residency(node, effects);
    meter_traffic(node, effects, cause);
  }
  for (const auto& secret : effects.secrets) Attacker(*this).on_secret(node, secret);
  if (!attacker_.forged_calls.empty()) Attacker(*this).watch_replies(node, effects);
  if (shows_insides_) emit_state(node);
  for (const auto& item : effects.parts)
    if (shows_insides_ && item != interfaces::kTransportPart) emit_part_state(node, item);
  for (const auto& item : effects.sends) send(node, effects, item, cause);
  for (const auto& change : effects.timers)
    change_timer(slot(node), node,
                 intern_type_label(part(change.part), change.timer_kind, change.name), change,
                 cause);
}

void World::send(core::NodeId from, const core::Effects& effects, const core::Effects::Send& send,
                 std::uint64_t cause) {
  const auto& message = send.message;
  // A node cannot check an address that it got from a message.
  if (send.to > slots_.size()) {
    emit_text(EventKind::refuse, from,
              std::string(message.name) + " not sent: there is no node " + std::to_string(send.to),
              cause);
    return;
  }
  const std::uint32_t type =
      intern_type_label(message.part == 0 ? 0 : intern_name(effects.part_name(message.part)),
                        message.type, message.name) |
      (send.is_encrypted ? kEncrypted : 0);
  const core::BytesView bytes = effects.view(message);
  if (slot(from).liar.how != ByzantineMode::off)
    return ByzantineNode(*this, from).intercept_send(send.to, type, bytes, send.traffic, cause);
  const auto id = emit(EventKind::send, from, send.to, label_at(type).word, cause,
                       static_cast<double>(send.traffic), bytes);
  put_on_link(from, send.to, type, id, bytes);
}

void World::put_on_link(core::NodeId from, core::NodeId to, std::uint32_t type,
                        std::uint64_t send_id, core::BytesView bytes) {
  if (links_.queues().is_full(from, to))
    return emit_drop(from, to, intern_name("link full"), send_id, stamps_[from]);
  Machine& machine = slot(from).machine;
  const std::uint64_t unheld = core::unheld_size(bytes);
  const auto streamed = unheld == 0 ? now_ : charge_stream(from, to, unheld);
  if (!streamed || machine.send_backlog(now_) > Machine::kLongestWait)
    return emit_drop(from, to, intern_name("overloaded"), send_id, stamps_[from]);
  const auto make_packet = [&] {
    const std::uint32_t index = new_packet();
    Packet& packet = packets_[index];
    packet.from = from;
    packet.to = to;
    packet.type = type;
    packet.send = send_id;
    packet.stamp = stamps_[from];
    packet.corrupt = false;
    packet.reset = false;
    packet.bytes.assign(bytes.begin(), bytes.end());
    links_.queues().enqueue(from, to, bytes.size());
    return index;
  };
  const std::uint32_t original = make_packet();  // First, while the link is still being prefetched.
  // Plus one, since even an empty message takes space.
  const std::size_t size = bytes.size() + 1 + ((type & kEncrypted) != 0 ? kEncryptionOverhead : 0);
  const TransitResult passage =
      links_.transmit(from, to, size + unheld, std::max(*streamed, machine.send(now_, size)));
  if (passage.fate == TransitResult::Outcome::cut) return drop_packet(original, from, to, cut_);
  if (passage.fate == TransitResult::Outcome::lost) return drop_packet(original, from, to, lost_);
  if (passage.occupies > core::Duration{}) {
    machine.use_link({.peer = to, .is_outgoing = true}, passage.occupies, passage.sent);
    slot(to).machine.use_link({.peer = from}, passage.occupies, passage.sent);
  }
  packets_[original].corrupt = passage.fate == TransitResult::Outcome::corrupt;
  const auto launch = [&](std::uint32_t index, core::Time arrival) {
    if (passage.fate == TransitResult::Outcome::held) clogged_packets_.emplace_back(arrival, index);
    else schedule(arrival, EntryKind::packet, index);
    if (attacker_.is_active) Attacker(*this).on_packet_sent(index, arrival);
  };
  launch(original, passage.arrival);
  if (passage.duplicate == core::Time{}) return;
  const std::uint32_t copy = make_packet();
  packets_[copy].duplicate = true;
  launch(copy, passage.duplicate);
}

std::uint32_t World::new_packet() {
  if (free_packets_.empty()) {
    packets_.emplace_back();
    free_packets_.push_back(static_cast<std::uint32_t>(packets_.size() - 1));
  }
  const std::uint32_t index = free_packets_.back();
  free_packets_.pop_back();
  packets_[index].used = true;
  packets_[index].duplicate = false;
  return index;
}

void World::free_packet(std::uint32_t index) {
  // A packet keeps its memory for the next message, unless that is more than this.
  constexpr std::size_t kKept = 16 * 1024;
  Packet& packet = packets_[index];
  links_.queues().dequeue(packet.from, packet.to, packet.bytes.size());
  if (packet.bytes.capacity() > kKept) core::Bytes().swap(packet.bytes);
  packet.used = false;
  free_packets_.push_back(index);
}

void World::drop_packet(std::uint32_t packet_index, core::NodeId where, core::NodeId other,
                        record::NameId why) {
  emit_drop(where, other, why, packets_[packet_index].send, packets_[packet_index].stamp);
  free_packet(packet_index);
}

void World::emit_drop(core::NodeId where, core::NodeId other, record::NameId why,
                      std::uint64_t send_id, std::uint64_t stamp) {
  const std::uint64_t before = std::exchange(follows_, stamp);
  emit(EventKind::drop, where, other, why, send_id);
  follows_ = before;
}

void World::change_timer(NodeSlot& from, core::NodeId node, std::uint32_t kind,
                         const core::Effects::TimerChange& change, std::uint64_t cause) {
  ArmedTimer* at = from.timers.find({kind, change.key});
  const bool found = at != nullptr;
  const auto say = [&](core::Time due, core::Duration cpu = {}) {
    emit_encoded(EventKind::arm, node, core::kNobody, labels_[kind].word, cause,
                 record::TimerSetting{change.key, due}, core::to_ms(cpu));
  };
  if (!change.set) {
    if (!found) return;
    from.timers.erase(at);  // Its queue entry will find nothing.
    return say(core::kStart);
  }
  if (!found) at = &from.timers.insert({.id = {kind, change.key}});
  const auto [due, cpu] =
      change.is_work
          ? charge_work(node, change.after)
          : Machine::Work{
                now_ + from.clock.to_world_duration(std::max(change.after, core::Duration{})), {}};
  const bool changes = !found || at->due != due;
  at->due = due;
  at->work = change.is_work ? change.after : core::Duration{};
  if (at->planned == kNoEntry || at->planned > at->due) schedule_timer(*at, node);
  if (changes) say(due, cpu);
}

void World::schedule_timer(ArmedTimer& timer, core::NodeId node) {
  if (free_timers_.empty()) {
    timers_due_.emplace_back();
    free_timers_.push_back(static_cast<std::uint32_t>(timers_due_.size() - 1));
  }
  const std::uint32_t index = free_timers_.back();
  free_timers_.pop_back();
  timer.planned = timer.due;
  timer.generation = ++timer_generation_;
  timers_due_[index] = {node, timer.id.kind, timer.id.key, timer.generation};
  schedule(timer.due, EntryKind::timer, index);
  if (queue_.size() > purge_above_) purge_cancelled_timers();
}

// Nearly every timeout is cancelled. Their entries would make up most of the queue until they are due.
void World::purge_cancelled_timers() {
  queue_.erase_if([this](const ScheduledEvent& entry) {
    const bool is_stale = static_cast<EntryKind>(entry.what) == EntryKind::timer &&
                          find_timer(timers_due_[entry.index]) == nullptr;
    if (is_stale) free_timers_.push_back(entry.index);
    return is_stale;
  });
  purge_above_ = 3 * queue_.size() + 64;
}

ArmedTimer* World::find_timer(const TimerExpiry& due) {
  ArmedTimer* const timer = slot(due.node).timers.find({due.kind, due.key});
  return timer != nullptr && timer->generation == due.generation ? timer : nullptr;
}

// A timer's queue entry is due.
void World::fire_timer(std::uint32_t timer_index) {
  const TimerExpiry due = timers_due_[timer_index];
  free_timers_.push_back(timer_index);
  ArmedTimer* const set = find_timer(due);
  if (set == nullptr) return;
  if (set->due > now_) {
    schedule_timer(*set, due.node);
  } else {
    set->planned = kNoEntry;
    handle_or_enqueue(due.node, {true, 0, due, now_});
  }
}

// Removes the timer from the pending set, unless it was reset or cancelled while it waited in the
// inbox.
bool World::take_timer(NodeSlot& at, const TimerExpiry& due) {
  ArmedTimer* const set = find_timer(due);
  if (set == nullptr) return false;
  at.timers.erase(set);
  return true;
}

// Cancels a removed part's timers, and clears its displayed state for any later part with the same
// name.
void World::remove_part(core::NodeId node, record::NameId part, std::uint64_t cause) {
  NodeSlot& s = slot(node);
  const auto of_it = [&](record::NameId other) {
    return other == part ||
           names_.lookup(other).starts_with(names_.lookup(part) + std::string(core::kInside));
  };
  for (const ArmedTimer& timer : s.timers.sorted())
    if (of_it(labels_[timer.id.kind].part))
      change_timer(s, node, timer.id.kind, {0, 0, {}, timer.id.key, false, {}}, cause);
  std::erase_if(s.shown_parts, [&](const auto& shown) { return of_it(shown.first); });
  for (const MetricValue& tally : std::vector(s.tallies))
    if (of_it(tally.part) && tally.metric->kind == core::Metric::Kind::gauge)
      record_sample(node, tally.part, {0, tally.metric, 0}, cause);
  std::erase_if(s.tallies, [&](const MetricValue& tally) { return of_it(tally.part); });
  s.tally_indexes = {};
}

std::size_t World::metric_index(core::NodeId node, record::NameId part,
                                const core::Metric& metric) {
  NodeSlot& s = slot(node);
  const decltype(IndexByPart::id) id{part, reinterpret_cast<std::uintptr_t>(&metric)};
  if (const IndexByPart* known = s.tally_indexes.find(id)) return known->index;
  auto& tallies = s.tallies;
  auto tally = std::find_if(tallies.begin(), tallies.end(), [&](const MetricValue& t) {
    return t.metric == &metric && t.part == part;
  });
  if (tally == tallies.end()) {
    const std::string of_part = part == 0 ? "" : names_.lookup(part) + std::string(core::kInside);
    tally = tallies.insert(
        tally, {&metric, part, intern_name(of_part + std::string(metric.name)), 0, false});
  }
  return s.tally_indexes.insert({id, static_cast<std::uint32_t>(tally - tallies.begin())}).index;
}

void World::emit_metric(core::NodeId node, MetricValue& tally, double value, std::uint64_t cause,
                        core::NodeId peer) {
  if (tally.metric->kind == core::Metric::Kind::gauge && tally.said && tally.value == value) return;
  tally.value = value;
  tally.said = true;
  emit(EventKind::metric, node, peer, tally.name, cause, value);
}

// A part's metrics are also reported for its node: summed if they count units, and otherwise the
// maximum.
void World::record_sample(core::NodeId node, record::NameId part,
                          const core::Effects::Sample& sample, std::uint64_t cause) {
  using Of = core::Metric::Kind;
  const core::Metric& metric = *sample.metric;
  const std::size_t part_index = metric_index(node, part, metric),
                    whole = part == 0 ? part_index : metric_index(node, 0, metric);
  auto& tallies = slot(node).tallies;
  const double before = tallies[part_index].value;
  const double now = metric.kind == Of::counter ? before + sample.value : sample.value;
  const bool is_same = metric.kind == Of::gauge && tallies[part_index].said && now == before;
  // Only a reader of connections needs the peer, and the node's total must not count a call again.
  const bool has_meaning = metric.meaning != core::Metric::Meaning::none;
  emit_metric(node, tallies[part_index], now, cause, has_meaning ? sample.peer : core::kNobody);
  if (part == 0 || is_same) return;
  double total = metric.kind == Of::timing ? now : tallies[whole].value + now - before;
  if (metric.kind == Of::gauge &&
      (metric.unit.empty() || metric.meaning == core::Metric::Meaning::utilization)) {
    total = now;
    for (const MetricValue& t : tallies)
      if (t.metric == &metric && t.part != 0) total = std::max(total, t.value);
  }
  emit_metric(node, tallies[whole], total, cause);
}

void World::emit_state(core::NodeId node) {
  NodeSlot& s = slot(node);
  if (!s.node->take_changed()) return;
  const std::size_t begin = s.shown.size();
  // Append the new state after the old one, so that an unchanged state costs no allocation.
  const core::RoleInfo role = *s.node->insides("", s.shown);
  const core::BytesView bytes(s.shown);
  const core::BytesView was = bytes.first(begin), is = bytes.subspan(begin);
  const bool same =
      s.role_word == role.role.data() && s.epoch == role.epoch && std::ranges::equal(was, is);
  if (same) {
    s.shown.resize(begin);
    return;
  }
  if (s.role_word != role.role.data()) s.role = intern_name(role.role);
  s.role_word = role.role.data();
  s.epoch = role.epoch;
  emit(EventKind::show, node, core::kNobody, s.role, 0, static_cast<double>(role.epoch), is);
  s.shown.erase(s.shown.begin(), s.shown.begin() + static_cast<std::ptrdiff_t>(begin));
}

void World::emit_part_state(core::NodeId node, std::string_view part) {
  NodeSlot& s = slot(node);
  coded_.clear();
  const auto role = s.node->insides(part, coded_);
  if (!role) return;
  core::Bytes& was = s.shown_parts[intern_name(part)];
  if (was == coded_) return;
  was = coded_;
  emit(EventKind::part, node, core::kNobody,
       intern_name(std::string(part) + std::string(core::kInside) + std::string(role->role)), 0,
       static_cast<double>(role->epoch), was);
}

}  // namespace world
