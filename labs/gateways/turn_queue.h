// The clients that have sent more requests than one turn takes. There is one turn for each round of
// the loop, so that a client with a single request waits for one turn, and not for all. While there
// is such a client, most rounds have no turn.
#pragma once
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <deque>
#include <functional>
#include <memory>
#include <utility>

namespace gateways {

class TurnQueue : public std::enable_shared_from_this<TurnQueue> {
 public:
  explicit TurnQueue(asio::io_context& loop) : pause_(loop) {}

  bool empty() const { return turns_.empty(); }
  void push(std::function<void()> turn) {
    turns_.push_back(std::move(turn));
    if (turns_.size() == 1) schedule();
  }
  void note_single_request() { served_single_request_ = true; }
  // For good. Not from within a turn.
  void close() {
    turns_.clear();
    pause_.cancel();
  }

 private:
  static constexpr auto kPause = std::chrono::microseconds(500);

  void schedule() {
    const auto serve = [self = shared_from_this()](std::error_code = {}) {
      if (self->turns_.empty()) return;
      self->turns_.front()();
      self->turns_.pop_front();
      if (!self->turns_.empty()) self->schedule();
    };
    if (!std::exchange(served_single_request_, false)) {
      asio::post(pause_.get_executor(), serve);
      return;
    }
    pause_.expires_after(kPause);
    pause_.async_wait(serve);
  }

  std::deque<std::function<void()>> turns_;
  asio::steady_timer pause_;
  bool served_single_request_ = false;  // Since the last turn.
};

}  // namespace gateways
