// The reads and writes of a run, as the users come to see them. Where users call a store, these are their
// own requests. A named endpoint does not show what it reads and writes, so there they are the services'
// audited calls (interfaces/audit.h), each in the name of the user whose request has caused it.
#pragma once
#include <deque>

#include "labs/analysis/check/history.h"
#include "labs/analysis/review/runs/experiment.h"

namespace review {

// Whether the key then has the operation's value, and nothing of what it had before.
constexpr bool sets_value(core::Function function) {
  return function == core::Function::put || function == core::Function::create ||
         function == core::Function::cas;
}

struct Access {
  core::Invocation call;
  core::Completion result{.outcome = core::Outcome::unknown};
  core::NodeId node{};  // That made the call.
  core::Time began{}, ended = core::Time::max();
  std::uint64_t first_event = 0, last_event = ~std::uint64_t{0};
  std::string store{}, key{};  // Two accesses with the same of both are about the same thing.
  std::size_t cell = 0;        // Unless they are in different cells of that store.
  std::string cache{};         // That served it, if known.
  std::uint64_t trace = 0;     // The request that has caused an audited call.

  std::string place() const {
    return store + (cell > 0 ? "." + std::to_string(cell + 1) : "") + "/" + key;
  }
  bool is_ok() const { return result.outcome == core::Outcome::ok; }
  bool is_read() const { return core::is_read(call.function); }
  bool has_returned(const std::string& value) const {
    return result.value == value || std::ranges::count(result.siblings, value) > 0;
  }
};
using Accesses = std::vector<Access>;

bool has_named_endpoints(const world::System& system);
// With audits where they are needed, and with no initial keys but those of the design.
world::System with_visible_accesses(const Design& design, double rate);

class Ledger final : public record::Listener {
 public:
  explicit Ledger(Experiment& experiment);  // Which must not run on without it.
  Ledger(const Ledger&) = delete;
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override;

  // In the order in which they began. A transaction is one access for each of its steps.
  Accesses accesses() const;
  Accesses endpoint_requests() const;  // Of the users.
  // With transactions as they were made.
  Accesses whole_calls(bool (*is_wanted)(core::Function) = core::is_store_function) const;
  // A user who has an answer takes the write as done, even if a subscriber makes it later. If users read
  // that key, such a write counts from the request's beginning to its answer.
  Accesses accesses_as_promised() const;
  const Access* request_of(const Access& access) const;  // Null if no user has caused it.

  // So that read_again() gets what the stores have.
  void empty_caches();
  // Asks for its key, from the same node or else from another of that group.
  void read_again(const Access& access);

 private:
  void continue_session(Access& access);
  void attribute_to_user(Access& access) const;

  Experiment& experiment_;
  bool is_audited_;
  Accesses calls_;
  std::unordered_map<std::uint64_t, std::size_t> indexes_;    // By operation.
  std::unordered_map<std::uint64_t, std::uint64_t> parents_;  // Likewise.
  std::map<std::uint64_t, std::uint64_t>
      sessions_;  // The first process of the same user, by process.
  std::map<core::NodeId, std::deque<std::uint64_t>> interrupted_;  // Such sessions.
};

// Its operations have the indexes of the accesses. `quiet`: the last event before writes had settled.
check::History history_of(const Accesses& accesses, std::optional<std::uint64_t> quiet);

}  // namespace review
