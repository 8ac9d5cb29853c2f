// The metrics of a board.
#pragma once
#include "mechanisms/core/metric.h"

namespace board {

using Kind = core::Metric::Kind;
inline constexpr core::Metric kPosted{"board_posts_total", Kind::counter, "posts",
                                      "Posts written on this board."};
inline constexpr core::Metric kShown{"board_shown_total", Kind::counter, "posts",
                                     "Posts shown on this board, including its own."};
inline constexpr core::Metric kBefore{
    "board_answers_before_questions_total", Kind::counter, "posts",
    "Answers that were first shown above their question, or without it.",
    core::BetterDirection::lower};
inline constexpr core::Metric kMisplaced{
    "board_misplaced_answers",
    Kind::gauge,
    "posts",
    "Answers currently shown above their question, or without it.",
    core::BetterDirection::lower,
    {},
    "% answers before their question"};
inline constexpr core::Metric kConcurrent{"board_concurrent_posts_total", Kind::counter, "posts",
                                          "Posts that are concurrent with the post shown before "
                                          "them: neither author had seen the other's post."};
inline constexpr core::Metric kWaiting{"board_waiting_posts", Kind::gauge, "posts",
                                       "Posts received and waiting for their causal dependencies.",
                                       core::BetterDirection::lower};
inline constexpr core::Metric kWait{
    "board_wait_ms", Kind::timing, "ms",
    "How long a post that arrived before its dependencies waited for them.",
    core::BetterDirection::lower};
inline constexpr core::Metric kAnswered{
    "board_answer_ms", Kind::timing, "ms",
    "Time from a question posted on this board to its first answer shown here.",
    core::BetterDirection::lower};
inline constexpr core::Metric kAhead{
    "board_hybrid_ahead_ms", Kind::gauge, "ms",
    "How far the hybrid timestamp of the last local post was ahead of the local clock.",
    core::BetterDirection::lower};

}  // namespace board
