#include "mechanisms/core/local_store/local_store.h"

#include <algorithm>

namespace storage {
namespace {

Value engine_value(const Change& change) {
  return change.record.empty() ? change.value : Value(change.record);
}

}  // namespace

LocalStore::LocalStore(const core::Roster& roster, const Settings& settings, Durable durable)
    : settings_(settings),
      engine_(std::move(durable.engine)),
      log_(roster.feed_readers, std::move(durable.log)) {
  if (engine_.is_on()) written_ = engine_.scan();
}

void LocalStore::on_settings(Step&, const Settings& settings) {
  settings_ = settings;
  has_new_settings_ = true;
}

Orders& LocalStore::new_orders() {
  orders_.changes.clear();
  orders_.lookups.clear();
  orders_.reloads = !has_started_;
  orders_.has_engine = wants_engine();
  orders_.recovered = !has_started_ && engine_.is_on() ? &written_ : nullptr;
  return orders_;
}

bool LocalStore::has_work(const Step& step) const {
  return !orders_.changes.empty() || !orders_.lookups.empty() || orders_.reloads ||
         has_new_settings_ || (!step.writes.empty() && log_.has_unsaved_entries());
}

void LocalStore::carry_out(Step& step, const ListRows& list_rows) {
  const bool reloads = std::exchange(has_new_settings_, false) || orders_.reloads;
  if (!std::exchange(has_started_, true)) log_.start(step);
  if (engine_.is_on() && !reloads) {
    for (const std::string& key : orders_.lookups) engine_.get(step, key);
    for (const Change& change : orders_.changes) write_to_engine(step, change);
  }
  for (Change& change : orders_.changes) log_.add(step, std::move(change));
  if (reloads) {
    Listing rows;
    list_rows(rows);
    reload_engine(step, rows);
    for (Change& row : rows) log_.add(step, std::move(row));
  }
  check_engine(step);
  save_log(step);
}

// A step that writes nothing commits only what the protocol can apply again from its disk, so the log
// waits for the next sync and holds up no reply. Otherwise the two must reach the disk together.
void LocalStore::save_log(Step& step) {
  if (step.writes.empty() || !log_.has_unsaved_entries()) return;
  log_.save(step);
  step.is_one_record = true;
}

void LocalStore::write_to_engine(Step& step, const Change& change) {
  const Row row{.key = change.key, .value = engine_value(change)};
  engine_.write(step, row);
  if (row.value) written_[row.key] = *row.value;
  else written_.erase(row.key);
}

// The protocol's log is the authority, as MySQL's binlog is. After a crash, a rollback or a snapshot,
// the engine is brought in line with it.
void LocalStore::reload_engine(Step& step, const Listing& rows) {
  written_.clear();
  for (const Change& row : rows)
    if (Value value = engine_value(row); value && wants_engine())
      written_[row.key] = std::move(*value);
  engine_.configure(step, settings_.storage, written_, settings_.flaws);
  engine_.replace_all(step, written_);
}

// Reading a whole tree takes long, so this looks only after a checkpoint.
void LocalStore::check_engine(Step& step) {
  const std::uint64_t checkpoints = engine_.checkpoint_count();
  if (!engine_.is_on() || std::exchange(checked_checkpoints_, checkpoints) == checkpoints) return;
  KeyValues differences;
  std::ranges::set_symmetric_difference(engine_.scan(), written_,
                                        std::inserter(differences, differences.end()));
  if (differences.empty()) return;
  step.report_violation("The storage engine returns the last value written: it does not for " +
                        differences.begin()->first);
}

}  // namespace storage
