// Fixtures for session tests, and helpers that wait for a session's thread.
#pragma once
#include <gtest/gtest.h>

#include <chrono>
#include <thread>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/session/session.h"
#include "labs/engine/world/simulated.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/labs/engine/world/tally_log.h"

namespace session {

using namespace std::chrono_literals;

inline core::Time at(core::Duration since_start) { return core::Time(since_start); }

inline SessionConfig origin(const std::string& lab = "raft-elections") {
  SessionConfig origin;
  origin.lab = catalog::load_lab(lab);
  origin.seed = origin.lab.seed;
  origin.program = "faultline test";
  return origin;
}

// A run in which a promise breaks after ten seconds.
inline SessionConfig broken_origin() {
  SessionConfig origin;
  origin.lab.name = "counting";
  origin.lab.system.groups.push_back({"servers", &tally::tally_kind(), 5, {}, {}});
  origin.lab.system.link.delay = 1ms;
  origin.program = "faultline test";
  return origin;
}

// Its status once it has handled all requests.
inline Status settled(Session& session) {
  // Long labs on a busy machine take more than a minute.
  for (int i = 0; i < 300'000 && session.status().working; ++i) std::this_thread::sleep_for(1ms);
  const Status status = session.status();
  EXPECT_FALSE(status.working) << "it does not come to a stand";
  return status;
}

// Its status once it is idle.
inline Status quiet(Session& session) {
  Status status = settled(session);
  for (int i = 0; i < 50; ++i) {
    std::this_thread::sleep_for(250ms);
    const Status later = session.status();
    if (later.version == status.version && later.speed == 0) return later;
    status = later;
  }
  ADD_FAILURE() << "it never comes to rest";
  return status;
}

}  // namespace session
