// Records what a client library publishes for a gateway as `send` operations, so that the checks know
// where each message came from.
#pragma once
#include <map>

#include "mechanisms/messaging/log/segmented_log.h"
#include "mechanisms/traffic/clients/clients.h"
#include "mechanisms/traffic/clients/metrics.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace messaging {

inline constexpr core::Setting kHistorySetting{
    "history", "", "", "",
    "Put each message into the history, for the checks of lost, doubled and reordered messages."};

class MessageHistory {
 public:
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kLatency};

  explicit MessageHistory(core::NodeId node) : node_(node) {}

  // An operation id. They increase, also across restarts.
  std::uint64_t next_id(core::Step& step) {
    if (serial_ % kSerials == 0) session_ = std::uint64_t{node_} << 24 | step.numbers->take();
    return clients::make_operation_id(session_, 1 + serial_++ % kSerials);
  }
  // Returns the operation's id. A retry of an open request belongs to the same operation.
  std::uint64_t record_send(core::Step& step, std::uint64_t request, const std::string& key,
                            const std::vector<std::string_view>& values) {
    if (const auto it = open_.find(request); it != open_.end()) return it->second.id;
    if (open_.size() >= kMaxOpen)
      step.complete({open_.extract(open_.begin()).mapped().id, core::Outcome::unknown});
    PendingSend& open = open_[request] = {next_id(step), step.now};
    std::string text;
    for (const std::string_view value : values) {
      text.append(text.empty() ? "" : " ").append(value);
      open.has_gaps |= value.empty();
    }
    step.invoke({open.id, open.id, core::Function::send, key, std::move(text), ""});
    return open.id;
  }
  void on_acknowledged(core::Step& step, std::uint64_t request, Offset offset) {
    const auto found = open_.extract(request);
    if (!found) return;
    const PendingSend& open = found.mapped();
    step.complete(
        {open.id, core::Outcome::ok, {}, {}, open.has_gaps ? "" : std::to_string(offset)});
    step.count(clients::kOperations);
    step.timing(clients::kLatency, core::to_ms(step.now - open.began));
  }
  friend bool operator==(const MessageHistory&, const MessageHistory&) = default;

 private:
  static constexpr std::uint64_t kSerials = 1'000'000, kMaxOpen = 4096;
  struct PendingSend {
    std::uint64_t id = 0;
    core::Time began{};
    // The history cannot show empty values, so the offsets of the others are not consecutive.
    bool has_gaps = false;
    friend bool operator==(const PendingSend&, const PendingSend&) = default;
  };

  core::NodeId node_;
  std::uint64_t session_ = 0, serial_ = 0;
  std::map<std::uint64_t, PendingSend> open_;  // By request number.
};

}  // namespace messaging
