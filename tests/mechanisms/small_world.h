// A small world for mechanism tests: nodes of one kind, each with its own clock that may be skewed or drift, over links whose
// delay can differ by direction. The test sees the true time. Messages and writes are serialized, and a crash keeps only what was
// written.
#pragma once
#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "mechanisms/core/check.h"
#include "tests/mechanisms/said.h"

namespace small_world {

using namespace std::chrono_literals;

template <class Node>
class World {
 public:
  using Key = std::tuple<std::string, core::TypeId, std::uint64_t>;  // Identifies a timer and the part that set it.

  struct Clock {
    core::Time world{}, local{};
    std::int64_t ppm = 0;
    core::Time read(core::Time now) const {
      const core::Duration passed = now - world;
      return local + passed + passed * ppm / 1'000'000;
    }
    // Never rounds down, like world::NodeClock.
    core::Duration wait(core::Duration after) const {
      if (ppm == 0 || after.count() == 0) return after;
      return (after + core::Duration(1)) * 1'000'000 / (1'000'000 + ppm) + core::Duration(1);
    }
  };
  struct Member {
    std::optional<Node> node;
    typename Node::Durable disk;
    std::function<Node(typename Node::Durable)> make;
    core::Rng rng;
    core::UniqueNumbers numbers{};
    Clock clock;
    std::map<Key, core::Time> timers;  // When they are due, in true time.
    std::map<std::string_view, double> samples;
    std::vector<std::string> notes;
    std::size_t begun = 0, ended = 0;  // Operations.
  };
  struct Packet {
    core::NodeId from{}, to{};
    std::string part;
    core::TypeId type{};
    core::Bytes bytes;

    template <class M>
    bool is() const {
      return type == core::type_id<M>;
    }
  };
  template <class M>
  static Packet packet(core::NodeId from, core::NodeId to, const M& message) {
    return {from, to, "", core::type_id<M>, core::encode(message)};
  }

  // The delay of a message between two nodes, and whether it is lost.
  std::function<core::Duration(core::NodeId, core::NodeId)> delay = [](core::NodeId, core::NodeId) { return 1ms; };
  std::set<std::pair<core::NodeId, core::NodeId>> cut;
  // Called after each step; returns any invariant violation.
  std::function<std::string(core::NodeId)> judge;
  std::function<void(core::NodeId)> on_step;
  std::string broken;
  // Receives messages to nodes that this world does not host.
  std::function<void(const Packet&)> outside;

  void add(core::NodeId id, std::function<Node(typename Node::Durable)> make, std::uint64_t seed = 1,
           const Clock& clock_then = {}) {
    Member& m = members_[id];
    m.clock = clock_then;
    m.make = std::move(make);
    m.rng = core::Rng(core::derive_seed(seed, "node", id));
    restart(id);
  }
  Member& operator[](core::NodeId id) { return members_.at(id); }
  Node& node(core::NodeId id) { return members_.at(id).node.value(); }
  bool up(core::NodeId id) const { return members_.at(id).node.has_value(); }
  bool exists(core::NodeId id) const { return members_.count(id) != 0; }
  core::Time now() const { return now_; }
  core::Time clock(core::NodeId id) const { return members_.at(id).clock.read(now_); }
  double sampled(core::NodeId id, const core::Metric& metric) { return members_.at(id).samples[metric.name]; }
  bool noted(core::NodeId id, std::string_view part) {
    const auto& notes = members_.at(id).notes;
    return std::any_of(notes.begin(), notes.end(), [&](const auto& note) { return note.find(part) != note.npos; });
  }

  // Sets the clock's offset from the true time, and its drift from now on.
  void set_clock(core::NodeId id, core::Duration skew, std::int64_t ppm = 0) { members_.at(id).clock = {now_, now_ + skew, ppm}; }
  void crash(core::NodeId id) {
    members_.at(id).node.reset();
    members_.at(id).timers.clear();
    look(id);
  }
  void restart(core::NodeId id) {
    Member& m = members_.at(id);
    using said::reread;
    m.node.emplace(m.make(reread(m.disk)));
    step(id, [](auto& node, auto& s) { node.start(s); });
  }
  template <class Handler>
  void step(core::NodeId id, const Handler& handler) {
    Member& m = members_.at(id);
    core::Step s;
    s.now = clock(id);
    s.rng = &m.rng;
    s.numbers = &m.numbers;
    handler(*m.node, s);
    using said::write_down;
    write_down(s, m.disk);
    for (const auto& change : s.timers) {
      const Key key{std::string(s.part_name(change.part)), change.alarm, change.key};
      m.timers.erase(key);
      if (change.set) m.timers[key] = now_ + m.clock.wait(change.after);
    }
    for (const auto& operation : s.operations) ++(operation.completed ? m.ended : m.begun);
    for (const auto& note : s.notes) m.notes.push_back(note.text);
    for (const auto& sample : s.samples) {
      double& total = m.samples[sample.metric->name];
      total = sample.metric->kind == core::Metric::Kind::counter ? total + sample.value : sample.value;
    }
    for (const auto& send : s.sends)
      if (cut.count({id, send.to}) == 0)
        post({id,
              send.to,
              std::string(s.part_name(send.message.part)),
              send.message.type,
              {s.view(send.message).begin(), s.view(send.message).end()}},
             delay(id, send.to));
    look(id);
    if (on_step) on_step(id);
  }
  std::string tell(core::NodeId id, std::string_view words) {
    std::string refused;
    step(id, [&](auto& node, auto& s) { refused = node.on_admin_command(s, words); });
    return refused;
  }
  void post(const Packet& packet, core::Duration after) { net_[{now_ + after, ++posted_}] = packet; }

  // Runs everything that is due until `end`.
  void run_for(core::Duration duration) {
    const core::Time end = now_ + duration;
    for (;;) {
      Member* next = nullptr;
      core::NodeId who = 0;
      Key key{};
      core::Time when = end;
      for (auto& [id, m] : members_)
        for (const auto& [timer, due] : m.timers)
          if (due < when) when = due, next = &m, who = id, key = timer;
      if (!net_.empty() && net_.begin()->first.first <= when) {
        now_ = std::max(now_, net_.begin()->first.first);
        const Packet packet = std::move(net_.begin()->second);
        net_.erase(net_.begin());
        arrive(packet);
      } else if (next != nullptr) {
        now_ = std::max(now_, when);
        next->timers.erase(key);
        step(who, [&](auto& node, auto& s) {
          using core::ring;
          ring(node, s, std::get<0>(key), std::get<1>(key), std::get<2>(key));
        });
      } else {
        break;
      }
    }
    now_ = std::max(now_, end);
  }

 private:
  void arrive(const Packet& packet) {
    if (members_.count(packet.to) == 0) return outside ? outside(packet) : void();
    if (!up(packet.to)) return;
    step(packet.to, [&](auto& node, auto& s) {
      using core::deliver;
      deliver(node, s, packet.part, packet.from, packet.type, packet.bytes);
    });
  }
  void look(core::NodeId id) {
    if (judge && broken.empty()) broken = judge(id);
  }

  std::map<core::NodeId, Member> members_;
  std::map<std::pair<core::Time, std::uint64_t>, Packet> net_;
  std::uint64_t posted_ = 0;
  core::Time now_{};
};

}  // namespace small_world
