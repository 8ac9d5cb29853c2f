// A board shows one subject across the cluster, such as stored values or who holds a lock. It is
// plain data: rows of tiles or bars, and a sentence that says what they add up to.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "mechanisms/core/ids.h"

namespace subject {

enum class Tone : std::uint8_t {
  blank,    // Nothing is there.
  plain,    // As it should be.
  strong,   // It leads, holds or owns.
  good,     // It has succeeded.
  pending,  // Undecided, waiting or behind.
  bad,      // Lost, failed or in conflict.
};

struct Tile {
  std::string text{};
  Tone tone = Tone::blank;
  std::string caption{};  // Smaller, below the text.
  std::string tooltip{};
};

// Bars and marks lie on a scale from 0 to 1, which all rows of a board share.
struct Bar {
  double from = 0, to = 0;
  Tone tone = Tone::plain;
};
struct Mark {
  double at = 0;
  std::string label;
  Tone tone = Tone::plain;
};

struct Row {
  std::string name;
  std::string note{};       // `leads 5`, `crashed`
  Tone tone = Tone::plain;  // Of the note.
  core::NodeId node = core::kNobody;
  bool is_down = false;  // The row shows what the node had when it stopped.
  std::vector<Tile> tiles{};
  std::vector<Bar> bars{};
  std::vector<Mark> marks{};
  std::string text{}, caption{};  // Instead of tiles or bars: a line of text, and a smaller one.
};

struct Board {
  std::string summary{};
  Tone tone = Tone::plain;  // Of the summary.
  // The headings of the tiles. Without any, each row's tiles follow each other as in a queue.
  std::vector<Tile> columns{};
  std::vector<Row> rows{};
  bool is_partial = false;  // The run has not been read up to the moment yet: ask again.

  void summarize(std::string sentence, Tone severity = Tone::plain) {
    summary = std::move(sentence);
    tone = severity;
  }
};

}  // namespace subject
