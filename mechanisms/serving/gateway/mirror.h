// Shadow traffic: a copy of a request goes to a group that is on trial, as with Envoy's request mirroring. Its answer is compared with the real one, as in Twitter's Diffy, and discarded. The copy is marked, so that whatever stands between it and a store skips its writes.
//
// Guarantee: no request waits for its copy. If too many copies are open, no more are made.
#pragma once
#include <map>

#include "mechanisms/serving/gateway/route_table.h"
#include "mechanisms/serving/upstreams.h"
#include "mechanisms/serving/worker_pool.h"

namespace serving {

inline constexpr core::Metric kMirrored{"shadow_requests_total", core::Metric::Kind::counter,
                                        "requests",
                                        "Copies of requests that were sent to a shadow."};
inline constexpr core::Metric kShadowMismatches{
    "shadow_mismatches_total",
    core::Metric::Kind::counter,
    "requests",
    "Requests that the shadow answered differently, or not at all.",
    core::BetterDirection::lower,
    {},
    "shadow differs %/s"};

class Mirror {
 public:
  static constexpr UpstreamClient::Tag kTagBit = 1ull << 62;  // Set in the tags of the copies.
  static constexpr std::size_t kMaxOpen = 1000;

  // If the route asks for one.
  void send_copy(Step& step, Upstreams& upstreams, const PlannedRoute& route, Ticket ticket,
                 const Request& request);
  // Of a request or of its copy, in any order.
  void on_result(Step& step, const UpstreamClient::Result& result);
  // For each route, the latest pair of answers. One that differs stays for a while.
  std::vector<core::Comparison> comparisons() const;
  void clear_comparisons() { latest_.clear(); }
  friend bool operator==(const Mirror&, const Mirror&) = default;

 private:
  struct AnswerPair {
    std::string route;
    std::optional<Reply> real{}, shadow{};
    friend bool operator==(const AnswerPair&, const AnswerPair&) = default;
  };
  struct Example {
    core::Comparison comparison;
    std::uint64_t shown_until = 0;  // In samples.
    friend bool operator==(const Example&, const Example&) = default;
  };
  void compare(Step& step, const AnswerPair& pair);

  std::map<Ticket, AnswerPair> open_;
  std::map<std::string, Example> latest_;  // By route.
};

}  // namespace serving
