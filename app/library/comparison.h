// Reads and compares runs (labs/analysis/compare) on a background thread, with progress and cancellation. Partial results are published
// atomically.
#pragma once
#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "labs/analysis/compare/compared.h"

namespace library {

using compare::Compared;

class Comparison {
 public:
  struct Wanted {
    std::string path, name;
    std::shared_ptr<const record::Recording> recording{};  // If already open; null: read from the path.
  };
  // `on_change` is called on the comparison's own thread. `alignment`: see align().
  Comparison(std::vector<Wanted> runs, std::function<void()> on_change, std::string alignment = std::string(compare::kAtStart));
  ~Comparison();  // Cancels.
  Comparison(const Comparison&) = delete;
  Comparison& operator=(const Comparison&) = delete;

  std::shared_ptr<const Compared> known() const;
  struct Work {
    std::string words;
    double part = 0;
  };
  std::optional<Work> work() const;          // Empty once done or cancelled.
  void cancel();                             // Keeps the partial results.
  void align(const std::string& alignment);  // See labs/analysis/compare/align.h.
  void set_baseline(std::size_t which);
  void wait();  // Blocks until done; for tests.

 private:
  struct Cancelled {};
  void work_off();
  void read(const Wanted& wanted, double from, double share);
  void align_and_part();
  void report_progress(const std::string& words, double part);  // Throws Cancelled.
  void publish(const std::function<void(Compared&)>& change);

  const std::vector<Wanted> wanted_;
  std::function<void()> on_change_;
  mutable std::mutex mutex_;
  std::condition_variable called_;
  std::shared_ptr<const Compared> known_ = std::make_shared<Compared>();
  std::optional<Work> work_ = Work{"Opening", 0};
  std::string alignment_;
  std::size_t baseline_ = 0;
  bool again_ = false, over_ = false, busy_ = true;
  std::atomic<bool> cancelled_{false};
  std::thread thread_;
};

}  // namespace library
