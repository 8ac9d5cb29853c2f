// Messages between a transactional writer and the transaction coordinator.
#pragma once
#include "mechanisms/messaging/groups/messages.h"

namespace messaging {

enum class TransactionStep : std::uint8_t {
  init,  // Take over the transactional id: abort what is open, and fence earlier writers.
  begin,
  commit,
};
constexpr auto names(TransactionStep) {
  return std::array<std::string_view, 3>{"init", "begin", "commit"};
}

// There is one transactional id for each partition that a group reads. It passes from member to
// member with the partition.
inline std::string transactional_id(const std::string& group, Partition input) {
  return group + "/" + std::to_string(input);
}

struct TransactionRequest {
  std::uint64_t number{};
  TransactionStep step{};
  std::string group;
  Partition input{};
  // Identifies the writer, so that a repeated init does not fence its own sender.
  std::uint64_t session{};
  std::uint64_t epoch{};             // The transaction's epoch.
  std::vector<Partition> outputs{};  // For begin: where it may write.
  Position position{};               // For commit: how far it has read its input.
  FIELDS(TransactionRequest, number, step, group, input, session, epoch, outputs, position)
};
struct TransactionReply {
  std::uint64_t number{};
  Status status{};
  std::uint64_t epoch{};                // After init, the first transaction has the next one.
  std::optional<Position> committed{};  // The committed input position.
  static constexpr bool kReply = true;
  FIELDS(TransactionReply, number, status, epoch, committed)
};

}  // namespace messaging
