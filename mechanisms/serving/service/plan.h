// A service's handlers (interfaces/endpoint/handler.h), with their names looked up among its
// connections and checked against what those offer.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/core/roster.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace serving {

using HandlerTexts = core::SettingTable<std::string>;

struct PlannedCall {
  std::optional<std::size_t> connection{};  // Empty: the node's own memory.
  bool forwards = false;                    // The request itself is passed on, with its function.
  core::Function function{};
  std::string endpoint{};  // Or the topic.
  std::string key = "{key}", value = "{value}";
  bool modifies_read = false;  // It puts what the handler has made of an earlier get of this key.
};

struct PlannedAction {
  handlers::Action source;
  core::Distribution time{};  // If it is work,
  PlannedCall call{};         // and if it is not.
  std::optional<std::size_t> cache{};
  std::optional<PlannedCall> undo{};
  std::uint32_t shards = 0;  // If it scatters: over how many.
  handlers::Merge
      merge{};  // For a get. Unless the handler says, it follows from how the result is used.
  std::uint32_t number = 0;  // Among the actions of its handler.
  bool is_query = false;     // A transaction that writes nothing.
  bool is_blind = false;     // A transaction that reads nothing. Like a put, it has no result.
  bool accumulates = false;  // Doing it twice counts twice.
  // A write that depends on an earlier read of its key, and that read.
  bool rewrites = false, is_basis = false;
  bool precedes_message = false;  // It writes a row, whose message follows without an outbox.
  bool uses_outbox() const { return source.via == handlers::kOutbox; }
};

struct Plan {
  handlers::Trigger trigger;
  std::vector<std::vector<PlannedAction>> steps{};
  std::size_t working_steps = 0;  // It needs a worker for this many steps from the beginning.
};

// By the handler's name. A request that is running keeps its plan if the handler is changed.
using Plans = std::map<std::string, std::shared_ptr<const Plan>, std::less<>>;

// The handlers that a service has without being told, so that a line drawn to it or from it works:
//   - Each request goes to everything that it is connected to. Reads go through a side cache, and
//     writes hold a lock and are then published. A given handler may replace one of these; one with
//     a new name removes them all, and any endpoint removes `read` and `write`.
//   - A message of a topic for which it has no handler is treated as such a write.
HandlerTexts default_handlers(const HandlerTexts& given,
                              std::span<const core::Connection> connections);

struct PlanError {
  std::string handler{}, message{};
};
// Plans the given and the default handlers. Returns what is wrong with the first that cannot be
// planned, and leaves those out.
PlanError make_plans(const HandlerTexts& given, std::span<const core::Connection> connections,
                     Plans& plans);

}  // namespace serving
