#include "labs/engine/world/loopback/loopback.h"

#include <asio/steady_timer.hpp>
#include <chrono>
#include <deque>

#include "labs/engine/world/loopback/disk_files.h"
#include "labs/engine/world/loopback/sockets.h"

namespace world {

using WallClock = std::chrono::steady_clock;

// Gateways keep far less than this under way, so a link fills only if its receiver is paused or
// slow, or the link is clogged.
constexpr std::size_t kMaxQueued = 8u << 20;

struct LoopbackWorld::HostIo : Sockets::Receiver {
  struct PendingSync {
    core::Time began;
    std::future<void> finished;
  };

  HostIo(LoopbackWorld& world, std::size_t nodes, StallLimits limits)
      : owner(world), clock(limits.work), longest_sync(limits.sync), sockets(io, *this, nodes) {}

  void on_frame(core::NodeId from, core::NodeId to, const Sockets::Frame& frame) override {
    owner.advance_to_wall_clock();
    const std::uint32_t index = owner.new_packet();
    Packet& packet = owner.packet_at(index);
    packet.from = from;
    packet.to = to;
    packet.type = frame.type;
    packet.send = frame.send;
    packet.stamp = frame.stamp;
    packet.corrupt = !frame.intact;
    packet.reset = false;
    packet.bytes.assign(frame.message.begin(), frame.message.end());
    owner.on_packet_arrival(index);
  }
  void on_lost(core::NodeId from, core::NodeId to, std::uint64_t send, std::size_t bytes,
               Sockets::LossReason why) override {
    owner.advance_to_wall_clock();
    owner.links().queues().dequeue(from, to, bytes);
    // Later than everything its sender has done so far.
    owner.emit_drop(to, from,
                    owner.intern_name(why == Sockets::LossReason::down ? "down" : "reset"), send,
                    owner.lamport_time(from));
  }

  // Handles ready I/O for a limited time, so that clients flooding a gateway cannot starve the
  // nodes' timers.
  std::size_t poll() {
    constexpr auto kTurn = std::chrono::milliseconds(1);
    const auto over = WallClock::now() + kTurn;
    std::size_t done = 0;
    while (io.poll_one() > 0) {
      ++done;
      if (advance_clock() >= over) break;
    }
    return done;
  }

  // Sleeps until the world's time is `wake`, or until one handler has run.
  void sleep_until(core::Time wake) {
    constexpr auto kNapWhileStalled = std::chrono::microseconds(500);
    const core::Time latest = sync_deadline();
    if (clock.now() >= latest) alarm.expires_after(kNapWhileStalled);
    else alarm.expires_at(clock.plan_sleep(std::min(wake, latest)));
    alarm.async_wait([](const asio::error_code&) {});
    io.run_one();
    alarm.cancel();
  }

  // Returns the wall time that it read.
  WallClock::time_point advance_clock() {
    const auto wall = WallClock::now();
    clock.advance(wall, sync_deadline());
    return wall;
  }

  // The time at which the clock has to wait for the oldest sync that the disk has not finished.
  core::Time sync_deadline() {
    for (; !syncs.empty(); syncs.pop_front())
      if (syncs.front().finished.wait_for(core::Duration{}) != std::future_status::ready)
        return syncs.front().began + longest_sync;
    return core::Time::max();
  }

  LoopbackWorld& owner;
  bool running = false;  // In run_until().
  RealTimeClock clock;
  core::Duration longest_sync;
  std::deque<PendingSync> syncs;  // The oldest first.
  asio::io_context io{1};
  // For the next due event. More precise than the loop's own waiting.
  asio::steady_timer alarm{io};
  Sockets sockets;
  std::unique_ptr<DiskFiles> disks;  // Null: the disks are in memory.
};

LoopbackWorld::LoopbackWorld(const System& system, std::uint64_t seed, const std::string& folder,
                             StallLimits limits)
    : World(system, seed), machine_(std::make_unique<HostIo>(*this, nodes().size(), limits)) {
  links().queues() = LinkQueues(nodes().size(), kMaxQueued);
  if (system.disk.files) machine_->disks = std::make_unique<DiskFiles>(machine_->io, folder);
}

LoopbackWorld::~LoopbackWorld() {
  // The file threads report to the loop, so stop them first.
  machine_->disks.reset();
}

void LoopbackWorld::advance_to_wall_clock() {
  if (!machine_->running) return;
  machine_->advance_clock();
  now_ = std::max(now_, machine_->clock.now());
}

core::Duration LoopbackWorld::stalled() const { return machine_->clock.stalled(); }

void LoopbackWorld::run_until(core::Time end) {
  run_until(end, [] { return false; });
}

void LoopbackWorld::run_until(core::Time end, const std::function<bool()>& give_up) {
  HostIo& m = *machine_;
  m.clock.resume(now_, WallClock::now());
  // Also resets on an exception, so that later file completions are ignored.
  struct Running {
    bool& is;
    ~Running() { is = false; }
  } running{m.running = true};
  ensure_started();
  // Only what is due at one instant. Anything it triggers later waits, so that the sockets get their turn.
  const auto dispatch_due = [&] {
    advance_to_wall_clock();
    const core::Time due = std::min(now_, end);
    while (!queue().empty() && queue().top().at <= due) {
      dispatch_next();
      m.advance_clock();
    }
  };
  for (;;) {
    dispatch_due();
    const bool waits_for_disk = now_ >= m.sync_deadline();
    if (now_ >= end || (waits_for_disk && give_up())) return m.sockets.flush();
    bool has_delivered = false;
    for (; m.sockets.deliver_to_next_node(); has_delivered = true) dispatch_due();
    m.io.restart();
    if (m.poll() > 0 || has_delivered) continue;
    core::Time wake = end;
    if (!queue().empty()) wake = std::min(wake, queue().top().at);
    m.sleep_until(wake);
  }
}

void LoopbackWorld::forward_packet(std::uint32_t packet_index) {
  const Packet& packet = packet_at(packet_index);
  if (packet.reset) return on_packet_arrival(packet_index);
  // It counts until the packet at the other end is handled.
  links().queues().enqueue(packet.from, packet.to, packet.bytes.size());
  machine_->sockets.send(packet.from, packet.to,
                         {packet.send, packet.stamp, packet.type, packet.bytes, true},
                         packet.corrupt);
  free_packet(packet_index);
}

bool LoopbackWorld::has_instant_sync() const { return machine_->disks == nullptr; }

void LoopbackWorld::sync(core::NodeId node, core::Duration takes) {
  if (!machine_->disks) return World::sync(node, takes);
  std::vector<core::Bytes> writes;
  for_each_syncing_write(
      node, [&](core::BytesView write) { writes.emplace_back(write.begin(), write.end()); });
  std::future<void> finished = machine_->disks->append(
      node, writes, !slot(node).disk.faults.lossy,
      [this, node, takes, life = slot(node).life, m = machine_.get()](const std::string& failed) {
        // The node has crashed (a restart will find whatever is in the file),
        // or the world is ending.
        if (!m->running || slot(node).life != life) return;
        advance_to_wall_clock();
        if (!failed.empty() || takes == core::Duration{}) return finish_batch(node, failed);
        World::sync(node, takes);
      });
  machine_->syncs.push_back({.began = machine_->clock.now(), .finished = std::move(finished)});
}

void LoopbackWorld::before_start(core::NodeId node) {
  if (machine_->disks) {
    auto found = machine_->disks->read(node);
    if (found != slot(node).disk.writes()) slot(node).disk.replace(std::move(found));
  }
  machine_->sockets.open(node);
}

void LoopbackWorld::on_disk_replaced(core::NodeId node) {
  if (machine_->disks) machine_->disks->replace(node, slot(node).disk.writes());
}

void LoopbackWorld::on_crash(core::NodeId node, std::string_view why) {
  machine_->sockets.close(node);
  if (!machine_->disks) return;
  const NodeSlot& s = slot(node);
  // Unsynced writes were dropped from the in-memory disk, so they must be dropped from the file
  // too.
  if (s.disk.faults.lossy) machine_->disks->replace(node, s.disk.writes());
  if (why != kTornWrite) return;
  std::vector<core::Bytes> writes;
  for (const PendingEffects& effects : s.pending)
    for (const auto& write : effects.effects.writes)
      writes.push_back(encode_disk_write(effects.effects, write));
  machine_->disks->write_torn(node, writes);
}

void LoopbackWorld::on_reset(core::NodeId a, core::NodeId b) { machine_->sockets.reset(a, b); }

asio::io_context& LoopbackWorld::event_loop() { return machine_->io; }
std::uint64_t LoopbackWorld::submit_operation(core::NodeId node, clients::KvOperation operation) {
  advance_to_wall_clock();
  return World::submit_operation(node, std::move(operation));
}

std::uint16_t LoopbackWorld::port(core::NodeId node) const { return machine_->sockets.port(node); }
std::uint64_t LoopbackWorld::rejected_connections() const {
  return machine_->sockets.rejected_connections();
}
const std::string& LoopbackWorld::disks_folder() const {
  static const std::string none;
  return machine_->disks ? machine_->disks->folder() : none;
}

}  // namespace world
