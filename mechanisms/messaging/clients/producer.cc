#include "mechanisms/messaging/clients/producer.h"

#include "mechanisms/core/text.h"

namespace messaging {

Producer::Producer(const core::Roster& roster, const Settings& settings, Durable)
    : BatchProducer(roster.self, roster.servers(), options_of(settings)),
      settings_(settings),
      source_(roster.self) {}

Producer::Options Producer::options_of(const Settings& settings) {
  return {.acks = settings.acks,
          .idempotent = settings.idempotent,
          .batch = settings.batch,
          .linger = settings.linger,
          .buffer = settings.buffer,
          .timeout = settings.timeout,
          .split = settings.split,
          .ignore_rejection = settings.flaws.ignore_rejection};
}

void Producer::start(Step& step) {
  BatchProducer::start(step);
  if (settings_.active)
    step.set_timer(TimerKind::arrival, clients::next_arrival_delay(*step.rng, settings_.rate));
}

void Producer::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::give_up)
    end_batch(step, static_cast<Partition>(timer.key), {.outcome = core::Outcome::unknown});
  else if (settings_.active) generate_message(step);
}

void Producer::on_timer(Step& step, core::Timer<BatchTimer> timer) {
  if (timer.kind == BatchTimer::attempt && timer.key != kOffsets) step.count(clients::kRetries);
  BatchProducer::on_timer(step, timer);
}

void Producer::generate_message(Step& step) {
  step.set_timer(TimerKind::arrival, clients::next_arrival_delay(*step.rng, settings_.rate));
  const std::string key =
      settings_.keys == 0 ? "" : clients::OperationGenerator::draw_key(*step.rng, settings_.keys);
  std::string value = source_.value(step.numbers->next(), settings_.value_bytes);
  if (settings_.oversized > 0 && step.rng->chance(settings_.oversized)) {
    value.append(256, '_');
    step.count(kOversized);
  }
  buffer_message(
      step,
      {.topic = kEventsTopic,
       .message = {.key = key, .value = value, .urgent = step.rng->chance(settings_.urgent)}});
}

void Producer::on_batch_started(Step& step, Partition partition) {
  const PartitionQueue& queue = queues_[partition];
  std::string values;
  for (const Entry& entry : queue.batch)
    values += (values.empty() ? "" : " ") + entry.message.value;
  step.invoke({queue.operation(), queue.session, core::Function::send,
               partition_name(kEventsTopic, partition), std::move(values), ""});
  step.set_timer(TimerKind::give_up, partition, settings_.give_up);
}

void Producer::on_batch_ended(Step& step, Partition partition, const BatchResult& result) {
  const PartitionQueue& queue = queues_[partition];
  step.cancel_timer(TimerKind::give_up, partition);
  const bool acknowledged = result.outcome == core::Outcome::ok && settings_.acks != Acks::none;
  step.complete({.id = queue.operation(),
                 .outcome = result.outcome,
                 .version = acknowledged ? std::to_string(result.offset) : ""});
  if (result.outcome == core::Outcome::ok) {
    sent_ += queue.batch.size();
    step.count(clients::kOperations);
    step.timing(clients::kLatency, core::to_ms(step.now - queue.began));
  } else if (result.outcome == core::Outcome::unknown) {
    unknown_ += queue.batch.size();
    step.count(clients::kUnknown);
  } else {
    step.count(clients::kFailed);
  }
}

void Producer::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  set_options(step, options_of(settings));
  step.cancel_timer(TimerKind::arrival);
  if (settings_.active)
    step.set_timer(TimerKind::arrival, clients::next_arrival_delay(*step.rng, settings_.rate));
}

std::string Producer::on_admin_command(Step& step, std::string_view command_line) {
  const auto tokens = core::split_words(std::string(command_line));
  if (tokens.size() != 3 || tokens[0] != "send") return "expected: send KEY VALUE";
  if (tokens[2].contains(' ')) return "a value must not contain spaces";
  buffer_message(step, {.topic = kEventsTopic, .message = {.key = tokens[1], .value = tokens[2]}});
  return "";
}

Producer::Insides Producer::insides() const { return {sent_, unknown_, unacknowledged()}; }

}  // namespace messaging
