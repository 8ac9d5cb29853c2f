#include "mechanisms/partitioning/shards/server.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "mechanisms/serving/operations.h"

namespace sharding {

using serving::Function;
using serving::Reply;
using serving::Request;
using serving::Status;

Server::Server(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      names_(roster.names),
      settings_(settings),
      queue_(settings.requests),
      shards_(roster.self, settings.move, std::move(durable.store)),
      copies_(roster.self, settings.copy) {}

void Server::start(Step& step) {
  queue_.start(step);
  wanted_since_ = step.now;
  Out out;
  settle(step, out);
}

void Server::on_settings(Step& step, const Settings& settings) {
  if (settings.load_window != settings_.load_window) loads_.clear();
  settings_ = settings;
  queue_.set(step, settings_.requests);
  shards_.set(settings_.move);
  copies_.set(settings_.copy);
  Out out;
  settle(step, out);
}

void Server::on_timer(Step& step, core::Timer<serving::QueueAlarm> timer) {
  switch (timer.kind) {
    case serving::QueueAlarm::served:
      return work(step, timer.key);
    case serving::QueueAlarm::turn:
      return queue_.on_turn(step, timer.key);
    case serving::QueueAlarm::measure:
      return measure(step);
  }
}

void Server::on_timer(Step& step, core::Timer<Alarm> timer) {
  if (timer.kind == Alarm::move) {
    armed_.reset();
    Out out;
    shards_.tick(step.now, out);
    settle(step, out);
  } else {
    copies_armed_.reset();
    CopyOut out;
    copies_.tick(step.now, kept(), out);
    settle(step, out);
  }
}

// --- Requests.

void Server::work(Step& step, serving::Ticket ticket) {
  if (queue_.was_probe(step, ticket)) return;
  const Request request = queue_.find(ticket)->request;
  Out out;
  Reply reply = perform(step, request, out);
  settle(step, out);
  queue_.answer(step, ticket, std::move(reply));
}

Reply Server::perform(Step& step, const Request& request, Out& out) {
  if (request.function == Function::scan) return scan(step, request, out);
  const std::string point = point_of(kept().known.order, request.key);
  Cell cell;
  if (const Copy* copy = copy_for(step, request, point)) {
    if (const std::string* row = copy->store.get(point)) cell = unpacked(*row);
  } else {
    const Answer found = shards_.get(request.epoch, point, out);
    if (found.outcome != Answer::Outcome::ok) return refused(step, found);
    count_load(step, request, point);
    if (!found.rows.empty()) cell = unpacked(*found.rows.front().value);
  }
  wanted_.count(request.key);
  if (serving::is_write(request.function)) return write(step, request, point, std::move(cell), out);
  Reply reply;
  reply.version = cell.version;
  if (cell.value) reply.value = *cell.value;
  else reply.status = Status::absent;
  return reply;
}

static Reply replayed(const Request& request, const Cell& cell, const Done& done) {
  Reply reply;
  reply.status = done.status;
  // A caller that caches its write must not confuse it with a later one.
  if (&done == &cell.done.back() && request.function != Function::txn) reply.version = cell.version;
  const auto result = cell.results.find(done.operation);
  reply.value = result != cell.results.end() ? result->second : cell.value.value_or("");
  return reply;
}

Reply Server::write(Step& step, const Request& request, const std::string& point, Cell cell, Out& out) {
  if (const Done* done = settings_.idempotent && request.operation != 0 ? cell.find(request.operation) : nullptr) {
    step.count(resilience::kIdempotentReplays);
    return replayed(request, cell, *done);
  }
  std::map<std::string, Cell> cells;
  cells.emplace(request.key, std::move(cell));
  for (const std::string& key : serving::keys_of(request)) {
    if (key == request.key) continue;
    const std::string other = point_of(kept().known.order, key);
    if (!kept().known.find(point)->range.holds(other)) return serving::unsupported(clients::kSpansShards);
    const Answer found = shards_.get(request.epoch, other, out);
    if (found.outcome != Answer::Outcome::ok) return refused(step, found);
    cells.emplace(key, found.rows.empty() ? Cell{} : unpacked(*found.rows.front().value));
  }
  return commit(step, request, std::move(cells), out);
}

// `cells`: those of the request's keys. The operation is remembered in the ones it writes and in that of its first key, where a
// retry looks for it. That includes a failure: a delayed duplicate must not succeed after the caller was told otherwise.
Reply Server::commit(Step& step, const Request& request, std::map<std::string, Cell> cells, Out& out) {
  serving::Performed done = serving::perform(request, [&](const std::string& key) {
    const auto it = cells.find(key);
    return it == cells.end() || !it->second.value ? nullptr : &*it->second.value;
  });
  Reply& reply = done.reply;
  const bool txn = request.function == Function::txn, numbered = settings_.idempotent && request.operation != 0;
  Cell& first = cells.at(request.key);
  if (!txn) reply.version = first.version;
  if (done.writes.empty() && (!numbered || serving::written_keys(request).empty())) return reply;
  const Order order = kept().known.order;
  const std::string point = point_of(order, request.key);
  if (!done.writes.empty()) reply.version = shards_.next_sequence(request.epoch, point);
  if (numbered && (txn || request.function == Function::add)) first.results[request.operation] = reply.value;
  std::vector<Row> rows;
  for (auto& [key, cell] : cells) {
    const auto write =
        std::find_if(done.writes.begin(), done.writes.end(), [&name = key](const auto& one) { return one.key == name; });
    if (write != done.writes.end()) cell.value = std::move(write->value), cell.version = reply.version;
    else if (&cell != &first) continue;
    if (numbered) cell.remember({request.operation, reply.status}, settings_.remembered);
    rows.push_back({point_of(order, key), std::nullopt});
    if (cell.value || !cell.done.empty()) rows.back().value = packed(cell);
  }
  const Answer answer = shards_.put_all(request.epoch, rows, out);
  if (answer.outcome != Answer::Outcome::ok) return refused(step, answer);
  answered_ = {answered_.count + 1, point, first.version, !first.value && first.done.empty()};
  return reply;
}

// The replica that may serve this read; null if only the owner may. The caller must have chosen the replica deliberately: a shard
// has one owner per epoch, so asking another node with that epoch is intentional. Without an epoch, the caller may have guessed.
const Copy* Server::copy_for(Step& step, const Request& request, const std::string& point) {
  if (serving::is_write(request.function) || request.epoch == Epoch{}) return nullptr;
  const Copy* copy = copies_.serving(step.now, request.epoch, point);
  if (copy == nullptr) {
    if (copies_.expected(request.epoch, point)) step.count(kReplicaRefused);
    return nullptr;
  }
  step.count(kReplicaReads);
  from_copy_ = {from_copy_.count + 1, copy->shard.id, copy->whole(), step.now - copy->whole_at};
  return copy;
}

Reply Server::scan(Step& step, const Request& request, Out& out) {
  const Order order = kept().known.order;
  Range range = request.within;
  if (order == Order::key) range = common(range, {request.key, request.value});
  Reply reply;
  constexpr auto kAll = std::numeric_limits<std::size_t>::max();
  Answer answer;
  if (const Copy* copy = copy_for(step, request, range.from)) answer.rows = copy->store.scan(range, kAll);
  else answer = shards_.scan(request.epoch, range, kAll, out);
  if (answer.outcome == Answer::Outcome::moved) reply.newer = {answer.newer};
  if (answer.outcome != Answer::Outcome::ok) {
    reply.status = answer.outcome == Answer::Outcome::moved ? Status::moved : Status::unavailable;
    return reply;
  }
  for (const Row& row : answer.rows) {
    const std::string_view key = key_of(order, row.point);
    if (key < request.key || key >= request.value) continue;
    if (const Cell cell = unpacked(*row.value); cell.value) reply.items.emplace_back(key, *cell.value);
  }
  return reply;
}

Reply Server::refused(Step& step, const Answer& answer) const {
  Reply reply;
  if (answer.outcome == Answer::Outcome::moved) {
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
  const Shard* shard = kept().known.find(point);
  const auto it = loads_.try_emplace(shard->id, Load{shard->epoch, LoadSample(settings_.load_window)}).first;
  // Reset the load of split halves and newly received shards.
  if (it->second.epoch != shard->epoch) it->second = {shard->epoch, LoadSample(settings_.load_window)};
  it->second.sample.count(step.now, point, *step.rng, !serving::is_write(request.function));
}

// --- Moves and the placement driver.

// The node cannot hold anything before it has the table, which would overwrite whatever another node had sent.
template <class M>
void Server::moved(Step& step, core::NodeId from, const M& m) {
  if (!founded()) return;
  Out out;
  shards_.on(step.now, from, m, out);
  if constexpr (std::is_same_v<M, HandOver>)
    for (const Shard& shard : out.news) step.log("has shard " + std::to_string(shard.id) + " now, from " + names_.of(from));
  settle(step, out);
}

// Throws Malformed. Rows are checked on arrival: when a request reads one, it is too late to drop it.
static void check_rows(const std::vector<Row>& rows) {
  for (const Row& row : rows)
    if (row.value) unpacked(*row.value);
}

void Server::on_message(Step& step, core::NodeId from, const MoveChunk& m) {
  check_rows(m.rows);
  moved(step, from, m);
}
void Server::on_message(Step& step, core::NodeId from, const ChunkAck& m) { moved(step, from, m); }
void Server::on_message(Step& step, core::NodeId from, const HandOver& m) {
  check_nodes(m.shard);
  moved(step, from, m);
}
void Server::on_message(Step& step, core::NodeId from, const Accepted& m) { moved(step, from, m); }

void Server::on_message(Step& step, core::NodeId from, const Table& m) {
  for (const Shard& shard : m.shards) check_nodes(shard);
  placement_ = from;
  Out out;
  if (!founded()) shards_.found(m, out);
  else if (kept().known.shards != m.shards)
    for (const Shard& shard : m.shards) shards_.learn(shard, out);
  settle(step, out);
  report(step);
}

void Server::on_message(Step& step, core::NodeId, const MoveShard& m) {
  Out out;
  const std::string why = shards_.order(step.now, m, out);
  if (why.empty()) step.log("moves shard " + std::to_string(m.shard) + " to " + names_.of(m.to));
  obeyed(step, "move", m.shard, why, out);
}

void Server::on_message(Step& step, core::NodeId, const SplitShard& m) {
  Out out;
  const std::string why = shards_.order(m, out);
  if (why.empty())
    step.log("splits shard " + std::to_string(m.shard) + " at " + std::string(key_of(kept().known.order, m.at)) +
             ": the right half is shard " + std::to_string(m.fresh));
  obeyed(step, "split", m.shard, why, out);
}

void Server::on_message(Step& step, core::NodeId, const MergeShards& m) {
  Out out;
  const std::string why = shards_.order(m, out);
  if (why.empty()) step.log("merges shard " + std::to_string(m.right) + " into shard " + std::to_string(m.left));
  obeyed(step, "merge", m.left, why, out);
}

void Server::on_message(Step& step, core::NodeId, const CopyShard& m) {
  check_nodes(m.replicas);
  Out out;
  const std::string why = shards_.order(m, out);
  if (why.empty()) {
    std::string nodes;
    for (const core::NodeId node : m.replicas) nodes += (nodes.empty() ? "" : ", ") + names_.of(node);
    step.log(m.replicas.empty() ? "removes all replicas of shard " + std::to_string(m.shard)
                                : "gives " + nodes + " a copy of shard " + std::to_string(m.shard));
  }
  obeyed(step, "copy", m.shard, why, out);
}

// --- Copies.

void Server::on_message(Step& step, core::NodeId from, const AskCopy& m) {
  CopyOut out;
  copies_.on(from, m, kept(), out);
  settle(step, out);
}

void Server::on_message(Step& step, core::NodeId from, const CopyRows& m) {
  check_nodes(m.shard);
  check_rows(m.rows);
  CopyOut out;
  copies_.on(step.now, from, m, out);
  settle(step, out);
}

void Server::on_message(Step& step, core::NodeId from, const CopyWrites& m) {
  check_nodes(m.shard);
  check_rows(m.rows);
  if (!founded()) return;
  Out learned;
  shards_.learn(m.shard, learned);
  settle(step, learned);
  CopyOut out;
  copies_.on(step.now, from, m, kept().known, *step.rng, out);
  settle(step, out);
}

void Server::settle(Step& step, const CopyOut& out) {
  for (const auto& one : out.sends) std::visit([&](const auto& m) { step.send(one.to, m); }, one.message);
  if (out.begun != 0) step.count(kReplicaSyncs, out.begun);
  arm(step, Alarm::copy, copies_.due(), copies_armed_);
}

void Server::obeyed(Step& step, std::string_view what, ShardId shard, const std::string& why, Out& out) {
  if (!why.empty()) step.refuse("cannot " + std::string(what) + " shard " + std::to_string(shard) + ": " + why);
  settle(step, out);
  if (why.empty()) report(step);
}

// Applies the shard store's outputs and sets its timer.
void Server::settle(Step& step, Out& out) {
  CopyOut copies;
  const auto report_rows = [&](std::span<const Row> rows) {
    for (const Row& row : rows) step.stored(key_of(kept().known.order, row.point), row.value.value_or(""));
  };
  const auto feed = [&](ShardId shard, std::span<const Row> rows) {
    report_rows(rows);
    if (const auto held = kept().held.find(shard); held != kept().held.end()) copies_.wrote_all(held->second, rows, copies);
  };
  for (const Change& change : out.changes) {
    if (const auto* one = std::get_if<Wrote>(&change)) feed(one->shard, {&one->row, 1});
    if (const auto* several = std::get_if<WroteRows>(&change)) feed(several->shard, several->rows);
    if (const auto* chunk = std::get_if<MoveChunk>(&change)) report_rows(chunk->rows);
  }
  copies_.look(step.now, kept(), copies);
  for (const Change& change : out.changes) std::visit([&](const auto& one) { step.persist(one); }, change);
  for (const Out::Send& send : out.sends) std::visit([&](const auto& one) { step.send(send.to, one); }, send.message);
  for (const auto& sample : out.samples) step.gauge(*sample.metric, sample.value);
  if (!out.news.empty() && placement_ != core::kNobody) step.send(placement_, Table{kept().known.order, 0, out.news});
  arm(step, Alarm::move, shards_.due(), armed_);
  settle(step, copies);
}

void Server::arm(Step& step, Alarm alarm, std::optional<core::Time> due, std::optional<core::Time>& armed) {
  if (due == armed) return;
  armed = due;
  if (due) step.set_timer(alarm, std::max(*due - step.now, core::Duration{}));
  else step.cancel_timer(alarm);
}

void Server::report(Step& step) {
  if (placement_ == core::kNobody) return;
  const Order order = kept().known.order;
  std::erase_if(loads_, [this](const auto& one) { return kept().held.count(one.first) == 0; });
  // A node without shards still reports, to show that it is up and can take some.
  if (kept().held.empty()) return step.send(placement_, Table{order, 0, {}});
  for (const auto& [id, held] : kept().held) {
    ShardReport one{held.shard, held.store.size(), held.store.bytes(), 0, 0, held.store.middle(order), ""};
    if (const auto load = loads_.find(id); load != loads_.end() && load->second.epoch == held.shard.epoch) {
      load->second.sample.roll(step.now);
      one.load = load->second.sample.rate();
      one.reads = load->second.sample.reads();
      one.load_cut = load->second.sample.cut(order);
      // Discard a cut outside the shard's current range; its sample is outdated.
      if (one.load_cut <= held.shard.range.from || !held.shard.range.holds(one.load_cut)) one.load_cut.clear();
    }
    step.send(placement_, std::move(one));
  }
}

// --- Others.

void Server::on_message(Step& step, core::NodeId from, const serving::Probe& m) {
  if (!founded()) return step.send(from, serving::ProbeReply{m.id, false, 0});
  queue_.probe(step, from, m, true);
}

void Server::on_message(Step& step, core::NodeId from, const serving::AskTable&) {
  if (founded()) step.send(from, kept().known);
}

void Server::measure(Step& step) {
  queue_.measure(step);
  owners_ = partitioning::owners_of(kept().known);
  const Insides now = insides();
  step.gauge(kShardsOwned, now.shards);
  step.gauge(kShardRows, static_cast<double>(now.rows));
  double bytes = 0;
  for (const auto& [id, held] : kept().held) bytes += static_cast<double>(held.store.bytes());
  step.gauge(kShardBytes, bytes);
  step.gauge(kReplicasOwned, static_cast<double>(copies_.whole()));
  if (!copies_.all().empty()) step.gauge(kReplicaLag, static_cast<double>(copies_.lag(step.now).count()) / 1e6);
  step.gauge(kReplicaBehind, static_cast<double>(copies_.behind()));
  find_hottest(step);
}

// Runs once per window and then halves the counts, so a key that has cooled soon drops out of the top.
void Server::find_hottest(Step& step) {
  if (step.now - wanted_since_ < settings_.load_window) return;
  wanted_since_ = step.now;
  const auto top = wanted_.top(1);
  hottest_ = top.empty() ? "" : top[0].key;
  step.gauge(kHottest,
             top.empty() ? 0 : std::round(100.0 * static_cast<double>(top[0].at_least()) / static_cast<double>(wanted_.total())));
  wanted_.halve();
}

Server::Insides Server::insides() const {
  Insides shown;
  shown.copies = static_cast<std::uint32_t>(copies_.whole());
  shown.hottest_key = hottest_;
  shown.waiting = static_cast<std::uint32_t>(queue_.workers().waiting());
  shown.work = queue_.shown();
  shown.owners = owners_;
  for (const auto& [id, held] : kept().held) {
    ++shown.shards;
    shown.moving += shards_.moving(id) ? 1 : 0;
    shown.rows += held.store.size();
  }
  return shown;
}

}  // namespace sharding
