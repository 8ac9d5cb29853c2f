// The settings of a gossiping node, and the known bugs that can be switched on.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace gossip {

enum class Spread : std::uint8_t { anti_entropy, rumours, flood };
constexpr auto names(Spread) { return std::array<std::string_view, 3>{"anti_entropy", "rumours", "flood"}; }
enum class Exchange : std::uint8_t { push, pull, push_pull };
constexpr auto names(Exchange) { return std::array<std::string_view, 3>{"push", "pull", "push_pull"}; }
enum class Tiring : std::uint8_t { counter, coin };
constexpr auto names(Tiring) { return std::array<std::string_view, 2>{"counter", "coin"}; }

// Known bugs, each read at exactly one `if`.
struct Flaws {
  bool never_tired{};
  bool forget_old_rumours{};
  bool forget_numbers{};
  FIELDS(Flaws, never_tired, forget_old_rumours, forget_numbers)
  static constexpr auto kDeclared = std::array{
      core::Setting{"never_tired", "", "", "", "Spreads a rumour forever, even when every node knows it."},
      core::Setting{"forget_old_rumours", "", "", "",
                    "Forgets a rumour when it stops spreading it, and treats it as new when it hears it again."},
      core::Setting{"forget_numbers", "", "", "", "A node forgets everything on restart, and numbers its rumours from 1 again."}};
};

struct Settings {
  Spread spread = Spread::rumours;
  Exchange exchange = Exchange::push;
  core::Duration interval = std::chrono::milliseconds(100);
  std::uint32_t fanout = 1;
  std::uint32_t interest = 2;
  Tiring tiring = Tiring::counter;
  bool feedback = true;
  std::uint32_t backup = 0;
  core::Duration news_every{};
  Flaws flaws;
  FIELDS(Settings, spread, exchange, interval, fanout, interest, tiring, feedback, backup, news_every, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"spread", "", "", "",
                    "anti_entropy: keep comparing everything that is known. rumours: spread new items until they are old. flood: "
                    "send everything to every node at once."},
      core::Setting{"exchange", "", "", "", "Whether a node pushes what it knows, pulls what its peer knows, or both."},
      core::Setting{"interval", "1ms", "1h", "", "The length of a round. Each node starts one exchange per round."},
      core::Setting{"fanout", "1", "1000", "nodes", "How many peers a node contacts in each round."},
      core::Setting{"interest", "1", "1000", "", "Rumours: a node stops spreading a rumour after this many redundant sends."},
      core::Setting{"tiring", "", "", "",
                    "Rumours: whether a node counts up to `interest`, or stops with probability 1/`interest` each time."},
      core::Setting{"feedback", "", "", "",
                    "Rumours: the peer reports what it already knew. Off: every send counts as redundant."},
      core::Setting{"backup", "0", "1000000", "rounds",
                    "Rumours: how often anti-entropy looks for nodes that a rumour has missed. 0: never."},
      core::Setting{"news_every", "0", "1h", "", "Average time between new rumours at each node. 0: only on command."}};
};

}  // namespace gossip
