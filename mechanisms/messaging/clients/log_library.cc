#include "mechanisms/messaging/clients/log_library.h"

#include <algorithm>

#include "mechanisms/interfaces/native_request.h"

namespace messaging {
using namespace std::chrono_literals;

LogSubscriber::LogSubscriber(const core::Roster& roster, std::uint32_t concurrency)
    : GroupMember(roster.servers(), {.commit = CommitTiming::after,
                                     .commit_every = 200ms,
                                     .batch = 100,
                                     .reset = OffsetReset::earliest,
                                     .heartbeat = 100ms,
                                     .timeout = 300ms,
                                     .read_committed = true}),
      inbox_(roster.self, concurrency) {}

void LogSubscriber::subscribe(Step& step, const interfaces::Subscribe& m) {
  if (has_group() && m.group != options_.group)
    return step.refuse("it is already a member of the group " + options_.group);
  if (std::ranges::count(options_.topics, m.topic) == 0) options_.topics.push_back(m.topic);
  options_.active = true;
  if (std::exchange(options_.group, m.group).empty()) start(step);
}

void LogSubscriber::process_batch(Step& step, Partition partition) {
  const std::string topic(topic_of(leaders_.topics(), partition));
  for (const Record& record : readings_[partition].batch)
    inbox_.add({.partition = partition, .offset = record.offset},
               {.trace = record.trace, .topic = topic, .key = record.key, .value = record.value});
  inbox_.deliver(step);
}

void LogSubscriber::on_acknowledge(Step& step, const interfaces::Acknowledge& m) {
  const std::optional<Inbox::Origin> origin = inbox_.on_acknowledge(step, m);
  if (!origin) return;
  const Partition partition = origin->partition;
  // The partition's next owner must not wait for a message that may never succeed here.
  if (!m.processed && readings_[partition].leaving) return drop_partition(step, partition);
  if (inbox_.has_messages_of(partition)) return;
  finish_batch(step, partition);
  commit_or_poll(step, partition);
}

void LogLibrary::on_message(Step& step, core::NodeId from, const Leaders& m) {
  leaders_.on_metadata(m);
  publisher_.on_message(step, from, m);
  if (subscriber_.has_group()) subscriber_.on_message(step, from, m);
}

void LogLibrary::on_settings(Step& step, const Settings& settings) {
  acks_ = settings.acks;
  publisher_.configure(step, settings.acks, settings.linger);
  subscriber_.inbox().set_concurrency(step, settings.concurrency);
}

std::uint64_t LogLibrary::on_operation(Step& step, const clients::KvOperation& operation) {
  using interfaces::unwrap_request;
  if (auto batch = unwrap_request<Produce>(operation)) return relay_batch(step, std::move(*batch));
  if (const auto poll = unwrap_request<Poll>(operation)) relay(step, poll->partition, *poll);
  else if (const auto beat = unwrap_request<GroupHeartbeat>(operation))
    relay(step, kOffsets, *beat);
  else if (const auto commit = unwrap_request<Commit>(operation)) relay(step, kOffsets, *commit);
  else leaders_.request_metadata(step);
  return 0;
}

// With `acks=leader`, it does not wait for replicas, whatever the program asks for.
std::uint64_t LogLibrary::relay_batch(Step& step, Produce batch) {
  std::vector<std::string_view> values;
  for (const Message& message : batch.messages) values.push_back(message.value);
  if (!values.empty())
    batch.operation = history_.record_send(step, batch.number,
                                           partition_name(kEventsTopic, batch.partition), values);
  batch.acks = std::min(batch.acks, std::max(acks_, Acks::leader));  // A gateway needs replies.
  relay(step, batch.partition, batch);
  return batch.operation;
}

LogLibrary::Insides LogLibrary::insides() const {
  return {.unacknowledged = publisher_.unacknowledged(),
          .assigned = subscriber_.partitions(),
          .unprocessed = subscriber_.inbox().size()};
}

}  // namespace messaging
