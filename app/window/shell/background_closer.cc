#include "app/window/shell/background_closer.h"

#include <malloc.h>

#include <utility>

namespace window {

// glibc gives each thread its own arena and keeps freed memory there, and every run has its own
// threads. Two arenas are enough.
BackgroundCloser::BackgroundCloser() { ::mallopt(M_ARENA_MAX, 2); }

BackgroundCloser::~BackgroundCloser() {
  {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  called_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void BackgroundCloser::close_later(std::shared_ptr<void> resource, std::string path) {
  {
    const std::lock_guard lock(mutex_);
    waiting_.push_back({std::move(resource), std::move(path)});
  }
  called_.notify_all();
  if (!thread_.joinable()) thread_ = std::thread([this] { run_worker(); });
}

void BackgroundCloser::run_worker() {
  std::unique_lock lock(mutex_);
  for (;;) {
    called_.wait(lock, [&] { return over_ || !waiting_.empty(); });
    if (waiting_.empty()) return;
    PendingClose last = std::move(waiting_.front());
    waiting_.pop_front();
    working_ = true;
    lock.unlock();
    last.what.reset();
    ::malloc_trim(0);
    lock.lock();
    working_ = false;
    if (!last.path.empty()) closed_paths_.push_back(std::move(last.path));
    called_.notify_all();
  }
}

std::vector<std::string> BackgroundCloser::take_closed_paths() {
  const std::lock_guard lock(mutex_);
  return std::exchange(closed_paths_, {});
}

bool BackgroundCloser::busy() const {
  const std::lock_guard lock(mutex_);
  return working_ || !waiting_.empty() || !closed_paths_.empty();
}

void BackgroundCloser::wait() {
  std::unique_lock lock(mutex_);
  called_.wait(lock, [&] { return waiting_.empty() && !working_; });
}

}  // namespace window
