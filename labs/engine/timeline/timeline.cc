#include "labs/engine/timeline/timeline.h"

#include <algorithm>
#include <atomic>

#include "labs/engine/outcome/account.h"
#include "labs/engine/timeline/causal_cone.h"
#include "labs/engine/timeline/chunk_cache.h"
#include "labs/engine/timeline/in_flight_index.h"
#include "labs/engine/timeline/link_states.h"
#include "labs/engine/timeline/metric_index.h"
#include "labs/engine/timeline/node_state_index.h"
#include "labs/engine/timeline/peers.h"
#include "labs/engine/timeline/row_index.h"
#include "labs/engine/timeline/time_buckets.h"
#include "labs/engine/timeline/timer_index.h"
#include "labs/engine/timeline/traffic_index.h"

namespace timeline {
namespace {

using record::EventKind;
using Clock = std::chrono::steady_clock;

// Rows between clock checks.
constexpr std::size_t kBatch = 512;
// A flight's word counts rows in 31 bits, so only the first two billion events are indexed.
constexpr std::size_t kMaxRows = 0x7fffffff;

std::uint64_t next_unique_id() {
  static std::atomic<std::uint64_t> last{0};
  return ++last;
}

}  // namespace

struct Timeline::Impl {
  explicit Impl(const record::Recording& of)
      : recording(of),
        nodes(std::min(of.header().nodes.size(), std::size_t{0xffff})),
        chunks(of),
        rows(chunks, nodes),
        flights(chunks),
        flows(chunks, flights, nodes),
        lives(of.header().nodes),
        rings(chunks, nodes),
        links(nodes),
        account(of.header().nodes) {}

  std::vector<core::NodeId> first_peers;  // Found when they are first needed.

  void index_rows(const record::Chunk& chunk, std::size_t begin, std::size_t end);
  void index_row(const record::Chunk& chunk, std::size_t i);
  void end_flight(std::size_t row, std::uint64_t send_id, bool dropped);
  // kNobody is 0, and wraps around.
  bool is_node(core::NodeId node) const { return node - 1 < nodes; }
  void add_mark(Mark::Kind kind, std::int64_t at, std::size_t row) {
    marks.push_back({kind, time_from_nanos(at), row});
  }

  const record::Recording& recording;
  std::size_t nodes;
  mutable ChunkCache chunks;
  RowIndex rows;
  InFlightIndex flights;
  TrafficIndex flows;
  NodeStateIndex lives;
  TimerIndex rings;
  LinkStates links;
  MetricIndex metrics;
  outcome::Account account;
  record::NameId accounted_names = 1;
  // The last result of recent_outcome(), and the version that it has.
  outcome::Outcome recent;
  std::optional<outcome::Account::RecentVersion> recent_version;
  std::vector<Mark> marks;
  std::vector<std::size_t> settings;
};

// A batch of rows of one chunk.
void Timeline::Impl::index_rows(const record::Chunk& chunk, std::size_t begin, std::size_t end) {
  rows.add_rows(chunk, begin, end);
  flights.add_rows(end - begin);
  for (const std::size_t names = recording.names(); accounted_names < names; ++accounted_names)
    account.on_name(accounted_names, recording.name(accounted_names));
  for (std::size_t i = begin; i < end; ++i) {
    index_row(chunk, i);
    account.on_event(chunk.event(i), chunk.body_of(i));
  }
  flights.maybe_checkpoint(chunk.first_row + end);
  flows.advance_to(chunk.first_row + end);
  rings.maybe_checkpoint(chunk.first_row + end);
}

void Timeline::Impl::end_flight(std::size_t row, std::uint64_t send_id, bool dropped) {
  const std::size_t send = rows.row_of(send_id);
  if (send == kNone) return;
  const InFlightIndex::StateChange change = flights.end(row, send, dropped);
  if (change == InFlightIndex::StateChange::lost) flows.adjust_lost(send, 1);
  if (change == InFlightIndex::StateChange::delivered_after_all) flows.adjust_lost(send, -1);
}

void Timeline::Impl::index_row(const record::Chunk& chunk, std::size_t i) {
  const std::size_t row = chunk.first_row + i;
  const core::NodeId node = chunk.node[i];
  switch (chunk.kind[i]) {
    case EventKind::send:
      flights.on_send(row, chunk);
      return flows.on_send(row, chunk);
    case EventKind::deliver:
      return end_flight(row, chunk.ref[i], false);
    case EventKind::drop:
      return end_flight(row, chunk.ref[i], true);
    case EventKind::timer:
    case EventKind::arm:
      return rings.on_timer_event(chunk, i);
    case EventKind::metric:
      return metrics.add_sample(node, chunk.peer[i], chunk.type[i], chunk.at[i], chunk.value[i]);
    case EventKind::command:
      if (chunk.type[i] == 0) add_mark(Mark::Kind::command, chunk.at[i], row);
      return;
    case EventKind::violation:
      return add_mark(Mark::Kind::violation, chunk.at[i], row);
    case EventKind::link:
      return links.on_link_event(row, chunk.event(i), chunk.body_of(i));
    case EventKind::setting:
      return settings.push_back(row);
    default:
      break;
  }
  if (!is_node(node)) return;
  switch (chunk.kind[i]) {
    case EventKind::note:
    case EventKind::refuse:
      if (chunk.value[i] == 1) add_mark(Mark::Kind::alert, chunk.at[i], row);
      return lives.on_log_message(row, node);
    case EventKind::show:
      return lives.on_state_shown(row, chunk.event(i));
    case EventKind::part:
      return lives.on_part_state(row, chunk.event(i), recording.name(chunk.type[i]));
    case EventKind::environment:
      return lives.on_environment(chunk.event(i), row, chunk.body_of(i));
    case EventKind::restart:
      if (lives.has_started(node)) add_mark(Mark::Kind::restart, chunk.at[i], row);
      return lives.on_lifecycle_event(row, chunk.event(i));
    case EventKind::crash:
      add_mark(Mark::Kind::crash, chunk.at[i], row);
      lives.on_log_message(row, node);
      rings.on_timer_event(chunk, i);
      return lives.on_lifecycle_event(row, chunk.event(i));
    case EventKind::pause:
    case EventKind::resume:
      return lives.on_lifecycle_event(row, chunk.event(i));
    default:
      return;
  }
}

Timeline::Timeline(const record::Recording& recording)
    : recording_(recording),
      identity_(next_unique_id()),
      impl_(std::make_unique<Impl>(recording)) {}
Timeline::~Timeline() = default;

core::NodeId Timeline::first_peer(core::NodeId node) const {
  std::vector<core::NodeId>& firsts = impl_->first_peers;
  if (firsts.empty()) firsts = find_first_peers(recording_.header());
  return node >= 1 && node <= firsts.size() ? firsts[node - 1] : node;
}

bool Timeline::catch_up(std::chrono::microseconds budget) {
  const auto until = Clock::now() + budget;
  while (true) {
    const std::size_t indexed = rows(), total = std::min(recording_.size(), kMaxRows);
    if (indexed >= total) return true;
    const auto chunk = recording_.chunk_of(indexed);
    const std::size_t stop =
        std::min(total, chunk->first_row + record::kChunkRows) - chunk->first_row;
    for (std::size_t i = indexed - chunk->first_row; i < stop;) {
      const std::size_t next = std::min(stop, (i / kBatch + 1) * kBatch);
      impl_->index_rows(*chunk, i, next);
      i = next;
      if (Clock::now() >= until) return rows() >= std::min(recording_.size(), kMaxRows);
    }
  }
}

std::size_t Timeline::rows() const { return impl_->rows.count(); }
core::Time Timeline::end() const { return impl_->rows.end(); }
std::size_t Timeline::first_row_after(core::Time at) const {
  return impl_->rows.first_row_after(at);
}
std::size_t Timeline::row_of(std::uint64_t event_id) const { return impl_->rows.row_of(event_id); }
std::size_t Timeline::delivery_or_drop_row(std::size_t send_row) const {
  return impl_->flights.end_row_of(send_row);
}

ClusterSnapshot Timeline::snapshot_at(core::Time at) const {
  ClusterSnapshot moment;
  moment.at = at;
  moment.rows = first_row_after(at);
  moment.nodes.reserve(impl_->nodes);
  for (core::NodeId node = 1; node <= impl_->nodes; ++node)
    moment.nodes.push_back(impl_->lives.snapshot_at(node, moment.rows, at));
  impl_->rings.fill_pending_timers(moment.rows, moment.nodes);
  moment.links = impl_->links.faulty_links_at(moment.rows);
  return moment;
}

std::vector<std::size_t> Timeline::part_state_rows(core::NodeId node, std::size_t rows) const {
  return impl_->is_node(node) ? impl_->lives.part_rows(node, rows) : std::vector<std::size_t>();
}

std::vector<InFlightMessage> Timeline::in_flight_at(core::Time at, std::size_t at_most) const {
  return impl_->flights.in_flight_at(first_row_after(at), at_most);
}

std::size_t Timeline::in_flight_count(core::Time at) const {
  return impl_->flights.count_at(first_row_after(at));
}

std::vector<LinkTraffic> Timeline::traffic_between(core::Time from, core::Time to) const {
  const std::size_t begin = impl_->rows.first_at_or_after(to_nanos(from));
  return impl_->flows.traffic_between(begin,
                                      std::max(begin, impl_->rows.first_at_or_after(to_nanos(to))));
}

CausalCone Timeline::causal_cone(std::size_t row) const {
  CausalCone cone;
  if (row >= rows())
    return {kNone, std::vector<std::size_t>(impl_->nodes, kNone),
            std::vector<std::size_t>(impl_->nodes, kNone)};
  const core::NodeId node = impl_->chunks.chunk_for(row).node[index_in_chunk(row)];
  cone.row = row;
  cone.past_until =
      causal_past(row, node, impl_->nodes, impl_->chunks, impl_->flights, impl_->flows);
  cone.future_from =
      causal_future(row, node, impl_->nodes, rows(), impl_->chunks, impl_->flights, impl_->flows);
  return cone;
}

const std::vector<StateInterval>& Timeline::state_intervals(core::NodeId node) const {
  static const std::vector<StateInterval> none;
  return impl_->is_node(node) ? impl_->lives.state_intervals(node) : none;
}

const std::vector<std::unique_ptr<Series>>& Timeline::series() const {
  return impl_->metrics.series();
}
const Series* Timeline::find(core::NodeId node, record::NameId metric) const {
  return impl_->metrics.find(node, metric);
}
record::NameId Timeline::metric_id(std::string_view metric) const {
  return impl_->metrics.id_of(metric, recording_);
}
const std::vector<PartRoleChange>& Timeline::part_role_changes() const {
  return impl_->lives.part_role_changes();
}
const std::vector<Mark>& Timeline::marks() const { return impl_->marks; }
const std::vector<std::size_t>& Timeline::setting_change_rows() const { return impl_->settings; }

void Timeline::event_counts(core::Time from, core::Time to, core::NodeId node,
                            std::vector<std::uint32_t>& out) const {
  impl_->rows.event_counts(TimeBuckets(from, to, out.size()), node, out);
}

void Timeline::percentile(record::NameId metric, core::NodeId node, double part, core::Time from,
                          core::Time to, std::vector<double>& out) const {
  impl_->metrics.percentile(metric, node, part, TimeBuckets(from, to, out.size()), out);
}

const outcome::Account& Timeline::account() const { return impl_->account; }

const outcome::Outcome& Timeline::recent_outcome(core::Time at) const {
  // Requests would seem to hang while their answers are only not indexed yet.
  if (rows() < recording_.size()) at = std::min(at, end());
  const auto version = impl_->account.recent_version(at);
  if (impl_->recent_version != version) {
    impl_->recent = impl_->account.recent(at);
    impl_->recent_version = version;
  }
  return impl_->recent;
}

std::size_t Timeline::memory_usage() const {
  return sizeof(Impl) + impl_->rows.memory_usage() + impl_->flights.memory_usage() +
         impl_->flows.memory_usage() + impl_->lives.memory_usage() + impl_->rings.memory_usage() +
         impl_->links.memory_usage() + impl_->metrics.memory_usage() +
         impl_->account.memory_usage() + impl_->marks.capacity() * sizeof(Mark);
}

}  // namespace timeline
