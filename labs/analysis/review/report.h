// What a review has found, as plain data for the window, the terminal, HTML and JSON. Sentences have
// the names of groups in backticks. Where the required load was too high to run, the evidence
// says that the figure is an estimate.
#pragma once
#include <algorithm>
#include <array>
#include <optional>

#include "labs/analysis/review/evidence.h"
#include "labs/engine/outcome/contention.h"
#include "mechanisms/core/design/remedy.h"

namespace review {

struct LoadPoint {
  double rate = 0, served = 0;  // Per second.
  // The tail is the percentile of the latency requirement, or else the 99th. In it, a failed request
  // counts as if it had taken for ever, so it can be infinite.
  double median_ms = 0, tail_ms = 0;
  bool holds = false;
  bool waits_grow = false;     // So the figures above depend on how long it has run.
  bool is_over_limit = false;  // They will grow once the burst of a rate limit is used up.
  bool is_rough = false;       // A node is so busy that a longer run may have a far longer tail.
  double tail_error = 0;       // Of a rough one: two standard errors, as a share of it.
  bool is_fragile = false;     // It has these figures until a burst brings it down for good.
  std::string busiest{};       // The group of the busiest node,
  double utilization = 0;      // and how busy that is, from 0 to 1.
  // A lock or a pool that is fuller than that, by an estimate from its waits. Or the link that fills it.
  std::string queue{};  // "lock at `locks`"
  double queue_utilization = 0;
  // Or the rows of a store, if they hold up a larger share of its attempts than that.
  std::optional<outcome::Contention> contention{};
  std::string behind{};  // A subscriber or a relay whose backlog grows.
  Evidence run{};        // For the latencies,
  Evidence load_run{};   // and for the rest. They differ if rare requests had to be timed.

  // Why its figures would not last, in a few words. Empty if they would.
  std::string unsettled() const {
    return holds || !waits_grow ? "" : is_over_limit ? "above a rate limit" : "the queue grows";
  }
};

struct LoadTest {
  std::vector<LoadPoint> curve{};  // By rate.
  double knee = 0;                 // The highest rate that held.
  std::string saturates{};         // The group that does so first. Empty: none was found.
  std::string full_queue{};        // Or the lock or pool, as in LoadPoint.
  std::optional<outcome::Contention> contention{};  // Or the rows.
  std::string tenfold{};  // What gives way at ten times the load. Empty: not measured.
  Evidence tenfold_run{};
};

enum class FaultType : std::uint8_t {
  node_dies,
  slow,
  cut_off,
  restart,
  zone_lost,
  region_lost,
  partition,
  two_nodes_die
};
constexpr auto names(FaultType) {
  return std::array<std::string_view, 8>{"one node dies",     "it is slow",
                                         "it is cut off",     "one node restarts",
                                         "it is lost",        "it is lost as a whole",
                                         "it is partitioned", "two nodes die"};
}

struct FaultResult {
  enum class Harm : std::uint8_t { none, some, severe };
  FaultType type{};
  std::string target;  // A group, a zone or a region.
  Harm harm{};
  std::string notice{};  // A few words: "nothing", "1.9 s of errors", "no checkout".
  std::string detail{};  // Sentences, which include the figures below.
  std::optional<core::Duration> detection{};  // Empty: no node has reacted.
  std::optional<core::Duration> recovery{};   // Empty: not while the fault lasted.
  std::optional<std::uint64_t>
      lost_writes{};           // Acknowledged ones, in `loss_run`. Empty: not measured.
  bool endangers_data = true;  // Otherwise its victims keep nothing that requests write.
  Evidence run{}, loss_run{};
};

// Three faults at once are not drawn, so no review can vouch for more.
inline constexpr double kMaxAvailability = 99.999 / 100;

struct Availability {
  struct Cause {
    std::string title;            // "A node of `payment` fails"
    double per_year = 0;          // 0: it goes on all the time.
    double downtime_seconds = 0;  // In a year, as if all requests failed for this long.
    std::size_t runs = 0;
    Evidence worst{};
  };
  std::string requests{};  // The class of requests that is served least: "`checkout` requests".
  double estimate = 0, low = 0, high = 0;  // With 95 % confidence.
  double of_all = 0;                       // The estimate for all requests together.
  std::vector<Cause> causes{};             // The worst first.
};

struct Cost {
  struct Item {
    std::string title, amount;  // "`payment`", "3 nodes"
    double dollars = 0;
  };
  std::vector<Item> items{};
  double nodes = 0, storage = 0, traffic = 0;  // Dollars a month.
  double outage_hour = 0;                      // If all requests fail for an hour.
  std::optional<double> outages{};             // Expected in a month. Not part of the total.
  Evidence run{};
  double total() const { return nodes + storage + traffic; }
};

// Why a requirement is missed, or a danger that no requirement covers.
struct Weakness {
  using Type = core::Weakness;
  Type type{};
  std::string group;  // Where it is.
  std::string sentence;
  Evidence run{};
};

// A change that was run.
struct Fix {
  std::vector<std::string> changes;  // "Add 2 nodes to `payment`"
  std::string effect;                // A few words: "190 ms"
  std::string sentence;              // The verdict with the fix.
  bool is_enough = false;            // Otherwise it only comes closer, or breaks another.
  bool breaks_another = false;       // Of the requirements that were met.
  double dollars = 0;                // More each month; may be negative.
  double latency_ms = 0;             // More at the tail, under the usual load; likewise.
  std::string system;                // The new `system` block.
  std::vector<LoadPoint> curve{};    // For load and latency.
  Evidence run{};
};

enum class Topic : std::uint8_t {
  load,
  latency,
  availability,
  consistency,
  survival,
  rules,
  budget
};
constexpr auto names(Topic) {
  return std::array<std::string_view, 7>{"load",    "latency", "availability", "consistency",
                                         "survive", "rules",   "budget"};
}

enum class Status : std::uint8_t { pending, met, missed, not_measured };
constexpr auto names(Status) {
  return std::array<std::string_view, 4>{"pending", "met", "missed", "not measured"};
}

struct Verdict {
  Topic topic{};
  std::string title{};  // "Survives a zone"
  Status status{};
  std::string figure{};  // A few words: "410 ms"
  std::string sentence{};
  Evidence run{};
  std::optional<Fix> fix{};
};

struct Report {
  std::string title;
  std::vector<Verdict> verdicts{};  // One for each requirement, from the start.
  LoadTest load{};
  std::vector<FaultResult> faults{};
  std::optional<Availability> availability{};
  std::optional<Cost> cost{};
  std::vector<Weakness> weaknesses{};
  std::size_t runs = 0;
  double progress = 0;     // From 0 to 1.
  std::string activity{};  // "Crashing each group"
  bool is_complete = false;
  bool is_thorough = true;  // As in its options.

  std::size_t count(Status status) const {
    return static_cast<std::size_t>(std::ranges::count(verdicts, status, &Verdict::status));
  }
  bool passes() const { return !verdicts.empty() && count(Status::met) == verdicts.size(); }
};

}  // namespace review
