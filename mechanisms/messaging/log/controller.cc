#include "mechanisms/messaging/log/controller.h"

#include <algorithm>

#include "mechanisms/core/text.h"

namespace messaging {

core::Contract Controller::Settings::contract(const core::GroupContext& group) const {
  core::Contract result{.offer = group.declared};
  if (own.unclean_election)
    result.offer.guarantees.push_back({.endpoint = "failovers",
                                       .property = core::Property::durable,
                                       .reason = "`" + group.name +
                                                 "` may elect a broker that lacks a confirmed "
                                                 "message, since it has `unclean_election`",
                                       .advice = "Turn `unclean_election` off."});
  return result;
}

Controller::Controller(const core::Roster& roster, const Settings& settings, Durable durable)
    : brokers_(roster.servers()), names_(roster.names), settings_(settings.own) {
  if (!roster.upstream.empty()) topics_in_use_ = roster.upstream.front().offer.topics;
  log_.add_recovered(0, {roster, settings.log, durable.log.take(0)});
}

void Controller::start(Step& step) {
  log_.start(step);
  step.set_timer(TimerKind::check, settings_.interval);
  drain_notifications(step);
}

void Controller::on_part(Step& step, core::Parts<consensus::AnyServer, "">&, std::uint64_t) {
  drain_notifications(step);
}

void Controller::on_settings(Step& step, const Settings& settings) {
  settings_ = settings.own;
  log_.with_part(step, 0,
                 [&](consensus::AnyServer& server) { server.on_settings(step, settings.log); });
  drain_notifications(step);
}

void Controller::on_timer(Step& step, core::Timer<TimerKind>) {
  step.set_timer(TimerKind::check, settings_.interval);
  // It has just come to lead: every broker gets its time to answer.
  if (!std::exchange(led_, log().is_leader()) && led_)
    for (const core::NodeId broker : brokers_) last_contact_[broker] = step.now;
  dead_.clear();
  if (!led_) return;
  for (const core::NodeId broker : brokers_)
    if (!is_alive(broker, step.now)) dead_.push_back(broker);
  if (metadata_.partitions.empty()) return create_partitions(step);
  for (Partition p = 0; p < metadata_.partitions.size(); ++p) replace_leader(step, p);
  broadcast_metadata(step);
}

void Controller::broadcast_metadata(Step& step) {
  Metadata news = metadata_;
  news.lease = settings_.broker_timeout;
  news.progress = progress_;
  for (const core::NodeId broker : brokers_) {
    news.alive_at = alive_at_[broker];
    step.send(broker, news);
  }
}

bool Controller::is_alive(core::NodeId broker, core::Time now) const {
  const auto contact = last_contact_.find(broker);
  return contact != last_contact_.end() &&
         (now < contact->second || now - contact->second <= settings_.broker_timeout);
}

void Controller::on_message(Step& step, core::NodeId from, const BrokerHeartbeat& m) {
  last_contact_[from] = step.now;
  alive_at_[from] = m.at;
  // A broker that was replaced may still report what it led.
  const auto leads = [&](Partition p) {
    return p < metadata_.partitions.size() && metadata_.partitions[p].leader == from;
  };
  for (const auto& [partition, extent] : m.progress.extents)
    if (leads(partition)) progress_.extents[partition] = extent;
  if (leads(kOffsets)) progress_.committed = m.progress.committed;
}

// A partition has one reader in each group, so a service needs several to share the work.
Partition Controller::partitions_per_topic() const {
  if (settings_.partitions != 0) return settings_.partitions;
  return topics_in_use_.empty() ? 1
                                : std::max<Partition>(3, static_cast<Partition>(brokers_.size()));
}

// Assign replicas round robin, so that each broker leads the same number of partitions.
void Controller::create_partitions(Step& step) {
  if (brokers_.empty()) return;
  const Partition count = partitions_per_topic();
  CreatePartitions request;
  request.topics[kEventsTopic] = {.first = 1, .count = count};
  Partition end = 1 + count;
  for (const std::string& topic : topics_in_use_)
    if (request.topics.try_emplace(topic, PartitionRange{.first = end, .count = count}).second)
      end += count;
  const std::size_t copies = std::min<std::size_t>(settings_.copies, brokers_.size());
  for (std::size_t p = 0; p < end; ++p) {
    PartitionState state{1, 1, {}, false, {}, {}};
    for (std::size_t i = 0; i < brokers_.size(); ++i)
      state.replicas.push_back(brokers_[(p + brokers_.size() - 1 + i) % brokers_.size()]);
    state.replicas = step.locations.spread(state.replicas, copies);
    state.in_sync = state.replicas;
    state.leader = state.replicas.front();
    request.partitions.push_back(std::move(state));
  }
  propose(step, request);
}

void Controller::replace_leader(Step& step, Partition partition) {
  const PartitionState& now = metadata_.partitions[partition];
  if (now.leader != core::kNobody && is_alive(now.leader, step.now)) return;
  PartitionState next = now;
  // It stays unclean until another replica has caught up: the chosen node may have crashed before
  // leading, and come back.
  next.leader = core::kNobody;
  const auto choose = [&](const std::vector<core::NodeId>& among) {
    for (const core::NodeId node : now.replicas)
      if (next.leader == core::kNobody && contains_node(among, node) && is_alive(node, step.now))
        next.leader = node;
  };
  choose(settings_.flaws.elect_any ? now.replicas : now.in_sync);
  if (next.leader != core::kNobody) {
    std::erase_if(next.in_sync, [&](core::NodeId node) { return !is_alive(node, step.now); });
    if (!contains_node(next.in_sync, next.leader)) next.in_sync.push_back(next.leader);
  } else if (settings_.unclean_election) {
    choose(now.replicas);
    if (next.leader != core::kNobody) {
      next.unclean = true;
      next.in_sync = {next.leader};
    }
  }
  if (next.leader == now.leader) return;  // Still no leader.
  ++next.version;
  ++next.epoch;
  propose(step, ChangePartition{.partition = partition, .state = std::move(next)});
}

void Controller::on_message(Step& step, core::NodeId from, const ChangeIsr& m) {
  if (!log().is_leader() || m.partition >= metadata_.partitions.size()) return;
  PartitionState next = metadata_.partitions[m.partition];
  const bool all_replicas = std::all_of(m.in_sync.begin(), m.in_sync.end(), [&](auto item) {
    return contains_node(next.replicas, item);
  });
  if (next.leader != from || next.version != m.version || !all_replicas ||
      !contains_node(m.in_sync, from))
    return;
  ++next.version;
  next.in_sync = m.in_sync;
  next.unclean = false;
  propose(step, ChangePartition{.partition = m.partition, .state = std::move(next)});
}

std::string Controller::on_admin_command(Step& step, std::string_view command_line) {
  const auto tokens = core::split_words(std::string(command_line));
  std::uint32_t partition = 0;
  if (tokens.size() != 3 || tokens[0] != "lead" || !core::parse(tokens[1], partition))
    return "expected: lead PARTITION NODE";
  if (!log().is_leader())
    return "this controller does not lead; ask " + names_.display_name(log().leader());
  if (partition >= metadata_.partitions.size()) return "there is no partition " + tokens[1];
  PartitionState next = metadata_.partitions[partition];
  const core::NodeId node = names_.find(tokens[2]);
  if (!contains_node(next.in_sync, node)) return tokens[2] + " is not in sync";
  if (next.leader == node) return tokens[2] + " already leads it";
  next.leader = node;
  next.unclean = false;
  ++next.version;
  ++next.epoch;
  propose(step, ChangePartition{.partition = partition, .state = std::move(next)});
  return "";
}

template <class Command>
void Controller::propose(Step& step, const Command& command) {
  log_.with_part(
      step, 0, [&](consensus::AnyServer& server) { server.propose(step, core::Packed(command)); });
  drain_notifications(step);
}

void Controller::drain_notifications(Step& step) {
  consensus::AnyServer& server = *log_.find(0);
  const std::uint64_t before = metadata_.version;
  for (const auto& news : server.drain_notifications()) {
    try {
      if (const auto* decided = std::get_if<consensus::DecidedCommand>(&news))
        apply(step, decided->command);
      if (const auto* restored = std::get_if<consensus::RestoredSnapshot>(&news))
        metadata_ = core::decode<Metadata>(restored->state);
    } catch (const core::Malformed& error) {
      step.refuse(std::string("a command that cannot be read: ") + error.what());
    }
  }
  if (server.wants_snapshot(step))
    log_.with_part(step, 0, [&](consensus::AnyServer& any_server) {
      any_server.compact(step, core::encode(metadata_));
    });
  if (metadata_.version != before && server.is_leader()) broadcast_metadata(step);
}

void Controller::apply(Step& step, const core::Packed& command) {
  if (const auto created = command.as<CreatePartitions>()) {
    if (!metadata_.partitions.empty()) return;
    metadata_ = {.version = 1, .partitions = created->partitions, .topics = created->topics};
  } else if (const auto change = command.as<ChangePartition>()) {
    if (change->partition >= metadata_.partitions.size()) return;
    PartitionState& state = metadata_.partitions[change->partition];
    if (change->state.version != state.version + 1) return;  // It has changed in the meantime.
    const bool elected =
        change->state.epoch != state.epoch && change->state.leader != core::kNobody;
    const bool unclean =
        change->state.unclean && !contains_node(state.in_sync, change->state.leader);
    state = change->state;
    ++metadata_.version;
    if (!log().is_leader()) return;
    if (elected) {
      step.count(kElections);
      if (unclean) step.count(kUnclean);
      step.log("makes " + names_.display_name(state.leader) + " the leader of partition " +
               std::to_string(change->partition) + (unclean ? ", though it is not in sync" : ""));
    }
    step.gauge(kOffline, static_cast<double>(std::count_if(
                             metadata_.partitions.begin(), metadata_.partitions.end(),
                             [](const auto& item) { return item.leader == core::kNobody; })));
  }
}

Controller::Insides Controller::insides() const {
  return {log().term(), metadata_.version, metadata_.partitions, dead_};
}

}  // namespace messaging
