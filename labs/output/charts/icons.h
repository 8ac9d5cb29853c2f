// The icons in use, as characters of Font Awesome 4.7.
#pragma once
#include <array>

namespace charts::icons {

inline constexpr char32_t kBolt = 0xf0e7, kClock = 0xf017, kDatabase = 0xf1c0, kEnvelope = 0xf0e0;
inline constexpr char32_t kEye = 0xf06e, kFirstAid = 0xf0fa, kFlame = 0xf06d, kFork = 0xf074;
inline constexpr char32_t kFunnel = 0xf0b0, kHierarchy = 0xf0e8, kHourglass = 0xf252;
inline constexpr char32_t kLock = 0xf023, kPlus = 0xf067, kPointer = 0xf245, kPower = 0xf011;
inline constexpr char32_t kScissors = 0xf0c4, kServer = 0xf233, kUsers = 0xf0c0;
inline constexpr char32_t kCube = 0xf1b2, kGlobe = 0xf0ac;

inline constexpr std::array kAll{kBolt,      kClock,  kDatabase, kEnvelope, kEye,
                                 kFirstAid,  kFlame,  kFork,     kFunnel,   kHierarchy,
                                 kHourglass, kLock,   kPointer,  kPlus,     kPower,
                                 kScissors,  kServer, kUsers,    kCube,     kGlobe};

}  // namespace charts::icons
