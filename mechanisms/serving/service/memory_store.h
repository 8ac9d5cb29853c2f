// The values in a service's own memory. Each node has its own, and loses them when it crashes.
#pragma once
#include <map>
#include <string>
#include <utility>

#include "mechanisms/serving/messages.h"

namespace serving {

class MemoryStore {
 public:
  Reply execute(Step& step, const Request& request);
  friend bool operator==(const MemoryStore&, const MemoryStore&) = default;

 private:
  std::map<std::string, std::pair<std::string, std::uint64_t>> values_;  // With their versions.
  std::uint64_t versions_ = 0;
};

}  // namespace serving
