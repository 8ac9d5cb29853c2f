// The values in a service's own memory. Each node has its own, and loses them when it crashes.
#pragma once
#include <map>
#include <string>
#include <utility>

#include "mechanisms/serving/operations.h"

namespace serving {

class MemoryStore {
 public:
  // With what large values leave out. Beyond this, writes that need more room fail, as in Redis with `noeviction`.
  static constexpr std::size_t kMaxBytes = 256 << 20;

  Reply execute(Step& step, const Request& request);
  friend bool operator==(const MemoryStore&, const MemoryStore&) = default;

 private:
  std::size_t bytes_after(const WriteResult& result) const;

  std::map<std::string, std::pair<std::string, std::uint64_t>> values_;  // With their versions.
  std::uint64_t versions_ = 0;
  std::size_t bytes_ = 0;  // Of all keys and values.
};

}  // namespace serving
