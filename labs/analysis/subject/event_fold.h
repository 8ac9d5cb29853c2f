// Folds a run's events into a state that can be read at any moment, also an earlier one.
#pragma once
#include <algorithm>
#include <vector>

#include "labs/analysis/subject/scene.h"
#include "mechanisms/core/codec.h"

namespace subject {

// A BoardBuilder. State is a bounded value with apply(scene, event, body) and board(scene).
template <class State>
class EventFold {
 public:
  Board operator()(const Scene& scene) {
    const std::size_t target = scene.moment.rows;
    const std::size_t nearest = std::min(target / stride_, checkpoints_.size() - 1);
    if (target < rows_ || nearest * stride_ > rows_) {
      state_ = checkpoints_[nearest];
      rows_ = nearest * stride_;
    }
    scene.run.visit(rows_, std::min(target, rows_ + kRowsPerCall),
                    [&](const record::Event& event, core::BytesView body) {
                      try {
                        state_.apply(scene, event, body);
                      } catch (const core::Malformed&) {}  // The run may come from elsewhere.
                      if (++rows_ == checkpoints_.size() * stride_) add_checkpoint();
                    });
    Board board = state_.board(scene);
    board.is_partial = rows_ < target;
    return board;
  }

 private:
  static constexpr std::size_t kRowsPerCall = 200'000, kMaxCheckpoints = 16;

  // A longer run gets sparser checkpoints, not more of them.
  void add_checkpoint() {
    checkpoints_.push_back(state_);
    if (checkpoints_.size() < kMaxCheckpoints) return;
    for (std::size_t i = 1; i < kMaxCheckpoints / 2; ++i)
      checkpoints_[i] = std::move(checkpoints_[2 * i]);
    checkpoints_.resize(kMaxCheckpoints / 2);
    stride_ *= 2;
  }

  State state_;
  std::size_t rows_ = 0;                     // How many are in `state_`.
  std::vector<State> checkpoints_{State()};  // The state after each multiple of `stride_` rows.
  std::size_t stride_ = 4096;
};

}  // namespace subject
