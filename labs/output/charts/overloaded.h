// For std::visit: one function per alternative.
#pragma once

namespace charts {

template <class... F>
struct Overloaded : F... {
  using F::operator()...;
};
template <class... F>
Overloaded(F...) -> Overloaded<F...>;

}  // namespace charts
