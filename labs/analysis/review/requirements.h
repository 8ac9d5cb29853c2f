// What a system must do, in the words of a design's `requirements` block:
//
//   load = "2,000/s, peaks of 5,000/s, 10 % writes"
//   latency = "99 % under 250 ms"
//   availability = "99.9 %"
//   consistency = "read your own writes"
//   survive = "the loss of one zone, within 5 s"
//   rules = "at most 10 sold; each pay adds 1 to charged:{key}; mail is at most 5 s behind"
//   budget = "$6,000 a month"
//   users = "us-east-1, eu-west-1"
//   data = "500 GB"
#pragma once
#include <array>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "labs/guide/requirements/rules.h"

namespace review {

using guide::BadRequirement;
using guide::RequirementField;

enum class Consistency : std::uint8_t {
  eventual,
  monotonic_reads,
  read_your_writes,
  causal,
  linearizable,
  serializable
};
constexpr auto names(Consistency) {
  return std::array<std::string_view, 6>{"eventual", "monotonic reads", "read your own writes",
                                         "causal",   "linearizable",    "serializable"};
}

// Up to `region`, each includes those before it.
enum class Disaster : std::uint8_t {
  restart,  // Any node crashes, and comes back.
  node,     // Any node is lost for good.
  zone,
  region,
  partition,  // The users of each region are cut off with it, or with a minority. Includes `node`.
};
constexpr auto names(Disaster) {
  return std::array<std::string_view, 5>{"restart", "node", "zone", "region", "partition"};
}

struct Requirements {
  struct Latency {
    enum class Of : std::uint8_t { requests, reads, writes };
    double share = 0.99;
    core::Duration limit{};
    Of of{};                 // `99 % of writes under 5 ms`
    std::string endpoint{};  // `99 % of checkout under 1 s`, in lower case.
  };
  struct Survival {
    Disaster disaster{};
    core::Duration within = std::chrono::seconds(10);  // 0: `without errors`.
    bool may_lose_writes = false;                      // `, may lose writes`
    bool is_of_two_nodes = false;                      // With Disaster::node.
    bool includes_peak = true;                         // Unless it says `at the usual load`.
    core::Duration longest_wait{};  // The time that is given beside `without errors`, if any.
  };

  double load = 0, peak = 0;            // Requests per second, of all users together.
  std::vector<double> lower_peaks{};    // If several are stated.
  double peak_seconds = 3600;           // In each week. They are taken to come in one stretch.
  double shortest_peak = 3600;          // In seconds, of one that comes by itself.
  std::optional<double> write_share{};  // Empty: as the system's users have it.
  std::vector<core::Region> users{};    // Likewise.
  double data_bytes = 0;
  std::optional<Latency> latency{};          // At the peak.
  std::vector<Latency> further_latencies{};  // Each is judged in runs of its own.
  std::optional<double> availability{};      // The share of requests that are served.
  std::optional<Consistency> consistency{};
  std::optional<Survival> survival{};
  std::vector<world::Rule> rules{};
  std::optional<double> budget{};  // Dollars a month.

  bool must_survive_at_peak() const { return survival && survival->includes_peak && peak > load; }
};

// The lines of a block, by key. An empty text is the same as none.
using Entries = std::map<std::string, std::string>;

std::span<const RequirementField> requirement_fields();

// Only the load must be given. Throws BadRequirement.
Requirements parse_requirements(const Entries& entries);
// Leaves out those that it cannot read, and lists them. A light load stands in for an unreadable one.
Requirements parse_readable_requirements(Entries entries, std::vector<BadRequirement>& unread);

}  // namespace review
