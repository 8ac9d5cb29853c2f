// What a node can see and do during one step. Inputs are values and outputs are data: the host
// (simulated or loopback) applies the outputs only after the handler returns, durable writes first.
// A step is therefore atomic, a crash happens before or after it, and tests inspect vectors instead
// of using mocks.
//
// A node kind is a copyable class that has:
//
//   using Messages = core::Types<..>;   FIELDS structs, with one on_message for each
//   using Timers = core::Types<..>;     enums with names(), with one on_timer for each; an enum's
//                                       retry_timer() and hedge_timer() name the timers that
//                                       wait before a retry and before a hedged attempt
//   struct Durable                      what survives a restart, or core::NoDurableState:
//     using Writes = core::Types<..>;     FIELDS structs, one for each durable change
//     void apply(const W&);               one overload for each
//     void write_snapshot(Step&) const;   the fewest writes that recreate it, to compact the disk
//   struct Settings                     see settings.h
//   struct Insides                      FIELDS; a small summary of its state for the inspector
//
//   Node(const core::Roster&, const Settings&, Durable);   also on restart after a crash
//   void start(Step&);
//   void on_message(Step&, core::NodeId from, const M&);
//   void on_timer(Step&, core::Timer<TimerKind>);
//   void on_settings(Step&, const Settings&);
//   Insides insides() const;   after every step; a reference is faster if they seldom change
//   core::RoleInfo role_info() const;
//
// It may also have:
//
//   static constexpr std::array kAdminCommands{core::AdminCommand{..}};
//   std::string on_admin_command(Step&, std::string_view words);
//       The text commands that it accepts. Returns an error, if any.
//   std::uint64_t on_operation(Step&, clients::KvOperation);
//       For clients: an external request. Returns the operation's ID, or 0 if it is not supported.
//   std::uint64_t insides_version() const;
//       For large insides: they are only looked at when this number or the role has changed.
//   void list_rows(storage::Listing&) const;
//       It is a store, and gets a local store: local_store/orders.h.
//   using Requests = core::Types<..>;
//       What it sends upstream. Only kinds that handle all of these can be its upstreams.
//   using OtherRequests = core::Types<..>;
//       What it sends to upstreams of a second sort, which handle these instead.
//   using ConnectionSettings = ..;
//   void on_connection_setting(Step&, std::size_t connection, name, value);
//       It calls through interfaces, so each connection has settings of its own, and any kind with
//       a client library (interfaces/call.h) can be its upstream. See also contract.h.
//   static constexpr bool kUpstreamIsOptional = true;
//       It also works when it is connected to nothing.
//   using StartupMessages = core::Types<..>;
//       What it must receive before it can do anything.
//   using Commands = core::Types<..>;
//       Its consensus commands (mechanisms/consensus/agreement.h).
//   static constexpr bool kAuxiliary = true;
//       As a part, it holds none of its node's data and has no leader.
//   static constexpr std::array kMetrics{&kElections, ..};
//       The metrics that it samples. Plots and labs can use only these.
//   static constexpr std::string_view kLeadingRole = "leader", kEpochWord = "term";
//       The role that the others follow, and what its epoch is called.
//   class Invariants { std::string after(std::span<const Node* const> all, std::size_t stepped); };
//       Watches a group. Called after each step of all[stepped], with null for the nodes that are
//       down. Returns the violated invariant, if any.
//
// A node can be made of other nodes: see parts.h. labs/engine/world/kind_of.h makes any such class
// hostable; labs/families/ lists the kinds, each with its descriptor (descriptor.h).
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/effects.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/operation.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/roster.h"
#include "mechanisms/core/time.h"
#include "mechanisms/core/types.h"

namespace storage {
struct Orders;  // local_store/orders.h
}

namespace core {

// A timer is data. Setting one that is already set replaces it; `key` distinguishes timers of the
// same kind.
template <class TimerKind>
struct Timer {
  TimerKind kind{};
  std::uint64_t key = 0;
  friend bool operator==(const Timer&, const Timer&) = default;
};

// A node's role at a glance. Selectors such as `leader` and `followers` use it.
struct RoleInfo {
  std::string_view role;    // The paper's term, such as "leader". Must point to a constant.
  std::uint64_t epoch = 0;  // Orders nodes that claim the same role, such as the term; otherwise 0.
};

// A text command that a node accepts, such as `transfer NODE`.
struct AdminCommand {
  std::string_view form;
  std::string_view help;
};

// Numbers that a node never gets twice, even if it loses its disk: the host keeps the count. They
// serve where a real program would draw a UUID, and are short enough to read. They start at 1.
class UniqueNumbers {
 public:
  std::uint64_t take() { return next_++; }
  std::uint64_t next() const { return next_; }  // Greater after every restart.

 private:
  std::uint64_t next_ = 1;
};

class Crypto;  // crypto.h

struct Step : Effects {
  Time now;  // By this node's own clock, which may be skewed, drift, and jump.
  Rng* rng = nullptr;
  UniqueNumbers* numbers = nullptr;
  const Crypto* crypto = nullptr;
  Location here{};           // Where this node is now,
  Locations locations{};     // and all others.
  Duration page_read{};      // How long its machine takes to read a page from the disk.
  std::uint64_t memory = 0;  // That of its machine, in bytes. 0: no limit.
  storage::Orders* local_store = nullptr;  // Null unless it has one that is in use.

  template <Described M>
  void send(NodeId to, const M& message) {
    sends.push_back({to, encode_message(message)});
    if constexpr (requires { message.traffic(); }) sends.back().traffic = message.traffic();
  }
  // A message that was taken out of an earlier step, with its bytes.
  void send_encoded(Send earlier, BytesView message);
  template <NamedEnum TimerKind>
  void set_timer(TimerKind timer_kind, std::uint64_t key, Duration after) {
    timers.push_back({part_, timer_id(timer_kind), name_of(timer_kind), key, true, after});
  }
  template <NamedEnum TimerKind>
  void set_timer(TimerKind timer_kind, Duration after) {
    set_timer(timer_kind, 0, after);
  }
  // A timer that fires when a core of the node's machine has spent this time on it. Work that has
  // begun keeps its core, even if the timer is cancelled. To wait without a core, use set_timer().
  template <NamedEnum TimerKind>
  void work(TimerKind timer_kind, std::uint64_t key, Duration cpu) {
    timers.push_back(
        {part_, timer_id(timer_kind), name_of(timer_kind), key, true, cpu, cpu > Duration{}});
  }
  // CPU time within this step, as for a signature. Its messages leave that much later.
  void compute(Duration cpu) { effort.cpu += cpu; }
  // The node does nothing else meanwhile. Returns how long it takes.
  Duration read_pages(std::uint64_t count) {
    effort.pages += count;
    return page_read * static_cast<Duration::rep>(count);
  }
  template <NamedEnum TimerKind>
  void cancel_timer(TimerKind timer_kind, std::uint64_t key = 0) {
    timers.push_back({part_, timer_id(timer_kind), name_of(timer_kind), key, false, {}});
  }
  // Durable before any send of this step leaves the node.
  template <Described W>
  void persist(const W& write) {
    writes.push_back(encode_message(write));
  }
  // For a write that only repeats what is durable already, such as a snapshot of the node's own log.
  // It keeps the disk busy, but the node goes on meanwhile (Ongaro, Consensus: Bridging Theory and
  // Practice, 2014, section 5.1.1).
  template <Described W>
  void persist_in_background(const W& write) {
    persist(write);
    effort.background_bytes += writes.back().end - writes.back().begin;
  }
  void log(std::string text);
  void refuse(std::string why);
  void alert(std::string text);
  // For what runs inside other nodes, and so has no `Invariants` of its own.
  void report_violation(std::string invariant);
  void count(const Metric& metric, double more = 1) { samples.push_back({part_, &metric, more}); }
  void gauge(const Metric& metric, double value) { samples.push_back({part_, &metric, value}); }
  void timing(const Metric& metric, double value) { samples.push_back({part_, &metric, value}); }
  // Any of the three, about the connection that leads to `peer`.
  void sample_connection(const Metric& metric, NodeId peer, double value) {
    samples.push_back({part_, &metric, value, peer});
  }
  // This node's copy of the key now has this value; empty: it has none. With an index: its log is
  // committed up to that entry.
  void report_stored(std::string_view key, std::string_view value, std::uint64_t index = 0) {
    ++effort.changes;
    record_key_fact(false, key, value, index);
  }
  // The key will have this value if this log entry is committed. It replaces any earlier entry at
  // its index.
  void report_proposed(std::string_view key, std::string_view value, std::uint64_t index) {
    record_key_fact(true, key, value, index);
  }
  // The messages of the operation `child` belong to the trace of `parent`.
  void report_child_operation(std::uint64_t parent, std::uint64_t child) {
    children.push_back({.parent = parent, .child = child});
  }
  void report_action(ActionFact fact) { actions.push_back(std::move(fact)); }
  // An attacker must not find these bytes, eight or more, on a link or a disk. `what`: `access token`.
  void report_secret(std::string_view what, std::string_view value) {
    secrets.push_back({.what = std::string(what), .value = std::string(value)});
  }
  // The attacker has taken it from this node.
  void report_stolen(std::string_view what, std::string_view value) {
    secrets.push_back(
        {.what = std::string(what), .value = std::string(value), .fate = Secret::Fate::stolen});
  }
  // The attacker has made a request with `what`, and got this answer.
  void report_attack(std::string_view what, std::string_view answer, bool is_served) {
    secrets.push_back({.what = std::string(what),
                       .value = std::string(answer),
                       .fate = is_served ? Secret::Fate::served : Secret::Fate::rejected});
  }
  void invoke(const Invocation& operation) {
    record_operation(false, operation.id, name_of(operation.function), operation);
  }
  void complete(const Completion& result) {
    record_operation(true, result.id, name_of(result.outcome), result);
  }

  void clear() {
    Effects::clear();
    part_ = 0;
    local_store = nullptr;
  }

  // Attributes the effects of `act` to that part of the node.
  template <class Act>
  void as(std::string_view part, const Act& act) {
    const std::uint32_t before = enter_part(part);
    act();
    part_ = before;
  }

 private:
  template <Described T>
  EncodedMessage encode_message(const T& value) {
    const auto begin = static_cast<std::uint32_t>(bytes.size());
    encode(value, bytes);
    return {part_, type_id<T>, T::kTypeName, begin, static_cast<std::uint32_t>(bytes.size())};
  }
  template <class T>
  void record_operation(bool completed, std::uint64_t id, std::string_view word, const T& value) {
    const auto begin = static_cast<std::uint32_t>(bytes.size());
    encode(value, bytes);
    operations.push_back(
        {completed, id, std::string(word), begin, static_cast<std::uint32_t>(bytes.size())});
  }
  void record_key_fact(bool proposed, std::string_view key, std::string_view value,
                       std::uint64_t index);
  std::uint32_t enter_part(std::string_view part);

  std::uint32_t part_ = 0;  // Who speaks.
};

// The write that records a part's removal (parts.h).
struct DeletePart {
  FIELDS(DeletePart)
};
inline constexpr TypeId kRemoved = type_id<DeletePart>;

// The Durable of a node without durable state.
struct NoDurableState {
  using Writes = Types<>;
  void write_snapshot(Step&) const {}
  friend bool operator==(const NoDurableState&, const NoDurableState&) = default;
};

}  // namespace core
