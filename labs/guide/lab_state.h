// What a lab's conditions and figures ask of a run up to some time: roles, metrics, notes and the
// history. It counts no requests itself: those are in its account.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "labs/analysis/check/history.h"
#include "labs/engine/outcome/account.h"
#include "labs/engine/record/event.h"

namespace guide {

// Conditions read it like a gauge of each user: the percentage of recent requests that have succeeded.
// It comes from the outcome, so it is the figure that the stage and the plots show.
inline constexpr std::string_view kSuccess = "success";
// They read this like a counter of each user: its requests that have failed. It too comes from the outcome.
inline constexpr std::string_view kFailures = "failures";

// What conditions will ask of a run's past.
struct Retention {
  bool history = false;             // Its operations, to check promises.
  std::set<std::string> phrases{};  // For log_contains().
};

class LabState : public record::Listener {
 public:
  explicit LabState(std::vector<record::NodeInfo> nodes)
      : nodes_(std::move(nodes)),
        roles_(nodes_.size()),
        account_(nodes_, {.measures_nodes = false}) {}

  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;
  // Advances time, even if there are no events.
  void advance_time(core::Time now);
  // Keeps only this, so that its memory does not grow with the run. Older samples of timings are
  // rounded to 0.4 %, and count only in percentiles of the whole run.
  void limit_retention(Retention retention = {}) { retention_ = std::move(retention); }
  void on_last_check() {
    if (retention_) limit_retention();
  }
  // What is counted `since the step began` is counted from here.
  void begin_step();

  struct NodeRole {
    bool up = false;
    std::string role;
    double epoch = 0;
  };
  // S3, 3, or a role (highest epoch); null if none matches.
  const record::NodeInfo* find(std::string_view word) const;
  const NodeRole& node_role(core::NodeId id) const { return roles_[id - 1]; }
  const std::vector<record::NodeInfo>& nodes() const { return nodes_; }
  const outcome::Account& account() const { return account_; }
  core::Time now() const { return now_; }
  core::Duration elapsed_in_step() const { return now_ - step_began_; }

  std::size_t count_role(std::string_view role) const;
  // The metric's last value at each node; null if no node ever reported it.
  const std::map<core::NodeId, double>* latest_values(std::string_view name) const;
  double counter_increase(std::string_view metric) const;
  // The same since the run began.
  double counter_total(std::string_view metric) const;
  // All metrics that nodes have reported, excluding their parts'; sorted.
  std::vector<std::string> metric_names() const;
  // The given quantile of a timing's last 1,000 samples in the step; 0 when there are none.
  double percentile(std::string_view metric, double part) const;
  // The same over all samples of the run, skipping the given number.
  double percentile_skipping_first(std::string_view metric, double part, std::size_t samples) const;
  // The number of samples of a timing since the step began, and in total.
  std::size_t sample_count(std::string_view metric) const;
  std::size_t total_sample_count(std::string_view metric) const;
  // Since `earlier`, a copy of this state. For a timing, the mean of its samples. For a gauge, the mean
  // over time at each node, averaged over the nodes. Nullopt if it has not been measured.
  std::optional<double> mean_since(std::string_view metric, const LabState& earlier) const;
  std::uint64_t sent_count(std::string_view message) const;
  std::uint64_t dropped_count(std::string_view reason) const;
  std::uint64_t operation_count(core::Outcome outcome) const {
    return account_.operation_count(outcome) -
           operations_before_step_[static_cast<std::size_t>(outcome)];
  }
  bool log_contains(std::string_view text) const;
  // Empty if no read has returned a value since the step began.
  const std::string& last_value_read() const { return last_read_; }
  const std::string& violation() const { return violation_; }
  const check::History& history() const { return history_; }
  // For a recording that is missing some events.
  void allow_gaps() { history_.has_gaps = true; }

  // For the whole run, for a summary.
  std::uint64_t events = 0, all_sent = 0, all_delivered = 0, all_dropped = 0, crashes = 0,
                commands = 0;

 private:
  // Of a gauge at one node, over the time in which it has had a value.
  struct Integral {
    double value = 0, area = 0, seconds = 0;
    core::Time until{};
    Integral extended_to(core::Time now) const;
  };
  struct Series {
    bool is_counter = false, is_timing = false;
    std::map<core::NodeId, double> last{};
    std::vector<double> samples{};                     // For timings: all samples of the run,
    std::size_t forgotten = 0;                         // except this many from its start,
    std::map<std::uint16_t, std::size_t> histogram{};  // which are counted here.
    std::size_t step_samples = 0;                      // How many there were when the step began.
    double step_sum = 0;                               // The sum of `last` when the step began.
    double restarted = 0;   // What counters had reached before their nodes restarted.
    double sample_sum = 0;  // Of all samples of a timing.
    std::map<core::NodeId, Integral> integrals{};
    double sum() const;
    void forget_samples(std::size_t count);
    double rounded_percentile(double part) const;
    std::size_t total_sample_count() const { return forgotten + samples.size(); }
  };
  std::string_view name(record::NameId id) const { return names_[id]; }
  const Series* find_series(std::string_view metric) const;  // Null if no node has reported it.
  const std::map<core::NodeId, double>& recent_success() const;
  void on_metric(const record::Event& event);
  void update_failures(core::NodeId user);
  void on_note(std::string_view text);
  bool keeps_history() const { return !retention_ || retention_->history; }
  void on_restart(core::NodeId node);

  std::vector<record::NodeInfo> nodes_;
  std::vector<NodeRole> roles_;
  outcome::Account account_;
  mutable std::map<core::NodeId, double> success_;  // A cache, and what it is for.
  mutable outcome::Account::RecentVersion success_version_{};
  Series failures_{.is_counter = true};
  std::vector<std::string> names_{""};
  core::Time now_{}, step_began_{};
  std::map<std::string, record::NameId, std::less<>> metrics_;
  std::vector<Series> series_;  // By name, whether or not that is a metric's.
  std::map<record::NameId, std::uint64_t> sent_, dropped_;  // Since the step began.
  std::uint64_t operations_before_step_[3] = {};
  std::set<std::string> notes_;  // Since the step began.
  std::string last_read_, violation_;
  check::History history_;
  std::optional<Retention> retention_;  // Empty: everything.
};

}  // namespace guide
