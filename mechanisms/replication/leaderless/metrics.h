// The metrics of a leaderless cluster's nodes and clients, under the names that operators know.
#pragma once
#include "mechanisms/core/metric.h"

namespace leaderless {

using Kind = core::Metric::Kind;
inline constexpr core::Metric kCoordinatedReads{"coordinator_reads_total", Kind::counter,
                                                "operations", "Reads that this node coordinated."};
inline constexpr core::Metric kCoordinatedWrites{
    "coordinator_writes_total", Kind::counter, "operations", "Writes that this node coordinated."};
inline constexpr core::Metric kUnavailable{"coordinator_unavailables_total",
                                           Kind::counter,
                                           "operations",
                                           "Requests that failed because too few nodes responded.",
                                           core::BetterDirection::lower,
                                           {},
                                           "%/s fail: too few copies"};
inline constexpr core::Metric kSuspected{"suspected_nodes", Kind::gauge, "nodes",
                                         "Nodes that this node suspects are dead.",
                                         core::BetterDirection::lower};
inline constexpr core::Metric kKeys{"keys", Kind::gauge, "keys", "Keys that this node stores."};
inline constexpr core::Metric kSiblings{
    "siblings", Kind::gauge, "values",
    "Values beyond the first per key, summed over all keys on this node."};
inline constexpr core::Metric kHints{"hints", Kind::gauge, "hints",
                                     "Keys that this node holds as hints for other nodes."};
inline constexpr core::Metric kHintsCreated =
    core::as_detection({"hints_created_total", Kind::counter, "hints",
                        "Writes that this node received as hints for other nodes."});
inline constexpr core::Metric kHintsDelivered{"hints_delivered_total", Kind::counter, "hints",
                                              "Hints delivered to their target nodes."};
inline constexpr core::Metric kHintsExpired{"hints_expired_total", Kind::counter, "hints",
                                            "Hints that expired before they could be delivered.",
                                            core::BetterDirection::lower};
inline constexpr core::Metric kReadRepairs{
    "read_repairs_total", Kind::counter, "",
    "Stale replicas that a read found and sent the newer data to."};
inline constexpr core::Metric kSyncRounds{"anti_entropy_rounds_total", Kind::counter, "",
                                          "Hash tree comparisons that this node started."};
inline constexpr core::Metric kSyncBytes{
    "anti_entropy_bytes_total", Kind::counter, "bytes",
    "Bytes that this node sent to compare trees and repair differences."};
inline constexpr core::Metric kSyncKeys{"anti_entropy_repaired_keys_total", Kind::counter, "keys",
                                        "Keys that anti-entropy updated on this node."};
inline constexpr core::Metric kOnRing{"ring_members", Kind::gauge, "nodes",
                                      "Nodes that this node knows to be on the ring."};
inline constexpr core::Metric kOffered{"keys_to_hand_over", Kind::gauge, "keys",
                                       "Keys whose transfer other nodes have not yet confirmed."};
inline constexpr core::Metric kHandedOver{
    "keys_handed_over_total", Kind::counter, "keys",
    "Keys that this node sent to their new owners after a node joined or left."};
inline constexpr core::Metric kGivenUp{
    "keys_given_up_total", Kind::counter, "keys",
    "Keys that this node dropped once all their new owners had them."};
inline constexpr core::Metric kTombstones{"tombstones", Kind::gauge, "keys",
                                          "Tombstones that this node still stores."};
inline constexpr core::Metric kCollected{
    "tombstones_collected_total", Kind::counter, "keys",
    "Tombstones that this node removed once all replicas of the key had them."};

inline constexpr core::Metric kSiblingReads{"client_sibling_reads_total", Kind::counter,
                                            "operations",
                                            "Reads that returned more than one value."};
inline constexpr core::Metric kProbes{
    "client_probe_reads_total", Kind::counter, "operations",
    "Reads issued `probe_wait` after a write in the same session was acknowledged."};
inline constexpr core::Metric kStale{"client_stale_reads_total", Kind::counter, "operations",
                                     "Probe reads that did not see the write.",
                                     core::BetterDirection::lower};
inline constexpr core::Metric kStaleShare{
    "client_stale_percent", Kind::gauge, "percent",
    "Share of this node's last 64 probe reads that did not see the write.",
    core::BetterDirection::lower};
inline constexpr core::Metric kReadLatency{"client_read_latency_ms", Kind::timing, "ms",
                                           "Time from the start of a read to its response.",
                                           core::BetterDirection::lower};
inline constexpr core::Metric kWriteLatency{"client_write_latency_ms", Kind::timing, "ms",
                                            "Time from the start of a write to its response.",
                                            core::BetterDirection::lower};

}  // namespace leaderless
