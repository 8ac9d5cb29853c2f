// The settings of a board, and the known bugs that can be switched on.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace board {

enum class SortBy : std::uint8_t { physical, lamport, hybrid, vector };
constexpr auto names(SortBy) {
  return std::array<std::string_view, 4>{"physical", "lamport", "hybrid", "vector"};
}

// Known bugs, each read at exactly one `if`.
struct Flaws {
  bool no_wait{};
  bool lamport_without_max{};
  bool hybrid_without_merge{};
  bool forget_posts{};
  FIELDS(Flaws, no_wait, lamport_without_max, hybrid_without_merge, forget_posts)
  static constexpr auto kDeclared = std::array{
      core::Setting{"no_wait", "", "", "",
                    "Shows a post without waiting for the posts that its author had seen."},
      core::Setting{
          "lamport_without_max", "", "", "",
          "The Lamport clock counts local posts but ignores received timestamps (rule IR2 b)."},
      core::Setting{"hybrid_without_merge", "", "", "",
                    "The hybrid clock ignores received timestamps."},
      core::Setting{"forget_posts", "", "", "",
                    "A board forgets its posts on restart, and reuses their numbers."}};
};

struct Settings {
  SortBy sort_by = SortBy::physical;
  bool wait_for_causes = true;
  bool active = true;
  core::Duration question_every = std::chrono::seconds(5);
  double answer_share = 0.5;
  core::Duration answer_after = std::chrono::seconds(1);
  core::Duration sync = std::chrono::seconds(1);
  Flaws flaws;
  FIELDS(Settings, sort_by, wait_for_causes, active, question_every, answer_share, answer_after,
         sync, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"sort_by", "", "", "", "Which timestamp orders the posts on the board."},
      core::Setting{"wait_for_causes", "", "", "",
                    "Hold back a received post until everything its author had seen is shown "
                    "(causal broadcast)."},
      core::Setting{"active", "", "", "", "Whether users post automatically."},
      core::Setting{"question_every", "10ms", "1h", "",
                    "Average time between questions on this board."},
      core::Setting{"answer_share", "0", "1", "",
                    "Share of other boards' questions that are answered on this board."},
      core::Setting{"answer_after", "1ms", "1h", "", "Average time to answer a question."},
      core::Setting{"sync", "10ms", "1h", "",
                    "How often a board asks another for posts that were lost in transit."}};
};

}  // namespace board
