// Reduces a failing set to a small subset that still fails. It shortens the runs that `fuzz` and
// the review find, and with `faultline shrink`, a user's.
#pragma once
#include <cstddef>
#include <functional>
#include <vector>

namespace check {

// Zeller and Hildebrandt's ddmin (Simplifying and Isolating Failure-Inducing Input, 2002), using
// complements. Returns which of `count` items remain, in order. `fails` tests whether a subset
// still fails; the full set is assumed to. Removing any one remaining item made the failure
// disappear.
std::vector<std::size_t> delta_debug(
    std::size_t count, const std::function<bool(const std::vector<std::size_t>&)>& fails);

// The same for a list, such as one of commands or faults. `fails` takes a shorter list.
template <class Item, class Fails>
std::vector<Item> shrink_list(const std::vector<Item> items, const Fails& fails) {
  const auto sublist = [&](const std::vector<std::size_t>& indexes) {
    std::vector<Item> some;
    for (const std::size_t i : indexes) some.push_back(items[i]);
    return some;
  };
  return sublist(
      delta_debug(items.size(), [&](const auto& indexes) { return fails(sublist(indexes)); }));
}

}  // namespace check
