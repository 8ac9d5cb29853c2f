// Reads messages from external histories, in the format of Jepsen's Kafka workload:
//
//   {:process 0, :type :invoke, :f :send, :value [[:send 1 "a"] [:send 2 "b"]]}
//   {:process 0, :type :ok,     :f :send, :value [[:send 1 [12 "a"]] [:send 2 [7 "b"]]]}
//       with offsets; nil: unknown
//   {:process 1, :type :ok,     :f :poll, :value [[:poll {1 [[12 "a"] [13 "c"]]}]]}
//       optionally :group "readers"
//
// `:txn` has both. After `:assign`, `:subscribe` or a `:rebalance-log`, a process may poll the same
// messages again. Our own exports add `:mode "transactional"`, `"unordered"` or `"subscription"` to
// such polls (messages.h).
#pragma once
#include <map>
#include <string>

#include "labs/analysis/check/edn.h"
#include "labs/analysis/check/history.h"

namespace check {

class MessageReader {
 public:
  explicit MessageReader(History& history) : history_(history) {}

  // Whether a map with this function and value is a message operation.
  static bool is_message_operation(const std::string& function, const Edn& value);
  void add_event(std::uint64_t line, std::uint64_t process, const std::string& type,
                 const Edn& map);
  // Operations that have not ended may still take effect.
  void finish();

 private:
  struct OpenOperation {
    std::uint64_t line = 0;
    Edn value;
  };
  void end(std::uint64_t line, std::uint64_t process, core::Outcome outcome, const Edn& value,
           const std::string& group = "", const std::string& mode = "");
  void add_operation(std::uint64_t line, std::uint64_t process, const core::Invocation& asked,
                     const core::Completion& completion);

  History& history_;
  std::map<std::uint64_t, OpenOperation> open_;  // By process.
  // Per process, how often its partitions were reassigned.
  std::map<std::uint64_t, std::uint64_t> sessions_;
  std::uint64_t last_id_ = 0;
};

}  // namespace check
