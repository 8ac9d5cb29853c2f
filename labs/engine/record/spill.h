// For a run that is not being saved: once its memory is full, older parts spill to a temporary run
// file and are read back from there. The file is unlinked, so it disappears with the process, even
// if that is killed.
#pragma once
#include <memory>
#include <string>

#include "labs/engine/record/recording.h"
#include "labs/engine/record/run_store.h"

namespace record {

class Spill {
 public:
  // Create it before the recording receives events, and destroy it before the recording.
  explicit Spill(Recording& recording);
  ~Spill();
  Spill(const Spill&) = delete;
  Spill& operator=(const Spill&) = delete;

  // Whether spilling has begun. Call only from the recording thread.
  bool has_started() const { return began_; }
  // Why the run exceeds its memory budget, or an empty string. Call only from the recording thread.
  std::string error_message() const;
  StoreStatus status() const { return store_ ? store_->status() : StoreStatus{}; }

 private:
  void begin();

  Recording& recording_;
  bool began_ = false;
  std::unique_ptr<RunStore> store_;
  std::string error_;
};

}  // namespace record
