// The failure detector for any mechanism that receives regular signs of life. The setting
// `detector` chooses a fixed timeout (timeout_detector.h) or phi accrual (phi_detector.h). A plain
// object: one for each node that is watched.
//
// With `swim` or `lifeguard` it is a fixed timeout too, but the watcher acts on it only when its
// Agent (swim_agent.h) no longer vouches for the node: no other node could reach it either, and it
// has not refuted the suspicion.
#pragma once
#include <variant>

#include "mechanisms/membership/phi_detector.h"
#include "mechanisms/membership/timeout_detector.h"

namespace membership {

class FailureDetector {
 public:
  enum class Method : std::uint8_t { heartbeat, phi, swim, lifeguard };
  friend constexpr auto names(Method) {
    return std::array<std::string_view, 4>{"heartbeat", "phi", "swim", "lifeguard"};
  }
  struct Settings {
    Method detector = Method::heartbeat;
    PhiDetector::Settings phi;
    FIELDS(Settings, detector, phi)
    static constexpr bool kFlattenSettings = true;
    static constexpr std::array kDeclared{
        core::Setting{"detector", "", "", "",
                      "When a silent node is considered dead. heartbeat: after a fixed time. phi: "
                      "when its silence is unusually long. "
                      "swim: when others cannot reach it either, and it does not refute that in "
                      "time. lifeguard: SWIM with Lifeguard's "
                      "corrections."}};
    bool runs_swim() const { return detector == Method::swim || detector == Method::lifeguard; }
  };

  FailureDetector() = default;  // Watches nobody.
  // Heartbeats are expected every `interval`. Phi ignores `timeout`.
  FailureDetector(const Settings& settings, core::Duration interval, core::Duration timeout,
                  core::Time now) {
    if (settings.detector == Method::phi) chosen_ = PhiDetector(settings.phi, interval, now);
    else chosen_ = TimeoutDetector(timeout, now);
  }

  void on_heartbeat(core::Time now) {
    std::visit([now](auto& detector) { detector.on_heartbeat(now); }, chosen_);
  }
  // When the node will be considered dead, unless a heartbeat arrives first.
  core::Time deadline() const {
    return std::visit([](const auto& detector) { return detector.deadline(); }, chosen_);
  }
  bool suspects(core::Time now) const { return now >= deadline(); }
  // 0 with a fixed timeout.
  double phi(core::Time now) const {
    const auto* const detector = std::get_if<PhiDetector>(&chosen_);
    return detector != nullptr ? detector->phi(now) : 0;
  }
  friend bool operator==(const FailureDetector&, const FailureDetector&) = default;

 private:
  std::variant<TimeoutDetector, PhiDetector> chosen_;
};

}  // namespace membership
