#include "labs/analysis/requests/armed_timers.h"

#include <algorithm>

namespace requests {

void ArmedTimers::note(const record::Event& arm, core::BytesView body) {
  const auto timer = core::decode<record::TimerSetting>(body);
  const Name name{arm.node, arm.type, static_cast<double>(timer.key)};
  std::map<std::uint64_t, Armed>& namesakes = timers_[name];
  if (timer.due == core::kStart) namesakes.erase(timer.key);
  else namesakes.insert_or_assign(timer.key, Armed{arm, timer.due});
  if (namesakes.empty()) timers_.erase(name);
}

// Of those with the same name, it is the one that is due first.
std::optional<ArmedTimers::Armed> ArmedTimers::take(const record::Event& timer) {
  const auto found = timers_.find({timer.node, timer.type, timer.value});
  if (found == timers_.end()) return std::nullopt;
  std::map<std::uint64_t, Armed>& namesakes = found->second;
  const auto first =
      std::ranges::min_element(namesakes, {}, [](const auto& entry) { return entry.second.due; });
  if (first->second.due > timer.at) return std::nullopt;
  const Armed armed = namesakes.extract(first).mapped();
  if (namesakes.empty()) timers_.erase(found);
  return armed;
}

}  // namespace requests
