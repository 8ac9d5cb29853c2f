// Fencing: whatever a replaced writer still sends, it cannot commit.
#include <gtest/gtest.h>

#include "mechanisms/messaging/transactions/coordinator_state.h"

namespace messaging {
namespace {

// The coordinator fails over after every change.
Status transact(Transaction& state, TransactionStep step, std::uint64_t session,
                std::uint64_t epoch = 0) {
  const TransactionRequest m{1, step, "g", 1, session, epoch, {2, 3}};
  while (!state.immediate_status(m))
    state = Transaction::from_record(state.after(m, {}).to_record()).value();
  return *state.immediate_status(m);
}

TEST(TransactionalId, ANewWriterFencesTheOldOneAndRepeatedRequestsChangeNothing) {
  Transaction state;
  transact(state, TransactionStep::init, 7);
  const std::uint64_t old = state.epoch + 1;
  EXPECT_EQ(transact(state, TransactionStep::begin, 7, old), Status::ok);
  transact(state, TransactionStep::init, 8);
  EXPECT_EQ(transact(state, TransactionStep::commit, 7, old), Status::fenced);
  EXPECT_EQ(transact(state, TransactionStep::begin, 7, old + 1), Status::fenced);
  const std::uint64_t next = state.epoch + 1;
  for (const auto step : {TransactionStep::begin, TransactionStep::init, TransactionStep::begin,
                          TransactionStep::commit, TransactionStep::commit})
    EXPECT_EQ(transact(state, step, 8, next), Status::ok);
  EXPECT_EQ(state.to_record(), "committed " + std::to_string(next) + " 8 2 3");
}

}  // namespace
}  // namespace messaging
