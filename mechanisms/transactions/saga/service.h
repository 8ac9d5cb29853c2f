// Services that change several accounts without a shared transaction. A saga is a sequence of local
// transactions, one per service. If one fails, the earlier ones are undone by compensations, in
// reverse order (Garcia-Molina and Salem, Sagas, 1987).
//
// Guarantees, once a saga has ended:
//   1. All of its steps were done, or each that was done was undone, exactly once.
//   2. With semantic locks, no other saga has used what was undone, so no account is below zero.
// Until then, others can see its partial effects: a saga is not isolated.
//
// service.cc leads sagas; steps.cc applies steps to a service's own accounts.
#pragma once
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/packed.h"
#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
#include "mechanisms/transactions/saga/durable.h"
#include "mechanisms/transactions/saga/metrics.h"
#include "mechanisms/transactions/saga/settings.h"

namespace saga {

class ServiceInvariants;  // invariants.h

enum class TimerKind : std::uint8_t {
  go_on,     // Per saga that it leads: take the next step, or resend the last message.
  patience,  // Per step: it has timed out.
};
constexpr auto names(TimerKind) { return std::array<std::string_view, 2>{"go_on", "patience"}; }

struct AccountInsides {
  std::string key;
  std::int64_t balance{};
  std::string locked_by;  // `C1's saga 3`
  FIELDS(AccountInsides, key, balance, locked_by)
};
struct SagaInsides {
  std::string name;
  std::uint64_t done{}, of{};
  std::string turned_back;  // The reason.
  FIELDS(SagaInsides, name, done, of, turned_back)
};
struct Insides {
  core::WorkerStats work;  // Sagas that it leads.
  std::int64_t accounts_sum{};
  std::vector<SagaInsides> leads;
  std::vector<AccountInsides> accounts;
  FIELDS(Insides, work, accounts_sum, leads, accounts)
};
// Each saga that it leads is a bar that fills step by step, and empties as steps are undone.
// Semantic locks are a lock table.
core::Picture picture(const Insides& shown);

class Service {
 public:
  using Messages = core::Types<transactions::TransactionRequest, DoStep, StepReply, Compensate,
                               Compensated, Close, Closed, HandOver, TakenOver>;
  using Timers = core::Types<TimerKind>;
  using Durable = saga::Durable;
  using Settings = saga::Settings;
  using Insides = saga::Insides;
  using Invariants = ServiceInvariants;
  using Step = core::Step;
  static constexpr std::array kMetrics{&metrics::kCompleted, &metrics::kCompensated,
                                       &metrics::kOpen, &metrics::kAccounts};

  Service(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  void on_message(Step& step, core::NodeId from, const transactions::TransactionRequest& m);
  // --- Handlers of a saga's leader.
  void on_message(Step& step, core::NodeId from, const StepReply& m);
  void on_message(Step& step, core::NodeId from, const Compensated& m);
  void on_message(Step& step, core::NodeId from, const Closed& m);
  void on_message(Step& step, core::NodeId from, const HandOver& m);
  void on_message(Step& step, core::NodeId from, const TakenOver& m);
  // --- Handlers of an account's owner.
  void on_message(Step& step, core::NodeId from, const DoStep& m);
  void on_message(Step& step, core::NodeId from, const Compensate& m);
  void on_message(Step& step, core::NodeId from, const Close& m);

  Insides insides() const;
  core::RoleInfo role_info() const { return {"service", 0}; }

  // For invariants: what it has done, numbered across restarts.
  struct SagaEvent {
    enum class EventType : std::uint8_t { done, undone, completed, compensated } what{};
    std::uint64_t number = 0;
    SagaId id = 0;
    std::uint32_t place = 0;
    std::int64_t change = 0;
    friend bool operator==(const SagaEvent&, const SagaEvent&) = default;
  };
  const std::deque<SagaEvent>& events() const { return notifications_; }
  const auto& steps() const { return state_.steps; }
  std::uint64_t start_count() const { return state_.life; }
  const core::Roster& roster() const { return roster_; }
  bool always_used_locks() const { return always_locked_; }
  std::int64_t accounts_sum() const;
  std::int64_t initial_sum() const { return first_sum_; }
  std::string overdrawn_account() const;  // An overdrawn account; empty if there is none.

 private:
  template <class M>
  void send_to(Step& step, core::NodeId to, const M& message) {
    if (to == roster_.self) local_messages_.push_back(message);
    else step.send(to, message);
  }
  template <class M>
  void handle_message(Step& step, core::NodeId from, const M& message);
  void drain_local_messages(Step& step);
  // Applies the change and persists it.
  template <class W>
  void save(Step& step, const W& write) {
    step.persist(write);
    state_.apply(write);
  }
  void record_event(SagaEvent::EventType type, SagaId id, std::uint32_t place = 0,
                    std::int64_t change = 0);

  // service.cc
  void handle(Step& step, core::NodeId from, const transactions::TransactionRequest& m);
  void handle(Step& step, core::NodeId from, const StepReply& m);
  void handle(Step& step, core::NodeId from, const Compensated& m);
  void handle(Step& step, core::NodeId from, const Closed& m);
  void handle(Step& step, core::NodeId from, const HandOver& m);
  void handle(Step& step, core::NodeId from, const TakenOver& m);
  void advance_saga(Step& step, SagaId id);
  void run_next_step(Step& step, CoordinatedSaga& saga);
  void compensate_next_step(Step& step, CoordinatedSaga& saga);
  bool try_hand_over(Step& step, CoordinatedSaga& saga, core::NodeId to);
  void begin_compensation(Step& step, CoordinatedSaga& saga, const std::string& why);
  void end(Step& step, CoordinatedSaga& saga);
  void reply_to_client(Step& step, core::NodeId client, std::uint64_t session) const;
  core::NodeId service_for_step(const SagaProgress& progress, std::size_t step) const;
  std::uint32_t next_step_to_undo(const SagaProgress& progress) const;
  std::set<core::NodeId> other_participants(const SagaProgress& progress) const;
  bool meets_requirement(const SagaProgress& progress, const Access& requirement) const;
  CoordinatedSaga* find_coordinated_saga(SagaId id);
  std::string name_of(SagaId id) const;

  // steps.cc
  void handle(Step& step, core::NodeId from, const DoStep& m);
  void handle(Step& step, core::NodeId from, const Compensate& m);
  void handle(Step& step, core::NodeId from, const Close& m);
  StepReply do_step(Step& step, const DoStep& m);
  std::int64_t balance(const std::string& key) const;
  bool is_account(const std::string& key) const;
  SagaId locked_by(const std::string& key, SagaId but) const;
  LaneTicket new_ticket(core::Time now) const;
  bool has_ended(SagaId id) const;
  bool is_late_message(SagaId id, const LaneTicket& ticket) const;

  core::Roster roster_;
  Settings settings_;
  Durable state_;
  std::int64_t first_sum_ = 0;
  bool always_locked_ = false;  // Semantic locks were on for all changes that are still visible.
  // Ended sagas, and the services that do not know yet.
  std::map<SagaId, std::set<core::NodeId>> closing_;
  std::deque<SagaEvent> notifications_;
  std::uint64_t last_news_ = 0;
  std::vector<core::Packed> local_messages_;  // Messages to itself in this step.
};

}  // namespace saga
