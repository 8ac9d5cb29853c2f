#include "mechanisms/replication/quorum_store/quorum_store.h"

#include "mechanisms/consensus/store/leader.h"

namespace serving {

QuorumStore::QuorumStore(const core::Roster& roster, const Settings& settings, Durable durable)
    : StoreFrontend(settings.requests),
      guess_(partitioning::even_table(partitioning::KeyOrder::hash, 1, roster.peers,
                                      roster.peers.size() - 1)) {
  guess_.shards[0].id = 0;
  store_.add_recovered(0, StoreCopy(roster, settings.copy_settings(), durable.store.take(0)));
}

void QuorumStore::on_timer(Step& step, core::Timer<QueueTimer> timer) {
  if (timer.kind == QueueTimer::measure) {
    partitioning::Table led = table();
    led.shards[0].owner = local_copy().server().leader();
    leaders_ = partitioning::ownership_of(led);
  }
  if (ready_request(step, timer) == nullptr) return;
  consensus::Command command = start_command(step, timer.key, 0, local_copy());
  store_.with_part(step, 0, [&](StoreCopy& store) { store.submit(step, std::move(command)); });
  drain_replies(step);
}

void QuorumStore::on_settings(Step& step, const Settings& settings) {
  queue_.set(step, settings.requests);
  store_.with_part(step, 0,
                   [&](StoreCopy& store) { store.on_settings(step, settings.copy_settings()); });
}

std::string QuorumStore::on_admin_command(Step& step, std::string_view command_line) {
  std::string refused;
  store_.with_part(step, 0,
                   [&](StoreCopy& store) { refused = store.on_admin_command(step, command_line); });
  drain_replies(step);
  return refused;
}

void QuorumStore::drain_replies(Step& step) {
  for (const auto& answer : store_.find(0)->drain_replies())
    finish_command(step, local_copy(), answer, leader());
}

std::optional<partitioning::Shard> QuorumStore::leader() const {
  return consensus::leader_of(0, local_copy().shape(), local_copy().server());
}

partitioning::Table QuorumStore::table() const {
  partitioning::Table result = guess_;
  if (const auto shard = leader()) result.merge_newer(*shard);
  return result;
}

}  // namespace serving
