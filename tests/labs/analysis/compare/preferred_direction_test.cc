// Every metric and figure declares whether higher or lower is better.
#include "labs/analysis/compare/preferred_direction.h"

#include <algorithm>
#include <map>
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/metric_traits.h"
#include "labs/guide/figures.h"
#include "tests/labs/analysis/compare/recipes.h"

namespace compare {
namespace {

using core::BetterDirection;

// Golden lists; a metric in neither list is neutral. A name that several kinds declare means the
// same in each.
TEST(BetterDirection, MatchesTheExpectedDirectionOfEveryDeclaredMetric) {
  const std::set<std::string> lower{"actor_dead_letters_total",
                                    "actor_mailbox_letters",
                                    "actor_restarts_total",
                                    "auth_reuses_detected_total",
                                    "auth_tokens_rejected_total",
                                    "backup_damaged_total",
                                    "board_answer_ms",
                                    "board_answers_before_questions_total",
                                    "board_hybrid_ahead_ms",
                                    "board_misplaced_answers",
                                    "board_wait_ms",
                                    "board_waiting_posts",
                                    "bulkhead_wait_ms",
                                    "breaker_state",
                                    "broadcast_held_back",
                                    "cache_breaker_state",
                                    "cache_dirty_age_ms",
                                    "cache_failed_total",
                                    "cache_failure_ms",
                                    "cache_fills_refused_total",
                                    "cache_latency_ms",
                                    "cache_misses_total",
                                    "cache_retries_total",
                                    "cache_stale_served_total",
                                    "cache_timeouts_total",
                                    "cache_writes_at_risk",
                                    "chord_lookup_hops",
                                    "client_failed_total",
                                    "client_latency_ms",
                                    "client_own_write_missed_percent",
                                    "client_own_write_missed_total",
                                    "client_read_latency_ms",
                                    "client_retries_total",
                                    "client_stale_percent",
                                    "client_stale_reads_total",
                                    "client_session_wait_ms",
                                    "client_unknown_total",
                                    "client_went_back_percent",
                                    "client_went_back_total",
                                    "client_write_latency_ms",
                                    "concurrency_rejected_total",
                                    "consensus_elections_started_total",
                                    "consensus_leader_changes_total",
                                    "consensus_leader_elections_total",
                                    "consensus_proposals_rejected_total",
                                    "consensus_replication_lag_entries",
                                    "consensus_view_changes_total",
                                    "consumer_message_age_ms",
                                    "consumer_resets_total",
                                    "consumer_stops_total",
                                    "consumer_without_partitions_ms",
                                    "controller_offline_partitions",
                                    "controller_unclean_elections_total",
                                    "coordination_read_staleness_ms",
                                    "coordination_sessions_expired_total",
                                    "coordination_space_alarm",
                                    "coordination_watch_events_total",
                                    "coordinator_unavailables_total",
                                    "database_aborts_total",
                                    "database_conflicts_total",
                                    "database_deadlocks_total",
                                    "database_in_doubt",
                                    "database_lock_waiting",
                                    "database_log_writes_total",
                                    "database_lock_wait_ms",
                                    "election_duration_ms",
                                    "election_started_total",
                                    "failover_checks_failed_total",
                                    "failover_duration_ms",
                                    "failover_held_back_total",
                                    "failover_possibly_lost_entries",
                                    "failover_total",
                                    "filter_false_positive_percent",
                                    "gossip_age_ms",
                                    "gossip_in_vain_total",
                                    "group_commits_refused_total",
                                    "group_lag_records",
                                    "health_check_changes_total",
                                    "healthy_panic",
                                    "hints_expired_total",
                                    "idempotency_conflicts_total",
                                    "index_backlog",
                                    "index_corrupt_entries",
                                    "index_entries_written_total",
                                    "index_find_ms",
                                    "index_missed_total",
                                    "index_reads_total",
                                    "index_write_ms",
                                    "job_latency_ms",
                                    "ledger_rejected_total",
                                    "lock_deadlocks_total",
                                    "lock_lost_total",
                                    "lock_wait_ms",
                                    "log_damaged_segments_total",
                                    "log_lost_records_total",
                                    "log_refused_total",
                                    "log_transaction_aborts_total",
                                    "log_unstable_records",
                                    "membership_detection_ms",
                                    "membership_false_alarms_total",
                                    "membership_local_health",
                                    "ntp_bogus_replies_total",
                                    "ntp_delay_ms",
                                    "ntp_error_bound_ms",
                                    "ntp_falsetickers",
                                    "ntp_jitter_ms",
                                    "outbox_length",
                                    "placement_imbalance_percent",
                                    "producer_buffered",
                                    "producer_dropped_total",
                                    "producer_latency_ms",
                                    "producer_rejected_total",
                                    "projection_lag_events",
                                    "projection_query_latency_ms",
                                    "projection_stale_reads_total",
                                    "proxy_overflows_total",
                                    "pubsub_backlog",
                                    "pubsub_blocked_total",
                                    "pubsub_disconnects_total",
                                    "pubsub_dropped_total",
                                    "queue_dead_letters",
                                    "queue_redelivered_total",
                                    "queue_refused_total",
                                    "queue_waiting",
                                    "rate_limit_delay_ms",
                                    "rate_limit_keys_evicted_total",
                                    "rate_limited_total",
                                    "registry_lookups_total",
                                    "relay_refused_total",
                                    "relay_unpublished",
                                    "replica_lag_ms",
                                    "replica_reads_refused_total",
                                    "replica_writes_behind",
                                    "replication_apply_conflicts_total",
                                    "replication_apply_queue_entries",
                                    "replication_drift_ranges",
                                    "replication_lag_bytes",
                                    "replication_lag_entries",
                                    "replication_lag_ms",
                                    "replication_lost_writes_total",
                                    "replication_rejected_total",
                                    "replication_semi_sync_fallbacks_total",
                                    "replication_truncated_entries_total",
                                    "replication_unacknowledged_writes",
                                    "request_duration_ms",
                                    "request_queue_delay_ms",
                                    "request_queue_length",
                                    "requests_failed_total",
                                    "requests_rejected_total",
                                    "requests_shed_total",
                                    "requests_too_late_total",
                                    "saga_compensated_total",
                                    "sampling_biased",
                                    "sampling_error_ms",
                                    "sampling_margin_ms",
                                    "sampling_slow_missed_total",
                                    "scatter_latency_ms",
                                    "scatter_partial_total",
                                    "service_cache_misses_total",
                                    "service_compensations_total",
                                    "service_fallbacks_total",
                                    "service_invalidations_lost_total",
                                    "shadow_mismatches_total",
                                    "shard_busy_total",
                                    "shard_move_write_pause_ms",
                                    "shard_moves_failed_total",
                                    "spanner_aborts_total",
                                    "spanner_clock_error_ms",
                                    "spanner_commit_wait_ms",
                                    "spanner_conflicts_total",
                                    "spanner_lock_wait_ms",
                                    "spanner_uncertainty_restarts_total",
                                    "storage_feed_backlog",
                                    "storage_pages_read_total",
                                    "storage_read_amplification",
                                    "storage_recovery_ms",
                                    "storage_write_amplification",
                                    "stream_backpressure",
                                    "stream_checkpoint_duration_ms",
                                    "stream_distinct_error_percent",
                                    "stream_late_events_total",
                                    "stream_replayed_events_total",
                                    "stream_restarts_total",
                                    "stream_result_latency_ms",
                                    "stream_source_lag_events",
                                    "stream_watermark_lag_ms",
                                    "suspected_nodes",
                                    "synod_ballots_total",
                                    "synod_rejections_total",
                                    "thief_served_total",
                                    "tls_handshake_failures_total",
                                    "tls_handshake_ms",
                                    "upstream_connections_total",
                                    "upstream_failed_total",
                                    "upstream_failure_ms",
                                    "upstream_latency_ms",
                                    "upstream_none_healthy_total",
                                    "upstream_retries_total",
                                    "upstream_timeouts_total",
                                    "editor_missing_characters",
                                    "editor_unsent_edits",
                                    "editor_tombstones",
                                    "cache_get_latency_ms",
                                    "cache_set_latency_ms",
                                    "consensus_commit_latency_ms",
                                    "consensus_failed_proposals_total",
                                    "logging_buffered_lines",
                                    "logging_dropped_total",
                                    "scrape_targets_down",
                                    "sli_errors_total",
                                    "slo_burn_rate",
                                    "slo_pages_total",
                                    "slo_paging",
                                    "telemetry_bytes_total",
                                    "tls_accept_ms",
                                    "updates_unconfirmed",
                                    "updates_held_back",
                                    "update_conflicts_total",
                                    "updates_lost_total",
                                    "update_bytes_total",
                                    "session_waits_total",
                                    "user_errors_total",
                                    "user_latency_ms",
                                    "user_longest_outage_ms",
                                    "user_not_issued_total",
                                    "user_stale_reads_total",
                                    "user_value_age_ms",
                                    "work_in_vain_total",
                                    "autoscaler_missing_nodes",
                                    "queue_timeouts_total"};
  const std::set<std::string> higher{"actor_processed_total",
                                     "cache_answered_total",
                                     "cache_healthy",
                                     "cache_hit_rate_percent",
                                     "cache_hits_total",
                                     "client_operations_total",
                                     "consumer_messages_total",
                                     "database_commits_total",
                                     "filter_searches_saved_total",
                                     "job_results_total",
                                     "job_speedup",
                                     "ledger_commands_total",
                                     "lock_acquired_total",
                                     "log_in_sync_replicas",
                                     "logging_history_ms",
                                     "slo_budget_left_percent",
                                     "ntp_servers_selected",
                                     "placement_servers_up",
                                     "producer_messages_total",
                                     "proxy_cache_hits_total",
                                     "pubsub_publishes_total",
                                     "pubsub_received_total",
                                     "queue_done_total",
                                     "requests_answered_total",
                                     "saga_completed_total",
                                     "service_cache_hits_total",
                                     "service_messages_total",
                                     "spanner_commits_total",
                                     "synod_learned_total",
                                     "upstream_answered_total",
                                     "upstream_healthy",
                                     "user_answers_total",
                                     "user_cache_hits_total"};
  std::set<std::string> declared;
  std::vector<const world::Kind*> kinds = catalog::kinds_and_forms();
  for (const auto* kind : catalog::kinds_and_forms())
    if (kind->library != nullptr) kinds.push_back(kind->library);
  for (const auto* kind : kinds)
    for (const auto* metric : kind->metrics) {
      const std::string words(metric->name);
      declared.insert(words);
      EXPECT_EQ(metric->better == BetterDirection::lower, lower.contains(words))
          << words << " of " << kind->name;
      EXPECT_EQ(metric->better == BetterDirection::higher, higher.contains(words))
          << words << " of " << kind->name;
      for (const auto& figure : {words, words + " p50", words + " p99", words + " mean",
                                 "max(" + words + ")", "min(" + words + ")", "mean(" + words + ")"})
        EXPECT_EQ(preferred_direction(figure), metric->better) << figure;
    }
  for (const auto* golden : {&lower, &higher})
    for (const auto& words : *golden)
      EXPECT_TRUE(declared.contains(words)) << words << " is declared by no kind any more";
}

// Catches new metrics that omit their direction when it is obvious: from the name, or because the
// values are states and the first one is the normal state.
TEST(BetterDirection, IsDeclaredForEveryMetricWhereItIsObvious) {
  constexpr std::string_view kBad[] = {
      "fail",    "error", "dropped",  "unknown",     "rejected", "refused",  "retries",
      "timeout", "lost",  "broken",   "crash",       "miss",     "latency",  "duration",
      "lag_",    "stale", "conflict", "unavailable", "shed_",    "too_late", "in_vain"};
  for (const auto* kind : catalog::kinds_and_forms())
    for (const auto* metric : kind->metrics) {
      const bool bad = std::any_of(std::begin(kBad), std::end(kBad), [&](std::string_view word) {
        return metric->name.find(word) != metric->name.npos;
      });
      if (bad || !metric->states.empty()) {
        EXPECT_EQ(metric->better, BetterDirection::lower) << metric->name << " of " << kind->name;
      }
    }
}

TEST(BetterDirection, IsDeclaredForTheFiguresThatEveryRunHas) {
  const std::map<std::string, BetterDirection> golden{
      {"length", BetterDirection::neither},
      {"events", BetterDirection::neither},
      {"messages sent", BetterDirection::neither},
      {"messages delivered", BetterDirection::neither},
      {"messages dropped", BetterDirection::lower},
      {"crashes", BetterDirection::lower},
      {"commands", BetterDirection::neither},
      {"operations ok", BetterDirection::higher},
      {"operations failed", BetterDirection::lower},
      {"operations unknown", BetterDirection::lower},
      {"guarantees broken", BetterDirection::lower},
      {"operations ok a second", BetterDirection::higher}};
  const auto run = run_for(recipe_for("raft-elections", 5, 2s, {}));
  std::size_t seen = 0;
  for (const auto& figure : run->figures) {
    if (catalog::find_metric(guide::metric_of(figure.name)) != nullptr) continue;
    const auto said = golden.find(figure.name);
    ASSERT_NE(said, golden.end()) << figure.name;
    EXPECT_EQ(preferred_direction(figure.name), said->second) << figure.name;
    ++seen;
  }
  EXPECT_EQ(seen, golden.size());
}

TEST(BetterDirection, IsUnknownForMetricsFromAnotherProgram) {
  for (const char* name : {"their_failed_total", "their_latency_ms p99", "max(their_hits)",
                           "operations dreamt of", ""})
    EXPECT_EQ(preferred_direction(name), BetterDirection::neither) << name;
}

TEST(BetterDirection, RatesAChangeAsBetterWorseOrNeutral) {
  EXPECT_EQ(improvement_sign(BetterDirection::lower, 3, 2), 1);
  EXPECT_EQ(improvement_sign(BetterDirection::higher, 3, 2), -1);
  EXPECT_EQ(improvement_sign(BetterDirection::neither, 3, 2), 0);
  EXPECT_EQ(improvement_sign(BetterDirection::lower, 2, 2), 0);
  EXPECT_EQ(improvement_sign(BetterDirection::lower, 18.0, 17.999), 0) << "shown as 0.0 %";
  EXPECT_EQ(improvement_sign(BetterDirection::lower, 18.0, 17.98), 1);
}

}  // namespace
}  // namespace compare
