// The settings of a gossiping node, and the known bugs that can be switched on.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace gossip {

enum class SpreadMethod : std::uint8_t { anti_entropy, rumors, flood };
constexpr auto names(SpreadMethod) {
  return std::array<std::string_view, 3>{"anti_entropy", "rumors", "flood"};
}
enum class ExchangeMode : std::uint8_t { push, pull, push_pull };
constexpr auto names(ExchangeMode) {
  return std::array<std::string_view, 3>{"push", "pull", "push_pull"};
}
enum class StopRule : std::uint8_t { counter, coin };
constexpr auto names(StopRule) { return std::array<std::string_view, 2>{"counter", "coin"}; }

// Known bugs, each read at exactly one `if`.
struct Flaws {
  bool spread_forever{};
  bool forget_old_rumors{};
  bool forget_sequence{};
  FIELDS(Flaws, spread_forever, forget_old_rumors, forget_sequence)
  static constexpr auto kDeclared = std::array{
      core::Setting{"spread_forever", "", "", "",
                    "Spreads a rumor forever, even when every node knows it."},
      core::Setting{"forget_old_rumors", "", "", "",
                    "Forgets a rumor when it stops spreading it, and treats it as new when it "
                    "hears it again."},
      core::Setting{"forget_sequence", "", "", "",
                    "A node forgets everything on restart, and numbers its rumors from 1 again."}};
};

struct Settings {
  SpreadMethod spread = SpreadMethod::rumors;
  ExchangeMode exchange = ExchangeMode::push;
  core::Duration interval = std::chrono::milliseconds(100);
  std::uint32_t fanout = 1;
  std::uint32_t stop_after = 2;
  StopRule stop_rule = StopRule::counter;
  bool feedback = true;
  std::uint32_t backup = 0;
  core::Duration update_interval{};
  Flaws flaws;
  FIELDS(Settings, spread, exchange, interval, fanout, stop_after, stop_rule, feedback, backup,
         update_interval, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"spread", "", "", "",
                    "anti_entropy: keep comparing everything that is known. rumors: spread new "
                    "items until they are old. flood: "
                    "send everything to every node at once."},
      core::Setting{"exchange", "", "", "",
                    "Whether a node pushes what it knows, pulls what its peer knows, or both."},
      core::Setting{"interval", "1ms", "1h", "",
                    "The length of a round. Each node starts one exchange per round."},
      core::Setting{"fanout", "1", "1000", "nodes",
                    "How many peers a node contacts in each round."},
      core::Setting{"stop_after", "1", "1000", "",
                    "Rumors: a node stops spreading a rumor after this many redundant sends."},
      core::Setting{"stop_rule", "", "", "",
                    "Rumors: whether a node counts up to `stop_after`, or stops with probability "
                    "1/`stop_after` each time."},
      core::Setting{
          "feedback", "", "", "",
          "Rumors: the peer reports what it already knew. Off: every send counts as redundant."},
      core::Setting{
          "backup", "0", "1000000", "rounds",
          "Rumors: how often anti-entropy looks for nodes that a rumor has missed. 0: never."},
      core::Setting{"update_interval", "0", "1h", "",
                    "Average time between new rumors at each node. 0: only on command."}};
};

}  // namespace gossip
