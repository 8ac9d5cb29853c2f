// The insides of each node over time, as a band in its lane. A node's picture words
// (mechanisms/core/picture.h) are reduced to one reading per slice of time. Slices have round
// lengths and fixed boundaries, so they are read once, however the view moves.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"

namespace core {
struct Picture;
}

namespace charts {

struct StateIndicator {
  // Empty: there is nothing to show. Otherwise a few words, which stay the same while the state
  // lasts: "queue full", "log".
  std::string_view label{};
  enum class Severity : std::uint8_t { usual, warning, trouble } tone = Severity::usual;
  // `amount` counts something, and has to be scaled. Otherwise it is between 0 and 1.
  bool count = false;
  double amount = 0;
  // The part of `amount` that is not provisional, such as the committed entries of a log.
  double settled = 0;
};
// The word that says most about a node's condition. `text`: if not null, receives the details.
StateIndicator indicator_of(const core::Picture& picture, std::string* text = nullptr);

struct StateSlice {
  core::Time from{}, to{};
  struct Node {
    // Of the state that it showed at `from`; kNone: it was down.
    std::size_t row = timeline::kNone;
    StateIndicator reading;
  };
  std::vector<Node> nodes;  // By id - 1.
  std::size_t rows = 0;     // How many rows had happened at `from`.
};

class StateBands {
 public:
  // The slices in a range, each at least `least` long. Valid until the next call. Reading back a
  // large run from its file is spread over several calls, so slices may be missing at the end.
  const std::vector<const StateSlice*>& slices(const timeline::Timeline& line,
                                               const TimeRange& shown, core::Duration least);
  std::size_t slices_built() const { return made_; }  // Slices read so far, for tests.

 private:
  StateSlice build_slice(const timeline::Timeline& line, core::Time from, const StateSlice* before);

  std::uint64_t line_ = 0;
  core::Duration length_{};
  std::map<std::int64_t, StateSlice> cache_;  // By number, from the start of the run.
  std::vector<const StateSlice*> visible_;
  std::size_t made_ = 0;
};

// The details of a node's reading, to follow its name: "holds 12 keys".
std::string indicator_text(const record::Recording& run, std::size_t shown_row);

}  // namespace charts
