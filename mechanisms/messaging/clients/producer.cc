#include "mechanisms/messaging/clients/producer.h"

#include <algorithm>

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/core/text.h"

namespace messaging {
using namespace std::chrono_literals;

Producer::Producer(const core::Roster& roster, const Settings& settings, Durable)
    : id_(roster.self), settings_(settings), leaders_(roster.servers()), source_(roster.self) {}

void Producer::start(Step& step) {
  leaders_.request_metadata(step);
  // Keyed by partition 0, which it never sends to: retries until a broker knows.
  step.set_timer(TimerKind::attempt, kAskAgain);
  if (settings_.active)
    step.set_timer(TimerKind::arrival, clients::next_arrival_delay(*step.rng, settings_.rate));
}

void Producer::on_timer(Step& step, core::Timer<TimerKind> timer) {
  const auto partition = static_cast<Partition>(timer.key);
  switch (timer.kind) {
    case TimerKind::arrival: {
      if (!settings_.active) return;
      step.set_timer(TimerKind::arrival, clients::next_arrival_delay(*step.rng, settings_.rate));
      const std::string key =
          settings_.keys == 0 ? ""
                              : clients::OperationGenerator::draw_key(*step.rng, settings_.keys);
      std::string value = source_.value(step.numbers->next(), settings_.value_bytes);
      if (settings_.oversized > 0 && step.rng->chance(settings_.oversized)) {
        value.append(256, '_');
        step.count(kOversized);
      }
      return buffer_message(step, {key, value, step.rng->chance(settings_.urgent)});
    }
    case TimerKind::linger:
      return start_batch(step, partition);
    case TimerKind::attempt:
      leaders_.request_metadata(step);
      if (partition != 0) {
        step.count(clients::kRetries);
        lines_[partition].repeated = true;
        return send_batch(step, partition);
      }
      if (leaders_.partition_count() == 0) step.set_timer(TimerKind::attempt, kAskAgain);
      return;
    case TimerKind::give_up:
      return end(step, partition, core::Outcome::unknown, 0);
  }
}

void Producer::buffer_message(Step& step, Message message) {
  const Partition partitions = leaders_.partition_count();
  if (partitions == 0) {
    if (early_.size() < settings_.buffer) early_.push_back(std::move(message));
    else step.count(kBufferFull);
    return;
  }
  const std::uint64_t where = message.key.empty() ? turn_++ : core::fingerprint(0, message.key);
  const auto partition = static_cast<Partition>(1 + where % partitions);
  PartitionQueue& line = lines_[partition];
  if (line.waiting.size() >= settings_.buffer) return step.count(kBufferFull);
  line.waiting.push_back(std::move(message));
  line.created.push_back(step.now);
  start_batch(step, partition);
  std::size_t waiting = 0;
  for (const auto& [number, partition_state] : lines_) waiting += partition_state.waiting.size();
  step.gauge(kBuffered, static_cast<double>(waiting));
}

void Producer::start_batch(Step& step, Partition partition) {
  PartitionQueue& line = lines_[partition];
  if (!line.batch.empty() || line.waiting.empty()) return;
  const std::size_t full = line.halves.empty() ? settings_.batch : line.halves.back();
  // Negative after the clock was set back.
  const core::Duration waited = step.now - line.created.front();
  if (line.waiting.size() < full && waited >= 0ms && waited < settings_.linger)
    return step.set_timer(TimerKind::linger, partition,
                          std::max<core::Duration>(settings_.linger - waited, 1us));
  if (!line.halves.empty()) line.halves.pop_back();
  const auto count = static_cast<std::ptrdiff_t>(std::min(line.waiting.size(), full));
  step.gauge(kBatchSize, static_cast<double>(count));
  line.batch.assign(line.waiting.begin(), line.waiting.begin() + count);
  line.waiting.erase(line.waiting.begin(), line.waiting.begin() + count);
  if (line.session == 0) {
    line.session = std::uint64_t{id_} << 24 | step.numbers->take();
    line.serial = 0;
    line.sequence = 1;
  }
  ++line.serial;
  line.began = step.now;
  line.repeated = false;
  std::string values;
  for (const Message& message : line.batch) values += (values.empty() ? "" : " ") + message.value;
  step.invoke({operation_id(line), line.session, core::Function::send,
               "p" + std::to_string(partition), std::move(values), ""});
  step.set_timer(TimerKind::give_up, partition, settings_.give_up);
  send_batch(step, partition);
}

void Producer::send_batch(Step& step, Partition partition) {
  PartitionQueue& line = lines_[partition];
  if (line.batch.empty()) return;
  const core::NodeId leader = leaders_.leader_of(partition);
  step.set_timer(TimerKind::attempt, partition,
                 leader == core::kNobody ? kAskAgain : settings_.timeout);
  line.asked = leader;
  if (leader == core::kNobody) return;
  const std::uint64_t producer = settings_.idempotent ? line.session : 0;
  step.send(leader, Produce{.number = operation_id(line),
                            .partition = partition,
                            .acks = settings_.acks,
                            .producer = producer,
                            .sequence = line.sequence,
                            .messages = line.batch,
                            .operation = operation_id(line)});
  if (line.repeated) step.sends.back().traffic = core::TrafficClass::again;
  if (settings_.acks == Acks::none) end(step, partition, core::Outcome::ok, 0);
}

void Producer::on_message(Step& step, core::NodeId, const ProduceReply& m) {
  const auto it = std::find_if(lines_.begin(), lines_.end(), [&](const auto& entry) {
    return !entry.second.batch.empty() && operation_id(entry.second) == m.number;
  });
  if (it == lines_.end()) return;
  const Partition partition = it->first;
  switch (m.status) {
    case Status::ok:
      return end(step, partition, core::Outcome::ok, m.offset);
    // Acknowledged messages are missing after an unclean election. Start a new session.
    case Status::out_of_order:
      step.log("messages before these are missing in partition " + std::to_string(partition) +
               ": begins a new session");
      return end(step, partition,
                 it->second.repeated ? core::Outcome::unknown : core::Outcome::failed, 0);
    case Status::too_large:
      return on_rejected(step, partition, m.offset);
    default:
      leaders_.request_metadata(step);
      return step.set_timer(TimerKind::attempt, partition, kAskAgain);
  }
}

// The broker does not say which message is bad. Halving finds it in about 2 log n requests, and
// keeps the others in order.
void Producer::on_rejected(Step& step, Partition partition, Offset offset) {
  PartitionQueue& line = lines_[partition];
  const std::size_t size = line.batch.size();
  if (settings_.flaws.ignore_rejection) {
    line.sequence -= size;  // The broker still expects these numbers.
    return end(step, partition, core::Outcome::ok, offset);
  }
  // An earlier attempt may have been appended under a higher limit: sending its halves would
  // duplicate it.
  if (settings_.split && size > 1 && !line.repeated) {
    line.waiting.insert(line.waiting.begin(), line.batch.begin(), line.batch.end());
    // For end() to remove: the messages keep their times.
    line.created.insert(line.created.begin(), size, step.now);
    line.halves.push_back(size - size / 2);
    line.halves.push_back(size / 2);
  } else {
    step.count(kRejectedMessages, static_cast<double>(size));
  }
  end(step, partition, line.repeated ? core::Outcome::unknown : core::Outcome::failed, 0);
}

void Producer::end(Step& step, Partition partition, core::Outcome outcome, Offset offset) {
  PartitionQueue& line = lines_[partition];
  if (line.batch.empty()) return;
  step.cancel_timer(TimerKind::attempt, partition);
  step.cancel_timer(TimerKind::give_up, partition);
  const bool acknowledged = outcome == core::Outcome::ok && settings_.acks != Acks::none;
  step.complete({operation_id(line), outcome, {}, {}, acknowledged ? std::to_string(offset) : ""});
  const auto messages = static_cast<double>(line.batch.size());
  if (outcome == core::Outcome::ok) {
    sent_ += line.batch.size();
    step.count(kSent, messages);
    step.count(clients::kOperations);
    step.timing(clients::kLatency, core::to_ms(step.now - line.began));
    step.timing(kSendLatency,
                core::to_ms(std::max(step.now - line.created.front(), core::Duration{})));
  } else {
    unknown_ += outcome == core::Outcome::unknown ? line.batch.size() : 0;
    step.count(outcome == core::Outcome::unknown ? clients::kUnknown : clients::kFailed);
  }
  line.sequence += line.batch.size();
  line.created.erase(line.created.begin(), line.created.begin() + std::ssize(line.batch));
  line.batch.clear();
  constexpr std::uint64_t kMaxSerials = 1 << 20;
  if (outcome != core::Outcome::ok || line.serial + 1 == kMaxSerials) line.session = 0;
  start_batch(step, partition);
}

void Producer::on_message(Step& step, core::NodeId, const Leaders& m) {
  leaders_.on_metadata(m);
  if (leaders_.partition_count() == 0) return;
  // Ask a new leader immediately.
  for (auto& [partition, line] : lines_)
    if (const core::NodeId leader = leaders_.leader_of(partition);
        leader != core::kNobody && leader != line.asked) {
      line.repeated = line.repeated || line.asked != core::kNobody;
      send_batch(step, partition);
    }
  for (Message& message : std::exchange(early_, {})) buffer_message(step, std::move(message));
}

void Producer::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  for (const auto& [partition, line] : lines_) start_batch(step, partition);
  step.cancel_timer(TimerKind::arrival);
  if (settings_.active)
    step.set_timer(TimerKind::arrival, clients::next_arrival_delay(*step.rng, settings_.rate));
}

std::string Producer::on_admin_command(Step& step, std::string_view command_line) {
  const auto tokens = core::split_words(std::string(command_line));
  if (tokens.size() != 3 || tokens[0] != "send") return "expected: send KEY VALUE";
  if (tokens[2].find(' ') != std::string::npos) return "a value must not contain spaces";
  buffer_message(step, {tokens[1], tokens[2], false});
  return "";
}

Producer::Insides Producer::insides() const {
  Insides shown{sent_, unknown_, {}};
  for (const auto& [partition, line] : lines_)
    shown.waiting[partition] = static_cast<std::uint32_t>(line.waiting.size() + line.batch.size());
  return shown;
}

}  // namespace messaging
