// Multi-key requests. Across a gateway, only a limited number of their keys is outstanding at a
// time, request by request. A client that keeps asking for thousands of keys thus neither floods
// the cluster nor delays single-key requests.
#pragma once
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "labs/gateways/connection_server.h"

namespace gateways {

class MultiKeyScheduler {
 public:
  using DoneCallback = std::function<void(std::string)>;
  struct Request {
    Reply reply;
    std::size_t count = 0;  // The number of keys, at least one.
    std::size_t bytes = 0;  // Memory that the request holds while it is open.
    bool writes = false;    // Continues even if the client has left.
    // Starts one key; `done` is called later, from the loop.
    std::function<void(std::size_t which, DoneCallback done)> begin;
    // The first failed reply becomes the reply to the whole request.
    bool (*failed)(const std::string& reply);
    std::string (*join)(const std::vector<std::string>& replies);  // In the order of the keys.
    bool at_once = false;  // It is part of a transaction: none of its keys may wait.
  };
  void submit(Request request);

 private:
  static constexpr std::size_t kAtOnce = 100;
  static constexpr std::size_t kFew = 16;  // Requests with this few keys skip the queue.
  struct ActiveRequest : Request {
    explicit ActiveRequest(Request request) : Request(std::move(request)), replies(count) {}
    std::vector<std::string> replies;
    std::size_t next = 0, open = 0;  // The next key to start, and the number outstanding.
  };
  void start_next_key(const std::shared_ptr<ActiveRequest>& item);
  void end(const std::shared_ptr<ActiveRequest>& item, std::size_t which, std::string reply);
  void start_waiting();

  std::size_t open_ = 0;                                // Outstanding keys of all requests.
  std::deque<std::shared_ptr<ActiveRequest>> waiting_;  // Requests with keys left to start.
};

}  // namespace gateways
