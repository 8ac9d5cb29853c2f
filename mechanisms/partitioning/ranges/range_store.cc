#include "mechanisms/partitioning/ranges/range_store.h"

#include <algorithm>

#include "mechanisms/consensus/store/ranges_orders.h"

template class consensus::Ranges<serving::StoreCopy>;

namespace serving {

RangeStore::RangeStore(const core::Roster& roster, const Settings& settings, Durable durable)
    : StoreFrontend(settings.front.requests) {
  ranges_.add_recovered(
      0, Ranges(roster, settings.ranges, settings.front.copy_settings(), durable.ranges.take(0)));
}

void RangeStore::start(Step& step) {
  queue_.start(step);
  ranges_.start(step);
  drain_replies(step);
}

void RangeStore::on_settings(Step& step, const Settings& settings) {
  ++own_changes_;
  queue_.set(step, settings.front.requests);
  ranges_.with_part(step, 0, [&](Ranges& host) {
    host.on_settings(step, settings.ranges, settings.front.copy_settings());
  });
}

std::string RangeStore::on_admin_command(Step& step, std::string_view command_line) {
  std::string refused;
  ranges_.with_part(step, 0,
                    [&](Ranges& host) { refused = host.on_admin_command(step, command_line); });
  drain_replies(step);
  return refused;
}

void RangeStore::drain_replies(Step& step) {
  for (const auto range : ranges_.find(0)->take_changed_ranges()) {
    StoreCopy* const copy = ranges_.find(0)->find(range);
    if (copy == nullptr) {
      ++own_changes_;
      abandon_commands_of_range(step, range);
      continue;
    }
    for (const auto& answer : copy->drain_replies()) {
      const Request* const request = request_of(answer);
      if (request == nullptr) continue;
      ++own_changes_;
      if (answer.result.status == consensus::Status::elsewhere)
        finish_command(step, *copy, answer, owner_of(*request));
      else finish_command(step, *copy, answer, ranges().leader_of(range));
    }
  }
}

partitioning::Table RangeStore::table() const {
  partitioning::Table now = ranges().directory().table();
  for (const auto range : ranges().range_ids())
    if (const auto shard = ranges().leader_of(range)) now.merge_newer(*shard);
  return now;
}

const partitioning::Shard& RangeStore::range_of(const Request& request) const {
  const auto& table = ranges().directory().table();
  return *table.find(request.function == Function::scan
                         ? request.within.from
                         : partitioning::point_of(table.order, request.key));
}

partitioning::Shard RangeStore::owner_of(const Request& request) const {
  const partitioning::Shard& reported = range_of(request);
  const auto leader = ranges().leader_of(reported.id);
  return leader && leader->epoch > reported.epoch ? *leader : reported;
}

// Rejected requests count too, since they are the load that a split should relieve.
void RangeStore::on_message(Step& step, core::NodeId from, const Request& m) {
  ranges_.find(0)->count_load(step, m.key, m.function == Function::get);
  ++own_changes_;
  queue_.on_request(step, from, m);
}

// If no leader is known, the preferred leader is as good a guess as any.
void RangeStore::on_message(Step& step, core::NodeId from, const AskTable&) {
  step.send(from, table());
}

void RangeStore::on_message(Step& step, core::NodeId from, const Probe& m) {
  const auto range_ids = ranges().range_ids();
  const bool reachable = std::any_of(range_ids.begin(), range_ids.end(), [&](auto range) {
    return ranges().leader_of(range).has_value();
  });
  ++own_changes_;
  queue_.on_probe(step, from, m, reachable);
}

void RangeStore::on_timer(Step& step, core::Timer<QueueTimer> timer) {
  ++own_changes_;
  if (timer.kind == QueueTimer::measure) report_leaders();
  const Request* const request = ready_request(step, timer);
  if (request == nullptr) return;
  const consensus::RangeId range = range_of(*request).id;
  const StoreCopy* const copy = ranges().find(range);
  if (copy == nullptr) return redirect(step, timer.key, owner_of(*request));
  consensus::Command command = start_command(step, timer.key, range, *copy);
  ranges_.with_part(step, 0, [&](Ranges& host) {
    host.with_replica(step, range,
                      [&](StoreCopy& store) { store.submit(step, std::move(command)); });
  });
  drain_replies(step);
}

void RangeStore::report_leaders() {
  const std::uint64_t routes =
      ranges().directory().route_change_count() + ranges().summary().route_change_count();
  if (std::exchange(shown_routes_, routes) == routes) return;
  partitioning::Table led = table();
  for (auto& shard : led.shards)
    if (ranges().find(shard.id) != nullptr && !ranges().leader_of(shard.id))
      shard.owner = core::kNobody;
  leaders_ = partitioning::ownership_of(led);
}

RangeStore::Insides RangeStore::insides() const {
  const consensus::CopySummary& copies = ranges().summary();
  return {.ranges = copies.size(),
          .led = ranges().led_ranges().size(),
          .keys = copies.key_count(),
          .open = queue_.open_count(),
          .work = queue_.worker_stats(),
          .leaders = leaders_,
          .copies = copies.placement()};
}

void RangeStore::list_rows(storage::Listing& rows) const {
  for (const consensus::RangeId range : ranges().range_ids()) ranges().find(range)->list_rows(rows);
}

// A node counts as a leader if it leads at least one range.
core::RoleInfo RangeStore::role_info() const {
  if (ranges().summary().size() != 1) return ranges().role_info();
  return ranges().find(ranges().range_ids().front())->role_info();
}

}  // namespace serving
