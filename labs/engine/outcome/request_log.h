// The users' requests in the order in which they were made, in bounded memory.
#pragma once
#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "labs/engine/outcome/members.h"
#include "labs/engine/outcome/totals.h"
#include "labs/engine/record/tally.h"

namespace outcome {

// Numbers for texts that recur. 0 stands for the empty text, and for all that find no room.
class WordTable {
 public:
  using Id = std::uint16_t;

  explicit WordTable(std::size_t capacity) : capacity_(capacity) {}
  Id intern(std::string_view text);
  const std::string& operator[](Id id) const { return words_[id]; }
  std::size_t size() const { return words_.size(); }

 private:
  std::size_t capacity_;
  std::vector<std::string> words_{""};
  std::map<std::string, Id, std::less<>> ids_{{"", 0}};
};

using RequestStatus = record::RequestTally::Status;

// One request, or several that are alike.
struct RequestRow {
  core::Time began{};
  core::Duration latency{};  // Not while it is open.
  std::uint32_t count = 1;
  std::uint32_t ticks = 0;  // They are spread over this many after `began`. 0: the time is exact.
  GroupId group = 0;
  WordTable::Id endpoint = 0, reason = 0;
  RequestStatus status{};
  core::Region region{};

  core::Duration spread() const { return ticks == 0 ? core::Duration(1) : kTick * ticks; }
  bool is_answered() const {
    return status == RequestStatus::served || status == RequestStatus::declined;
  }
};

class RequestLog {
 public:
  explicit RequestLog(std::size_t max_rows);

  void begin(core::Time now, core::NodeId node, const Members::Node& user, std::uint64_t operation,
             std::string_view endpoint);
  // For a run that is restored from its plain tables.
  void add(core::Time now, core::NodeId node, const Members::Node& user, std::string_view endpoint,
           const record::RequestTally& tally);
  // Ignores an operation that it does not know.
  void end(core::Time now, core::NodeId node, const core::Completion& completion);
  // Its open requests will never be answered.
  void on_crash(core::Time now, core::NodeId node);

  const WordTable& endpoints() const { return endpoints_; }
  const WordTable& reasons() const { return reasons_; }
  // Those that may hold requests that were made in [from, until).
  std::span<const RequestRow> rows(core::Time from, core::Time until) const;
  // Calls visit(row, count) with the number of its requests that were made in [from, until).
  template <class Visit>
  void visit(core::Time from, core::Time until, const Visit& visit) const {
    for (const RequestRow& row : rows(from, until)) {
      const std::uint64_t count =
          row.ticks == 0 ? 1 : count_before(row, until) - count_before(row, from);
      if (count > 0) visit(row, count);
    }
  }
  // When the oldest open request was made, of those since `from`; `otherwise` if there is none.
  core::Time oldest_open(core::Time from, core::Time otherwise) const;
  std::uint64_t failure_count(core::NodeId user) const;
  std::size_t memory_usage() const;

 private:
  struct OpenRequest {
    core::Time began{};  // Exact, even after the time of its row has become coarse.
    std::size_t row = 0;
  };
  using OpenRequests = std::unordered_map<std::uint64_t, OpenRequest>;  // By operation.

  std::uint64_t count_before(const RequestRow& row, core::Time at) const;
  void close(core::NodeId user, const OpenRequest& request, core::Time now, RequestStatus status,
             std::string_view reason);
  void make_room(core::Time now);
  void compact(core::Time now);
  void coarsen(core::Time from, core::Time until, core::Duration width);

  std::size_t max_rows_;
  std::size_t capacity_;          // It grows toward `max_rows_` only under a load that needs it.
  std::vector<RequestRow> rows_;  // Both `began` and the end of the spread never decrease.
  core::Time old_until_{};        // The rows before this time
  core::Duration old_width_ = kTick;  // are merged into intervals of this width.
  std::map<core::NodeId, OpenRequests> open_;
  std::size_t open_count_ = 0;
  std::map<core::NodeId, std::uint64_t> failures_;  // By user.
  WordTable endpoints_{256};
  WordTable reasons_{4096};  // A reason may quote a key.
};

}  // namespace outcome
