#include "mechanisms/partitioning/shards/server.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>

#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/serving/operations.h"

namespace sharding {

using serving::Function;
using serving::Reply;
using serving::Request;
using serving::Status;

Server::Server(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      names_(roster.names),
      initial_data_(roster.initial_data),
      settings_(settings),
      queue_(settings.requests),
      shards_(roster.self, settings.move, std::move(durable.store)),
      copies_(roster.self, settings.copy) {}

void Server::start(Step& step) {
  queue_.start(step);
  wanted_since_ = step.now;
  StoreOutput out;
  apply_output(step, out);
}

void Server::on_settings(Step& step, const Settings& settings) {
  if (settings.load_window != settings_.load_window) loads_.clear();
  settings_ = settings;
  queue_.set(step, settings_.requests);
  shards_.set(settings_.move);
  copies_.set(settings_.copy);
  StoreOutput out;
  apply_output(step, out);
}

void Server::on_timer(Step& step, core::Timer<serving::QueueTimer> timer) {
  switch (timer.kind) {
    case serving::QueueTimer::served:
      return process_request(step, timer.key);
    case serving::QueueTimer::turn:
      return queue_.on_delay_elapsed(step, timer.key);
    case serving::QueueTimer::measure:
      return report_metrics(step);
  }
}

void Server::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::move) {
    armed_.reset();
    StoreOutput out;
    shards_.tick(step.now, out);
    apply_output(step, out);
  } else {
    copies_armed_.reset();
    ReadReplicaOutput out;
    copies_.tick(step.now, shard_state(), out);
    apply_output(step, out);
  }
}

// --- Requests.

void Server::process_request(Step& step, serving::Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  const Request request = queue_.find(ticket)->request;
  StoreOutput out;
  Reply reply = perform(step, request, out);
  apply_output(step, out);
  queue_.answer(step, ticket, std::move(reply));
}

Reply Server::perform(Step& step, const Request& request, StoreOutput& out) {
  if (request.function == Function::scan) return scan(step, request, out);
  const std::string point = point_of(shard_state().known.order, request.key);
  Cell cell = initial_cell(request.key);
  if (const ReadReplica* copy = read_replica_for(step, request, point)) {
    if (const std::string* row = copy->store.get(point)) cell = decode_cell(*row);
  } else {
    const AccessResult found = shards_.get(request.epoch, point, out);
    if (found.outcome != AccessResult::Outcome::ok) return make_refusal(step, found);
    count_load(step, request, point);
    if (!found.rows.empty()) cell = decode_cell(*found.rows.front().value);
  }
  wanted_.record_access(request.key);
  storage::look_up(step, request.key);
  if (serving::is_write(request.function)) return write(step, request, point, std::move(cell), out);
  Reply reply;
  reply.version = cell.version;
  if (cell.value) reply.value = *cell.value;
  else reply.status = Status::absent;
  return reply;
}

Cell Server::initial_cell(const std::string& key) const {
  if (!initial_data_.contains(key)) return {};
  return {.value = initial_data_.value};
}

static Reply replay_reply(const Request& request, const Cell& cell, const AppliedOperation& done) {
  Reply reply;
  reply.status = done.status;
  // A caller that caches its write must not confuse it with a later one.
  if (&done == &cell.done.back() && request.function != Function::txn) reply.version = cell.version;
  const auto result = cell.results.find(done.operation);
  reply.value = result != cell.results.end() ? result->second : cell.value.value_or("");
  return reply;
}

Reply Server::write(Step& step, const Request& request, const std::string& point, Cell cell,
                    StoreOutput& out) {
  if (const AppliedOperation* done =
          settings_.idempotent && request.operation != 0 ? cell.find(request.operation) : nullptr) {
    step.count(resilience::kIdempotentReplays);
    return replay_reply(request, cell, *done);
  }
  if (is_full_ && request.function != Function::del)
    return serving::make_reply(Status::failed, names_.display_name(id_) + " is out of memory");
  std::map<std::string, Cell> cells;
  cells.emplace(request.key, std::move(cell));
  for (const std::string& key : serving::keys_of(request)) {
    if (key == request.key) continue;
    const std::string other = point_of(shard_state().known.order, key);
    if (!shard_state().known.find(point)->range.contains(other))
      return serving::unsupported_reply(clients::kSpansShards);
    const AccessResult found = shards_.get(request.epoch, other, out);
    if (found.outcome != AccessResult::Outcome::ok) return make_refusal(step, found);
    cells.emplace(key,
                  found.rows.empty() ? initial_cell(key) : decode_cell(*found.rows.front().value));
  }
  return apply_write_request(step, request, std::move(cells), out);
}

// `cells`: those of the request's keys. The operation is remembered in the ones it writes and in
// that of its first key, where a retry looks for it. That includes a failure: a delayed duplicate
// must not succeed after the caller was told otherwise.
Reply Server::apply_write_request(Step& step, const Request& request,
                                  std::map<std::string, Cell> cells, StoreOutput& out) {
  serving::WriteResult done = serving::compute_writes(request, [&](const std::string& key) {
    const auto it = cells.find(key);
    return it == cells.end() || !it->second.value ? nullptr : &*it->second.value;
  });
  Reply& reply = done.reply;
  const bool txn = request.function == Function::txn,
             numbered = settings_.idempotent && request.operation != 0;
  Cell& first = cells.at(request.key);
  if (!txn) reply.version = first.version;
  if (done.writes.empty() && (!numbered || serving::written_keys(request).empty())) return reply;
  const KeyOrder order = shard_state().known.order;
  const std::string point = point_of(order, request.key);
  if (!done.writes.empty()) reply.version = shards_.next_sequence(request.epoch, point);
  if (numbered && (txn || request.function == Function::add))
    first.results[request.operation] = reply.value;
  std::vector<Row> rows;
  for (auto& [key, cell] : cells) {
    const auto write = std::find_if(done.writes.begin(), done.writes.end(),
                                    [&name = key](const auto& item) { return item.key == name; });
    if (write != done.writes.end()) {
      cell.value = write->value;
      cell.version = reply.version;
    } else if (&cell != &first) continue;
    if (numbered) cell.record_operation({request.operation, reply.status}, settings_.max_write_ids);
    rows.push_back({point_of(order, key), std::nullopt});
    // Without a row, a deleted key would have its initial value again.
    if (cell.value || !cell.done.empty() || initial_data_.contains(key))
      rows.back().value = encode_cell(cell);
  }
  const AccessResult answer = shards_.put_all(request.epoch, rows, out);
  if (answer.outcome != AccessResult::Outcome::ok) return make_refusal(step, answer);
  answered_ = {answered_.count + 1, point, first.version,
               !first.value && first.done.empty() && !initial_data_.contains(request.key)};
  if (reply.status != Status::ok) return reply;
  storage::Outbox outbox = request.outbox;
  for (auto& [key, value] : done.writes)
    storage::commit(step, {.key = std::move(key),
                           .value = std::move(value),
                           .version = {.position = reply.version},
                           .outbox = std::exchange(outbox, {})});
  return reply;
}

// The replica that may serve this read; null if only the owner may. The caller must have chosen the
// replica deliberately: a shard has one owner per epoch, so asking another node with that epoch is
// intentional. Without an epoch, the caller may have guessed.
const ReadReplica* Server::read_replica_for(Step& step, const Request& request,
                                            const std::string& point) {
  if (serving::is_write(request.function) || request.epoch == Epoch{}) return nullptr;
  const ReadReplica* copy = copies_.find_serving_replica(step.now, request.epoch, point);
  if (copy == nullptr) {
    if (copies_.should_have_copy(request.epoch, point)) step.count(kReplicaRefused);
    return nullptr;
  }
  step.count(kReplicaReads);
  from_copy_ = {from_copy_.count + 1, copy->shard.id, copy->is_complete(),
                step.now - copy->whole_at};
  return copy;
}

Reply Server::scan(Step& step, const Request& request, StoreOutput& out) {
  const KeyOrder order = shard_state().known.order;
  Range range = request.within;
  if (order == KeyOrder::key) range = intersection(range, {request.key, request.value});
  Reply reply;
  constexpr auto kAll = std::numeric_limits<std::size_t>::max();
  AccessResult answer;
  if (const ReadReplica* copy = read_replica_for(step, request, range.from))
    answer.rows = copy->store.scan(range, kAll);
  else answer = shards_.scan(request.epoch, range, kAll, out);
  if (answer.outcome == AccessResult::Outcome::moved) reply.newer = {answer.newer};
  if (answer.outcome != AccessResult::Outcome::ok) {
    reply.status =
        answer.outcome == AccessResult::Outcome::moved ? Status::moved : Status::unavailable;
    return reply;
  }
  storage::look_up(step, request.key);
  std::set<std::string, std::less<>> written;
  for (const Row& row : answer.rows) {
    const std::string_view key = key_of(order, row.point);
    if (key < request.key || key >= request.value) continue;
    written.emplace(key);
    if (const Cell cell = decode_cell(*row.value); cell.value)
      reply.items.emplace_back(key, *cell.value);
  }
  if (const Shard* const shard = shard_state().known.find(range.from))
    range = intersection(range, shard->range);
  const auto is_unwritten_here = [&](const std::string& key) {
    return range.contains(point_of(order, key)) && !written.contains(key);
  };
  // Or it would go through all the initial keys of the other shards.
  Range keys{.from = request.key, .until = request.value};
  if (order == KeyOrder::key) keys = intersection(keys, range);
  for (std::string& key :
       initial_data_.keys_between(keys.from, keys.until, clients::kMaxScanRows, is_unwritten_here))
    reply.items.emplace_back(std::move(key), initial_data_.value);
  clients::finish_scan(reply.items);
  return reply;
}

Reply Server::make_refusal(Step& step, const AccessResult& answer) const {
  Reply reply;
  if (answer.outcome == AccessResult::Outcome::moved) {
    reply.status = Status::moved;
    reply.newer = {answer.newer};
    return reply;
  }
  step.count(kShardBusy);
  reply.status = Status::unavailable;
  reply.retry_after = settings_.busy_retry;
  return reply;
}

void Server::count_load(Step& step, const Request& request, const std::string& point) {
  const Shard* shard = shard_state().known.find(point);
  const auto it =
      loads_.try_emplace(shard->id, ShardLoad{shard->epoch, LoadSample(settings_.load_window)})
          .first;
  // Reset the load of split halves and newly received shards.
  if (it->second.epoch != shard->epoch)
    it->second = {shard->epoch, LoadSample(settings_.load_window)};
  it->second.sample.record_request(step.now, point, *step.rng,
                                   !serving::is_write(request.function));
}

// --- Moves and the placement driver.

// The node cannot hold anything before it has the table, which would overwrite whatever another
// node had sent.
template <class M>
void Server::on_move_message(Step& step, core::NodeId from, const M& m) {
  if (!is_bootstrapped()) return;
  StoreOutput out;
  shards_.on_message(step.now, from, m, out);
  if constexpr (std::is_same_v<M, HandOver>)
    for (const Shard& shard : out.news)
      step.log("has shard " + std::to_string(shard.id) + " now, from " + names_.of(from));
  apply_output(step, out);
}

// Throws Malformed. Rows are checked on arrival: when a request reads one, it is too late to drop
// it.
static void check_rows(const std::vector<Row>& rows) {
  for (const Row& row : rows)
    if (row.value) decode_cell(*row.value);
}

void Server::on_message(Step& step, core::NodeId from, const MoveChunk& m) {
  check_rows(m.rows);
  on_move_message(step, from, m);
}
void Server::on_message(Step& step, core::NodeId from, const ChunkAck& m) {
  on_move_message(step, from, m);
}
void Server::on_message(Step& step, core::NodeId from, const HandOver& m) {
  validate_node_ids(m.shard);
  on_move_message(step, from, m);
}
void Server::on_message(Step& step, core::NodeId from, const Accepted& m) {
  on_move_message(step, from, m);
}

void Server::on_message(Step& step, core::NodeId from, const Table& m) {
  for (const Shard& shard : m.shards) validate_node_ids(shard);
  placement_ = from;
  StoreOutput out;
  if (!is_bootstrapped()) shards_.bootstrap(m, out);
  else if (shard_state().known.shards != m.shards)
    for (const Shard& shard : m.shards) shards_.update_route(shard, out);
  apply_output(step, out);
  send_reports(step);
}

void Server::on_message(Step& step, core::NodeId, const MoveShard& m) {
  StoreOutput out;
  const std::string why = shards_.execute_order(step.now, m, out);
  if (why.empty()) step.log("moves shard " + std::to_string(m.shard) + " to " + names_.of(m.to));
  finish_order(step, "move", m.shard, why, out);
}

void Server::on_message(Step& step, core::NodeId, const SplitShard& m) {
  StoreOutput out;
  const std::string why = shards_.execute_order(m, out);
  if (why.empty())
    step.log("splits shard " + std::to_string(m.shard) + " at " +
             std::string(key_of(shard_state().known.order, m.at)) + ": the right half is shard " +
             std::to_string(m.fresh));
  finish_order(step, "split", m.shard, why, out);
}

void Server::on_message(Step& step, core::NodeId, const MergeShards& m) {
  StoreOutput out;
  const std::string why = shards_.execute_order(m, out);
  if (why.empty())
    step.log("merges shard " + std::to_string(m.right) + " into shard " + std::to_string(m.left));
  finish_order(step, "merge", m.left, why, out);
}

void Server::on_message(Step& step, core::NodeId, const SetReadReplicas& m) {
  validate_node_ids(m.replicas);
  StoreOutput out;
  const std::string why = shards_.execute_order(m, out);
  if (why.empty()) {
    std::string nodes;
    for (const core::NodeId node : m.replicas)
      nodes += (nodes.empty() ? "" : ", ") + names_.of(node);
    step.log(m.replicas.empty() ? "removes all replicas of shard " + std::to_string(m.shard)
                                : "gives " + nodes + " a copy of shard " + std::to_string(m.shard));
  }
  finish_order(step, "copy", m.shard, why, out);
}

// --- Copies.

void Server::on_message(Step& step, core::NodeId from, const FetchCopy& m) {
  ReadReplicaOutput out;
  copies_.on_message(from, m, shard_state(), out);
  apply_output(step, out);
}

void Server::on_message(Step& step, core::NodeId from, const CopyRows& m) {
  validate_node_ids(m.shard);
  check_rows(m.rows);
  ReadReplicaOutput out;
  copies_.on_message(step.now, from, m, out);
  apply_output(step, out);
}

void Server::on_message(Step& step, core::NodeId from, const CopyWrites& m) {
  validate_node_ids(m.shard);
  check_rows(m.rows);
  if (!is_bootstrapped()) return;
  StoreOutput learned;
  shards_.update_route(m.shard, learned);
  apply_output(step, learned);
  ReadReplicaOutput out;
  copies_.on_message(step.now, from, m, shard_state().known, *step.rng, out);
  apply_output(step, out);
}

void Server::apply_output(Step& step, const ReadReplicaOutput& out) {
  for (const auto& send : out.sends)
    std::visit([&](const auto& m) { step.send(send.to, m); }, send.message);
  if (out.begun != 0) step.count(kReplicaSyncs, out.begun);
  arm_timer(step, TimerKind::copy, copies_.next_deadline(), copies_armed_);
}

void Server::finish_order(Step& step, std::string_view action, ShardId shard,
                          const std::string& why, StoreOutput& out) {
  if (!why.empty())
    step.refuse("cannot " + std::string(action) + " shard " + std::to_string(shard) + ": " + why);
  apply_output(step, out);
  if (why.empty()) send_reports(step);
}

// Applies the shard store's outputs and sets its timer.
void Server::apply_output(Step& step, StoreOutput& out) {
  ReadReplicaOutput copies;
  const auto report_rows = [&](std::span<const Row> rows) {
    for (const Row& row : rows)
      step.report_stored(key_of(shard_state().known.order, row.point),
                         row.value ? decode_value(*row.value) : "");
  };
  const auto feed = [&](ShardId shard, std::span<const Row> rows) {
    report_rows(rows);
    if (const auto owned = shard_state().held.find(shard); owned != shard_state().held.end())
      copies_.on_writes(owned->second, rows, copies);
  };
  for (const DurableChange& change : out.changes) {
    if (const auto* item = std::get_if<SaveRow>(&change)) feed(item->shard, {&item->row, 1});
    if (const auto* several = std::get_if<SaveRows>(&change)) feed(several->shard, several->rows);
    if (const auto* chunk = std::get_if<MoveChunk>(&change)) report_rows(chunk->rows);
  }
  copies_.reconcile(step.now, shard_state(), copies);
  for (const DurableChange& change : out.changes)
    std::visit([&](const auto& item) { step.persist(item); }, change);
  for (const StoreOutput::Send& send : out.sends)
    std::visit([&](const auto& item) { step.send(send.to, item); }, send.message);
  for (const auto& sample : out.samples) step.gauge(*sample.metric, sample.value);
  if (!out.news.empty()) storage::reload(step);  // A shard may have come or gone.
  if (!out.news.empty() && placement_ != core::kNobody)
    step.send(placement_,
              Table{.order = shard_state().known.order, .version = 0, .shards = out.news});
  arm_timer(step, TimerKind::move, shards_.next_deadline(), armed_);
  apply_output(step, copies);
}

void Server::arm_timer(Step& step, TimerKind timer_kind, std::optional<core::Time> due,
                       std::optional<core::Time>& armed) {
  if (due == armed) return;
  armed = due;
  if (due) step.set_timer(timer_kind, std::max(*due - step.now, core::Duration{}));
  else step.cancel_timer(timer_kind);
}

void Server::send_reports(Step& step) {
  if (placement_ == core::kNobody) return;
  const KeyOrder order = shard_state().known.order;
  std::erase_if(loads_,
                [this](const auto& entry) { return shard_state().held.count(entry.first) == 0; });
  // A node without shards still reports, to show that it is up and can take some.
  if (shard_state().held.empty())
    return step.send(placement_, Table{.order = order, .version = 0, .shards = {}});
  for (const auto& [id, owned] : shard_state().held) {
    ShardReport shard_report{.shard = owned.shard,
                             .rows = owned.store.size(),
                             .bytes = owned.store.bytes(),
                             .load = 0,
                             .reads = 0,
                             .size_cut = owned.store.median_point(order),
                             .load_cut = ""};
    if (const auto load = loads_.find(id);
        load != loads_.end() && load->second.epoch == owned.shard.epoch) {
      load->second.sample.roll_window(step.now);
      shard_report.load = load->second.sample.rate();
      shard_report.reads = load->second.sample.read_rate();
      shard_report.load_cut = load->second.sample.split_point(order);
      // Discard a cut outside the shard's current range; its sample is outdated.
      if (shard_report.load_cut <= owned.shard.range.from ||
          !owned.shard.range.contains(shard_report.load_cut))
        shard_report.load_cut.clear();
    }
    step.send(placement_, std::move(shard_report));
  }
}

// --- Others.

void Server::on_message(Step& step, core::NodeId from, const serving::Probe& m) {
  if (!is_bootstrapped())
    return step.send(from, serving::ProbeReply{.id = m.id, .healthy = false, .busy_percent = 0});
  queue_.on_probe(step, from, m, true);
}

void Server::on_message(Step& step, core::NodeId from, const serving::AskTable&) {
  if (is_bootstrapped()) step.send(from, shard_state().known);
}

void Server::report_metrics(Step& step) {
  queue_.report_metrics(step);
  owners_ = partitioning::ownership_of(shard_state().known);
  const Insides now = insides();
  step.gauge(kShardsOwned, now.shards);
  step.gauge(kShardRows, static_cast<double>(now.rows));
  double bytes = 0;
  for (const auto& [id, owned] : shard_state().held)
    bytes += static_cast<double>(owned.store.bytes());
  step.gauge(kShardBytes, bytes);
  step.gauge(kShardMemory, 100 * bytes / static_cast<double>(settings_.memory));
  is_full_ = bytes >= static_cast<double>(settings_.memory);
  step.gauge(kReplicasOwned, static_cast<double>(copies_.complete_count()));
  if (!copies_.all().empty())
    step.gauge(kReplicaLag, static_cast<double>(copies_.lag(step.now).count()) / 1e6);
  step.gauge(kReplicaBehind, static_cast<double>(copies_.writes_behind()));
  find_hottest_key(step);
}

// Runs once per window and then halves the counts, so a key that has cooled soon drops out of the
// top.
void Server::find_hottest_key(Step& step) {
  if (step.now - wanted_since_ < settings_.load_window) return;
  wanted_since_ = step.now;
  const auto top = wanted_.top(1);
  hottest_ = top.empty() ? "" : top[0].key;
  step.gauge(kHottest, top.empty()
                           ? 0
                           : std::round(100.0 * static_cast<double>(top[0].guaranteed_count()) /
                                        static_cast<double>(wanted_.total())));
  wanted_.halve();
}

std::vector<core::ShardCopy> Server::shard_copies() const {
  std::vector<core::ShardCopy> shown;
  const auto add = [&](ShardId id, const partitioning::Range& range, core::CopyRole role) {
    if (shown.size() == core::ShardCopy::kMaxShown) return;
    shown.push_back({.id = id, .role = role});
    if (shard_state().known.order == KeyOrder::key) shown.back().first_key = range.from;
    if (const auto load = loads_.find(id); load != loads_.end())
      shown.back().load = static_cast<std::uint32_t>(load->second.sample.rate());
  };
  for (const auto& [id, owned] : shard_state().held)
    add(id, owned.shard.range, core::CopyRole::owner);
  for (const auto& [id, incoming] : shard_state().receiving)
    add(id, incoming.range, core::CopyRole::arriving);
  for (const auto& [id, copy] : copies_.all())
    add(id, copy.shard.range, copy.all_rows ? core::CopyRole::follower : core::CopyRole::arriving);
  return shown;
}

void Server::list_rows(storage::Listing& rows) const {
  for (const auto& [id, owned] : shard_state().held)
    for (const Row& row : owned.store.scan({}, owned.store.size())) {
      Cell cell = decode_cell(*row.value);
      rows.push_back({.key = std::string(key_of(shard_state().known.order, row.point)),
                      .value = std::move(cell.value),
                      .version = {.position = cell.version},
                      .origin = storage::Origin::copied});
    }
}

Server::Insides Server::insides() const {
  Insides shown;
  shown.copies = static_cast<std::uint32_t>(copies_.complete_count());
  shown.hottest_key = hottest_;
  shown.waiting = static_cast<std::uint32_t>(queue_.workers().waiting_count());
  shown.work = queue_.worker_stats();
  shown.owners = owners_;
  shown.placement = shard_copies();
  for (const auto& [id, owned] : shard_state().held) {
    ++shown.shards;
    shown.moving += shards_.is_moving(id) ? 1 : 0;
    shown.rows += owned.store.size();
  }
  return shown;
}

}  // namespace sharding
