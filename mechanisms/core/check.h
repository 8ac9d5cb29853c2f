// CHECK(condition): an assertion that is always on. A failure means a bug in our code, never bad
// input. It throws, and is caught only at the step boundary: the node crashes, and the recording
// shows where.
#pragma once
#include <stdexcept>

namespace core {

struct CheckFailed : std::logic_error {
  using std::logic_error::logic_error;
};

[[noreturn]] void check_failed(const char* condition, const char* file, int line);

}  // namespace core

#define CHECK(condition) \
  ((condition) ? static_cast<void>(0) : ::core::check_failed(#condition, __FILE__, __LINE__))
