// For std::visit: one function per alternative.
#pragma once

namespace charts {

template <class... F>
struct Cases : F... {
  using F::operator()...;
};
template <class... F>
Cases(F...) -> Cases<F...>;

}  // namespace charts
