// What a node reports about its copy of a key, through Step::report_stored() and Step::report_proposed(). A key's
// history across the cluster is drawn from these.
#pragma once
#include <string>

#include "mechanisms/core/fields.h"

namespace core {

struct KeyFact {
  bool proposed{};    // It is in the node's log, and counts only if that entry is committed.
  std::string key;    // Empty: the log entry changes no key.
  std::string value;  // Empty: the node has no copy. Of a long value, only the end.
  FIELDS(KeyFact, proposed, key, value)
};

// Separates the values of concurrent writes.
inline constexpr std::string_view kBetweenSiblings = " | ";

}  // namespace core
