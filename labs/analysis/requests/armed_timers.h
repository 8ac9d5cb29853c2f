// Pairs the event of a timer that fires with the event that has set it.
#pragma once
#include <map>
#include <optional>
#include <tuple>

#include "labs/engine/record/event.h"
#include "mechanisms/core/codec.h"

namespace requests {

class ArmedTimers {
 public:
  struct Armed {
    record::Event arm;
    core::Time due;
  };

  // For an `arm` event, which sets or cancels a timer. Throws core::Malformed.
  void note(const record::Event& arm, core::BytesView body);
  // For a `timer` event. Nullopt if that timer was set before the first event that was noted.
  std::optional<Armed> take(const record::Event& timer);

 private:
  // A `timer` event has its key only as a double, which several large keys may share.
  using Name = std::tuple<core::NodeId, record::NameId, double>;
  std::map<Name, std::map<std::uint64_t, Armed>> timers_;  // And then by their exact keys.
};

}  // namespace requests
