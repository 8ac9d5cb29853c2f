// The address and thread sanitizers are ten times slower and retain memory, so measurements are
// skipped under them.
#pragma once

#if defined(__has_feature)  // Clang.
inline constexpr bool kSanitized =
    __has_feature(address_sanitizer) || __has_feature(thread_sanitizer);
#elif defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
inline constexpr bool kSanitized = true;
#else
inline constexpr bool kSanitized = false;
#endif
