// Settings and known bugs of a group member.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"
#include "mechanisms/membership/phi_detector.h"

namespace membership {

enum class DetectorType : std::uint8_t { heartbeat, phi, swim };
constexpr auto names(DetectorType) {
  return std::array<std::string_view, 3>{"heartbeat", "phi", "swim"};
}

// Known bugs, each read at exactly one `if`.
struct Flaws {
  bool count_old_heartbeats{};
  bool accept_stale_updates{};
  bool forget_incarnation{};
  bool no_refutation{};
  FIELDS(Flaws, count_old_heartbeats, accept_stale_updates, forget_incarnation, no_refutation)
  static constexpr auto kDeclared = std::array{
      core::Setting{"count_old_heartbeats", "", "", "",
                    "Counts a heartbeat that arrives late or twice as a new sign of life."},
      core::Setting{"accept_stale_updates", "", "", "",
                    "Believes the last message about a member, even if it is older than what the "
                    "node already knows."},
      core::Setting{
          "forget_incarnation", "", "", "",
          "Resets its incarnation on restart, so the others do not accept that it is back."},
      core::Setting{"no_refutation", "", "", "",
                    "A suspected member does not refute the suspicion."}};
};

struct SwimSettings {
  core::Duration ping_timeout = std::chrono::milliseconds(50);
  std::uint32_t indirect_probes = 3;
  double suspicion = 10;
  std::uint32_t updates = 8;
  double spread = 5;
  std::uint32_t reconnect = 5;
  bool self_awareness = false;
  bool dogpile = false;
  bool buddy = false;
  FIELDS(SwimSettings, ping_timeout, indirect_probes, suspicion, updates, spread, reconnect,
         self_awareness, dogpile, buddy)
  static constexpr auto kDeclared = std::array{
      core::Setting{"ping_timeout", "1us", "1h", "",
                    "A ping that is not answered for this long is repeated through helpers.",
                    "500ms"},
      core::Setting{"indirect_probes", "0", "100", "nodes",
                    "How many others are asked to ping a node that does not answer."},
      core::Setting{"suspicion", "0", "100", "",
                    "How long a suspected node has to refute, in intervals, multiplied by log10 of "
                    "the group size. 0: no time."},
      core::Setting{"updates", "1", "1000", "updates",
                    "How many membership updates each message carries."},
      core::Setting{"spread", "1", "100", "",
                    "How often a node forwards each update, multiplied by log10 of the group size, "
                    "rounded up."},
      core::Setting{"reconnect", "0", "1000000", "intervals",
                    "How often a node that is considered dead is pinged again, to notice that a "
                    "partition has healed. 0: never."},
      core::Setting{"self_awareness", "", "", "",
                    "Lifeguard: a node whose own pings often fail is slower to suspect others."},
      core::Setting{"dogpile", "", "", "",
                    "Lifeguard: a suspicion lasts longer unless other nodes confirm it."},
      core::Setting{"buddy", "", "", "",
                    "Lifeguard: each ping tells a suspected node that it is suspected."}};
};

struct Settings {
  DetectorType detector = DetectorType::heartbeat;
  core::Duration interval = std::chrono::milliseconds(200);
  core::Duration timeout = std::chrono::seconds(1);
  PhiDetector::Settings phi;
  SwimSettings swim;
  Flaws flaws;
  FIELDS(Settings, detector, interval, timeout, phi, swim, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"detector", "", "", "",
                    "The failure detector: heartbeats with a fixed timeout or with phi accrual, or "
                    "SWIM's probes."},
      core::Setting{
          "interval", "1ms", "1h", "",
          "How often it sends heartbeats to all nodes; with SWIM, how often it pings one.",
          "1500ms"},
      core::Setting{"timeout", "1ms", "24h", "",
                    "Heartbeat: a node that is silent for this long is considered dead.", "5s"}};

  std::string conflict() const {
    if (detector == DetectorType::heartbeat && timeout <= interval)
      return "timeout (" + core::text(timeout) + ") must be longer than interval (" +
             core::text(interval) + "): every node would be considered dead between two heartbeats";
    if (detector == DetectorType::swim && swim.ping_timeout * 2 > interval)
      return "swim.ping_timeout (" + core::text(swim.ping_timeout) +
             ") must be at most half of interval (" + core::text(interval) +
             "): the helpers need the other half";
    return "";
  }
};

}  // namespace membership
