// The reasons for an abort that the application itself has asked for. To its caller, such an abort
// is an answer and not an error, and a retry would not help.
#pragma once
#include <string_view>

namespace transactions {

inline constexpr std::string_view kAskedFor = "the application asked for ";
inline constexpr std::string_view kRolledBack = "the application has rolled back";
inline constexpr std::string_view kUnexpectedValue = " does not hold the expected value";

inline bool is_application_refusal(std::string_view why) {
  return why.starts_with(kAskedFor) || why == kRolledBack || why.ends_with(kUnexpectedValue);
}

}  // namespace transactions
