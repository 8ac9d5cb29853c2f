// The messages that a relay (relay.h) owes to one broker. They are sent in order, many at a time. After
// a failure it goes back to the first that has failed, and also sends the later ones of the same keys
// again, so that a key's last message is always its latest.
#pragma once
#include <deque>

#include "mechanisms/serving/upstream_client.h"

namespace feed {

inline constexpr core::Metric kRefused =
    core::with_meaning(core::Metric::Meaning::lost_writes,
                       {"relay_refused_total", core::Metric::Kind::counter, "messages",
                        "Messages that it has dropped, because their broker will never take them.",
                        core::BetterDirection::lower});

class Publisher {
 public:
  // Messages are numbered by the relay, in increasing order. The number is the tag of the call.
  void add(std::uint64_t number, serving::Request message);
  void send(core::Step& step, serving::UpstreamClient& broker);
  // Ignores the results of other publishers.
  void on_result(core::Step& step, const serving::UpstreamClient::Result& result);
  void retry();  // Periodically.

  std::size_t size() const { return messages_.size(); }
  // All before it are published. None if all are.
  std::optional<std::uint64_t> first_unpublished() const;

 private:
  static constexpr std::size_t kMaxOpenCalls = 1024;
  struct Message {
    std::uint64_t number = 0;
    serving::Request request{};
    bool is_published = false;
  };

  std::deque<Message> messages_;
  std::size_t next_ = 0;  // The first that has not been sent in this pass.
  std::size_t open_calls_ = 0;
  bool has_failed_ = false;  // Nothing more is sent in this pass.
};

}  // namespace feed
