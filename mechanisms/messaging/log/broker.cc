#include "mechanisms/messaging/log/broker.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/text.h"

namespace messaging {
namespace {

// The offsets log keeps the last offset of each group and partition, regardless of the topic's
// retention.
LogSettings offsets_log_settings(LogSettings settings) {
  settings.cleanup = CleanupPolicy::compact;
  settings.retention_age = {};
  settings.max_message_bytes = 0;
  return settings;
}

}  // namespace

Broker::Broker(const core::Roster& roster, const Settings& settings, Durable durable)
    : roster_(roster), settings_(settings) {
  for (auto& [number, disk] : durable.offsets.all)
    offsets_.add_recovered(0, {roster, offsets_log_settings(settings.log), std::move(disk)});
  for (auto& [number, disk] : durable.partitions.all)
    partitions_.add_recovered(number, {roster, settings.log, std::move(disk)});
}

void Broker::start(Step& step) {
  offsets_.start(step);
  partitions_.start(step);
}

void Broker::on_message(Step& step, core::NodeId from, const Metadata& m) {
  if (m.version < metadata_.version) return;
  controller_ = from;
  lease_start_ = m.alive_at;
  if (m.version > metadata_.version)
    for (Partition p = 0; p < m.partitions.size(); ++p)
      apply_partition_state(step, p, m.partitions[p]);
  metadata_ = m;
  update_topics();
  step.send(from,
            BrokerHeartbeat{.version = m.version, .at = step.now, .progress = offset_report()});
  // The controller's heartbeat also paces transaction timeouts and the retries of markers.
  for (auto& [id, transaction] : transactions_) transaction.markers_sent = false;
  advance_transactions(step);
  report_metrics(step);
}

void Broker::apply_partition_state(Step& step, Partition partition, const PartitionState& state) {
  if (!std::ranges::contains(state.replicas, roster_.self)) return;
  if (find(partition) == nullptr) {
    if (partition == kOffsets)
      offsets_.add(step, 0, {roster_, offsets_log_settings(settings_.log), {}});
    else partitions_.add(step, partition, {roster_, settings_.log, {}});
  }
  with_replica(step, partition,
               [&](Replica& replica) { replica.apply_partition_state(step, state); });
}

void Broker::on_message(Step& step, core::NodeId from, const Produce& m) {
  if (m.partition == kOffsets || find(m.partition) == nullptr) {
    if (m.acks != Acks::none)
      step.send(from, ProduceReply{.number = m.number, .status = Status::not_leader, .offset = 0});
    return;
  }
  with_replica(step, m.partition, [&](Replica& replica) { replica.handle_produce(step, from, m); });
  report_metrics(step);
}

void Broker::on_message(Step& step, core::NodeId from, const Poll& m) {
  if (m.partition == kOffsets || find(m.partition) == nullptr)
    return step.send(from, PollReply{.number = m.number,
                                     .status = Status::not_leader,
                                     .next = m.offset,
                                     .start = 0,
                                     .watermark = 0,
                                     .records = {}});
  with_replica(step, m.partition, [&](Replica& replica) { replica.handle_poll(step, from, m); });
}

void Broker::on_message(Step& step, core::NodeId from, const AskLeaders&) {
  Leaders reply{.version = metadata_.version, .leaders = {}, .topics = topics_};
  for (const auto& partition : metadata_.partitions) reply.leaders.push_back(partition.leader);
  if (!reply.leaders.empty()) step.send(from, reply);
}

// Forwards a part's messages that are not addressed to its peer replicas.
void Broker::drain_replica_output(Step& step, Partition partition) {
  Replica* replica = partition == kOffsets ? offsets_.find(0) : partitions_.find(partition);
  if (replica == nullptr) return;
  if (auto change = replica->take_isr_change(); change && controller_ != core::kNobody) {
    change->partition = partition;
    step.send(controller_, *change);
  }
  for (const auto& [client, answer] : replica->take_replies()) {
    const auto* produced = std::get_if<ProduceReply>(&answer);
    if (client != roster_.self) {
      std::visit([&, to = client](const auto& item) { step.send(to, item); }, answer);
    } else if (produced && partition != kOffsets) {
      on_marker_written(*produced);
    } else if (const auto commit = produced ? commits_.extract(produced->number)
                                            : decltype(commits_)::node_type{}) {
      step.send(commit.mapped().client,
                CommitReply{.number = commit.mapped().number, .status = produced->status});
    }
  }
  if (partition == kOffsets && coordinating_ != (replica->is_leader() ? replica->epoch() : 0)) {
    coordinating_ = replica->is_leader() ? replica->epoch() : 0;
    load_offsets();
    load_transactions(step.now);
  }
}

// --- Consumer groups.

// A new leader of the offsets log reads every group's position from it, and learns the members from
// their heartbeats.
void Broker::load_offsets() {
  groups_ = {};
  committed_.clear();
  subscriptions_.clear();
  if (coordinating_ == 0) return;
  offsets_.find(0)->log().for_each([&](const Record& record) {
    const auto slash = record.key.rfind('/'), dot = record.value.find('.');
    std::uint32_t partition = 0;
    Position done;
    if (slash != record.key.npos && core::parse(record.key.substr(slash + 1), partition) &&
        dot != record.value.npos && core::parse(record.value.substr(0, dot), done.rewinds) &&
        core::parse(record.value.substr(dot + 1), done.offset))
      committed_[record.key.substr(0, slash)][partition] = done;
  });
}

Message Broker::offset_record(const std::string& group, Partition partition, Position position) {
  return {group + "/" + std::to_string(partition),
          std::to_string(position.rewinds) + "." + std::to_string(position.offset)};
}

std::optional<Position> Broker::position_of(const std::string& group, Partition partition) const {
  const auto found = committed_.find(group);
  if (found == committed_.end() || !found->second.contains(partition)) return std::nullopt;
  return found->second.at(partition);
}

void Broker::update_topics() {
  topics_ = metadata_.topics;
  if (!topics_.contains(kEventsTopic) || topics_.contains(kResultsTopic)) return;
  PartitionRange& events = topics_[kEventsTopic];
  // At least one partition is left for the events.
  const Partition results =
      std::min(settings_.transactions.result_partitions, std::max<Partition>(events.count, 1) - 1);
  if (results == 0) return;
  events.count -= results;
  topics_[kResultsTopic] = {.first = events.first + events.count, .count = results};
}

std::vector<Partition> Broker::partitions_of(const std::vector<std::string>& topics) const {
  std::vector<Partition> partitions;
  for (Partition p = 1; p <= last_partition(); ++p)
    if (std::ranges::count(topics, topic_of(topics_, p)) > 0) partitions.push_back(p);
  return partitions;
}

// A coordinator that was replaced, and does not know it yet, must not renew what the new one gives
// to others.
bool Broker::is_coordinator(core::Time now) const {
  return coordinating_ != 0 && now >= lease_start_ && now - lease_start_ <= metadata_.lease;
}

void Broker::on_message(Step& step, core::NodeId from, const GroupHeartbeat& m) {
  GroupReply reply{.number = m.number,
                   .status = Status::ok,
                   .generation = 0,
                   .assigned = {},
                   .session = settings_.groups.session_timeout};
  if (!is_coordinator(step.now)) {
    reply.status = Status::not_leader;
    return step.send(from, reply);
  }
  const std::vector<Partition>& partitions = subscriptions_[m.group] = partitions_of(m.topics);
  const std::uint64_t before = groups_.rebalance_count();
  const auto it = groups_.on_heartbeat(step.now, from, m, partitions, settings_.groups);
  reply.generation = it.generation;
  for (const Partition p : it.may_have) reply.assigned.push_back({p, position_of(m.group, p)});
  step.send(from, reply);
  step.gauge(kMembers, static_cast<double>(groups_.member_count()));
  if (groups_.rebalance_count() > before) {
    step.count(kRebalances);
    step.log("group " + core::abbreviate(m.group) + ": generation " +
             std::to_string(it.generation) +
             (m.leaves ? ", " + roster_.names.display_name(from) + " has left" : ""));
  }
}

void Broker::on_message(Step& step, core::NodeId from, const Commit& m) {
  if (!is_coordinator(step.now))
    return step.send(from, CommitReply{.number = m.number, .status = Status::not_leader});
  const Position done = committed_[m.group][m.partition];
  const bool holds = groups_.owns_partition(m.group, from, m.partition);
  if (!holds || m.position < done) {
    step.count(kOldCommits);
    return step.send(
        from, CommitReply{.number = m.number, .status = holds ? Status::ok : Status::not_a_member});
  }
  step.count(kCommits);
  commits_[++last_commit_] = {from, m.number};
  Produce record{.number = last_commit_,
                 .partition = kOffsets,
                 .acks = Acks::all,
                 .producer = 0,
                 .sequence = 0,
                 .messages = {},
                 .operation = 0};
  record.messages.push_back(offset_record(m.group, m.partition, m.position));
  const Offset end = find(kOffsets)->log().end();
  with_replica(step, kOffsets,
               [&](Replica& replica) { replica.handle_produce(step, roster_.self, record); });
  // Otherwise it was rejected.
  if (find(kOffsets)->log().end() > end) committed_[m.group][m.partition] = m.position;
  report_metrics(step);
}

// --- For the user.

template <class Visit>
void Broker::for_each_replica(const Visit& visit) const {
  partitions_.for_each([&](std::uint64_t number, std::uint64_t) {
    visit(static_cast<Partition>(number), *partitions_.find(number));
  });
}

// The broker's metrics are aggregated over its partitions.
void Broker::report_metrics(Step& step) {
  for (std::size_t i = 0, said = step.samples.size(); i < said; ++i) {
    const auto sample = step.samples[i];
    if (sample.part != 0 && sample.metric->kind == Kind::counter)
      step.count(*sample.metric, sample.value);
  }
  Offset end = 0, watermark = 0, unstable = 0;
  std::size_t bytes = 0, segments = 0, in_sync = 0;
  for_each_replica([&](Partition, const Replica& replica) {
    end += replica.log().end();
    watermark += replica.watermark();
    if (replica.is_leader())
      unstable += replica.watermark() - std::min(replica.watermark(), replica.last_stable_offset());
    bytes += replica.log().bytes();
    segments += replica.log().segments().size();
    if (replica.is_leader()) in_sync += replica.state().in_sync.size();
  });
  step.gauge(kEnd, static_cast<double>(end));
  step.gauge(kWatermark, static_cast<double>(watermark));
  step.gauge(kBytes, static_cast<double>(bytes));
  step.gauge(kSegments, static_cast<double>(segments));
  step.gauge(kInSync, static_cast<double>(in_sync));
  step.gauge(kUnstable, static_cast<double>(unstable));
  step.gauge(kLag, static_cast<double>(consumer_lag()));
}

OffsetReport Broker::offset_report() const {
  OffsetReport offsets;
  for_each_replica([&](Partition partition, const Replica& replica) {
    if (replica.is_leader())
      offsets.extents[partition] = {replica.log().start(), replica.watermark()};
  });
  for (const auto& [group, positions] : committed_)
    for (const auto& [partition, done] : positions)
      offsets.committed[group][partition] = done.offset;
  return offsets;
}

// Where a group has committed nothing, the whole partition is still to be read.
Offset Broker::consumer_lag() const {
  const auto lag_of = [&](const std::string& group, const std::vector<Partition>& partitions) {
    Offset sum = 0;
    for (const Partition p : partitions) {
      PartitionExtent extent;
      const auto& reported = metadata_.progress.extents;
      if (const Replica* replica = find(p); replica && replica->is_leader())
        extent = {replica->log().start(), replica->watermark()};
      else if (reported.contains(p)) extent = reported.at(p);
      const auto done = position_of(group, p);
      sum += extent.watermark - std::min(extent.watermark, done ? done->offset : extent.start);
    }
    return sum;
  };
  Offset total = 0;
  for (const auto& [group, partitions] : subscriptions_) total += lag_of(group, partitions);
  // A new coordinator knows a group without members only by its commits.
  for (const auto& [group, positions] : committed_) {
    if (subscriptions_.contains(group)) continue;
    std::vector<std::string> topics;
    for (const auto& [partition, done] : positions)
      topics.emplace_back(topic_of(topics_, partition));
    total += lag_of(group, partitions_of(topics));
  }
  return total;
}

void Broker::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  update_topics();
  if (find(kOffsets) != nullptr)
    with_replica(step, kOffsets, [&](Replica& replica) {
      replica.on_settings(step, offsets_log_settings(settings.log));
    });
  for (const std::uint64_t number : partitions_.numbers())
    with_replica(step, static_cast<Partition>(number),
                 [&](Replica& replica) { replica.on_settings(step, settings.log); });
}

std::string Broker::on_admin_command(Step& step, std::string_view command_line) {
  const auto tokens = core::split_words(std::string(command_line));
  std::uint32_t partition = 0;
  Offset offset = 0;
  if (tokens.size() != 3 || tokens[0] != "damage" || !core::parse(tokens[1], partition) ||
      !core::parse(tokens[2], offset))
    return "expected: damage PARTITION OFFSET";
  if (find(partition) == nullptr) return "this broker has no copy of partition " + tokens[1];
  std::string refused;
  with_replica(step, partition, [&](Replica& replica) { refused = replica.corrupt(step, offset); });
  return refused;
}

core::LogOverview Broker::make_log_strip(Partition partition, const Replica& replica) const {
  const Offset first = replica.log().start();
  core::LogOverview strip{partition_name(topic_of(topics_, partition), partition), first,
                          std::max(first, replica.last_stable_offset()), replica.log().end()};
  for (const auto& [group, positions] : committed_)
    if (const auto done = positions.find(partition); done != positions.end())
      strip.cursors.push_back({group, done->second.offset});
  if (coordinating_ != 0) return strip;
  for (const auto& [group, offsets] : metadata_.progress.committed)
    if (offsets.contains(partition)) strip.cursors.push_back({group, offsets.at(partition)});
  return strip;
}

BrokerInsides Broker::insides() const {
  constexpr std::size_t kMaxStrips = 8;
  BrokerInsides shown;
  for_each_replica([&](Partition partition, const Replica& replica) {
    (replica.is_leader() ? shown.leads : shown.follows).push_back(partition);
    shown.watermark += replica.watermark();
    shown.end += replica.log().end();
    shown.bytes += replica.log().bytes();
    if (shown.copies.empty()) shown.newest = replica.insides().newest;
    if (shown.copies.size() < core::ShardCopy::kMaxShown)
      shown.copies.push_back({.id = partition, .role = replica.copy_role()});
    if (shown.strips.size() < kMaxStrips)
      shown.strips.push_back(make_log_strip(partition, replica));
  });
  if (shown.leads.size() + shown.follows.size() != 1) shown.newest.clear();
  shown.members = groups_.member_count();
  shown.committed = committed_;
  for (const auto& [id, transaction] : transactions_)
    shown.transactions[id] = transaction.state.phase;
  return shown;
}

core::RoleInfo Broker::role_info() const {
  core::RoleInfo role{"follower", 0};
  for_each_replica([&](Partition, const Replica& replica) {
    if (!replica.is_leader()) return;
    role.role = "leader";
    role.epoch = std::max(role.epoch, replica.epoch());
  });
  return role;
}

}  // namespace messaging
