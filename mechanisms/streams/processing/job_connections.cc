// Where a job's events come from, and where its results go.
#include "mechanisms/serving/access/policy.h"
#include "mechanisms/serving/routing.h"
#include "mechanisms/streams/processing/job.h"

namespace streams {
namespace {

const std::string kResultsTopic = "results";

// It would count its own results again.
std::vector<std::string> input_topics(const core::Connection& connection) {
  std::vector<std::string> topics = connection.offer.topics;
  if (connection.calls) std::erase(topics, kResultsTopic);
  if (topics.empty()) topics.emplace_back(serving::kDefaultTopic);
  return topics;
}

std::string output_error(const core::Connection& connection) {
  const std::string name = "`" + connection.group + "`";
  if (!connection.offer.is_store() && !connection.offer.is_topic())
    return "it cannot write its results to " + name + ", which is neither a store nor a topic";
  if (connection.subscribes && connection.offer.has_one_topic)
    return name + " is a single queue, so the job would read its own results. Use two, or a log";
  return "";
}

std::string key_name(const std::map<std::uint32_t, std::string>& names, const ResultRow& row) {
  const auto name = names.find(row.window.key);
  return name != names.end() ? name->second : "k" + std::to_string(row.window.key);
}

}  // namespace

core::Contract JobSettings::contract(const core::GroupContext& group) const {
  core::Contract result{.error = serving::check_connection_count(group)};
  bool has_input = false, has_topic = topic.empty();
  for (const core::Connection& connection : group.connections) {
    if (connection.calls && result.error.empty()) result.error = output_error(connection);
    if (connection.calls && connection.offer.is_topic())
      result.references.push_back({.group = connection.group, .topic = kResultsTopic});
    if (connection.subscribes && std::ranges::count(input_topics(connection), topic) > 0)
      has_topic = true;
    // The topics of its workers are their sources.
    has_input = has_input || connection.subscribes ||
                (!connection.calls && !connection.offer.topics.empty());
  }
  if (!has_topic) result.error = "nothing publishes `" + topic + "` to a group that it reads";
  if (!has_input)
    result.error = "it has no input. Draw a line from a log, a queue or a topic to it";
  serving::allow_one_identity_provider(result, group);
  return result;
}

// --- Input.

bool Job::reads_topics() const {
  return std::ranges::any_of(upstreams_.connections(), &core::Connection::subscribes);
}

void Job::subscribe(Step& step) {
  for (const core::Connection& connection : upstreams_.connections())
    if (connection.subscribes)
      for (const std::string& topic : input_topics(connection))
        step.send(connection.libraries.front(),
                  interfaces::Subscribe{.topic = topic, .group = group_});
}

void Job::on_message(Step& step, core::NodeId from, const interfaces::Delivery& m) {
  const auto is_sender = [&](const core::Connection& connection) {
    return std::ranges::count(connection.libraries, from) > 0;
  };
  if (std::ranges::none_of(upstreams_.connections(), is_sender)) return;
  if (m.trace != 0) step.report_child_operation(m.trace, m.trace);  // The trace ends here.
  const bool has_room = !data_.input.is_full();
  const InputEvent event = data_.input.make_event(m, to_millis(step.now - core::kStart));
  const bool counts = settings_.topic.empty() || settings_.topic == m.topic;
  if (has_room && counts && !data_.input.is_copy(event)) {
    save(step, event);
    step.count(metrics::kArrived);
  }
  step.send(from, interfaces::Acknowledge{.id = m.id, .processed = has_room});
}

void Job::advance_input(Step& step) {
  if (!reads_topics()) return;
  reader_.report_metrics(step, data_.input.end());
  if (const Millis now = to_millis(step.now - core::kStart); data_.input.needs_tick(now))
    save(step, data_.input.make_tick(now));
}

// A worker of an earlier attempt learns of the new one with the next poll.
void Job::on_message(Step& step, core::NodeId from, const FetchEvents& m) {
  if (!m.task.valid()) core::throw_malformed("an invalid task");
  if (m.epoch != data_.epoch || !workers_.contains(from)) return;
  if (!reader_.has_task(0)) reader_.rewind(step, m);
  if (reader_.has_task(m.task.index))
    step.send(from, reader_.serve(step, m, data_.input.log(), data_.input.end()));
}

// --- Output.

// They are saved before their checkpoint. If a crash comes between, they are computed and sent again.
void Job::queue_results(Step& step, const std::vector<ResultRow>& rows) {
  for (const core::Connection& connection : upstreams_.connections()) {
    if (!connection.calls) continue;
    const auto names = data_.input.key_names();
    for (const ResultRow& row : rows)
      queue_result(step, connection, key_name(names, row) + ":" + std::to_string(row.window.from),
                   std::to_string(row.count) + " " + std::to_string(row.sum));
  }
}

void Job::update_sketches(Step& step, const std::vector<ResultRow>& rows, OutputSummary& output) {
  std::optional<KeySketches>& sketches = output.sketches;
  if (sketches && sketches->distinct.size() != settings_.sketch_size) {
    sketches.reset();
    sketch_report_.reset();
    meter_ = {};
  }
  if (settings_.sketch_size == 0) return;
  if (!sketches) sketches = KeySketches::of_size(settings_.sketch_size, settings_.verify);
  const auto names = data_.input.key_names();
  for (const ResultRow& row : rows) sketches->add(key_name(names, row), row.count);
  const std::uint64_t distinct = sketches->distinct_keys(), top_count = sketches->top_count();
  for (const core::Connection& connection : upstreams_.connections())
    if (connection.calls)
      queue_result(
          step, connection, "sketch:" + std::to_string(output.rows),
          std::to_string(distinct) + " " + sketches->top_key + " " + std::to_string(top_count));
  step.gauge(metrics::kDistinctKeys, static_cast<double>(distinct));
  step.gauge(metrics::kTopKeyEvents, static_cast<double>(top_count));
  sketch_report_ = meter_.measure(*sketches);
  if (sketch_report_)
    step.gauge(metrics::kDistinctError, 100 * sketch_report_->distinct.measured_error);
}

void Job::queue_result(Step& step, const core::Connection& connection, std::string key,
                       std::string value) {
  serving::Request request;
  request.operation = std::uint64_t{id_} << 40 | step.numbers->take();
  request.function = connection.offer.is_topic() ? core::Function::send : core::Function::put;
  if (connection.offer.is_topic()) request.endpoint = kResultsTopic;
  request.key = std::move(key);
  request.value = std::move(value);
  results_.add(step, {.group = connection.group, .request = std::move(request)});
}

void Job::send_results(Step& step) {
  do {
    while (const auto result = upstreams_.take_result()) results_.on_result(step, *result);
  } while (results_.send_due(step, upstreams_, own_token_));
}

void Job::on_timer(Step& step, core::Timer<serving::UpstreamTimer> timer) {
  upstreams_.on_timer(step, timer);
  send_results(step);
}

void Job::on_timer(Step& step, core::Timer<serving::OutboxTimer> timer) {
  results_.on_timer(timer);
  send_results(step);
}

void Job::on_connection_setting(Step& step, std::size_t connection, std::string_view setting,
                                std::string_view value) {
  upstreams_.set(step, connection, setting, value);
  send_results(step);
}

}  // namespace streams
