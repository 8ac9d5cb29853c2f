// A multi-shard query: it is sent to all shards, and answers are gathered until all have arrived or
// the deadline passes. In that case the result is partial and lists the missing shards
// (Elasticsearch: `timed_out`, `_shards`).
//
// It is as slow as its slowest shard. If each shard is slow with probability p, a query to n shards
// is slow with probability 1 - (1 - p)^n (Dean and Barroso, The Tail at Scale, CACM 2013: if
// servers are slow 1 % of the time, a query to a hundred of them is slow 63 % of the time).
//
// Guarantees
//   1. A shard counts once, however often it answers; a failure does not replace an answer.
//   2. A complete result means that every shard answered; any other result lists the shards that
//      did not.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/partitioning/store.h"

namespace partitioning {

struct ScatterSettings {
  core::Duration deadline = std::chrono::milliseconds(500);
  double min_share = 1;
  bool partial = true;
  FIELDS(ScatterSettings, deadline, min_share, partial)
  static constexpr auto kDeclared = std::array{
      core::Setting{"deadline", "1ms", "1h", "",
                    "How long a multi-shard query waits for all shards."},
      core::Setting{"min_share", "0.01", "1", "",
                    "Fraction of shards that must answer; the query does not wait for the rest."},
      core::Setting{"partial", "", "", "",
                    "At the deadline, return partial results instead of failing."}};
};

inline constexpr core::Metric kScatterLatency{"scatter_latency_ms", core::Metric::Kind::timing,
                                              "ms", "Latency of multi-shard queries.",
                                              core::BetterDirection::lower};
inline constexpr core::Metric kScatterPartial{
    "scatter_partial_total", core::Metric::Kind::counter, "queries",
    "Multi-shard queries that returned partial results.", core::BetterDirection::lower};

class ScatterGather {
 public:
  enum class State : std::uint8_t {
    waiting,
    complete,  // Every shard answered.
    partial,   // Some are missing: not awaited, failed or late.
    failed,    // Too many are missing.
  };

  ScatterGather(core::Time now, std::vector<ShardId> shards, const ScatterSettings& settings);

  // Record a shard's answer or failure. Ignored if the shard was not asked or the query is over.
  void on_shard_reply(core::Time now, ShardId shard, std::vector<Row> rows);
  void on_shard_failure(core::Time now, ShardId shard);
  // Call at the deadline.
  void check_deadline(core::Time now);

  State state() const { return state_; }
  core::Time deadline() const { return begun_ + settings_.deadline; }
  core::Duration elapsed() const { return ended_ - begun_; }  // Valid once it has finished.
  std::vector<ShardId> missing_shards() const;
  std::size_t reply_count() const;
  // All rows received, ordered by point.
  std::vector<Row> rows() const;

  friend bool operator==(const ScatterGather&, const ScatterGather&) = default;

 private:
  struct Part {
    enum class PartStatus : std::uint8_t { waiting, answered, failed } is{};
    std::vector<Row> rows{};
    friend bool operator==(const Part&, const Part&) = default;
  };
  void update_state(core::Time now, bool late);

  ScatterSettings settings_;
  core::Time begun_{}, ended_{};
  State state_{};
  std::map<ShardId, Part> parts_;
};
constexpr auto names(ScatterGather::State) {
  return std::array<std::string_view, 4>{"waiting", "complete", "partial", "failed"};
}

}  // namespace partitioning
