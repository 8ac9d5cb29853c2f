// A shard's record for one key: its value, its version, and the operations applied to it. A client
// that is unsure whether its write succeeded resends it with the same number; the number is found
// here, so the write is not applied twice. The numbers must share the value's fate: they are
// persisted in the same write and move with it when the shard is moved or split. RIFL's completion
// records work the same way (Lee et al., Implementing Linearizability at Large Scale and Low
// Latency, SOSP 2015, sections 3.3 and 3.4). Per-node memory, like resilience/idempotency.h, would
// be lost in a crash and left behind by a move.
//
// A deleted key leaves a cell without a value while its numbers are remembered. RIFL drops a record
// when the client acknowledges it; here a fixed number of recent ones is kept per key.
#pragma once
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/serving/messages.h"

namespace sharding {

// A completed operation.
struct AppliedOperation {
  std::uint64_t operation{};
  serving::Status status{};
  FIELDS(AppliedOperation, operation, status)
};

struct Cell {
  std::uint64_t version{};
  std::optional<std::string> value{};
  std::vector<AppliedOperation> done{};            // Oldest first.
  std::map<std::uint64_t, std::string> results{};  // Of the adds and transactions among them.
  FIELDS(Cell, version, value, done, results)

  // Null if it was not applied or has been forgotten.
  const AppliedOperation* find(std::uint64_t operation) const {
    const auto it = std::find_if(
        done.begin(), done.end(),
        [operation](const AppliedOperation& item) { return item.operation == operation; });
    return it == done.end() ? nullptr : &*it;
  }
  void record_operation(const AppliedOperation& item, std::size_t most) {
    done.push_back(item);
    if (done.size() <= most) return;
    const auto first_retained = done.end() - static_cast<std::ptrdiff_t>(most);
    for (auto it = done.begin(); it != first_retained; ++it) results.erase(it->operation);
    done.erase(done.begin(), first_retained);
  }
};

inline std::string encode_cell(const Cell& cell) {
  const core::Bytes bytes = core::encode(cell);
  return {bytes.begin(), bytes.end()};
}
inline Cell decode_cell(const std::string& text) {
  return core::decode<Cell>(
      core::BytesView(reinterpret_cast<const std::uint8_t*>(text.data()), text.size()));
}
// The cell's value, or an empty one. It leaves out the operations, which take far longer to decode.
inline std::string decode_value(const std::string& text) {
  core::Reader reader({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
  Cell cell;
  reader.get(cell.version);
  reader.get(cell.value);
  return std::move(cell.value).value_or("");
}

}  // namespace sharding
