// The loopback world: real time, real sockets, and real files as disks. It has the same nodes,
// commands, faults and events as the simulated one. Faults are injected in a node's own send and
// receive paths, so nothing outside this process is touched.
//
// One thread runs all nodes, as in the simulation; other threads only write files. Time advances
// only during run_until(), so a paused window causes no elections. Neither does a stall of
// the machine: see real_time_clock.h.
#pragma once
#include <functional>
#include <memory>
#include <string>

#include "labs/engine/world/loopback/os_error.h"
#include "labs/engine/world/loopback/real_time_clock.h"
#include "labs/engine/world/world.h"

namespace asio {
class io_context;
}

namespace world {

class LoopbackWorld final : public World {
 public:
  // `folder`: for the disk files; if empty, a temporary folder that is removed at the end. Throws
  // OsError.
  LoopbackWorld(const System& system, std::uint64_t seed, const std::string& folder = "",
                StallLimits limits = {});
  ~LoopbackWorld() override;

  void run_until(core::Time end) override;
  // The same, but while the clock waits for a stalled disk, it returns early once `give_up` is true.
  void run_until(core::Time end, const std::function<bool()>& give_up);
  // The wall time during which the clock stood still because the machine had stalled.
  core::Duration stalled() const;

  // External code that talks to the nodes (labs/gateways) shares this loop. Handlers run only
  // inside run_until().
  asio::io_context& event_loop();
  // World::ask at the current time, for handlers on the loop.
  std::uint64_t submit_operation(core::NodeId node, clients::KvOperation operation);

  // For tests.
  std::uint16_t port(core::NodeId node) const;
  std::uint64_t rejected_connections() const;
  const std::string& disks_folder() const;  // Empty: the disks are in memory.

 private:
  struct HostIo;

  void forward_packet(std::uint32_t packet_index) override;
  bool has_instant_sync() const override;
  void sync(core::NodeId node, core::Duration takes) override;
  void before_start(core::NodeId node) override;
  void on_disk_replaced(core::NodeId node) override;
  void on_crash(core::NodeId node, std::string_view why) override;
  void on_reset(core::NodeId a, core::NodeId b) override;
  void advance_to_wall_clock();

  std::unique_ptr<HostIo> machine_;
};

}  // namespace world
