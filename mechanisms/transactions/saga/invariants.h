// The invariants of sagas (service.h), checked after every step of any service.
#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "mechanisms/transactions/saga/service.h"

namespace saga {

class ServiceInvariants {
 public:
  // `all` is in group order, with null for a service that is down. Describes the invariant that the
  // step of `all[stepped]` violated, or returns an empty string.
  std::string after(std::span<const Service* const> nodes, std::size_t stepped);

 private:
  struct LastState {
    std::uint64_t life = 0;
    std::map<std::pair<SagaId, std::uint32_t>, bool> undone;  // For each step known to the service.
  };
  std::vector<Service::SagaEvent> new_events(const Service& service, std::size_t which);
  std::string check_event(const Service::SagaEvent& news, const std::string& name);

  enum class State : std::uint8_t { done, undone };
  std::map<SagaId, std::map<std::uint32_t, State>> steps_;  // For sagas that have not ended.
  std::vector<std::uint64_t> last_event_;                   // By service: the last report seen.
  std::vector<LastState> last_states_;                      // By service.
  std::vector<std::int64_t> changes_;  // By service: the expected net change to its accounts.
};

}  // namespace saga
