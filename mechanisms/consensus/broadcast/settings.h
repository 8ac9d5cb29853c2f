// Broadcast guarantees, known bugs and metrics.
#pragma once
#include "mechanisms/consensus/any_settings.h"
#include "mechanisms/core/metric.h"

namespace broadcast {

// Each level adds one restriction to the previous one.
enum class Guarantee : std::uint8_t {
  best_effort,  // Forbids duplicates, and losing a post whose sender stays reachable.
  reliable,     // Forbids that one live process delivers a post and another never does.
  fifo,         // Forbids delivering a post before an earlier one of the same sender.
  causal,       // Forbids delivering a post before one that its sender had delivered.
  total,        // Forbids that two processes deliver two posts in different orders.
};
constexpr auto names(Guarantee) {
  return std::array<std::string_view, 5>{"best-effort", "reliable", "fifo", "causal", "total"};
}

struct Flaws {
  bool forget_delivered{}, ignore_causes{}, deliver_own_first{};
  FIELDS(Flaws, forget_delivered, ignore_causes, deliver_own_first)
  static constexpr std::array kDeclared{
      core::Setting{"forget_delivered", "", "", "",
                    "Does not record deliveries on disk, and repeats them after a restart."},
      core::Setting{"ignore_causes", "", "", "",
                    "Holds a post back only for earlier posts of the same sender."},
      core::Setting{"deliver_own_first", "", "", "",
                    "Delivers its own posts without waiting for the total order."}};
};

struct Settings {
  Guarantee guarantee = Guarantee::reliable;
  core::Duration resend = std::chrono::milliseconds(200);
  Flaws flaws;
  consensus::AnySettings log;
  FIELDS(Settings, guarantee, resend, flaws, log)
  static constexpr std::array kDeclared{
      core::Setting{"guarantee", "", "", "",
                    "The guarantee for the posts that it sends from now on."},
      core::Setting{
          "resend", "1ms", "1h", "",
          "How often it tells the others which posts it has, so that they resend the rest."}};
};

using Kind = core::Metric::Kind;
inline constexpr core::Metric kDelivered{"broadcast_delivered", Kind::gauge, "posts",
                                         "Posts that it has delivered."};
inline constexpr core::Metric kHeld{"broadcast_held_back",
                                    Kind::gauge,
                                    "posts",
                                    "Posts received but not yet deliverable.",
                                    core::BetterDirection::lower,
                                    "",
                                    "holds back %"};

}  // namespace broadcast
