// Rows, and keeping the index in step with them.
#include "mechanisms/transactions/index/shard.h"

namespace indexes {

void Shard::start(Step& step) {
  SaveChanges initial;
  for (std::uint32_t i = 0; i < settings_.rows && data_.rows.empty(); ++i)
    if (const std::string key = "r" + std::to_string(i + 1);
        shard_of(key, roster_.peers) == roster_.self)
      initial.rows[key] = {"v" + std::to_string(i % settings_.values + 1), false};
  for (const auto& [key, row] : initial.rows)
    storage::commit(step, {.key = key, .value = row.value, .origin = storage::Origin::copied});
  reconcile_global_index(step, std::move(initial));
  for (const auto& [key, query] : std::map(data_.prepared)) commit_if_locked(step, key);
}

void Shard::on_settings(Step& step, const Settings& settings) {
  if (std::exchange(settings_, settings).index != settings.index) reconcile_global_index(step, {});
}

// Adds these rows, and fills or empties the global index, whichever the settings call for.
void Shard::reconcile_global_index(Step& step, SaveChanges update) {
  for (const auto& [key, row] : data_.rows)
    if (row.published != has_global_index() && !data_.prepared.contains(key))
      update.rows[key] = row;
  for (auto& [key, row] : update.rows)
    if (std::exchange(row.published, has_global_index()) != has_global_index())
      update.outbox.push_back({{row.value, key},
                               has_global_index() ? EntryState::present : EntryState::absent,
                               0,
                               true});
  save(step, std::move(update));
  rebuild_tree();
  send_outbox(step);
}

void Shard::handle_put(Step& step, core::NodeId client, const Query& query) {
  if (data_.sessions.may_be_evicted(query.session))
    return step.send(client, QueryReply{.operation = query.operation_id(), .expired = true});
  if (query.serial <= data_.sessions.last_serial(query.session))
    return step.send(client, QueryReply{query.operation_id()});
  if (data_.prepared.contains(query.key)) return;  // The row is locked. The client will retry.
  writers_[query.key] = client;
  if (settings_.index != IndexType::global || settings_.flaws.skip_locks)
    return commit(step, query);
  SaveChanges prepare{.prepared = {{query.key, query}}};
  // Until the lock arrives, a deferred update that it replaces in the outbox is still missing from
  // the index.
  for (const Entry& entry : affected_entries(query)) {
    const auto replaced = data_.outbox.find(entry);
    prepare.outbox.push_back({entry, EntryState::locked, 0,
                              replaced != data_.outbox.end() && replaced->second.deferred});
  }
  save(step, std::move(prepare));
}

// The new entry, and the old one if there is one.
std::vector<Entry> Shard::affected_entries(const Query& write) const {
  std::vector<Entry> entries{{write.value, write.key}};
  const auto old = data_.rows.find(write.key);
  if (old != data_.rows.end() && old->second.value != write.value &&
      !settings_.flaws.keep_old_entry)
    entries.push_back({old->second.value, write.key});
  return entries;
}

void Shard::commit_if_locked(Step& step, const std::string& key) {
  const auto write = data_.prepared.find(key);
  if (write == data_.prepared.end()) return;
  for (const Entry& entry : affected_entries(write->second))
    if (data_.outbox.contains(entry)) return;
  commit(step, Query(write->second));
}

void Shard::commit(Step& step, const Query& query) {
  const auto old = data_.rows.find(query.key);
  changed_ = {{query.value, query.key}};
  if (old != data_.rows.end()) changed_.push_back({old->second.value, query.key});
  SaveChanges update{.rows = {{query.key, {query.value, has_global_index()}}},
                     .sessions = {{query.session, query.serial}}};
  for (const Entry& entry : affected_entries(query)) {
    const bool is_new = entry.value == query.value;
    // Locks are released even if the index was dropped in the meantime.
    if (has_global_index() || data_.prepared.contains(query.key))
      update.outbox.push_back(
          {entry, is_new && has_global_index() ? EntryState::present : EntryState::absent, 0,
           settings_.index != IndexType::global});
    if (settings_.index != IndexType::local) continue;
    is_new ? tree_.insert(entry.text()) : tree_.erase(entry.text());
    step.count(metrics::kWritten);
  }
  save(step, std::move(update));
  storage::commit(step, {.key = query.key,
                         .value = query.value,
                         .version = {.position = data_.version},
                         .outbox = query.outbox});
  if (const auto writer = writers_.extract(query.key))
    step.send(writer.mapped(), QueryReply{query.operation_id()});
}

void Shard::save(Step& step, SaveChanges update) {
  update.version = data_.version + 1;
  for (SetEntry& set : update.outbox) {
    set.version = update.version;
    if (!set.deferred) step.send(shard_of(set.entry.value, roster_.peers), set);
  }
  step.persist(update);
  for (const auto& [key, row] : update.rows) step.report_stored(key, row.value);
  data_.apply(update);
  step.gauge(metrics::kBacklog, static_cast<double>(data_.outbox.size()));
  if (!update.outbox.empty() && !std::exchange(outbox_armed_, true))
    step.set_timer(TimerKind::outbox,
                   settings_.index == IndexType::global_async ? settings_.lag : settings_.resend);
}

void Shard::list_rows(storage::Listing& rows) const {
  for (const auto& [key, row] : data_.rows)
    rows.push_back({.key = key,
                    .value = row.value,
                    .version = {.position = data_.version},
                    .origin = storage::Origin::copied});
}

void Shard::send_outbox(Step& step) {
  for (const auto& [entry, set] : data_.outbox)
    step.send(shard_of(entry.value, roster_.peers), set);
  outbox_armed_ = !data_.outbox.empty();
  if (outbox_armed_)
    step.set_timer(
        TimerKind::outbox,
        std::max(settings_.resend,
                 settings_.index == IndexType::global_async ? settings_.lag : core::Duration{}));
}

void Shard::on_message(Step& step, core::NodeId from, const SetEntry& m) {
  step.send(from, SetEntryAck{.entry = m.entry, .version = m.version});
  const auto existing = data_.entries.find(m.entry);
  if (existing != data_.entries.end() && existing->second.version >= m.version &&
      !settings_.flaws.ignore_versions)
    return;
  step.persist(m);
  step.count(metrics::kWritten);
  data_.apply(m);
  changed_ = {m.entry};
  if (has_global_index() && m.state == EntryState::present) tree_.insert(m.entry.text());
  if (has_global_index() && m.state == EntryState::absent) tree_.erase(m.entry.text());
  for (auto& [operation, find] : finds_)
    if (find.blocked && find.query.value == m.entry.value) start_find(step, find);
}

void Shard::on_message(Step& step, core::NodeId, const SetEntryAck& m) {
  const auto sent = data_.outbox.find(m.entry);
  if (sent == data_.outbox.end() || sent->second.version != m.version) return;
  step.persist(m);
  data_.apply(m);
  changed_ = {m.entry};
  step.gauge(metrics::kBacklog, static_cast<double>(data_.outbox.size()));
  commit_if_locked(step, m.entry.key);
}

std::string Shard::Invariants::after(std::span<const Shard* const> nodes, std::size_t stepped) {
  const Shard* const shard = nodes[stepped];
  if (shard == nullptr) return "";
  const auto& peers = shard->roster_.peers;
  for (const Entry& entry : shard->changed_) {
    const Shard* const table = nodes[shard_of(entry.key, peers) - peers.front()];
    const Shard* const index = nodes[shard_of(entry.value, peers) - peers.front()];
    if (table == nullptr || index == nullptr) continue;
    const auto row = table->data_.rows.find(entry.key);
    const bool matches = row != table->data_.rows.end() && row->second.value == entry.value;
    const std::string wrong = "An index agrees with its table: " + entry.key +
                              (matches ? " has" : " does not have") + " the value " + entry.value +
                              ", but the index says otherwise";
    if (table->settings_.index == IndexType::local && !matches &&
        table->tree_.contains(entry.text()))
      return wrong;
    const auto set = index->data_.entries.find(entry), unsent = table->data_.outbox.find(entry);
    const EntryState state =
        set == index->data_.entries.end() ? EntryState::absent : set->second.state;
    if (state == EntryState::locked && unsent == table->data_.outbox.end() &&
        !table->data_.prepared.contains(entry.key))
      return "A lock ends with its write: the index entry " + entry.text() + " stays locked";
    if (state == EntryState::locked ||
        (unsent != table->data_.outbox.end() && unsent->second.deferred))
      continue;
    if ((state == EntryState::present) != (matches && row->second.published)) return wrong;
  }
  return "";
}

}  // namespace indexes
