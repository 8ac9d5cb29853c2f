#include "labs/analysis/review/trials/growth.h"

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"

namespace review {
namespace {

// Without copies. For a service: in its `memory`.
double bytes_in(const world::Group& group, const Inflows& inflows, double length) {
  double bytes = 0;
  for (const Inflow& inflow : inflows)
    if (group.contract.memory_store_bytes > 0
            ? inflow.writer == &group && inflow.store == handlers::kMemory
            : inflow.store == group.name)
      bytes += inflow.bytes_after(length);
  return bytes;
}

// A log keeps what has been processed, and a queue does not.
bool is_log(const world::Group& group) { return !group.kind->descriptor.data.max_age.empty(); }

std::optional<double> age_limit(const world::Group& log) {
  core::Duration age{};
  core::parse(setting_of(log, log.kind->descriptor.data.max_age), age);
  return age > core::Duration{} ? std::optional(seconds(age)) : std::nullopt;
}

Cause outgrown(const world::Group& group, const std::string& what, double capacity,
               double bytes_per_second, double excess) {
  return {.weakness = {Weakness::Type::too_much_data, group.name,
                       what + " grows by about " + strings::format_bytes(bytes_per_second * 3600) +
                           " an hour, and reaches " + strings::format_bytes(capacity) + " after " +
                           wording::time(from_seconds(capacity / bytes_per_second)) +
                           ". That is all that fits."},
          .growth = excess / 0.8};
}

std::optional<Cause> full_node(const world::System& system, const world::Group& group,
                               const Inflows& inflows) {
  const bool is_disk = group.kind->has_local_store || is_log(group);
  const double share = (is_disk ? group.copies() : 1) / static_cast<double>(group.count);
  const double total =
      share * bytes_in(group, inflows, is_log(group) ? age_limit(group).value_or(kWeek) : kWeek);
  const double capacity = is_disk ? static_cast<double>(system.machine_of(group).disk) -
                                        static_cast<double>(group.data_per_node())
                                  : static_cast<double>(group.contract.memory_store_bytes);
  if (capacity <= 0 || total <= capacity) return std::nullopt;
  return outgrown(group,
                  (is_disk ? "The new data on each disk of " : "The `memory` of each node of ") +
                      wording::group(group.name),
                  capacity, share * bytes_in(group, inflows, 1), total / capacity);
}

// The key of an ever longer list, or the prefix of ever more keys, over which a step has `each`. May be empty.
std::string growing_fan_out(world::System system, const Inflows& inflows) {
  std::string found;
  handlers::Action source;
  const auto feeds_source = [&](const Inflow& inflow) {
    const bool grows =
        source.operation == name_of(core::Function::scan) ? inflow.keys >= kWeek : inflow.extends;
    return grows && inflow.store == source.group &&
           inflow.stem.starts_with(world::key_stem(source));
  };
  for (world::Group& group : system.groups)
    change_actions(group, [&](const handlers::Action& action) {
      if (action.each && std::ranges::any_of(inflows, feeds_source)) found = world::key_of(source);
      if (!action.is_work()) source = action;
    });
  return found;
}

}  // namespace

Causes diagnose_growth(const Design& design, const LoadResult& usual) {
  const world::System system = system_under_load(design, design.requirements.load);
  const Inflows inflows = inflows_of(system, usual.actions);
  Causes causes;
  for (const Inflow& inflow : inflows) {
    const std::string writer = wording::group(inflow.writer->name);
    if (inflow.bytes_after(kWeek) / inflow.keys > inflow.max_value)
      causes.push_back(outgrown(*inflow.writer, "A value that " + writer + " extends",
                                inflow.max_value, inflow.bytes_after(1) / inflow.keys, 1));
    if (inflow.rate * kWeek / inflow.keys > inflow.quota)
      causes.push_back(
          {.weakness = {Weakness::Type::too_much_data, "",
                        "A `limit` of " + writer + " is used up after " +
                            wording::time(from_seconds(inflow.quota * inflow.keys / inflow.rate)) +
                            ", and nothing resets its counter."}});
  }
  for (const world::Group& group : system.groups)
    if (const auto full = full_node(system, group, inflows);
        full && (!is_log(group) || age_limit(group)))
      causes.push_back(*full);
  return causes;
}

std::string gap_in_growth(const Design& design, const LoadResult& usual) {
  if (!diagnose_growth(design, usual).empty())
    return "But that is before the data has outgrown the system. Make it hold the load first.";
  const world::System system = system_under_load(design, design.requirements.load);
  const Inflows inflows = inflows_of(system, usual.actions);
  for (const world::Group& group : system.groups)
    if (is_log(group) && full_node(system, group, inflows))
      return "But a week of messages would not fit on the disks of " + wording::group(group.name) +
             ". Limit the age of its messages.";
  for (const Inflow& inflow : inflows) {
    constexpr double kNoticeable = 20e6;  // Bytes that are read in a second.
    const double bytes = inflow.bytes_after(kWeek) / inflow.keys;
    if (inflow.extends && inflow.read_rate > 0 &&
        bytes * std::max(10.0, inflow.read_rate) > kNoticeable)
      return "But a value that is read from " + wording::group(inflow.store) + " grows to " +
             strings::format_bytes(bytes) +
             " in a week, and was still small. Add a step that resets it, or give each entry its "
             "own key.";
  }
  if (const std::string keys = growing_fan_out(system, inflows); !keys.empty())
    return "But a step fans out over " + wording::group(keys) +
           ", which grows without end and was still short. Bound it, or give it initial data "
           "instead.";
  return "";
}

double bytes_added(const Design& design, const LoadResult& usual, double length) {
  const world::System system = system_under_load(design, design.requirements.load);
  const Inflows inflows = inflows_of(system, usual.actions);
  double bytes = 0;
  for (const world::Group& group : system.groups)
    if (group.kind->has_local_store || is_log(group))
      bytes +=
          group.copies() *
          bytes_in(group, inflows,
                   is_log(group) ? std::min(length, age_limit(group).value_or(length)) : length);
  return bytes;
}

}  // namespace review
