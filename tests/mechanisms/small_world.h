// The simulator of the mechanism tests. It hosts nodes, each with its own clock that may be skewed
// or drift, over links whose delay can differ by direction. The test sees the true time. Messages
// and writes are serialized, and a crash keeps only what was written. Time advances with run_for(),
// or the test delivers messages and fires timers by hand. Copying a world forks it.
#pragma once
#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/check.h"
#include "mechanisms/core/ground_truth.h"
#include "tests/mechanisms/said.h"

namespace small_world {

using namespace std::chrono_literals;

struct Options {
  std::string_view name_prefix{};        // Of a group's nodes: with "B" they are B1, B2, ...
  std::string_view rng_stream = "node";  // Changing it gives every seed another run.
  // A link drops a message if it is cut when the message arrives, not when it is sent.
  bool cut_on_arrival = false;
  bool stop_at_violation = false;  // No event runs by the clock once an invariant is broken.
};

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

struct Packet {
  core::NodeId from{}, to{};
  std::string part;
  core::TypeId type{};
  core::Bytes bytes;

  template <class M>
  bool is() const {
    return type == core::type_id<M>;
  }
  template <class Variant>
  Variant decode() const {
    return said::any<Variant>(type, bytes);
  }
  friend bool operator==(const Packet&, const Packet&) = default;
};

template <class Node>
class World : public core::GroundTruth {
 public:
  using Packet = small_world::Packet;
  using Durable = typename Node::Durable;
  // The part that set it, its kind and its key.
  using TimerKey = std::tuple<std::string, core::TypeId, std::uint64_t>;
  static constexpr std::size_t kAll = std::numeric_limits<std::size_t>::max();

  struct Member {
    std::optional<Node> node;
    Durable disk;
    std::function<Node(Durable)> make;
    core::Rng rng;
    core::UniqueNumbers numbers{};
    Clock clock;
    std::map<TimerKey, core::Time> timers;       // When they are due, in true time.
    std::map<std::string_view, double> samples;  // Counters are added up.
    std::vector<std::string> notes;
    std::size_t begun = 0, ended = 0;  // Operations.
    core::Effects last_step;
  };

  explicit World(const Options& options) : options_(options) {}
  World() = default;
  World(const World&) = default;
  World& operator=(const World&) = default;
  virtual ~World() = default;

  std::function<core::Duration(core::NodeId, core::NodeId)> delay = [](core::NodeId, core::NodeId) {
    return 1ms;
  };
  // Called after each step; returns any invariant violation.
  std::function<std::string(core::NodeId)> judge;
  std::function<void(core::NodeId)> on_step;
  // Sees each message that arrives, unless its link is cut or its receiver is down.
  std::function<void(const Packet&)> on_packet;
  // Receives messages to nodes that this world does not host.
  std::function<void(const Packet&)> outside;

  // --- Inspection.

  Member& member(core::NodeId id) { return members_.at(id); }
  const Member& member(core::NodeId id) const { return members_.at(id); }
  Node& node(core::NodeId id) { return member(id).node.value(); }
  const Node& node(core::NodeId id) const { return member(id).node.value(); }
  bool exists(core::NodeId id) const { return members_.contains(id); }
  bool up(core::NodeId id) const { return member(id).node.has_value(); }
  const std::string& broken() const { return broken_; }  // The first violation, or empty.
  core::Time now() const override { return now_; }
  core::Time clock(core::NodeId id) const override { return member(id).clock.read(now_); }
  std::int64_t drift_ppm(core::NodeId id) const override { return member(id).clock.ppm; }
  // Invariants make no allowance for a clock that was set.
  std::uint64_t clock_change_count(core::NodeId) const override { return 0; }
  double sampled(core::NodeId id, const core::Metric& metric) const {
    const auto it = member(id).samples.find(metric.name);
    return it == member(id).samples.end() ? 0 : it->second;
  }
  double total(const core::Metric& metric) const {
    double sum = 0;
    for (const auto& [id, m] : members_) sum += sampled(id, metric);
    return sum;
  }
  bool noted(core::NodeId id, std::string_view part) const {
    return std::ranges::any_of(member(id).notes,
                               [&](const auto& note) { return note.find(part) != note.npos; });
  }
  // How many messages of this type have arrived.
  template <class M>
  std::uint64_t delivered() const {
    const auto it = delivered_.find(core::type_id<M>);
    return it == delivered_.end() ? 0 : it->second;
  }
  // In order of arrival.
  std::vector<Packet> in_flight() const {
    std::vector<Packet> all;
    for (const auto& [when, packet] : net_) all.push_back(packet);
    return all;
  }
  bool same_as(const World& other) const {
    for (const auto& [id, m] : members_)
      if (m.node != other.member(id).node || m.timers != other.member(id).timers) return false;
    return net_ == other.net_ && now_ == other.now_;
  }

  // --- Nodes.

  void add(core::NodeId id, std::function<Node(Durable)> factory, std::uint64_t seed = 1,
           const Clock& first_clock = {}) {
    Member& m = members_[id];
    m.clock = first_clock;
    m.make = std::move(factory);
    m.rng = core::Rng(core::derive_seed(seed, options_.rng_stream, id));
    restart(id);
  }
  void crash(core::NodeId id) {
    member(id).node.reset();
    member(id).timers.clear();
    record_violation(id);
  }
  // Restarts from the minimal set of writes, as on a compacted disk.
  void restart(core::NodeId id) {
    Member& m = member(id);
    using said::reread;
    m.node.emplace(make(id, reread(m.disk)));
    m.timers.clear();
    step(id, [](auto& node, auto& s) { node.start(s); });
  }
  // Sets the clock's offset from the true time, and its drift from now on.
  void set_clock(core::NodeId id, core::Duration skew, std::int64_t ppm = 0) {
    member(id).clock = {now_, now_ + skew, ppm};
  }
  // As if the clock had always run at this rate.
  void set_clock_rate(core::NodeId id, double rate) {
    member(id).clock = {.ppm = std::llround((rate - 1) * 1e6)};
  }
  // Returns the reason for a refusal, or nothing.
  std::string tell(core::NodeId id, std::string_view words) {
    std::string refused;
    step(id, [&](auto& node, auto& s) { refused = node.on_admin_command(s, words); });
    return refused;
  }
  template <class Handler>
  void step(core::NodeId id, const Handler& handler) {
    Member& m = member(id);
    core::Step s;
    s.now = clock(id);
    s.rng = &m.rng;
    s.numbers = &m.numbers;
    handler(m.node.value(), s);
    apply(id, std::move(s));
  }

  // --- The network.

  template <class M>
  static Packet packet(core::NodeId from, core::NodeId to, const M& message) {
    return {from, to, "", core::type_id<M>, core::encode(message)};
  }
  // Sends as a node would: the message can be delayed or lost.
  template <class M>
  void send(core::NodeId from, core::NodeId to, const M& message) {
    transmit(packet(from, to, message));
  }
  void post(const Packet& packet, core::Duration after) {
    net_[{now_ + after, ++posted_}] = packet;
  }
  void set_delay(core::Duration all_links) {
    delay = [all_links](core::NodeId, core::NodeId) { return all_links; };
  }
  void cut_one_way(core::NodeId from, core::NodeId to) { cut_.insert({from, to}); }
  void cut(core::NodeId a, core::NodeId b) {
    cut_one_way(a, b);
    cut_one_way(b, a);
  }
  // From the other nodes; clients outside still reach it.
  void isolate(core::NodeId id) {
    for (const auto& [other, m] : members_)
      if (other != id) cut(id, other);
  }
  void heal() { cut_.clear(); }

  // --- By the clock: messages arrive and timers fire when they are due.

  void run_for(core::Duration duration) {
    const core::Time end = now_ + duration;
    while (!(options_.stop_at_violation && !broken_.empty()) && run_next(end)) {}
    now_ = std::max(now_, end);
  }

  // --- By hand.

  // Advances time without running anything.
  void pass(core::Duration duration) { now_ += duration; }
  void fire(core::NodeId id, const TimerKey& timer) {
    const bool was_set = member(id).timers.erase(timer) == 1;
    CHECK(was_set);
    step(id, [&](auto& node, auto& s) {
      using core::fire_timer;
      fire_timer(node, s, std::get<0>(timer), std::get<1>(timer), std::get<2>(timer));
    });
  }
  // Removes messages from the network, oldest first.
  std::vector<Packet> drop(core::NodeId from, core::NodeId to, std::size_t at_most = kAll) {
    std::vector<Packet> dropped;
    for (auto it = net_.begin(); it != net_.end() && dropped.size() < at_most;) {
      const bool wanted = it->second.from == from && it->second.to == to;
      if (wanted) dropped.push_back(it->second);
      it = wanted ? net_.erase(it) : std::next(it);
    }
    return dropped;
  }
  void drop_all() { net_.clear(); }
  // Delivers the oldest message.
  bool deliver_one() {
    if (net_.empty()) return false;
    arrive(net_.extract(net_.begin()).mapped());
    return true;
  }
  // Delivers all messages, including those that they cause.
  void deliver() {
    for (int budget = 1'000'000; deliver_one(); --budget) CHECK(budget > 0);
  }
  // Delivers the messages now in flight between two nodes.
  void deliver(core::NodeId from, core::NodeId to, std::size_t at_most = kAll) {
    for (const Packet& packet : drop(from, to, at_most)) arrive(packet);
  }

 protected:
  // A fixture that can be copied overrides these: a callback that captures `this` would refer to
  // the original.
  virtual Node make(core::NodeId id, Durable disk) { return member(id).make(std::move(disk)); }
  virtual std::string check(core::NodeId stepped) { return judge ? judge(stepped) : ""; }
  virtual void transmit(const Packet& packet) { post(packet, delay(packet.from, packet.to)); }
  virtual void receive_outside(const Packet& packet) {
    if (outside) outside(packet);
  }

 private:
  void apply(core::NodeId id, core::Effects s) {
    Member& m = member(id);
    using said::write_down;
    write_down(s, m.disk);
    for (const auto& change : s.timers) {
      const TimerKey key{std::string(s.part_name(change.part)), change.timer_kind, change.key};
      m.timers.erase(key);
      if (change.set) m.timers[key] = now_ + m.clock.wait(change.after);
    }
    for (const auto& operation : s.operations) ++(operation.completed ? m.ended : m.begun);
    for (const auto& note : s.notes) m.notes.push_back(note.text);
    for (const auto& sample : s.samples) {
      double& value = m.samples[sample.metric->name];
      value =
          sample.metric->kind == core::Metric::Kind::counter ? value + sample.value : sample.value;
    }
    for (const auto& sent : s.sends) {
      if (!options_.cut_on_arrival && cut_.contains({id, sent.to})) continue;
      const core::BytesView bytes = s.view(sent.message);
      transmit({id,
                sent.to,
                std::string(s.part_name(sent.message.part)),
                sent.message.type,
                {bytes.begin(), bytes.end()}});
    }
    m.last_step = std::move(s);
    record_violation(id);
    if (on_step) on_step(id);
  }
  // At the same time, messages come before timers. A timer that is due exactly at `end` waits for
  // the next run.
  bool run_next(core::Time end) {
    const TimerKey* timer = nullptr;
    core::NodeId owner = core::kNobody;
    core::Time when = end;
    for (const auto& [id, m] : members_)
      for (const auto& [key, due] : m.timers) {
        if (due >= when) continue;
        timer = &key;
        owner = id;
        when = due;
      }
    if (!net_.empty() && net_.begin()->first.first <= when) {
      now_ = std::max(now_, net_.begin()->first.first);
      return deliver_one();
    }
    if (timer == nullptr) return false;
    now_ = std::max(now_, when);
    fire(owner, TimerKey(*timer));
    return true;
  }
  void arrive(const Packet& packet) {
    if (options_.cut_on_arrival && cut_.contains({packet.from, packet.to})) return;
    if (exists(packet.to) && !up(packet.to)) return;
    if (on_packet) on_packet(packet);
    ++delivered_[packet.type];
    if (!exists(packet.to)) return receive_outside(packet);
    step(packet.to, [&](auto& node, auto& s) {
      using core::deliver;
      deliver(node, s, packet.part, packet.from, packet.type, packet.bytes);
    });
  }
  void record_violation(core::NodeId stepped) {
    if (broken_.empty()) broken_ = check(stepped);
  }

  Options options_;
  std::map<core::NodeId, Member> members_;
  std::map<std::pair<core::Time, std::uint64_t>, Packet> net_;  // By arrival time.
  std::set<std::pair<core::NodeId, core::NodeId>> cut_;
  std::map<core::TypeId, std::uint64_t> delivered_;
  std::uint64_t posted_ = 0;
  core::Time now_{};
  std::string broken_;
};

// Peers of one kind, numbered from 1, whose invariants are checked after every step.
template <class Node, class Invariants = typename Node::Invariants>
class Group : public World<Node> {
 public:
  using Settings = typename Node::Settings;

  Group(std::size_t count, const Settings& initial, std::uint64_t seed = 1,
        const Options& options = {})
      : World<Node>(options), node_settings(initial) {
    std::vector<std::string> names;
    for (core::NodeId id = 1; id <= count; ++id) {
      ids.push_back(id);
      names.push_back(std::string(options.name_prefix) + std::to_string(id));
    }
    if (!options.name_prefix.empty()) names_ = core::NodeNames(names);
    for (const core::NodeId id : ids) this->add(id, nullptr, seed);
  }

  Node& operator[](core::NodeId id) { return this->node(id); }
  const Node& operator[](core::NodeId id) const { return this->node(id); }
  void set(const Settings& changed) {
    node_settings = changed;
    for (const core::NodeId id : ids)
      if (this->up(id))
        this->step(id, [&](Node& node, core::Step& s) { node.on_settings(s, changed); });
  }

  std::vector<core::NodeId> ids;
  Settings node_settings;            // What a node starts with.
  std::set<core::NodeId> unchecked;  // The invariants treat these nodes as down.

 protected:
  Invariants invariants_;

 private:
  Node make(core::NodeId id, typename Node::Durable disk) override {
    return Node({id, ids, {}, names_}, node_settings, std::move(disk));
  }
  std::string check(core::NodeId stepped) override {
    std::vector<const Node*> all;
    for (const core::NodeId id : ids)
      all.push_back(this->exists(id) && this->up(id) && !unchecked.contains(id) ? &this->node(id)
                                                                                : nullptr);
    if constexpr (requires { invariants_.after(all, stepped - 1); })
      return invariants_.after(all, stepped - 1);
    else return invariants_.after(all, stepped - 1, *this);
  }

  core::NodeNames names_;
};

}  // namespace small_world
