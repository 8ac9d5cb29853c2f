// The transactional outbox (Richardson, Microservices Patterns, 2018). An update carries the messages
// that announce it. The store commits them with the update, or not at all, and they appear in its change
// feed. They are never rows, as with Debezium's outbox or PostgreSQL's logical decoding messages.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "mechanisms/core/fields.h"

namespace storage {

struct OutboxMessage {
  std::uint64_t id{};     // Unique in the run.
  std::uint64_t trace{};  // The user's operation that has caused it.
  std::string broker{}, topic{};
  std::string key{}, value{};
  FIELDS(OutboxMessage, id, trace, broker, topic, key, value)
};
using Outbox = std::vector<OutboxMessage>;

}  // namespace storage
