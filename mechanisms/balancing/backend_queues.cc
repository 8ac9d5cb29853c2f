#include "mechanisms/balancing/backend_queues.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "mechanisms/core/check.h"

namespace balancing {

Weight to_fixed_weight(double weight) { return std::max<Weight>(1, std::llround(weight * 1e6)); }

void CreditQueue::add(BackendIndex place, Weight weight, std::int64_t saved) {
  if (entries_.size() <= place) entries_.resize(place + 1);
  CHECK(entries_[place].weight == 0);
  WeightClass& alike = classes_[weight];
  entries_[place] = {weight, saved - alike.gained};
  alike.members.insert({entries_[place].apart, place});
  weights_ += weight;
}

std::int64_t CreditQueue::remove(BackendIndex place) {
  CHECK(place < entries_.size() && entries_[place].weight != 0);
  const BackendEntry gone = std::exchange(entries_[place], BackendEntry{});
  const auto alike = classes_.find(gone.weight);
  const std::int64_t saved = alike->second.gained + gone.apart;
  alike->second.members.erase({gone.apart, place});
  if (alike->second.members.empty()) classes_.erase(alike);
  weights_ -= gone.weight;
  return saved;
}

BackendIndex CreditQueue::pick() {
  CHECK(!classes_.empty());
  WeightClass* best = nullptr;
  std::int64_t most = 0;
  for (auto& [weight, alike] : classes_) {
    alike.gained += weight;
    const Credit& first = *alike.members.begin();
    const std::int64_t has = alike.gained + first.apart;
    if (best != nullptr &&
        (has < most || (has == most && first.place > best->members.begin()->place)))
      continue;
    best = &alike;
    most = has;
  }
  auto payer = best->members.extract(best->members.begin());
  payer.value().apart -= weights_;
  const BackendIndex picked = payer.value().place;
  entries_[picked].apart = payer.value().apart;
  best->members.insert(std::move(payer));
  return picked;
}

void LeastLoadedQueue::put(BackendIndex place, std::uint32_t open, Weight weight) {
  if (backend_loads_.size() <= place) backend_loads_.resize(place + 1);
  const Load before =
      std::exchange(backend_loads_[place], Load{std::int64_t{open} + 1, weight, place});
  if (before.with_one_more == 0) {
    loads_.insert(backend_loads_[place]);
    return;
  }
  auto moved = loads_.extract(before);
  moved.value() = backend_loads_[place];
  loads_.insert(std::move(moved));
}

void LeastLoadedQueue::remove(BackendIndex place) {
  CHECK(place < backend_loads_.size() && backend_loads_[place].with_one_more != 0);
  loads_.erase(std::exchange(backend_loads_[place], Load{}));
}

BackendIndex LeastLoadedQueue::pick(BackendIndex from) const {
  CHECK(!loads_.empty());
  const Load& emptiest = *loads_.begin();
  const auto behind = loads_.lower_bound({emptiest.with_one_more, emptiest.weight, from});
  return behind != loads_.end() && !emptiest.is_less_loaded(*behind) ? behind->place
                                                                     : emptiest.place;
}

}  // namespace balancing
