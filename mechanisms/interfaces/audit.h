// The users' history does not show what a named endpoint writes or publishes. A connection with the
// setting `audit` adds its own calls to the history, so that the checkers can judge those too:
//
//   a call to a store   has the key GROUP/KEY
//   a transaction       has the key GROUP/, and its own keys in its steps
//   a scan              has the key GROUP/FROM and the value UNTIL, and returns its keys with spaces
//   a message           is a `send` with the key GROUP/TOPIC/TRACE
//   a row's put         has in `expected` the key of the message that must follow it
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace interfaces {

// `outbox` differs from `on` only for a topic: a row expects its message only if that goes through
// the outbox.
enum class Audit : std::uint8_t { off, on, outbox };
constexpr auto names(Audit) { return std::array<std::string_view, 3>{"off", "on", "outbox"}; }

inline constexpr std::string_view kAuditSetting = "audit";
// The admin command that reads an audited key from its store.
inline constexpr std::string_view kReadBack = "read-back";

inline std::string audited_key(const std::string& group, const std::string& key) {
  return group + "/" + key;
}

}  // namespace interfaces
