// Commands and failures as drawn over time: marks for instants, bands for intervals.
#pragma once
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "labs/engine/timeline/timeline.h"
#include "labs/output/charts/axis.h"

namespace charts {

struct FaultBand {
  enum class Kind : std::uint8_t { cut, disturbed, down, paused } what{};
  core::Time from{}, to = core::Time::max();  // max: still ongoing.
  std::string text;                           // The command's text, or "S3 is down".
  core::NodeId node = core::kNobody;          // For down and paused.
};

// Merges overlapping bands of each kind, in order and without text, so that a dozen simultaneous
// faults shade the background no more than one.
std::vector<FaultBand> merge_bands(std::vector<FaultBand> bands);

// Reads a run's commands incrementally, and tracks which ones last and until when.
class FaultTracker {
 public:
  void catch_up(const timeline::Timeline& line);
  // The bands that overlap a time range: from commands, and from nodes that are down or paused.
  std::vector<FaultBand> bands(const timeline::Timeline& line, const TimeAxis& time,
                               core::Time until) const;

 private:
  using Links = std::vector<std::pair<core::NodeId, core::NodeId>>;  // From and to, ascending.
  struct OngoingFault {
    FaultBand band;
    std::string key;  // The command that ends it has the same key.
    Links links;      // For an ongoing partition: the links it cut. It ends when all are healed.
  };
  void track_partition(const timeline::Timeline& line, const timeline::Mark& mark,
                       const std::string& text, bool heals);
  void track_command(const timeline::Timeline& line, const timeline::Mark& mark);
  void end(const std::string& key, core::Time at);

  std::uint64_t line_ = 0;             // Which timeline this was read from.
  std::size_t read_ = 0;               // How many of its marks have been read.
  std::vector<OngoingFault> lasting_;  // In order of start time.
  Links cut_;                          // After the last command that cut or healed.
};

// Marks at nearly the same pixel, combined into one.
struct MarkGlyph {
  timeline::Mark::Kind kind{};  // The worst of them.
  core::Time at{};
  float x = 0;
  std::size_t first = 0, count = 0;  // A range of the timeline's marks.
};
std::vector<MarkGlyph> merge_marks_into_glyphs(const std::vector<timeline::Mark>& marks,
                                               const TimeAxis& time, float apart);
// Describes the glyph's marks with their times, one per line, up to a limit.
std::string glyph_text(const timeline::Timeline& line, const MarkGlyph& glyph,
                       std::size_t at_most = 6);
std::string band_text(const FaultBand& band, core::Time now);

}  // namespace charts
