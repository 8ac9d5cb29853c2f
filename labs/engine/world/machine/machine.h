// The machine under one node: when its cores, its disk and its network card have done what the node
// asks of them, and how busy they are. It is the only model of capacity, in both worlds.
//
// The cores serve two things. A *step* handles a message, and is short. *Work* is a mechanism's own,
// such as a handler's `work 20ms`, and ends with a timer. As under a real scheduler, steps do not
// wait for work: they interrupt it, and the work behind it begins that much later.
#pragma once
#include <array>
#include <optional>

#include "labs/engine/world/machine/cores.h"
#include "labs/engine/world/machine/machine_spec.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/timing/costs.h"

namespace world {

inline constexpr core::Metric kCpuBusy = core::utilization_of(
    core::Resource::cpu, "machine_cpu_percent", "Share of its cores' time that is in use.");
inline constexpr core::Metric kDiskBusy = core::utilization_of(
    core::Resource::disk, "machine_disk_percent", "Share of its disk's capacity that is in use.");
inline constexpr core::Metric kNetworkBusy =
    core::utilization_of(core::Resource::network, "machine_network_percent",
                         "Share of its network card's bandwidth that is in use.");
inline constexpr std::array kMachineMetrics{&kCpuBusy, &kDiskBusy, &kNetworkBusy};

// The most steps that share one durable write.
inline constexpr std::size_t kMaxBatch = 256;

class Machine {
 public:
  // Messages are dropped while those before them wait longer for a core or for the network card.
  static constexpr core::Duration kLongestWait = std::chrono::seconds(5);

  Machine() : Machine(ideal_machine(), {}) {}
  Machine(const MachineSpec& spec, const core::Costs& costs);

  const MachineSpec& spec() const { return spec_; }
  // A fault: something else leaves the node only one part in `times` of its CPU.
  void divide_cpu(double times, core::Time now);
  double cpu_divisor() const { return cpu_divisor_; }
  // Whatever was under way is gone.
  void restart(core::Time now);

  // --- Cores.

  core::Time core_free_at() const { return steps_.next_free(); }  // For a step.
  // Charges for a step whose input has been there since `ready`. That may be in the past, because a
  // core need not have waited for the disk as the node has. Returns when its messages can leave.
  core::Time run_step(core::Time ready, core::Time now, std::size_t messages,
                      const core::Effort& effort);
  struct Work {
    core::Time end;
    core::Duration cpu;  // Just before the end. Until then it waits for a core.
  };
  Work begin_work(core::Time now, core::Duration cpu);

  // --- Disk.

  // How long these take, if they come from `steps` steps and share a sync. No bytes: no sync.
  core::Duration use_disk(std::uint64_t pages, std::size_t bytes, std::size_t steps);

  // --- Network card.

  // Returns when a message of the last step has left.
  core::Time send(core::Time now, std::size_t bytes) {
    return std::max(step_done_, transfer(now, bytes, sent_until_, used_.sending));
  }
  // Returns when the node can have it.
  core::Time receive(core::Time now, std::size_t bytes) {
    return std::max(now, transfer(now, bytes, received_until_, used_.receiving) - kBuffered);
  }
  core::Duration send_backlog(core::Time now) const { return sent_until_ - now; }
  core::Duration receive_backlog(core::Time now) const { return received_until_ - now; }

  // --- How busy it is.

  static constexpr core::Duration kMeasured = std::chrono::milliseconds(100);
  core::Time next_measurement() const { return next_measurement_; }
  // In percent, in the order of kMachineMetrics, since the last result. A machine that is nearly
  // idle has one only every second.
  using Loads = std::array<double, kMachineMetrics.size()>;
  std::optional<Loads> measure(core::Time now);
  bool was_idle() const { return was_idle_; }  // At the last result.

 private:
  // What the card takes in within this time is there at once, which spares the world an event.
  static constexpr core::Duration kBuffered = std::chrono::microseconds(100);
  static constexpr std::size_t kHeaders = 52;  // Of IP and TCP.

  // Totals since the last result of measure(), which include what is still to be done.
  struct Usage {
    core::Duration cpu{}, disk{}, sending{}, receiving{};
  };

  core::Time transfer(core::Time now, std::size_t bytes, core::Time& until, core::Duration& used) {
    const core::Duration time(
        static_cast<core::Duration::rep>(static_cast<double>(bytes + kHeaders) * ns_per_byte_));
    used += time;
    return until = std::max(until, now) + time;
  }
  void arrange_cores(core::Time now);

  Cores steps_, work_;  // The same cores, as steps and work each find them.
  core::Time step_done_{}, sent_until_{}, received_until_{};
  core::Time next_measurement_{}, measured_{};
  Usage used_;
  double slowdown_ = 1;  // Of each core that is left, with the fault.
  double ns_per_byte_ = 0;
  double message_ns_ = 0, request_ns_ = 0, change_ns_ = 0;
  std::uint32_t core_count_ = 0;
  bool was_idle_ = true;
  double cpu_divisor_ = 1;
  MachineSpec spec_;
};

}  // namespace world
