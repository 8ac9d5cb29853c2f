// Building a world, and running its nodes' steps. release.cc has a step's effects, and
// command_executor.cc the commands.
#include "labs/engine/world/world.h"

#include <algorithm>
#include <set>
#include <utility>

#include "labs/engine/world/crypto/host_crypto.h"
#include "labs/engine/world/layers/store_wiring.h"
#include "labs/engine/world/node_selection.h"
#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/wiring.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/interfaces/transport.h"

namespace world {
namespace {

std::size_t count_nodes(const System& system) {
  std::size_t count = 0;
  for (const auto& group : system.groups) count += group.count;
  if (count > 0xffff) throw BadCommand("a run can have at most 65,535 nodes");
  return count;
}

// This may change the number of nodes: sidecars follow their services.
System connected(System system) {
  connect_groups(system);
  return system;
}

void seed_node(NodeSlot& s, std::uint64_t seed) {
  s.rng = core::Rng(core::derive_seed(seed, "node", s.roster.self));
  s.liar.rng = core::Rng(core::derive_seed(seed, "lies", s.roster.self));
}

// 0 while a fault slows the node down: that only delays its input, and keeps its order.
core::Duration wait_for_machine(const NodeSlot& s, const InboxItem& item, core::Time now) {
  const bool is_faulty = s.condition != RunState::up || s.slow > core::Duration{} ||
                         s.disk.faults.slow > core::Duration{};
  return is_faulty || s.machine.spec().size == MachineSize::ideal ? core::Duration{}
                                                                  : now - item.ready;
}

// As in an event loop, a timer does not wait for a long backlog of messages.
void enqueue(NodeSlot& s, const InboxItem& item, core::Time now) {
  constexpr core::Duration kLongBacklog = std::chrono::milliseconds(100);
  if (!item.is_timer) return s.inbox.push_back(item);
  const auto message = std::ranges::find(s.inbox, false, &InboxItem::is_timer);
  if (message != s.inbox.end() && wait_for_machine(s, *message, now) > kLongBacklog)
    s.inbox.insert(message, item);
  else s.inbox.push_back(item);
}

}  // namespace

World::World(const World&) = default;

World::~World() = default;

World::World(const System& system, std::uint64_t seed)
    : system_(connected(system)),
      crypto_(host_crypto()),
      stamps_(count_nodes(system_) + 1),
      faults_rng_(core::derive_seed(seed, "faults")),
      links_(seed, count_nodes(system_), system.link) {
  lost_ = intern_name("loss");
  cut_ = intern_name("partition");
  corrupt_ = intern_name("corrupt");
  reset_ = intern_name("reset");
  down_ = intern_name("down");
  malformed_ = intern_name("malformed");
  not_understood_ = intern_name("not understood");
  links_.set_locations(locate_nodes(system_));
  if (system_.judge) effect_checks_ = make_effect_checks(system_);
  std::vector<std::string> node_names;
  for (const Group& group : system_.groups) {
    const std::string prefix = node_name_prefix(group, system_);
    for (std::size_t i = 1; i <= group.count; ++i) {
      node_names.push_back(prefix + std::to_string(i));
      const core::NodeId id(node_names.size());
      infos_.push_back({id, node_names.back(), group.kind->name, group.name, locations().of(id)});
    }
  }
  const core::NodeNames names(std::move(node_names));
  for (const Group& group : system_.groups)
    for (std::size_t cell = 0; cell < group.cells; ++cell)
      for (std::size_t shard = 0; shard < group.shards; ++shard)
        add_shard(group, cell, shard, names);
  pair_sidecars();
  bind_checkers();
  for (NodeSlot& s : slots_) seed_node(s, seed);
}

void World::add_shard(const Group& group, std::size_t cell, std::size_t shard,
                      const core::NodeNames& names) {
  core::Roster roster{.peers = {},
                      .upstream = group.connections,
                      .names = names,
                      .group = group.name,
                      .shard = shard,
                      .locations = locations(),
                      .initial_data = group.initial_data(shard),
                      .feed_readers = count_feed_readers(system_, group),
                      .key_service = key_service_nodes(system_, group, cell)};
  for (std::size_t i = 1; i <= group.shard_size(); ++i)
    roster.peers.emplace_back(slots_.size() + i);
  for (core::Connection& connection : roster.upstream) {
    const Group& callee = *system_.find(connection.group);
    if (callee.cells == group.cells)
      connection.nodes = core::equal_share(connection.nodes, cell, group.cells);
    // Each shard has companions of its own. Only those who call through interfaces see all shards.
    if (!group.kind->calls_interfaces() && callee.shards == group.shards)
      connection.nodes = core::equal_share(connection.nodes, shard, group.shards);
  }
  for (std::size_t i = 0; i < roster.peers.size(); ++i) {
    NodeSlot& s = slots_.emplace_back();
    s.kind = group.kind;
    s.group = checkers_.size();
    s.place = i;
    s.roster = roster;
    s.roster.self = roster.peers[i];
    s.settings = group.settings;
    s.machine = Machine(system_.machine_of(group), group.kind->descriptor, group.data_per_node());
  }
  checkers_.emplace_back(system_.judge ? group.kind->make_checker() : nullptr);
}

void World::reseed(std::uint64_t seed) {
  faults_rng_ = core::Rng(core::derive_seed(seed, "faults"));
  links_.reseed(seed);
  for (NodeSlot& s : slots_) seed_node(s, seed);
}

void World::add_listener(record::Listener* listener) {
  for (record::NameId id = 1; id < names_.size(); ++id) listener->on_name(id, names_.lookup(id));
  listeners_.all.push_back(listener);
}

void World::remove_listener(record::Listener* listener) { std::erase(listeners_.all, listener); }

record::NameId World::intern_name(std::string_view word) {
  const std::size_t before = names_.size();
  const record::NameId id = names_.intern(word);
  if (names_.size() > before)
    for (auto* listener : listeners_.all) listener->on_name(id, word);
  return id;
}

std::uint32_t World::intern_type_label(record::NameId part, core::TypeId type,
                                       std::string_view word) {
  if (const IndexByPart* known = label_indexes_.find({part, type})) return known->index;
  const auto index = static_cast<std::uint32_t>(labels_.size());
  label_indexes_.insert({{part, type}, index});
  labels_.push_back({part == 0 ? intern_name(word)
                               : intern_name(names_.lookup(part) + std::string(core::kInside) +
                                             std::string(word)),
                     part, type});
  return index;
}

std::uint64_t World::emit(record::EventKind kind, core::NodeId node, core::NodeId peer,
                          record::NameId type, std::uint64_t ref, double value,
                          core::BytesView body) {
  const std::uint64_t id = ++events_;
  // A drop is not an event of any node, since no node knows about it.
  const std::uint64_t stamp = kind == record::EventKind::drop
                                  ? follows_ + 1
                                  : (stamps_[node] = std::max(stamps_[node], follows_) + 1);
  if (!listeners_.all.empty()) {
    const record::Event event{now_, id, kind, node, peer, type, ref, value, stamp};
    for (auto* listener : listeners_.all) listener->on_event(event, body);
  }
  return id;
}

std::uint64_t World::emit_text(record::EventKind kind, core::NodeId node, std::string_view text,
                               std::uint64_t ref, record::NameId type) {
  const core::BytesView body(reinterpret_cast<const std::uint8_t*>(text.data()), text.size());
  return emit(kind, node, core::kNobody, type, ref, 0, body);
}

void World::ensure_started() {
  if (started_) return;
  started_ = true;
  for (const auto& info : infos_) start_node(info.id);
}

void World::dispatch_next() {
  const ScheduledEvent due = queue_.pop();
  if (due.at > now_) now_ = due.at;
  switch (static_cast<EntryKind>(due.what)) {
    case EntryKind::packet:
      return forward_packet(due.index);
    case EntryKind::command:
      return run_scheduled_command(due.index);
    case EntryKind::wake:
    case EntryKind::core_free:
    case EntryKind::measure: {
      const core::NodeId node = due.index & 0xffff;
      if ((slot(node).life & 0xffff) == due.index >> 16)
        wake(static_cast<EntryKind>(due.what), node);
      return;
    }
    case EntryKind::timer:
      return fire_timer(due.index);
  }
}

void World::wake(EntryKind why, core::NodeId node) {
  NodeSlot& s = slot(node);
  if (why == EntryKind::wake) return finish_batch(node);
  if (why == EntryKind::core_free) {
    s.awaits_core = false;
    drain_inbox(node);
  } else if (now_ >= s.machine.next_measurement()) {
    measure_machine(node);
  }
}

void World::on_packet_arrival(std::uint32_t packet_index) {
  Packet& packet = packets_[packet_index];
  if (packet.corrupt) return drop_packet(packet_index, packet.to, packet.from, corrupt_);
  if (packet.reset) return drop_packet(packet_index, packet.to, packet.from, reset_);
  if (slot(packet.to).condition == RunState::down)
    return drop_packet(packet_index, packet.to, packet.from, down_);
  if ((packet.type & kForged) != 0 && !Attacker(*this).on_forgery_arrival(packet_index))
    return drop_packet(packet_index, packet.to, packet.from, intern_name("forged"));
  NodeSlot& s = slot(packet.to);
  if (s.machine.receive_backlog(now_) > Machine::kLongestWait ||
      s.machine.core_free_at() > now_ + Machine::kLongestWait)
    return drop_packet(packet_index, packet.to, packet.from, intern_name("overloaded"));
  handle_or_enqueue(packet.to,
                    {false, packet_index, {}, s.machine.receive(now_, packet.bytes.size())});
}

// Handles it now, or once the node is no longer busy and has a core.
void World::handle_or_enqueue(core::NodeId node, const InboxItem& waiting) {
  NodeSlot& s = slot(node);
  if (s.condition != RunState::up || s.busy || !s.inbox.empty() ||
      std::max(s.machine.core_free_at(), waiting.ready) > now_) {
    enqueue(s, waiting, now_);
    if (s.inbox.size() == 1) drain_inbox(node);
    return;
  }
  handle_inbox_item(node, waiting);
  commit_pending(node);
}

void World::handle_inbox_item(core::NodeId node, const InboxItem& waiting) {
  // Even within a command or another message's step, its only cause is its own message.
  const std::uint64_t before =
      std::exchange(follows_, waiting.is_timer ? 0 : packets_[waiting.packet].stamp);
  if (waiting.is_timer) handle_timer(node, waiting.timer, waiting.ready);
  else handle_packet(node, waiting.packet, waiting.ready);
  follows_ = before;
}

void World::handle_timer(core::NodeId node, const TimerExpiry& rung, core::Time ready) {
  NodeSlot& s = slot(node);
  if (!take_timer(s, rung)) return;
  const TypeLabel label = labels_[rung.kind];
  const auto cause = emit(record::EventKind::timer, node, core::kNobody, label.word, 0,
                          static_cast<double>(rung.key));
  if (s.liar.second && ByzantineNode(*this, node).fire_twin_timer(rung.kind, rung.key, cause))
    return;
  step(node, cause, {ready}, [&](AnyNode& hosted, core::Step& step) {
    const std::string& part = names_.lookup(label.part);
    if (s.transport.node && part == interfaces::kTransportPart)
      s.transport.node->on_timer(step, "", label.type, rung.key);
    else hosted.on_timer(step, part, label.type, rung.key);
  });
}

void World::handle_packet(core::NodeId node, std::uint32_t index, core::Time ready) {
  Packet& packet = packets_[index];
  const TypeLabel label = label_at(packet.type);
  AnyNode* const transport = slot(node).transport.node.get();
  const bool is_for_transport = transport != nullptr && slot(node).transport.handles(label.type);
  const auto cause = emit(record::EventKind::deliver, node, packet.from, label.word, packet.send,
                          core::to_ms(now_ - ready));
  if (slot(node).liar.second && !is_for_transport &&
      ByzantineNode(*this, node).deliver_to_twin(index, cause))
    return free_packet(index);
  bool is_admitted = true, understood = true;
  try {
    step(node, cause, {ready, 1}, [&](AnyNode& hosted, core::Step& step) {
      if (transport != nullptr && !is_for_transport)
        is_admitted = transport->on_incoming(step, packet.from, (packet.type & kEncrypted) != 0);
      if (!is_admitted) return;
      AnyNode& receiver = is_for_transport ? *transport : hosted;
      understood = receiver.on_message(step, names_.lookup(label.part), packet.from, label.type,
                                       packet.bytes);
    });
  } catch (const core::Malformed&) {
    scratch_.clear();
    return drop_packet(index, node, packet.from, malformed_);
  }
  if (is_for_transport) check_transport(node);
  if (!is_admitted) return drop_packet(index, node, packets_[index].from, reset_);
  if (!understood) return drop_packet(index, node, packets_[index].from, not_understood_);
  free_packet(index);
}

// Runs a handler. Its effects are released at once if nothing takes time; otherwise they wait in
// `pending`.
template <class Handler>
void World::step(core::NodeId node, std::uint64_t cause, StepInput input, const Handler& handler) {
  NodeSlot& s = slot(node);
  CHECK(scratch_.empty());
  scratch_.now = s.clock.read(now_);
  scratch_.rng = &s.rng;
  scratch_.numbers = &s.numbers;
  scratch_.crypto = crypto_;
  scratch_.page_read = s.machine.mean_page_read();
  scratch_.memory = s.machine.spec().memory;
  if (!locations().empty()) {
    scratch_.here = locations().of(node);
    scratch_.locations = locations();
  }
  try {
    handler(*s.node, scratch_);
    if (s.transport.node) s.transport.node->on_outgoing(scratch_);
    for (const auto& send : scratch_.sends) {
      CHECK(send.to != core::kNobody);
      links_.prefetch(node, send.to);
    }
  } catch (const core::CheckFailed& failed) {
    scratch_.clear();
    return stop_node(node, std::string("bug: ") + failed.what());
  }
  const core::Time computed = charge_step(node, cause, input);
  const bool writes = !scratch_.writes.empty();
  const bool at_once =
      s.pending.empty() && s.slow == core::Duration{} &&
      scratch_.effort.pages + scratch_.effort.read_bytes == 0 &&
      !links_.queues().is_sender_blocked(node, now_) &&
      (!writes ||
       (!s.machine.waits_for_sync() && has_instant_sync() && s.disk.faults == DiskFaults{} &&
        s.machine.has_room_for(s.disk.size() + core::full_size(scratch_.bytes))));
  if (!at_once) return hold_effects(node, cause, computed);
  if (writes) append_writes(node, scratch_, cause);
  release_effects(node, scratch_, cause);
  scratch_.clear();
  check_invariants(node);
}

// Moves those in `scratch_` to `pending`.
void World::hold_effects(core::NodeId node, std::uint64_t cause, core::Time computed) {
  core::Effects& effects = scratch_;
  slot(node).pending.push_back({std::move(effects), cause, computed});
  if (!spare_effects_.empty()) {
    effects = std::move(spare_effects_.back());
    spare_effects_.pop_back();
  }
  scratch_.clear();
  update_checker(node);
}

// Admin commands from users and scripts. Returns the reason if the node refuses, or an empty
// string.
std::string World::admin_command(core::NodeId node, std::string_view command_line) {
  const std::uint64_t cause = events_;
  std::string refused;
  step(node, cause, {now_}, [&](AnyNode& hosted, core::Step& step) {
    refused = hosted.on_admin_command(step, command_line);
  });
  if (!refused.empty()) emit_text(record::EventKind::refuse, node, refused, cause);
  commit_pending(node);
  return refused;
}

std::uint64_t World::submit_operation(core::NodeId node, clients::KvOperation kv_operation) {
  NodeSlot& s = slot(node);
  if (s.condition != RunState::up) return 0;
  std::uint64_t operation = 0;
  step(node, events_, {now_}, [&](AnyNode& hosted, core::Step& step) {
    operation = hosted.on_operation(step, std::move(kv_operation));
  });
  commit_pending(node);
  return operation;
}

void World::apply_setting(core::NodeId node, std::string_view setting, std::string_view value) {
  step(node, events_, {now_},
       [&](AnyNode& hosted, core::Step& step) { hosted.set(step, setting, value); });
  commit_pending(node);
}

std::string World::setting(core::NodeId id, std::string_view name) const {
  const NodeSlot& s = slot(id);
  for (const auto& [set, value] : s.settings)
    if (set == name) return value;
  for (const auto& declared : s.kind->settings)
    if (declared.name == name) return declared.initial;
  return "";
}

// Begins the durable write of what is pending, or releases it when nothing takes time.
void World::commit_pending(core::NodeId node) {
  NodeSlot& s = slot(node);
  if (s.condition == RunState::down || s.busy || s.pending.empty()) return;
  const Machine::DiskWork work = pending_disk_work(node);
  const bool writes = work.written_bytes > 0;
  if (writes && !make_room(node, work)) return stop_node(node, kDiskFull);
  if (writes) {
    const NodeEnvironment before = environment_of(node);
    const auto failure = s.disk.roll_write_failure(s.rng);
    record_environment(node, before);
    if (failure == kTornWrite) tear_write(s);
    if (!failure.empty()) return stop_node(node, failure);
  }
  core::Time computed = now_;
  for (const PendingEffects& item : s.pending) computed = std::max(computed, item.computed);
  const core::Duration takes = computed - now_ + charge_disk(node, work) +
                               s.slow * static_cast<core::Duration::rep>(s.pending.size());
  s.in_sync = s.pending.size();
  if (takes == core::Duration{} && (!writes || has_instant_sync())) return finish_batch(node);
  s.busy = true;
  if (writes) sync(node, takes);
  else World::sync(node, takes);
}

// The first half of the write reaches the disk, and none of its effects are released.
void World::tear_write(NodeSlot& s) {
  std::size_t total = 0;
  for (const PendingEffects& item : s.pending) total += item.effects.writes.size();
  std::size_t left = total / 2;
  for (const PendingEffects& item : s.pending) {
    if (item.effects.is_one_record && item.effects.writes.size() > left) return;
    for (const auto& write : item.effects.writes) {
      if (left-- == 0) return;
      s.disk.append(encode_disk_write(item.effects, write));
    }
  }
}

NodeEnvironment World::environment_of(core::NodeId node) const {
  const NodeSlot& s = slot(node);
  return {s.clock.skew(now_),   s.clock.drift_ppm(),    s.slow, s.disk.faults, s.liar.how,
          locations().of(node), s.machine.cpu_divisor()};
}

void World::record_environment(core::NodeId node, const NodeEnvironment& before) {
  const NodeEnvironment is = environment_of(node);
  if (is == before) return;
  emit_encoded(record::EventKind::environment, node, core::kNobody, 0, 0, is);
}

void World::sync(core::NodeId node, core::Duration takes) {
  schedule_for_life(now_ + takes, EntryKind::wake, node);
}

// The batch is durable, so release all its effects.
void World::finish_batch(core::NodeId node, std::string_view failure) {
  NodeSlot& s = slot(node);
  if (s.condition == RunState::paused) {
    s.finish_on_resume = true;
    return;
  }
  s.busy = false;
  if (!failure.empty()) return stop_node(node, failure);
  std::vector<PendingEffects> batch = std::exchange(s.pending, {});
  std::size_t released = 0;
  for (; released < s.in_sync && !links_.queues().is_sender_blocked(node, now_); ++released) {
    append_writes(node, batch[released].effects, batch[released].cause);
    release_effects(node, batch[released].effects, batch[released].cause);
    constexpr std::size_t kMaxKeptBytes = 16 * 1024;
    if (spare_effects_.size() < kMaxBatch &&
        batch[released].effects.bytes.capacity() <= kMaxKeptBytes)
      spare_effects_.emplace_back(std::move(batch[released].effects)).clear();
  }
  batch.erase(batch.begin(), batch.begin() + static_cast<std::ptrdiff_t>(released));
  s.pending = std::move(batch);
  s.in_sync -= released;
  if (s.in_sync > 0) {  // A link is congested: try again soon.
    s.busy = true;
    return World::sync(node, std::chrono::milliseconds(1));
  }
  if (s.pending.empty()) check_invariants(node);
  commit_pending(node);
  drain_inbox(node);
}

// A batch cannot be interrupted, so a long one would outlast the fault that made it slow.
static std::size_t batch_size(core::Duration each_step) {
  constexpr core::Duration kLongest = std::chrono::seconds(1);
  if (each_step == core::Duration{}) return kMaxBatch;
  return std::clamp<std::size_t>(static_cast<std::size_t>(kLongest / each_step), 1, kMaxBatch);
}

void World::drain_inbox(core::NodeId node) {
  NodeSlot& s = slot(node);
  const auto has_input = [&] { return s.condition == RunState::up && !s.inbox.empty(); };
  const auto next_step = [&] { return std::max(s.machine.core_free_at(), s.inbox.front().ready); };
  const auto can_step = [&] { return has_input() && next_step() <= now_; };
  while (!s.busy && can_step()) {
    for (std::size_t n = batch_size(s.slow); n > 0 && can_step(); --n) {
      const InboxItem waiting = s.inbox.front();
      s.inbox.pop_front();
      if (!waiting.is_timer && wait_for_machine(s, waiting, now_) > Machine::kLongestWait)
        drop_packet(waiting.packet, node, packets_[waiting.packet].from, intern_name("overloaded"));
      else handle_inbox_item(node, waiting);
    }
    commit_pending(node);
  }
  if (!s.busy && has_input() && !std::exchange(s.awaits_core, true))
    schedule_for_life(next_step(), EntryKind::core_free, node);
}

void World::start_node(core::NodeId node) {
  NodeSlot& s = slot(node);
  // As with TCP, a node never gets a copy of what it may have received before its crash.
  if (s.life > 0)
    for (Packet& packet : packets_)
      if (packet.used && packet.duplicate && packet.to == node) packet.reset = true;
  ++s.life;
  before_start(node);
  const auto cause = emit(record::EventKind::restart, node);
  s.condition = RunState::up;
  s.machine.restart(now_);
  s.machine.set_written(s.disk.size());
  s.tallies.clear();
  s.tally_indexes = {};
  s.shown.clear();
  s.shown_parts.clear();
  s.role_word = nullptr;
  try {
    s.node = ClonePtr<AnyNode>(s.kind->make(s.roster, s.settings, s.disk.writes()));
  } catch (const std::exception& error) {
    return stop_node(node, std::string("cannot start from its disk: ") + error.what());
  }
  make_transport(node);
  step(node, cause, {now_}, [&](AnyNode& hosted, core::Step& step) {
    if (s.transport.node) s.transport.node->start(step);
    hosted.start(step);
    step.effort.changes = 0;  // It reports what it has found on its disk, and has changed nothing.
  });
  ByzantineNode(*this, node).restart_twin();
  commit_pending(node);
}

void World::stop_node(core::NodeId node, std::string_view why) {
  NodeSlot& s = slot(node);
  emit_text(record::EventKind::crash, node, why);
  s.condition = RunState::down;
  s.busy = false;
  s.awaits_core = false;
  s.finish_on_resume = false;
  s.node = {};
  s.transport = {};
  s.liar.second = {};
  ++s.life;
  s.numbers.take();
  s.timers = {};
  for (const auto& waiting : s.inbox)
    if (!waiting.is_timer) drop_packet(waiting.packet, node, packets_[waiting.packet].from, down_);
  s.inbox.clear();
  if (const std::size_t lost = s.disk.crash(); lost > 0)
    emit_text(record::EventKind::note, node, std::to_string(lost) + " unsynced writes are lost");
  // The checker must see that the node is down, or a restart would look like time going backwards.
  check_invariants(node);
  on_crash(node, why);
  s.pending.clear();
  s.in_sync = 0;
}

void World::append_writes(core::NodeId node, const core::Effects& effects, std::uint64_t cause) {
  NodeSlot& s = slot(node);
  for (const auto& write : effects.writes) {
    const record::NameId part = intern_name(effects.part_name(write.part));
    s.disk.append(encode_disk_write(effects, write));
    emit(record::EventKind::persist, node, core::kNobody,
         labels_[intern_type_label(part, write.type, write.name)].word, cause, 0,
         effects.view(write));
    if (write.type == core::kRemoved) remove_part(node, part, cause);
  }
  if (s.disk.needs_compaction() || (effects.rewrites_disk && s.disk.is_synced()))
    compact_disk(node);
  s.machine.set_written(s.disk.size());
}

void World::compact_disk(core::NodeId node) {
  NodeSlot& s = slot(node);
  auto fewest = s.node->compact_disk(s.disk.writes());
  s.disk.replace(fewest ? std::move(*fewest) : s.kind->compact_disk(s.disk.writes()));
  on_disk_replaced(node);
}

}  // namespace world
