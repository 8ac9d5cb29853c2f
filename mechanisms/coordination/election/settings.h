// Settings and known bugs of elections.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"
#include "mechanisms/membership/failure_detector.h"
#include "mechanisms/resilience/backoff.h"

namespace election {

enum class Algorithm : std::uint8_t { bully, ring };
constexpr auto names(Algorithm) { return std::array<std::string_view, 2>{"bully", "ring"}; }

// Known bugs, each read at exactly one `if`.
struct Flaws {
  bool follow_any_leader{};
  bool wait_forever{};
  FIELDS(Flaws, follow_any_leader, wait_forever)
  static constexpr auto kDeclared = std::array{
      core::Setting{"follow_any_leader", "", "", "",
                    "Follows any node that claims to lead, even one below itself."},
      core::Setting{"wait_forever", "", "", "",
                    "Waits forever for the result of an election, even if the winner has died."}};
};

struct Settings {
  Algorithm algorithm = Algorithm::bully;
  core::Duration heartbeat = std::chrono::milliseconds(50);
  core::Duration timeout = std::chrono::milliseconds(200);
  core::Duration answer_timeout = std::chrono::milliseconds(50);
  core::Duration head_start{};
  core::Duration jitter{};
  bool sticky = false;
  std::uint32_t ring_order = 0;
  membership::FailureDetector::Settings detection;
  Flaws flaws;
  FIELDS(Settings, algorithm, heartbeat, timeout, answer_timeout, head_start, jitter, sticky,
         ring_order, detection, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"algorithm", "", "", "",
                    "bully: ask all higher nodes whether they are alive. ring: pass the highest "
                    "number from node to node."},
      core::Setting{"heartbeat", "1ms", "1h", "", "How often a leader sends a heartbeat."},
      core::Setting{"timeout", "1ms", "1h", "",
                    "When a leader has been silent for this long, the others elect a new one.",
                    "2s"},
      core::Setting{"answer_timeout", "1ms", "1h", "",
                    "A node that does not answer for this long is considered dead.", "500ms"},
      core::Setting{"head_start", "0", "1h", "",
                    "A node that loses its leader waits this long for each higher node, so that "
                    "the highest one starts first."},
      core::Setting{"jitter", "0", "1h", "", "An additional random wait, up to this long."},
      core::Setting{"sticky", "", "", "", "Keep a live leader even if a higher node comes back."},
      core::Setting{
          "ring_order", "0", "4294967295", "",
          "0: the ring is in ascending order. Any other value is the seed for a random order."}};

  std::string conflict() const {
    return timeout <= heartbeat
               ? "timeout (" + core::text(timeout) + ") must be longer than heartbeat (" +
                     core::text(heartbeat) + "): every leader would time out between two heartbeats"
               : "";
  }
};

// By the holder's clock, which may run slow while the others run fast.
inline core::Duration safe_part_of_lease(core::Duration lease, double max_drift) {
  return std::chrono::duration_cast<core::Duration>(lease * ((1 - max_drift) / (1 + max_drift)));
}

struct LeaseFlaws {
  bool count_from_grant{};
  bool forget_grant{};
  FIELDS(LeaseFlaws, count_from_grant, forget_grant)
  static constexpr auto kDeclared =
      std::array{core::Setting{"count_from_grant", "", "", "",
                               "A leader measures its lease from the reply instead of the request, "
                               "so it gives up too late."},
                 core::Setting{"forget_grant", "", "", "",
                               "After a restart, a node grants a lease at once, although one that "
                               "it granted before may still be valid."}};
};

struct LeaseSettings {
  core::Duration lease = std::chrono::seconds(1);
  core::Duration answer_timeout = std::chrono::milliseconds(50);
  double max_drift = 0.05;
  bool renew = true;
  resilience::Backoff::Settings retry{.jitter = resilience::Jitter::full,
                                      .base = std::chrono::milliseconds(100),
                                      .cap = std::chrono::seconds(1),
                                      .attempts = 1'000'000};
  LeaseFlaws flaws;
  FIELDS(LeaseSettings, lease, answer_timeout, max_drift, renew, retry, flaws)
  static constexpr auto kDeclared = std::array{
      core::as_period(core::Setting{
          "lease", "10ms", "1h", "",
          "How long a majority promises not to grant a lease to any other node.", "4s"}),
      core::Setting{"answer_timeout", "1ms", "1h", "", "How long a candidate waits for a majority.",
                    "500ms"},
      core::Setting{"max_drift", "0", "0.4", "",
                    "The maximum clock drift, as a fraction. A leader gives up slightly early to "
                    "allow for it."},
      core::Setting{"renew", "", "", "",
                    "A leader renews its lease before it expires. Off: there is an election after "
                    "each lease."}};

  std::string conflict() const {
    return answer_timeout * 4 > lease
               ? "answer_timeout (" + core::text(answer_timeout) +
                     ") must be at most a quarter of lease (" + core::text(lease) +
                     "): a leader could not renew in time"
               : "";
  }
};

}  // namespace election
