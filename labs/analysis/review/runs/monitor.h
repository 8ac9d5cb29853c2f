// Watches a run as an operator would: how the users' requests fare, how busy each node is, and what
// crosses the network. It is a value, so that it can be copied with its world.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <unordered_map>

#include "labs/analysis/review/requirements.h"
#include "labs/engine/world/world.h"

namespace review {

inline double seconds(core::Duration length) { return core::to_ms(length) / 1000; }

struct Request {
  core::Time began{};
  std::optional<core::Time> ended{};
  bool is_write = false, has_failed = false;
  std::uint32_t endpoint = 0, reason = 0;  // Words of its monitor.
};

// Totals since the start of the run, or with since(), of a period.
struct Usage {
  struct Node {
    double busy_seconds = 0;        // With all its workers.
    double calls = 0, retries = 0;  // Messages sent to it.
    double answers = 0, answer_ms = 0;
  };
  core::Duration length{};
  std::vector<Node> nodes{};  // By ID.
  double zone_bytes = 0, region_bytes = 0, user_bytes = 0;

  Usage since(const Usage& earlier) const;
  double utilization(core::NodeId node) const {
    return std::min(1.0, nodes[node].busy_seconds / seconds(length));
  }
};

// Of the requests that began in a period, and have ended or hang.
struct Outcomes {
  struct Tally {
    double requests = 0, failed = 0, total_ms = 0;
    double failed_share() const { return requests > 0 ? failed / requests : 0; }
  };
  Tally all{};
  std::map<std::string, Tally> endpoints{};  // `reads` and `writes` stand for those of a store.
  std::vector<double> latencies_ms{};        // Sorted. Infinite for a failure.
  std::string reason{};                      // The most common one for a failure.
  core::Time last_failure{};                 // When that request began.

  double percentile(double share) const;
};

class Monitor : public record::Listener {
 public:
  // Whatever the users' deadline, a request that takes longer has failed.
  static constexpr core::Duration kHang = std::chrono::seconds(10);
  struct Reaction {
    core::Time at;
    core::NodeId node;
  };

  explicit Monitor(const world::World& world);
  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;

  Usage usage(core::Time now) const;
  Outcomes outcomes(core::Time from, core::Time until, core::Time now,
                    Requirements::Latency::Of of = {}) const;
  // All requests that began before this time have ended or hang.
  core::Time settled_until(core::Time now) const;
  // When nodes have noticed a failure.
  const std::vector<Reaction>& reactions() const { return reactions_; }

 private:
  enum class Meaning : std::uint8_t { none, utilization, duration, detection };
  struct Node {
    bool is_user = false;
    bool has_libraries = false;                 // Their messages are not requests of their own.
    std::set<std::string> writing_endpoints{};  // Of users.
    core::Location location{};
    double step_seconds = 0;
    const world::Kind* pictured = nullptr;  // If only its picture tells how busy its workers are.
    double utilization = 0;                 // Of its workers, as last reported,
    core::Time reported{};                  // and when.
  };

  void on_invocation(const record::Event& event, const core::Invocation& invocation);
  void on_completion(const record::Event& event, const core::Completion& completion);
  void on_send(const record::Event& event, std::size_t bytes);
  void on_metric(const record::Event& event);
  void set_utilization(const record::Event& event, double share);
  std::uint32_t word_for(const std::string& text);

  std::vector<Node> nodes_;        // By ID.
  std::vector<Meaning> meanings_;  // By name.
  std::vector<std::string> words_{""};
  std::vector<Request> requests_;                        // In the order in which they began.
  std::unordered_map<std::uint64_t, std::size_t> open_;  // Their indexes, by operation.
  Usage usage_;
  std::vector<Reaction> reactions_;
};

}  // namespace review
