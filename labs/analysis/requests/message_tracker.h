// Follows a message through queues, logs and topics. These store it and hand it on later, in
// batches, so no chain of causes leads from its producer to its consumer. Its value does: the
// history has a `send` operation for each value, and a `poll` for each time that it is processed
// (see labs/analysis/check/messages).
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "labs/engine/timeline/timeline.h"

namespace requests {

struct MessageRoute {
  struct Poll {
    core::NodeId node{};
    core::Time began{}, ended{};
    bool ok = false;
  };
  // The rows of the messages that contain the value and are not calls.
  std::vector<std::size_t> sends;
  std::vector<Poll> polls;
};

class MessageTracker {
 public:
  // Reads from row `first` on. Of each batch, the first value is followed; or, if `only` is not
  // empty, just that value.
  MessageTracker(const timeline::Timeline& line, std::size_t first, std::string only)
      : line_(line), read_(first), only_(std::move(only)) {}
  // What happened to the value of a `send` in the rows before `until`. Call it once per operation.
  MessageRoute take_route(std::uint64_t operation, std::size_t until);

 private:
  using Operations = std::vector<std::uint64_t>;
  struct OpenPoll {
    core::Time began{};
    Operations delivered;  // By the message that started it.
  };
  void process_event(std::size_t row, const record::Event& e, core::BytesView body);
  void begin(const record::Event& e, core::BytesView body);
  void on_send(std::size_t row, const record::Event& e, core::BytesView body);
  void end(const record::Event& e, core::BytesView body);

  const timeline::Timeline& line_;
  std::size_t read_;
  std::string only_;
  // The latest operation that sent each value.
  std::unordered_map<std::string, std::uint64_t> sender_of_;
  std::unordered_map<std::uint64_t, MessageRoute> carried_;  // By operation, until it is taken.
  std::unordered_map<std::uint64_t, Operations> in_flight_;  // By send event.
  std::map<core::NodeId, Operations> delivered_;       // By the message that each node is handling.
  std::unordered_map<std::uint64_t, OpenPoll> polls_;  // By operation.
};

// The `send` whose message a `poll` processed.
struct PollOrigin {
  std::size_t row = timeline::kNone;  // Where the send began; kNone: not found.
  std::string value;
};
// `begin` and `end` are the poll's rows; `end` is kNone if it is still open. Searches up to `rows`
// rows back.
PollOrigin origin_of_poll(const timeline::Timeline& line, std::size_t begin, std::size_t end,
                          std::size_t rows);

}  // namespace requests
