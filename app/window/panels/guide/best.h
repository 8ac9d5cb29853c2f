// Compares the user's run of a lab with the lab's own solution, using three numbers. Both are computed on a background thread.
#pragma once
#include <atomic>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "labs/engine/session/session.h"

namespace window {

struct RunNumber {
  std::string name, own, best;  // `Time`, `84.2 s`, `41.0 s`
};

class BestRun {
 public:
  // `done_at`: when the last step was completed. `commands`: the user's commands.
  BestRun(guide::Lab lab, std::uint64_t seed, std::shared_ptr<const record::Recording> own, core::Time done_at,
          std::size_t commands);
  ~BestRun();
  BestRun(const BestRun&) = delete;
  BestRun& operator=(const BestRun&) = delete;
  // Empty if not ready or not available.
  const std::vector<RunNumber>& numbers() const;

 private:
  void work(const guide::Lab& lab, std::uint64_t seed, const record::Recording& own, core::Time done_at, std::size_t commands);

  std::vector<RunNumber> numbers_;  // Owned by the thread until it is done.
  std::atomic<bool> done_{false}, cancelled_{false};
  std::thread thread_;
};

}  // namespace window
