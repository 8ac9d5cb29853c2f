// Services that change several accounts without a shared transaction. A saga is a sequence of local transactions, one per
// service. If one fails, the earlier ones are undone by compensations, in reverse order (Garcia-Molina and Salem, Sagas, 1987).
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

enum class Alarm : std::uint8_t {
  go_on,     // Per saga that it leads: take the next step, or resend the last message.
  patience,  // Per step: it has timed out.
};
constexpr auto names(Alarm) { return std::array<std::string_view, 2>{"go_on", "patience"}; }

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
  core::Workers work;  // Sagas that it leads.
  std::int64_t accounts_sum{};
  std::vector<SagaInsides> leads;
  std::vector<AccountInsides> accounts;
  FIELDS(Insides, work, accounts_sum, leads, accounts)
};
// Each saga that it leads is a bar that fills step by step, and empties as steps are undone. Semantic locks are a lock table.
core::Picture picture(const Insides& shown);

class Service {
 public:
  using Messages = core::Types<transactions::TransactionRequest, DoStep, StepReply, Compensate, Compensated, Close, Closed,
                               HandOver, TakenOver>;
  using Alarms = core::Types<Alarm>;
  using Durable = saga::Durable;
  using Settings = saga::Settings;
  using Insides = saga::Insides;
  using Invariants = ServiceInvariants;
  using Step = core::Step;
  static constexpr std::array kMetrics{&metrics::kCompleted, &metrics::kCompensated, &metrics::kOpen, &metrics::kAccounts};

  Service(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_timer(Step& step, core::Timer<Alarm> timer);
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
  struct News {
    enum class What : std::uint8_t { done, undone, completed, compensated } what{};
    std::uint64_t number = 0;
    Id id = 0;
    std::uint32_t place = 0;
    std::int64_t change = 0;
    friend bool operator==(const News&, const News&) = default;
  };
  const std::deque<News>& news() const { return news_; }
  const auto& steps() const { return state_.steps; }
  std::uint64_t life() const { return state_.life; }
  const core::Roster& roster() const { return roster_; }
  bool always_locked() const { return always_locked_; }
  std::int64_t accounts_sum() const;
  std::int64_t first_sum() const { return first_sum_; }
  std::string below_zero() const;  // An overdrawn account; empty if there is none.

 private:
  template <class M>
  void tell(Step& step, core::NodeId to, const M& message) {
    if (to == roster_.self) own_.push_back(message);
    else step.send(to, message);
  }
  template <class M>
  void hear(Step& step, core::NodeId from, const M& message);
  void settle(Step& step);
  // Applies the change and persists it.
  template <class W>
  void save(Step& step, const W& write) {
    step.persist(write);
    state_.apply(write);
  }
  void publish_news(News::What what, Id id, std::uint32_t place = 0, std::int64_t change = 0);

  // service.cc
  void take(Step& step, core::NodeId from, const transactions::TransactionRequest& m);
  void take(Step& step, core::NodeId from, const StepReply& m);
  void take(Step& step, core::NodeId from, const Compensated& m);
  void take(Step& step, core::NodeId from, const Closed& m);
  void take(Step& step, core::NodeId from, const HandOver& m);
  void take(Step& step, core::NodeId from, const TakenOver& m);
  void go_on(Step& step, Id id);
  void forward(Step& step, Led& saga);
  void backward(Step& step, Led& saga);
  bool passes_on(Step& step, Led& saga, core::NodeId to);
  void turn_back(Step& step, Led& saga, const std::string& why);
  void end(Step& step, Led& saga);
  void answer(Step& step, core::NodeId client, std::uint64_t session) const;
  core::NodeId place_of_step(const Progress& progress, std::size_t step) const;
  std::uint32_t undone_next(const Progress& progress) const;
  std::set<core::NodeId> others_of(const Progress& progress) const;
  bool holds(const Progress& progress, const Access& requirement) const;
  Led* leading(Id id);
  std::string name_of(Id id) const;

  // steps.cc
  void take(Step& step, core::NodeId from, const DoStep& m);
  void take(Step& step, core::NodeId from, const Compensate& m);
  void take(Step& step, core::NodeId from, const Close& m);
  StepReply do_step(Step& step, const DoStep& m);
  std::int64_t balance(const std::string& key) const;
  bool is_account(const std::string& key) const;
  Id locked_by(const std::string& key, Id but) const;
  Ticket new_ticket(core::Time now) const;
  bool has_ended(Id id) const;
  bool over(Id id, const Ticket& ticket) const;

  core::Roster roster_;
  Settings settings_;
  Durable state_;
  std::int64_t first_sum_ = 0;
  bool always_locked_ = false;                    // Semantic locks were on for all changes that are still visible.
  std::map<Id, std::set<core::NodeId>> closing_;  // Ended sagas, and the services that do not know yet.
  std::deque<News> news_;
  std::uint64_t last_news_ = 0;
  std::vector<core::Packed> own_;  // Messages to itself in this step.
};

}  // namespace saga
