// An ordered, lossless channel of batches over a network that is neither. The receiver pulls: each
// request acknowledges what has arrived and says how much more fits. This credit is how
// backpressure travels upstream.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "mechanisms/core/time.h"

namespace streams {

template <class Batch>
class Outbox {
 public:
  void push(Batch batch) {
    load_ += batch.credit_cost();
    batches_.push_back(std::move(batch));
  }
  // Drops the batches that are numbered below `next`.
  void acknowledge(std::uint64_t next) {
    auto end = batches_.begin();
    for (; first_ < next && end != batches_.end(); ++first_, ++end) load_ -= end->credit_cost();
    batches_.erase(batches_.begin(), end);
  }
  // The oldest batches. The last of them may exceed the credit.
  std::vector<Batch> peek(std::size_t credit = SIZE_MAX) const {
    auto end = batches_.begin();
    for (std::size_t used = 0; used < credit && end != batches_.end(); ++end)
      used += end->credit_cost();
    return {batches_.begin(), end};
  }
  std::uint64_t first_sequence() const { return first_; }
  std::size_t credit_cost() const { return load_; }

 private:
  std::vector<Batch> batches_;
  std::uint64_t first_ = 0;  // The number of the oldest batch.
  std::size_t load_ = 0;
};

class Receiver {
 public:
  // Whether to send a request now. One is in flight at a time, and is repeated if it gets no reply.
  bool try_request(core::Time now) {
    if (requested_ && now >= *requested_ && now < *requested_ + kRetry) return false;
    requested_ = now;
    return true;
  }
  // Returns the batches of a reply that are new.
  template <class Batch>
  std::span<const Batch> accept(std::uint64_t first, const std::vector<Batch>& batches) {
    requested_.reset();
    if (first > next_ || next_ - first >= batches.size()) return {};
    const auto fresh = std::span(batches).subspan(next_ - first);
    next_ += fresh.size();
    return fresh;
  }
  std::uint64_t next_sequence() const { return next_; }

 private:
  static constexpr std::chrono::milliseconds kRetry{150};
  std::uint64_t next_ = 0;
  std::optional<core::Time> requested_;
};

}  // namespace streams
