// Sections 4.5 and 5: the node that receives a request coordinates it if it stores the key, or if
// `coordinators` is any. It sends to N nodes and replies once W or R of them have responded. Other
// nodes stand in for unresponsive ones (4.6).
#include <algorithm>

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/replication/leaderless/replica.h"

namespace leaderless {
namespace {

// Keeps the full context, but only the values written through one server.
Versions keep_one_writers_values(Versions versions) {
  bool first = true;
  for (auto& [server, writes] : versions.by_server) {
    if (!first) writes.values.clear();
    first = first && writes.values.empty();
  }
  return versions;
}

}  // namespace

// The network may duplicate a message. A write applied twice gets two dots, and the second would
// resurrect a value that a client has replaced or deleted in between.
bool Replica::is_duplicate(core::NodeId client, std::uint64_t request) {
  constexpr std::size_t kRemembered = 256;
  auto& last = requests_[client];
  const bool is_new = last.insert(request).second;
  // Clients number their requests in increasing order.
  if (last.size() > kRemembered) last.erase(last.begin());
  return !is_new;
}

void Replica::on_message(Step& step, core::NodeId from, const Request& m) {
  if (m.function == Function::get || !is_duplicate(from, m.id)) coordinate(step, from, m, false);
}

void Replica::on_message(Step& step, core::NodeId from, const Forward& m) {
  if (m.client == core::kNobody) throw core::Malformed("a request without a client");
  on_peer_contact(step, from);
  if (m.request.function == Function::get || !is_duplicate(m.client, m.request.id))
    coordinate(step, m.client, m.request, true);
}

// The reason why this request can never succeed, or an empty string.
std::string Replica::validate_request(const Request& request) const {
  if (settings_.any_quorum) return "";
  const std::uint32_t n = request.n > 0 ? request.n : settings_.n;
  const std::uint32_t r = request.r > 0 ? request.r : settings_.r,
                      w = request.w > 0 ? request.w : settings_.w;
  const std::size_t most = std::min<std::size_t>(n, ring_member_count());
  const bool get = request.function == Function::get;
  if ((get ? r : w) <= most) return "";
  return (get ? "R = " + core::text(r) : "W = " + core::text(w)) +
         " can never be reached: N = " + core::text(n) + ", and there are " +
         std::to_string(ring_member_count()) + " nodes";
}

void Replica::coordinate(Step& step, core::NodeId client, const Request& request, bool forwarded) {
  if (const auto why = validate_request(request); !why.empty()) {
    step.refuse(why);
    return step.send(
        client, Reply{.id = request.id, .status = Status::refused, .why = why, .versions = {}});
  }
  Operation operation;
  operation.n = request.n > 0 ? request.n : settings_.n;
  operation.ring = ring_digest_;
  const partitioning::Position at = partitioning::position_of(request.key);
  operation.preferred = ring_.preference_list(at, operation.n);
  if (operation.preferred.empty())
    return step.send(client, Reply{.id = request.id,
                                   .status = Status::refused,
                                   .why = "the ring is empty",
                                   .versions = {}});
  if (!locations_.empty())
    std::ranges::stable_sort(operation.preferred, {}, [this](core::NodeId node) {
      return core::round_trip(locations_.of(id_), locations_.of(node));
    });
  const bool passes_on = !contains_node(operation.preferred, id_) &&
                         !is_coordinator_only(operation.preferred) && !forwarded;
  if (passes_on && forward_request(step, client, request, operation.preferred)) return;
  // A node that is taking over the key must receive concurrent writes. It must also be waited for,
  // because once it replaces one of the N, reads count on it to have them.
  if (request.function != Function::get)
    for (const core::NodeId node : next_.preference_list(at, operation.n))
      if (!contains_node(operation.preferred, node)) {
        operation.preferred.push_back(node);
        if (settings_.quorum != QuorumMode::local) ++operation.taking_over;
      }
  update_max_replicas(step, request.n);
  operation.client = client;
  operation.request = request;
  operation.needed = quorum_size(operation);
  const std::uint64_t number = ++operations_made_;
  step.count(is_write(operation) ? kCoordinatedWrites : kCoordinatedReads);
  if (is_write(operation)) create_version(step, operation);
  choose_targets(operation);
  Operation& open = open_[number] = std::move(operation);
  for (const auto& [target, how] : open.targets) send_to_target(step, number, open, target);
  step.set_timer(TimerKind::operation, number, settings_.timeout);
  check_quorum(step, number);
  report_metrics(step);
}

// Whether the peer was heard from so recently that it is presumably alive.
bool Replica::has_recent_contact(core::Time now, core::NodeId peer) const {
  const auto it = last_contact_.find(peer);
  return it != last_contact_.end() && it->second <= now && now - it->second < settings_.timeout;
}

// Forwards to the key's first replica (section 5), or to the next if that one is silent. A write
// with two coordinators becomes its own sibling, so a node that may be dead is probed before
// anything is forwarded to it. Returns false if this node must coordinate the request itself, as a
// stand-in.
bool Replica::forward_request(Step& step, core::NodeId client, const Request& request,
                              const std::vector<core::NodeId>& preferred) {
  for (const core::NodeId node : preferred) {
    if (suspects(node)) continue;
    if (has_recent_contact(step.now, node))
      step.send(node, Forward{.client = client, .request = request});
    else passing_.push_back({node, client, request});
    ping_peer(step, node);  // It replies to the client, not to us, so we must probe it.
    return true;
  }
  if (settings_.quorum == QuorumMode::sloppy) return false;
  const std::string why =
      "none of the " + std::to_string(preferred.size()) + " nodes that store the key is responding";
  step.count(kUnavailable);
  step.refuse(why);
  step.send(client, Reply{.id = request.id, .status = Status::refused, .why = why, .versions = {}});
  return true;
}

// Assigns the write its dot, on top of this node's versions (section 4.4).
void Replica::create_version(Step& step, Operation& operation) {
  const Request& request = operation.request;
  const Versions* found = find(request.key);
  Versions versions = found ? *found : Versions{};
  clocks::VectorClock context = request.context;
  const core::NodeId name = writer_id();
  // Counters up to the floor may belong to writes of this key whose tombstones are gone. None of
  // them is live.
  const auto mine = versions.by_server.find(name);
  if (minted_.floor > 0 && (mine == versions.by_server.end() || mine->second.values.empty()))
    context.counts[name] = std::max(context.of(name), minted_.floor);
  Value value{request.value, request.function == Function::del, step.now, context};
  const bool by_clock = settings_.conflicts == ConflictResolution::newest;
  if (by_clock || settings_.flaws.merge_by_clock)
    add_stamped_value(step.now, versions, std::move(value));
  else {
    versions.write(name, context, std::move(value));
    named_ = true;
  }
  if (is_coordinator_only(operation.preferred)) {
    operation.versions = std::move(versions);
    return;
  }
  merge_versions(step, request.key, versions);
  const Versions* stored = find(request.key);
  operation.versions = stored ? *stored : std::move(versions);
}

// Last write wins: all writes are treated as coming from one server, with their stamps as counters.
// A later stamp therefore covers and replaces all earlier ones, even if the writes were concurrent.
void Replica::add_stamped_value(core::Time now, Versions& versions, Value value) {
  // Two writes in the same instant need different stamps, but a clock that was set back is trusted.
  const bool burst = now <= last_stamp_ && last_stamp_ - now < std::chrono::milliseconds(1);
  last_stamp_ = burst ? last_stamp_ + core::Duration(1) : now;
  const auto since_start = std::max(last_stamp_.time_since_epoch(), core::Duration{});
  constexpr unsigned kNodeBits = 10;
  const std::uint64_t number = static_cast<std::uint64_t>(since_start.count()) << kNodeBits |
                               (id_ & ((1u << kNodeBits) - 1));
  value.stamp = last_stamp_;
  Versions written;
  written.by_server[core::kNobody] = {number, {std::move(value)}};
  versions.sync(written);
  for (auto& [server, writes] : versions.by_server)
    if (server != core::kNobody) writes.values.clear();
}

void Replica::choose_targets(Operation& operation) {
  const auto& preferred = operation.preferred;
  Target self{core::kNobody, true};
  if (!is_coordinator_only(preferred)) {
    if (!contains_node(preferred, id_)) self.owner = preferred.front();
    operation.targets[id_] = self;
  }
  const bool sloppy = settings_.quorum == QuorumMode::sloppy;
  for (const core::NodeId node : preferred) {
    if (node == id_ || node == self.owner) continue;
    const bool silent = suspects(node);
    // A strict quorum has no stand-ins, so it also tries suspected nodes.
    if (!silent || !sloppy) operation.targets[node] = {};
    if (!silent || (!sloppy && (!is_write(operation) || !settings_.hinted_handoff))) continue;
    if (const core::NodeId other = pick_fallback_node(operation); other != core::kNobody)
      operation.targets[other] = {node, false};
    else operation.targets[node] = {};
  }
}

// The next healthy, unused node clockwise after the N replicas (section 4.6).
core::NodeId Replica::pick_fallback_node(const Operation& operation) const {
  for (const core::NodeId node :
       ring_.preference_list(partitioning::position_of(operation.request.key), peers_.size() + 1))
    if (node != id_ && !contains_node(operation.preferred, node) && !suspects(node) &&
        operation.targets.count(node) == 0)
      return node;
  return core::kNobody;
}

void Replica::send_to_target(Step& step, std::uint64_t number, Operation& operation,
                             core::NodeId target) {
  const std::string& key = operation.request.key;
  const core::NodeId owner = operation.targets.at(target).owner;
  if (is_write(operation)) {
    if (target != id_)
      return step.send(target, Store{.operation = number,
                                     .key = key,
                                     .versions = operation.versions,
                                     .owner = owner,
                                     .n = operation.request.n});
    if (owner != core::kNobody) store_hint(step, owner, key, operation.versions);
    return;
  }
  if (target != id_) return step.send(target, Fetch{.operation = number, .key = key});
  operation.answers[id_] = local_versions(step, key);
}

// All of this node's versions of a key, including hints.
Versions Replica::local_versions(Step& step, const std::string& key) {
  Versions versions = read_key(step, key);
  for (const auto& [whose, hint] : hints_)
    if (whose.second == key) versions.sync(hint.versions);
  return versions;
}

// A node that stores a key because a request used a larger N must not drop it as a surplus copy.
void Replica::update_max_replicas(Step& step, std::uint32_t n) {
  if (n > widest_) step.persist(SaveMaxReplicas{widest_ = n});
}

void Replica::on_message(Step& step, core::NodeId from, const Store& m) {
  on_peer_contact(step, from);
  update_max_replicas(step, m.n);
  if (m.owner == core::kNobody || m.owner == id_) merge_versions(step, m.key, m.versions);
  else store_hint(step, m.owner, m.key, m.versions);
  step.send(from, Stored{m.operation});
  report_metrics(step);
}

void Replica::on_message(Step& step, core::NodeId from, const Fetch& m) {
  on_peer_contact(step, from);
  // It has dropped the key without the coordinator knowing, so an empty response would be
  // misleading.
  if (settings_.quorum != QuorumMode::sloppy && !tree_of(partitioning::position_of(m.key)) &&
      !find(m.key))
    return step.send(from, membership_history());
  step.send(from, Fetched{.operation = m.operation, .versions = local_versions(step, m.key)});
}

void Replica::on_message(Step& step, core::NodeId from, const Stored& m) {
  on_peer_contact(step, from);
  const auto it = open_.find(m.operation);
  if (it == open_.end() || it->second.targets.count(from) == 0) return;
  it->second.targets.at(from).answered = true;
  check_quorum(step, m.operation);
}

void Replica::on_message(Step& step, core::NodeId from, const Fetched& m) {
  on_peer_contact(step, from);
  const auto it = open_.find(m.operation);
  if (it == open_.end() || it->second.targets.count(from) == 0) return;
  it->second.targets.at(from).answered = true;
  it->second.answers[from] = m.versions;
  check_quorum(step, m.operation);
}

std::uint32_t Replica::local_replica_count(const Operation& operation) const {
  return static_cast<std::uint32_t>(std::ranges::count_if(
      operation.preferred, [this](core::NodeId node) { return is_local(node); }));
}

// A local quorum is Cassandra's LOCAL_QUORUM. Two of them overlap only within one region.
std::uint32_t Replica::quorum_size(const Operation& operation) const {
  if (settings_.quorum == QuorumMode::local) return local_replica_count(operation) / 2 + 1;
  if (is_write(operation)) return operation.request.w > 0 ? operation.request.w : settings_.w;
  return operation.request.r > 0 ? operation.request.r : settings_.r;
}

bool Replica::counts_toward_quorum(core::NodeId node, const Target& target) const {
  if (!target.answered) return false;
  if (settings_.quorum == QuorumMode::local && !is_local(node))
    return settings_.flaws.count_remote_as_local;
  if (target.owner == core::kNobody || settings_.quorum == QuorumMode::sloppy) return true;
  return settings_.flaws.count_hint_as_w;
}

void Replica::check_quorum(Step& step, std::uint64_t number) {
  Operation& operation = open_.at(number);
  // It may have begun under another setting, and wait for more nodes than its region has.
  if (settings_.quorum == QuorumMode::local) operation.needed = quorum_size(operation);
  std::uint32_t counted = 0;
  bool all_replied = true;
  for (const auto& [node, target] : operation.targets) {
    counted += counts_toward_quorum(node, target) ? 1 : 0;
    all_replied = all_replied && target.answered;
  }
  if (!operation.told && counted >= operation.needed + operation.taking_over) {
    Reply reply{.id = operation.request.id,
                .status = Status::ok,
                .why = "",
                .versions = operation.versions};
    for (const auto& [node, versions] : operation.answers) reply.versions.sync(versions);
    if (!is_write(operation) && settings_.flaws.stale_context)
      reply.versions = keep_one_writers_values(reply.versions);
    reply_to_client(step, number, operation, std::move(reply));
  }
  if (all_replied) finish_operation(step, number);
}

void Replica::reply_to_client(Step& step, std::uint64_t number, Operation& operation, Reply reply) {
  operation.told = true;
  answered_ = SentReply{operation.client, operation.request, number, operation.n,
                        operation.needed, operation.ring,    reply};
  if (settings_.quorum == QuorumMode::local) {  // Each region counts as a ring of its own.
    answered_->n = local_replica_count(operation);
    answered_->ring = core::fingerprint(operation.ring,
                                        static_cast<std::uint64_t>(locations_.of(id_).region) + 1);
  }
  // An initial value has no dot, so any write replaces it.
  if (const std::string* const initial = initial_data_.find(operation.request.key);
      initial != nullptr && reply.status == Status::ok && reply.versions.by_server.empty())
    reply.versions.by_server[core::kNobody].values.push_back({.text = *initial});
  step.send(operation.client, std::move(reply));
}

// Suspects the nodes that have not responded, and tries stand-ins once.
void Replica::time_out(Step& step, std::uint64_t number) {
  const auto it = open_.find(number);
  if (it == open_.end()) return;
  Operation& operation = it->second;
  std::vector<core::NodeId> silent;
  for (const auto& [node, target] : operation.targets)
    if (!target.answered) silent.push_back(node);
  for (const core::NodeId node : silent) suspect(step, node);
  const bool may_widen =
      settings_.quorum == QuorumMode::sloppy || (is_write(operation) && settings_.hinted_handoff);
  bool waits = false;
  if (may_widen && !operation.widened)
    for (const core::NodeId node : silent) {
      const core::NodeId owner = operation.targets.at(node).owner;
      const core::NodeId other = pick_fallback_node(operation);
      if (other == core::kNobody) break;
      // Another node may have been standing in for it since before this operation began.
      const core::NodeId whose = owner == core::kNobody ? node : owner;
      if (std::any_of(operation.targets.begin(), operation.targets.end(), [&](const auto& entry) {
            return entry.second.owner == whose && entry.first != node;
          }))
        continue;
      operation.targets[other] = {whose, false};
      send_to_target(step, number, operation, other);
      waits = true;
    }
  operation.widened = true;
  if (waits) return step.set_timer(TimerKind::operation, number, settings_.timeout);
  finish_operation(step, number);
}

void Replica::finish_operation(Step& step, std::uint64_t number) {
  const auto it = open_.find(number);
  Operation& operation = it->second;
  if (!operation.told) {
    std::size_t answered = 0;
    for (const auto& [node, target] : operation.targets)
      answered += counts_toward_quorum(node, target) ? 1 : 0;
    const std::string why = std::to_string(answered) + " of " +
                            std::to_string(operation.needed + operation.taking_over) +
                            " nodes answered";
    step.count(kUnavailable);
    step.refuse(why);
    reply_to_client(
        step, number, operation,
        Reply{
            .id = operation.request.id, .status = Status::unavailable, .why = why, .versions = {}});
  }
  if (!is_write(operation)) read_repair(step, operation);
  step.cancel_timer(TimerKind::operation, number);
  open_.erase(it);
}

// Section 5, read repair: sends the merged versions to every node whose response lacked some.
void Replica::read_repair(Step& step, const Operation& operation) {
  Versions merged;
  for (const auto& [node, versions] : operation.answers) merged.sync(versions);
  if (!step.rng->chance(settings_.read_repair)) return;
  for (const auto& [node, versions] : operation.answers) {
    if (versions == merged || operation.targets.at(node).owner != core::kNobody) continue;
    step.count(kReadRepairs);
    if (node == id_) merge_versions(step, operation.request.key, merged);
    else step.send(node, Repair{.key = operation.request.key, .versions = merged});
  }
}

}  // namespace leaderless
