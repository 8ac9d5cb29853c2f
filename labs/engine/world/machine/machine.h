// The machine under one node: when its cores, its disk and its network card have done what the node
// asks of them, and how busy they are. It is the only model of capacity, in both worlds.
//
// The cores serve two things. A *step* handles a message, and is short. *Work* is a mechanism's own,
// such as a handler's `work 20ms`, and ends with a timer. As under a real scheduler, steps do not
// wait for work: they interrupt it, and the work behind it begins that much later.
#pragma once
#include <array>
#include <map>
#include <optional>

#include "labs/engine/world/machine/cores.h"
#include "labs/engine/world/machine/machine_spec.h"
#include "labs/engine/world/machine/port.h"
#include "mechanisms/core/descriptor.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/timing/costs.h"

namespace world {

inline constexpr core::Metric kCpuBusy = core::utilization_of(
    core::Resource::cpu, "machine_cpu_percent", "Share of its cores' time that is in use.");
inline constexpr core::Metric kDiskBusy = core::utilization_of(
    core::Resource::disk, "machine_disk_percent", "Share of its disk's capacity that is in use.");
inline constexpr core::Metric kNetworkBusy = core::utilization_of(
    core::Resource::network, "machine_network_percent",
    "Share of the bandwidth that is in use, on its network card or on its fullest link.");
inline constexpr core::Metric kMemoryUsed{"machine_memory_percent", core::Metric::Kind::gauge,
                                          "percent",
                                          "Share of its memory that the data on its disk takes."};
inline constexpr core::Metric kSpaceUsed{"machine_disk_space_percent", core::Metric::Kind::gauge,
                                         "percent", "Share of its disk's space that is in use."};
inline constexpr std::array kMachineMetrics{&kCpuBusy, &kDiskBusy, &kNetworkBusy, &kMemoryUsed,
                                            &kSpaceUsed};

// The most steps that share one durable write.
inline constexpr std::size_t kMaxBatch = 256;

class Machine {
 public:
  // A message is dropped that has to wait longer for a core, the disk or the network card.
  static constexpr core::Duration kLongestWait = std::chrono::seconds(5);

  Machine() : Machine(ideal_machine(), {}, 0) {}
  // `initial_data`: the bytes that are on its disk before the node writes any.
  Machine(const MachineSpec& spec, const core::Descriptor& kind, std::uint64_t initial_data);

  const MachineSpec& spec() const { return spec_; }
  // A fault: something else leaves the node only one part in `times` of its CPU.
  void divide_cpu(double times, core::Time now);
  double cpu_divisor() const { return cpu_divisor_; }
  double slowdown() const { return slowdown_; }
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

  // --- Memory and disk.

  core::Duration mean_page_read() const { return mean_page_read_; }
  bool waits_for_sync() const { return waits_for_sync_; }
  bool has_room_for(std::uint64_t written) const {
    return spec_.disk == 0 || initial_data_ + written <= spec_.disk;
  }
  // The node's own writes take up this much of the disk.
  void set_written(std::uint64_t bytes);
  // How much of a store's data is not in memory. Any key is taken to be as likely as any other.
  double miss_share() const { return miss_share_; }
  // Returns how many of these requests have to read a page.
  std::uint64_t count_misses(std::uint32_t requests);
  struct DiskWork {
    std::uint64_t pages = 0, read_bytes = 0;
    std::uint64_t written_bytes = 0;                       // With one sync, unless there are none.
    std::uint64_t unheld_bytes = 0, background_bytes = 0;  // Of those.
    std::size_t steps = 0;
  };
  // A large value is written once. Log, table and snapshots then refer to it (Lu and others, WiscKey, 2016).
  std::uint64_t new_bytes(const DiskWork& work) const {
    return work.written_bytes - work.unheld_bytes + std::min(work.unheld_bytes, unwritten_);
  }
  // Returns how long the node has to wait.
  core::Duration use_disk(core::Time now, const DiskWork& work, core::Rng& rng);

  // --- Network card.

  // Returns when a message of the last step has left.
  core::Time send(core::Time now, std::size_t bytes) {
    return std::max(step_done_,
                    out_.pass_small(now, transfer_time(bytes + kHeaders, used_.sending)));
  }
  // Returns when the node can have it.
  core::Time receive(core::Time now, std::size_t bytes) {
    return std::max(
        now, in_.pass_small(now, transfer_time(bytes + kHeaders, used_.receiving)) - kBuffered);
  }
  core::Duration send_backlog(core::Time now) const { return out_.small_backlog(now); }
  core::Duration receive_backlog(core::Time now) const { return in_.small_backlog(now); }
  // What a message leaves out of its values (sized_value.h) passes both cards at once. Returns when
  // it has, or nothing if either has too much to do. `receiver` is null if the link is cut.
  std::optional<core::Time> stream(core::Time now, std::uint64_t bytes, Machine* receiver);
  struct Link {
    core::NodeId peer{};
    bool is_outgoing = false;
    friend auto operator<=>(const Link&, const Link&) = default;
  };
  // One of its links has a bandwidth of its own, and carries a message for `length`, until `end`.
  void use_link(Link link, core::Duration length, core::Time end);

  // --- How busy it is.

  static constexpr core::Duration kMeasured = std::chrono::milliseconds(100);
  core::Time next_measurement() const { return next_measurement_; }
  struct Loads {
    std::array<double, kMachineMetrics.size()> percent{};  // In the order of kMachineMetrics.
    // The other end of its fullest link, if that is fuller than its network card.
    core::NodeId link_to = core::kNobody;
  };
  // Since the last result. A machine that is nearly idle has one only every second.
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

  struct LinkUsage {
    core::Duration used{};  // As in Usage.
    core::Time end{};
    core::Duration left(core::Time now) const {
      return std::clamp<core::Duration>(end - now, {}, used);
    }
  };

  core::Duration transfer_time(std::uint64_t bytes, core::Duration& used) const {
    constexpr double kLongest = 3600e9;  // So that no sum of times overflows.
    const core::Duration time(static_cast<core::Duration::rep>(
        std::min(static_cast<double>(bytes) * ns_per_byte_, kLongest)));
    used += time;
    return time;
  }
  void arrange_cores(core::Time now);
  core::Duration write_in_background(core::Time now, std::uint64_t bytes);

  Cores steps_, work_;  // The same cores, as steps and work each find them.
  Port out_, in_;
  core::Time step_done_{}, background_done_{};
  core::Time next_measurement_{}, measured_{};
  Usage used_;
  double slowdown_ = 1;  // Of each core that is left, with the fault.
  double ns_per_byte_ = 0;
  double message_ns_ = 0, request_ns_ = 0, change_ns_ = 0;
  std::uint32_t core_count_ = 0;
  bool was_idle_ = true;
  bool waits_for_sync_, is_store_;
  core::Duration mean_page_read_;
  std::uint64_t initial_data_, stored_ = 0;
  std::uint64_t unwritten_ = 0;  // Of the unheld bytes that it has received.
  double miss_share_ = 0;
  double misses_ = 0;  // The fraction of a page that earlier requests have left over.
  double cpu_divisor_ = 1;
  MachineSpec spec_;
  std::map<Link, LinkUsage> links_;
};

}  // namespace world
