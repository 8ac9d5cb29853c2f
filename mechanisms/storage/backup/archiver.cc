#include "mechanisms/storage/backup/archiver.h"

#include <algorithm>

#include "mechanisms/interfaces/store/access.h"
#include "mechanisms/serving/operations.h"

namespace backup {
namespace {

using core::Function;
using serving::Status;

void log_changes(Archiver::Context context, Changes values, bool is_preexisting) {
  Archive& archive = context.archive;
  std::erase_if(values, [&](const auto& row) {
    const auto known = archive.current.find(row.first);
    return known == archive.current.end() ? !row.second : row.second == known->second;
  });
  if (values.empty()) return;
  for (const auto& [key, value] : values) context.step.report_stored(key, value.value_or(""));
  archive.save(context.step, LogEntry{.at = archive.timestamp(context.step.now),
                                      .changes = std::move(values),
                                      .is_preexisting = is_preexisting});
}

}  // namespace

Keys keys_written_by(const serving::Request& request) {
  Keys keys;
  if (request.function != Function::statements) {
    for (std::string& key : serving::written_keys(request)) keys.insert(std::move(key));
    return keys;
  }
  for (const transactions::Access& access : transactions::parse_accesses(request.value))
    if (access.writes()) keys.insert(access.key);
  return keys;
}

Archiver::Archiver(core::NodeId self, const Archive& archive) : self_(self) {
  for (const std::string& key : archive.unresolved) rechecks_[key] = kRechecks;
}

serving::Request Archiver::make_request(core::Step& step, Function function,
                                        const std::string& key) const {
  serving::Request request;
  request.operation = std::uint64_t{self_} << 40 | step.numbers->take();
  request.function = function;
  request.key = key;
  return request;
}

void Archiver::submit(Context context, Write write) {
  add_task(context, {.keys = keys_written_by(write.request), .write = std::move(write)});
}

void Archiver::recheck_unresolved(Context context) {
  for (auto& [key, seconds] : rechecks_) {
    if (seconds > 0) --seconds;
    if (!queues_.contains(key) && tasks_.size() < kMaxTasks / 2) add_task(context, {.keys = {key}});
  }
}

void Archiver::add_task(Context context, Task task) {
  const std::uint64_t id = ++last_task_;
  for (const std::string& key : task.keys) queues_[key].insert(id);
  tasks_.emplace(id, std::move(task));
  candidates_.insert(id);
  start_ready_tasks(context);
}

void Archiver::start_ready_tasks(Context context) {
  while (!candidates_.empty()) {
    const std::uint64_t id = candidates_.extract(candidates_.begin()).value();
    Task& task = tasks_.at(id);
    const auto is_first = [&](const std::string& key) { return *queues_.at(key).begin() == id; };
    if (!std::ranges::all_of(task.keys, is_first)) continue;
    task.stage = task.write ? Stage::reading_before : Stage::reading_after;
    for (const std::string& key : task.keys)
      if (!task.write || !(context.archive.current.contains(key) || rechecks_.contains(key)))
        task.unread.insert(key);
    advance(context, id);
  }
}

// Reads the next key, or ends a stage of reading.
void Archiver::advance(Context context, std::uint64_t id) {
  Task& task = tasks_.at(id);
  if (!task.unread.empty()) {
    serving::Request read = make_request(context.step, Function::get, *task.unread.begin());
    if (task.write) {
      read.user = task.write->request.user;  // In the writer's session, which sees its own writes.
      read.trace = task.write->request.trace_id();
    }
    return context.store.call(context.step, id, read,
                              task.write ? task.write->deadline : std::nullopt);
  }
  log_changes(context, std::exchange(task.values, {}), task.stage == Stage::reading_before);
  if (task.stage == Stage::reading_before) return send_write(context, id);
  resolve_intent(context, task);
  finish(id);
}

void Archiver::send_write(Context context, std::uint64_t id) {
  Task& task = tasks_.at(id);
  Write& write = *task.write;
  if (write.ticket != 0 && !context.archive.plan.rows.empty()) {
    write.reply = serving::make_reply(Status::unavailable, "a backup is being restored");
    return finish(id);
  }
  task.stage = Stage::writing;
  context.archive.save(context.step, WriteIntent{.keys = task.keys});
  context.store.call(context.step, id, write.request, write.deadline);
}

void Archiver::on_result(Context context, const serving::UpstreamClient::Result& result) {
  if (tasks_.at(result.tag).stage == Stage::writing) on_written(context, result.tag, result.reply);
  else on_read(context, result.tag, result.reply);
  start_ready_tasks(context);
}

void Archiver::on_read(Context context, std::uint64_t id, const serving::Reply& reply) {
  Task& task = tasks_.at(id);
  if (serving::is_answered(reply.status)) {
    auto& value = task.values[task.unread.extract(task.unread.begin()).value()];
    if (reply.status == Status::ok) value = reply.value;
    return advance(context, id);
  }
  if (task.stage == Stage::reading_before) {
    task.write->reply = serving::make_reply(Status::unavailable, reply.reason);
  } else {
    for (const std::string& key : task.keys) rechecks_.try_emplace(key, 0);
  }
  finish(id);
}

void Archiver::on_written(Context context, std::uint64_t id, const serving::Reply& reply) {
  Task& task = tasks_.at(id);
  const serving::Request& request = task.write->request;
  task.write->reply = reply;
  if (reply.status == Status::timed_out) {
    for (const std::string& key : task.keys) rechecks_[key] = kRechecks;
    return finish(id);
  }
  task.stage = Stage::reading_after;
  // The store may have recognized a retry, and kept a later value.
  const bool is_applied = reply.status == Status::ok && request.attempt == 0;
  if (is_applied && request.function == Function::put) task.values[request.key] = request.value;
  else if (is_applied && request.function == Function::del) task.values[request.key].reset();
  else task.unread = task.keys;
  advance(context, id);
}

void Archiver::resolve_intent(Context context, const Task& task) {
  ResolveIntent resolved;
  for (const std::string& key : task.keys) {
    if (rechecks_.contains(key) && rechecks_.at(key) > 0) continue;
    rechecks_.erase(key);
    resolved.keys.insert(key);
  }
  if (!resolved.keys.empty()) context.archive.save(context.step, resolved);
}

void Archiver::finish(std::uint64_t id) {
  Task& task = tasks_.at(id);
  for (const std::string& key : task.keys) {
    std::set<std::uint64_t>& queue = queues_.at(key);
    queue.erase(id);
    if (queue.empty()) queues_.erase(key);
    else candidates_.insert(*queue.begin());
  }
  if (task.write) finished_.push_back(std::move(*task.write));
  tasks_.erase(id);
}

}  // namespace backup
