#include "mechanisms/transactions/spanner/spanner.h"

#include <algorithm>

#include "mechanisms/consensus/store/ranges_orders.h"

template class consensus::Ranges<spanner::Tablet>;

namespace spanner {

Spanner::Spanner(const core::Roster& roster, const Settings& settings, Durable durable)
    : id_(roster.self),
      peers_(roster.peers),
      initial_data_(roster.initial_data),
      settings_(settings),
      reserved_(durable.reserved) {
  ranges_.add_recovered(
      0, Ranges(roster, settings.range_settings(), settings.log, durable.ranges.take(0)));
  if (!roster.servers().empty())
    clock_.add_recovered(0, ntp::Client(roster, settings.ntp.client, durable.clock.take(0)));
}

void Spanner::start(Step& step) {
  last_id_ = reserved_;
  ranges_.start(step);
  clock_.start(step);
  step.set_timer(TimerKind::tick, settings_.close_interval);
  drain_local_work(step);
}

void Spanner::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  ranges_.with_part(step, 0, [&](Ranges& host) {
    host.on_settings(step, settings_.range_settings(), settings_.log);
  });
  if (clock_.find(0) != nullptr)
    clock_.with_part(step, 0,
                     [&](ntp::Client& client) { client.on_settings(step, settings_.ntp.client); });
  drain_local_work(step);
}

std::string Spanner::on_admin_command(Step& step, std::string_view command_line) {
  std::string refused;
  ranges_.with_part(step, 0,
                    [&](Ranges& host) { refused = host.on_admin_command(step, command_line); });
  drain_local_work(step);
  return refused;
}

void Spanner::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::tick:
      step.set_timer(TimerKind::tick, settings_.close_interval);
      for (const RangeId range : std::set<RangeId>(ranges().led_ranges())) {
        renew_lease(step, range);
        resolve_stalled(step, range);
      }
      close_timestamps(step);
      collect_garbage(step);
      serve_reads(step);
      break;
    case TimerKind::step:
      lock_next_key(step, timer.key);
      break;
    case TimerKind::patience:
      on_transaction_timeout(step, timer.key);
      break;
    case TimerKind::wait:
      commit_wait(step, timer.key);
      break;
  }
  drain_local_work(step);
}

// Runs until there is no more output from its ranges and no message to itself.
void Spanner::drain_local_work(Step& step) {
  for (;;) {
    const auto touched = ranges_.find(0)->take_changed_ranges();
    std::size_t messages = local_messages_.size();
    if (touched.empty() && messages == 0) return;
    for (const RangeId range : touched) on_range_changed(step, range);
    for (; messages > 0; --messages) {
      const LocalMessage message = std::move(local_messages_.front());
      local_messages_.pop_front();
      std::visit([&](const auto& m) { handle(step, id_, m); }, message);
    }
  }
}

std::optional<TrueTimeInterval> Spanner::true_time_now(const Step& step) const {
  core::Time middle = step.now;
  core::Duration error = settings_.clock_error;
  if (const ntp::Client* const client = clock_.find(0)) {
    const auto bound = client->error_bound(step.now);
    if (!bound) return std::nullopt;  // It does not know the time at all.
    middle = client->adjusted_time(step.now);
    error = *bound;
  }
  if (settings_.flaws.understate_error) error = core::Duration{};
  const auto stamp = [](core::Time time) {
    return static_cast<Timestamp>(std::max<core::Duration::rep>((time - core::kStart).count(), 0)) +
           1;
  };
  return TrueTimeInterval{stamp(middle - error), stamp(middle), stamp(middle + error)};
}

void Spanner::list_rows(storage::Listing& rows) const {
  for (const RangeId range : ranges().range_ids())
    transactions::list_newest_rows(find_tablet(range)->data().version_store().keys(), rows);
}

ReadResult Spanner::read_key(const TabletState& data, const std::string& key, Timestamp at) const {
  ReadResult found = data.read(key, at);
  if (!found.there && initial_data_.contains(key))
    found = {.there = true, .value = initial_data_.value};
  return found;
}

std::string Spanner::point_of(const std::string& key) const {
  return partitioning::point_of(ranges().directory().table().order, key);
}

RangeId Spanner::range_at(const std::string& point) const {
  return ranges().directory().table().find(point)->id;
}

core::NodeId Spanner::leader_of(RangeId range) const {
  if (const Tablet* const tablet = find_tablet(range); tablet != nullptr &&
                                                       tablet->shape().version > 0 &&
                                                       tablet->server().leader() != core::kNobody)
    return tablet->server().leader();
  const auto reported = ranges().directory().ranges().find(range);
  return reported == ranges().directory().ranges().end() ? core::kNobody : reported->second.leader;
}

bool Spanner::propose(Step& step, RangeId range, const core::Packed& command) {
  bool taken = false;
  ranges_.with_part(step, 0, [&](Ranges& host) {
    host.with_replica(step, range, [&](Tablet& tablet) { taken = tablet.propose(step, command); });
  });
  return taken;
}

// Increases with time, across nodes too.
TransactionId Spanner::new_id(Step& step) {
  // Ten seconds' worth.
  constexpr TransactionId kNodes = 1024, kBlock = TransactionId{10'000'000} * kNodes;
  const auto micros = static_cast<TransactionId>(
      std::max<core::Duration::rep>((step.now - core::kStart).count(), 0) / 1000);
  last_id_ = std::max(micros, last_id_ / kNodes + 1) * kNodes + id_ % kNodes;
  if (last_id_ >= reserved_) {
    reserved_ = last_id_ + kBlock;
    step.persist(ReserveIds{reserved_});
  }
  return last_id_;
}

Spanner::Insides Spanner::insides() const {
  Insides shown;
  if (const ntp::Client* const client = clock_.find(0)) {
    const auto of_client = client->insides();
    shown.clock_correction = of_client.correction;
    shown.clock_error = of_client.error_bound;
  } else {
    shown.clock_error = settings_.clock_error;
  }
  if (settings_.flaws.understate_error) shown.clock_error = {};
  shown.commit_wait = last_commit_wait_;
  shown.copies = ranges().summary().placement();
  shown.ranges = ranges().summary().size();
  shown.led = ranges().led_ranges().size();
  shown.keys = ranges().summary().key_count();
  shown.running = running_.size() + reading_.size();
  for (const auto& [range, led] : leads_) {
    shown.prepared += led.open.size();
    shown.locks += led.locks.queues().size();
    if (led.locks.waiting_count() > 0) led.locks.add_to_picture(shown.contended, shown.waits);
  }
  return shown;
}

}  // namespace spanner
