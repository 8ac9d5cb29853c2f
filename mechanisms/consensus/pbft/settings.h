// The settings of a PBFT replica, and the known bugs that can be switched on.
#pragma once
#include <array>
#include <chrono>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace pbft {

// Known bugs, each read at exactly one `if`. A test shows for each that an invariant catches it.
struct Flaws {
  bool small_quorums{};
  bool skip_commit{};
  bool ignore_prepared{};
  FIELDS(Flaws, small_quorums, skip_commit, ignore_prepared)
  static constexpr std::array kDeclared{
      core::Setting{"small_quorums", "", "", "",
                    "Accepts f + 1 matching messages as a quorum, instead of 2f + 1."},
      core::Setting{"skip_commit", "", "", "",
                    "Executes requests that are prepared, without waiting for the commit phase."},
      core::Setting{"ignore_prepared", "", "", "",
                    "Starts a new view without the requests that were prepared in earlier ones."}};
};

struct Settings {
  core::Duration view_timeout = std::chrono::milliseconds(200);
  core::Duration resend = std::chrono::milliseconds(50);
  std::uint32_t checkpoint_every = 100;
  std::uint32_t max_batch = 64;
  std::uint32_t max_in_flight = 4;
  Flaws flaws;
  FIELDS(Settings, view_timeout, resend, checkpoint_every, max_batch, max_in_flight, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"view_timeout", "1ms", "1h", "",
                    "How long a backup waits for progress before it requests a view change. "
                    "Doubles after each view without progress.",
                    "2s"},
      core::Setting{
          "resend", "1ms", "1h", "",
          "After this long without progress, a replica asks the others for what it has missed.",
          "500ms"},
      core::Setting{"checkpoint_every", "1", "100000", "batches",
                    "How often replicas compare their state and discard earlier messages. Must be "
                    "the same on all replicas."},
      core::Setting{"max_batch", "1", "10000", "requests", "Maximum number of requests per batch."},
      core::Setting{"max_in_flight", "1", "1000", "batches",
                    "Maximum number of batches in progress at a time."}};
};

}  // namespace pbft
