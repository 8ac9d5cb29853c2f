#include "labs/engine/world/machine/machine.h"

#include <cmath>
#include <tuple>
#include <utility>

namespace world {
namespace {

double ns_of(core::Duration time) { return static_cast<double>(time.count()); }

// Nothing takes longer than an hour, so that no sum of times overflows.
core::Duration from_ns(double ns) {
  return core::Duration(static_cast<core::Duration::rep>(std::min(ns, 3600e9)));
}

// 0 if the whole has no limit.
double share_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

// Each page has a time of its own. Of very many, a few draws stand for all.
double ns_of_pages(const core::Distribution& time, std::uint64_t pages, core::Rng& rng) {
  const std::uint64_t draws = std::min<std::uint64_t>(pages, 64);
  double ns = 0;
  for (std::uint64_t i = 0; i < draws; ++i) ns += ns_of(time.draw(rng));
  return ns * share_of(pages, draws);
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

Machine::Machine(const MachineSpec& spec, const core::Descriptor& kind, std::uint64_t initial_data)
    : ns_per_byte_(spec.network_bandwidth == 0 ? 0
                                               : 1e9 / static_cast<double>(spec.network_bandwidth)),
      message_ns_(spec.overhead * ns_of(kind.costs.message)),
      request_ns_(spec.overhead * ns_of(kind.costs.request)),
      change_ns_(spec.overhead * ns_of(kind.costs.change)),
      waits_for_sync_(spec.sync != core::Distribution()),
      is_store_(kind.provides.contains(core::Interface::store)),
      mean_page_read_(spec.page_read.mean()),
      initial_data_(initial_data),
      spec_(spec) {
  set_written(0);
  restart(core::kStart);
}

void Machine::restart(core::Time now) {
  step_done_ = background_done_ = now;
  out_ = in_ = {};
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
  links_.clear();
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

void Machine::set_written(std::uint64_t bytes) {
  stored_ = initial_data_ + bytes;
  const bool misses = is_store_ && spec_.memory > 0 && stored_ > spec_.memory;
  miss_share_ = misses ? 1 - share_of(spec_.memory, stored_) : 0;
}

std::uint64_t Machine::count_misses(std::uint32_t requests) {
  double pages = 0;
  misses_ = std::modf(misses_ + miss_share_ * requests, &pages);
  return static_cast<std::uint64_t>(pages);
}

// Returns how long the node waits for the previous write of this sort. So a disk that cannot keep up
// with them still slows its node down.
core::Duration Machine::write_in_background(core::Time now, std::uint64_t bytes) {
  if (bytes == 0) return {};
  const core::Time begins = std::max(now, background_done_);
  const core::Duration length = from_ns(1e9 * share_of(bytes, spec_.disk_bandwidth));
  background_done_ = begins + length;
  used_.disk += length;
  return begins - now;
}

core::Duration Machine::use_disk(core::Time now, const DiskWork& work, core::Rng& rng) {
  const bool syncs = work.written_bytes > 0 && waits_for_sync_;
  const double syncing = syncs ? ns_of(spec_.sync.draw(rng)) : 0;
  const std::uint64_t written = syncs ? new_bytes(work) : 0;
  unwritten_ -= std::min(work.unheld_bytes, unwritten_);
  const std::uint64_t background = std::min(written, work.background_bytes);
  double moving = 1e9 * share_of(work.read_bytes + written - background, spec_.disk_bandwidth);
  moving += ns_of_pages(spec_.page_read, work.pages, rng);
  // A disk that syncs all the time is not full yet, as long as more steps can share each sync.
  used_.disk += from_ns(moving + syncing * static_cast<double>(work.steps) / kMaxBatch);
  return from_ns(moving + syncing) + write_in_background(now, background);
}

std::optional<core::Time> Machine::stream(core::Time now, std::uint64_t bytes, Machine* receiver) {
  if (out_.backlog(now) > kLongestWait ||
      (receiver != nullptr && receiver->in_.backlog(now) > kLongestWait))
    return std::nullopt;
  const core::Time sent = out_.pass_large(now, transfer_time(bytes, used_.sending));
  if (receiver == nullptr) return sent;
  receiver->unwritten_ += bytes;
  const core::Duration length = receiver->transfer_time(bytes, receiver->used_.receiving);
  return std::max(sent, receiver->in_.pass_large(now, length));
}

void Machine::use_link(Link link, core::Duration length, core::Time end) {
  LinkUsage& usage = links_[link];
  usage = {.used = usage.used + length, .end = end};
}

std::optional<Machine::Loads> Machine::measure(core::Time now) {
  constexpr core::Duration kLongest = std::chrono::seconds(1);
  constexpr double kIdle = 1;  // Percent.
  next_measurement_ = now + kMeasured;
  // While no core is idle, the steps are part of the work: see run_step().
  const core::Duration steps = steps_.time_left(now), work = work_.time_left(now);
  const core::Duration cpu_left = work_.next_free() > now ? std::max(steps, work) : steps + work;
  const Usage left{.cpu = std::min(used_.cpu, cpu_left),
                   .disk = std::max(used_.disk - (now - measured_), core::Duration{}),
                   .sending = out_.backlog(now),
                   .receiving = in_.backlog(now)};
  const double period = ns_of(now - measured_);
  const double cpu = core_count_ == 0 ? 0 : ns_of(used_.cpu - left.cpu) / core_count_;
  core::Duration network = std::max(used_.sending - left.sending, used_.receiving - left.receiving);
  core::NodeId link_to = core::kNobody;
  for (const auto& [link, usage] : links_)
    if (const core::Duration used = usage.used - usage.left(now); used > network)
      std::tie(network, link_to) = std::pair(used, link.peer);
  const std::array loads{rounded_percent(cpu / period, 1e-5),
                         rounded_percent(ns_of(used_.disk) / period, 0.1),
                         rounded_percent(ns_of(network) / period, 0.1),
                         rounded_percent(share_of(stored_, spec_.memory), 0.1),
                         rounded_percent(share_of(stored_, spec_.disk), 0.1)};
  const bool is_idle = std::max({loads[0], loads[1], loads[2]}) < kIdle;
  if (is_idle && was_idle_ && now - measured_ < kLongest) return std::nullopt;
  was_idle_ = is_idle;
  used_ = left;
  for (auto& [link, usage] : links_) usage.used = usage.left(now);
  measured_ = now;
  return Loads{.percent = loads, .link_to = loads[2] > 0 ? link_to : core::kNobody};
}

}  // namespace world
