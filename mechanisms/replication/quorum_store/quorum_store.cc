#include "mechanisms/replication/quorum_store/quorum_store.h"

#include "mechanisms/consensus/store/leader.h"

namespace serving {

QuorumStore::QuorumStore(const core::Roster& roster, const Settings& settings, Durable durable)
    : StoreFront(settings.requests),
      guess_(partitioning::even_table(partitioning::Order::hash, 1, roster.peers, roster.peers.size() - 1)) {
  guess_.shards[0].id = 0;
  store_.put(0, StoreCopy(roster, settings.of_copy(), durable.store.take(0)));
}

void QuorumStore::on_timer(Step& step, core::Timer<QueueAlarm> timer) {
  if (timer.kind == QueueAlarm::measure) {
    partitioning::Table led = table();
    led.shards[0].owner = copy().server().leader();
    leaders_ = partitioning::owners_of(led);
  }
  if (ready_request(step, timer) == nullptr) return;
  consensus::Command command = begin(step, timer.key, 0, copy());
  store_.act(step, 0, [&](StoreCopy& store) { store.ask(step, std::move(command)); });
  answer_all(step);
}

void QuorumStore::on_settings(Step& step, const Settings& settings) {
  queue_.set(step, settings.requests);
  store_.act(step, 0, [&](StoreCopy& store) { store.on_settings(step, settings.of_copy()); });
}

std::string QuorumStore::on_admin_command(Step& step, std::string_view words) {
  std::string refused;
  store_.act(step, 0, [&](StoreCopy& store) { refused = store.on_admin_command(step, words); });
  answer_all(step);
  return refused;
}

void QuorumStore::answer_all(Step& step) {
  for (const auto& answer : store_.find(0)->take_answers()) finish(step, copy(), answer, leader());
}

std::optional<partitioning::Shard> QuorumStore::leader() const {
  return consensus::leader_of(0, copy().shape(), copy().server());
}

partitioning::Table QuorumStore::table() const {
  partitioning::Table known = guess_;
  if (const auto shard = leader()) known.absorb(*shard);
  return known;
}

}  // namespace serving
