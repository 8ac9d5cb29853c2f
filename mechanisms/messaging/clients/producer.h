// A producer of generated messages, for the topic `events`. batch_producer.h has the protocol.
//
// Every batch is an operation of the run's history: `send`, with the partition as key and the
// values as a list.
#pragma once
#include <map>
#include <string>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/messaging/clients/batch_producer.h"
#include "mechanisms/traffic/clients/clients.h"
#include "mechanisms/traffic/clients/outcomes.h"

namespace messaging {

struct ProducerFlaws {
  bool ignore_rejection{};
  FIELDS(ProducerFlaws, ignore_rejection)
  static constexpr std::array kDeclared{core::Setting{
      "ignore_rejection", "", "", "", "Reports a batch as sent although the broker rejected it."}};
};
struct ProducerSettings {
  bool active = true;
  double rate = 100;
  std::uint32_t keys = 10;
  std::uint32_t value_bytes = 0;
  double urgent = 0;
  Acks acks = Acks::all;
  bool idempotent = true;
  std::uint32_t batch = 16;
  core::Duration linger{};
  std::uint32_t buffer = 1000;
  core::Duration timeout = std::chrono::milliseconds(300);
  core::Duration give_up = std::chrono::seconds(10);
  double oversized = 0;
  bool split = false;
  ProducerFlaws flaws;
  FIELDS(ProducerSettings, active, rate, keys, value_bytes, urgent, acks, idempotent, batch, linger,
         buffer, timeout, give_up, oversized, split, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"active", "", "", "", "Whether it generates messages on its own."},
      core::Setting{"rate", "0.001", "1000000", "/s", "Messages per second, at random times."},
      core::Setting{
          "keys", "0", "1000000", "keys",
          "The number of keys. Messages with the same key go to the same partition. 0: no keys."},
      clients::kValueBytes,
      core::Setting{"urgent", "0", "1", "",
                    "Share of messages that a work queue should handle first."},
      core::Setting{"acks", "", "", "",
                    "When a message is acknowledged: immediately, when the leader has it, or when "
                    "all in-sync replicas have it."},
      core::Setting{"idempotent", "", "", "",
                    "Numbers its messages, so that a retry is not appended again."},
      core::Setting{"batch", "1", "100000", "messages",
                    "The maximum number of messages per request."},
      core::Setting{"linger", "0", "1h", "",
                    "How long a message waits for others to fill its batch."},
      core::Setting{"buffer", "1", "10000000", "messages",
                    "How many messages may wait to be sent. Any more are dropped."},
      core::Setting{"timeout", "1ms", "1h", "",
                    "How long it waits for an answer before it tries again.", "2s"},
      core::Setting{"give_up", "1ms", "1h", "",
                    "How long it retries before it reports the outcome as unknown."},
      core::Setting{"oversized", "0", "1", "",
                    "Share of messages that are 256 bytes larger than the others."},
      core::Setting{"split", "", "", "",
                    "Retries a rejected batch in halves, until only the bad message fails."}};
};

class Producer final : public BatchProducer {
 public:
  enum class TimerKind : std::uint8_t {
    arrival,  // The next message arrives.
    give_up,  // Per partition: stop retrying; the outcome is unknown.
  };
  friend constexpr auto names(TimerKind) {
    return std::array<std::string_view, 2>{"arrival", "give_up"};
  }
  struct Insides {
    std::uint64_t sent{}, unknown{};
    std::map<Partition, std::uint32_t> waiting;  // Messages, by partition.
    FIELDS(Insides, sent, unknown, waiting)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.sent, shown.unknown);
    }
  };
  using Messages = core::Types<ProduceReply, Leaders>;
  using Requests = core::Types<Produce, AskLeaders>;
  using Timers = core::Types<TimerKind, BatchTimer>;
  using Durable = core::NoDurableState;
  using Settings = ProducerSettings;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"send KEY VALUE", "Send this message."}};
  static constexpr std::array kMetrics{&kSent,
                                       &kBuffered,
                                       &kBufferFull,
                                       &kBatchSize,
                                       &kSendLatency,
                                       &kOversized,
                                       &kRejectedMessages,
                                       &clients::kOperations,
                                       &clients::kUnknown,
                                       &clients::kFailed,
                                       &clients::kRetries,
                                       &clients::kLatency};

  Producer(const core::Roster& roster, const Settings& settings, Durable);
  void start(Step& step);
  void on_timer(Step& step, core::Timer<BatchTimer> timer);
  void on_timer(Step& step, core::Timer<TimerKind> timer);
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const { return {"producer", 0}; }
  friend bool operator==(const Producer&, const Producer&) = default;

 private:
  static Options options_of(const Settings& settings);
  void generate_message(Step& step);
  void on_batch_started(Step& step, Partition partition) override;
  void on_batch_ended(Step& step, Partition partition, const BatchResult& result) override;

  Settings settings_;
  clients::OperationGenerator source_;
  std::uint64_t sent_ = 0, unknown_ = 0;
};

}  // namespace messaging
