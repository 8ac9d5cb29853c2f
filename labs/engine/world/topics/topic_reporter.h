// Reports what a node does with topics (core::TopicFact), from the messages that it exchanges with
// a broker's client library. No broker, library or subscriber has to do that itself.
#pragma once
#include <map>

#include "mechanisms/core/effects.h"
#include "mechanisms/core/offer.h"

namespace world {

class TopicReporter {
 public:
  TopicReporter(core::NodeId broker, const core::Offer& offer);

  // For each message of mechanisms/interfaces/call.h, in either direction.
  void on_local_message(core::Effects& step, const core::Effects::EncodedMessage& message);

 private:
  // By the ID that the answer echoes.
  using Unanswered = std::map<std::uint64_t, core::Effects::TopicRecord>;

  core::Effects::TopicRecord make_record(const std::string& topic, core::TopicFact fact) const;
  static void remember(Unanswered& open, std::uint64_t id, core::Effects::TopicRecord record);

  core::NodeId broker_;
  std::string only_topic_;  // Of a broker that puts all messages into one queue; otherwise empty.
  Unanswered publications_, deliveries_;
};

}  // namespace world
