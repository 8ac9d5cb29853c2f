// Sagas, step by step and crash by crash (Garcia-Molina and Salem, Sagas, 1987).
#include <gtest/gtest.h>

#include "mechanisms/transactions/database/database.h"
#include "mechanisms/transactions/saga/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace {

using namespace std::chrono_literals;
using saga::CoordinationStyle;
using saga::Flaws;
using saga::Service;
using saga::Settings;
using transactions::TransactionReply;
using transactions::TransactionStatus;

// a1 is in the first of three services, a2 in the second, a3 in the third.
class Services : public small_world::Group<Service, saga::ServiceInvariants> {
 public:
  explicit Services(const Settings& settings = {}) : Group(3, with_short_timeouts(settings)) {
    outside = [this](const auto& packet) {
      if (packet.template is<TransactionReply>()) {
        const auto reply = core::decode<TransactionReply>(packet.bytes);
        replies_[reply.session] = reply;
      }
    };
    run_for(1ms);
  }

  void ask(std::uint64_t session, const std::string& words) {
    const auto accesses = transactions::parse_accesses(words);
    core::NodeId to = ids[0];
    for (const auto& access : accesses)
      if (!access.is_application_step()) {
        to = transactions::database_for_key(access.key, ids);
        break;
      }
    post(packet(100, to, transactions::TransactionRequest{session, 1, 0, accesses}), 1ms);
  }
  bool answered(std::uint64_t session) const { return replies_.count(session) > 0; }
  TransactionStatus ending(std::uint64_t session) const { return replies_.at(session).ending; }
  std::string why(std::uint64_t session) const { return replies_.at(session).why; }
  std::string balances() {
    std::string all;
    for (const core::NodeId id : ids)
      for (const auto& account : node(id).insides().accounts)
        all += (all.empty() ? "" : " ") + std::to_string(account.balance);
    return all;
  }

 private:
  static Settings with_short_timeouts(Settings settings) {
    settings.step_timeout = 200ms;
    settings.resend = 20ms;
    return settings;
  }

  std::map<std::uint64_t, TransactionReply> replies_;
};

Settings with(CoordinationStyle way) {
  Settings settings;
  settings.style = way;
  settings.accounts = 3;
  return settings;
}

constexpr CoordinationStyle kBoth[] = {CoordinationStyle::orchestrated,
                                       CoordinationStyle::choreographed};

TEST(Saga, CompletesAllStepsOrCompensatesInReverseOrder) {
  for (const CoordinationStyle way : kBoth) {
    Services all(with(way));
    all.ask(1, "add a1 -30 add a2 10 add a3 20");
    all.run_for(200ms);
    EXPECT_EQ(all.ending(1), TransactionStatus::committed);
    EXPECT_EQ(all.balances(), "70 110 120");
    all.ask(2, "add a1 5 add a2 5 add a3 -500");
    all.run_for(200ms);
    EXPECT_EQ(all.ending(2), TransactionStatus::aborted);
    EXPECT_EQ(all.why(2), "a3 has only 120");
    EXPECT_EQ(all.balances(), "70 110 120");
    all.ask(3, "add a1 5 get a2 require 1000 add a2 5");
    all.run_for(200ms);
    EXPECT_EQ(all.why(3), "the application asked for at least 1000");
    EXPECT_EQ(all.balances(), "70 110 120");
    EXPECT_EQ(all.broken(), "");
  }
}

TEST(Saga, IsSeenHalfDoneWithoutSemanticLocksAndItsMoneyIsSpent) {
  for (const bool locks : {false, true}) {
    Settings settings = with(CoordinationStyle::orchestrated);
    settings.semantic_locks = locks;
    settings.pause = 20ms;
    Services all(settings);
    all.ask(1, "add a1 50 add a2 1 add a3 -500");  // Will give back the 50.
    all.run_for(15ms);
    all.ask(2, "add a1 -120 add a2 120");  // Has only 100 of its own.
    all.run_for(2s);
    EXPECT_EQ(all.ending(1), TransactionStatus::aborted);
    EXPECT_EQ(all.ending(2), locks ? TransactionStatus::aborted : TransactionStatus::committed);
    EXPECT_EQ(all.balances(), locks ? "100 100 100" : "-20 220 100");
    EXPECT_EQ(all.broken(), "");
  }
}

// Whichever node crashes, and whenever: in the end either everything is done, or nothing is.
TEST(Saga, SurvivesACrashOfAnyServiceAtEveryMoment) {
  for (const CoordinationStyle way : kBoth)
    for (const bool fails : {false, true})
      for (const core::NodeId crashed : {1, 2, 3})
        for (core::Duration when = 0ms; when < 24ms; when += 1ms) {
          Services all(with(way));
          const std::string words =
              std::string("add a1 -30 add a2 10 add a3 ") + (fails ? "-500" : "20");
          all.ask(1, words);
          all.run_for(when);
          all.crash(crashed);
          all.run_for(50ms);
          all.restart(crashed);
          all.run_for(1s);
          all.ask(1, words);  // The first request may have been lost.
          all.run_for(1s);
          const std::string name = std::to_string(crashed) + " at " + core::text(when);
          ASSERT_TRUE(all.answered(1)) << name;
          EXPECT_EQ(all.balances(),
                    all.ending(1) == TransactionStatus::committed ? "70 110 120" : "100 100 100")
              << name;
          EXPECT_EQ(all.broken(), "") << name;
          for (const core::NodeId id : {1, 2, 3})
            EXPECT_EQ(all.sampled(id, saga::metrics::kOpen), 0) << "a lock is left: " << name;
        }
}

TEST(Saga, AStepThatArrivesAfterItsCompensationIsSkipped) {
  for (const bool flawed : {false, true}) {
    Settings settings = with(CoordinationStyle::orchestrated);
    settings.flaws.late_steps = flawed;
    Services all(settings);
    const auto step = transactions::parse_accesses("add a2 5")[0];
    const saga::SagaId id = clients::make_operation_id(9, 1);
    all.post(all.packet(1, 2, saga::Compensate{id, 1}), 1ms);
    all.post(all.packet(1, 2, saga::DoStep{id, 1, step}), 2ms);
    all.run_for(10ms);
    EXPECT_EQ(all.balances(), flawed ? "100 105 100" : "100 100 100");
    EXPECT_EQ(all.broken().empty(), !flawed);
  }
}

TEST(Saga, InvalidMessagesChangeNothing) {
  Services all(with(CoordinationStyle::orchestrated));
  const auto post = [&](const auto& message) { all.post(all.packet(9, 1, message), 0ms); };
  const auto strange = transactions::parse_accesses("append x y")[0];
  post(transactions::TransactionRequest{});
  post(transactions::TransactionRequest{5, 1, 1, {strange}});
  post(saga::DoStep{5, 7, strange});
  post(saga::StepReply{5, 0, saga::StepStatus::done, {}, ""});
  post(saga::Compensated{5, 3});
  post(saga::Close{~std::uint64_t{0} >> 1});
  post(saga::Closed{5});
  post(saga::TakenOver{5, 1});
  saga::SagaProgress progress;
  progress.tried = 7;
  post(saga::HandOver{progress});
  all.run_for(100ms);
  all.ask(1, "add a1 1 add a2 -1");
  all.run_for(200ms);
  EXPECT_EQ(all.ending(1), TransactionStatus::committed);
  EXPECT_EQ(all.broken(), "");
}

}  // namespace
