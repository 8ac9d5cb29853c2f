// What has become of a topic's message at a publisher or a subscriber. Backlogs, their age, and lost
// or doubled messages are computed from these, in the same way for every kind of broker.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

#include "mechanisms/core/fields.h"

namespace core {

struct TopicFact {
  enum class Stage : std::uint8_t {
    subscribed,  // It is about no message.
    published,   // The broker has acknowledged it.
    processed,
    failed,  // One attempt to process it.
  };
  Stage stage{};
  std::uint64_t message{};  // A hash of its trace, key and value, so a resent message has the same.
  bool to_all_members{};    // Each member of the subscribing group is meant to process it.
  FIELDS(TopicFact, stage, message, to_all_members)
};
constexpr auto names(TopicFact::Stage) {
  return std::array<std::string_view, 4>{"subscribed", "published", "processed", "failed"};
}

}  // namespace core
