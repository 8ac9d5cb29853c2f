// Infers from what transactions saw the order they must have had, and what no order can explain.
//
// For a list, the longest read gives the order of all its elements. For a register, the order of
// two writes is unknown unless one writer had read the other's value, or a transaction read the
// initial value; only those orders are used.
// So the inference is complete only if every append is read, and every write of a register follows
// a read of it.
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/check/isolation/dependency_graph.h"
#include "labs/analysis/check/isolation/transactions.h"

namespace isolation {

// Named as by Elle, worst first. Each group is the first that a stronger isolation level excludes:
// see excluded_by().
enum class Phenomenon : std::uint8_t {
  // Reads of a list disagree on the order, with each other or with the transaction that appended.
  incompatible_order,
  duplicate_elements,  // A list has an element twice.
  unwritten_read,      // It read a value that was never written.
  dirty_write,         // G0

  aborted_read,       // G1a
  intermediate_read,  // G1b
  future_read,        // It read what it wrote only later.
  internal,           // It did not read what it had written.
  circular_flow,      // G1c

  not_repeatable,  // It read a key twice, and saw two states of other transactions' writes.
  lost_update,
  read_skew,  // G-single
  long_fork,  // Several rw, no two in a row

  write_skew,    // G2-item
  phantom_skew,  // G2, and not G2-item: the cycle needs a key that a scan did not find.

  realtime_dirty_write,
  realtime_circular_flow,
  realtime_read_skew,
  realtime_long_fork,
  realtime_write_skew,
  realtime_phantom_skew,
};
constexpr auto names(Phenomenon) {
  return std::array<std::string_view, 21>{"incompatible-order",
                                          "duplicate-elements",
                                          "unwritten read",
                                          "dirty write (G0)",
                                          "aborted read (G1a)",
                                          "intermediate read (G1b)",
                                          "future-read",
                                          "internal",
                                          "circular flow (G1c)",
                                          "non-repeatable read (internal)",
                                          "lost-update",
                                          "read skew (G-single)",
                                          "long fork (G-nonadjacent)",
                                          "write skew (G2-item)",
                                          "write skew with phantoms (G2)",
                                          "G0-realtime",
                                          "G1c-realtime",
                                          "G-single-realtime",
                                          "G-nonadjacent-realtime",
                                          "G2-item-realtime",
                                          "G2-realtime"};
}

struct Anomaly {
  Phenomenon phenomenon{};
  std::vector<std::uint32_t> transactions;  // The transactions involved, each once.
  Cycle cycle;                              // Their dependencies; empty: a single read shows it.
  std::string why;                          // In that case, what it read.
};

struct Dependencies {
  std::vector<Dependency> edges;
  std::vector<Anomaly> anomalies;  // Anomalies that need no cycle, one per phenomenon.
};
Dependencies infer_dependencies(const Observations& observations);

}  // namespace isolation
