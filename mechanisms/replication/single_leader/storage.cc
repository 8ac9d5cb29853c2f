// If a storage engine is chosen, applied entries are written to it, and it serves the reads. The
// replication log stays the authority, as MySQL's binlog does: after a crash, a rollback or a
// snapshot from the primary, the engine is brought in line with it.
#include "mechanisms/interfaces/store/transaction.h"
#include "mechanisms/replication/single_leader/replica.h"

namespace single_leader {

void Replica::configure_engine(Step& step) {
  engine_.configure(step, settings_.storage, [this] { return store_.data(); });
}

void Replica::write_to_engine(Step& step, const Entry& entry) {
  if (!engine_.is_on()) return;
  if (std::holds_alternative<RepairEntry>(entry.payload)) engine_.replace_all(step, store_.data());
  const auto* const command = std::get_if<Command>(&entry.payload);
  if (command == nullptr) return;
  const std::vector<std::string> keys =
      command->function == Function::txn
          ? clients::keys_of(clients::parse_accesses(command->value), true)
          : std::vector{command->key};
  for (const std::string& key : keys)
    engine_.write(step, {.key = key, .value = store_.read(key).value});
}

Result Replica::read_key(Step& step, const std::string& key) {
  return engine_.is_on() ? Result{Status::ok, engine_.get(step, key)} : store_.read(key);
}

}  // namespace single_leader
