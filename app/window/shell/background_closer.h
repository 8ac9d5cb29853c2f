// Destroys slow-to-close objects on a background thread so that no frame waits: a world's thread
// must stop, and a run of ten million events has a gigabyte to free.
#pragma once
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace window {

class BackgroundCloser {
 public:
  BackgroundCloser();
  ~BackgroundCloser();  // Waits until everything is closed.
  BackgroundCloser(const BackgroundCloser&) = delete;
  BackgroundCloser& operator=(const BackgroundCloser&) = delete;

  // Pass readers before the objects they read. `path`: the run file that is finalized by closing
  // it; this may be an unused file whose run could not be created.
  void close_later(std::shared_ptr<void> resource, std::string path = {});
  // Paths that have been closed. Each is returned once.
  std::vector<std::string> take_closed_paths();
  bool busy() const;  // Something is closing, or take_closed_paths() has not reported it yet.
  void wait();        // Blocks until everything is closed.

 private:
  struct PendingClose {
    std::shared_ptr<void> what;
    std::string path;
  };
  void run_worker();

  mutable std::mutex mutex_;
  std::condition_variable called_;
  std::deque<PendingClose> waiting_;
  std::vector<std::string> closed_paths_;
  bool working_ = false, over_ = false;
  std::thread thread_;  // Started on first use.
};

}  // namespace window
