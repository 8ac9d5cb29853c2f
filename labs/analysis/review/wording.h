// Figures as a review's sentences have them: with no more digits than a simulation can vouch for.
#pragma once
#include <string>

#include "mechanisms/core/time.h"

namespace review {
struct LoadPoint;
}

namespace review::wording {

std::string group(const std::string& name);      // `payment`
std::string rate(double per_second);             // 6,400/s
std::string milliseconds(double ms);             // 4.2 ms, 410 ms, 1.4 s
std::string time(core::Duration length);         // Likewise.
std::string percent(double share);               // 38 %, 0.25 %
std::string nines(double share);                 // 99.952 %
std::string dollars(double amount);              // $4,900
std::string because(const std::string& reason);  // The end of a sentence: `: REASON.` or `.`

// What is fullest there: "`api` 40 % busy", "the lock at `locks` about 75 % in use".
std::string fullest_of(const LoadPoint& point);

}  // namespace review::wording
