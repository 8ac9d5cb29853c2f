// Point-in-time recovery: finds what the data was, and writes it back to the store.
#include <algorithm>

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/text.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/storage/backup/server.h"

namespace backup {
namespace {

// Large rows that were sent together would time out together.
constexpr std::size_t kRowsInFlight = 8, kBytesInFlight = 1 << 20;

std::optional<core::Time> parse_moment(const Archive& archive, const std::string& text,
                                       core::Time now) {
  const auto point = std::ranges::find(archive.points, text, &RestorePoint::name);
  if (point != archive.points.end()) return point->at;
  core::Duration time{};
  if (!core::parse(text, time)) return std::nullopt;
  return (text.starts_with('-') ? now : core::kStart) + time;
}

std::string recovery_error(const Archive& archive, const RecoverySources& sources) {
  const std::string cause = sources.damaged.empty()
                                ? "the backups do not reach back that far"
                                : "every full snapshot before that moment is damaged";
  for (const auto& [number, snapshot] : archive.snapshots) {
    if (!snapshot.is_full || !snapshot.is_intact()) continue;
    const core::Duration earliest =
        std::chrono::ceil<std::chrono::milliseconds>(snapshot.at - core::kStart);
    return cause + ". Restore to " + core::text(earliest) +
           " or later, and raise `keep` to hold more snapshots";
  }
  return cause + ". Take a new one now with `snapshot`, and raise `keep` to hold more of them";
}

std::optional<std::string> value_in(const Changes& data, const Archive& archive,
                                    const std::string& key) {
  if (const auto row = data.find(key); row != data.end()) return row->second;
  const std::string* const initial = archive.initial.find(key);
  return initial != nullptr ? std::optional(*initial) : std::nullopt;
}

}  // namespace

std::string Server::begin_restore(Step& step, const std::string& when, const std::string& prefix) {
  if (is_restoring()) return "a restore is under way. Wait until it is done";
  const core::Time now = archive_.timestamp(step.now);
  const auto moment = parse_moment(archive_, when, now);
  if (!moment || *moment > now)
    return "`" + when +
           "` is not a past moment. Give the name of a mark, a time such as 14s, or -5s for five "
           "seconds ago";
  const auto [data, sources] = archive_.recover(*moment, settings_.flaws);
  shown_.last_restore = sources;
  for (const std::uint64_t number : sources.damaged) {
    step.count(kDamaged);
    step.refuse("snapshot " + std::to_string(number) + " is damaged: its checksum does not match");
  }
  if (sources.used.empty()) return recovery_error(archive_, sources);
  step.log("restores to " + when + " from snapshot " + std::to_string(*sources.used.rbegin()) +
           " and " + core::counted(sources.replayed, "write") + " of the log");
  // Rows that seem unchanged are written too, since the store may have lost its disks.
  Changes rows = data;
  for (const auto& [key, value] : archive_.current) rows[key] = value_in(data, archive_, key);
  std::erase_if(rows, [&](const auto& row) { return !row.first.starts_with(prefix); });
  add_to_plan(step, {.began = now, .moment = *moment, .prefix = prefix}, std::move(rows));
  if (!is_restoring()) finish_restore(step);
  drain_results(step);
  return "";
}

// The plan was made without these changes, and would leave the store in a state that it never had.
void Server::restore_late_changes(Step& step, const std::vector<LogEntry>& entries) {
  const RestorePlan& plan = archive_.plan;
  Changes rows;
  for (const LogEntry& entry : entries)
    if (entry.at < plan.began && entry.key.starts_with(plan.prefix)) rows[entry.key];
  if (rows.empty()) return;
  const Recovery recovery = archive_.recover(plan.moment, settings_.flaws);
  if (recovery.sources.used.empty())
    return step.refuse("the last restore has missed " + core::counted(rows.size(), "key") +
                       ", and its snapshots are gone");
  for (auto& [key, value] : rows) value = value_in(recovery.data, archive_, key);
  step.log("also restores " + core::counted(rows.size(), "key") +
           " whose changes have only now arrived");
  add_to_plan(step, plan, std::move(rows));
  drain_results(step);
}

void Server::add_to_plan(Step& step, RestorePlan plan, Changes rows) {
  if (!upstreams_.connections()[0].offer.operations.contains(core::Function::del))
    if (const auto newer = std::erase_if(rows, [](const auto& row) { return !row.second; }))
      step.refuse("the store cannot delete, so it keeps " + core::counted(newer, "newer key"));
  for (const auto& [key, value] : rows) plan.rows[key] = unrestored_[key] = value;
  archive_.save(step, plan);
  continue_restore(step);
}

// Its writes join the run's history. The checkers would otherwise take old values for stale reads.
void Server::continue_restore(Step& step) {
  // Two writes of one key could overtake each other.
  const auto can_send = [&](const std::string& key) {
    std::uint64_t bytes = 0;
    for (const auto& [operation, open] : restoring_) {
      if (open.key == key) return false;
      if (open.value) bytes += core::full_size(*open.value);
    }
    return restoring_.size() < kRowsInFlight && bytes < kBytesInFlight;
  };
  while (!unrestored_.empty() && can_send(unrestored_.begin()->first)) {
    const auto row = unrestored_.extract(unrestored_.begin());
    serving::Request request;
    request.operation = std::uint64_t{self_} << 40 | step.numbers->take();
    request.function = row.mapped() ? core::Function::put : core::Function::del;
    request.key = row.key();
    request.value = row.mapped().value_or("");
    step.invoke({.id = request.operation,
                 .process = request.operation,
                 .function = request.function,
                 .key = request.key,
                 .value = request.value,
                 .expected = {}});
    restoring_[request.operation] = {.key = row.key(), .value = row.mapped()};
    upstreams_[0].call(step, request.operation, request, {});
  }
}

void Server::on_row_restored(Step& step, const serving::UpstreamClient::Result& result) {
  const LogEntry row = restoring_.extract(result.tag).mapped();
  const auto& [at, key, value] = row;
  core::Completion completion =
      serving::to_completion(value ? core::Function::put : core::Function::del, result.reply);
  completion.id = result.tag;
  step.complete(completion);
  if (result.reply.status == serving::Status::unsupported) {
    step.refuse("cannot restore " + key + ": " + result.reply.value);
  } else if (!serving::is_answered(result.reply.status)) {
    // Not sent again at once: that would spin while the store is down.
    unrestored_.try_emplace(key, value);
    return step.log("will try " + key + " again: " + result.reply.reason);
  }
  continue_restore(step);
  if (restoring_.empty()) finish_restore(step);
}

void Server::finish_restore(Step& step) {
  step.log("has restored " + core::counted(archive_.plan.rows.size(), "key"));
  archive_.plan.rows.clear();
  step.persist(archive_.plan);
  step.count(kRestores);
  report_metrics(step);
}

}  // namespace backup
