// A history as seen by the promises weaker than linearizability: sessions of reads and writes, and
// which writes each read saw.
//
// A read is matched to a write by value if only one write had that value (our clients never write a
// value twice), otherwise by the version that both report. If neither decides, the read is
// `unclear` and nothing is concluded from it. A successful cas counts as a read of the expected
// value plus a write; a failed cas is ignored. An appended value is decomposed
// (append_decomposition.h): the read saw its last write, and also reveals the earlier ones.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labs/analysis/check/history.h"
#include "labs/analysis/check/linearizability.h"

namespace check {

// "3.17": numbers, compared in order. Empty: not reported, or not in this form.
using Version = std::vector<std::uint64_t>;
Version parse_version(const std::string& text);
// Whether both are reported in the same form, and the first is earlier.
bool version_precedes(const Version& a, const Version& b);

struct Access {
  static constexpr std::uint32_t kInitial = ~std::uint32_t{0};  // A key's value before any write.
  std::size_t operation = 0;                                    // Its index in the history.
  std::uint32_t session = 0, place = 0;
  std::uint32_t key = 0;
  bool writes = false;
  std::vector<std::uint32_t> seen;  // The writes that it read; empty: none, or unknown.
  Version version;                  // For a write: its version in the system.
  // A run is a sequence of writes that reads showed to be adjacent: a put and the appends that
  // followed.
  static constexpr std::uint32_t kNoRun = ~std::uint32_t{0};
  std::uint32_t run = kNoRun, rank = 0;            // For a write: its run, and its position in it.
  std::uint32_t seen_run = kNoRun, seen_rank = 0;  // It read this run up to this position.
};

struct Sessions {
  // Throws BadHistory if the model does not support an operation.
  Sessions(const History& history, Model model);

  std::vector<Access> accesses;                      // In the order in which they began.
  std::vector<std::vector<std::uint32_t>> sessions;  // One per process, in process order.
  std::vector<std::vector<std::uint32_t>> writes;    // By key.
  // Writes that a read returned as siblings.
  struct SiblingPair {
    std::uint32_t one = 0, other = 0, reader = 0;
  };
  std::vector<SiblingPair> told_apart;
  // Reads of a value that was never written. A write that definitely failed does not count.
  struct ThinAirRead {
    std::size_t operation = 0;
    std::string value;
    bool failed = false;  // A failed write had this value.
  };
  std::vector<ThinAirRead> unwritten;
  std::string unclear;  // Why some read could not be matched; empty if all were.
  // By number. A key's first run may begin with kInitial. No other write to the key falls between
  // two writes of a run.
  std::vector<std::vector<std::uint32_t>> runs;
  std::vector<bool> appended;  // By key: whether it was appended to.
  // A read that showed several writes; causal.h does not check whether it should have shown more.
  // Empty if there is none.
  std::string joined;
};

}  // namespace check
