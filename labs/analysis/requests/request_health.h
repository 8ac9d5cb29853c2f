// How the users' requests fare, by endpoint, and where and why they fail.
#pragma once
#include <map>
#include <string>
#include <unordered_map>

#include "labs/engine/record/event.h"

namespace requests {

struct EndpointHealth {
  std::uint64_t served = 0, failed = 0;
  std::map<std::string, std::uint64_t> reasons{};  // Of the failures, as their callers gave them.

  double failed_share() const;
  std::string main_reason() const;  // Empty if no failure has one.
};

// Counts the requests that both begin and end in the events that it is given.
class RequestHealth : public record::Listener {
 public:
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override;

  // By endpoint; core::kStoreRequests stands for gets, puts and the like.
  const std::map<std::string, EndpointHealth>& endpoints() const { return endpoints_; }
  EndpointHealth total() const;
  // "84 % of `checkout` requests fail: `payment` does not answer in time", for the endpoint that
  // fares worst. Empty unless at least this share of its requests fail for a known reason.
  std::string diagnosis(double min_share) const;

 private:
  std::unordered_map<std::uint64_t, std::string> open_;  // The endpoint of each operation.
  std::map<std::string, EndpointHealth> endpoints_;
};

}  // namespace requests
