#include "labs/engine/world/machine/machine.h"

#include <cmath>
#include <utility>

namespace world {
namespace {

double ns_of(core::Duration time) { return static_cast<double>(time.count()); }

// Nothing takes longer than an hour, so that no sum of times overflows.
core::Duration from_ns(double ns) {
  return core::Duration(static_cast<core::Duration::rep>(std::min(ns, 3600e9)));
}

// A load that hardly changes is not recorded again. A small one keeps one digit, down to `least`.
double rounded_percent(double share, double least) {
  const double percent = 100 * std::clamp(share, 0.0, 1.0);
  if (percent < least) return 0;
  double steps = 10;
  while (percent * steps < 1) steps *= 10;
  return std::round(percent * steps) / steps;
}

}  // namespace

Machine::Machine(const MachineSpec& spec, const core::Costs& costs)
    : ns_per_byte_(spec.network_bandwidth == 0 ? 0
                                               : 1e9 / static_cast<double>(spec.network_bandwidth)),
      message_ns_(spec.overhead * ns_of(costs.message)),
      request_ns_(spec.overhead * ns_of(costs.request)),
      change_ns_(spec.overhead * ns_of(costs.change)),
      spec_(spec) {
  restart(core::kStart);
}

void Machine::restart(core::Time now) {
  step_done_ = sent_until_ = received_until_ = now;
  was_idle_ = true;
  arrange_cores(now);
}

void Machine::divide_cpu(double times, core::Time now) {
  if (std::exchange(cpu_divisor_, times) != times) arrange_cores(now);
}

// It loses cores first. When one is left, that gets slower.
void Machine::arrange_cores(core::Time now) {
  const double left = spec_.cores / cpu_divisor_;
  core_count_ = static_cast<std::uint32_t>(std::ceil(left));
  slowdown_ = spec_.slowdown * (core_count_ == 0 ? cpu_divisor_ : core_count_ / left);
  steps_ = work_ = Cores(core_count_);
  used_ = {};
  measured_ = now;
  const bool has_limit = core_count_ > 0 || spec_.disk_bandwidth > 0 || ns_per_byte_ > 0;
  next_measurement_ = has_limit ? now + kMeasured : core::Time::max();
}

core::Time Machine::run_step(core::Time ready, core::Time now, std::size_t messages,
                             const core::Effort& effort) {
  // A store applies a long batch behind its answers, so only one change holds them up.
  const std::uint32_t first_change = std::min(effort.changes, 1u);
  const double awaited = message_ns_ * static_cast<double>(messages) +
                         request_ns_ * effort.requests + change_ns_ * first_change +
                         ns_of(effort.cpu);
  if (awaited == 0) return step_done_ = now;
  const core::Duration length =
      from_ns(slowdown_ * (awaited + change_ns_ * (effort.changes - first_change)));
  const core::Time begin = steps_.occupy(ready, length) - length;
  if (work_.next_free() >= begin) work_.occupy(begin, length);  // No core is idle.
  used_.cpu += length;
  return step_done_ = std::max(now, begin + from_ns(slowdown_ * awaited));
}

Machine::Work Machine::begin_work(core::Time now, core::Duration cpu) {
  const core::Duration length = from_ns(slowdown_ * ns_of(cpu));
  used_.cpu += length;
  return {.end = work_.occupy(now, length), .cpu = length};
}

core::Duration Machine::use_disk(std::uint64_t pages, std::size_t bytes, std::size_t steps) {
  double moving = ns_of(spec_.page_read) * static_cast<double>(pages);
  const double syncing = bytes > 0 ? ns_of(spec_.sync) : 0;
  if (syncing > 0 && spec_.disk_bandwidth > 0)
    moving += 1e9 * static_cast<double>(bytes) / static_cast<double>(spec_.disk_bandwidth);
  // A disk that syncs all the time is not full yet, as long as more steps can share each sync.
  used_.disk += from_ns(moving + syncing * static_cast<double>(steps) / kMaxBatch);
  return from_ns(moving + syncing);
}

std::optional<Machine::Loads> Machine::measure(core::Time now) {
  constexpr core::Duration kLongest = std::chrono::seconds(1);
  constexpr double kIdle = 1;  // Percent.
  next_measurement_ = now + kMeasured;
  const Usage left{.cpu = std::min(used_.cpu, steps_.time_left(now) + work_.time_left(now)),
                   .disk = std::max(used_.disk - (now - measured_), core::Duration{}),
                   .sending = std::max(sent_until_, now) - now,
                   .receiving = std::max(received_until_, now) - now};
  const double period = ns_of(now - measured_);
  const double cpu = core_count_ == 0 ? 0 : ns_of(used_.cpu - left.cpu) / core_count_;
  const core::Duration network =
      std::max(used_.sending - left.sending, used_.receiving - left.receiving);
  const Loads loads{rounded_percent(cpu / period, 1e-5),
                    rounded_percent(ns_of(used_.disk) / period, 0.1),
                    rounded_percent(ns_of(network) / period, 0.1)};
  const bool is_idle = std::ranges::max(loads) < kIdle;
  if (is_idle && was_idle_ && now - measured_ < kLongest) return std::nullopt;
  was_idle_ = is_idle;
  used_ = left;
  measured_ = now;
  return loads;
}

}  // namespace world
