// Waits for several answers that arrive in any order.
#pragma once
#include <functional>
#include <memory>
#include <vector>

namespace gateways {

// Returns a function to be called once for each index below `count`. After the last, `then` gets
// all values in order.
template <class T>
std::function<void(std::size_t, T)> gather_answers(
    std::size_t count, std::function<void(const std::vector<T>&)> then) {
  if (count == 0) then({});
  struct State {
    std::size_t missing;
    std::vector<T> values;
    decltype(then) done;
  };
  return [state = std::make_shared<State>(State{count, std::vector<T>(count), std::move(then)})](
             std::size_t index, T value) {
    state->values[index] = std::move(value);
    if (--state->missing == 0) state->done(state->values);
  };
}

}  // namespace gateways
