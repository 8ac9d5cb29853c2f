// What a system does to its data, without running it. Keys and values are followed as text, from the users
// and the timers through every call, message and change feed, down to the store. So it makes no
// difference which service takes a step, or whether it is written as part of a transaction.
#pragma once
#include "labs/analysis/review/runs/action_tally.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {

// Stands for a result that is new each time, such as that of a counter. `{result}` is one that was read.
inline constexpr std::string_view kNewNumber = "{number}";
// The `{id}` behind a change feed. It is not that of the request, and a change that comes again has a new one.
inline constexpr std::string_view kIdOfChange = "{number}.{number}";

// One call or message on the way from the origin of a request to a use of data.
struct Hop {
  std::size_t id = 0;  // Two uses that have the same hop share all of the way up to it.
  const world::Group *caller = nullptr, *callee = nullptr;
  std::string request{};       // That the caller is serving.
  std::size_t step = 0;        // Of its handler.
  bool is_of_handler = false;  // Otherwise the caller only passes the request on.
  bool is_awaited = true;      // The next step waits for it.
  bool is_optional = false;    // The next step may run without it.
  bool has_fallback = false;   // If it fails, its caller goes on with a value of its own.
  bool is_manifold = false;    // It is a fan-out or an undo, and so it may run any number of times.
  bool is_undo = false;
};

// One read or write of a key, one message or one call, as the result of one kind of request.
struct DataUse {
  enum class Timing : std::uint8_t { awaited, message, timer };

  const world::Group* origin = nullptr;  // The users, or the service that has the timer.
  core::NodeId first_tenant{};           // The first node of that group.
  std::size_t request = 0;               // The same for all uses that one kind of request causes.
  Timing timing{};
  core::Duration period{};  // Of that timer.
  double rate = 0;          // Per second, if no request stops earlier.
  double reach = 1;         // The share of the requests that get this far.
  // The keys that an atomic step has both checked and changed, here or earlier: a transaction, a counter
  // with a limit or a condition, or a `create`.
  std::vector<std::string> guards{};
  // Another key that its transaction creates and nothing deletes, so that it commits only once.
  std::string mark{};
  bool checks_own_key = false;     // In the same atomic step.
  bool is_conditional = false;     // This step has a condition, or a call that leads to it has.
  bool may_have_fallback = false;  // `{result}` may be the value of an `or`.
  bool is_cached = false;          // Some cache on its way may answer instead.

  const world::Group* service = nullptr;
  const world::Group* store = nullptr;  // Null for the service's memory.
  ActionId step{};  // Its position is 0 if a group without handlers passes the request on.
  handlers::Action action{};  // As it is written.
  core::Function function{};
  std::string key{}, value{};  // Their placeholders are those of the origin.
  std::string
      shard_key{};  // That has chosen the shard of the service. Empty if every shard is called.
  std::string cell_key{};               // That a router on its way has hashed to choose the cell.
  std::vector<Hop> path{};              // Its own is the last.
  std::optional<std::size_t> source{};  // The index of the read that `{result}` comes from.
  // Earlier reads that it may come from instead, the latest first. A step that is skipped leaves the
  // result as it was, and so does an empty answer of an endpoint or a transaction.
  std::vector<std::size_t> other_sources{};
  std::optional<std::size_t> counter{};  // And that of the add that kNewNumber comes from.
  // The read or the add whose result its own condition tests, or whose words `each` goes through.
  std::optional<std::size_t> tested{};
  bool tests_fallback = false;  // That result may be the value of an `or`.
  std::optional<std::size_t>
      returns{};  // For a call: the index of the read that its answer comes from.

  // The index of an append that a change feed has passed on, with the whole value of its key.
  std::optional<std::size_t> extension{};
  bool is_rewritten = false;  // Another step can give its key another value, or delete it.
  bool is_answer = false;     // The user gets what it reads.
  // Or may get that, if a later read is skipped. Or it chooses the key or the branch of such a read.
  bool shapes_answer = false;
  // For a read in a transaction, which goes on only if it finds that value, or at least that number.
  std::optional<std::string> expected{}, required{};

  bool searches() const { return core::is_search(function); }
  bool extends() const {
    return function == core::Function::append || function == core::Function::insert;
  }
  bool accumulates() const {  // Doing it twice counts twice.
    return function == core::Function::add || function == core::Function::append;
  }
  bool reads() const { return function == core::Function::get || searches(); }
  bool writes() const { return core::is_store_function(function) && !reads(); }
  // A message that goes through an outbox is part of the write before it.
  bool has_effect() const {
    return step.position > 0 &&
           (writes() || (function == core::Function::send && action.via.empty()));
  }
  bool depends_on_value() const {
    return reads() || function == core::Function::create || function == core::Function::cas ||
           action.limit;
  }
  bool is_in_transaction() const { return action.operation == name_of(core::Function::txn); }
  bool has_statement(transactions::Op statement) const {
    return is_in_transaction() &&
           std::ranges::count(action.arguments, core::name_of(statement)) > 0;
  }
  bool is_volatile() const { return store == nullptr || store->contract.offer.is_side_cache; }
  // Also if a timer has sent that message.
  bool is_sent_as_message() const { return !std::ranges::all_of(path, &Hop::is_awaited); }
  // Likewise, but not if it is the undo of a request that a user waits for.
  bool is_delivered() const { return timing != Timing::awaited && is_sent_as_message(); }
  bool is_marked() const { return !mark.empty(); }
  bool is_guarded() const { return !guards.empty(); }
  bool is_key_guarded() const { return std::ranges::count(guards, key) > 0; }
  // As if `{result}` came from that one of `other_sources`, which changes places with `source`.
  void take_other_source(std::size_t index);
  bool stores_count() const;     // It overwrites a key with what an unchecked counter has returned.
  bool has_new_keys() const;     // Time and again, without end.
  bool has_private_key() const;  // No other request has the same. All share that of a second.
  // A row of one request may change too, as the state of an order does.
  bool can_change() const { return is_rewritten || !has_private_key(); }
  // All requests of both for one key go to the same cell of its store.
  bool shares_cell_with(const DataUse& other) const;
  bool has_same_store(const DataUse& other) const {
    return store == other.store && (store != nullptr || service == other.service);
  }
  // A transaction returns all that it reads.
  bool is_returned_with(const DataUse& read) const {
    return this == &read ||
           (reads() && is_in_transaction() && request == read.request && step == read.step);
  }
  std::size_t shared_hops(
      const DataUse& other) const;  // Of their paths. 0 if their requests differ.
  bool precedes(
      const DataUse& later) const;         // `later` waits for it, in whichever service that runs.
  bool meets(const DataUse& other) const;  // Both can touch the same key.
  bool leaves_out(
      const DataUse& write) const;  // It scans a fixed range, and that can write beyond it.
  // The moment that its transaction reads at. A negative one is counted back from now.
  std::optional<core::Duration> as_of() const;
  double amount() const;          // What it adds to a counter, or else 1.
  bool always_counts_up() const;  // It adds a fixed amount above 0.
};
using DataUses = std::vector<DataUse>;

// Only a run shows how often a condition holds and how wide a fan-out is. Without one, a step with a
// condition has the rate 0.
DataUses trace_data(const world::System& system, const ActionCounts& measured = {});
// With every undo, however rare it is.
DataUses trace_possible_data(const world::System& system);
// False if there are too many paths through the system, so that some of its uses are missing.
bool can_trace_all_data(const world::System& system);

// The steps that take a lock, which the other traces leave out.
DataUses trace_locks(const world::System& system);
// A request waits for the second of these locks while it holds the first.
struct NestedLocks {
  DataUse held, awaited;
};
std::vector<NestedLocks> nested_locks(const world::System& system);

// Whether a fault is unlikely to strike while that store or broker takes a write from this service.
bool is_seldom_under_way(const DataUses& uses, const DataUse& write);

double value_count_of(const world::Group& origin);  // 0: each request has a value of its own.
bool can_be_same_key(const std::string& pattern, const std::string& other);
// Which part of that key has chosen its cell, in a form that does not depend on the names of its placeholders. Empty
// if none has.
std::string part_for_cell(const std::string& key, const std::string& cell_key);
// A key with an empty value counts as absent, so such a value is no mark.
bool may_be_empty(std::string value);
inline bool mentions(std::string_view text, std::string_view placeholder) {
  return text.find(placeholder) != text.npos;
}

}  // namespace review
