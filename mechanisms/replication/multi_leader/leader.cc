#include "mechanisms/replication/multi_leader/leader.h"

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/key_fact.h"
#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/replication/multi_leader/descriptors.h"

namespace multi_leader {
namespace {

constexpr std::size_t kMaxWaiting = 1000;
constexpr std::size_t kKeysShown = 3;

std::string stored_text(const crdt::Value& value, MergeRule rule) {
  std::string all;
  for (const std::string& text : read_value(value, rule))
    all.append(all.empty() ? "" : core::kBetweenSiblings).append(text);
  return all;
}

// Each text is labeled with the dot of its version, or else with the number of adds and inserts.
core::KeyState key_picture(const std::string& key, const crdt::Value& value, MergeRule rule) {
  std::vector<crdt::Dot> dots = value.newest_first();
  std::erase_if(dots, [&](crdt::Dot dot) { return !value.versions.at(dot).text; });
  std::uint64_t adds = 0;
  for (const auto& [replica, share] : value.counter.shares) adds += share.adds;
  core::KeyState state{
      .key = core::abbreviate(key), .writes = value.newest().stamp + adds, .values = {}};
  for (const std::string& text : read_value(value, rule)) {
    const std::size_t i = state.values.size();
    const crdt::Dot dot =
        i < dots.size() ? dots[i] : crdt::Dot{.number = adds + value.elements.size()};
    state.values.push_back(
        {.text = core::abbreviate(text), .by = dot.replica.node, .number = dot.number});
  }
  return state;
}

}  // namespace

Leader::Leader(const core::Roster& roster, const Settings& settings, Durable durable)
    : self_(roster.self),
      peers_(roster.peers),
      names_(roster.names),
      initial_data_(roster.initial_data),
      settings_(settings),
      disk_(std::move(durable)) {
  for (const core::NodeId peer : peers_)
    if (peer != self_) progress_.try_emplace(peer);
  log_.skip(applied());
}

void Leader::start(Step& step) {
  boot_ = step.numbers->take();
  if (disk_.id.life == 0) save(step, crdt::ReplicaId{.node = self_, .life = boot_});
  for (const core::Metric* metric : {&kConflicts, &kLost, &kSessionWaits}) step.count(*metric, 0);
  on_settings(step, settings_);
}

void Leader::on_settings(Step& step, const Settings& settings) {
  deleted_.clear();
  for (const auto& [key, value] : map().values()) {
    if (awaits_collection(key, settings.merge)) deleted_.insert(key);
    if (value.versions.size() > 1 && settings.merge != settings_.merge)
      step.report_stored(key, stored_text(value, settings.merge));
  }
  settings_ = settings;
  step.set_timer(TimerKind::sync, settings_.sync_every);
  storage::reload(step);
  report_gauges(step);
}

// An initial value is a version that every assignment has seen. Adds and inserts build on it.
crdt::Value Leader::value_of(const std::string& key) const {
  crdt::Value value = map().at(key);
  if (value.versions.empty() && initial_data_.contains(key))
    value.versions[crdt::Dot{}].text = initial_data_.value;
  return value;
}

// Without its tombstone, a key would have its initial value again.
bool Leader::awaits_collection(const std::string& key, MergeRule rule) const {
  const crdt::Value& value = map().at(key);
  return !value.versions.empty() && read_value(value, rule).empty() && !initial_data_.contains(key);
}

// --- Requests.

void Leader::on_message(Step& step, core::NodeId from, const Request& m) {
  if (!descriptors::kMultiLeader.operations.contains(m.command.function))
    return step.refuse("a multi-leader store has no such operation");
  if (applied().covers(m.after) || settings_.flaws.ignore_session) return serve(step, from, m);
  const auto is_earlier_attempt = [&](const auto& other) {
    return other.second.session == m.session;
  };
  if (std::erase_if(waiting_, is_earlier_attempt) == 0) step.count(kSessionWaits);
  if (waiting_.size() == kMaxWaiting) waiting_.pop_front();
  waiting_.emplace_back(from, m);
}

void Leader::serve_waiting(Step& step) {
  for (auto& [client, request] : std::exchange(waiting_, {})) {
    if (applied().covers(request.after)) serve(step, client, request);
    else waiting_.emplace_back(client, std::move(request));
  }
}

void Leader::serve(Step& step, core::NodeId client, const Request& request) {
  Reply reply{.session = request.session, .serial = request.serial};
  const auto* const last = disk_.sessions.find(request.session);
  if (last != nullptr && request.serial < last->serial) return;
  if (core::is_lookup(request.command.function)) {
    reply.result = execute(step, request.command);
  } else if (last != nullptr && request.serial == last->serial) {
    reply.result = last->reply;
  } else if (disk_.sessions.may_be_evicted(request.session)) {
    reply.result.status = Status::expired;
  } else {
    SaveResult write{.session = request.session, .serial = request.serial};
    write.result = perform(step, request.command, write.updates);
    step.persist(write);
    disk_.sessions.record_reply(write.session, write.serial, write.result);
    reply.result = write.result;
  }
  reply.applied = applied();
  step.send(client, reply);
}

Result Leader::execute(Step& step, const Command& command) {
  std::vector<Update> updates;
  Result result = perform(step, command, updates);
  for (const Update& update : updates) step.persist(update);
  return result;
}

Result Leader::perform(Step& step, const Command& command, std::vector<Update>& updates) {
  storage::look_up(step, command.key);
  if (command.function == core::Function::scan) return scan(command);
  auto [result, operations] =
      prepare(command, value_of(command.key), settings_.merge, disk_.id, next_stamp(step));
  const bool keeps_unread = command.context && !picks_a_winner(settings_.merge);
  storage::Outbox outbox = command.outbox;
  for (const crdt::Operation& operation : operations)
    updates.push_back(originate(step, command.key, operation, keeps_unread ? &command : nullptr,
                                std::exchange(outbox, {})));
  // A put of a set's own words changes nothing, and still succeeds.
  if (!outbox.empty() && result.status == Status::ok)
    commit_row(step, command.key, next_stamp(step), self_, outbox);
  if (keeps_unread && !updates.empty()) result.dot = updates.back().dot;
  push(step, updates);
  report_gauges(step);
  if (!result.siblings.empty()) step.count(kSiblingReads);
  result.position = position_of(map().at(command.key), settings_.merge);
  return result;
}

// Siblings are joined into one value.
Result Leader::scan(const Command& command) const {
  clients::ScanRows rows;
  const auto& values = map().values();
  for (auto it = values.lower_bound(command.key);
       it != values.end() && it->first < command.value && rows.size() < clients::kMaxScanRows; ++it)
    if (auto value = current_row(it->first).value) rows.emplace_back(it->first, std::move(*value));
  const auto is_unwritten = [&](const std::string& key) { return !values.contains(key); };
  for (std::string& key :
       initial_data_.keys_between(command.key, command.value, clients::kMaxScanRows, is_unwritten))
    rows.emplace_back(std::move(key), initial_data_.value);
  clients::finish_scan(rows);
  return {.value = clients::format_rows(rows)};
}

// --- Updates.

// The clock, unless it is behind a write that this node has seen. So skew decides only between
// concurrent writes.
std::uint64_t Leader::next_stamp(const Step& step) const {
  const core::Duration clock = std::max(step.now - core::kStart, core::Duration{});
  return std::max(static_cast<std::uint64_t>(clock.count()), disk_.state.stamp + 1);
}

Update Leader::originate(Step& step, const std::string& key, const crdt::Operation& operation,
                         const Command* with_context, storage::Outbox outbox) {
  Update update{.dot = applied().next(disk_.id),
                .stamp = next_stamp(step),
                .key = key,
                .outbox = std::move(outbox)};
  // A collection that overtook its causes could uncover a version that one of them replaces.
  const bool as_operation =
      settings_.ship == Shipping::operations || std::holds_alternative<crdt::Collect>(operation);
  // An operation replaces all of its causes, so one that must replace less travels as a delta.
  if (with_context != nullptr) {
    crdt::Delta delta = map().delta_of(key, operation, update.dot, *with_context->context);
    for (const crdt::Dot dot : with_context->own_writes)
      if (map().at(key).versions.contains(dot)) delta.context.insert(dot);
    update.change = std::move(delta);
  } else if (as_operation) {
    update.change = operation;
  } else {
    update.change = map().delta_of(key, operation, update.dot, applied());
  }
  if (as_operation || settings_.causal) update.causes = applied();
  apply(step, update);
  return update;
}

void Leader::apply(Step& step, const Update& update) {
  const std::size_t versions = map().at(update.key).versions.size();
  if (!applied().contains(update.dot)) log_.append(update);
  while (log_.bytes() > settings_.log_bytes) log_.drop_oldest();
  disk_.apply(update);
  on_key_changed(step, update.key, versions);
  commit_row(step, update.key, update.stamp, update.dot.replica.node, update.outbox);
}

void Leader::commit_row(Step& step, const std::string& key, std::uint64_t stamp,
                        core::NodeId origin, const storage::Outbox& outbox) const {
  if (!storage::is_in_use(step)) return;
  storage::Change change = current_row(key);
  change.version = {.epoch = stamp, .position = origin};
  change.origin = storage::Origin::merged;
  change.outbox = outbox;
  storage::commit(step, std::move(change));
}

storage::Change Leader::current_row(const std::string& key) const {
  const crdt::Value value = value_of(key);
  storage::Change row{.key = key,
                      .version = {.epoch = disk_.state.stamp, .position = ~std::uint64_t{0}},
                      .origin = storage::Origin::copied};
  if (!read_value(value, settings_.merge).empty()) row.value = stored_text(value, settings_.merge);
  return row;
}

void Leader::list_rows(storage::Listing& rows) const {
  for (const auto& [key, value] : map().values()) rows.push_back(current_row(key));
}

void Leader::on_key_changed(Step& step, const std::string& key, std::size_t versions_before) {
  const crdt::Value& value = map().at(key);
  step.report_stored(
      key, stored_text(initial_data_.contains(key) ? value_of(key) : value, settings_.merge));
  if (awaits_collection(key, settings_.merge)) deleted_.insert(key);
  else deleted_.erase(key);
  std::erase(changed_, key);
  changed_.push_front(key);
  if (changed_.size() > kKeysShown) changed_.pop_back();
  if (value.versions.size() <= std::max<std::size_t>(versions_before, 1)) return;
  step.count(kConflicts);
  if (picks_a_winner(settings_.merge)) step.count(kLost);
}

// --- What it shows.

void Leader::report_gauges(Step& step) const {
  const std::uint64_t next = applied().next(disk_.id).number;
  std::uint64_t first_unconfirmed = next;
  for (const auto& [peer, progress] : progress_)
    first_unconfirmed = std::min(first_unconfirmed, progress.applied.next(disk_.id).number);
  step.gauge(kApplied, static_cast<double>(applied().size()));
  step.gauge(kUnconfirmed, static_cast<double>(next - first_unconfirmed));
  step.gauge(kHeldBack, static_cast<double>(held_back_.size()));
  step.gauge(kTombstones, static_cast<double>(deleted_.size()));
}

Insides Leader::insides() const {
  Insides shown{.applied = applied(),
                .keys = map().values().size() - deleted_.size(),
                .tombstones = deleted_.size(),
                .held_back = held_back_.size(),
                .waiting = waiting_.size()};
  for (const std::string& key : changed_)
    shown.newest.push_back(key_picture(key, map().at(key), settings_.merge));
  return shown;
}

}  // namespace multi_leader
